package confdir

import (
	"fmt"
	"net/netip"
	"path"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Flaws lists what is valid in a configuration and can never work: recipients who are never notified, patterns that
// match nothing, names of nodes that don't exist. Nodes are the names of all nodes, nil if they aren't known; sites is their
// number of sites, 0 if that isn't known. If many files have the same flaw, it is listed once, for the first of them.
func Flaws(c events.Catalog, nodes []string, sites int) Problems {
	f := &flaws{catalog: c, seen: map[string]int{}, files: map[string]bool{}}
	notified := map[string]bool{}
	for _, d := range c.Sorted() {
		f.check(d, nodes, sites)
		for _, r := range c.RecipientsOf(d.Check) {
			notified[strings.ToLower(r)] = true
		}
	}
	for _, r := range c.Recipients {
		if c.HasLeftPage(r.Address) {
			f.leftPage(r)
		}
		if len(c.Checks) > 0 {
			f.recipient(r, notified[strings.ToLower(r.Address)])
		}
	}
	f.checkFrom(nodes)
	f.groups()
	f.pages()
	f.people()
	f.inbound()
	f.copies()
	f.secretCopies()
	f.secretsByName()
	return f.problems
}

type flaws struct {
	catalog  events.Catalog
	problems Problems
	seen     map[string]int  // index in problems by what is wrong
	more     []int           // files besides the first
	files    map[string]bool // by file and what is wrong: all hosts of a group have one file
}

func (f *flaws) report(file, message, remedy string) { f.reportLine(file, 0, message, remedy) }

func (f *flaws) reportLine(file string, line int, message, remedy string) {
	where := file + "\n" + message
	if f.files[where] {
		return
	}
	f.files[where] = true
	i, again := f.seen[message]
	if !again {
		f.seen[message] = len(f.problems)
		f.problems, f.more = append(f.problems, Problem{File: file, Line: line, Message: message, Remedy: remedy}), append(f.more, 0)
		return
	}
	f.more[i]++
	f.problems[i].Message = fmt.Sprintf("%s (and %s)", message, events.Count(f.more[i], "other file"))
}

func (f *flaws) check(d events.Definition, nodes []string, sites int) {
	file := FileOf(d)
	if !d.CheckFrom {
		f.unknownNodes(file, "nodes", d.Nodes, nodes)
	}
	if _, able := f.catalog.Voters(&d); d.CheckFrom && able > 0 && able < d.Agree { // Without any, checkFrom reports the names.
		f.report(file, fmt.Sprintf("agree: %d sites have to report DOWN, and check_from in %s leaves %d: no outage is ever reported", d.Agree, ClusterFile, able),
			"name more nodes there, or lower agree")
	} else if sites > 0 && d.Agree > sites && !d.AutoAgree {
		f.report(file, fmt.Sprintf("agree: %d nodes have to report DOWN, and this cluster has %s: no outage is ever reported", d.Agree, events.Count(sites, "node")),
			"add nodes, or lower agree (DMONITOR_AGREE)")
	}
	run, secrets := d.Unwrap()
	f.secrets(file, secrets, "the check has no result")
	if len(run.Args) == 0 && f.catalog.Hosts[d.Host].Address == "" && !usable(d.Host) {
		f.report(file, fmt.Sprintf("host %q is neither a name nor an address that a plugin could use", events.Excerpt(d.Host)),
			"rename its folder, or write its address into the file _host there")
	}
	f.missingRecipients(file, 0, d.Recipients)
}

// unknownNodes reports the names that no node has. Nodes is nil if their names aren't known.
func (f *flaws) unknownNodes(file, key string, names, nodes []string) {
	for _, n := range names {
		if nodes == nil || slices.Contains(nodes, n) || f.catalog.Knows(n) {
			continue
		}
		remedy := "the nodes are " + strings.Join(nodes, ", ")
		if meant := Nearest(n, nodes); meant != "" {
			remedy = "did you mean " + meant + "?"
		}
		f.report(file, fmt.Sprintf("%s: no node is known by the name %s", key, n), remedy)
	}
}

func (f *flaws) recipient(r events.Recipient, notified bool) {
	file := recipientFile(r.Address)
	if message, remedy := missing(f.catalog, r.Address); message != "" {
		f.report(file, message, remedy)
	}
	isOfPage := f.catalog.FollowsPage(r.Address) || f.catalog.HasLeftPage(r.Address)
	standsIn := f.standsIn(r.Address) || isOfPage || f.getsAlerts(r.Address) || f.anyHostMayCome() && !slices.Contains(r.Hosts, Off)
	empty := f.emptyGroup(r.Hosts)
	matched := func(key string, patterns []string, match func(pattern string, c events.Check) bool) {
		for _, p := range patterns {
			if p == Off || f.anyHostMayCome() && events.GroupOf(p) == "" && invisibleIn(p) == "" {
				continue
			}
			found := false
			for c := range f.catalog.Checks {
				if found = match(p, c); found {
					break
				}
			}
			if group := events.GroupOf(p); !found && f.isEmptyGroup(group) {
				continue // It is reported with the group.
			} else if !found && group != "" && key == "hosts" && f.catalog.Groups[group] == nil {
				f.report(file, fmt.Sprintf("%s: there is no group %s", key, quoted(group)), f.otherGroup(group))
			} else if odd := invisibleIn(p); !found && odd != "" {
				f.report(file, fmt.Sprintf("%s: %s matches nothing", key, quoted(p)), "it "+odd)
			} else if !found {
				f.report(file, fmt.Sprintf("%s: %s matches nothing", key, quoted(p)), "correct or remove it")
			}
		}
	}
	matched("hosts", r.Hosts, func(p string, c events.Check) bool {
		return (&events.Recipient{Hosts: []string{p}, Groups: r.Groups}).Wants(c)
	})
	matched("tests", r.Tests, func(p string, c events.Check) bool {
		ok, _ := path.Match(p, c.Test)
		return ok
	})
	for _, other := range r.Else {
		if message, remedy := missingElse(f.catalog, other); message != "" {
			f.report(file, "else: "+message, remedy)
		}
	}
	if !notified && !r.Operator && !standsIn {
		remedy := "no check matches both hosts and tests, or each names its own recipients"
		if empty != "" {
			remedy = "the group " + empty + " has no hosts"
		}
		if slices.Contains(r.Hosts, Off) {
			remedy = "name it in a file in " + OnCallDir + " or as else in another file"
			if channel, _ := events.ChannelOf(r.Address); channel != events.PersonChannel && channel != events.RotaChannel {
				remedy = "add it to notify in a file in " + PeopleDir + ", or " + remedy
			}
			remedy = `it has "hosts: off"; ` + remedy
		}
		f.report(file, r.Address+" is never notified", remedy)
	}
}

// standsIn reports whether somebody names this recipient as else, or it is in a rota, or somebody's step.
func (f *flaws) standsIn(recipient string) bool {
	if len(oncall.Owners(f.catalog, recipient)) > 0 {
		return true
	}
	for _, r := range f.catalog.Rotas {
		if slices.ContainsFunc(r.Everybody(), func(p string) bool { return events.SameRecipient(p, recipient) }) {
			return true
		}
	}
	return slices.ContainsFunc(f.catalog.Recipients, func(r events.Recipient) bool {
		return slices.ContainsFunc(r.Else, func(other string) bool { return events.SameRecipient(other, recipient) })
	})
}

// usable reports whether a host's name can be resolved, or is an address, with or without a port. Other names are accepted, too, for
// plugins that know better.
func usable(host string) bool {
	if strings.Count(host, ":") == 1 {
		name, _, err := splitPort(host)
		return err == nil && usable(name)
	}
	if _, err := netip.ParseAddr(host); err == nil {
		return true
	}
	labels := strings.Split(host, ".")
	last := labels[len(labels)-1]
	if strings.Contains(host, ":") || strings.Trim(last, "0123456789") == "" {
		return false
	}
	return !slices.ContainsFunc(labels, func(l string) bool {
		return len(l) > 63 || strings.HasPrefix(l, "-") || strings.HasSuffix(l, "-")
	})
}
