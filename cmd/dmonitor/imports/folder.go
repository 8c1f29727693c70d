package imports

import (
	"cmp"
	"fmt"
	"io/fs"
	"net/netip"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Defaults of a check. A value that is the same isn't written.
const (
	defaultInterval = time.Minute
	defaultTimeout  = 10 * time.Second
)

// Folders in the configuration folder, besides those that confdir reads.
const (
	LoginDir   = "logins"  // the login files of plugins
	pluginsDir = "plugins" // the admin's own plugins
)

// write makes the files.
func (d *draft) write() {
	d.connect()
	d.direct()
	for _, h := range d.hosts {
		if len(h.checks) == 0 {
			d.left("host", "without a check that could be converted")
			continue
		}
		d.result.Hosts++
		d.writeHost(h)
		here := loopback(cmp.Or(h.address, h.name))
		for _, c := range h.checks {
			switch {
			case here && d.Node != "":
				c.alone = true
			case here && !c.alone:
				d.addDifference(c.where, c.name, "each node checks itself under the address %s; write the machine's own address, or repeat the import with --node NODE",
					cmp.Or(h.address, h.name))
			}
		}
	}
	d.shareChecks()
	for _, h := range d.hosts {
		for _, c := range h.checks {
			d.writeCheck(c)
		}
	}
	for name, script := range d.wrappers {
		if script != "" {
			d.emit(path.Join(pluginsDir, "check_"+name), script, modeProgram)
		}
	}
}

// loopback reports whether an address means the machine that uses it.
func loopback(address string) bool {
	ip, err := netip.ParseAddr(address)
	return err == nil && ip.IsLoopback() || strings.EqualFold(address, "localhost")
}

func (d *draft) emit(name, text string, mode fs.FileMode) {
	d.result.Files = append(d.result.Files, File{Path: name, Data: []byte(text), Mode: mode})
}

// writeHost writes the file _host, if there is anything to say.
func (d *draft) writeHost(h *host) {
	var b strings.Builder
	if a := hostName(h.address); a != "" && a != h.id {
		fmt.Fprintf(&b, "address: %s\n", quoteYAML(a))
	}
	if len(h.parents) > 0 {
		fmt.Fprintf(&b, "parents:%s\n", listYAML(h.parents))
	}
	if n := noteText(h.note); n != "" {
		fmt.Fprintf(&b, "note: %s\n", quoteYAML(n))
	}
	if events.ValidateRunbook(h.runbook) == nil && h.runbook != "" {
		fmt.Fprintf(&b, "runbook: %s\n", quoteYAML(h.runbook))
	}
	if b.Len() > 0 {
		d.emit(path.Join(confdir.HostsDir, h.id, confdir.HostFile), b.String(), modePlain)
	}
}

func noteText(s string) string { return strings.TrimSpace(events.CleanText(s, events.MaxNote)) }

// writeCheck writes the file of a check, unless a group has it.
func (d *draft) writeCheck(c *check) {
	mode := fs.FileMode(modePlain)
	if c.secret {
		mode = modeSecret
		d.addDifference(c.where, c.name, "its arguments contain a secret, so its file has the mode 0640")
	}
	d.result.Checks++
	if c.groups > 0 {
		return
	}
	var names []string
	for _, name := range append([]string{c.name}, c.also...) {
		names = append(names, oldName(name))
	}
	d.emit(path.Join(confdir.HostsDir, c.host.id, c.test), d.checkText(c, names, d.arguments(c)), mode)
}

// checkText returns the file of a check. Its first lines say what it was, so that people recognize it.
func (d *draft) checkText(c *check, names, args []string) string {
	var b strings.Builder
	for _, name := range names {
		fmt.Fprintf(&b, "# %s: %s\n", d.tool, name)
	}
	if c.plugin != c.test {
		fmt.Fprintf(&b, "plugin: %s\n", quoteYAML(c.plugin))
	}
	if len(args) > 0 {
		fmt.Fprintf(&b, "args:%s\n", listYAML(args))
	}
	interval := min(max(c.interval, 0), events.MaxInterval)
	if interval != 0 && interval != defaultInterval {
		fmt.Fprintf(&b, "interval: %s\n", confdir.Duration(interval))
	}
	if interval == 0 {
		interval = defaultInterval
	}
	if c.timeout != 0 && c.timeout != defaultTimeout {
		fmt.Fprintf(&b, "timeout: %s\n", confdir.Duration(max(min(c.timeout, interval, events.MaxTimeout), events.MinTimeout)))
	}
	if c.alone {
		fmt.Fprintf(&b, "nodes:%s\nagree: 1\n", listYAML([]string{d.Node}))
	}
	if len(c.people) > 0 {
		fmt.Fprintf(&b, "recipients:%s\n", listYAML(c.people))
	}
	if n := noteText(c.note); n != "" {
		fmt.Fprintf(&b, "note: %s\n", quoteYAML(n))
	}
	return b.String()
}

// arguments returns the plugin's arguments; none if it only needs the host.
func (d *draft) arguments(c *check) []string {
	args := slices.Clone(c.args)
	if c.login != "" {
		name := path.Join(LoginDir, strings.ReplaceAll(c.host.id, ":", "_")+"."+c.test)
		d.emit(name, c.login+"\n", modeSecret)
		args = append(args, "--login-file", path.Join(d.Config, name))
	}
	if a := hostName(c.host.address); c.address && len(args) > 0 && a != "" && a != c.host.id {
		args = append([]string{"-H", a}, args...) // With args of its own, a plugin gets the host's name only.
	}
	return args
}
