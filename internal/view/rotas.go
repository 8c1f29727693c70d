package view

import (
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Rota is a rota with some of its turns.
type Rota struct {
	Rota  string `json:"rota"`
	Zone  string `json:"zone"`  // in which its file has the times
	Turns []Turn `json:"turns"` // the first one is the present one

	Location *time.Location `json:"-"`
}

// Turn is a time in which the same people are on call.
type Turn struct {
	People  []string   `json:"people"` // empty: nobody is on call, so everybody in the rota is notified
	From    time.Time  `json:"from"`
	Until   *time.Time `json:"until"` // null: it doesn't end
	Line    int        `json:"line,omitempty"`
	Because string     `json:"because,omitempty"`
	Swap    string     `json:"swap,omitempty"` // the id of the swap with which it begins
	Away    []string   `json:"away,omitempty"` // whose turn it would be then
}

// Rotas returns the present turn of each rota, and the next ones.
func Rotas(rotas []events.Rota, now time.Time, most int) []Rota {
	all := []Rota{}
	for _, r := range rotas {
		v := Rota{Rota: r.Name, Location: r.Location(), Turns: []Turn{}}
		v.Zone = v.Location.String()
		for _, s := range r.Shifts(now, most) {
			v.Turns = append(v.Turns, turnOf(s))
		}
		all = append(all, v)
	}
	return all
}

func turnOf(s events.Shift) Turn {
	t := Turn{People: list(s.People), From: s.Since.UTC().Truncate(time.Second)}
	if !s.Until.IsZero() {
		until := s.Until.UTC()
		t.Until = &until
	}
	t.Away = s.Away
	if s.Swap != nil {
		t.Swap = s.Swap.ID
	}
	if s.Turn != nil {
		t.Line, t.Because = s.Turn.Line, s.Turn.Because
	}
	return t
}
