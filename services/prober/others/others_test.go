package others

import (
	"net/netip"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

var (
	a, b  = netip.MustParseAddr("192.0.2.1"), netip.MustParseAddr("192.0.2.2")
	shop  = events.Run{Host: "shop.example", Test: "https", Plugin: "https"}
	start = time.Now()
)

func failing(at netip.Addr, others ...events.Attempt) *events.Probe {
	return &events.Probe{Address: at, Failed: events.PhaseAnswer, Fault: events.FaultWrong, Named: []netip.Addr{a, b}, Others: others}
}

func wrongAt(at netip.Addr) events.Attempt {
	return events.Attempt{Address: at, Failed: events.PhaseAnswer, Fault: events.FaultWrong}
}

// surveyed returns the state after a failure at a, and a survey with this probe.
func surveyed(t *testing.T, found *events.Probe) *State {
	t.Helper()
	s := &State{}
	if !s.Start(shop, failing(a), start) {
		t.Fatal("no survey")
	}
	s.Done(shop.Check, found)
	return s
}

func onlyBWorks() *events.Probe {
	return &events.Probe{Address: b, Others: []events.Attempt{wrongAt(a)}}
}

func TestWhichRunIsWorthASurvey(t *testing.T) {
	t.Parallel()
	for rule, change := range map[string]func(*events.Run, *events.Probe){
		"it works":                 func(_ *events.Run, p *events.Probe) { p.Failed = "" },
		"it didn't connect":        func(_ *events.Run, p *events.Probe) { p.Failed = events.PhaseConnect },
		"it failed elsewhere":      func(_ *events.Run, p *events.Probe) { p.Elsewhere = true },
		"its address is a secret":  func(_ *events.Run, p *events.Probe) { p.Address = netip.Addr{} },
		"the name has one address": func(_ *events.Run, p *events.Probe) { p.Named = p.Named[:1] },
		"the other one was tried":  func(_ *events.Run, p *events.Probe) { p.Others = []events.Attempt{wrongAt(b)} },
		"no more arguments fit":    func(r *events.Run, _ *events.Probe) { r.Args = make([]string, events.MaxArgs) },
	} {
		run, p := shop, failing(a)
		change(&run, p)
		if new(State).Start(run, p, start) {
			t.Errorf("a survey, although %s", rule)
		}
	}
}

func TestWhatASurveyAdds(t *testing.T) {
	t.Parallel()
	edited, moved := shop, failing(a)
	edited.Args = []string{"-p", "8443"}
	moved.Named = moved.Named[:1]
	bWorks := []events.Attempt{{Address: b}}
	for _, c := range []struct {
		rule           string
		found, between *events.Probe
		run            events.Run
		next           *events.Probe
		after          time.Duration
		want           []events.Attempt
	}{
		{"the other address works", onlyBWorks(), nil, shop, failing(a), countsFor, bWorks},
		{"it fails, too", failing(a, wrongAt(b)), nil, shop, failing(a), 0, []events.Attempt{wrongAt(b)}},
		{"the next run fails at that one", failing(a, wrongAt(b)), nil, shop, failing(b), 0, []events.Attempt{wrongAt(a)}},
		{"a run at the good address changes nothing", onlyBWorks(), &events.Probe{Address: b}, shop, failing(a), 0, bWorks},
		{"the survey is old", onlyBWorks(), nil, shop, failing(a), countsFor + 1, nil},
		{"the host had recovered", &events.Probe{Address: b, Others: []events.Attempt{{Address: a}}}, nil, shop, failing(a), 0, nil},
		{"the survey has no word of the address", &events.Probe{Address: b}, nil, shop, failing(a), 0, nil},
		{"the address has worked since", onlyBWorks(), &events.Probe{Address: a}, shop, failing(a), 0, nil},
		{"the other one has failed since", onlyBWorks(), failing(b), shop, failing(a), 0, nil},
		{"the check was edited", onlyBWorks(), nil, edited, failing(a), 0, nil},
		{"the name has lost the other one", onlyBWorks(), nil, shop, moved, 0, nil},
	} {
		s := surveyed(t, c.found)
		s.Result(shop, c.between, start)
		if got := s.Result(c.run, c.next, start.Add(c.after)); !slices.Equal(got.Others, c.want) || c.next.Others != nil {
			t.Errorf("%s: %v, want %v; the run's own probe has %v", c.rule, got.Others, c.want, c.next.Others)
		}
	}
}

func TestPauses(t *testing.T) {
	t.Parallel()
	edited := shop
	edited.Args = []string{"-p", "8443"}
	for _, c := range []struct {
		rule          string
		found, worked *events.Probe
		run           events.Run
		pause         time.Duration
		counts        bool
	}{
		{"it keeps failing", onlyBWorks(), nil, shop, renewAfter, true},
		{"the survey had no result", nil, nil, shop, renewAfter, false},
		{"only the survey worked", &events.Probe{Address: b, Others: []events.Attempt{{Address: a}}}, nil, shop, renewAfter, false},
		{"it has worked at the good address", onlyBWorks(), &events.Probe{Address: b}, shop, renewAfter, true},
		{"it has worked at the bad address", onlyBWorks(), &events.Probe{Address: a}, shop, leastPause, false},
		{"it was changed", onlyBWorks(), nil, edited, leastPause, false},
	} {
		s, due := surveyed(t, c.found), start.Add(c.pause)
		if c.worked != nil {
			s.Result(shop, c.worked, start)
			s.Worked(shop.Check)
		}
		if s.Start(c.run, failing(a), due.Add(-1)) || !s.Start(c.run, failing(a), due) {
			t.Errorf("%s: the pause isn't %v", c.rule, c.pause)
		}
		if c.counts && s.Result(shop, failing(a), due).Others == nil {
			t.Errorf("%s: the last survey doesn't count while the next one runs", c.rule)
		}
		if s.Start(c.run, failing(a), due.Add(time.Hour)) {
			t.Errorf("%s: two surveys of a check run at once", c.rule)
		}
	}
}

func TestASurveyOfOneAddressIsNotRenewed(t *testing.T) {
	t.Parallel()
	s, later := surveyed(t, failing(a)), start
	another := shop
	another.Host = "another.example"
	for range 5 {
		later = later.Add(renewAfter)
		if s.Start(another, failing(a), later) { // That is when old surveys are forgotten.
			s.Done(another.Check, nil)
		}
		if s.Start(shop, failing(a), later) {
			t.Fatalf("it is renewed after %v", later.Sub(start))
		}
	}
	grown := failing(a)
	grown.Named = append(grown.Named, b.Next())
	if !s.Start(shop, grown, later) {
		t.Error("it isn't renewed for a new address")
	}
}

func TestAStormStartsFewSurveys(t *testing.T) {
	t.Parallel()
	const storm, step = time.Hour, 250 * time.Millisecond
	for _, hang := range []bool{false, true} {
		s, started, want := &State{}, 0, maxRunning
		for i := range int(storm / step) {
			run := shop
			run.Host = strconv.Itoa(i)
			if !s.Start(run, failing(a), start.Add(time.Duration(i)*step)) {
				continue
			}
			started++
			if !hang {
				s.Done(run.Check, onlyBWorks())
			}
		}
		if !hang {
			want += int(storm/startEvery) - 1
		}
		if started != want || len(s.surveys) > int(countsFor/startEvery)+maxRunning {
			t.Errorf("they hang: %v; %d started, want %d; %d are remembered", hang, started, want, len(s.surveys))
		}
	}
}
