package round_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
)

const writers = 4

// storm is an arbiter on whose node many checks have failed.
type storm struct {
	*round.State
	round.Backlog
	now         time.Time
	seq         uint64
	uncommitted []events.Check
}

func newStorm(node string, checks int) *storm {
	s := &storm{State: round.New(node), now: time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)}
	s.OnDuty = []string{"ams", "fra", "nyc"}
	round.Alone(s.State, true)
	var defs []events.Definition
	for i := range checks {
		check := events.Check{Host: fmt.Sprintf("h%04d", i), Test: "ssh"}
		defs = append(defs, events.Definition{Check: check, Plugin: "ssh", Timeout: events.Millis(time.Second), Interval: events.Millis(time.Hour), Agree: 1})
	}
	s.apply(round.NodePresent{Presence: &events.Presence{Node: node, Site: node, Plugins: []string{"ssh"}}})
	s.apply(round.CatalogChanged{Checks: defs})
	for _, d := range defs {
		s.apply(round.Arrived{Result: &events.Result{ID: d.Host, Node: node, Site: node, Check: d.Check, Status: events.Fail}})
	}
	return s
}

func (s *storm) apply(in round.Input) {
	for _, d := range round.Apply(s.State, in, s.now) {
		switch d.Kind {
		case round.ProposeOpened:
			s.Add(s.State, d, s.now)
		case round.Uncommitted:
			s.uncommitted = append(s.uncommitted, d.Check)
		default:
		}
	}
}

func (s *storm) wait(d time.Duration) {
	s.now = s.now.Add(d)
	s.apply(round.Tick{})
}

// take returns the proposals that may be written now, by up to so many writers.
func (s *storm) take(most int) (all []round.Queued) {
	for len(all) < most {
		q, ok := s.Next(s.State, 0, writers, s.now)
		if !ok {
			break
		}
		all = append(all, q)
	}
	return all
}

func (s *storm) commit(all ...round.Queued) {
	for _, q := range all {
		s.seq++
		s.apply(round.Committed{Outage: q.Outage, Seq: s.seq})
	}
}

func (s *storm) fail(q round.Queued) {
	s.apply(round.ProposalFailed{Check: q.Check, ID: q.Outage.ID, Waited: s.now.Sub(q.Since)})
}

func TestSlowLogGetsNoUncommittedEvents(t *testing.T) {
	t.Parallel()
	s := newStorm("fra", 100)
	began := s.now
	for range 20 {
		s.wait(events.UncommittedAfter - time.Second)
		s.commit(s.take(1)...)
	}
	if since := s.WaitingSince(s.State, s.now); len(s.uncommitted) > 0 || !since.Equal(began) {
		t.Fatalf("%d events are uncommitted, and the backlog waits since %v", len(s.uncommitted), since)
	}

	s.wait(events.UncommittedAfter)
	if since := s.WaitingSince(s.State, s.now); len(s.uncommitted) != 80 || !since.IsZero() {
		t.Errorf("when the log stores nothing, %d events are uncommitted, and the backlog waits since %v", len(s.uncommitted), since)
	}
}

func TestProposalThatKeepsFailingIsUncommitted(t *testing.T) {
	t.Parallel()
	s := newStorm("fra", 600)
	for range 60 {
		s.wait(time.Second)
		s.commit(s.take(1)...)
	}
	first := s.take(2)
	s.fail(first[0])
	s.fail(first[1]) // only once, as in an election
	for second := 1; second <= 30; second++ {
		if len(s.uncommitted) > 0 {
			t.Fatalf("uncommitted before %d s: %v", second, s.uncommitted)
		}
		s.wait(time.Second)
		for _, q := range s.take(2) {
			if q.Check == first[0].Check {
				s.fail(q)
			} else {
				s.commit(q)
			}
		}
	}
	if !slices.Equal(s.uncommitted, []events.Check{first[0].Check}) {
		t.Errorf("uncommitted: %v, want only %v", s.uncommitted, first[0].Check)
	}
}

func TestOneSlowAttemptMakesNoUncommittedEvent(t *testing.T) {
	t.Parallel()
	s := newStorm("fra", 600)
	slow := s.take(1)[0]
	for second := range 90 {
		s.wait(time.Second)
		switch second {
		case 45:
			s.apply(round.ProposalFailed{Check: slow.Check, ID: slow.Outage.ID})
		case 46:
			slow = s.take(1)[0] // the retry
		case 65:
			s.commit(slow)
		}
		s.commit(s.take(1)...)
	}
	if len(s.uncommitted) > 0 {
		t.Errorf("uncommitted while the log stores events: %v", s.uncommitted)
	}
}

func TestArbitersShareAStorm(t *testing.T) {
	t.Parallel()
	const checks = 600
	fra := newStorm("fra", checks)
	written, proposed := 0, map[events.Check]round.Queued{}
	for _, s := range []*storm{newStorm("ams", checks), newStorm("nyc", checks)} {
		for _, q := range s.take(checks) {
			written++
			proposed[q.Check] = q
		}
	}
	own := fra.take(checks)
	for _, q := range own {
		written++
		proposed[q.Check] = q
	}
	if len(proposed) != checks || written > checks*11/10 {
		t.Fatalf("%d of %d events are proposed, with %d writes", len(proposed), checks, written)
	}

	// The others get all their events into the log but one.
	var left events.Check
	for check, q := range proposed {
		if isOwn := slices.ContainsFunc(own, func(o round.Queued) bool { return o.Check == check }); !isOwn && left.Host == "" {
			left = check
		} else {
			fra.commit(q)
		}
	}
	fra.wait(fra.Wake(fra.now).Sub(fra.now))
	if rest := fra.take(checks); len(rest) != 1 || rest[0].Check != left {
		t.Errorf("%d events are written afterwards, want only that of %v", len(rest), left)
	}
}

func TestWritersAreLimited(t *testing.T) {
	t.Parallel()
	s := newStorm("fra", 1)
	if _, ok := s.Next(s.State, writers, writers, s.now); ok {
		t.Error("a proposal is written although all writers are busy")
	}
	if _, ok := s.Next(s.State, writers-1, writers, s.now); !ok {
		t.Error("a single outage waits")
	}
}

func TestBeginningsIncludeThoseThatAreBeingWrittenOrRetried(t *testing.T) {
	t.Parallel()
	s := newStorm("fra", 4)
	taken := s.take(3)
	s.commit(taken[0])
	s.fail(taken[1])
	var hosts []string
	for _, u := range round.Beginnings(s.State) {
		hosts = append(hosts, u.Outage.Host)
	}
	if want := []string{"h0001", "h0002", "h0003"}; !slices.Equal(hosts, want) {
		t.Errorf("got %v, want %v", hosts, want)
	}
}
