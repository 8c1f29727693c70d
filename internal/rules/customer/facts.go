package customer

import (
	"cmp"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/history/membership"
	"github.com/dmonitor/dmonitor/internal/rules/history/past"
	"github.com/dmonitor/dmonitor/internal/rules/words"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// How far a page looks back, and ahead.
const (
	Days  = 90
	Ahead = 14 * day
	day   = 24 * time.Hour
)

// Facts is what a node knows.
type Facts struct {
	Now       time.Time
	Catalog   events.Catalog
	States    map[events.Check]events.CheckState // of the checks that aren't OK; nil: the states aren't known
	Records   map[string]*Record                 // by page
	Unread    bool                               // the logs have never been read
	Outages   []Outage
	Silences  []events.Silence
	Updates   []Update
	Summaries map[events.Check][]events.Summary // days, and the hours of days that have no summary
	Summed    time.Time                         // when all of them were read; zero: some may be missing
	Unsummed  time.Time                         // the days before are missing, because no page needed them then

	Unconfirmed bool // Now may be far ahead, so no day is finished, and nothing is forgotten

	NewPages   []string // those that this node has seen appear
	Planned    []Planned
	Departures map[string][]Departure // by outage

	Memberships membership.History // only the first Record of a page needs them

	resolved map[resolvedKey]resolved
	byHost   map[string][]events.Check // the checks of Catalog, by their hosts in lower case; nil without SetCatalog or Foresee
}

// Outage is the time in which a check was down.
type Outage = past.Outage

// State is the state of a component.
type State string

// The states.
const (
	Operational   State = "operational"
	InMaintenance State = "maintenance"
	InIncident    State = "incident" // only of a whole page: an incident is open, although no component is down
	Unknown       State = "unknown"
	Partial       State = "partial" // some checks are down
	Major         State = "major"   // all are
)

// states lists them, the best first.
var states = []State{Operational, InMaintenance, Unknown, Partial, Major}

func worse(a, b State) State {
	if slices.Index(states, b) > slices.Index(states, a) {
		return b
	}
	return a
}

// Down reports whether the state is an outage.
func (s State) Down() bool { return s == Partial || s == Major }

// Key returns the state as customers read it.
func (s State) Key() words.Key {
	return cmp.Or(map[State]words.Key{Partial: words.PartialOutage, Major: words.MajorOutage}[s], words.Key(s))
}

// Words returns Key for operators.
func (s State) Words() string { return words.Words{}.Say(s.Key()) }

// interval includes its beginning, but not its end.
type interval struct{ from, until time.Time }

// never is the end of what isn't over.
var never = time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC)

func (i interval) has(t time.Time) bool { return !t.Before(i.from) && t.Before(i.until) }

func (i interval) empty() bool { return !i.until.After(i.from) }

func (i interval) length() time.Duration { return max(i.until.Sub(i.from), 0) }

func (i interval) within(o interval) interval {
	return interval{moment.Later(i.from, o.from), moment.Earlier(i.until, o.until)}
}

// union sorts intervals, and joins those that touch.
func union(all []interval) (joined []interval) {
	for _, i := range slices.SortedFunc(slices.Values(all), func(a, b interval) int { return a.from.Compare(b.from) }) {
		joined = extended(joined, i)
	}
	return joined
}

// extended adds an interval to a union, none of whose parts begins later.
func extended(all []interval, i interval) []interval {
	if n := len(all) - 1; n >= 0 && !i.from.After(all[n].until) {
		all[n].until = moment.Later(all[n].until, i.until)
		return all
	}
	return append(all, i)
}

func anyHas(all []interval, t time.Time) bool {
	return slices.ContainsFunc(all, func(i interval) bool { return i.has(t) })
}
