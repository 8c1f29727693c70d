package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/key"
	"github.com/dmonitor/dmonitor/pkg/oncall"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
)

// askTimeout is how long a command waits for answers from the log.
const askTimeout = 10 * time.Second

// listenFor is how long a command listens for nodes, if none answers its question: each announces itself every second.
const listenFor = 1500 * time.Millisecond

type statusCmd struct {
	JSON bool `name:"json" help:"Print as JSON."`
}

// status is what `dmonitor status --json` prints.
type status struct {
	Summary string            `json:"summary"`
	Nodes   []events.Presence `json:"nodes"`
	Checks  int               `json:"checks"`
	Down    []events.Outage   `json:"down"`
	quiet
	Warnings   []warning         `json:"warnings"`
	Suspected  []suspectedCheck  `json:"suspected"`
	Partial    []partialOutage   `json:"partial"`
	Blind      []blindCheck      `json:"blind"`
	Conflicts  []events.Conflict `json:"conflicts"`
	Overload   []overload        `json:"overload"`
	Scheduler  string            `json:"scheduler"` // the node that is the scheduler
	Pending    uint64            `json:"notices_pending"`
	Failed     []events.Delivery `json:"notices_failed"` // of the last day
	Recipients int               `json:"recipients"`
	Troubles   []events.Trouble  `json:"troubles"`          // open troubles of dmonitor itself in the log
	Operators  int               `json:"operators"`         // recipients who are notified of troubles
	Trouble    string            `json:"trouble,omitempty"` // why the log can't be read or written now
	Waiting    *time.Time        `json:"notices_waiting_since,omitempty"`
	Well       bool              `json:"well"`     // dmonitor itself has no urgent problem
	Itself     []finding         `json:"itself"`   // its problems
	Problems   []nodeProblem     `json:"problems"` // reported by the nodes about themselves; Itself has them, too
	Notes      []string          `json:"notes"`    // hints about this machine, which are no problems
	OnCall     []oncall.Present  `json:"on_call"`  // in each rota

	members   nodesView
	moreBlind int                           // checks that are blind and not in Blind
	results   []bus.Arrived                 // the latest one of each check and node
	board     *board.Board                  // computes the same data as for the page
	behind    map[events.Check]events.Check // outages that follow from another one, which is the value

	recipients []channelRecipient
	ring       *key.Ring // this host's cluster key; nil: unknown
}

// blindCheck is a check that too few sites can judge.
type blindCheck struct {
	events.Check
	Able  int      `json:"able"`
	Agree int      `json:"agree"`
	Why   []string `json:"why"` // why the other nodes can't judge it
}

func (c statusCmd) Run(a *app) error {
	b, e, err := a.connect()
	if err != nil {
		return err
	}
	defer closeBus(b)
	ctx, cancel := context.WithTimeout(a.ctx, askTimeout)
	defer cancel()
	var members []bus.Member
	var health []events.Health
	var membersErr, healthErr error // Then the connection was just lost, and status shows what it has read before.
	var asking sync.WaitGroup
	asking.Go(func() { members, membersErr = b.AskMembers(ctx) })
	asking.Go(func() { health, healthErr = b.AskHealth(ctx) })
	ring, _ := e.LoadKey() // Without the right to read it, there is nothing to report.
	blind := mostBlind + 1 // One more shows that there are more.
	if c.JSON {
		blind = 0
	}
	s, err := ask(ctx, b, ring, blind)
	asking.Wait()
	if err != nil {
		return unread(err)
	}
	if membersErr == nil {
		s.members = viewNodes(members, s.Nodes, s.Scheduler)
	}
	if healthErr == nil {
		s.Problems = problemsOf(health)
		s.board.Health(health)
	}
	if sharesUser(unitDirs) {
		s.Notes = append(s.Notes, noteOnUser)
	}
	now := time.Now()
	s.summarize(now)
	s.checkItself(now)
	unwell := exitIf(len(s.Down) > 0 || !s.Well)
	if c.JSON {
		return printJSON(a.stdout, s, unwell)
	}
	s.print(a.stdout, now)
	return unwell
}

// listenForNodes collects the nodes that announce themselves.
func listenForNodes(ctx context.Context, b *bus.Bus) ([]events.Presence, error) {
	var mu sync.Mutex
	seen := map[string]events.Presence{}
	sub, err := bus.Subscribe(b, events.AllPresence, func(p events.Presence) {
		mu.Lock()
		defer mu.Unlock()
		seen[p.Node] = p
	})
	if err != nil {
		return nil, fmt.Errorf("%w: listen for nodes: %w", errBusGone, err)
	}
	defer sub.Stop()
	select {
	case <-time.After(listenFor):
	case <-ctx.Done():
	}
	mu.Lock()
	defer mu.Unlock()
	var nodes []events.Presence
	for _, p := range seen {
		if !p.Leaving {
			nodes = append(nodes, p)
		}
	}
	slices.SortFunc(nodes, func(a, b events.Presence) int { return cmp.Compare(a.Node, b.Node) })
	return nodes, nil
}

// ask asks the nodes and reads the logs, all at the same time. Of the blind checks, it may leave out those beyond the first most; 0: it doesn't.
func ask(ctx context.Context, b *bus.Bus, ring *key.Ring, most int) (status, error) {
	s := status{Down: []events.Outage{}, Warnings: []warning{}, Blind: []blindCheck{}, Failed: []events.Delivery{}, Troubles: []events.Trouble{}, Problems: []nodeProblem{}, Notes: []string{}, ring: ring}
	var k known
	var troubles map[events.TroubleKey]bus.CommittedTrouble
	var found []bus.StoredFinding
	var silent []silenceRow
	var err, troublesErr, leaders error
	var reading sync.WaitGroup
	reading.Go(func() { k, err = learn(ctx, b, events.StatesRequest{Unusual: true, Blind: most}) })
	reading.Go(func() { troubles, troublesErr = b.LastTroubles(ctx) })
	reading.Go(func() {
		found, _ = b.Findings(ctx)          // Without them, only the time since when is missing.
		silent, _ = silences(ctx, b, false) // The outages don't depend on them.
	})
	reading.Go(func() { leaders = s.askLeaders(ctx, b) })
	reading.Wait()
	if err != nil {
		return s, err
	}
	if troublesErr != nil {
		return s, fmt.Errorf("read the troubles: %w", troublesErr)
	}
	if leaders != nil { // Without a majority there is no leader, and status shows the data that it could read.
		s.Trouble = noMajority
	}
	for _, t := range troubles {
		if t.Event != events.Ended && t.Event != "" {
			s.Troubles = append(s.Troubles, t.Trouble)
		}
	}
	slices.SortFunc(s.Troubles, func(a, b events.Trouble) int { return a.Began.Compare(b.Began) })
	s.adopt(&k)
	for _, f := range found {
		s.board.Finding(f.Finding)
	}
	s.quiet = askQuiet(ctx, b, k.catalog, s.Down, silent)
	if k.contributions == nil && needsOldKey(k.catalog, ring) {
		if k.contributions, err = b.Contributions(ctx); err != nil {
			return s, err
		}
	}
	s.recipients = channelRecipients(k.contributions, k.catalog)
	return s, nil
}

// adopt computes the state of the checks from what is known.
func (s *status) adopt(k *known) {
	s.Nodes, s.Overload = list(k.nodes), k.overload
	s.judge(k.catalog, k.last, k.results)
	k.complete(s.board)
	s.moreBlind = k.others[events.StateBlind]
	for _, n := range k.others {
		s.Checks += n
	}
}

// askLeaders reads the data for which the log needs a leader.
func (s *status) askLeaders(ctx context.Context, b *bus.Bus) error {
	ctx, cancel := context.WithTimeout(ctx, askTimeout/2)
	defer cancel()
	var err error
	if s.Scheduler, err = b.LeaseHolder(ctx, events.LeaseScheduler); err != nil {
		return fmt.Errorf("read the scheduler's lease: %w", err)
	}
	var oldest time.Time
	if s.Pending, oldest, err = b.NoticesSince(ctx); err != nil {
		return fmt.Errorf("count the notices: %w", err)
	}
	if s.Pending > 0 {
		s.Waiting = &oldest
	}
	err = b.Deliveries(ctx, time.Now().Add(-24*time.Hour), func(d events.Delivery) error {
		if d.Outcome == events.Failed {
			s.Failed = append(s.Failed, d)
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("read the deliveries: %w", err)
	}
	return nil
}

// judge computes the other fields from the data that was read.
func (s *status) judge(catalog events.Catalog, last map[events.Check]bus.Committed, results []bus.Arrived) {
	s.Checks, s.Recipients, s.Conflicts = len(catalog.Checks), len(catalog.Recipients), list(catalog.Conflicts)
	s.Operators, s.OnCall = len(catalog.Operators()), oncall.OnCall(catalog, time.Now())
	s.results, s.board = results, boardOf(catalog, last, results)
	for _, v := range wrong(catalog, s.Nodes, last, results) {
		if v.Outage != nil {
			s.Down = append(s.Down, *v.Outage)
		}
		if len(v.Able) < v.Agree {
			why := []string{}
			for _, o := range v.Obstacles {
				why = append(why, o.Node+" "+o.Reason)
			}
			s.Blind = append(s.Blind, blindCheck{v.Check, len(v.Able), v.Agree, why})
		}
	}
	slices.SortFunc(s.Down, func(a, b events.Outage) int { return a.Opened.Compare(b.Opened) })
}

// wrong returns the checks that are down or blind for an arbiter that starts now, because only arbiters determine why a node can't judge a
// check.
func wrong(catalog events.Catalog, nodes []events.Presence, last map[events.Check]bus.Committed, results []bus.Arrived) []round.View {
	state, now := round.New("status"), time.Now()
	for i := range nodes {
		round.Apply(state, round.NodePresent{Presence: &nodes[i]}, now)
	}
	round.Apply(state, round.CatalogChanged{Checks: catalog.Definitions()}, now)
	for i := range results {
		round.Apply(state, round.History{Result: &results[i].Result, Time: results[i].Time}, now)
	}
	for _, c := range last {
		round.Apply(state, round.Committed{Outage: &c.Outage, Seq: c.Seq}, now)
	}
	return round.Wrong(state)
}

// list returns an empty list instead of nil, for JSON.
func list[T any](some []T) []T { return append([]T{}, some...) }

// closeBus closes a command's connection.
func closeBus(b *bus.Bus) {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
	defer cancel()
	_ = b.Close(ctx) // The command has ended, so nobody needs the error.
}
