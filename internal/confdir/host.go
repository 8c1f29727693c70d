package confdir

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Files in a host's directory that are about the host as a whole. Other names that start with '_' are reserved.
const (
	HostFile        = "_host"
	MaintenanceFile = "_maintenance"
)

var hostKeys = []string{"address", "parents", "note", "runbook"}

// host reads the files of one host's directory. If _host is bad, the host's address isn't known. Then its checks don't count
// either, and Keep leaves them unchanged.
func (r *reader) host(host string, names []string) {
	before, about := len(r.snapshot.Checks), events.HostFile{Host: host}
	known := true
	for _, name := range names {
		switch name {
		case HostFile:
			known = r.about(&about)
		case MaintenanceFile:
			r.maintenance(hostFile(host, MaintenanceFile), &about)
		default:
			r.check(events.Check{Host: host, Test: name})
		}
	}
	atAddress(r.snapshot.Checks[before:], about)
	if !known {
		r.snapshot.Checks = r.snapshot.Checks[:before]
	}
	if !about.Edited.IsZero() || !about.Planned.IsZero() {
		r.snapshot.Hosts = append(r.snapshot.Hosts, about)
	}
}

// about reads _host, and reports whether its content is known.
func (r *reader) about(h *events.HostFile) bool {
	file := hostFile(h.Host, HostFile)
	before := len(r.problems)
	data, edited, ok := r.read(file)
	if !ok {
		return len(r.problems) == before // it may have been removed just now
	}
	parsed, problems := parseHost(file, data, h.Host, edited)
	r.problems = append(r.problems, problems...)
	if len(problems) > 0 {
		return false
	}
	parsed.Windows, parsed.Planned = h.Windows, h.Planned
	*h = parsed
	return true
}

func (r *reader) maintenance(file string, h *events.HostFile) {
	data, edited, ok := r.read(file)
	if !ok {
		return
	}
	windows, problems := parseMaintenance(file, data, r.defaults.Zone)
	r.problems = append(r.problems, problems...)
	if len(problems) == 0 {
		h.Windows, h.Planned = windows, edited
	}
}

// parseHost reads a host's file _host. If there is a problem, the caller ignores the file.
func parseHost(file string, data []byte, host string, edited time.Time) (events.HostFile, Problems) {
	l := &lines{file: file}
	h := events.HostFile{Host: host, Edited: edited}
	for _, f := range l.fields(data, hostKeys) {
		switch f.key {
		case "address":
			h.Address = l.address(f)
		case "parents":
			h.Parents = l.names(f, events.MaxParents, "nothing is known to be in front of the host", func(s string) error {
				return validateParent(host, s)
			})
		case "note":
			h.Note = l.note(f)
		case "runbook":
			h.Runbook = l.runbook(f)
		}
	}
	named := h // without groups, which were checked above
	named.Parents = slices.DeleteFunc(slices.Clone(h.Parents), func(p string) bool { return strings.HasPrefix(p, events.GroupPrefix) })
	if err := named.Validate(); err != nil && len(l.problems) == 0 {
		l.report(0, err.Error(), "")
	}
	return h, l.problems
}

func (l *lines) address(f field) string {
	s, ok := l.one(f)
	if !ok {
		return ""
	}
	if err := events.ValidateHost(s.text); err != nil {
		l.report(s.line, "address: "+err.Error(), cmp.Or(writeASCII(s.text, "write "), "write for example 192.0.2.7"))
	}
	return s.text
}

func (l *lines) runbook(f field) string {
	s, ok := l.one(f)
	if !ok {
		return ""
	}
	if err := events.ValidateRunbook(s.text); err != nil {
		l.report(s.line, err.Error(), "")
	}
	return s.text
}

// Circles reports hosts that are their own parents by way of others: people would never be notified of their outages,
// because another one always explains them. Such files are in force all the same, because other nodes may have more files
// about these hosts.
func (s Snapshot) Circles() Problems {
	parents, files := map[string][]string{}, map[string]string{}
	s = s.ExpandParents()
	for _, h := range s.Hosts {
		files[strings.ToLower(h.Host)] = HostFileOf(h)
		for _, p := range h.Parents {
			name, _, _ := strings.Cut(p, "/")
			parents[strings.ToLower(h.Host)] = append(parents[strings.ToLower(h.Host)], name)
		}
	}
	var problems Problems
	done := map[string]bool{}
	reported := map[string]bool{} // files of groups: if their hosts are behind each other, there are many circles
	var walk func(way []string, host string)
	walk = func(way []string, host string) {
		for i, before := range way {
			if events.SameHost(before, host) {
				circle := strings.Join(append(way[i:len(way):len(way)], host), " is behind ")
				file := cmp.Or(files[strings.ToLower(way[len(way)-1])], hostFile(way[len(way)-1], HostFile))
				if !reported[file] {
					problems = append(problems, Problem{File: file, Message: fmt.Sprintf("parents: %s", circle), Remedy: "remove one of these parents"})
				}
				reported[file] = strings.HasPrefix(file, GroupsDir+"/")
				return
			}
		}
		if done[strings.ToLower(host)] {
			return
		}
		for _, p := range parents[strings.ToLower(host)] {
			walk(append(way, host), p)
		}
		done[strings.ToLower(host)] = true
	}
	for _, h := range s.Hosts {
		walk(nil, h.Host)
	}
	return problems
}

func hostFile(host, name string) string { return HostsDir + "/" + host + "/" + name }
