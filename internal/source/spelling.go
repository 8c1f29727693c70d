package source

import (
	"iter"
	"path"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Host names are compared without case, but subjects, the log and the history keep it. So each node publishes its hosts in the
// spelling that they already have on the bus. Then every reader of the configuration sees one check.

// Spelling maps host names in lower case to their spelling on the bus.
type Spelling map[string]string

// Add adds a spelling. Of several the first in the alphabet counts, so that all nodes choose the same.
func (s Spelling) Add(host string) {
	key := strings.ToLower(host)
	if old, ok := s[key]; !ok || host < old {
		s[key] = host
	}
}

// fill adds the hosts of others that s lacks.
func (s Spelling) fill(others Spelling) {
	for key, host := range others {
		if s[key] == "" {
			s[key] = host
		}
	}
}

// host returns a name as it is spelled on the bus.
func (s Spelling) host(name string) string {
	if known, ok := s[strings.ToLower(name)]; ok {
		return known
	}
	return name
}

// Knows reports whether all hosts are known on the bus.
func (s Spelling) Knows(checks []events.Definition) bool {
	return !slices.ContainsFunc(checks, func(d events.Definition) bool { return s[strings.ToLower(d.Host)] == "" })
}

// SpellingIn returns how the hosts are spelled in the merged configuration.
func SpellingIn(inForce events.Catalog) Spelling {
	names := Spelling{}
	for check := range inForce.Checks {
		names.Add(check.Host)
	}
	return names
}

// AlertHosts returns a function that spells the host of an alert: as the configuration does, so that maintenance, parents and the shared
// message apply; otherwise in lower case. Keep it for as long as the configuration lasts.
func AlertHosts(inForce events.Catalog) func(host string) string {
	names, withoutChecks := SpellingIn(inForce), Spelling{}
	for host := range inForce.Hosts {
		withoutChecks.Add(host)
	}
	names.fill(withoutChecks)
	return func(host string) string { return names.host(strings.ToLower(host)) }
}

// Complete adds the hosts of checks that s lacks: as they are spelled in their outages, or else as in the checks. Alerts don't count.
func (s Spelling) Complete(checks []events.Definition, withOutages iter.Seq[events.Check]) {
	past, own := Spelling{}, Spelling{}
	for check := range withOutages {
		if check.AlertID() == "" {
			past.Add(check.Host)
		}
	}
	for i := range checks {
		own.Add(checks[i].Host)
	}
	s.fill(past)
	s.fill(own)
}

// Spelled returns a directory's content with its hosts as they are spelled in the merged configuration.
func Spelled(s confdir.Snapshot, inForce events.Catalog) confdir.Snapshot {
	return SpellingIn(inForce).snapshot(s)
}

// snapshot returns the directory's content in the spelling of the bus. If two of its folders name one host, the newest edit
// of each check counts.
func (s Spelling) snapshot(in confdir.Snapshot) confdir.Snapshot {
	if s.isUsed(in) {
		return in
	}
	out := in
	out.Checks, out.Hosts = nil, nil
	out.Off, out.Groups = slices.Clone(in.Off), slices.Clone(in.Groups)
	for i := range out.Off {
		out.Off[i].Host = s.host(out.Off[i].Host)
	}
	for i := range out.Groups {
		hosts := slices.Clone(out.Groups[i].Hosts)
		for n, name := range hosts {
			hosts[n] = s.host(name)
		}
		out.Groups[i].Hosts = hosts
	}
	at := map[events.Check]int{}
	for _, d := range in.Checks {
		d.Host = s.host(d.Host)
		i, twice := at[d.Check]
		switch {
		case !twice:
			at[d.Check] = len(out.Checks)
			out.Checks = append(out.Checks, d)
		case d.Edited.After(out.Checks[i].Edited):
			out.Checks[i] = d
		}
	}
	hosts := map[string]int{}
	for _, h := range in.Hosts {
		h.Host, h.Parents = s.host(h.Host), slices.Clone(h.Parents)
		for i, p := range h.Parents {
			name, test, isCheck := strings.Cut(p, "/")
			h.Parents[i] = s.host(name)
			if isCheck {
				h.Parents[i] += "/" + test
			}
		}
		i, twice := hosts[h.Host]
		switch {
		case !twice:
			hosts[h.Host] = len(out.Hosts)
			out.Hosts = append(out.Hosts, h)
		case h.Edited.After(out.Hosts[i].Edited):
			out.Hosts[i] = h
		}
	}
	return out
}

// isUsed reports whether the directory spells all hosts as the bus does. It usually does, and then thousands of checks needn't be copied.
func (s Spelling) isUsed(in confdir.Snapshot) bool {
	other := func(host string) bool { return s.host(host) != host }
	return !slices.ContainsFunc(in.Off, func(o events.OffCheck) bool { return other(o.Host) }) &&
		!slices.ContainsFunc(in.Groups, func(g confdir.Group) bool { return slices.ContainsFunc(g.Hosts, other) }) &&
		!slices.ContainsFunc(in.Checks, func(d events.Definition) bool { return other(d.Host) }) &&
		!slices.ContainsFunc(in.Hosts, func(h events.HostFile) bool {
			return other(h.Host) || slices.ContainsFunc(h.Parents, func(p string) bool { name, _, _ := strings.Cut(p, "/"); return other(name) })
		})
}

// problems returns problems with respelled host names in their paths, so that confdir.Keep finds the previous content of
// those files.
func (s Spelling) problems(in confdir.Problems) confdir.Problems {
	out := slices.Clone(in)
	for i, p := range out {
		if rest, ok := strings.CutPrefix(p.File, confdir.HostsDir+"/"); ok {
			host, file, _ := strings.Cut(rest, "/")
			out[i].File = path.Join(confdir.HostsDir, s.host(host), file)
		}
	}
	return out
}
