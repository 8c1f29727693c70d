package events

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"
)

// Limits of the settings of a host.
const (
	MaxParents = 16
	MaxWindows = 64
	maxRunbook = 2 << 10 // bytes

	MaxOnce  = 31 * 24 * time.Hour // length of a single window
	MaxAgain = 7 * 24 * time.Hour  // length of a recurring window
)

// HostFile has the settings of a whole host: its file _host, and its maintenance windows from _maintenance.
type HostFile struct {
	Host    string    `json:"host"`
	Address string    `json:"address,omitempty"` // given to plugins instead of the host's name
	Parents []string  `json:"parents,omitempty"` // the hosts through which it is reached, or checks as HOST/TEST
	Note    string    `json:"note,omitempty"`    // shown with every outage of the host
	Runbook string    `json:"runbook,omitempty"` // http or https URL: what to do about it
	Edited  time.Time `json:"edited,omitzero"`   // when _host was last changed; zero: there is none
	Windows []Window  `json:"maintenance,omitempty"`
	Planned time.Time `json:"planned,omitzero"` // when _maintenance was last changed; zero: there is none
	From    string    `json:"from,omitempty"`   // the node that _host comes from; set by Merge

	Groups       []string `json:"groups,omitempty"`        // the groups that the host is in, sorted
	Group        string   `json:"group,omitempty"`         // the group whose _host it is; empty: the host's own
	PlannedGroup string   `json:"planned_group,omitempty"` // the same for _maintenance

	// Plans has each _maintenance of a host that has several; see SetPlans. Windows then has the windows of all of them, but on the bus
	// only the first MaxWindows, which is all that a reader accepts. Planned and PlannedGroup are about the first file.
	Plans []Plan `json:"plans,omitempty"`
}

// Validate returns an error if a field breaks the rules.
func (h *HostFile) Validate() error {
	if err := ValidateHost(h.Host); err != nil {
		return err
	}
	if h.Address != "" {
		if err := ValidateHost(h.Address); err != nil {
			return fmt.Errorf("address: %w", err)
		}
	}
	if len(h.Parents) > MaxParents {
		return fmt.Errorf("parents: %d of them, at most %d are allowed", len(h.Parents), MaxParents)
	}
	for _, p := range h.Parents {
		if err := ValidateParent(h.Host, p); err != nil {
			return fmt.Errorf("parents: %w", err)
		}
	}
	if err := ValidateRunbook(h.Runbook); err != nil {
		return err
	}
	for _, p := range h.AllPlans() {
		if err := p.validate(); err != nil {
			return err
		}
	}
	return cmp.Or(validateGroups(h.Groups), validateGroups(omitEmpty(strings.Fields(h.Group+" "+h.PlannedGroup))),
		validateText("note", h.Note, MaxNote), validateTime("edited", h.Edited), validateTime("planned", h.Planned))
}

// ValidateParent returns an error unless parent is another host, or a check of another host as HOST/TEST.
func ValidateParent(host, parent string) error {
	name, test, isCheck := strings.Cut(parent, "/")
	if err := ValidateHost(name); err != nil {
		return err
	}
	if SameHost(name, host) {
		return fmt.Errorf("%q is the host itself", Excerpt(name))
	}
	if isCheck {
		return ValidateTest(test)
	}
	return nil
}

// ValidateRunbook returns an error unless s is empty or an http or https URL.
func ValidateRunbook(s string) error {
	if s == "" {
		return nil
	}
	u, err := url.Parse(s)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" || len(s) > maxRunbook || validateText("runbook", s, maxRunbook) != nil {
		return fmt.Errorf("runbook %q: want a URL that begins with http:// or https://", Excerpt(s))
	}
	return nil
}

func (h *HostFile) tidy() {
	h.Parents, h.Edited, h.Planned = omitEmpty(h.Parents), stamp(h.Edited), stamp(h.Planned)
	h.Groups = omitEmpty(slices.Compact(slices.Sorted(slices.Values(h.Groups))))
	plans := h.AllPlans()
	for i := range plans {
		plans[i].tidy()
	}
	h.SetPlans(plans)
	if len(h.Plans) > 0 {
		h.Windows = h.Windows[:min(len(h.Windows), MaxWindows)]
	}
}

// Window is a planned time without notifications about a host: either once (From, Until) or recurring (Days, At, For).
type Window struct {
	From    time.Time `json:"from,omitzero"`
	Until   time.Time `json:"until,omitzero"`
	Days    []string  `json:"days,omitempty"` // on which it begins: mon to sun
	At      string    `json:"at,omitempty"`   // time of day at which it begins, such as 02:30
	For     Millis    `json:"for_ms,omitempty"`
	Lasts   bool      `json:"lasts,omitempty"` // true: it lasts exactly For; false: it ends when the clock shows At plus For. They differ when the clocks change
	Zone    string    `json:"zone,omitempty"`  // time zone of At, such as Europe/Berlin; empty: UTC
	Because string    `json:"because,omitempty"`
}

// weekdays are the valid names in Days, in the order of time.Weekday.
var weekdays = []string{"sun", "mon", "tue", "wed", "thu", "fri", "sat"}

// Weekdays returns the valid names in Window.Days, Sunday first.
func Weekdays() []string { return slices.Clone(weekdays) }

// Validate returns an error unless the window is complete and of one of the two kinds.
func (w *Window) Validate() error {
	if err := validateText("because", w.Because, MaxBecause); err != nil {
		return err
	}
	if len(w.Days) == 0 {
		if w.At != "" || w.For != 0 || w.Zone != "" || w.Lasts {
			return fmt.Errorf("at, for, lasts and zone need days")
		}
		if w.From.IsZero() || !w.Until.After(w.From) || w.Until.Sub(w.From) > MaxOnce {
			return fmt.Errorf("from %v until %v: want two moments, the earlier first, at most %v apart", w.From, w.Until, MaxOnce)
		}
		return cmp.Or(validateTime("from", w.From), validateTime("until", w.Until))
	}
	if !w.From.IsZero() || !w.Until.IsZero() {
		return fmt.Errorf("from and until define a single window, days a recurring one: want one of the two")
	}
	for _, d := range w.Days {
		if !slices.Contains(weekdays, d) {
			return fmt.Errorf("day %q: want one of %s", Excerpt(d), strings.Join(weekdays, ", "))
		}
	}
	if len(w.Days) > len(weekdays) {
		return fmt.Errorf("days: %d of them", len(w.Days))
	}
	if _, err := time.Parse("15:04", w.At); err != nil {
		return fmt.Errorf("at %q: want a time of day such as 02:30", Excerpt(w.At))
	}
	if w.Zone == "Local" || validateText("zone", w.Zone, MaxNodeLen) != nil {
		return fmt.Errorf("zone %q: want a name such as Europe/Berlin", Excerpt(w.Zone))
	}
	return inRange("for", w.For, time.Minute, MaxAgain)
}

func (w *Window) tidy() {
	w.From, w.Until, w.For = stamp(w.From), stamp(w.Until), w.For.round()
	w.Days, w.Because = omitEmpty(w.Days), CleanText(w.Because, MaxBecause)
}

// Location returns a time zone by its name, such as Europe/Berlin. An empty name is UTC. "Local" is an error, because it would mean
// something else on each node.
func Location(zone string) (*time.Location, error) {
	if loc, ok := locations.Load(zone); ok {
		return loc.(*time.Location), nil
	}
	loc, err := time.LoadLocation(zone)
	if err != nil || loc == time.Local {
		return nil, fmt.Errorf("unknown time zone %q; want a name such as Europe/Berlin", Excerpt(zone))
	}
	locations.Store(zone, loc)
	return loc, nil
}

// locations has the time zones by name: package time reads a file each time.
var locations sync.Map

// ClockTime returns when the clock in loc shows a time of day. If the clocks skip that time when they go forward, it returns the moment
// of the change, as cron does. If the clock shows that time twice, it returns the first.
func ClockTime(year int, month time.Month, day, hour, minute int, loc *time.Location) time.Time {
	t := time.Date(year, month, day, hour, minute, 0, 0, loc)
	want := time.Date(year, month, day, hour, minute, 0, 0, time.UTC)
	shown := time.Date(t.Year(), t.Month(), t.Day(), t.Hour(), t.Minute(), 0, 0, time.UTC)
	start, end := t.ZoneBounds()
	switch {
	case shown.After(want):
		return start
	case shown.Before(want):
		return end
	case !start.IsZero():
		_, now := t.Zone()
		_, before := start.Add(-time.Second).Zone()
		if first := t.Add(-time.Duration(before-now) * time.Second); before > now && first.Before(start) {
			return first
		}
	}
	return t
}

// Covers reports whether a moment lies in the window, and when the window ends. A node that doesn't know the time zone uses UTC.
func (w *Window) Covers(at time.Time) (until time.Time, ok bool) {
	if len(w.Days) == 0 {
		return w.Until, !at.Before(w.From) && at.Before(w.Until)
	}
	return w.covers(at, w.location())
}

// location returns the time zone of At.
func (w *Window) location() *time.Location {
	loc, err := Location(w.Zone)
	if err != nil {
		return time.UTC
	}
	return loc
}

// covers is Covers for a recurring window. Looking up a time zone takes long, so its caller does that once.
func (w *Window) covers(at time.Time, loc *time.Location) (until time.Time, ok bool) {
	begins, err := time.Parse("15:04", w.At)
	if err != nil {
		return time.Time{}, false
	}
	year, month, today := at.In(loc).Date()
	for back := range 1 + int(w.For.Duration()/(24*time.Hour)) + 1 { // it may have begun days ago
		if !w.beginsOn(year, month, today-back) {
			continue
		}
		from := ClockTime(year, month, today-back, begins.Hour(), begins.Minute(), loc)
		if at.Before(from) {
			continue
		}
		end := ClockTime(year, month, today-back, begins.Hour(), begins.Minute()+int(w.For.Duration().Minutes()), loc)
		// On the day when the clocks go forward, end may be less than For after from, or even before it.
		if lasts := from.Add(w.For.Duration()); w.Lasts && lasts.After(end) || !end.After(from) {
			end = lasts
		}
		if at.Before(end) && end.After(until) {
			until, ok = end.UTC(), true
		}
	}
	return until, ok
}

// beginsOn reports whether a recurring window begins on a day.
func (w *Window) beginsOn(year int, month time.Month, day int) bool {
	return slices.Contains(w.Days, weekdays[time.Date(year, month, day, 0, 0, 0, 0, time.UTC).Weekday()])
}

// Next returns the first moment from at on that lies in the window; zero if there is none.
func (w *Window) Next(at time.Time) time.Time {
	if len(w.Days) == 0 {
		switch _, ok := w.Covers(at); {
		case ok:
			return at
		case at.Before(w.From):
			return w.From
		}
		return time.Time{}
	}
	loc := w.location()
	if _, ok := w.covers(at, loc); ok {
		return at
	}
	begins, err := time.Parse("15:04", w.At)
	if err != nil {
		return time.Time{}
	}
	today := at.In(loc)
	for ahead := range 9 { // If the clocks skip a whole window, the next one may be a week later.
		from := ClockTime(today.Year(), today.Month(), today.Day()+ahead, begins.Hour(), begins.Minute(), loc).UTC()
		if _, ok := w.covers(from, loc); ok && from.After(at) {
			return from
		}
	}
	return time.Time{}
}

// isSet reports whether the window has any field.
func (w *Window) isSet() bool {
	return !w.From.IsZero() || !w.Until.IsZero() || len(w.Days) > 0 || w.At != "" || w.For != 0 || w.Lasts || w.Zone != "" || w.Because != ""
}

// Maintenance returns the maintenance window that a host has at a moment. Of several it returns the one that ends last.
func (c Catalog) Maintenance(host string, at time.Time) (w Window, until time.Time, ok bool) {
	for _, one := range c.Hosts[host].Windows {
		if end, in := one.Covers(at); in && end.After(until) {
			w, until, ok = one, end, true
		}
	}
	return w, until, ok
}

// mergeHosts merges the settings of hosts. A _host in the host's own folder wins over that of a group, and of several the newest. Its
// files _maintenance add up, and of two copies of one file the newest counts. On a tie the node whose name sorts first wins. A host is
// in a group if one node says so.
// Disputed has the hosts of which two copies of a file differ.
func mergeHosts(sorted []Contribution) (hosts map[string]HostFile, disputed map[string]bool) {
	disputed = map[string]bool{}
	for _, c := range sorted {
		for _, h := range c.Hosts {
			h.From = c.Node
			h.Edited = editTime(h.Edited, c.Time)
			plans := h.plansAt(c.Time)
			if old, ok := hosts[h.Host]; ok {
				if h.settingsDiffer(&old) || h.windowsDiffer(&old) {
					disputed[h.Host] = true
				}
				groups := asSet(slices.Concat(old.Groups, h.Groups))
				hasFiles := old.From != StoreName
				if hasFiles && !outranks(h.Edited, h.Group, old.Edited, old.Group) {
					h = old
				}
				h.Groups = groups
				plans = newestPlans(slices.Concat(old.AllPlans(), plans))
			}
			h.SetPlans(plans)
			if hosts == nil {
				hosts = map[string]HostFile{}
			}
			hosts[h.Host] = h
		}
	}
	return hosts, disputed
}
