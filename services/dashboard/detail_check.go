package dashboard

import (
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/cause"
	"github.com/dmonitor/dmonitor/internal/rules/history/past"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/store"
	views "github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/internal/view/graph"
	"github.com/dmonitor/dmonitor/internal/view/why"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// checkData is the data of a check's page.
type checkData struct {
	apiCheck

	Steps         []board.WebStep
	Period        graph.Period
	ResponseTimes graph.Plot
	Phases        graph.Plot
	Values        []graph.Plot
}

// Title returns the title of the browser's tab.
func (c checkData) Title() string { return c.Host + "/" + c.Called(c.Test) }

func (d *Dashboard) check(r *http.Request) (checkData, error) {
	c := events.Check{Host: r.PathValue("host"), Test: r.PathValue("test")}
	if err := c.Validate(); err != nil {
		return checkData{}, pageError{http.StatusNotFound, "There can't be such a check: " + err.Error()}
	}
	data := checkData{Check: c, Rounds: []events.Round{}}
	d.watch.withBoard(r.Context(), func(b *board.Board) {
		data.Detail = b.Detail(c, d.now())
		if i := slices.IndexFunc(b.Known().Paused, func(p events.Pause) bool { return p.Check == c }); i >= 0 {
			data.Paused = new(b.Known().Paused[i])
		}
	})
	known := d.readLogsOf(r, &data)
	if data.Definition == nil && data.Alert == nil && len(known.Outages) > 0 && known.Outages[0].Alert != nil { // It has ended.
		data.Report = known.Outages[0].Report
		d.watch.withBoard(r.Context(), func(b *board.Board) {
			known := data.In(b.Known(), c)
			data.Recipients = append([]string{}, known.RecipientsOf(c)...)
			data.Audience = oncall.Audience(known, c)
		})
	}
	if data.Definition == nil && data.Alert == nil && data.Paused == nil && len(data.Rounds) == 0 && len(known.Outages) == 0 && len(data.Lacks) == 0 {
		return checkData{}, pageError{http.StatusNotFound, "No such check is configured, and none was in the last 90 days."}
	}
	data.Addresses, data.Steps = why.OtherAddress(data.Votes()), data.WebSteps()
	data.addHistory(&known)
	data.addGraphs(&known, r.URL.Query().Get("period"))
	slices.Reverse(data.Rounds)
	data.Rounds = data.Rounds[:min(len(data.Rounds), mostListed)]
	data.Outages = known.Outages[:min(len(known.Outages), mostListed)]
	return data, nil
}

// readLogsOf reads all logs at once. It adds the beats, the rounds, the details of the latest results and their diagnosis to data.
func (d *Dashboard) readLogsOf(r *http.Request, data *checkData) graph.Past {
	c, at, outages := data.Check, d.now(), board.New()
	known := graph.Past{Now: at.Local()}
	if data.Definition != nil {
		known.Interval = data.Definition.Interval.Duration()
	}
	failing := data.Open == nil && slices.ContainsFunc(data.Votes(), func(v events.NodeVote) bool { return v.Vote == events.Down })
	var votes []events.NodeVote
	var tries why.FailedTries
	var all reads
	all.group.Go(func() { data.Beats = d.heartbeat(r, data.Definition) })
	all.read(r.Context(), "days", func(ctx context.Context) (err error) {
		known.Days, err = views.Summaries(ctx, d.bus, c, events.Day, past.First(events.Day, pastDays, at))
		return err
	})
	all.read(r.Context(), "hours", func(ctx context.Context) (err error) {
		known.Hours, err = views.Summaries(ctx, d.bus, c, events.Hour, past.HoursSince(at))
		return err
	})
	all.read(r.Context(), "results", func(ctx context.Context) error {
		return d.bus.ResultsOf(ctx, c, at.Add(-max(time.Hour, why.Reach(data.Definition))), func(r bus.Arrived) error {
			if failing {
				votes = append(votes, events.NodeVote{Node: r.Node, Vote: r.Status.Vote(), Status: r.Status, Time: r.Time, Elapsed: r.Elapsed, Probe: r.Probe})
			}
			data.AddDetails(&r.Result)
			tries.Add(&r.Result, r.Time)
			if r.Time.Before(at.Add(-time.Hour)) {
				return nil
			}
			// Not r.Started: the node's clock may differ from this one's, and the run would be outside of the chart.
			known.Runs = append(known.Runs, board.Measured{
				Node: r.Node, At: r.Time, Up: r.Status.Vote() == events.Up, Response: r.ResponseTime(), Probe: r.Probe, Perf: r.Perf,
			})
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
	var found *cause.Diagnosis
	if failing {
		all.read(r.Context(), "diagnosis", func(ctx context.Context) (err error) {
			found, err = store.NewDiagnoses(d.bus).Read(ctx, c, "")
			return err
		})
	}
	all.group.Wait()
	if found != nil && why.StillFails(votes, found.Time, d.now()) {
		data.Where, data.Traces = found.Where, found.Traces
	}
	data.FailedTries = tries.Shown(data.Definition)
	data.Lacks, known.Outages = all.Lacks, outages.Spans()
	return known
}

func (c *checkData) addHistory(known *graph.Past) {
	strip := func(name string, of events.Period, n int, source string) board.Strip {
		p := board.Past{Hours: known.Hours, Days: known.Days}
		if slices.Contains(c.Lacks, source) {
			p = board.Past{} // no figure is better than an incomplete one
		}
		return p.Strip(name, of, n, known.Now)
	}
	c.History = []board.Strip{strip("24 hours", events.Hour, 24, "hours"), strip("7 days", events.Hour, pastHours, "hours"), strip("90 days", events.Day, pastDays, "days")}
	c.Latency = board.Latency(known.Hours, known.Now.Add(-24*time.Hour), known.Now)
	c.Runs = board.LatencyOfRuns(known.Runs, known.Interval, known.Now.Add(-time.Hour), known.Now)
	c.RunsSince = board.StoredSince(known.Runs, known.Hours, known.Interval, known.Now.Add(-time.Hour))
}

func (c *checkData) addGraphs(known *graph.Past, period string) {
	known.Period = graph.Choose(period, len(known.Hours))
	if known.Period.Of == events.Day {
		known.Days = (&past.Series{Hours: known.Hours, Days: known.Days}).AllDays()
	}
	for _, n := range c.Nodes {
		known.Nodes = append(known.Nodes, n.Node)
	}
	known.Steps = c.Steps
	c.Period, c.ResponseTimes, c.Phases, c.Values = known.Period, known.ResponseTimes(), known.Phases(), known.Values()
}
