package imports

import (
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/imports/pattern"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// PluginDir is where dmonitor finds the plugins of Nagios.
const PluginDir = "/usr/lib/nagios/plugins"

// included are the included plugins that do the same as others, by the others' names.
var included = map[string]string{
	"curl": "http", "icmp": "ping", "fping": "ping", "pgsql": "postgres", "simap": "imaps", "spop": "pop3s", "pop": "pop3", "ssmtp": "smtps",
	"ntp_time": "ntp", "dig": "dns",
}

// local are plugins that check the machine on which they run.
var local = []string{
	"disk", "load", "procs", "users", "swap", "apt", "mailq", "log", "file_age", "ide_smart", "sensors", "uptime", "nagios", "mem", "memory",
	"mrtg", "mrtgtraf", "raid", "zombie", "running_kernel", "libs", "cpu", "iostat", "md_raid", "yum", "dnf",
}

// runners start another program, which is among their arguments.
var runners = []string{"sudo", "perl", "python", "python2", "python3", "ruby", "php", "bash", "sh", "env", "nice", "timeout"}

// logins are the options by which other plugins get a password.
var logins = map[string]struct{ pair, user, password, port []string }{
	"http":     {pair: []string{"-a", "--authorization"}},
	"mysql":    {user: []string{"-u", "--username"}, password: []string{"-p", "--password"}, port: []string{"-P", "--port"}},
	"postgres": {user: []string{"-l", "--logname"}, password: []string{"-p", "--password"}, port: []string{"-P", "--port"}},
	"ldap":     {user: []string{"-D", "--bind"}, password: []string{"-P", "--pass"}},
	"ldaps":    {user: []string{"-D", "--bind"}, password: []string{"-P", "--pass"}},
}

// command sets the plugin and the arguments of a check from a command line. It returns why that isn't possible; empty if it is.
func (d *draft) command(c *check, argv []string) (problem string) {
	if len(argv) == 0 || argv[0] == "" {
		return "its command is empty"
	}
	before, program, args, ok := findProgram(argv)
	if !ok {
		return "its command needs a shell; write a script plugins/check_NAME that contains it"
	}
	name := pluginName(program)
	if name == "" {
		return "its command has no name that a plugin can have: " + events.Excerpt(path.Base(program))
	}
	if seconds, err := strconv.ParseFloat(option(args, "-t", "--timeout"), 64); err == nil && seconds > 0 {
		c.timeout = time.Duration(seconds * float64(time.Second)).Round(time.Millisecond)
	}
	if slices.Contains(local, name) && !hasHost(args) {
		if d.Node == "" {
			return "it checks the monitoring host itself; repeat the import with --node NODE, and that node runs it"
		}
		c.alone = true
	}
	if len(before) == 0 && !c.alone && d.useIncluded(c, name, args) {
		return ""
	}
	c.plugin, c.args, c.secret = d.install(name, before, program), args, hasSecret(args)
	d.programs[c.plugin].Checks++
	c.timeout += time.Second // The plugin itself gives up first.
	if c.timeout <= defaultTimeout {
		c.timeout = 0
	}
	return ""
}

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

// useIncluded uses an included plugin if one does the same and understands the arguments.
func (d *draft) useIncluded(c *check, name string, args []string) bool {
	if otherMeaning(name, args) {
		return false
	}
	if other := included[name]; other != "" {
		name = other
	}
	if accepts(name, nil) != nil {
		return false
	}
	args, login, ok := separateLogin(name, withoutDefaults(withoutEmpty(args)))
	if !ok {
		return false
	}
	_, args = takeOption(args, "-t", "--timeout")
	if name == "http" {
		name, args = overTLS(args)
	}
	host, args := takeOption(args, "-H", "--hostname", "--host")
	if host == "" {
		host, args = takeHost(args, c.host)
	}
	address, rest := takeOption(args, "-I", "--IP-address", "--address")
	isWeb := name == "http" || name == "https"
	switch {
	case isWeb && address != "" && (host == "" || host == address):
		host, args = address, rest
	case isWeb && address != "" && address == c.host.name:
		args = rest
	}
	if accepts(name, args) != nil || !goodPatterns(args) {
		return false
	}
	virtual := isWeb && option(args, "-I", "--IP-address", "--address") != "" // The name is that of the web site, not a way to find the host.
	c.address = host == "" || host == c.host.address || host == c.host.name && !virtual
	if !c.address {
		args = append([]string{"-H", host}, args...)
	}
	if name == "https" && !slices.Contains(args, "--insecure") {
		if h := host; h == "" || !strings.ContainsFunc(h, isLetter) || !strings.Contains(h, ".") {
			args = append(args, "--insecure") // No certificate is valid for such a name, and the other plugin doesn't verify it.
		} else {
			d.addDifference(c.where, c.name, "dmonitor also verifies the certificate; if that isn't wanted, add --insecure to args")
		}
	}
	c.plugin, c.args, c.login = name, args, login
	return true
}

// otherMeaning reports whether arguments mean something else to the other plugin than to the included one, although that one understands them.
func otherMeaning(name string, args []string) bool {
	switch name {
	case "dns": // Without a server, the other plugin asks the node's resolver about the host. The included one asks the host.
		return option(args, "-s", "--server") == ""
	case "dig": // Options of dig itself.
		return option(args, "-A", "--dig-arguments") != ""
	case "icmp", "fping": // The other plugins have times in milliseconds, and other letters.
		_, rest := takeOption(args, "-H")
		_, rest = takeOption(rest, "-w")
		_, rest = takeOption(rest, "-c")
		return slices.ContainsFunc(rest, func(a string) bool { return strings.HasPrefix(a, "-") })
	}
	return false
}

// withoutDefaults removes options of check_tcp and its relatives that say what happens anyway. Icinga always writes them.
func withoutDefaults(args []string) []string {
	for _, o := range [][2]string{{"-r", "crit"}, {"-M", "warn"}} {
		for i := range len(args) - 1 {
			if args[i] == o[0] && args[i+1] == o[1] {
				args = slices.Concat(args[:i], args[i+2:])
				break
			}
		}
	}
	return args
}

// takeHost takes the host out of arguments that have it without an option.
func takeHost(args []string, h *host) (name string, rest []string) {
	for i, a := range slices.Backward(args) {
		if a != "" && (a == h.address || a == h.name) && (i == 0 || !strings.HasPrefix(args[i-1], "-")) {
			return a, slices.Concat(args[:i], args[i+1:])
		}
	}
	return "", args
}

func isLetter(r rune) bool { return r|0x20 >= 'a' && r|0x20 <= 'z' && r != '.' }

// withoutEmpty removes empty arguments, which come from macros without a value, unless they may be the value of an option.
func withoutEmpty(args []string) (kept []string) {
	for i, a := range args {
		if a != "" || i > 0 && strings.HasPrefix(args[i-1], "-") {
			kept = append(kept, a)
		}
	}
	return kept
}

// overTLS returns the plugin for check_http's arguments. -S alone means https; -C asks for the certificate, which needs TLS.
func overTLS(args []string) (plugin string, rest []string) {
	for i, a := range args {
		if a == "-S" || a == "--ssl" {
			return "https", slices.Concat(args[:i], args[i+1:])
		}
	}
	if option(args, "-C", "--certificate") != "" {
		return "https", args
	}
	return "http", args
}

// separateLogin takes the password out of the arguments. Ok is false if it is there in a way that isn't known.
func separateLogin(plugin string, args []string) (rest []string, login string, ok bool) {
	l, known := logins[plugin]
	if !known {
		return args, "", true
	}
	if len(l.pair) > 0 {
		login, args = takeOption(args, l.pair...)
		return args, login, true
	}
	user, args := takeOption(args, l.user...)
	password, args := takeOption(args, l.password...)
	if len(l.port) > 0 {
		var port string
		if port, args = takeOption(args, l.port...); port != "" {
			args = append(args, "-p", port)
		}
	}
	switch {
	case password != "":
		return args, user + ":" + password, true
	case user != "": // with a password from elsewhere
		return args, "", false
	}
	return args, "", true
}

// goodPatterns reports whether Go understands the regular expressions for a page.
func goodPatterns(args []string) bool {
	for _, names := range [][]string{{"-r", "--ereg", "--regex"}, {"-R", "--eregi", "--regexi"}} {
		if _, err := regexp.Compile(option(args, names...)); err != nil {
			return false
		}
	}
	return true
}

// secretOption and secretValue are how passwords look among arguments: --password=x, -p x, http://user:x@host, user/x@database.
var (
	secretOption = pattern.Lazy(`(?i)^--?[a-z_-]*(?:pass|secret|token|auth|community|api-?key)[a-z_-]*(=.+)?$|^-p$`)
	secretValue  = pattern.Lazy(`^(?:[a-z]+://)?[^/:@\s]+[:/][^/@\s]+@|^--?[a-z_-]*(?:pass|secret|token)[a-z_-]*=`)
)

// hasSecret reports whether arguments seem to contain a password.
func hasSecret(args []string) bool {
	for i, a := range args {
		if m := secretOption().FindStringSubmatch(a); m != nil && (m[1] != "" || i+1 < len(args) && strings.ContainsFunc(args[i+1], isLetter)) {
			return true
		}
		if secretValue().MatchString(a) {
			return true
		}
	}
	return false
}

// install returns the name under which dmonitor finds a plugin that isn't included. If it wouldn't find it, there will be a script that
// starts it.
func (d *draft) install(name string, before []string, program string) string {
	where := program
	if !strings.Contains(where, "/") {
		where = PluginDir + "/" + program
	}
	script := ""
	if len(before) > 0 || path.Dir(where) != PluginDir || path.Base(where) != "check_"+name || accepts(name, nil) == nil {
		script = "#!/bin/sh\nexec " + quoteShell(append(slices.Clone(before), where)) + " \"$@\"\n"
	}
	if accepts(name, nil) == nil { // Its name is that of an included one, which doesn't understand the arguments.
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
