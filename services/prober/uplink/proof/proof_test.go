package proof

import (
	"cmp"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

var (
	www = events.Check{Host: "www", Test: "http"} // has a public address
	nas = events.Check{Host: "nas", Test: "http"} // has none
)

// at returns the time some milliseconds after the node's start.
func at(ms int) time.Time {
	return time.Unix(1_800_000_000, 0).Add(time.Duration(ms) * time.Millisecond)
}

func noParents(string) []events.Check { return nil }

// look is a look that has ended.
type look struct {
	began   int
	canary  Answer
	reached bool
}

func worked(began int) look { return look{began, AtOnce, true} }
func failed(began int) look { return look{began, NoAnswer, false} }
func byPeer(began int) look { return look{began, NoAnswer, true} }

// after returns a node that knows that www is outside, and has made some looks.
func after(looks ...look) *State {
	s := New(Memory{Public: []events.Check{www}}, noParents, at(0))
	for _, l := range looks {
		s.Answered(at(l.began), l.canary)
		s.Reached(at(l.began), l.reached)
	}
	return s
}

// timedOut returns a silent try from second 10 to 15, in a run that began at second 5.
func timedOut() Try {
	return Try{Check: www, Vote: events.Down, Probe: &events.Probe{Fault: events.FaultTimeout}, RunBegan: at(5000), Began: at(10_000), Ended: at(15_000)}
}

func TestWhetherAFailureCounts(t *testing.T) {
	t.Parallel()
	fault := func(f events.Fault) func(*Try) { return func(try *Try) { try.Probe.Fault = f } }
	silent := fault(events.FaultTimeout)
	ownPlugin := func(try *Try) { try.Probe = nil }
	offline := []look{worked(0), failed(14_500)}
	for rule, c := range map[string]struct {
		try   func(*Try)
		looks []look
		want  Verdict
	}{
		"until a canary is answered, all counts":     {silent, []look{failed(14_500)}, Counts},
		"a success always counts":                    {func(try *Try) { try.Vote = events.Up }, offline, Counts},
		"a refusal is a reply":                       {fault(events.FaultRefused), offline, Counts},
		"a check inside needs no uplink":             {func(try *Try) { try.Check = nas }, offline, Counts},
		"a timeout is silence":                       {silent, offline, Offline},
		"a stalled answer is silence":                {fault(events.FaultStalled), offline, Offline},
		"a missing route is silence":                 {fault(events.FaultUnreachable), offline, Offline},
		"a look in the last second is proof":         {silent, []look{worked(14_000)}, Counts},
		"an earlier look is none":                    {silent, []look{worked(13_999)}, Unproven},
		"nor is one before a short try":              {func(try *Try) { try.Began = at(14_500) }, []look{worked(14_400)}, Unproven},
		"a peer's reply is proof":                    {silent, []look{worked(0), byPeer(14_500)}, Counts},
		"a failed look spoils the whole run":         {silent, []look{worked(0), failed(6000), worked(14_500)}, Offline},
		"also if it ends last":                       {silent, []look{worked(14_500), failed(6000)}, Offline},
		"a run that began offline abstains":          {silent, []look{worked(0), failed(1000), worked(6000), worked(14_500)}, Offline},
		"a loss that ended before the run is over":   {silent, []look{worked(0), failed(1000), worked(2000), worked(14_500)}, Counts},
		"an own plugin needs the proof":              {ownPlugin, []look{worked(0)}, Unproven},
		"the first canary is proof for it":           {ownPlugin, []look{worked(14_500)}, Counts},
		"a peer's reply isn't enough for it":         {ownPlugin, []look{worked(0), byPeer(14_500)}, Unresolvable},
		"nor is a repeated canary":                   {ownPlugin, []look{{14_500, WhenRepeated, true}}, Unresolvable},
		"a canary lost in an earlier run is no harm": {ownPlugin, []look{{1000, WhenRepeated, true}, worked(14_500)}, Counts},
	} {
		try := timedOut()
		c.try(&try)
		got, next := after(c.looks...).Judge(try, try.Ended)
		if asks := !next.Begins.IsZero(); got != c.want || asks != (c.want == Unproven) {
			t.Errorf("%s: verdict %d with the look %v, want %d", rule, got, next, c.want)
		}
	}
}

func TestAnOwnPluginWaitsForTheCanaryAfterAPeersReply(t *testing.T) {
	t.Parallel()
	s, try := after(worked(0)), timedOut()
	try.Probe = nil
	s.Reached(at(14_500), true)
	if got, _ := s.Judge(try, try.Ended); got != Unproven {
		t.Errorf("verdict %d", got)
	}
}

func TestAtMostFourLooksBeginInASecond(t *testing.T) {
	t.Parallel()
	s, try := after(worked(0)), timedOut()
	var begins []time.Time
	for ms := 15_000; ms <= 15_750; ms += 10 {
		try.Began = at(ms)
		try.Ended = at(ms)
		if _, next := s.Judge(try, try.Ended); !next.Begins.IsZero() {
			begins = append(begins, next.Begins)
		}
	}
	if len(begins) != 4 || !begins[3].Equal(at(15_750)) {
		t.Errorf("looks begin at %v", begins)
	}
}

func TestTriesThatHangShareALook(t *testing.T) {
	t.Parallel()
	if next := after().Hangs(at(5000)); !next.Begins.IsZero() {
		t.Errorf("a node without the Internet looks: %v", next)
	}
	s := after(worked(0))
	for _, step := range []struct {
		ms   int
		want time.Time
	}{{5000, at(5000)}, {6000, time.Time{}}, {6001, at(6001)}} {
		if got := s.Hangs(at(step.ms)).Begins; !got.Equal(step.want) {
			t.Errorf("at %d ms: the look begins at %v", step.ms, got)
		}
	}
}

func TestLooksThatNoTryAsksFor(t *testing.T) {
	t.Parallel()
	for rule, c := range map[string]struct {
		address string // of the only check
		looks   []look
		pause   int // in seconds; 0: it never looks
	}{
		"none while all is well":              {"192.0.2.1", []look{worked(0)}, 0},
		"none without a check outside":        {"10.0.0.1", nil, 0},
		"rarely until the first answer":       {"192.0.2.1", nil, 600},
		"often while the node is offline":     {"192.0.2.1", []look{worked(0), failed(1)}, 2},
		"less often if only names are broken": {"192.0.2.1", []look{worked(0), byPeer(1)}, 10},
	} {
		s := after(c.looks...)
		s.Learn(Try{Check: www, Address: c.address, Vote: events.Up, Interval: time.Hour, Ended: at(1000)})
		looksAt := func(second int) bool { return !s.Tick(at(second * 1000)).Begins.IsZero() }
		pause := cmp.Or(c.pause, 600)
		got := [3]bool{looksAt(1), looksAt(pause), looksAt(pause + 2)}
		if want := [3]bool{c.pause > 0, false, c.pause > 0}; got != want {
			t.Errorf("%s: looks at once, within the pause, after it: %v", rule, got)
		}
	}
}

// The check is taken for removed when its next run is two minutes late.
func TestANodeIsOfflineOnlyWhileItRunsChecksOutside(t *testing.T) {
	t.Parallel()
	s := after(worked(0), failed(1))
	s.Learn(Try{Check: www, Vote: events.Down, Interval: time.Minute, Ended: at(1000)})
	s.Tick(at(181_000))
	if !s.IsOffline() {
		t.Error("online while the check may still run")
	}
	if next := s.Tick(at(182_000)); s.IsOffline() || !next.Begins.IsZero() {
		t.Errorf("without the check: offline %t, look %v", s.IsOffline(), next)
	}
}
