package board

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// found names a record of a finding.
type found struct {
	kind  events.FindingKind
	check events.Check
}

// Finding adds a warning or a partial outage, or replaces an earlier record of it.
func (b *Board) Finding(f events.Finding) {
	if b.findings == nil {
		b.findings = map[found]events.Finding{}
	}
	b.findings[found{f.Kind, f.Check}] = f
	if f.Alert != nil && !f.Ended.IsZero() { // Alerts have ever new names.
		delete(b.findings, found{f.Kind, f.Check})
	}
}

// warnedSince returns since when a check has a warning; zero: nobody knows, or only one node reports it.
func (b *Board) warnedSince(c events.Check) time.Time {
	if f := b.findings[found{events.FindingWarning, c}]; f.Ended.IsZero() {
		return f.Since
	}
	return time.Time{}
}

// flaky returns the warning that a check fails again and again, and reports whether that lasts.
func (b *Board) flaky(c events.Check) (events.Finding, bool) {
	f, ok := b.findings[found{events.FindingFlaky, c}]
	return f, ok && f.Ended.IsZero()
}

// warningsOf lists the warnings of a check in a state. A check that fails again and again is often suspected, and keeps that warning then.
func (b *Board) warningsOf(c events.Check, s events.CheckState, now time.Time) (all []Warned) {
	if s != events.StateWarning && s != events.StateSuspected {
		return nil
	}
	if f, lasts := b.flaky(c); lasts {
		all = append(all, Warned{Check: c, Outputs: []SharedOutput{{Nodes: []string{}, Output: f.Output}}, Since: f.Since, Flaky: true})
	}
	if s == events.StateSuspected {
		return all
	}
	if outputs := b.warnings(c, now); len(outputs) > 0 {
		all = append(all, Warned{Check: c, Outputs: outputs, Since: b.warnedSince(c)})
	}
	return all
}

// partial lists the partial outages that last, the oldest first. An outage ends one at once, and its record follows a little later.
func (b *Board) partial() []events.Finding {
	out, open := []events.Finding{}, b.open()
	for k, f := range b.findings {
		_, configured := b.catalog.Checks[k.check]
		lasts := f.Ended.IsZero() && open[k.check] == nil
		if configured && k.kind == events.FindingPartial && lasts {
			out = append(out, f)
		}
	}
	slices.SortFunc(out, func(a, b events.Finding) int { return cmp.Or(a.Since.Compare(b.Since), a.Check.Compare(b.Check)) })
	return out
}

// Partly says which sites report a partial outage: "fra reports DOWN, nyc and sin report UP".
func Partly(votes []events.NodeVote) string {
	say := func(v events.Vote, word string) string {
		sites := events.Sites(votes, v)
		if len(sites) == 1 {
			return sites[0] + " reports " + word
		}
		return strings.Join(sites, ", ") + " report " + word
	}
	return say(events.Down, "DOWN") + "; " + say(events.Up, "UP")
}
