package confdir

import (
	"bytes"
	"fmt"
	"path"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Files with the list of hosts in a group's directory. There is one of the two. Either may be a program that prints the list.
const (
	HostListFile = "hosts"
	HostListJSON = "hosts.json"
)

// Group is a directory in groups.d: hosts, and what all of them have.
type Group struct {
	Name   string
	Source string              // the file with the list; empty: there is none
	Runs   bool                // that file is a program
	Known  bool                // Hosts is what the list says; false: it has a mistake, or the program has not printed one yet
	Hosts  []string            // as Read returns them, they are in lower case and sorted
	Tests  []events.Definition // without a host, by test
	About  events.HostFile     // without a host: _host and _maintenance
	Waits  *events.WaitingList // set by HoldLists

	// Complete is when the program has answered, if its first line says that it lists the whole group. See events.GroupList.
	Complete time.Time

	// StoredArgs has the args of each check whose test has another value for each host. Stored can't know the group's file, which has
	// placeholders. The key without a host says that a test is such a one.
	StoredArgs map[events.Check][]string
}

// Programs has what programs print that list the hosts of groups. Package confdir starts no processes.
type Programs interface {
	// HostList returns the latest output of the program, whose path is relative to the directory. It returns an error if the latest run
	// failed, and false if there is no result yet.
	HostList(file string) (output []byte, ok bool, err error)
}

// timedPrograms are Programs that know when each has answered. Other ones have no complete lists.
type timedPrograms interface {
	Answered(file string) time.Time
}

// cutComplete returns a program's output with an empty line in place of the first one, if that says "# complete". JSON may follow.
func cutComplete(output []byte) (list []byte, complete bool) {
	first, _, _ := bytes.Cut(output, []byte("\n"))
	if string(bytes.TrimSpace(first)) != "# complete" {
		return output, false
	}
	return output[len(first):], true
}

func (r *reader) groups() {
	if !r.isDir(GroupsDir, true) {
		return
	}
	for _, name := range r.list(GroupsDir) {
		dir := path.Join(GroupsDir, name)
		if err := events.ValidateGroup(name); err != nil {
			r.report(dir, err.Error(), "")
			continue
		}
		if r.isDir(dir, true) {
			r.group(name, r.list(dir))
		}
	}
	r.crowded()
}

// group reads a group's directory, which has files with these names.
func (r *reader) group(name string, names []string) {
	g := Group{Name: name, Known: true}
	dir := path.Join(GroupsDir, name)
	listed := slices.Contains(names, HostListFile) || slices.Contains(names, HostListJSON)
	for _, file := range names {
		if misnamed := []string{"host", "hosts.txt", "hosts.csv", "hosts.yml", "hosts.yaml"}; !listed && slices.Contains(misnamed, file) {
			r.report(path.Join(dir, file), "is no test", "the list is called "+HostListFile+", or "+HostListJSON+" if it is JSON; rename it")
			g.Known = false
			continue
		}
		switch file {
		case HostListFile, HostListJSON:
			if g.Source != "" {
				r.report(path.Join(dir, file), "there is the file "+g.Source+", too", "keep one of the two")
				g.Known, g.Hosts = false, nil
				continue
			}
			g.Source = file
			r.hostList(&g)
		case HostFile:
			r.groupHost(&g)
		case MaintenanceFile:
			r.maintenance(path.Join(dir, file), &g.About)
		default:
			r.groupTest(&g, file)
		}
	}
	r.snapshot.Groups = append(r.snapshot.Groups, g)
}

// anyHost stands for each of a group's hosts while a file is checked.
const anyHost = "any-host"

func (r *reader) groupTest(g *Group, test string) {
	file := path.Join(GroupsDir, g.Name, test)
	if p := testNameProblem(file, test); p != nil {
		r.problems = append(r.problems, *p)
		return
	}
	data, edited, ok := r.read(file)
	if !ok {
		return
	}
	p := newCheckParser(file, data, events.Check{Host: anyHost, Test: test}, r.defaults, edited)
	if p.off && len(p.problems) == 0 {
		p.report(p.at["off"], "off: switches a test off for a single host, in the host's own folder", "to remove it from the whole group, remove the file")
	}
	r.problems = append(r.problems, p.problems...)
	if len(p.problems) == 0 {
		p.def.Host, p.def.Group = "", g.Name
		g.Tests = append(g.Tests, p.def)
	}
}

func (r *reader) groupHost(g *Group) {
	file := path.Join(GroupsDir, g.Name, HostFile)
	data, edited, ok := r.read(file)
	if !ok {
		return
	}
	h, problems := parseHost(file, data, anyHost, edited)
	if h.Address != "" && len(problems) == 0 {
		problems = Problems{{File: file, Message: "address: the hosts of a group have different addresses", Remedy: "write it into hosts.d/HOST/" + HostFile}}
	}
	r.problems = append(r.problems, problems...)
	if len(problems) == 0 {
		h.Host, h.Windows, h.Planned = "", g.About.Windows, g.About.Planned
		g.About = h
	}
}

// hostList reads the list of a group, or takes what its program printed.
func (r *reader) hostList(g *Group) {
	file := path.Join(GroupsDir, g.Name, g.Source)
	g.Known = false
	head, _, ok := r.readHead(file, 4)
	if !ok {
		return
	}
	var problems Problems
	g.Runs = isProgram(head)
	if g.Runs {
		if r.defaults.Programs == nil {
			return
		}
		output, ok, err := r.defaults.Programs.HostList(file)
		if !ok {
			return
		}
		if err != nil {
			r.report(file, err.Error(), "the last list stays in force")
			return
		}
		output, complete := cutComplete(output)
		g.Hosts, problems = ParseHostList(file, output)
		if timed, ok := r.defaults.Programs.(timedPrograms); ok && complete && len(problems) == 0 {
			g.Complete = timed.Answered(file)
		}
		for i, p := range problems {
			if p.Line > 0 {
				problems[i].Line, problems[i].Message = 0, fmt.Sprintf("line %d of its output: %s", p.Line, p.Message)
			}
		}
	} else {
		data, _, ok := r.readHead(file, MaxHostList+1)
		if !ok {
			return
		}
		g.Hosts, problems = ParseHostList(file, data)
	}
	r.problems = append(r.problems, problems...)
	g.Known = len(problems) == 0
	slices.Sort(g.Hosts)
}

// isProgram reports whether a file begins as a script or a binary program does.
func isProgram(head []byte) bool {
	for _, magic := range []string{"#!", "\x7fELF", "\xcf\xfa\xed\xfe", "\xca\xfe\xba\xbe"} {
		if bytes.HasPrefix(head, []byte(magic)) {
			return true
		}
	}
	return false
}

// crowded reports a host that is in more groups than a message may have.
func (r *reader) crowded() {
	if len(r.snapshot.Groups) <= events.MaxGroups {
		return
	}
	count := map[string]int{}
	for _, g := range r.snapshot.Groups {
		for _, h := range g.Hosts {
			count[h]++
			if count[h] == events.MaxGroups+1 {
				r.report(GroupsDir, fmt.Sprintf("%s is in more than %d groups", h, events.MaxGroups), "the last ones don't count for it; remove it from some lists")
				return
			}
		}
	}
}

// keepGroups is Keep for groups.
func keepGroups(old, fresh []Group, problems Problems) (kept []Group) {
	before := map[string]Group{}
	for _, g := range old {
		before[g.Name] = g
	}
	for _, g := range fresh {
		was, ok := before[g.Name]
		delete(before, g.Name)
		if !ok {
			kept = append(kept, g)
			continue
		}
		if problems.Cover(path.Join(GroupsDir, g.Name)) {
			kept = append(kept, was)
			continue
		}
		if !g.Known {
			g.Hosts, g.Known, g.Waits, g.Complete = was.Hosts, was.Known, was.Waits, was.Complete
		}
		g.Tests = slices.Clone(g.Tests)
		for _, d := range was.Tests {
			if !slices.ContainsFunc(g.Tests, func(f events.Definition) bool { return f.Test == d.Test }) && problems.Cover(path.Join(GroupsDir, g.Name, d.Test)) {
				g.Tests = append(g.Tests, d)
				for c, args := range was.StoredArgs {
					if c.Test == d.Test {
						if g.StoredArgs == nil {
							g.StoredArgs = map[events.Check][]string{}
						}
						g.StoredArgs[c] = args
					}
				}
			}
		}
		slices.SortFunc(g.Tests, func(a, b events.Definition) int { return a.Check.Compare(b.Check) })
		if g.About.Edited.IsZero() && problems.Cover(path.Join(GroupsDir, g.Name, HostFile)) {
			windows, planned := g.About.Windows, g.About.Planned
			g.About = was.About
			g.About.Windows, g.About.Planned = windows, planned
		}
		if g.About.Planned.IsZero() && problems.Cover(path.Join(GroupsDir, g.Name, MaintenanceFile)) {
			g.About.Windows, g.About.Planned = was.About.Windows, was.About.Planned
		}
		kept = append(kept, g)
	}
	for _, g := range old {
		if _, left := before[g.Name]; left && problems.Cover(path.Join(GroupsDir, g.Name)) {
			kept = append(kept, g)
		}
	}
	return kept
}

// Lists returns what the directory has of each group, as nodes publish it.
func (s Snapshot) Lists() (all []events.GroupList) {
	for _, g := range s.Groups {
		all = append(all, events.GroupList{
			Group: g.Name, Source: g.Source, Runs: g.Runs, Hosts: len(g.Hosts), Tests: len(g.Tests), Waits: g.Waits, Complete: g.Complete,
		})
	}
	return all
}
