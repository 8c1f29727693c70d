package quiet

import (
	"fmt"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Cover is a reason not to notify people of a check.
type Cover struct {
	Cause events.Cause
	Until time.Time // zero: that isn't known
	Why   string    // one sentence
}

// ahead is how far the clock of a silence's author may be ahead of this one: a silence counts from the moment it is written.
const ahead = 10 * time.Second

// Planned returns the silence of a check, or the maintenance window of its host, at a given time.
func (b *Book) Planned(c events.Check, at time.Time) (Cover, bool) {
	return b.planned(&b.catalog, c, at)
}

// PlannedFor is Planned for an alert that the catalog may lack. The alert is nil for a check.
func (b *Book) PlannedFor(c events.Check, alert *events.Alert, at time.Time) (Cover, bool) {
	if alert == nil {
		return b.Planned(c, at)
	}
	with := b.catalog
	with.Alerts = map[events.Check]events.Reported{c: {Alert: *alert}}
	return b.planned(&with, c, at)
}

func (b *Book) planned(catalog *events.Catalog, c events.Check, at time.Time) (Cover, bool) {
	var longest events.Silence
	for _, s := range b.silences {
		begun := at
		if s.From.After(at) && s.From.Sub(at) < ahead {
			begun = s.From
		}
		if catalog.Silenced(&s, c, begun) && (s.Until.After(longest.Until) || s.Until.Equal(longest.Until) && s.ID < longest.ID) {
			longest = s
		}
	}
	if longest.ID != "" {
		why := fmt.Sprintf("%s has silenced %s until %s", longest.By, oncall.ShownPattern(longest.Pattern), stamp(longest.Until))
		return Cover{events.BySilence, longest.Until, because(why, longest.Because)}, true
	}
	if w, until, ok := b.catalog.Maintenance(c.Host, at); ok {
		why := fmt.Sprintf("%s has a maintenance window until %s", c.Host, stamp(until))
		return Cover{events.ByMaintenance, until, because(why, w.Because)}, true
	}
	return Cover{}, false
}

// cover returns what covers an outage of a check at a given time. withheld says that it was covered before: then parents that
// are up again still cover it for a while.
func (b *Book) cover(c events.Check, x *outage, at time.Time, withheld bool) (Cover, bool) {
	if cov, ok := b.coverButFor(c, x, at, withheld); ok {
		return cov, true
	}
	return b.byFor(c, x, at)
}

// coverButFor is cover without `for`.
func (b *Book) coverButFor(c events.Check, x *outage, at time.Time, withheld bool) (Cover, bool) {
	if cov, ok := b.coverAlone(c, x, at); ok {
		return cov, true
	}
	if len(b.Spared(c)) > 0 { // The other recipients would not be notified at all.
		return Cover{}, false
	}
	return b.byParents(c, x, at, withheld)
}

// coverAlone is cover without the parents and `for`.
func (b *Book) coverAlone(c events.Check, x *outage, at time.Time) (Cover, bool) {
	if cov, ok := b.Planned(c, at); ok {
		return cov, true
	}
	if f := b.flapping(c); f != nil && !x.opened.Before(f.opened) {
		if until := b.flappingEnds(c, x, f); at.Before(until) {
			return Cover{events.ByFlapping, until, fmt.Sprintf("flapping since %s; %s", stamp(f.flapped), nextWhenSteady)}, true
		}
	}
	return Cover{}, false
}

// nextWhenSteady says when people are notified again about a check that is flapping.
var nextWhenSteady = "next notification after " + inMinutes(SteadyAfter) + " without a change, or if it stays DOWN"

// maxNames bounds the parents that a sentence names.
const maxNames = 4

func names(all []events.Check) string {
	var out []string
	for _, c := range all[:min(len(all), maxNames)] {
		out = append(out, c.String())
	}
	if more := len(all) - len(out); more > 0 {
		out = append(out, fmt.Sprintf("%d more", more))
	}
	return strings.Join(out, " and ")
}

func because(s, why string) string {
	if why == "" {
		return s
	}
	return s + ": " + why
}

// stamp formats a time for people.
func stamp(t time.Time) string { return t.UTC().Format("2006-01-02 15:04 UTC") }

// inMinutes is events.Span without seconds.
func inMinutes(d time.Duration) string { return events.Span(max(d.Truncate(time.Minute), time.Minute)) }
