package mailer

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/internal/access/link"
	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/internal/rules/fold"
	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/channels"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// mostOthers is of how many other hosts a message reads the results. No more are run to measure an extent.
const mostOthers = 50

// open returns what outbox.State.Open does.
func (m *Mailer) open(recipient string, about events.Check) (all []letter.Open) {
	if m.running.Load() {
		m.ask(func(s *outbox.State, _ time.Time) { all = s.Open(recipient, about) })
	}
	return all
}

// withOtherOutages adds what follows for a message from the other open outages: its extent, and a link that offers them. Programs and incident
// managers get a message for each outage, and no more than that outage.
func (m *Mailer) withOtherOutages(ctx context.Context, items []letter.Item, o letter.Options) letter.Options {
	catalog := m.catalog.Load()
	first := &items[0]
	opens := slices.ContainsFunc(items, func(i letter.Item) bool { return i.Outage.Event == events.Opened })
	if catalog == nil || !opens || channels.HasNoPauses(channelOf(first.Recipient)) {
		return o
	}
	open := m.open(first.Recipient, first.Outage.Check)
	if slices.ContainsFunc(open, func(x letter.Open) bool { return x.Outage != first.Outage.Outage }) {
		made := m.now()
		o.Query = func(token string) string { return link.Sent + "=" + link.Proof(m.ring(), token, made) }
	}
	extent := letter.ExtentOf(catalog, items, open)
	var latest fold.Latest
	if !hasFresh(items, o.Now) {
		latest = m.readLatest(ctx, catalog, extent.Others(catalog), o.Now)
	}
	o.Extent = extent.Sentence(catalog, latest, o.Now)
	return o
}

// readLatest reads the stored results of some checks, beside the diagnoses and for no longer. It runs nothing, and leaves out what it can't read.
func (m *Mailer) readLatest(ctx context.Context, catalog *events.Catalog, checks []events.Check, now time.Time) fold.Latest {
	if len(checks) == 0 || len(checks) > mostOthers {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, m.timing.diagnosis)
	defer cancel()
	votes := make([][]events.NodeVote, len(checks))
	var reads sync.WaitGroup
	for i, c := range checks {
		reads.Go(func() { votes[i] = m.readVotes(ctx, c, now.Add(-2*catalog.Checks[c].Interval.Duration())) })
	}
	reads.Wait()
	return func(c events.Check) []events.NodeVote {
		if i := slices.Index(checks, c); i >= 0 {
			return votes[i]
		}
		return nil
	}
}

// readVotes returns each node's latest result of a check since a time.
func (m *Mailer) readVotes(ctx context.Context, c events.Check, since time.Time) []events.NodeVote {
	byNode := map[string]events.NodeVote{}
	err := m.bus.ResultsOf(ctx, c, since, func(r bus.Arrived) error {
		byNode[r.Node] = events.NodeVote{Node: r.Node, Vote: r.Status.Vote(), Status: r.Status, Time: r.Time}
		return nil
	})
	if err != nil {
		return nil
	}
	return slices.Collect(maps.Values(byNode))
}

// stillEscalating warns somebody who has pressed a button that acknowledged only some of her outages. It is empty if none is left.
func (m *Mailer) stillEscalating(recipient string, answered ...bus.Answered) string {
	done := map[string]bool{} // The outbox may not know yet.
	for i := range answered {
		done[answered[i].Outage.Outage] = true
	}
	left := slices.DeleteFunc(m.open(recipient, events.Check{}), func(x letter.Open) bool { return !x.Escalates || done[x.Outage] })
	if len(left) == 0 {
		return ""
	}
	return "Still escalating: " + events.Count(len(left), "other outage") + ". "
}
