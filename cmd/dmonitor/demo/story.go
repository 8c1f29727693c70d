package demo

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/demo/inbox"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// patience is how long the story waits for one event. It is long, so that the story doesn't fail on a busy machine.
const patience = 45 * time.Second

// story breaks things on the stage, and checks that the expected events and mails follow.
type story struct {
	*stage
	out      *Timeline
	measured []delays
	downAt   time.Time
	acts     int // number of acts played so far
	events   int // number of outage events expected so far
	mails    int // number of mails expected so far
}

// delays has the durations from the failure of the host to the steps that led to the mail.
type delays struct {
	nodes      int
	firstFail  time.Duration // to the first down vote
	lastNeeded time.Duration // to the vote that completed the agreement
	mail       time.Duration // until the mail server accepted the mail
}

func (s *story) play(ctx context.Context) error {
	acts := []struct {
		title string
		play  func(context.Context) error
	}{
		{"Three nodes check one host", s.allUp},
		{"One node's own network fails", s.oneNodeFails},
		{"The host goes down", func(ctx context.Context) error { return s.hostDown(ctx, nodeNames) }},
		{"The host is back", func(ctx context.Context) error { return s.hostUp(ctx, nodeNames) }},
		{"A node is killed, and the host goes down again", s.killAndDown},
		{"The host is back once more", func(ctx context.Context) error { return s.hostUp(ctx, running(s.nodes)) }},
	}
	for _, act := range acts {
		s.acts++
		s.out.act(s.acts, act.title)
		if err := act.play(ctx); err != nil {
			return fmt.Errorf("%d. %s: %w", s.acts, act.title, s.explain(err))
		}
	}
	if err := s.checkWhere(); err != nil {
		return err
	}
	s.summary()
	return nil
}

// checkWhere returns an error unless a mail says where it breaks. Not every mail must: none waits for that, and on a busy machine the first
// two witnesses may see different moments of the failure.
func (s *story) checkWhere() error {
	const want = "refused on port"
	if !slices.ContainsFunc(s.watch.now().mails, func(m inbox.Mail) bool { return strings.Contains(m.Text(), want) }) {
		return fmt.Errorf("no mail says %q", want)
	}
	return nil
}

// explain adds the end of the log of each node that exited unexpectedly.
func (s *story) explain(err error) error {
	for _, n := range s.nodes {
		if n.gone() && !n.killed {
			err = fmt.Errorf("%w\n%s stopped unexpectedly; its last output:\n%s", err, n.name, n.logTail())
		}
	}
	return err
}

func (s *story) allUp(ctx context.Context) error {
	start := time.Now()
	s.out.logf("tokyo, fra and nyc start, each as a process of its own, and form a cluster")
	if err := s.watch.until(ctx, "an OK from every node", 2*patience, func(seen snapshot) bool {
		return s.allNodesUp(seen, start, nodeNames)
	}); err != nil {
		return err
	}
	s.out.logf("all three report OK; each runs the check every %v, one after the other", interval)
	return nil
}

func (s *story) allNodesUp(seen snapshot, since time.Time, names []string) bool {
	up := seen.nodesWith(events.Up, since)
	return !slices.ContainsFunc(names, func(n string) bool { return !slices.Contains(up, n) })
}

func (s *story) oneNodeFails(ctx context.Context) error {
	cut := time.Now()
	n := s.node("nyc")
	s.host.Cut(n.name)
	s.out.logf("nyc is cut off from the host (the host itself is up)")
	var suspicion seenResult
	err := s.watch.until(ctx, "nyc's FAIL, answered OK by the two others", patience, func(seen snapshot) bool {
		for _, r := range seen.since(cut) {
			if r.Node == n.name && r.Status.Vote() == events.Down && len(confirmers(seen, r.ID, events.Up)) == 2 {
				suspicion = r
				return true
			}
		}
		return false
	})
	if err != nil {
		return err
	}
	s.out.logf("nyc: %s", suspicion.Output)
	s.out.logf("tokyo and fra run the check at once and report OK: it is down for one node only")
	if err := s.settle(ctx, nodeNames); err != nil {
		return err
	}
	s.out.logf("nobody is notified")
	restored := time.Now()
	s.host.Cut("")
	s.out.logf("nyc's network is back")
	return s.watch.until(ctx, "an OK from nyc", patience, func(seen snapshot) bool {
		return s.allNodesUp(seen, restored, []string{n.name})
	})
}

// confirmers lists the nodes that answered a suspicion with this vote.
func confirmers(seen snapshot, suspicion string, v events.Vote) []string {
	var out []string
	for _, r := range seen.results {
		if r.Confirms == suspicion && r.Status.Vote() == v && !slices.Contains(out, r.Node) {
			out = append(out, r.Node)
		}
	}
	return out
}

func (s *story) hostDown(ctx context.Context, nodes []string) error {
	s.downAt = time.Now()
	s.host.Down()
	s.out.logf("the host's web server stops")
	opened, mail, err := s.awaitEvent(ctx, events.Opened)
	if err != nil {
		return err
	}
	if err := s.checkOpening(opened, mail, nodes); err != nil {
		return err
	}
	s.measure(opened, mail, len(nodes))
	return s.settle(ctx, nodes)
}

// awaitEvent waits for the next committed event and its mail, and prints both.
func (s *story) awaitEvent(ctx context.Context, want events.Event) (bus.Committed, inbox.Mail, error) {
	var o bus.Committed
	var m inbox.Mail
	s.events++
	s.mails++
	err := s.watch.until(ctx, fmt.Sprintf("the outage's %s event", want), patience, func(seen snapshot) bool {
		if len(seen.outages) < s.events {
			return false
		}
		o = seen.outages[s.events-1]
		return true
	})
	if err != nil {
		return o, m, err
	}
	if o.Event != want {
		return o, m, fmt.Errorf("the event is %q, want %q", o.Event, want)
	}
	s.printVotes(o.Outage)
	err = s.watch.until(ctx, "the mail", patience, func(seen snapshot) bool {
		if len(seen.mails) < s.mails {
			return false
		}
		m = seen.mails[s.mails-1]
		return true
	})
	if err != nil {
		return o, m, err
	}
	s.out.logf("mail to %s: %s", recipient, m.Subject)
	if s.mails == 1 {
		s.out.block(m.Text())
	}
	return o, m, nil
}

func (s *story) printVotes(o events.Outage) {
	var statuses []string
	for _, v := range o.Votes {
		status := string(v.Status)
		if status == "" {
			status = "pending"
		}
		statuses = append(statuses, v.Node+" "+status)
	}
	what := map[events.Event]string{events.Opened: "outage opened", events.Closed: "outage closed"}[o.Event]
	s.out.logf("%s: %s (declared by %s)", what, strings.Join(statuses, ", "), o.By)
	s.out.where(o.Where)
}

func (s *story) checkOpening(o bus.Committed, m inbox.Mail, nodes []string) error {
	witnesses := o.Witnesses(events.Down)
	if len(witnesses) < 2 {
		return fmt.Errorf("opened with %d witnesses %v, want two or more", len(witnesses), witnesses)
	}
	for _, w := range witnesses {
		if !slices.Contains(nodes, w) {
			return fmt.Errorf("%s is a witness, but does not live", w)
		}
		if !strings.Contains(m.Text(), w) {
			return fmt.Errorf("the mail does not name the witness %s", w)
		}
	}
	if want := "DOWN " + testName + " on " + hostName; !strings.HasPrefix(m.Subject, want) {
		return fmt.Errorf("the mail's subject is %q, want it to start with %q", m.Subject, want)
	}
	return nil
}

func (s *story) hostUp(ctx context.Context, nodes []string) error {
	opening := s.watch.now().mails[s.mails-1]
	if err := s.host.Up(); err != nil {
		return fmt.Errorf("bring the host back: %w", err)
	}
	s.out.logf("the host answers again")
	_, mail, err := s.awaitEvent(ctx, events.Closed)
	if err != nil {
		return err
	}
	if !strings.HasPrefix(mail.Subject, "UP "+testName+" on "+hostName) {
		return fmt.Errorf("the mail's subject is %q", mail.Subject)
	}
	if opening.MessageID == "" || mail.InReplyTo != opening.MessageID {
		return fmt.Errorf("the mail answers %q, want it to answer %q", mail.InReplyTo, opening.MessageID)
	}
	s.out.logf("the mail is in the thread of the first one (In-Reply-To)")
	return s.settle(ctx, nodes)
}

func (s *story) killAndDown(ctx context.Context) error {
	victim := s.node("fra")
	led := s.ledBy(ctx, victim.name)
	if err := victim.kill(); err != nil {
		return err
	}
	s.out.logf("fra is killed (kill -9)")
	if len(led) > 0 {
		s.out.logf("fra led %s: the two others elect a new leader first, which takes some seconds", strings.Join(led, " and "))
	}
	return s.hostDown(ctx, running(s.nodes))
}

// ledBy lists the streams that a mail needs and that have this node as their leader.
func (s *story) ledBy(ctx context.Context, node string) (led []string) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	for _, name := range []string{events.StreamOutages, events.StreamNotices} {
		stream, err := s.bus.JetStream().Stream(ctx, name)
		if err == nil && stream.CachedInfo().Cluster != nil && stream.CachedInfo().Cluster.Leader == node {
			led = append(led, name)
		}
	}
	return led
}

// settle waits until every running node has run the check twice more, so that a duplicate event or mail would have arrived. Then it
// counts them.
func (s *story) settle(ctx context.Context, nodes []string) error {
	start := time.Now()
	err := s.watch.until(ctx, "two more check runs on every node", patience, func(seen snapshot) bool {
		runs := map[string]int{}
		for _, r := range seen.since(start) {
			if r.Confirms == "" {
				runs[r.Node]++
			}
		}
		return !slices.ContainsFunc(nodes, func(n string) bool { return runs[n] < 2 })
	})
	if err != nil {
		return err
	}
	return s.count()
}

// count returns an error if there are more or fewer events or mails than expected.
func (s *story) count() error {
	seen := s.watch.now()
	if len(seen.outages) != s.events {
		return fmt.Errorf("%d outage events were committed, want %d", len(seen.outages), s.events)
	}
	if len(seen.mails) != s.mails {
		return fmt.Errorf("%d mails came, want %d", len(seen.mails), s.mails)
	}
	return nil
}

// measure stores the delays of one outage. All times are from this machine's clock.
func (s *story) measure(o bus.Committed, m inbox.Mail, nodes int) {
	var downs []time.Time
	for _, v := range o.Votes {
		if v.Vote == events.Down {
			downs = append(downs, v.Time)
		}
	}
	slices.SortFunc(downs, time.Time.Compare)
	t := delays{nodes: nodes, firstFail: downs[0].Sub(s.downAt), lastNeeded: downs[o.Agree-1].Sub(s.downAt), mail: m.Received.Sub(s.downAt)}
	s.measured = append(s.measured, t)
	s.out.logf("notified %.2f s after the host went down, %d ms after the deciding vote",
		t.mail.Seconds(), (t.mail - t.lastNeeded).Milliseconds())
}

func (s *story) summary() {
	s.out.plain("\nAs expected: %d outages, %d mails; none was lost, none came twice.\n", s.events/2, s.mails)
	s.out.plain("  nodes   down → first FAIL   → agreement   → mail taken   agreement → mail")
	for _, t := range s.measured {
		s.out.plain("  %d       %6.2f s            %6.2f s       %6.2f s        %4d ms", t.nodes, t.firstFail.Seconds(),
			t.lastNeeded.Seconds(), t.mail.Seconds(), (t.mail - t.lastNeeded).Milliseconds())
	}
	s.out.plain("  (every node runs the check every %v)", interval)
}

func running(nodes []*node) []string {
	var out []string
	for _, n := range nodes {
		if !n.gone() {
			out = append(out, n.name)
		}
	}
	return out
}

// Once plays the story, and returns an error if anything happened differently than expected.
func Once(ctx context.Context, o Options) error {
	s, err := setUp(ctx, o)
	if err != nil {
		return err
	}
	defer s.tearDown()
	st := &story{stage: s, out: o.Out}
	err = inOrder(ctx, st.play, s.visit, st.groupFails)
	if errors.Is(err, context.Canceled) {
		return fmt.Errorf("the story was interrupted: %w", err)
	}
	return err
}

// inOrder runs the parts until one fails.
func inOrder(ctx context.Context, parts ...func(context.Context) error) error {
	for _, part := range parts {
		if err := part(ctx); err != nil {
			return err
		}
	}
	return nil
}
