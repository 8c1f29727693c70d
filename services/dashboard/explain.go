package dashboard

import (
	"context"
	"net/http"
	"time"

	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/internal/view/evidence"
	"github.com/dmonitor/dmonitor/internal/view/why"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// whyWait is the time limit for gathering the evidence for one answer.
const whyWait = 15 * time.Second

// whyData is the data of the page that explains why people were notified, or why not.
type whyData why.Answer

// Title returns the title of the browser's tab.
func (a whyData) Title() string { return "why: " + a.Check.String() }

// Decided reports whether the votes are those of a round that agreed. The template calls it, and whyData doesn't inherit the methods
// of why.Answer.
func (a whyData) Decided() bool { return why.Answer(a).Decided() }

// ForPeople is that of why.Answer.
func (a whyData) ForPeople() why.Answer { return why.Answer(a).ForPeople() }

// AddressHint is that of why.Answer.
func (a whyData) AddressHint() string { return why.Answer(a).AddressHint() }

// Known reports whether the check has a page of its own.
func (a whyData) Known() bool { return a.Ended != why.Configured || a.Outage != "" }

// why explains why people were notified of a check around a given time, by default now, or why not.
func (d *Dashboard) why(r *http.Request) (whyData, error) {
	c := events.Check{Host: r.PathValue("host"), Test: r.PathValue("test")}
	if err := c.Validate(); err != nil {
		return whyData{}, pageError{http.StatusNotFound, "There can't be such a check: " + err.Error()}
	}
	now := d.now() // Only once: with a later one, the question would be about the past.
	at := now
	if text := r.URL.Query().Get("at"); text != "" {
		t, err := time.Parse(time.RFC3339, text)
		if err != nil || t.After(at) {
			return whyData{}, pageError{http.StatusBadRequest, "at: want a moment of the past such as 2026-12-17T03:00:00Z"}
		}
		at = t.Local() // as for now: sentences give times in its zone
	}
	var known evidence.Known
	d.watch.withBoard(r.Context(), func(b *board.Board) {
		known = evidence.Known{Catalog: b.Known(), Nodes: b.Present(now), Latest: b.Latest(c, now), Judgement: b.Judgements(now)(c)}
	})
	ctx, stop := context.WithTimeout(r.Context(), whyWait)
	defer stop()
	if _, configured := known.Catalog.Checks[c]; configured {
		return d.explainTo(r, evidence.GatherMore(ctx, d.bus, known, c, at, now)), nil
	}
	e, err := evidence.Gather(ctx, d.bus, c, at, now, known.Nodes)
	if err != nil {
		return whyData{}, err
	}
	return d.explainTo(r, e), nil
}

// explainTo returns as much of the answer as the sender of a request may see.
func (d *Dashboard) explainTo(r *http.Request, e why.Evidence) whyData {
	a := why.Explain(e)
	if d.who(r) == "" {
		a.Reply = nil
	}
	return whyData(a)
}
