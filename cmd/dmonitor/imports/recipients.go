package imports

import (
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// direct writes whom to notify: a file in alert.d for each recipient, with the hosts of which it is mostly notified. Checks for which
// these files would say something else get recipients of their own. So the result is what the other tool does, in few lines.
func (d *draft) direct() {
	if !d.people {
		return
	}
	checks, notified := map[*host]int{}, map[string]map[*host]int{}
	for _, c := range d.checks {
		checks[c.host]++
		for _, p := range c.people {
			if notified[p] == nil {
				notified[p] = map[*host]int{}
			}
			notified[p][c.host]++
		}
	}
	byFile, hours := map[string]map[*host]bool{}, d.hoursOf()
	for p, hosts := range notified {
		byFile[p] = map[*host]bool{}
		for h, n := range hosts {
			byFile[p][h] = 2*n > checks[h]
		}
		d.writeRecipient(p, byFile[p], len(checks), hours[p])
	}
	for _, c := range d.checks {
		var expected []string
		for p, hosts := range byFile {
			if hosts[c.host] {
				expected = append(expected, p)
			}
		}
		slices.Sort(expected)
		switch {
		case slices.Equal(expected, c.people):
			c.people = nil
		case len(c.people) == 0:
			d.addDifference(c.where, c.name, "%s notified nobody of it; dmonitor notifies %s", d.tool, strings.Join(expected, ", "))
		}
	}
}

// writeRecipient writes the file of a recipient. If its hosts are too many for a list, it empties them, and each check names it.
func (d *draft) writeRecipient(address string, hosts map[*host]bool, all int, hours string) {
	var ids []string
	for h, yes := range hosts {
		if yes {
			ids = append(ids, h.id)
		}
	}
	text := ""
	switch {
	case len(ids) == all:
	case len(ids) == 0 || len(ids) > events.MaxList:
		clear(hosts)
		text = "hosts: off # the checks name this recipient\n"
	default:
		slices.Sort(ids)
		text = fmt.Sprintf("hosts:%s\n", listYAML(ids))
	}
	mode := fs.FileMode(modePlain)
	if d.settings[address] != "" {
		mode = modeSecret
	}
	d.result.Recipients++
	d.emit(path.Join(confdir.AlertDir, address), d.settings[address]+text+hours, mode)
}

// addresses returns the valid mail addresses in a text, and reports the others.
func (d *draft) addresses(text, where, name string) (valid []string) {
	for _, a := range strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(",; \t", r) }) {
		if err := events.ValidateRecipient(a); err != nil || !strings.Contains(a, "@") || strings.Contains(a, "/") {
			d.todo(where, name, "%s is no mail address that dmonitor can use", events.Excerpt(a))
			continue
		}
		if !slices.Contains(valid, strings.ToLower(a)) {
			valid = append(valid, strings.ToLower(a))
		}
	}
	return valid
}
