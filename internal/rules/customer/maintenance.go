package customer

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/words"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Maintenance is one occurrence of a maintenance window, or a silence, whose reason is public.
type Maintenance struct {
	ID         string    `json:"id"`
	Text       string    `json:"text"`
	From       time.Time `json:"from"`
	Until      time.Time `json:"until"`
	Components []string  `json:"components"` // their keys
	Labels     []string  `json:"-"`          // their names in a sentence
	IDs        []string  `json:"-"`          // see Component
	Begun      bool      `json:"-"`
	Over       bool      `json:"-"` // also if it was called off
	CalledOff  bool      `json:"called_off,omitempty"`
	Notes      []Note    `json:"-"` // the oldest first; the first one announces it
}

// Note is what a page has said about maintenance.
type Note struct {
	ID      string    `json:"id"`
	Time    time.Time `json:"time"`
	Step    Step      `json:"step"`
	Heading string    `json:"heading"` // for the feed, in the words of that time
	Title   string    `json:"title"`   // Maintenance.Text at that time
	Text    string    `json:"text"`
	Quiet   bool      `json:"quiet,omitempty"` // it is no news: neither the feed nor a mail has it

	Labels []string `json:"labels,omitempty"` // Maintenance.Labels at that time; only the first note has them
}

// Step is what has happened to maintenance. Three have the words of Statuspage's format.
type Step string

// The steps.
const (
	Announced Step = "scheduled"
	Moved     Step = "moved"   // it has another time
	NewEnd    Step = "new_end" // the same after it has begun
	Changed   Step = "changed" // it has other words or components
	Begun     Step = "in_progress"
	Completed Step = "completed"
	CalledOff Step = "called_off"
)

var steps = map[Step]struct{ label, text words.Key }{
	Announced: {words.Planned, words.PlannedText}, Moved: {words.Moved, words.MovedText}, Changed: {words.Changed, words.ChangedText},
	Begun: {words.Begun, words.BegunText}, Completed: {words.Completed, words.CompletedText}, CalledOff: {words.CalledOff, words.CalledOffText},
	NewEnd: {words.NewEnd, words.NewEndText},
}

// Key returns the step as customers read it.
func (s Step) Key() words.Key { return steps[s].label }

// Planned is maintenance that has begun, as format 3 stored it.
type Planned struct {
	Maintenance
	Page   string         `json:"page"`
	Checks []events.Check `json:"checks"`
}

// Validate returns an error if a field breaks the rules.
func (p *Planned) Validate() error {
	if p.From.IsZero() || p.Until.Before(p.From) {
		return errors.New("maintenance: want two moments, the earlier first")
	}
	return cmp.Or(events.ValidatePage(p.Page), events.ValidateTest(p.ID), validText(p.Text))
}

// maintenance returns the maintenance that the page shows. It begins and ends on time, even if that can't be stored.
func (m *maker) maintenance() []Maintenance {
	shown := []Maintenance{}
	for _, w := range m.Record.Maintenance {
		one := Maintenance{
			ID: w.ID, Text: w.Notes[len(w.Notes)-1].Title, From: w.From, Until: w.Until, Labels: labels(w.Components), Notes: w.Notes, CalledOff: w.has(CalledOff),
		}
		one.Begun, one.Over = w.has(Begun) || !one.CalledOff && !w.From.After(m.now), !w.ended().IsZero() || !w.Until.After(m.now)
		for _, c := range w.Components {
			one.Components, one.IDs = append(one.Components, c.Key), append(one.IDs, c.ID)
		}
		shown = append(shown, one)
	}
	slices.SortFunc(shown, func(a, b Maintenance) int { return cmp.Or(a.From.Compare(b.From), cmp.Compare(a.ID, b.ID)) })
	return shown
}
