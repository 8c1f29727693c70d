package cover

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/internal/rules/history/past"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// keptOutages bounds the outages that are remembered of each check, and the versions of a host's maintenance.
	keptOutages = 8
	// longestTurn is the longest time for which the notification of a job's outage waits for its next run.
	longestTurn = time.Hour
)

// NextTurn returns how long it takes until the job of a heartbeat check has surely had a chance to report; 0 if that is too long to wait
// for, and for other checks. It is for an outage that began before anybody had noticed that of the parents, so that nothing excused it.
func NextTurn(r events.Run, from time.Time) time.Duration {
	if !beat.Is(r) {
		return 0
	}
	if spec, err := beat.SpecOf(r); err == nil {
		if wait := spec.Expect.Next(from).Last.Add(spec.Grace).Sub(from); wait > 0 && wait <= longestTurn {
			return wait
		}
	}
	return 0
}

// Excuses knows when jobs were not expected to report. Silences and outages may arrive in any order, and more than once. It is not safe
// for concurrent use.
type Excuses struct {
	catalog  events.Catalog
	checks   map[string][]events.Check // by host, as far as they were needed
	parents  map[events.Check]bool     // whether a check is one, as far as that was needed
	behind   map[string][]string       // the hosts that name a host as a parent; nil: not needed yet
	silences map[string]events.Silence
	outages  map[events.Check][]past.Outage // oldest first; an open one has no end
	former   Former
}

// NewExcuses returns Excuses that know nothing.
func NewExcuses() *Excuses {
	return &Excuses{
		checks: map[string][]events.Check{}, parents: map[events.Check]bool{},
		silences: map[string]events.Silence{}, outages: map[events.Check][]past.Outage{}, former: Former{},
	}
}

// Catalog replaces the configuration.
func (e *Excuses) Catalog(c events.Catalog, now time.Time) {
	e.former.Note(&e.catalog, &c, now)
	e.catalog, e.behind = c, nil
	clear(e.checks)
	clear(e.parents)
	maps.DeleteFunc(e.silences, func(_ string, s events.Silence) bool { return now.Sub(s.Until) > beat.MaxPeriod })
}

func last[T any](all []T) []T { return all[max(0, len(all)-keptOutages):] }

// Silence adds a silence. It can only get shorter, when it is removed.
func (e *Excuses) Silence(s events.Silence) {
	if old, known := e.silences[s.ID]; !known || s.Until.Before(old.Until) {
		e.silences[s.ID] = s
	}
}

// Outage adds an event. An outage whose end was missed is dropped when a newer one is known.
func (e *Excuses) Outage(o *events.Outage) {
	all := e.outages[o.Check]
	i, known := slices.BinarySearchFunc(all, o.Opened, func(x past.Outage, t time.Time) int { return x.From.Compare(t) })
	if !known {
		all = slices.Insert(all, i, past.Outage{})
	}
	all[i], _ = all[i].With(o)
	newest := all[len(all)-1].From
	e.outages[o.Check] = last(slices.DeleteFunc(all, func(x past.Outage) bool { return x.Until.IsZero() && x.From.Before(newest) }))
}

// Find implements beat.Excuses. A parent has no excuse: only its outage suppresses the notifications about the hosts behind it.
func (e *Excuses) Find(c events.Check, during beat.Span, heard, now time.Time) (found beat.Excuse, ok bool) {
	if e.isParent(c) {
		return found, false
	}
	// A job that has reported while its parents were down doesn't need them. A silence or maintenance excuses it all the same: these
	// suppress the notification anyway.
	cutOff := slices.DeleteFunc(e.cutOff(c, now), func(x beat.Excuse) bool { return heard.After(x.From) && !heard.After(x.To) })
	all := slices.Concat(e.silenced(c), e.maintained(c.Host, during.From, now), cutOff)
	slices.SortFunc(all, func(a, b beat.Excuse) int { return a.From.Compare(b.From) })
	for _, x := range all {
		if x.To.After(now) {
			x.To = now
		}
		if x.From.Before(x.To) && x.To.After(during.From) && x.To.After(found.To) && (x.From.Before(during.To) || !x.From.After(found.To)) {
			found, ok = x, true
		}
	}
	return found, ok
}

func (e *Excuses) silenced(c events.Check) (all []beat.Excuse) {
	for _, s := range e.silences {
		if e.catalog.Groups.Match(s.Pattern, c) {
			all = append(all, beat.Excuse{From: s.From, To: s.Until, Why: "a silence"})
		}
	}
	return all
}

// maintained returns the maintenance of a host between two times.
func (e *Excuses) maintained(host string, from, to time.Time) (all []beat.Excuse) {
	for _, w := range e.former.Windows(&e.catalog, host, from, to) {
		all = append(all, beat.Excuse{From: w.From, To: w.Until, Why: "maintenance"})
	}
	return all
}

// cutOff returns the times in which all parents of a check were down, if its recipients were notified of that. Each ends early if the
// host answers.
func (e *Excuses) cutOff(c events.Check, now time.Time) (all []beat.Excuse) {
	parents := Parents(&e.catalog, c.Host, e.checksOf)
	if len(parents) == 0 || !HaveRecipientsOf(&e.catalog, c, parents) {
		return nil
	}
	all = []beat.Excuse{{To: now, Why: "an outage of the host's parents", CutOff: true}}
	for _, p := range parents {
		var both []beat.Excuse
		for _, x := range all {
			for _, o := range e.outages[p] {
				if down := (beat.Span{From: moment.Later(o.From, x.From), To: moment.Sooner(o.Until, x.To)}); down.From.Before(down.To) {
					both = append(both, beat.Excuse{Span: down, Why: x.Why, CutOff: true})
				}
			}
		}
		all = both
	}
	for i, x := range all {
		if answer, found := FirstAnswer(Witnesses(&e.catalog, c.Host, e.checksOf), Down{From: x.From, Until: x.To}, e.downs); found {
			all[i].To = answer.At
		}
	}
	return all
}

func (e *Excuses) downs(c events.Check) (all []Down) {
	for _, o := range e.outages[c] {
		all = append(all, Down{From: o.From, Until: o.Until})
	}
	return all
}

func (e *Excuses) isParent(c events.Check) bool {
	if e.behind == nil {
		e.behind = map[string][]string{}
		for host, h := range e.catalog.Hosts {
			for _, p := range h.Parents {
				name, _, _ := strings.Cut(p, "/")
				e.behind[name] = append(e.behind[name], host)
			}
		}
	}
	is, known := e.parents[c]
	if !known {
		is = slices.ContainsFunc(e.behind[c.Host], func(host string) bool { return slices.Contains(Parents(&e.catalog, host, e.checksOf), c) })
		e.parents[c] = is
	}
	return is
}

func (e *Excuses) checksOf(host string) []events.Check {
	all, known := e.checks[host]
	if !known {
		for c := range e.catalog.Checks {
			if c.Host == host {
				all = append(all, c)
			}
		}
		e.checks[host] = all
	}
	return all
}
