package duty

import (
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/roster"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/confdir"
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
	start := now
	if t.From != "" && t.From != "now" {
		if start, err = view.ParseAhead(events.Excerpt(t.From), now); err != nil {
			return r, fmt.Errorf("from: %w", err)
		}
		r.From = start
	}
	if t.Until != "" { // "09:00" is the first time after the start that the clock shows it.
		if r.Until, err = view.ParseAhead(events.Excerpt(t.Until), now); err == nil && !r.Until.After(start) {
			r.Until, err = view.ParseAhead(events.Excerpt(t.Until), start.In(now.Location()).Add(time.Second))
		}
		if err != nil {
			return r, fmt.Errorf("until: %w", err)
		}
	}
	if t.For != "" {
		if r.For, err = confdir.ParseDuration(t.For); err != nil || r.For < time.Second {
			return r, fmt.Errorf("for: %q is not a duration such as 30m, 15h or 7d", events.Excerpt(t.For))
		}
	}
	return r, nil
}
