package mailer

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/dmonitor/dmonitor/internal/access/link"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/internal/rules/fold"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/trait"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/channels"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// open returns what outbox.State.Open does.
func (m *Mailer) open(recipient string, about events.Check) (all []letter.Open) {
	if m.running.Load() {
		m.ask(func(s *outbox.State, _ time.Time) { all = s.Open(recipient, about) })
	}
	return all
}

// mostOpen is up to how many open outages a message says anything about the others. To go through more would delay all messages.
const mostOpen = 1000

// hasTooManyOpen reports whether there are more.
func (m *Mailer) hasTooManyOpen() (yes bool) {
	m.ask(func(s *outbox.State, _ time.Time) { yes = s.CountOpen() > mostOpen })
	return yes
}

// withOtherOutages adds what follows for a message from the other open outages: its extent, what is still down, and a link that offers them.
// Programs and incident managers get a message for each outage, and no more than that outage.
func (m *Mailer) withOtherOutages(items []letter.Item, o letter.Options, sent time.Time) letter.Options {
	catalog := m.catalog.Load()
	first := &items[0]
	opens := slices.ContainsFunc(items, func(i letter.Item) bool { return i.Outage.Event == events.Opened })
	if catalog == nil || first.Outage.Outage == "" || !m.running.Load() || channels.HasNoPauses(channelOf(first.Recipient)) {
		return o
	}
	tooMany := m.hasTooManyOpen()
	if !tooMany {
		o.Open = m.open(first.Recipient, first.Outage.Check)
	}
	hasRoom := !trait.OfRecipient(first.Recipient).Phone
	if opens && (hasRoom || tooMany || len(o.Open) > 1) {
		o.Query = func(token string) string { return link.Sent + "=" + link.Proof(m.ring(), token, sent) }
	}
	if tooMany {
		o.Extent = fmt.Sprintf("Over %d outages are open.", mostOpen)
		return o
	}
	if hasRoom {
		o.StillDown = letter.StillDown(catalog, items, o.Open)
	}
	if !opens {
		o.Extent = letter.Remaining(catalog, items, o.Open)
		return o
	}
	var latest fold.Latest
	if read := m.others.latest.Load(); read != nil {
		latest = *read
	}
	o.Extent = letter.ExtentOf(catalog, items, o.Open).Sentence(catalog, latest, o.Now)
	return o
}

// otherHosts has the results of the hosts in whose groups outages began last. They are read ahead, so that no message waits for them.
type otherHosts struct {
	opened chan struct{}
	latest atomic.Pointer[fold.Latest]
}

func (h *otherHosts) note(o *events.Outage) {
	if o.Event == events.Opened && o.Alert == nil {
		select {
		case h.opened <- struct{}{}:
		default:
		}
	}
}

// readOtherHosts reads twice after new outages: when quick tests have run, and when slow ones have.
func (m *Mailer) readOtherHosts(ctx context.Context) error {
	var soon, later <-chan time.Time
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-m.others.opened:
			if soon == nil {
				soon = time.After(freshFor)
			}
			later = time.After(m.timing.call)
		case <-soon:
			soon = nil
			m.readExtent(ctx)
		case <-later:
			m.readExtent(ctx)
		}
	}
}

func (m *Mailer) readExtent(ctx context.Context) {
	catalog, now := m.catalog.Load(), m.now()
	if catalog == nil || m.hasTooManyOpen() {
		return
	}
	open := m.open("", events.Check{})
	extent := letter.ExtentWith(catalog, open, func(o fold.Outage) bool { return now.Sub(o.Opened) < time.Minute })
	if len(extent) > 0 {
		m.others.latest.Store(new(m.readLatest(ctx, catalog, extent.Others(catalog), now)))
	}
}

// readLatest reads the stored results of some checks. It runs nothing, and leaves out what it can't read.
func (m *Mailer) readLatest(ctx context.Context, catalog *events.Catalog, checks []events.Check, now time.Time) fold.Latest {
	if len(checks) == 0 || len(checks) > fold.MostHosts {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, m.timing.call)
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
