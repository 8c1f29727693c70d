package dashboard

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	views "github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The public page is computed once for all its readers: how often its parts are read again, and its limits.
const (
	publicEvery = 5 * time.Second  // which checks are down
	publicToday = time.Minute      // the history of today
	publicDays  = 10 * time.Minute // the history of the days before
	mostPublic  = 100              // checks
	readAtOnce  = 8
)

// Title returns the title of the browser's tab, which is also the first line of the page.
func (p apiPublic) Title() string {
	switch {
	case p.Down() > 0:
		return events.Count(p.Down(), "outage")
	case p.Limited:
		return "Monitoring is limited right now: an outage may be missing here"
	case p.Unsure() > 0:
		return "Not everything is known right now"
	case len(p.Checks) == 0:
		return "Nothing is shown here yet"
	default:
		return "Everything is OK"
	}
}

// Down returns the number of checks that are down.
func (p apiPublic) Down() (n int) {
	for _, c := range p.Checks {
		if c.Known && !c.Up {
			n++
		}
	}
	return n
}

// Unsure returns the number of checks without a recent result.
func (p apiPublic) Unsure() (n int) {
	for _, c := range p.Checks {
		if !c.Known {
			n++
		}
	}
	return n
}

// publicPage caches the latest data.
type publicPage struct {
	mu    sync.Mutex
	made  apiPublic
	past  map[events.Check]board.Past
	days  time.Time // when the history of the days was read
	today time.Time // when the history of today was read
}

func (d *Dashboard) status(r *http.Request) (apiPublic, error) {
	p := &d.public
	p.mu.Lock()
	defer p.mu.Unlock()
	at := d.now()
	if at.Sub(p.made.Time) < publicEvery {
		return p.made, nil
	}
	made := apiPublic{Time: at, Checks: []publicCheck{}}
	var shown []events.Check
	details := map[events.Check]board.Detail{}
	ready := d.watch.withBoard(r.Context(), func(b *board.Board) {
		known := b.Known()
		for c := range known.Checks {
			if slices.ContainsFunc(d.shown, func(pattern string) bool { return known.Groups.Match(pattern, c) }) {
				shown = append(shown, c)
			}
		}
		slices.SortFunc(shown, func(a, b events.Check) int { return strings.Compare(a.String(), b.String()) })
		shown = shown[:min(len(shown), mostPublic)]
		for _, c := range shown {
			details[c] = b.Detail(c, at)
		}
		made.Limited = len(b.Urgent()) > 0 || b.Unread()
	})
	turned := slices.ContainsFunc(shown, func(c events.Check) bool { // an outage began or ended since its history was read
		old := p.past[c].Outages
		return len(old) > 0 && old[0].Closed.IsZero() != (details[c].Open != nil)
	})
	others := slices.ContainsFunc(shown, func(c events.Check) bool { _, read := p.past[c]; return !read })
	if at.Sub(p.today) > publicToday || turned || others {
		days := at.Sub(p.days) > publicDays || others
		var whole bool
		if p.past, whole = d.readPast(detached(r), p.past, shown, at, days); days && whole {
			p.days = at
		}
		p.today = at
	}
	for _, c := range shown {
		one := publicly(c, details[c], p.past[c], at)
		one.Known = one.Known && (ready || !one.Up) // there may be an outage that has not been read yet
		made.Checks = append(made.Checks, one)
	}
	p.made = made
	return made, nil
}

// publicly returns the data of a check that everybody may see.
func publicly(c events.Check, det board.Detail, p board.Past, at time.Time) publicCheck {
	out := publicCheck{Host: c.Host, Test: c.Test, Up: det.State != board.Down, Known: det.State != board.Blind && det.State != board.Pending}
	if det.Open != nil {
		out.Since = det.Open.Opened
	} else if len(p.Outages) > 0 {
		out.Since = p.Outages[0].Closed
	}
	out.Days = p.Strip("90 days", events.Day, pastDays, at)
	return out
}

// readPast reads the history of the checks: the outages, the hours that are not in a daily summary yet (the present one included), and,
// if days is set, the days. It reads the same data as the page of a check, so that both show the same figures. If a check can't be
// read, its entry in before is used again; whole reports whether all checks could be read.
func (d *Dashboard) readPast(ctx context.Context, before map[events.Check]board.Past, shown []events.Check, at time.Time, days bool) (past map[events.Check]board.Past, whole bool) {
	ctx, stop := context.WithTimeout(ctx, detailWait)
	defer stop()
	past, whole = map[events.Check]board.Past{}, true
	var mu sync.Mutex // of both
	var all sync.WaitGroup
	places := make(chan struct{}, readAtOnce)
	for _, c := range shown {
		places <- struct{}{}
		all.Go(func() {
			defer func() { <-places }()
			p, err := d.readOne(ctx, before[c], c, at, days)
			mu.Lock()
			defer mu.Unlock()
			past[c], whole = p, whole && err == nil
		})
	}
	all.Wait()
	return past, whole
}

func (d *Dashboard) readOne(ctx context.Context, before board.Past, c events.Check, at time.Time, days bool) (board.Past, error) {
	spans, p := board.New(), before
	err := d.bus.OutagesOf(ctx, c, at.AddDate(0, 0, -pastDays), func(o bus.Committed) error { spans.Outage(&o.Outage); return nil })
	p.Outages = spans.Spans()
	if err == nil && days {
		p.Series, err = views.Days(ctx, d.bus, c, at)
	} else if err == nil {
		p.Series, err = views.DaysAgain(ctx, d.bus, c, before.Series, at)
	}
	if err != nil {
		return before, err
	}
	for _, all := range [][]events.Summary{p.Hours, p.Days} {
		for i := range all {
			all[i].Nodes = nil // They take most of the memory.
		}
	}
	return p, nil
}
