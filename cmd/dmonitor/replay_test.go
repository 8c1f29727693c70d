package main

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
)

// story is an arbiter that receives results from three nodes, with its stored rounds.
type story struct {
	t       *testing.T
	state   *round.State
	now     time.Time
	results int
	seq     uint64
	rounds  []events.Round
	log     map[string][]byte // by the event's id
}

var sshCheck = events.Check{Host: "www.example.com", Test: "ssh"}

func newStory(t *testing.T) *story {
	s := &story{t: t, state: round.New("fra"), now: time.Date(2026, 3, 1, 3, 0, 0, 0, time.UTC), log: map[string][]byte{}}
	def := events.Definition{
		Check: sshCheck, Plugin: "ssh", Timeout: events.Millis(time.Second),
		Interval: events.Millis(time.Minute), Agree: 2,
	}
	s.apply(round.CatalogChanged{Checks: []events.Definition{def}})
	for _, n := range []string{"fra", "nyc", "sgp"} {
		s.apply(round.NodePresent{Presence: &events.Presence{Node: n, Site: n, Plugins: []string{"ssh"}}})
	}
	return s
}

func (s *story) apply(in round.Input) {
	for _, d := range round.Apply(s.state, in, s.now) {
		if d.Ended != nil {
			s.rounds = append(s.rounds, d.Ended.Round())
		}
		if d.Kind == round.ProposeOpened || d.Kind == round.ProposeClosed {
			data, err := events.Encode(new(*d.Outage))
			if err != nil {
				s.t.Fatal(err)
			}
			s.seq++
			s.log[d.Outage.ID] = data
			s.apply(round.Committed{Outage: d.Outage, Seq: s.seq})
		}
	}
}

// report adds results of the nodes, one second apart: "fra fail, nyc ok".
func (s *story) report(what string) {
	s.now = s.now.Add(10 * time.Minute)
	for one := range strings.SplitSeq(what, ", ") {
		node, status, _ := strings.Cut(one, " ")
		s.results++
		s.now = s.now.Add(time.Second)
		s.apply(round.Arrived{Result: &events.Result{
			ID: fmt.Sprintf("r%d", s.results), Node: node, Site: node, Check: sshCheck, Status: events.Status(status),
		}})
	}
}

func (s *story) replay(agree int) *replayView {
	v := newReplayView(selection{from: s.now.Add(-24 * time.Hour), to: s.now, agree: agree})
	for _, r := range s.rounds {
		v.replay(r, s.log[events.EventID(r.Outage, eventOf(r.Verdict))])
	}
	return v
}

// With --agree, the replay shows what would have happened if another number of sites had to agree.
func TestReplayOtherwise(t *testing.T) {
	t.Parallel()
	s := newStory(t)
	s.report("fra fail, nyc ok, sgp ok")   // dismissed
	s.report("fra fail, nyc fail")         // opened by two
	s.report("fra ok, nyc ok, sgp ok")     // closed
	s.report("nyc fail, sgp fail, fra ok") // opened by two
	for agree, want := range map[int]string{
		0: "the same decisions",
		1: "with --agree 1: 1 outage more, the first: www.example.com/ssh, ",
		2: "with --agree 2: nothing different",
		3: "with --agree 3: 2 of 2 outages would not have been declared at that moment",
	} {
		v := s.replay(agree)
		if got := v.sum(); !strings.HasPrefix(got, want) {
			t.Errorf("%d: %s\nwant %s", agree, got, want)
		}
		if agree == 3 && len(v.Rounds) != 2 {
			t.Errorf("an outage that would not have been opened has no closing: %+v", v.Rounds)
		}
	}
	if got := s.replay(1).sum(); !strings.Contains(got, "; 2 sooner") {
		t.Errorf("one witness is there sooner than two: %s", got)
	}
}

// The replay lists each round with a different outcome, and each round that it can't replay.
func TestReplayDiffers(t *testing.T) {
	t.Parallel()
	s := newStory(t)
	s.report("fra fail, nyc fail")
	s.report("fra ok, nyc ok, sgp ok")
	s.report("fra fail, nyc ok, sgp ok")
	if len(s.rounds) != 3 {
		t.Fatalf("%d rounds", len(s.rounds))
	}
	for id, data := range s.log {
		if strings.HasSuffix(id, string(events.Opened)) {
			s.log[id] = bytes.Replace(data, []byte(`"able":3`), []byte(`"able":4`), 1)
		}
	}
	s.rounds[1].Tape = ""
	s.rounds[2].Tape = "no tape"
	v := s.replay(0)
	var out strings.Builder
	v.print(&out)
	for _, want := range []string{
		"3 rounds, 1 outage opened, 1 closed, 1 without agreement: NOT THE SAME in 2 of them\n",
		"1 round can't be replayed", `its event has "able":4 then, and now "able":3`, "read the tape of round r6: ",
	} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("it should say %q:\n%s", want, &out)
		}
	}
}
