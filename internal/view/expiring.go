package view

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// mostRecalled is for how many failing checks the history is read.
const mostRecalled = 200

// expiringValues says what a value of the performance data counts the days of.
var expiringValues = map[string]string{"cert_days": "certificate", "domain_days": "domain"}

// Expiry is a certificate or a domain that a check has seen. Plugins report tenths of a day, so it has no date.
type Expiry struct {
	events.Check
	Kind     string    `json:"kind"`      // "certificate" or "domain"
	DaysLeft float64   `json:"days_left"` // below 0: it has expired
	Seen     time.Time `json:"seen"`      // when the check last saw it
}

// When says how long it lasts: "in 12 days".
func (e Expiry) When() string {
	switch {
	case e.DaysLeft < 0:
		return "expired"
	case e.DaysLeft < 1:
		return "within a day"
	}
	return "in " + events.Count(int(e.DaysLeft), "day")
}

// Expiries is the answer to "What expires next?".
type Expiries struct {
	All     []Expiry `json:"expiring"`          // the soonest first
	Unknown int      `json:"unknown,omitempty"` // failing checks whose history wasn't read, because there are too many
}

// Expiring lists what some checks have seen in the last day. A host that is down shows no certificate, so the history answers for it.
func Expiring(ctx context.Context, b *bus.Bus, wanted func(events.Check) bool, now time.Time) (Expiries, error) {
	ctx, cancel := context.WithTimeout(ctx, Patience)
	defer cancel()
	latest := sightings{now: now, of: map[events.Check]Expiry{}}
	failing := map[events.Check]bool{}
	err := b.EachLastResult(ctx, func(r bus.Arrived) {
		if wanted(r.Check) {
			latest.addResult(&r)
			failing[r.Check] = r.Status.Vote() != events.Up
		}
	})
	if err != nil {
		return Expiries{}, fmt.Errorf("read the latest results: %w", err)
	}
	var unseen []events.Check
	for c, fails := range failing {
		if _, isSeen := latest.of[c]; fails && !isSeen {
			unseen = append(unseen, c)
		}
	}
	recalled := unseen[:min(len(unseen), mostRecalled)]
	pasts, err := Histories(ctx, b, recalled, events.Hour, now)
	if err != nil {
		return Expiries{}, err
	}
	for _, p := range pasts {
		latest.addPast(p)
	}
	return Expiries{All: latest.sorted(), Unknown: len(unseen) - len(recalled)}, nil
}

// sightings has the newest Expiry of each check.
type sightings struct {
	now time.Time
	of  map[events.Check]Expiry
}

func (s sightings) addResult(r *bus.Arrived) {
	if r.Probe != nil && !r.Probe.Expired.IsZero() {
		s.add(r.Check, "cert_days", r.Probe.Expired.Sub(r.Time).Hours()/24, r.Time)
	}
	for _, v := range r.Perf {
		s.add(r.Check, v.Label, v.Value, r.Time)
	}
}

func (s sightings) addPast(p Past) {
	for _, hour := range p.Periods {
		for _, v := range hour.Values {
			s.add(p.Check, v.Label, v.Max, hour.From) // If it was renewed in that hour, the highest number is the new one's.
		}
	}
}

func (s sightings) add(c events.Check, label string, days float64, at time.Time) {
	kind := expiringValues[label]
	if kind == "" || !at.After(s.of[c].Seen) {
		return
	}
	left := days - s.now.Sub(at).Hours()/24
	s.of[c] = Expiry{Check: c, Kind: kind, DaysLeft: math.Round(left*1000) / 1000, Seen: at}
}

func (s sightings) sorted() []Expiry {
	all := make([]Expiry, 0, len(s.of))
	for _, e := range s.of {
		all = append(all, e)
	}
	slices.SortFunc(all, func(a, b Expiry) int { return cmp.Or(cmp.Compare(a.DaysLeft, b.DaysLeft), a.Check.Compare(b.Check)) })
	return all
}
