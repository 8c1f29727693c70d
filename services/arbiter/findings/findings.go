// Package findings decides what people should know of although it is no outage: warnings, and partial outages. It is pure: the latest
// results and the time go in, and the records to store come out.
//
// What holds:
//
//   - A warning begins when the latest results of two sites are warnings, and none of them is older than two intervals. With agree=1, one
//     site is enough.
//   - A partial outage begins when for PartialAfter at least one site reports DOWN, too few for an outage, while another one reports UP.
//   - A check is flaky if it fails again and again (flaky.go), by what this arbiter has counted since its start (tally.go). People see a
//     warning. It has a record of its own, so that another warning doesn't hide it.
//   - A finding ends when that was no longer so for Calm, or the check was removed. Without results nothing ends. While the check is DOWN, a
//     warning goes on: people want to know since when there had been signs. A partial outage ends then.
//   - One that comes back within Returns is the same as before, and no news. So a check that flaps makes neither many writes nor many
//     notifications.
//   - Another text is news if its words differ. Numbers don't count, and neither do more than events.MaxFindingTexts reasons.
package findings

import (
	"cmp"
	"iter"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/cause"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The durations.
const (
	PartialAfter = 30 * time.Minute
	Calm         = 30 * time.Minute
	Returns      = 24 * time.Hour
	kept         = 7 * 24 * time.Hour // the log keeps the record of an ended finding for so long
)

// Reports is what the nodes last reported about a check.
type Reports struct {
	events.Check
	Interval time.Duration
	Agree    int
	Open     bool              // there is an outage
	Results  []events.NodeVote // the latest of each node
}

// fresh returns the results that aren't older than two intervals.
func (r Reports) fresh(now time.Time) []events.NodeVote {
	return slices.DeleteFunc(slices.Clone(r.Results), func(v events.NodeVote) bool { return now.Sub(v.Time) > 2*r.Interval })
}

// Change is a finding that has to be stored in place of the record with this sequence; 0: there is none.
type Change struct {
	events.Finding
	Last uint64
}

type key struct {
	kind  events.FindingKind
	check events.Check
}

// entry is what is known about one kind of finding of one check.
type entry struct {
	stored events.Finding // zero: there is no record
	seq    uint64
	since  time.Time // the condition holds since then; zero: it doesn't
	calm   time.Time // it doesn't hold since then; zero: it does, or nobody knows
}

func (e *entry) active() bool { return e.seq != 0 && e.stored.Ended.IsZero() }

func (e *entry) calmLongEnough(now time.Time) bool {
	return !e.calm.IsZero() && now.Sub(e.calm) >= Calm
}

// comesBack reports whether a finding that begins now is the one that has ended. It keeps the time at which it was noted, so it is no news.
func (e *entry) comesBack(now time.Time) bool { return e.seq != 0 && now.Sub(e.stored.Ended) < Returns }

// Book is what one arbiter knows. It is not safe for concurrent use.
type Book struct {
	by        string
	entries   map[key]*entry
	tallies   map[events.Check]*tally // only of checks that have failed lately
	firstLook time.Time               // since then it counts failures
}

// New makes an empty book for the arbiter with this name.
func New(by string) *Book {
	return &Book{by: by, entries: map[key]*entry{}, tallies: map[events.Check]*tally{}}
}

// Know records what is stored.
func (b *Book) Know(f events.Finding, seq uint64) {
	e := b.entry(key{f.Kind, f.Check})
	if !e.active() { // If another arbiter has brought it back, the calm before that is no reason to end it.
		e.calm = time.Time{}
	}
	e.stored, e.seq = f, seq
}

// Forget records that there is no record.
func (b *Book) Forget(k events.FindingKind, c events.Check) {
	if e := b.entries[key{k, c}]; e != nil {
		e.stored, e.seq = events.Finding{}, 0
	}
}

func (b *Book) entry(k key) *entry {
	e := b.entries[k]
	if e == nil {
		e = &entry{}
		b.entries[k] = e
	}
	return e
}

// Has reports whether something is known about a check, so that Look needs its results also if all of them are OK.
func (b *Book) Has(c events.Check) bool {
	for _, kind := range events.FindingKinds {
		if b.entries[key{kind, c}] != nil {
			return true
		}
	}
	return b.tallies[c].hasEnoughFailures()
}

// Empty reports whether nothing is known about any check.
func (b *Book) Empty() bool { return len(b.entries) == 0 }

// Partial returns since when some sites report a check DOWN, too few for an outage, whether or not that is a partial outage yet.
func (b *Book) Partial() map[events.Check]time.Time {
	all := map[events.Check]time.Time{}
	for k, e := range b.entries {
		switch {
		case k.kind != events.FindingPartial:
		case e.active():
			all[k.check] = e.stored.Since
		case !e.since.IsZero():
			all[k.check] = e.since
		}
	}
	return all
}

// Count returns the number of findings of a kind that have not ended.
func (b *Book) Count(k events.FindingKind) (n int) {
	for name, e := range b.entries {
		if name.kind == k && e.active() {
			n++
		}
	}
	return n
}

// Look returns the changes that have to be stored, by check. It returns them again until Know records them. configured reports whether a
// check exists.
func (b *Book) Look(now time.Time, all iter.Seq[Reports], configured func(events.Check) bool) (changes []Change) {
	if b.firstLook.IsZero() {
		b.firstLook = now
	}
	maps.DeleteFunc(b.tallies, func(c events.Check, _ *tally) bool { return !configured(c) })
	for r := range all {
		flaky := b.tallies[r.Check].streak(r, now)
		for _, kind := range events.FindingKinds {
			k := key{kind, r.Check}
			holds, unclear := b.condition(kind, r, flaky != nil, now)
			if !holds && b.entries[k] == nil {
				continue
			}
			e := b.entry(k)
			e.observe(holds, unclear, now)
			if f, changed := e.next(k, r, flaky, now); changed {
				f.By = b.by
				changes = append(changes, Change{f, e.seq})
			}
		}
	}
	for k, e := range b.entries {
		switch {
		case e.active() && !configured(k.check):
			f := e.stored
			f.Ended, f.By = now, b.by
			changes = append(changes, Change{f, e.seq})
		case !e.active() && e.since.IsZero() && (e.seq == 0 || now.Sub(e.stored.Ended) > kept):
			delete(b.entries, k)
		}
	}
	slices.SortFunc(changes, func(a, b Change) int {
		return cmp.Or(a.Check.Compare(b.Check), strings.Compare(string(a.Kind), string(b.Kind)))
	})
	return changes
}

// condition reports whether a finding's condition holds now, and if not, whether the results are too few to say so.
func (b *Book) condition(kind events.FindingKind, r Reports, flaky bool, now time.Time) (holds, unclear bool) {
	if kind == events.FindingFlaky {
		return flaky, b.mayMissFailures(r, now)
	}
	fresh := r.fresh(now)
	up, down := events.Sites(fresh, events.Up), events.Sites(fresh, events.Down)
	agree := max(r.Agree, 1)
	if kind == events.FindingPartial {
		if r.Open || flaky { // A flaky check may always be down for one node, but for another one each time.
			return false, false
		}
		return len(down) > 0 && len(down) < agree && len(up) > 0, len(up) == 0
	}
	warn := map[string]bool{}
	for _, v := range fresh {
		if v.Status == events.Warning {
			warn[v.Site] = true
		}
	}
	return len(warn) >= min(2, agree), r.Open || len(up) == 0
}

func (e *entry) observe(holds, unclear bool, now time.Time) {
	switch {
	case holds:
		e.calm = time.Time{}
		if e.since.IsZero() {
			e.since = now
		}
	case unclear:
		e.calm = time.Time{}
	default:
		e.since = time.Time{}
		if e.calm.IsZero() {
			e.calm = now
		}
	}
}

// holds reports whether the condition held when the results last said anything about it.
func (e *entry) holds() bool { return !e.since.IsZero() && e.calm.IsZero() }

// next returns the record as it should be, and whether it differs from the stored one.
func (e *entry) next(k key, r Reports, flaky *streak, now time.Time) (f events.Finding, changed bool) {
	if k.kind == events.FindingFlaky {
		return e.nextFlaky(k.check, flaky, now)
	}
	if e.active() {
		return e.goOnOrEnd(k.kind, r, now)
	}
	return e.begin(k.kind, r, now)
}

// goOnOrEnd is next for a finding that is stored and hasn't ended.
func (e *entry) goOnOrEnd(kind events.FindingKind, r Reports, now time.Time) (f events.Finding, changed bool) {
	f = e.stored
	becameOutage := kind == events.FindingPartial && r.Open
	if becameOutage || e.calmLongEnough(now) {
		f.Ended = now
		return f, true
	}
	if !e.holds() {
		return f, false
	}
	output, news := e.news(kind, r)
	if !news {
		return f, false
	}
	return noted(f, output, r, now), true
}

// begin is next for a finding that has no record, or has ended.
func (e *entry) begin(kind events.FindingKind, r Reports, now time.Time) (f events.Finding, changed bool) {
	tooShort := kind == events.FindingPartial && now.Sub(e.since) < PartialAfter
	if !e.holds() || tooShort {
		return e.stored, false
	}
	if e.comesBack(now) {
		f = e.stored
		f.Ended = time.Time{}
		return f, true
	}
	output, _ := e.news(kind, r)
	return noted(events.Finding{Kind: kind, Check: r.Check, Since: e.since}, output, r, now), true
}

// noted returns the finding with an output that people are to hear of, and with the votes behind it.
func noted(f events.Finding, output string, r Reports, now time.Time) events.Finding {
	f.Noted = now
	f.Output = output
	f.Votes = slices.Clone(r.Results)
	f.Texts = append(slices.Clone(f.Texts), cause.Gist(output, r.Host))
	return f
}

// news returns the output of the first node that reports the finding, and whether none of the nodes' reasons is known.
func (e *entry) news(kind events.FindingKind, r Reports) (output string, news bool) {
	first := true
	news = len(e.stored.Texts) < events.MaxFindingTexts
	for _, v := range r.Results {
		if kind == events.FindingWarning && v.Status != events.Warning || kind == events.FindingPartial && v.Vote != events.Down {
			continue
		}
		if first {
			output, first = v.Output, false
		}
		news = news && !slices.Contains(e.stored.Texts, cause.Gist(v.Output, r.Host))
	}
	return output, news && !first
}
