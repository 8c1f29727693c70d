package store

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// edit is an entry about a file, and the fingerprint of its target afterwards.
type edit struct {
	AuditEntry
	sum string
}

// setting is one value in a file. Those without a public value may have a secret, so the audit only names them.
type setting struct {
	name, value string
	public      bool
}

// fromFile reports whether a file defines a check. Whoever changes one by the API is recorded there, with the name.
func fromFile(d *events.Definition) bool { return !d.Edited.IsZero() }

// settingsIn returns the settings of a check; nil if no file defines it.
func settingsIn(c events.Catalog, check events.Check) []setting {
	d := c.Checks[check]
	if !fromFile(&d) {
		return nil
	}
	span := func(m events.Millis) string { return confdir.Duration(m.Duration()) }
	run, secrets := d.Unwrap()
	return []setting{
		{"plugin", run.Plugin, true},
		{"arguments", strings.Join(run.Args, "\x00"), false},
		{"secrets", list(secrets), true},
		{"address", c.Hosts[check.Host].Address, true},
		{"interval", span(d.Interval), true},
		{"timeout", span(d.Timeout), true},
		{"remind", span(d.Remind), true},
		{"agree", strconv.Itoa(d.Agree), true},
		{"sites", strconv.Itoa(d.Sites), true},
		{"nodes", list(d.Nodes), true},
		{"recipients", list(d.Recipients), true},
		{"target", strconv.FormatFloat(d.Target, 'f', -1, 64), true},
		{"note", d.Note, false},
	}
}

func list(all []string) string {
	if len(all) == 0 {
		return ""
	}
	return strings.Join(slices.Sorted(slices.Values(all)), " ")
}

// loginFile is a file in people.d, or login.yaml.
type loginFile struct {
	settings []setting
	node     string
	edited   time.Time
}

func loginFiles(c events.Catalog) map[string]loginFile {
	all := map[string]loginFile{}
	for _, p := range c.Logins.People {
		all[confdir.PersonFile(p.Name)] = loginFile{
			[]setting{{"role", string(p.Role), true}, {"hosts", list(p.Hosts), true}, {"login", p.Login, true}, {"group", p.Group, true}}, p.From, p.Edited,
		}
	}
	if p := c.Logins.Provider; p != nil {
		all[confdir.LoginFile] = loginFile{
			[]setting{{"issuer", p.Issuer, true}, {"client_id", p.ClientID, true}, {"scopes", list(p.Scopes), true}, {"groups_claim", p.GroupsClaim, true}}, p.From, p.Edited,
		}
	}
	return all
}

func fingerprint(target string, all []setting) uint64 {
	h := fnv.New64a()
	h.Write([]byte(target))
	for _, s := range all {
		h.Write([]byte("\x01" + s.value))
	}
	return h.Sum64()
}

func sumOf(target string, all []setting) string {
	return strconv.FormatUint(fingerprint(target, all), 36)
}

// stateOf returns a fingerprint of all that the audit follows. It is the same on every node that has the same configuration.
func stateOf(c events.Catalog) string {
	var sum uint64
	for check := range c.Checks {
		if settings := settingsIn(c, check); settings != nil {
			sum += fingerprint(check.String(), settings)
		}
	}
	for name, f := range loginFiles(c) {
		sum += fingerprint(name, f.settings)
	}
	return strconv.FormatUint(sum, 36)
}

// compare returns the edit that turns some settings into others; nil stands for a target that doesn't exist.
func compare(kind AuditKind, target string, before, after []setting) (e edit, differs bool) {
	e = edit{AuditEntry: AuditEntry{Kind: kind, Action: "changed", Target: target}, sum: sumOf(target, after)}
	var changes []string
	for i, s := range after {
		switch {
		case before == nil && kind == AuditPerson && s.value != "":
			changes = append(changes, s.name+" "+s.value)
		case before == nil, s.value == before[i].value:
		case s.public:
			changes = append(changes, fmt.Sprintf("%s from %s to %s", s.name, cmp.Or(before[i].value, "none"), cmp.Or(s.value, "none")))
		default:
			changes = append(changes, s.name)
		}
	}
	if before == nil {
		e.Action = "added"
	} else if after == nil {
		e.Action = "removed"
	}
	e.Detail = strings.Join(changes, ", ")
	return e, !slices.Equal(before, after)
}

// editsOf returns how files have changed the merged configuration: people first, then checks, each by name. New files that are older
// than since are left out.
func editsOf(before, after events.Catalog, since time.Time) (all []edit) {
	was, is := loginFiles(before), loginFiles(after)
	for name, f := range was {
		if _, still := is[name]; !still {
			is[name] = loginFile{node: f.node}
		}
	}
	for name, f := range is {
		if e, differs := compare(AuditPerson, name, was[name].settings, f.settings); differs && (e.Action != "added" || !f.edited.Before(since)) {
			e.Node = f.node
			all = append(all, e)
		}
	}
	check := func(c events.Check) {
		old, next := before.Checks[c], after.Checks[c]
		if !fromFile(&old) && next.Edited.Before(since) || old.Equal(&next) && before.Hosts[c.Host].Address == after.Hosts[c.Host].Address {
			return
		}
		if e, differs := compare(AuditCheck, c.String(), settingsIn(before, c), settingsIn(after, c)); differs {
			d := next
			if !fromFile(&d) {
				d = old
			}
			e.Node = cmp.Or(after.Off[c], d.From)
			if d.Group != "" {
				e.Detail = strings.TrimSpace(e.Detail + " (group " + d.Group + ")")
			}
			all = append(all, e)
		}
	}
	for c := range after.Checks {
		check(c)
	}
	for c := range before.Checks {
		if _, still := after.Checks[c]; !still {
			check(c)
		}
	}
	slices.SortFunc(all, func(a, b edit) int { return cmp.Or(cmp.Compare(b.Kind, a.Kind), strings.Compare(a.Target, b.Target)) })
	return all
}
