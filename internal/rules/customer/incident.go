package customer

import (
	"cmp"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/words"
)

// Incident is a problem that customers are told about.
type Incident struct {
	ID        string     `json:"id"`
	Page      string     `json:"page"`
	Title     string     `json:"title"`
	Stage     Stage      `json:"status"`
	Automatic bool       `json:"automatic"` // an outage opened it
	Down      bool       `json:"down"`      // one of its outages isn't over
	Began     time.Time  `json:"began"`
	Ended     time.Time  `json:"ended,omitzero"`
	Ending    Ending     `json:"ending,omitempty"`
	Affected  []Affected `json:"components"`
	Entries   []Entry    `json:"updates"` // the newest first
}

// Ending says that an incident is over although nobody has seen a recovery. Its stage is Resolved all the same.
type Ending string

// The endings.
const (
	Closed    Ending = "closed"    // it has lost its checks
	Withdrawn Ending = "withdrawn" // a person says that it was a mistake
)

// Open reports whether the incident isn't over.
func (i Incident) Open() bool { return i.Ended.IsZero() }

// Labels returns the affected components as a sentence names them.
func (i Incident) Labels() (all []string) {
	for _, a := range i.Affected {
		all = append(all, a.Label)
	}
	return all
}

// Components returns the keys of the affected components.
func (i Incident) Components() (all []string) {
	for _, a := range i.Affected {
		all = append(all, a.Component)
	}
	return all
}

// LastWord returns the latest text that a person wrote, or else the latest text.
func (i Incident) LastWord() string {
	return i.Entries[max(slices.IndexFunc(i.Entries, func(e Entry) bool { return e.By != "" }), 0)].Text
}

// Affected is what an incident does to a component.
type Affected struct {
	Component string `json:"name"` // its key
	ID        string `json:"-"`    // see Component
	Label     string `json:"-"`    // its name in a sentence
	Now       State  `json:"state"`
	Worst     State  `json:"worst"`
}

// Entry is an update as it is shown: one that a person wrote, or one that follows from the outages.
type Entry struct {
	ID        string    `json:"id"`
	Time      time.Time `json:"time"`
	Stage     Stage     `json:"status"`
	Text      string    `json:"text"`
	By        string    `json:"by,omitempty"` // not for customers; empty: dmonitor
	Corrected time.Time `json:"corrected,omitzero"`
	Ending    Ending    `json:"ending,omitempty"`
	Title     string    `json:"-"` // of the incident at that time
	Heading   string    `json:"-"` // Key in the words of that time
	States    []State   `json:"-"` // of the first components in Incident.Affected at that time
}

// Key returns the heading of the entry.
func (e Entry) Key() words.Key { return words.Key(cmp.Or(string(e.Ending), string(e.Stage))) }

// Key returns how far the incident has got, as customers read it.
func (i Incident) Key() words.Key { return Entry{Stage: i.Stage, Ending: i.Ending}.Key() }

// Words returns Key for operators.
func (e Entry) Words() string { return words.Words{}.Say(e.Key()) }

// Words returns Key for operators.
func (i Incident) Words() string { return words.Words{}.Say(i.Key()) }

// shown returns an incident as it is shown. measured has the present states of the components, by their ids.
func (m *maker) shown(s *story, measured map[string]State) Incident {
	i := Incident{
		ID: s.ID, Page: m.page.Name, Automatic: !s.ByHand, Down: s.down(), Began: s.Began, Ended: s.Ended, Ending: s.Ending, Stage: Investigating,
		Affected: []Affected{},
	}
	for _, e := range s.Entries {
		one := Entry{ID: e.ID, Time: e.Time, Stage: e.Stage, Ending: e.Ending, Text: e.Text, Heading: e.Heading, States: e.States}
		if e.Text == "" {
			u, ok := m.update(s.ID, e.ID)
			if !ok { // This node's copy of the log will have it in a moment.
				continue
			}
			one.Text, one.By, one.Corrected, i.Title, i.Stage = u.Text, u.By, u.Corrected, cmp.Or(u.Title, i.Title), u.Stage
		}
		one.Title = cmp.Or(i.Title, e.Title)
		i.Entries = append(i.Entries, one)
	}
	slices.Reverse(i.Entries)
	i.Title = cmp.Or(i.Title, s.Title)
	switch {
	case !s.open():
		i.Stage = Resolved
	case !s.Held && !i.Down:
		i.Stage = Monitoring
	case i.Stage == Resolved: // An outage was on its way while a person resolved it.
		i.Stage = Investigating
	}
	for _, p := range s.Parts {
		a := Affected{Component: p.Key, ID: p.ID, Label: p.Label, Now: worse(Operational, p.Declared), Worst: Operational}
		if p.Measured != "" && s.open() && measured[p.ID].Down() {
			a.Now = worse(a.Now, measured[p.ID])
		}
		for _, one := range p.Stretches {
			a.Worst = worse(a.Worst, one.State)
		}
		a.Worst = worse(a.Worst, a.Now)
		i.Affected = append(i.Affected, a)
	}
	return i
}

// update returns what a person wrote.
func (f *Facts) update(incident, id string) (Update, bool) {
	if i := slices.IndexFunc(f.Updates, func(u Update) bool { return u.ID == id && u.Incident == incident }); i >= 0 {
		return f.Updates[i], true
	}
	return Update{}, false
}

// Incidents returns the open incidents of some pages, or all, the newest first.
func Incidents(pages []Page, all bool) []Incident {
	found := []Incident{}
	for _, p := range pages {
		for _, i := range p.Incidents {
			if all || i.Open() {
				found = append(found, i)
			}
		}
	}
	slices.SortStableFunc(found, func(a, b Incident) int { return b.Began.Compare(a.Began) })
	return found
}
