package digest

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/cover"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// An outage that was too short for its `for` notifies nobody. It rides along in a digest with other news, and is news itself only if its
// service keeps restarting. Whoever wants warnings at once doesn't get it: the point of `for` is to be left alone.

// ShortKept is how long such an outage is remembered: from one digest to the next, over a weekend and a day without a mailer.
const ShortKept = 5 * 24 * time.Hour

// ShortOutages collects the outages that were too short. Remarks and events may come more than once. The zero value is empty.
type ShortOutages struct{ byID map[string]*Finding }

// Remark adds the outage of a remark that says that it was too short, and reports whether that is new.
func (s *ShortOutages) Remark(r events.Remark) bool {
	if !cover.SaysTooShort(&r) || s.byID[r.Outage] != nil {
		return false
	}
	if s.byID == nil {
		s.byID = map[string]*Finding{}
	}
	s.byID[r.Outage] = &Finding{Check: r.Check, Since: r.Time, Ended: r.Time, Noted: r.Time}
	return true
}

// Event adds what an event says about an outage that is known to be too short.
func (s *ShortOutages) Event(o *events.Outage) {
	f := s.byID[o.Outage]
	if f == nil {
		return
	}
	f.Since = o.Opened
	if o.Event.Ends() {
		f.Ended = o.Time
	}
	if o.Alert != nil {
		f.Alert, f.ReportedBy = new(o.Alert.Brief()), o.ReportedBy
	}
}

// Recent forgets the outages that are older than ShortKept, and returns the others, the oldest first.
func (s *ShortOutages) Recent(now time.Time) (all []Finding) {
	maps.DeleteFunc(s.byID, func(_ string, f *Finding) bool { return now.Sub(f.Noted).Abs() > ShortKept })
	for _, f := range s.byID {
		all = append(all, *f)
	}
	slices.SortFunc(all, func(a, b Finding) int { return cmp.Or(a.Noted.Compare(b.Noted), a.Check.Compare(b.Check)) })
	return all
}

// shortIn returns the outages that were too short, and belong into the recipient's digest about a period.
func (v *View) shortIn(from, until time.Time) []Finding {
	if v.Mode == events.WarningsNow {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(v.Short), func(f Finding) bool { return f.Unwanted || f.notedBy(from) || !f.notedBy(until) })
}

// A check keeps restarting if it has had restartsOften short outages within restartsWithin.
const (
	restartsOften  = 3
	restartsWithin = 24 * time.Hour
)

// keepsRestarting reports whether a short outage in a period is a reason for a digest.
func (v *View) keepsRestarting(from, until time.Time) bool {
	noted := map[string][]time.Time{} // by check, the oldest first
	for _, f := range v.shortIn(from.Add(-restartsWithin), until) {
		own := append(noted[f.name()], f.Noted)
		noted[f.name()] = own
		isOften := len(own) >= restartsOften && f.Noted.Sub(own[len(own)-restartsOften]) < restartsWithin
		if isOften && !f.notedBy(from) {
			return true
		}
	}
	return false
}

// withShort adds outages that were too short to what Write has returned.
func withShort(title, text string, all []Finding, zone *time.Location) (string, string) {
	if len(all) == 0 {
		return title, text
	}
	count := events.Count(len(all), "short outage")
	if title == "" {
		return "Warnings: " + count, introduction + shortSection(all, zone)
	}
	return title + ", " + count, text + shortSection(all, zone)
}

// shortSum is the short outages of one check.
type shortSum struct {
	name    string
	count   int
	longest time.Duration
	last    time.Time
}

// shortSection has a line for each check, the one with the most outages first.
func shortSection(all []Finding, zone *time.Location) string {
	byName := map[string]shortSum{}
	for _, f := range all {
		sum := byName[f.name()]
		byName[f.name()] = shortSum{f.name(), sum.count + 1, max(sum.longest, f.Ended.Sub(f.Since), time.Second), moment.Later(sum.last, f.Since)}
	}
	sums := slices.SortedFunc(maps.Values(byName), func(a, b shortSum) int { return cmp.Or(b.count-a.count, cmp.Compare(a.name, b.name)) })
	var b strings.Builder
	b.WriteString("\nOutages that were too short to notify anybody (\"for\" in their files):\n\n")
	for _, s := range sums[:min(len(sums), mostLines)] {
		last := s.last.In(zone).Format("Jan 2 15:04 MST")
		if s.count == 1 {
			fmt.Fprintf(&b, "  %s  down for %s, on %s\n", s.name, events.Span(s.longest), last)
		} else {
			fmt.Fprintf(&b, "  %s  down %d times, for up to %s; last on %s\n", s.name, s.count, events.Span(s.longest), last)
		}
	}
	if more := len(sums) - mostLines; more > 0 {
		fmt.Fprintf(&b, "  and %d more\n", more)
	}
	return b.String()
}
