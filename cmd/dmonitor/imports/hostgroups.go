package imports

import (
	"cmp"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// hostGroup is a group of hosts in the other tool.
type hostGroup struct {
	kind, name string   // kind is what the tool calls such a group
	members    []string // names of hosts

	hosts []*host
	tests []string // names in dmonitor
}

// Placeholders in the files of a group, as confdir replaces them.
const (
	hostPlaceholder    = "$HOST"
	addressPlaceholder = "$ADDRESS"
)

// shareChecks moves the checks that all hosts of a group have from their folders into the group's, so that each host keeps exactly its checks.
// If other groups have a check for the same hosts, the larger groups keep it. A group without a check isn't written.
func (d *draft) shareChecks() {
	slices.SortStableFunc(d.groups, func(a, b *hostGroup) int {
		return cmp.Or(len(b.members)-len(a.members), strings.Compare(a.name, b.name))
	})
	without := map[string][]string{} // names of groups, by their kind and why they aren't converted
	leave := func(g *hostGroup, why string) {
		why = g.kind + "\n" + why
		without[why] = append(without[why], events.CleanText(events.Excerpt(g.name), 100))
	}
	in := map[*host]int{}         // the number of its groups
	shared := map[*check]string{} // what the file of a check would say in a group; empty: it can't be in one
	var found []*hostGroup
	for _, g := range d.groups {
		why := d.resolveGroup(g, in)
		if why == "" {
			g.tests, why = d.commonTests(g, shared), "no check is the same on all hosts"
		}
		if len(g.tests) == 0 {
			leave(g, why)
			continue
		}
		found = append(found, g)
		for _, h := range g.hosts {
			in[h]++
			for _, test := range g.tests {
				h.named(test).groups++
			}
		}
	}
	for _, g := range slices.Backward(found) {
		g.tests = slices.DeleteFunc(g.tests, func(test string) bool {
			if slices.ContainsFunc(g.hosts, func(h *host) bool { return h.named(test).groups < 2 }) {
				return false
			}
			for _, h := range g.hosts {
				h.named(test).groups--
			}
			return true
		})
	}
	taken := takenNames{}
	for _, g := range found {
		if len(g.tests) == 0 {
			leave(g, "other groups have the checks")
			continue
		}
		d.left(g.kind, "converted to "+confdir.GroupsDir)
		d.writeGroup(g, taken.unique(events.MaxTestLen, testName(g.name), "group"), shared)
	}
	for key, names := range without {
		kind, why, _ := strings.Cut(key, "\n")
		d.rest[leftover{kind, fmt.Sprintf("not converted, because %s: %s", why, strings.Join(names, ", "))}] += len(names)
	}
}

// named returns the check with this name in dmonitor, nil if there is none.
func (h *host) named(test string) *check {
	if i := slices.IndexFunc(h.checks, func(c *check) bool { return c.test == test }); i >= 0 {
		return h.checks[i]
	}
	return nil
}

// resolveGroup finds the hosts of a group, or says why it can't be converted. In has the number of groups that each host is in.
func (d *draft) resolveGroup(g *hostGroup, in map[*host]int) (why string) {
	var list strings.Builder
	seen := map[*host]bool{}
	for _, name := range g.members {
		h := d.byName[name]
		switch {
		case h == nil || len(h.checks) == 0:
			return "some hosts have no check that could be converted"
		case in[h] == events.MaxGroups:
			return "some hosts are in too many groups"
		case !seen[h]:
			seen[h], g.hosts = true, append(g.hosts, h)
			fmt.Fprintln(&list, h.id)
		}
	}
	switch len(g.hosts) {
	case 0:
		return "the file lists no hosts for it"
	case 1:
		return "there is only one host in it"
	}
	if hosts, problems := confdir.ParseHostList("", []byte(list.String())); len(problems) > 0 || len(hosts) != len(g.hosts) {
		return "a list can't have the name of one of the hosts"
	}
	return ""
}

// commonTests returns the tests that are the same on all hosts of a group.
func (d *draft) commonTests(g *hostGroup, shared map[*check]string) (common []string) {
	text := func(c *check) string {
		if _, known := shared[c]; !known {
			shared[c] = d.groupText(c)
		}
		return shared[c]
	}
	for _, c := range g.hosts[0].checks {
		want := text(c)
		if want != "" && !slices.ContainsFunc(g.hosts, func(h *host) bool {
			other := h.named(c.test)
			return other == nil || other.secret != c.secret || text(other) != want
		}) {
			common = append(common, c.test)
		}
	}
	return common
}

// groupText returns the file of a check as a group has it, with placeholders for the host. It is empty if that wouldn't be the same check.
func (d *draft) groupText(c *check) string {
	if c.test == confdir.HostListFile || c.isOff() {
		return ""
	}
	h := c.host
	var names []string
	for _, name := range append([]string{c.name}, c.also...) {
		rest, ok := strings.CutPrefix(oldName(d.public(name)), h.id)
		if !ok || rest != "" && rest[0] != '/' {
			return ""
		}
		names = append(names, hostPlaceholder+rest)
	}
	address := cmp.Or(hostName(h.address), h.id)
	values := strings.NewReplacer(hostPlaceholder, h.id, addressPlaceholder, address)
	args := d.arguments(c)
	for i, arg := range args {
		args[i] = replaceWord(replaceWord(arg, address, addressPlaceholder), h.id, hostPlaceholder)
		if values.Replace(args[i]) != arg {
			return ""
		}
	}
	return d.checkText(c, names, args)
}

// replaceWord replaces a name or an address in an argument, unless it is only a part of a longer one.
func replaceWord(arg, word, by string) string {
	part := func(b byte) bool {
		return '0' <= b && b <= '9' || 'a' <= b && b <= 'z' || 'A' <= b && b <= 'Z' || strings.IndexByte("-_.$", b) >= 0 || b >= 0x80
	}
	var out strings.Builder
	for {
		at := strings.Index(arg, word)
		if at < 0 {
			return out.String() + arg
		}
		end := at + len(word)
		out.WriteString(arg[:at])
		if at > 0 && part(arg[at-1]) || end < len(arg) && part(arg[end]) {
			out.WriteString(word)
		} else {
			out.WriteString(by)
		}
		arg = arg[end:]
	}
}

// writeGroup writes a group's list, and the tests that its hosts have in common.
func (d *draft) writeGroup(g *hostGroup, id string, shared map[*check]string) {
	var ids []string
	for _, h := range g.hosts {
		ids = append(ids, h.id)
	}
	slices.Sort(ids)
	d.emit(path.Join(confdir.GroupsDir, id, confdir.HostListFile), fmt.Sprintf("# %s: %s\n%s\n", d.tool, oldName(g.name), strings.Join(ids, "\n")), modePlain)
	for _, test := range g.tests {
		c, mode := g.hosts[0].named(test), fs.FileMode(modePlain)
		if c.secret {
			mode = modeSecret
		}
		d.emit(path.Join(confdir.GroupsDir, id, test), shared[c], mode)
	}
}
