package duty

import (
	"cmp"
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/roster"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// SwapText is a request for a swap as people type it. Only Rota is needed.
type SwapText struct {
	Rota   string `json:"rota"`
	Person string `json:"person"`
	From   string `json:"from"`
	Until  string `json:"until"`
	For    string `json:"for"`
}

// Request reads the times, in the zone of now. An error begins with the name of the field.
func (t SwapText) Request(now time.Time) (r roster.Request, err error) {
	r = roster.Request{Kind: roster.Take, Rota: t.Rota, Person: t.Person}
	if r.From, err = t.begins(now); err != nil {
		return r, fmt.Errorf("from: %w", err)
	}
	if r.Until, err = t.ends(now, cmp.Or(r.From, now).In(now.Location())); err != nil {
		return r, fmt.Errorf("until: %w", err)
	}
	if t.For != "" {
		if r.For, err = confdir.ParseDuration(t.For); err != nil || r.For < time.Second {
			return r, fmt.Errorf("for: %q is not a duration such as 30m, 15h or 7d", events.Excerpt(t.For))
		}
	}
	return r, nil
}

// begins returns the start, or the zero time for now. A day such as tomorrow or fri begins at midnight, and today begins now.
func (t SwapText) begins(now time.Time) (time.Time, error) {
	date, isDay := moment.NamedDay(t.From, now, now)
	switch {
	case t.From == "" || t.From == "now", isDay && date.Day() == now.Day():
		return time.Time{}, nil
	case isDay:
		return midnight(date, now.Location()), nil
	}
	return view.ParseAhead(events.Excerpt(t.From), now)
}

// ends returns the end, or the zero time if none is given. A day such as tomorrow or sun is included, as in an absence.
func (t SwapText) ends(now, start time.Time) (time.Time, error) {
	if t.Until == "" {
		return time.Time{}, nil
	}
	if date, isDay := moment.NamedDay(t.Until, now, start); isDay {
		return midnight(date.AddDate(0, 0, 1), now.Location()), nil
	}
	until, err := view.ParseAhead(events.Excerpt(t.Until), now)
	if err == nil && !until.After(start) { // "09:00" is the first time after the start that the clock shows it.
		return view.ParseAhead(events.Excerpt(t.Until), start.Add(time.Second))
	}
	return until, err
}

func midnight(date time.Time, loc *time.Location) time.Time {
	return events.ClockTime(date.Year(), date.Month(), date.Day(), 0, 0, loc)
}
