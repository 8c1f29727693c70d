package dashboard

import (
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/summary"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/internal/view/graph"
	"github.com/dmonitor/dmonitor/internal/view/why"
	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// checkData is the data of a check's page.
type checkData struct {
	apiCheck

	Steps         []board.WebStep
	Period        graph.Period
	ResponseTimes graph.Plot
	Values        []graph.Plot
}

// Title returns the title of the browser's tab.
func (c checkData) Title() string { return c.Check.String() }

func (d *Dashboard) check(r *http.Request) (checkData, error) {
	c := events.Check{Host: r.PathValue("host"), Test: r.PathValue("test")}
	if err := c.Validate(); err != nil {
		return checkData{}, problem{http.StatusNotFound, "There can't be such a check: " + err.Error()}
	}
	data := checkData{apiCheck: apiCheck{Check: c, Rounds: []events.Round{}}}
	d.watch.withBoard(r.Context(), func(b *board.Board) {
		data.Detail = b.Detail(c, now())
		if i := slices.IndexFunc(b.Known().Paused, func(p events.Pause) bool { return p.Check == c }); i >= 0 {
			data.Paused = new(b.Known().Paused[i])
		}
	})
	past := d.readLogsOf(r, &data)
	if data.Definition == nil && data.Paused == nil && len(data.Rounds) == 0 && len(past.Outages) == 0 && len(data.Lacks) == 0 {
		return checkData{}, problem{http.StatusNotFound, "No such check is configured, and none was in the last 90 days."}
	}
	data.Addresses, data.Steps = why.OtherAddress(data.Votes()), data.WebSteps()
	data.addHistory(&past)
	data.addGraphs(&past, r.URL.Query().Get("period"))
	slices.Reverse(data.Rounds)
	data.Rounds = data.Rounds[:min(len(data.Rounds), mostListed)]
	data.Outages = past.Outages[:min(len(past.Outages), mostListed)]
	return data, nil
}

// readLogsOf reads all logs at once. It adds the beats, the rounds and the details of the latest results to data.
func (d *Dashboard) readLogsOf(r *http.Request, data *checkData) graph.Past {
	c, at, outages := data.Check, now(), board.New()
	past := graph.Past{Now: at}
	if data.Definition != nil {
		past.Interval = data.Definition.Interval.Duration()
	}
	var all reads
	all.group.Go(func() { data.Beats = d.heartbeat(r, data.Definition) })
	all.read(r.Context(), "days", func(ctx context.Context) error {
		return d.bus.SummariesOf(ctx, c, events.Day, at.AddDate(0, 0, -pastDays), func(s events.Summary) error { past.Days = append(past.Days, s); return nil })
	})
	all.read(r.Context(), "hours", func(ctx context.Context) error {
		return d.bus.SummariesOf(ctx, c, events.Hour, at.Add(-pastHours*time.Hour), func(s events.Summary) error { past.Hours = append(past.Hours, s); return nil })
	})
	all.read(r.Context(), "results", func(ctx context.Context) error {
		return d.bus.ResultsOf(ctx, c, at.Add(-max(time.Hour, why.Reach(data.Definition))), func(r bus.Arrived) error {
			if data.AddDetails(&r.Result); r.Time.Before(at.Add(-time.Hour)) {
				return nil
			}
			// Not r.Started: the node's clock may differ from this one's, and the run would be outside of the chart.
			past.Runs = append(past.Runs, board.Measured{Node: r.Node, At: r.Time, Up: r.Status.Vote() == events.Up, Elapsed: r.Elapsed, Perf: r.Perf})
			return nil
		})
	})
	all.read(r.Context(), "rounds", func(ctx context.Context) error {
		return d.bus.RoundsOf(ctx, c, at.Add(-roundsSince), func(r events.Round) error {
			r.Tape = ""
			data.Rounds = append(data.Rounds, r)
			return nil
		})
	})
	all.read(r.Context(), "outages", func(ctx context.Context) error {
		return d.bus.OutagesOf(ctx, c, at.AddDate(0, 0, -pastDays), func(o bus.Committed) error { outages.Outage(&o.Outage); return nil })
	})
	all.group.Wait()
	data.Lacks, past.Outages = all.Lacks, outages.Spans()
	return past
}

func (c *checkData) addHistory(past *graph.Past) {
	strip := func(name string, of events.Period, n int, source string) board.Strip {
		known := board.Past{Hours: past.Hours, Days: past.Days}
		if slices.Contains(c.Lacks, source) {
			known = board.Past{} // no figure is better than an incomplete one
		}
		return known.Strip(name, of, n, past.Now)
	}
	c.History = []board.Strip{strip("24 hours", events.Hour, 24, "hours"), strip("7 days", events.Hour, pastHours, "hours"), strip("90 days", events.Day, pastDays, "days")}
	c.Latency = board.Latency(past.Hours, past.Now.Add(-24*time.Hour), past.Now)
	c.Runs = board.LatencyOfRuns(past.Runs, past.Interval, past.Now.Add(-time.Hour), past.Now)
	c.RunsSince = board.StoredSince(past.Runs, past.Hours, past.Interval, past.Now.Add(-time.Hour))
}

func (c *checkData) addGraphs(past *graph.Past, period string) {
	if past.Period = graph.Choose(period, len(past.Hours)); past.Period.Of == events.Day {
		past.Days = withLatestDays(past.Days, past.Hours)
	}
	for _, n := range c.Nodes {
		past.Nodes = append(past.Nodes, n.Node)
	}
	c.Period, c.ResponseTimes, c.Values = past.Period, past.ResponseTimes(), past.Values(c.Steps)
}

// withLatestDays adds the days that have no summary yet, as the sums of their hours.
func withLatestDays(days, hours []events.Summary) []events.Summary {
	for _, first := range hours {
		day := summary.NewDay(first.From)
		if len(days) > 0 && !day.From().After(days[len(days)-1].From) {
			continue
		}
		for _, h := range hours {
			day.Add(h)
		}
		if s, ok := day.Summary(first.Check, first.By); ok {
			days = append(days, s)
		}
	}
	return days
}
