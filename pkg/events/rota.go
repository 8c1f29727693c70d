package events

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
)

// RotaChannel is the first part of a recipient rota/NAME: whoever is on call according to the rota NAME.
const RotaChannel = "rota"

// Limits of a rota.
const (
	MaxTurns    = 256 // lines
	MaxTurnDays = 366
)

// RotaOf returns the name of the rota that a recipient stands for; empty if it is a person or a channel.
func RotaOf(recipient string) string {
	channel, name := ChannelOf(recipient)
	if channel != RotaChannel {
		return ""
	}
	return name
}

// Rota says who is on call when. Of its turns, the first one that covers a moment applies.
type Rota struct {
	Name   string    `json:"name"`
	Turns  []Turn    `json:"turns"`
	Zone   string    `json:"zone,omitempty"` // time zone in which people read its times; empty: UTC
	Edited time.Time `json:"edited"`         // when the file was last changed; the newest edit wins
	From   string    `json:"from,omitempty"` // the node it comes from; set by Merge

	Swaps []Swap    `json:"swaps,omitempty"` // those of this rota, in the order in which they were made; set by Merge
	Away  []Absence `json:"away,omitempty"`  // those of its people; set by Merge
}

// Turn is one line of a rota. Either everybody in it is on call during a window, or they take turns of some days each.
type Turn struct {
	Window  Window   `json:"window,omitzero"`
	Days    int      `json:"days,omitempty"`    // the length of each turn; 0: see Window
	First   string   `json:"first,omitempty"`   // the day on which the first turn begins, such as 2026-11-02
	At      string   `json:"at,omitempty"`      // the time of day of each hand-over, such as 09:00
	Zone    string   `json:"zone,omitempty"`    // time zone of At, such as Europe/Berlin; empty: UTC
	People  []string `json:"people"`            // mail addresses, or CHANNEL/NAME
	Because string   `json:"because,omitempty"` // the comment in the line
	Line    int      `json:"line,omitempty"`    // in the file
}

// Shift is a time in which the same people are on call.
type Shift struct {
	People []string  // nobody: it is a gap, or everybody is away
	Turn   *Turn     // the line that applies; nil if nobody is on call, or a swap applies
	Swap   *Swap     // the swap that applies; nil if none does
	Away   []string  // who would be on call, but is away
	Since  time.Time // set by Shifts
	Until  time.Time // when somebody else may be on call; zero: never
}

// Validate returns an error if a field breaks the rules.
func (r *Rota) Validate() error {
	if err := validateChannelRecipient(RotaChannel, r.Name); err != nil {
		return err
	}
	if r.Zone == "Local" || validateText("zone", r.Zone, MaxNodeLen) != nil {
		return fmt.Errorf("rota %s: zone %q: want a name such as Europe/Berlin", r.Name, Excerpt(r.Zone))
	}
	if len(r.Turns) > MaxTurns {
		return fmt.Errorf("rota %s: %d turns, at most %d are allowed", r.Name, len(r.Turns), MaxTurns)
	}
	for i := range r.Turns {
		if err := r.Turns[i].Validate(); err != nil {
			return fmt.Errorf("rota %s: turn %d: %w", r.Name, i+1, err)
		}
	}
	return validateTime("edited", r.Edited)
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
		if t.First != "" || t.At != "" || t.Zone != "" {
			return fmt.Errorf("first, at and zone need days")
		}
		return t.Window.Validate()
	}
	if t.Window.isSet() {
		return fmt.Errorf("has a window and days: want one of the two")
	}
	if t.Days < 0 || t.Days > MaxTurnDays {
		return fmt.Errorf("days %d: want 1 to %d", t.Days, MaxTurnDays)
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

func (r *Rota) tidy() {
	r.Edited, r.Turns = stamp(r.Edited), neverNull(slices.Clone(r.Turns))
	r.Swaps, r.Away = tidySwaps(r.Swaps), tidyAbsences(r.Away)
	for i := range r.Turns {
		r.Turns[i].Because = CleanText(r.Turns[i].Because, MaxBecause)
		r.Turns[i].Window.tidy()
	}
}

// Everybody returns all people in the rota's lines and swaps, sorted, each once whatever the case.
func (r *Rota) Everybody() (all []string) {
	for _, t := range r.Turns {
		all = append(all, t.People...)
	}
	for i := range r.Swaps {
		all = append(all, PersonRecipient(r.Swaps[i].Person))
	}
	slices.SortStableFunc(all, func(a, b string) int { return cmp.Compare(fold(a), fold(b)) })
	return slices.CompactFunc(all, SameRecipient)
}

// Location returns the time zone in which people read the rota's times. A node that doesn't know it uses UTC.
func (r *Rota) Location() *time.Location {
	loc, err := Location(r.Zone)
	if err != nil {
		return time.UTC
	}
	return loc
}

// maxMerged limits how often the lines of a rota may alternate before Shifts takes a shift as one that never ends.
const maxMerged = 200

// Shifts returns the shifts from a moment on, at most so many. Since of the first one is from. Neighbours with the same people
// are one, which has the Turn, Swap and Away of its beginning; On tells them apart.
func (r *Rota) Shifts(from time.Time, most int) (all []Shift) {
	steps := 0
	for at := from; ; steps++ {
		s := r.On(at)
		s.Since = at
		last := len(all) - 1
		switch {
		case last >= 0 && slices.EqualFunc(all[last].People, s.People, SameRecipient):
			all[last].Until = s.Until
		case len(all) == most:
			return all
		default:
			all, last, steps = append(all, s), last+1, 0
		}
		if steps == maxMerged {
			all[last].Until = time.Time{}
		}
		if all[last].Until.IsZero() {
			return all
		}
		at = s.Until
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
	n := int((at.Unix()-first.Unix())/(24*60*60)) / t.Days
	for !t.handOver(n + 1).After(at) { // A day may have 23 hours,
		n++
	}
	for t.handOver(n).After(at) { // or 25.
		n--
	}
	people = slices.Concat(t.People[n%len(t.People):], t.People[:n%len(t.People)])
	for i, p := range people {
		if !SameRecipient(people[0], p) {
			return people, t.handOver(n + i), true
		}
	}
	return people, time.Time{}, true // Nobody else takes turns.
}

// handOver returns when turn n begins, counted from 0.
func (t *Turn) handOver(n int) time.Time {
	loc, err := Location(t.Zone)
	if err != nil { // A node that doesn't know the time zone uses UTC, as for windows.
		loc = time.UTC
	}
	day, _ := time.Parse(time.DateOnly, t.First)
	clock, _ := time.Parse("15:04", t.At)
	return ClockTime(day.Year(), day.Month(), day.Day()+n*t.Days, clock.Hour(), clock.Minute(), loc).UTC()
}

// mergeRotas merges the rotas of all nodes, by name in lower case. The newest edit wins.
func mergeRotas(sorted []Contribution) map[string]Rota {
	var rotas map[string]Rota
	for _, c := range sorted {
		for _, r := range c.Rotas {
			r.From, r.Edited = c.Node, editTime(r.Edited, c.Time)
			if old, ok := rotas[strings.ToLower(r.Name)]; ok && !r.Edited.After(old.Edited) {
				continue
			}
			if rotas == nil {
				rotas = map[string]Rota{}
			}
			rotas[strings.ToLower(r.Name)] = r
		}
	}
	return rotas
}
