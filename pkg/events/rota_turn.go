package events

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// Turn is one line of a rota. Either everybody in it is on call during a window, or they take turns.
type Turn struct {
	Window  Window   `json:"window,omitzero"`
	Days    int      `json:"days,omitempty"`    // the length of each turn; 0: see Window
	Hours   int      `json:"hours,omitempty"`   // the length by the clock, if it isn't whole days. Days has it rounded up
	Only    []Window `json:"only,omitempty"`    // the weekly hours in which the turns apply, in Zone; empty: always
	First   string   `json:"first,omitempty"`   // the day on which the first turn begins, such as 2026-11-02
	At      string   `json:"at,omitempty"`      // the time of day of each hand-over, such as 09:00
	Zone    string   `json:"zone,omitempty"`    // time zone of At, such as Europe/Berlin; empty: UTC
	People  []string `json:"people"`            // mail addresses, or CHANNEL/NAME
	Because string   `json:"because,omitempty"` // the comment in the line
	Line    int      `json:"line,omitempty"`    // in the file
}

// Validate returns an error unless the turn is complete and of one of the two kinds.
func (t *Turn) Validate() error {
	if len(t.People) == 0 || len(t.People) > MaxList {
		return fmt.Errorf("people: %d of them, want 1 to %d", len(t.People), MaxList)
	}
	for _, p := range t.People {
		if err := validateStoredRecipient(p); err != nil {
			return err
		}
		if RotaOf(p) != "" {
			return fmt.Errorf("%s is a rota; want people", Excerpt(p))
		}
	}
	if err := validateText("because", t.Because, MaxBecause); err != nil {
		return err
	}
	if t.Line < 0 {
		return fmt.Errorf("line %d: want 0 or more", t.Line)
	}
	if t.Days == 0 {
		if t.First != "" || t.At != "" || t.Zone != "" || t.Hours != 0 || len(t.Only) > 0 {
			return fmt.Errorf("first, at, zone, hours and only need days")
		}
		return t.Window.Validate()
	}
	return cmp.Or(t.validateTurns(), t.validateOnly())
}

// validateTurns is Validate for people who take turns.
func (t *Turn) validateTurns() error {
	if t.Window.isSet() {
		return fmt.Errorf("has a window and days: want one of the two")
	}
	if t.Days < 0 || t.Days > MaxTurnDays {
		return fmt.Errorf("days %d: want 1 to %d", t.Days, MaxTurnDays)
	}
	if t.Hours < 0 || t.Hours > 0 && (t.Hours-1)/24+1 != t.Days {
		return fmt.Errorf("hours %d: want %d to %d for days %d", t.Hours, 24*t.Days-23, 24*t.Days, t.Days)
	}
	if _, err := time.Parse(time.DateOnly, t.First); err != nil {
		return fmt.Errorf("first %q: want a date such as 2026-11-02", Excerpt(t.First))
	}
	if _, err := time.Parse("15:04", t.At); err != nil {
		return fmt.Errorf("at %q: want a time of day such as 09:00", Excerpt(t.At))
	}
	if t.Zone == "Local" || validateText("zone", t.Zone, MaxNodeLen) != nil {
		return fmt.Errorf("zone %q: want a name such as Europe/Berlin", Excerpt(t.Zone))
	}
	return nil
}

// takesTurns reports whether the people of the line are on call one after the other. Otherwise all of them are on call together.
func (t *Turn) takesTurns() bool { return t.Days != 0 }

func (t *Turn) tidy() {
	t.Because = CleanText(t.Because, MaxBecause)
	t.Window.tidy()
	t.Only = omitEmpty(slices.Clone(t.Only))
	for i := range t.Only {
		t.Only[i].tidy()
	}
}

// on returns who is on call according to this line alone, and when that may change. Of people who take turns, it returns all in the order of
// their turns, and only the first one is on call.
func (t *Turn) on(at time.Time) (people []string, next time.Time, covers bool) {
	if t.Days == 0 {
		if until, ok := t.Window.Covers(at); ok {
			return t.People, until, true
		}
		return nil, t.Window.Next(at), false
	}
	first := t.handOver(0)
	if at.Before(first) {
		return nil, first, false
	}
	n := t.turnAt(at, first)
	if len(t.Only) > 0 {
		return t.onInHours(at, n)
	}
	people = t.beginningWith(n)
	for i, p := range people {
		if !SameRecipient(people[0], p) {
			return people, t.handOver(n + i), true
		}
	}
	return people, time.Time{}, true // Nobody else takes turns.
}

// length returns how many hours each turn lasts by the clock.
func (t *Turn) length() int { return cmp.Or(t.Hours, 24*t.Days) }

// turnAt returns the number of the turn at a moment, counted from 0. First is when turn 0 begins.
func (t *Turn) turnAt(at, first time.Time) int {
	n := int((at.Unix()-first.Unix())/(60*60)) / t.length()
	for !t.handOver(n + 1).After(at) { // A day may have 23 hours,
		n++
	}
	for t.handOver(n).After(at) { // or 25.
		n--
	}
	return n
}

// beginningWith returns the people in the order of their turns, after n of them have had theirs.
func (t *Turn) beginningWith(n int) []string {
	n %= len(t.People)
	return slices.Concat(t.People[n:], t.People[:n])
}

// handOver returns when turn n begins, counted from 0. It goes by the clock, so a turn is shorter or longer when the clocks change.
func (t *Turn) handOver(n int) time.Time {
	loc, err := Location(t.Zone)
	if err != nil { // A node that doesn't know the time zone uses UTC, as for windows.
		loc = time.UTC
	}
	day, _ := time.Parse(time.DateOnly, t.First)
	clock, _ := time.Parse("15:04", t.At)
	return ClockTime(day.Year(), day.Month(), day.Day(), clock.Hour()+n*t.length(), clock.Minute(), loc).UTC()
}
