// Package evidence reads from the bus the data about one check around a given time, for internal/view/why. It reads only data that
// operators may read, and changes nothing.
package evidence

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/history/past"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/view/why"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Limits for one answer. Data beyond them is left out.
const (
	maxResults    = 5_000 // three nodes that run a check every second for half an hour
	maxRounds     = 1_000
	maxOutages    = 1_000
	maxDeliveries = 50_000 // for all outages, since they aren't stored by outage: half a KB each
	maxTroubles   = 200
	day           = 24 * time.Hour
	notifyFor     = day + 2*time.Hour // mailers give up a notification after a day
	leaderWait    = 3 * time.Second
	sameResult    = time.Second // between the times at which an arbiter and the log received a result
)

// errEnough ends reading early.
var errEnough = errors.New("enough")

// gathering is one call of Gather.
type gathering struct {
	*why.Evidence
	bus    *bus.Bus
	latest []events.NodeVote
	queued func() (uint64, error)
	today  time.Time // the real time; Now differs if the evidence is gathered as of a wrong date
}

// Gather reads the data about a check around a given time. nodes are those that are up now. The evidence names the sources that can't be
// read. Gather returns an error only if it can't read the configuration.
func Gather(ctx context.Context, b *bus.Bus, c events.Check, at, now time.Time, nodes []events.Presence) (why.Evidence, error) {
	contributions, err := b.Contributions(ctx)
	if err != nil {
		return why.Evidence{Check: c, At: at, Now: now, Nodes: nodes}, err
	}
	return GatherMore(ctx, b, Known{Catalog: events.Merge(contributions), Nodes: nodes}, c, at, now), nil
}

// Known is what the caller of GatherMore knows.
type Known struct {
	Catalog   events.Catalog    // at least the part about the check's host, the recipients and the rotas
	Nodes     []events.Presence // that are up now
	Latest    []events.NodeVote // the latest result of each node: with many checks, the log doesn't keep results for long
	Judgement events.Judgement  // as it is now

	Queued func() (uint64, error) // from CountQueued, for a caller with several checks; may be nil
}

// CountQueued returns a function that counts the queued notifications. It asks the queue's leader only once, because that may be far away.
func CountQueued(ctx context.Context, b *bus.Bus) func() (uint64, error) {
	return sync.OnceValues(func() (uint64, error) {
		ctx, stop := context.WithTimeout(ctx, leaderWait)
		defer stop()
		return b.PendingNotices(ctx)
	})
}

// GatherMore is Gather for callers that know some of it already.
func GatherMore(ctx context.Context, b *bus.Bus, k Known, c events.Check, at, now time.Time) why.Evidence {
	k.Catalog.Alerts = nil // The events say what the alert was at that time.
	if k.Queued == nil {
		k.Queued = CountQueued(ctx, b)
	}
	g := gathering{&why.Evidence{Check: c, At: at, Now: now, Nodes: k.Nodes, Judgement: k.Judgement}, b, k.Latest, k.Queued, now}
	g.gather(ctx, k.Catalog)
	if open, ok := g.openInTheFuture(); ok { // Its round and its notifications have dates of the same clock.
		then := open.Time.Add(time.Minute).In(at.Location())
		g.Evidence = &why.Evidence{Check: c, At: then, Now: then, Nodes: k.Nodes, Judgement: k.Judgement}
		g.gather(ctx, k.Catalog)
	}
	return *g.Evidence
}

func (g *gathering) gather(ctx context.Context, cat events.Catalog) {
	configured(g.Evidence, cat)
	var asking sync.WaitGroup
	defer asking.Wait()
	asking.Go(func() { _, _ = g.queued() }) // The answer is on its way while the logs are read. waiting takes it.
	g.read(ctx, part{why.Results, g.results}, part{why.Rounds, g.rounds}, part{why.Outages, g.outages}, part{why.Troubles, g.troubles})
	g.read(ctx, part{why.Outages, g.earlier})
	g.read(ctx, part{why.Remarks, g.remarks}, part{why.Silences, g.silences})
	g.read(ctx, part{why.Deliveries, g.deliveries}, part{why.History, g.idle})
	g.read(ctx, part{why.Diagnoses, g.diagnosis})
	g.changes(ctx)
	g.read(ctx, part{why.Notices, g.waiting})
	g.retries(ctx)
	g.alert(ctx)
	g.flaky(ctx)
}

// flaky finds out whether the check had the warning that it fails again and again. The warning changes no gate, so it may stay unread.
func (g *gathering) flaky(ctx context.Context) {
	found, _ := g.bus.Findings(ctx)
	for _, f := range found {
		if f.Check == g.Check && f.Kind == events.FindingFlaky {
			hadEnded := !f.Ended.IsZero() && f.Ended.Before(g.At)
			g.Flaky = !hadEnded && !f.Since.After(g.At)
		}
	}
}

// A part reads one source.
type part struct {
	source why.Source
	read   func(context.Context) error
}

// read reads some parts side by side, and notes those that fail. None may use a field that another one sets.
func (g *gathering) read(ctx context.Context, parts ...part) {
	failures := make([]error, len(parts))
	var reading sync.WaitGroup
	for i, p := range parts {
		reading.Go(func() { failures[i] = p.read(ctx) })
	}
	reading.Wait()
	for i, err := range failures {
		if err != nil && !errors.Is(err, errEnough) {
			g.Unread = append(g.Unread, parts[i].source)
		}
	}
}

func configured(e *why.Evidence, cat events.Catalog) {
	if d, ok := cat.Definition(e.Check); ok {
		e.Definition = &d
	} else {
		e.Suggestions = suggest(e.Check, cat)
	}
	e.Catalog = cat
	e.Windows, e.Recipients = cat.Hosts[e.Check.Host].Windows, cat.RecipientsOf(e.Check)
}

// results reads the results of that time. It adds the latest ones that the log doesn't have any more.
func (g *gathering) results(ctx context.Context) error {
	reach := max(why.Reach(g.Definition), 5*time.Minute)
	err := g.storedResults(ctx, reach)
	for _, v := range g.latest {
		if v.Status == "" || v.Time.Sub(g.At).Abs() > reach || slices.ContainsFunc(g.Results, func(r events.NodeVote) bool { return r.Node == v.Node && !r.Time.Before(v.Time.Add(-sameResult)) }) {
			continue
		}
		g.Results = append(g.Results, v)
		if g.OldestResult.IsZero() || v.Time.Before(g.OldestResult) {
			g.OldestResult = v.Time
		}
	}
	slices.SortStableFunc(g.Results, func(a, b events.NodeVote) int { return a.Time.Compare(b.Time) })
	return err
}

// resultsBegin returns since when the check's results are stored, given the oldest of any check. The start of a far node leaves only the
// last results, so a rare check may have an older one than this check.
func (g *gathering) resultsBegin(ctx context.Context, oldest time.Time) time.Time {
	existed := g.Definition != nil && g.Definition.Edited.Before(g.At)
	if !existed {
		return oldest
	}
	_ = g.bus.ResultsOf(ctx, g.Check, time.Time{}, func(first bus.Arrived) error { // The next read reports a failure.
		oldest = first.Time
		return errEnough
	})
	return oldest
}

func (g *gathering) storedResults(ctx context.Context, reach time.Duration) error {
	oldest, err := g.bus.OldestResult(ctx)
	if errors.Is(err, bus.ErrNotFound) {
		return nil
	}
	if err != nil {
		return err
	}
	g.OldestResult = g.resultsBegin(ctx, oldest)
	g.Replies = map[string]string{}
	return g.bus.ResultsOf(ctx, g.Check, g.At.Add(-max(reach, why.Around)), func(r bus.Arrived) error {
		if g.isMisdated(r.Time) {
			return nil
		}
		if r.Time.After(g.At.Add(reach)) || len(g.Results) == maxResults {
			return errEnough
		}
		g.FailedTries.Add(&r.Result, r.Time)
		if r.Time.Before(g.At.Add(-reach)) {
			return nil
		}
		g.Results = append(g.Results, events.NodeVote{
			Node: r.Node, Site: r.Site, Vote: r.Status.Vote(), Status: r.Status, Output: r.Output, Time: r.Time, Elapsed: r.Elapsed, Result: r.ID,
			Address: r.Address(), Response: r.Response, Probe: r.Probe,
		})
		if r.Reply != "" {
			g.Replies[r.ID] = r.Reply
		}
		return nil
	})
}

// rounds reads the rounds, which are stored when they end.
func (g *gathering) rounds(ctx context.Context) error {
	return g.bus.RoundsOf(ctx, g.Check, g.At.Add(-why.Around), func(r events.Round) error {
		if g.isMisdated(r.Started) {
			return nil
		}
		if r.Started.After(g.At.Add(why.Around)) || len(g.Rounds) == maxRounds {
			return errEnough
		}
		r.Tape = "" // It is long, and only needed for replays.
		g.Rounds = append(g.Rounds, r)
		return nil
	})
}

// outages reads the events around the time in question, and the next one, which may end an outage that was open then. If an outage began
// earlier, it also reads its beginning, however long ago.
func (g *gathering) outages(ctx context.Context) error {
	err := g.bus.OutagesOf(ctx, g.Check, g.At.Add(-why.Around), func(o bus.Committed) error {
		if o.Event != events.Opened && g.isMisdated(o.Opened) { // It is over, and nobody knows when it was.
			g.Outages = slices.DeleteFunc(g.Outages, func(e events.Outage) bool { return e.Outage == o.Outage.Outage })
			return nil
		}
		g.Outages = append(g.Outages, o.Outage)
		if g.isMisdated(o.Outage.Time) && len(g.Outages) < maxOutages {
			return nil
		}
		if o.Outage.Time.After(g.At.Add(why.Around)) || len(g.Outages) == maxOutages {
			return errEnough
		}
		return nil
	})
	if err != nil && !errors.Is(err, errEnough) {
		return err
	}
	if len(g.Outages) == 0 {
		last, err := g.bus.LastOutage(ctx, g.Check)
		if err == nil && last.Event == events.Opened {
			g.Outages = append(g.Outages, last.Outage)
		}
		if errors.Is(err, bus.ErrNotFound) {
			err = nil
		}
		return err
	}
	first := g.Outages[0]
	if first.Event == events.Opened {
		return nil
	}
	return g.bus.OutagesOf(ctx, g.Check, first.Opened.Add(-time.Minute), func(o bus.Committed) error {
		switch {
		case o.Outage.Outage != first.Outage:
			return nil
		case o.Event == events.Opened:
			g.Outages = slices.Insert(g.Outages, 0, o.Outage)
		}
		return errEnough
	})
}

// troubles reads when checks were blind, and when there was no majority: the events of the day before, and troubles that began earlier
// and lasted.
func (g *gathering) troubles(ctx context.Context) error {
	last, err := g.bus.LastTroubles(ctx)
	if err != nil {
		return err
	}
	for _, kind := range []events.TroubleKind{events.TroubleBlind, events.TroubleMajority} {
		key := events.TroubleKey{Kind: kind}
		if t := last[key]; t.Event != "" && t.Event != events.Ended && t.Time.Before(g.At.Add(-day)) {
			g.Troubles = append(g.Troubles, t.Trouble)
			continue
		}
		err := g.bus.TroublesOf(ctx, key, g.At.Add(-day), func(t bus.CommittedTrouble) error {
			if g.isMisdated(t.Began) {
				return nil
			}
			if t.Began.After(g.At.Add(why.Around)) || len(g.Troubles) == maxTroubles {
				return errEnough
			}
			g.Troubles = append(g.Troubles, t.Trouble)
			return nil
		})
		if err != nil && !errors.Is(err, errEnough) {
			return err
		}
	}
	return nil
}

func (g *gathering) remarks(ctx context.Context) error {
	if len(g.Outages) == 0 {
		return nil
	}
	since := moment.Before(slices.Concat(g.Earlier, g.Outages)[0].Opened, g.today)
	return g.bus.RemarksOf(ctx, g.Check, time.Time{}, func(r events.Remark) error {
		isItsOutage := func(o events.Outage) bool { return o.Outage == r.Outage }
		if !r.Time.Before(since) || slices.ContainsFunc(g.Outages, isItsOutage) {
			g.Remarks = append(g.Remarks, r)
		}
		return nil
	})
}

func (g *gathering) silences(ctx context.Context) error {
	if len(g.Outages) == 0 {
		return nil
	}
	all, err := g.bus.Silences(ctx)
	g.Silences = slices.DeleteFunc(all, func(s events.Silence) bool {
		return !events.HasLabels(s.Pattern) && !g.Catalog.Groups.Match(s.Pattern, g.Check) // The alert's labels aren't known yet.
	})
	return err
}

// deliveries reads the results of the notifications about the outages. After a long silence, people may be notified long after the
// beginning; then there is a remark of that time.
func (g *gathering) deliveries(ctx context.Context) error {
	if len(g.Outages) == 0 {
		return nil
	}
	ids, last := map[string]bool{}, g.Outages[0].Time
	for _, o := range g.Outages {
		ids[o.Outage], last = true, o.Time
	}
	for _, r := range g.Remarks {
		if ids[r.Outage] && r.Kind != events.Commented && r.Time.After(last) {
			last = r.Time
		}
	}
	if g.Outages[len(g.Outages)-1].Event == events.Opened { // Somebody may come on call days later.
		last = g.Now
	}
	read := 0
	return g.bus.Deliveries(ctx, moment.Before(g.Outages[0].Opened, g.today), func(d events.Delivery) error {
		read++
		isTooLate := d.Time.After(last.Add(notifyFor)) && !g.isMisdated(d.Time)
		if isTooLate || read > maxDeliveries {
			return errEnough
		}
		if ids[d.Outage] {
			g.Deliveries = append(g.Deliveries, d)
		}
		return nil
	})
}

// historyRetention is one day less than the time for which hourly summaries are stored.
const historyRetention = 7 * day

// idle sets Idle: if there is no other data, it reads from the hourly summary whether any node ran the check.
func (g *gathering) idle(ctx context.Context) error {
	hour := g.At.UTC().Truncate(time.Hour)
	if len(g.Results)+len(g.Rounds)+len(g.Outages) > 0 || !g.At.Before(g.Now) || g.Now.Sub(hour) > historyRetention {
		return nil
	}
	g.Idle = true
	err := g.bus.SummariesOf(ctx, g.Check, events.Hour, hour, func(s events.Summary) error {
		g.Idle = !s.From.Equal(hour) || past.Of(&s).Monitored() == 0
		return errEnough
	})
	g.Idle = g.Idle && (err == nil || errors.Is(err, errEnough))
	return err
}

// diagnosis reads where the check breaks.
func (g *gathering) diagnosis(ctx context.Context) (err error) {
	outage, needed := g.Diagnosed()
	if !needed {
		return nil
	}
	ctx, stop := context.WithTimeout(ctx, leaderWait)
	defer stop()
	g.Diagnosis, err = store.NewDiagnoses(g.bus).Read(ctx, g.Check, outage)
	return err
}

// waiting reads the number of queued notifications from the queue's leader. If there is no leader, there is no majority.
func (g *gathering) waiting(ctx context.Context) (err error) {
	ctx, stop := context.WithTimeout(ctx, leaderWait)
	defer stop()
	g.Waiting, err = g.queued()
	hasWaited := slices.ContainsFunc(g.Remarks, func(r events.Remark) bool { return r.Cause == events.ByFor })
	if err != nil || !hasWaited {
		return err
	}
	// A copy of the queue may answer without a majority. But then an outage doesn't wait, and is notified without the queue.
	return store.LeaderAnswers(ctx, g.bus)
}
