//go:build cluster

package cluster

import (
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/demo/host"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// forStage is three nodes, and a shop whose check has `for`.
type forStage struct {
	*rig.Stage
	t    *testing.T
	bus  *bus.Bus // at the first node
	shop *host.Host
}

var forCheck = events.Check{Host: "shop.example.com", Test: "tcp"}

func newForStage(t *testing.T, wait time.Duration) *forStage {
	t.Helper()
	t.Parallel()
	s := &forStage{Stage: rig.NewStage(t, 3, interval), t: t}
	rig.WaitClients(t, s.Nodes)
	results := rig.Subscribe(t, s.Nodes[0].Addr+":4222", "dmonitor.results.>")
	s.WaitResults(t, results, 3)
	s.bus = member(t, s.Nodes[0])
	var err error
	if s.shop, err = host.New(host.Options{HTTPListen: "127.0.0.1:0"}); err != nil {
		t.Fatal(err)
	}
	rig.Background(t, s.shop.Run)
	_, port, err := net.SplitHostPort(s.shop.HTTPAddr())
	if err != nil {
		t.Fatal(err)
	}
	def := events.Definition{
		Check: forCheck, Plugin: "tcp", Args: []string{"-H", "127.0.0.1", "-p", port}, Timeout: events.Millis(time.Second),
		Interval: events.Millis(time.Second), Agree: 2, For: events.Millis(wait), Edited: time.Now(),
	}
	if err := s.bus.PutContribution(t.Context(), events.Contribution{Node: "desk", Time: time.Now(), Checks: []events.Definition{def}}); err != nil {
		t.Fatal(err)
	}
	rig.Until(t, "all nodes check the shop", func() bool {
		seen := map[string]bool{}
		for _, e := range results.Events() {
			if strings.HasSuffix(e.Subject, ".tcp."+forCheck.Host) {
				seen[e.Subject] = true
			}
		}
		return len(seen) == 3
	})
	return s
}

// fail takes the shop down, and returns when its outage waits.
func (s *forStage) fail() {
	s.t.Helper()
	s.shop.Down()
	rig.Until(s.t, "the outage waits", withheld(s.t, s.bus, forCheck, events.Opened, events.ByFor))
}

func (s *forStage) repair() {
	s.t.Helper()
	if err := s.shop.Up(); err != nil {
		s.t.Fatal(err)
	}
}

// subjects returns the first word of each mail about the shop. Others are about nodes that are gone.
func (s *forStage) subjects() (all []string) {
	for _, m := range s.Inbox.Mails() {
		if word, _, found := strings.Cut(m.Subject, " tcp on "+forCheck.Host); found {
			all = append(all, word)
		}
	}
	return all
}

// mailed waits for so many mails about the shop, and fails unless they are these.
func (s *forStage) mailed(want ...string) {
	s.t.Helper()
	rig.Until(s.t, "mails: "+strings.Join(want, ", "), func() bool { return len(s.subjects()) >= len(want) })
	if got := s.subjects(); !slices.Equal(got, want) {
		s.t.Fatalf("mails: %q, want %q", got, want)
	}
}

func (s *forStage) says(want string, args ...string) {
	s.t.Helper()
	rig.Until(s.t, args[0]+" says: "+want, func() bool {
		out, _ := s.Nodes[0].Run(args...)
		return strings.Contains(out, want)
	})
}

func (s *forStage) lastEvent() events.Outage {
	last, _ := s.bus.LastOutages(s.t.Context()) // The caller asks again.
	return last[forCheck].Outage
}

func TestForShortOutageNotifiesNobody(t *testing.T) {
	s := newForStage(t, 10*time.Minute)
	s.fail()
	s.says("waits until", "status")
	s.says(`"waits"`, "status", "--json")
	s.says("it waits until", "why", forCheck.String())
	opened := s.lastEvent().Opened
	s.repair()
	rig.Until(t, "it was too short", withheld(t, s.bus, forCheck, events.Closed, events.ByFor))
	s.says("it was too short", "why", forCheck.String(), "--at", opened.Add(time.Second).Format(time.RFC3339))
	s.mailed()
}

func TestForLongOutageNotifiesOnceAlthoughANodeDies(t *testing.T) {
	const wait = 20 * time.Second
	s := newForStage(t, wait)
	failed := time.Now()
	s.fail()
	s.Nodes[2].Kill()
	s.mailed("DOWN")
	if took := time.Since(failed); took < wait {
		t.Errorf("people were notified after %v", took)
	}
	s.repair()
	s.mailed("DOWN", "UP")
}

// Each outage is shorter than `for`, and so is each break.
func TestForCheckThatIsMostlyDownNotifies(t *testing.T) {
	const wait = 20 * time.Second
	s := newForStage(t, wait)
	for outages := 0; len(s.subjects()) == 0; outages++ {
		if outages == 6 {
			t.Fatal("nobody is notified")
		}
		s.shop.Down()
		rig.Until(t, "the outage has lasted for a while", func() bool {
			o := s.lastEvent()
			return o.Event == events.Opened && time.Since(o.Opened) > wait*2/5
		})
		s.repair()
		rig.Until(t, "the outage is over", func() bool { return s.lastEvent().Event == events.Closed })
	}
	s.mailed("DOWN", "UP")
}

func TestForIsIgnoredWhenTheMajorityIsLost(t *testing.T) {
	s := newForStage(t, time.Hour)
	s.fail()
	s.Nodes[1].Kill()
	s.Nodes[2].Kill()
	killed := time.Now()
	rig.Until(t, "the mailer has waited for the majority", func() bool { return time.Since(killed) > events.UncommittedAfter })
	s.mailed("DOWN")
	s.says("nothing can be committed (a disk fails, or too few nodes are up), so it doesn't wait", "why", forCheck.String())
	s.says("at once", "whom", forCheck.String())
	for _, args := range [][]string{{"status"}, {"whom", forCheck.String()}} {
		out, _ := s.Nodes[0].Run(args...)
		if strings.Contains(out, "waits until") || strings.Contains(out, "not before") {
			t.Errorf("%s says that it waits:\n%s", args[0], out)
		}
	}
	s.Nodes[1].Start()
	s.Nodes[2].Start()
	rig.Until(t, "the delivery is recorded", func() bool {
		found := false
		err := s.bus.Deliveries(t.Context(), time.Time{}, func(d events.Delivery) error {
			found = found || d.Check == forCheck
			return nil
		})
		return err == nil && found
	})
	s.repair()
	s.mailed("DOWN", "UP")
}
