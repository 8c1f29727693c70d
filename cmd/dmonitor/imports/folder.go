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

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Defaults of a check. A value that is the same isn't written.
const (
	defaultInterval = time.Minute
	defaultTimeout  = 10 * time.Second
)

// pluginsDir is the folder of the admin's own plugins.
const pluginsDir = "plugins"

// write makes the files.
func (d *draft) write() {
	children := d.connect()
	d.direct()
	d.hurryParents(children)
	for _, h := range d.hosts {
		if len(h.checks) == 0 {
			d.left("host", "without a check that could be converted")
			continue
		}
		d.result.Hosts++
		d.writeHost(h)
		d.writeMaintenance(h)
		for _, c := range h.checks {
			switch address := cmp.Or(h.address, h.name); {
			case !loopback(address):
			case d.Node != "":
				c.alone = true
			default:
				d.addDifference(h.where, h.name, "its address %s is loopback, so each node would check itself; write the machine's own address, or repeat the import with --node NODE", address)
			}
		}
	}
	d.writeSecrets()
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
	if a := hostName(h.address); isAddress(h.address) && a != h.id {
		fmt.Fprintf(&b, "address: %s\n", quoteYAML(a))
	}
	if len(h.parents) > 0 {
		fmt.Fprintf(&b, "parents:%s\n", listYAML(h.parents))
	}
	if n := d.withTitles(h.note, []string{h.title}, h.id); n != "" {
		fmt.Fprintf(&b, "note: %s\n", quoteYAML(n))
	}
	if events.ValidateRunbook(h.runbook) == nil && h.runbook != "" {
		fmt.Fprintf(&b, "runbook: %s\n", quoteYAML(h.runbook))
	} else if h.runbook != "" {
		d.left("link of a host", "not converted, since a runbook begins with http:// or https://")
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
	if c.heartbeat {
		mode = modeSecret
	}
	if was := cmp.Or(c.timeout, defaultTimeout); was > c.longestTimeout() {
		d.addDifference(c.where, c.name, "its timeout was %s; dmonitor allows none above the interval or %s, so a slow answer is down earlier",
			confdir.Duration(was), confdir.Duration(events.MaxTimeout))
	}
	d.reportWait(c)
	d.result.Checks++
	if c.groups > 0 {
		return
	}
	var names []string
	for _, name := range append([]string{c.name}, c.also...) {
		names = append(names, oldName(d.public(name)))
	}
	d.emit(path.Join(confdir.HostsDir, c.host.id, c.test), d.checkText(c, names, d.arguments(c)), mode)
}

// checkText returns the file of a check. Its first lines say what it was, so that people recognize it.
func (d *draft) checkText(c *check, names, args []string) string {
	var b strings.Builder
	for _, name := range names {
		fmt.Fprintf(&b, "# %s: %s\n", d.tool, name)
	}
	b.WriteString(d.offLines(c))
	b.WriteString(c.keys)
	if c.plugin != c.test && c.keys == "" {
		fmt.Fprintf(&b, "plugin: %s\n", quoteYAML(c.plugin))
	}
	if len(args) > 0 {
		fmt.Fprintf(&b, "args:%s\n", listYAML(args))
	}
	if len(c.needs) > 0 {
		fmt.Fprintf(&b, "secrets:%s\n", listYAML(c.needs))
	}
	if interval := c.validInterval(); interval != defaultInterval {
		fmt.Fprintf(&b, "interval: %s\n", confdir.Duration(interval))
	}
	if timeout := max(min(c.timeout, c.longestTimeout()), events.MinTimeout); c.timeout != 0 && timeout != defaultTimeout {
		fmt.Fprintf(&b, "timeout: %s\n", confdir.Duration(timeout))
	}
	if wait := c.validWait(); wait > 0 {
		fmt.Fprintf(&b, "for: %s\n", confdir.Duration(wait))
	}
	switch {
	case len(c.to) == 0:
	case c.remind == never:
		b.WriteString("remind: off\n")
	case c.remind > 0:
		fmt.Fprintf(&b, "remind: %s\n", confdir.Duration(min(max(c.remind, time.Minute), events.MaxRemind)))
	}
	if c.alone || c.once && d.Node != "" {
		fmt.Fprintf(&b, "nodes:%s\nagree: 1\n", listYAML([]string{d.Node}))
	} else if c.once {
		b.WriteString("sites: 1\nagree: 1\n")
	}
	if c.once {
		b.WriteString("retries: 0\n")
	}
	if c.muted {
		b.WriteString("recipients: none\n")
	} else if len(c.people) > 0 {
		fmt.Fprintf(&b, "recipients:%s\n", listYAML(c.people))
	}
	if n := d.withTitles(d.public(c.note), c.titles, c.test, c.host.id); n != "" {
		fmt.Fprintf(&b, "note: %s\n", quoteYAML(n))
	}
	return b.String()
}

func (c *check) validInterval() time.Duration {
	return min(max(cmp.Or(c.interval, defaultInterval), events.MinInterval), events.MaxInterval)
}

func (c *check) longestTimeout() time.Duration { return min(c.validInterval(), events.MaxTimeout) }

// arguments returns the plugin's arguments; none if it only needs the host.
func (d *draft) arguments(c *check) []string {
	args := slices.Clone(c.args)
	if a := hostName(c.host.address); c.address && len(args) > 0 && a != "" && a != c.host.id {
		args = append([]string{"-H", a}, args...) // The other tool asked for the address, not for the name.
	}
	return args
}
