package dashboard

import (
	"context"
	"net/http"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/history/timeline"
	views "github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// outagesData is the data of the page with past outages.
type outagesData struct {
	filter
	State   string // open or ended; empty: both
	Lines   []pastOutage
	Pager   pager
	Count   int
	Total   time.Duration // for which at least one of them was open
	Longest time.Duration

	Timeline *sharedTimeline // nil: the list is empty, or nobody has filtered it
}

// Title returns the title of the browser's tab.
func (outagesData) Title() string { return "Outages" }

// pastOutage is a line of that page.
type pastOutage struct {
	views.Outage
	For time.Duration

	failing []events.NodeVote // if it is open: the nodes that report DOWN now
}

// Output returns what a node says now about an open outage, or else what it said when the outage began.
func (o pastOutage) Output() string {
	if o.Alert != nil {
		return events.CleanText(o.Alert.Description, 240)
	}
	return board.Span{Votes: o.Votes, Failing: o.failing}.LatestOutput()
}

// Ballot returns the votes that opened the outage.
func (o pastOutage) Ballot() ballot {
	if o.State == views.OutageOpen && o.Acknowledged == nil {
		return newBallot(o.Votes, "agreed")
	}
	return newBallot(o.Votes, "agreed over")
}

func (d *Dashboard) outages(r *http.Request) (any, error) {
	data := outagesData{filter: d.filterOf(r), State: r.URL.Query().Get("state")}
	if data.State != "" && data.State != string(views.OutageOpen) && data.State != string(views.OutageEnded) {
		data.Problem = "Choose one of the states in the list."
	}
	if data.Problem != "" {
		return data, nil
	}
	since := data.since()
	all, known, err := d.slow.outages.get(d.over, question[[]views.Outage]{key: data.Since, read: func(ctx context.Context) ([]views.Outage, error) {
		return views.Outages(ctx, d.bus, views.OutageFilter{Since: since})
	}})
	if err != nil {
		return nil, err
	}
	data.Reading = !known
	data.choose(all, d.now())
	isFiltered := data.Pattern != "" || r.URL.Query().Has("since") // The overview links to a state, and a storm is no time to read all logs.
	if isFiltered && data.Count > 0 {
		data.Timeline = d.timelineOf(&data)
	}
	data.Lines, data.Pager = paged(r.URL, data.Lines)
	d.watch.withBoard(r.Context(), func(b *board.Board) {
		for i, line := range data.Lines {
			if line.State == views.OutageOpen {
				data.Lines[i].failing = b.Failing(line.Check, d.now())
			}
		}
	})
	return data, nil
}

// choose lists and counts the outages that the filter selects.
func (data *outagesData) choose(all []views.Outage, at time.Time) {
	matches := data.matcher()
	for _, o := range all {
		open := o.State == views.OutageOpen
		if !matches(o.Check) || data.State != "" && open != (data.State == string(views.OutageOpen)) {
			continue
		}
		line := pastOutage{Outage: o, For: o.Ended.Sub(o.Opened)}
		if open {
			line.For = at.Sub(o.Opened)
		}
		data.Lines = append(data.Lines, line)
		data.Longest = max(data.Longest, line.For)
	}
	data.Count = len(data.Lines)
	data.Total = timeline.Total(forTimeline(data.Lines), at)
}
