package imports

import (
	"cmp"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// notified says how the other tool notifies one recipient of one check. The zero value is: of outages, always and at once.
type notified struct {
	hours        *period
	after        time.Duration
	warnings     bool // also of warnings
	noWarnings   bool // on purpose not of warnings
	onlyWarnings bool // not of outages
}

// notify adds a recipient of a check. An address may belong to several people; then it gets what any of them gets.
func (c *check) notify(address string, n notified) {
	if n.hours != nil && n.hours.never {
		return
	}
	if c.to == nil {
		c.to = map[string]notified{}
	}
	if old, known := c.to[address]; known {
		n = notified{
			hours: either(old.hours, n.hours), after: min(old.after, n.after), warnings: old.warnings || n.warnings,
			noWarnings: (old.noWarnings || n.noWarnings) && !old.warnings && !n.warnings, onlyWarnings: old.onlyWarnings && n.onlyWarnings,
		}
	}
	c.to[address] = n
}

// direct writes whom to notify: a file in alert.d for each recipient, with the hosts of which it is mostly notified. Checks for which
// these files would say something else get recipients of their own. So the result is what the other tool does, in few lines.
func (d *draft) direct() {
	d.muteChecks()
	if !d.people {
		return
	}
	checks, silent, all := map[string][]*check{}, map[*host]bool{}, map[*host]bool{}
	for _, c := range d.checks {
		all[c.host] = true
		silent[c.host] = silent[c.host] || c.lacksRecipients() // A file with its host would notify people who didn't get it before.
		for address := range c.to {
			checks[address] = append(checks[address], c)
		}
	}
	byFile := map[*host][]string{}
	operators := map[string]bool{}
	for _, address := range slices.Sorted(maps.Keys(checks)) {
		count := map[*host]int{}
		for _, c := range checks[address] {
			count[c.host]++
		}
		maps.DeleteFunc(count, func(h *host, n int) bool { return silent[h] || 2*n <= len(h.checks) })
		if len(count) < len(all) && len(count) > events.MaxList { // too many for a list
			clear(count)
		}
		for h := range count {
			byFile[h] = append(byFile[h], address)
		}
		if len(count) == len(all) { // Its file names no hosts.
			operators[address] = true
		}
		d.writeRecipient(address, slices.Collect(maps.Keys(count)), len(all), checks[address])
	}
	d.reportOperators(operators)
	for _, c := range d.checks {
		people := slices.Sorted(maps.Keys(c.to))
		switch {
		case c.muted:
			d.left("check", d.tool+` notified nobody, so the file says "recipients: none"`)
		case len(people) == 0:
			d.reportLacking(c)
		case slices.Equal(people, byFile[c.host]):
		case len(people) > events.MaxList:
			c.people = people[:events.MaxList]
			d.todo(c.where, c.name, "a check can have %d recipients; left out: %s", events.MaxList, strings.Join(people[events.MaxList:], ", "))
		default:
			c.people = people
		}
	}
}

// reportOperators says who isn't notified of a check that gives no verdict: dmonitor notifies only operators of that.
func (d *draft) reportOperators(operators map[string]bool) {
	if len(operators) == 0 && d.result.Recipients > 0 {
		d.addDifference(d.file, confdir.AlertDir, `no recipient is an operator, so nobody is notified if a node fails. `+
			`Write "operator: true" into a file in alert.d`)
	}
	for _, c := range d.checks {
		for _, address := range c.unknownTo {
			if !operators[address] {
				d.addDifference(d.file, address, `%s notified it of UNKNOWN; once there is an operator, dmonitor notifies only operators of that. `+
					`Write "operator: true" into its file in alert.d, or let the plugin report CRITICAL`, d.tool)
			}
		}
	}
}

// reportLacking reports a check without recipients. No operator stands in for them: only a file for all hosts makes one, and direct
// leaves this check's host out of every file.
func (d *draft) reportLacking(c *check) {
	if d.result.Recipients == 0 {
		d.left("check", d.tool+" notified nobody that is converted; nobody is notified until you create files in alert.d")
		return
	}
	d.todo(c.where, c.name, `the check is written, but has no recipients, and alert.d has no operator: its outages reach nobody, and stop the outgoing `+
		`heartbeat. Write "operator: true" into a file in alert.d, or "recipients:" with addresses or none into the check`)
}

// muteChecks decides which checks get recipients: none. If no recipient at all is converted, none does: people will create the files in
// alert.d by hand, and expect them to count for every check that is in use.
func (d *draft) muteChecks() {
	anybody := slices.ContainsFunc(d.checks, func(c *check) bool { return len(c.to) > 0 })
	someNotified := slices.ContainsFunc(d.checks, func(c *check) bool { return !c.muted })
	peopleAreMissing := someNotified && !anybody
	for _, c := range d.checks {
		if c.unused {
			c.muted = true
			continue
		}
		if c.muted && peopleAreMissing {
			d.addDifference(c.where, c.name, `%s notified nobody of it; to keep that when you create files in alert.d, write "recipients: none"`, d.tool)
		}
		c.muted = c.muted && anybody && len(c.to) == 0
	}
}

func (c *check) lacksRecipients() bool { return len(c.to) == 0 && !c.muted }

// writeRecipient writes the file of a recipient. Without hosts, each of its checks names it.
func (d *draft) writeRecipient(address string, hosts []*host, all int, checks []*check) {
	var ids []string
	for _, h := range hosts {
		ids = append(ids, h.id)
	}
	slices.Sort(ids)
	text := d.settings[address]
	switch len(ids) {
	case all:
	case 0:
		text += "hosts: off # the checks name this recipient\n"
	default:
		text += fmt.Sprintf("hosts:%s\n", listYAML(ids))
	}
	mode := fs.FileMode(modePlain)
	if d.settings[address] != "" {
		mode = modeSecret
	}
	d.result.Recipients++
	d.emit(path.Join(confdir.AlertDir, address), text+d.hoursOf(address, checks)+d.delayOf(address, checks)+d.warningsOf(address, checks), mode)
}

// delayOf returns the line with the delay of a recipient. If its checks differ in that, the shortest counts, and the notes name the others.
func (d *draft) delayOf(address string, checks []*check) string {
	shortest := events.MaxAfter
	for _, c := range checks {
		shortest = min(shortest, c.to[address].after)
	}
	for _, c := range checks {
		if after := c.to[address].after; after != shortest {
			d.addDifference(c.where, c.name, "%s notified %s after %s; dmonitor does earlier, since a recipient has one delay (after) for all checks",
				d.tool, address, confdir.Duration(after))
		}
	}
	if shortest == 0 {
		return ""
	}
	return fmt.Sprintf("after: %s\n", confdir.Duration(shortest))
}

// warningsOf returns the line by which a recipient is notified of warnings, if it was of any.
func (d *draft) warningsOf(address string, checks []*check) string {
	warned, spared := false, []string(nil)
	for _, c := range checks {
		n := c.to[address]
		warned = warned || n.warnings
		if n.noWarnings {
			spared = append(spared, c.name)
		}
		if n.onlyWarnings {
			d.addDifference(c.where, c.name, "%s notified %s only of its warnings; dmonitor also notifies of its outages", d.tool, address)
		}
	}
	if !warned {
		return ""
	}
	if len(spared) > 0 {
		d.addDifference(d.file, address, "dmonitor notifies it of the warnings of all its checks; %s left out those of %s: %s", d.tool,
			events.Count(len(spared), "check"), strings.Join(spared, ", "))
	}
	return "warnings: now\n"
}

// addresses returns the valid mail addresses in a text, and reports the others. "Ann <ann@example.com>" is an address, too.
func (d *draft) addresses(text, where, name string) (valid []string) {
	seen := map[string]bool{}
	for part := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == ',' || r == ';' }) {
		if _, rest, ok := strings.Cut(part, "<"); ok {
			part = cmp.Or(strings.TrimSuffix(strings.TrimSpace(rest), ">"), part)
		}
		for a := range strings.FieldsSeq(part) {
			if a = strings.Trim(a, "()[]"); strings.Contains(part, "@") && !strings.ContainsAny(a, "@./+0123456789"+unsetStart) { // a name beside the address
				continue
			}
			if scheme, _, isURL := strings.Cut(a, "://"); isURL { // The rest is a webhook's secret.
				host, _ := splitTarget(a)
				a = scheme + "://" + host + "/…"
			}
			if err := events.ValidateRecipient(a); err != nil || !strings.Contains(a, "@") || strings.Contains(a, "/") || confdir.Ignored(a) {
				d.todo(where, name, "%s is no mail address that dmonitor can use", events.Excerpt(a))
			} else if a = strings.ToLower(a); !seen[a] {
				seen[a], valid = true, append(valid, a)
			}
		}
	}
	return valid
}
