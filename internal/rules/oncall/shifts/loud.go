package shifts

import (
	"cmp"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/cover"
	"github.com/dmonitor/dmonitor/internal/rules/history/past"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// mostLoud is how many checks a report names.
	mostLoud = 10
	// shortBelow is how long an outage lasts that is no longer short. Nobody wants to hear of a real outage even later.
	shortBelow = 10 * time.Minute
)

// roundWaits are the values of `for` that a report may suggest.
var roundWaits = []time.Duration{30 * time.Second, time.Minute, 2 * time.Minute, 3 * time.Minute, 5 * time.Minute, shortBelow}

// Loud is a check or an alert that notified people in a rota.
type Loud struct {
	events.Check
	Sender  string `json:"sender,omitempty"` // of an alert: its file in inbound.d
	Outages int    `json:"outages"`          // that reached somebody; each counts once, however many it reached
	ByNight int    `json:"outages_by_night"` // that reached somebody in her night
	Short   int    `json:"short"`            // that ended by themselves within minutes

	For    events.Millis `json:"for_ms,omitempty"` // what would have spared people some of those; 0: nothing
	Spared int           `json:"spared,omitempty"` // by For

	// These follow from today's configuration, so a stored report doesn't have them.
	File   string            `json:"file,omitempty"`       // where For belongs
	ForNow events.Millis     `json:"for_now_ms,omitempty"` // what that file has
	Kind   events.SourceKind `json:"-"`                    // of the source that has it
	Parent bool              `json:"-"`                    // other hosts are behind it; while it waits longer than they do, it suppresses nothing
}

// outage is what the logs say about one. From is zero if they no longer have its events.
type outage struct {
	past.Outage
	sender       string
	acknowledged bool // before its end
}

func (o *outage) add(e *events.Outage) {
	o.Outage, _ = o.With(e)
	if e.Alert != nil && !e.Alert.Manual {
		o.sender = e.ReportedBy
	}
}

// loudest returns the checks whose outages reached people most often in the month.
func (t *Tally) loudest() []Loud {
	reached := t.reachedAnybody()
	byCheck := map[events.Check][]outage{}
	for id, o := range t.outages {
		o.acknowledged = slices.ContainsFunc(t.acknowledged[id], o.Until.After)
		byCheck[o.Check] = append(byCheck[o.Check], o)
	}
	var all []Loud
	for check, outages := range byCheck {
		slices.SortFunc(outages, func(a, b outage) int { return cmp.Or(a.From.Compare(b.From), cmp.Compare(a.ID, b.ID)) })
		if l := loud(check, outages, reached); l.Outages > 0 {
			all = append(all, l)
		}
	}
	slices.SortFunc(all, func(a, b Loud) int { return cmp.Or(b.Outages-a.Outages, b.ByNight-a.ByNight, a.Compare(b.Check)) })
	return all[:min(len(all), mostLoud)]
}

// reachedAnybody returns the outages that count for somebody in the month, and for each whether that was in somebody's night.
func (t *Tally) reachedAnybody() (atNight map[string]bool) {
	atNight = map[string]bool{}
	for _, p := range t.people {
		for id, at := range t.reached(p) {
			if !at.Before(t.from) {
				_, isNight := NightOf(at)
				atNight[id] = atNight[id] || isNight
			}
		}
	}
	return atNight
}

// loud counts the outages of a check, which are in order. Those that reached nobody only add to the time that the check was down.
func loud(check events.Check, outages []outage, reached map[string]bool) Loud {
	l := Loud{Check: check}
	var downs []cover.Down
	var short []int // indexes in downs
	for _, o := range outages {
		l.Sender = cmp.Or(o.sender, l.Sender)
		atNight, counts := reached[o.ID]
		if counts {
			l.Outages++
		}
		if atNight {
			l.ByNight++
		}
		if counts && o.isShort() {
			short = append(short, len(downs))
		}
		downs = append(downs, cover.Down{From: o.From, Until: o.Until})
	}
	l.Short = len(short)
	l.For, l.Spared = bestWait(downs, short)
	return l
}

// isShort leaves out an acknowledged outage. Ann may have repaired it, and then `for` would only have woken her later. An alert that a person
// has closed counts as removed.
func (o *outage) isShort() bool {
	endedByItself := !o.Until.IsZero() && !o.Removed && !o.acknowledged
	return endedByItself && o.Until.Sub(o.From) < shortBelow
}

// bestWait returns the `for` to suggest, and how many of the short outages it spares.
//
// Suppose twenty outages took 40 s, and one took 9 minutes. `for: 10m` would spare them all, but every real outage would have to wait that
// long. So the shortest value counts that spares three quarters of what the best one does.
func bestWait(downs []cover.Down, short []int) (wait events.Millis, spared int) {
	spares := make([]int, len(roundWaits))
	for i, candidate := range roundWaits {
		due := cover.DueTimes(downs, candidate)
		for _, at := range short {
			if downs[at].EndsBefore(due[at]) {
				spares[i]++
			}
		}
	}
	most := slices.Max(spares)
	if most == 0 {
		return 0, 0
	}
	i := slices.IndexFunc(spares, func(n int) bool { return 4*n >= 3*most })
	return events.Millis(roundWaits[i]), spares[i]
}
