package imports

import (
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/imports/pattern"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/plugins"
)

// PluginDir is where dmonitor finds the plugins of Nagios.
const PluginDir = "/usr/lib/nagios/plugins"

// local are plugins that check the machine on which they run.
var local = []string{
	"disk", "load", "procs", "users", "swap", "apt", "mailq", "log", "file_age", "ide_smart", "sensors", "uptime", "nagios", "mem", "memory",
	"mrtg", "mrtgtraf", "raid", "zombie", "running_kernel", "libs", "cpu", "iostat", "md_raid", "yum", "dnf",
}

// runners start another program, which is among their arguments.
var runners = []string{"sudo", "perl", "python", "python2", "python3", "ruby", "php", "bash", "sh", "env", "nice", "timeout"}

// command sets the plugin and the arguments of a check from a command line. Limit is how long the other tool lets a plugin run. It
// returns why that isn't possible; empty if it is.
func (d *draft) command(c *check, argv []string, limit time.Duration) (problem string) {
	if len(argv) == 0 || argv[0] == "" {
		return "its command is empty"
	}
	c.once = c.once || slices.ContainsFunc(argv, logPlugin().MatchString)
	before, program, args, ok := findProgram(argv)
	if !ok {
		return "its command needs a shell; write a script plugins/check_NAME that contains it"
	}
	name := pluginName(program)
	if name == "" {
		return "its command has no name that a plugin can have: " + events.Excerpt(path.Base(program))
	}
	if seconds, err := strconv.ParseFloat(option(args, "-t", "--timeout"), 64); err == nil && seconds > 0 && seconds < 1e6 {
		c.timeout = time.Duration(seconds * float64(time.Second)).Round(time.Millisecond)
	}
	s, isStandard := standards()[strings.TrimPrefix(path.Base(program), "check_")]
	if isStandard && len(before) == 0 && d.useIncluded(c, s, args) {
		return ""
	}
	if !hasHost(args) && (slices.Contains(local, name) || isStandard && !slices.ContainsFunc(args, c.host.is) && option(args, "-I") == "" && name != "dns") {
		if d.Node == "" {
			return "it checks the old tool's own machine; repeat the import with --node NODE, and that node runs it"
		}
		c.alone = true
	}
	before, exports, problem := d.exportSecrets(c, before)
	if problem != "" {
		return problem
	}
	args, reads := d.moveExposed(c, name, args)
	c.plugin, c.args, c.secret = d.install(name, exports+reads, before, program), args, hasSecret(args) || masks(name, args...)
	d.programs[c.plugin].Checks++
	c.timeout += time.Second // The plugin itself gives up first.
	if c.timeout == time.Second || c.timeout > limit {
		c.timeout = limit
	}
	return ""
}

// is reports whether an argument is the name or the address of the host.
func (h *host) is(arg string) bool { return arg != "" && (arg == h.name || arg == h.address) }

// findProgram splits a command into what starts the plugin, such as sudo, the plugin, and its arguments.
func findProgram(argv []string) (before []string, program string, args []string, ok bool) {
	if !slices.Contains(runners, path.Base(argv[0])) {
		return nil, argv[0], argv[1:], true
	}
	for i, a := range argv[1:] {
		if a == "-c" || a == "-e" {
			return nil, "", nil, false
		}
		if strings.HasPrefix(path.Base(a), "check") || strings.HasPrefix(a, "/") && !slices.Contains(runners, path.Base(a)) {
			return argv[:i+1], a, argv[i+2:], true
		}
	}
	return nil, "", nil, false
}

// pluginName returns the name of a program as a plugin: check_load.pl is load.
func pluginName(program string) string {
	name := path.Base(program)
	switch ext := path.Ext(name); ext {
	case ".pl", ".py", ".sh", ".rb", ".php", ".exe", ".bash":
		name = strings.TrimSuffix(name, ext)
	}
	for _, prefix := range []string{"check_", "check-"} {
		if rest, ok := strings.CutPrefix(name, prefix); ok && rest != "" {
			name = rest
		}
	}
	return testName(name)
}

// option returns the value of an option; empty if it isn't there.
func option(args []string, names ...string) string {
	value, _ := takeOption(slices.Clone(args), names...)
	return value
}

// takeOption returns the value of an option, and the arguments without it.
func takeOption(args []string, names ...string) (value string, rest []string) {
	for i, a := range args {
		for _, n := range names {
			long := strings.HasPrefix(n, "--")
			switch {
			case a == n && i+1 < len(args):
				return args[i+1], slices.Concat(args[:i], args[i+2:])
			case long && strings.HasPrefix(a, n+"="):
				return a[len(n)+1:], slices.Concat(args[:i], args[i+1:])
			case !long && strings.HasPrefix(a, n) && len(a) > len(n):
				return strings.TrimPrefix(a[len(n):], "="), slices.Concat(args[:i], args[i+1:])
			}
		}
	}
	return "", args
}

func hasHost(args []string) bool { return option(args, "-H", "--hostname", "--host") != "" }

func isLetter(r rune) bool { return r|0x20 >= 'a' && r|0x20 <= 'z' && r != '.' }

// secretOption and secretValue are how passwords look among arguments: --password=x, -p x, http://user:x@host, user/x@database.
var (
	secretOption = pattern.Lazy(`(?i)^--?[a-z_-]*(?:pass|secret|token|auth|community|api-?key)[a-z_-]*(=.+)?$|^-p$`)
	secretValue  = pattern.Lazy(`^(?:[a-z]+://)?[^/:@\s]+[:/][^/@\s]+@|^--?[a-z_-]*(?:pass|secret|token)[a-z_-]*=`)
)

// hasSecret reports whether arguments seem to contain a password.
func hasSecret(args []string) bool {
	for i, a := range args {
		if m := secretOption().FindStringSubmatch(a); m != nil && (m[1] != "" || i+1 < len(args) && strings.ContainsFunc(args[i+1], isLetter) && args[i+1][0] != '-') {
			return true
		}
		if secretValue().MatchString(a) {
			return true
		}
	}
	return false
}

// install returns the name under which dmonitor finds a plugin that isn't included. If it wouldn't find it, there will be a script that
// starts it, after the lines of the prelude.
func (d *draft) install(name, prelude string, before []string, program string) string {
	where := program
	if !strings.Contains(where, "/") {
		where = PluginDir + "/" + program
	}
	script := ""
	if prelude != "" || len(before) > 0 || path.Dir(where) != PluginDir || path.Base(where) != "check_"+name || plugins.Has(name) {
		script = "#!/bin/sh\n" + prelude + "exec " + quoteShell(append(slices.Clone(before), where)) + " \"$@\"\n"
	}
	if plugins.Has(name) { // Its name is that of an included one, which would do something else.
		name = "nagios-" + name
	}
	for base, i := name, 2; d.programs[name] != nil && d.wrappers[name] != script; i++ {
		name = base + "-" + strconv.Itoa(i)
	}
	if d.programs[name] == nil {
		d.programs[name] = &Program{Name: "check_" + name, Path: where}
		d.wrappers[name] = script
	}
	return name
}
