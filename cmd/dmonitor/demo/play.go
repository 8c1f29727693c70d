package demo

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const helpText = `Now break something: type a letter and Enter.
  d  the host goes down, or up again      c  cut nyc off from the host, or reconnect it
  k  kill fra, or start it again          l  print a new link that logs in
  g  the group comes back, or fails       q  quit (or Ctrl-C)`

// Play starts the stage and plays the story. Then the user can break things by typing single letters, until ctx or the keys end, or the
// user types "q". Play calls keys with the context that ends the reading.
func Play(ctx context.Context, o Options, keys func(context.Context) <-chan string) error {
	s, err := setUp(ctx, o)
	if err != nil {
		return err
	}
	defer func() {
		s.tearDown()
		o.Out.plain("\nThe demo has ended.")
	}()
	if err := s.printLinks(o.Out); err != nil {
		return err
	}
	st := &story{stage: s, out: o.Out}
	if err := inOrder(ctx, st.play, st.groupFails); err != nil {
		if ctx.Err() != nil {
			return nil // The user interrupted it, which is no failure.
		}
		return err
	}
	o.Out.plain("\nfra is started again, and everything keeps running. The group is still down: look at the page.\n")
	if err := s.printLinks(o.Out); err != nil {
		return err
	}
	o.Out.plain("\n%s\n", helpText)
	if err := s.node("fra").restart(); err != nil {
		return err
	}
	return s.improvise(ctx, o.Out, keys(ctx))
}

// improvise prints events as they happen, and carries out the typed letters.
func (s *stage) improvise(ctx context.Context, out *Timeline, keys <-chan string) error {
	news := newReporter(s.watch.now(), out)
	tick := time.NewTicker(100 * time.Millisecond)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case key, open := <-keys:
			if !open { // Without a terminal, nobody can type "q".
				return nil
			}
			if key = strings.ToLower(strings.TrimSpace(key)); key == "q" {
				return nil
			}
			if err := s.obey(key, out); err != nil {
				return err
			}
		case <-tick.C:
			news.printNew(s.watch.now())
		}
	}
}

func (s *stage) obey(key string, out *Timeline) error {
	fra := s.node("fra")
	switch key {
	case "d":
		if up, _ := s.host.IsUp(); !up {
			out.logf("the host answers again")
			return s.host.Up()
		}
		s.host.Down()
		out.logf("the host's web server stops")
	case "c":
		s.nycIsCut = !s.nycIsCut
		if !s.nycIsCut {
			out.logf("nyc's network is back")
			s.host.Cut("")
			return nil
		}
		s.host.Cut("nyc")
		out.logf("nyc is cut off from the host")
	case "k":
		if fra.gone() {
			out.logf("fra is started again")
			return fra.restart()
		}
		out.logf("fra is killed (kill -9)")
		return fra.kill()
	case "g":
		return s.toggleGroup(out)
	case "l":
		return s.printLinks(out)
	case "":
	default:
		out.plain("%s", helpText)
	}
	return nil
}

// reporter prints what is new since its last call.
type reporter struct {
	out            *Timeline
	outages, mails int
	results        int
	lastVote       map[string]events.Vote
}

func newReporter(seen snapshot, out *Timeline) *reporter {
	return &reporter{out: out, outages: len(seen.outages), mails: len(seen.mails), results: len(seen.results), lastVote: map[string]events.Vote{}}
}

func (t *reporter) printNew(seen snapshot) {
	for _, r := range seen.results[t.results:] {
		if v := r.Status.Vote(); t.lastVote[r.Node] != v {
			if t.lastVote[r.Node] != "" || v != events.Up {
				t.out.logf("%s: %s (%s)", r.Node, r.Output, r.Status)
			}
			t.lastVote[r.Node] = v
		}
	}
	for _, o := range seen.outages[t.outages:] {
		t.out.logf("outage of %s %s: %s", o.Check, o.Event, o.Reason)
		t.out.where(o.Where)
	}
	for _, m := range seen.mails[t.mails:] {
		t.out.logf("mail: %s", m.Subject)
	}
	t.results, t.outages, t.mails = len(seen.results), len(seen.outages), len(seen.mails)
}

// restart starts a killed node again, with the same folders.
func (n *node) restart() error {
	if !n.gone() {
		return nil
	}
	n.killed = false
	if err := n.start(); err != nil {
		return fmt.Errorf("start %s again: %w", n.name, err)
	}
	return nil
}
