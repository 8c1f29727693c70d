package plan

import (
	"fmt"
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func checksOf(jobs []events.Job) string {
	var names []string
	for _, j := range jobs {
		names = append(names, j.Check.String())
	}
	return fmt.Sprint(slices.Compact(names))
}

// The hosts that were last reached at an address share the extra runs, if it takes no connections. No registry is asked.
func TestSiblingsOfADeadServer(t *testing.T) {
	t.Parallel()
	here, there := netip.MustParseAddr("192.0.2.7"), netip.MustParseAddr("192.0.2.8")
	stored := definition("b", "domain", 12*time.Hour)
	stored.Plugin, stored.Args = events.RestrictedPlugin, []string{"domain"}
	p := planOf([]events.Definition{
		definition("a", "domain", 12*time.Hour), definition("a", "https", time.Minute), stored, definition("b", "https", time.Minute),
		definition("moved", "https", time.Minute), definition("web1", "disk", time.Minute), definition("web1", "ping", time.Minute),
	}, []string{"oslo"})
	const all = "[b/https web1/disk web1/ping]"
	for name, c := range map[string]struct {
		probe events.Probe
		want  string
	}{
		"refused": {events.Probe{Address: here, Failed: events.PhaseConnect, Fault: events.FaultRefused}, all},
		"silent":  {events.Probe{Address: here, Failed: events.PhaseConnect, Fault: events.FaultTimeout}, all},
		"a 503":   {events.Probe{Address: here, Failed: events.PhaseAnswer, Status: 503}, "[]"},
	} {
		var s Siblings
		for host, test := range map[string]string{"a": "https", "b": "https", "moved": "https", "web1": "ping"} {
			s.Note(p, &events.Result{Host: host, Test: test, Probe: &events.Probe{Address: here}})
		}
		s.Note(p, &events.Result{Host: "moved", Test: "https", Probe: &events.Probe{Address: there}})
		for _, e := range []events.Event{events.Opened, events.Closed} {
			for i, host := range []string{"a", "b"} {
				o := event(host, "https", e)
				if e == events.Opened {
					o.Votes = []events.NodeVote{{Vote: events.Down, Probe: &c.probe}}
				}
				if got, want := checksOf(s.Jobs(p, o, epoch)), []string{c.want, "[]"}[i]; got != want {
					t.Errorf("%s, %s %s: %s, want %s", name, host, e, got, want)
				}
			}
		}
	}
}

// Ping recovers first, and the web server ten seconds later.
func TestServerThatBootsIsAskedAgain(t *testing.T) {
	t.Parallel()
	probe := &events.Probe{Address: netip.MustParseAddr("192.0.2.7"), Failed: events.PhaseConnect, Fault: events.FaultTimeout}
	p := planOf([]events.Definition{
		definition("a", "https", time.Minute), definition("b", "https", time.Minute), definition("c", "https", time.Minute),
		definition("web1", "ping", time.Minute), definition("web1", "ssh", time.Minute),
	}, []string{"oslo"})
	var s Siblings
	for _, d := range p.checks {
		s.Note(p, &events.Result{Check: d.Check, Probe: probe})
		s.Jobs(p, &events.Outage{Check: d.Check, Event: events.Opened, Votes: []events.NodeVote{{Vote: events.Down, Probe: probe}}}, epoch)
	}
	for _, step := range []struct {
		host, test string
		after      time.Duration
		want       string
	}{
		{"web1", "ping", 0, "[web1/ssh a/https b/https c/https]"},
		{"web1", "ssh", time.Second, "[]"},
		{"b", "https", 10 * time.Second, "[a/https c/https]"},
		{"a", "https", 11 * time.Second, "[]"},
	} {
		if got := checksOf(s.Jobs(p, event(step.host, step.test, events.Closed), epoch.Add(time.Hour+step.after))); got != step.want {
			t.Errorf("after %v: %s, want %s", step.after, got, step.want)
		}
	}
}

func TestRegistryIsNotAskedAgain(t *testing.T) {
	t.Parallel()
	before := []events.Definition{definition("a", "domain", 12*time.Hour), definition("b", "domain", 12*time.Hour), definition("c", "domain", 12*time.Hour)}
	var extent Extent
	groups := events.Groups{"acme": {"a": true, "b": true, "c": true}}
	for _, host := range []string{"a", "b"} {
		if jobs := extent.Jobs(planOf(before, []string{"oslo"}), groups, event(host, "domain", events.Opened), epoch); len(jobs) > 0 {
			t.Errorf("to measure the extent: %s", checksOf(jobs))
		}
	}
	after := slices.Clone(before)
	after[0].Recipients = []string{"ann@example.com"}
	after[1].Args = []string{"-d", "example.org"}
	if got := fmt.Sprint(Edited(before, after)); got != "[b/domain]" {
		t.Errorf("after an edit: %s", got)
	}
}

// A new leader runs only what has no stored result, one check at a time.
func TestFirstRunsGoByTheStoredResults(t *testing.T) {
	t.Parallel()
	p := planOf([]events.Definition{
		definition("a", "domain", 12*time.Hour), definition("b", "domain", 12*time.Hour), definition("c", "domain", 12*time.Hour),
	}, []string{"oslo", "paris"})
	var f First
	f.Note(p, &events.Result{Host: "a", Test: "domain", Node: "oslo"})
	f.Note(p, &events.Result{Host: "a", Test: "domain", Node: "paris"})
	f.Note(p, &events.Result{Host: "b", Test: "domain", Node: "oslo"})
	f.Note(p, &events.Result{Host: "removed", Test: "domain", Node: "oslo"})
	for _, want := range []string{"[b/domain] 1", "[c/domain] 2", "[] 0"} {
		jobs := f.Jobs(p, epoch)
		if got := fmt.Sprint(checksOf(jobs), " ", len(jobs)); got != want {
			t.Errorf("%s, want %s", got, want)
		}
	}
}
