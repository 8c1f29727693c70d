package events

import (
	"cmp"
	"reflect"
	"slices"
	"time"
)

// The methods meaning return a copy without what doesn't count when two sources have a file: its origin and time, the order of lists
// that have none, and the time zone of the node where the file has no time of day. So a new field counts unless it is cleared here.

// sameAs reports whether two files of a recipient mean the same, as far as their encrypted settings can be compared.
func (r Recipient) sameAs(o Recipient) bool {
	hasSettings := func(r Recipient) bool { return r.Sealed != "" || r.Holder != "" }
	// Settings are encrypted for the address as it is spelled.
	return hasSettings(r) == hasSettings(o) && (r.Address != o.Address || !sealedDiffer(r.Sealed, o.Sealed)) &&
		sameWindows(r.When, o.When) && sameWindows(r.WarningHours, o.WarningHours) && reflect.DeepEqual(r.meaning(), o.meaning())
}

func (r Recipient) meaning() Recipient {
	r.Address, r.Hosts, r.Tests, r.Else = fold(r.Address), asSet(lowered(r.Hosts)), asSet(r.Tests), asSet(r.Else)
	r.Secrets, r.Zone, r.Edited, r.From, r.Groups, r.InGroups = asSet(r.Secrets), "", time.Time{}, "", nil, nil
	r.Sealed, r.Holder, r.When, r.WarningHours = "", "", nil, nil // sameAs compares them.
	r.RingsAgain = false                                          // It follows from the settings, and old stored contributions lack it.
	r.Interactive = false
	r.MentionedRotas = nil
	r.OperatorBy = ""
	return r
}

func (r Rota) meaning() Rota {
	r.Name, r.Zone, r.Edited, r.From, r.Turns = "", "", time.Time{}, "", omitEmpty(slices.Clone(r.Turns))
	r.Swaps, r.Away = nil, nil
	for i := range r.Turns {
		t := &r.Turns[i]
		t.Window, t.Zone, t.Line = t.Window.meaning(), cmp.Or(t.Zone, "UTC"), 0
		t.Only = windowsMeaning(t.Only)
	}
	return r
}

func (p Person) meaning() Person {
	p.NamedViewer = false
	p.Hosts, p.Edited, p.From = asSet(p.Hosts), time.Time{}, ""
	p.Steps, p.Away, p.Zone = tidySteps(p.Steps), tidyAbsences(p.Away), ""
	for i := range p.Steps {
		p.Steps[i].Line = 0
	}
	return p
}

func (p Provider) meaning() Provider {
	p.Scopes, p.Secrets, p.Edited, p.From = asSet(p.Scopes), asSet(p.Secrets), time.Time{}, ""
	return p
}

func (c Cluster) meaning() Cluster {
	c.Secrets, c.Edited, c.From, c.Sealed = asSet(c.Secrets), time.Time{}, "", "" // The password is compared among the secrets.
	c.HeartbeatNames = asSet(c.HeartbeatNames)
	c.SealedHeartbeat = ""
	c.CheckFrom = nil // It is merged, and so compared, by itself.
	c.CheckFromIn = ""
	return c
}

func (p StatusPage) meaning() StatusPage {
	p.Recipients, p.Edited, p.From, p.Components = asSet(p.Recipients), time.Time{}, "", omitEmpty(slices.Clone(p.Components))
	p.LogoSVG, p.LogoPNG = omitEmpty(p.LogoSVG), omitEmpty(p.LogoPNG)
	p.Mail = p.Mail.tidied()
	if len(p.Words) == 0 {
		p.Words = nil
	}
	for i := range p.Components {
		p.Components[i].Checks = asSet(p.Components[i].Checks)
	}
	return p
}

func (w Window) meaning() Window {
	w.From, w.Until, w.Days, w.Zone = w.From.UTC(), w.Until.UTC(), asSet(w.Days), cmp.Or(w.Zone, "UTC")
	return w
}

// windowsMeaning returns the meanings of weekly windows, whose order doesn't count.
func windowsMeaning(all []Window) (meanings []Window) {
	for _, w := range all {
		meanings = append(meanings, w.meaning())
	}
	slices.SortFunc(meanings, func(a, b Window) int {
		return cmp.Or(slices.Compare(a.Days, b.Days), cmp.Compare(a.At, b.At), cmp.Compare(a.For, b.For))
	})
	return meanings
}

// sameWindows reports whether two lists have the same windows, in any order. Every host of a group has some, so it is quick if they do.
func sameWindows(a, b []Window) bool {
	same := func(x, y Window) bool {
		return x.From.Equal(y.From) && x.Until.Equal(y.Until) && sameSet(x.Days, y.Days) && x.At == y.At && x.For == y.For &&
			x.Lasts == y.Lasts && cmp.Or(x.Zone, "UTC") == cmp.Or(y.Zone, "UTC") && x.Because == y.Because
	}
	within := func(some, all []Window) bool {
		return !slices.ContainsFunc(some, func(w Window) bool { return !slices.ContainsFunc(all, func(o Window) bool { return same(w, o) }) })
	}
	return slices.EqualFunc(a, b, same) || within(a, b) && within(b, a)
}

func asSet(all []string) []string {
	return omitEmpty(slices.Compact(slices.Sorted(slices.Values(all))))
}

func lowered(all []string) (out []string) {
	for _, s := range all {
		out = append(out, fold(s))
	}
	return out
}
