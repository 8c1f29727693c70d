package plan

import (
	"fmt"
	"reflect"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// event returns a committed event of a check.
func event(host, test string, e events.Event) *events.Outage {
	return &events.Outage{Host: host, Test: test, Event: e}
}

// TestSiblings: the host's other checks run at once on the nodes that may run them, and not again for a minute.
func TestSiblings(t *testing.T) {
	t.Parallel()
	p := planOf([]events.Definition{
		definition("web0", "ssh", time.Minute), definition("web1", "http", time.Minute), definition("web1", "ping", time.Second),
		definition("web1", "smtp", time.Hour, "oslo"), definition("web1", "ssh", time.Minute), definition("web10", "ssh", time.Minute),
	}, []string{"oslo", "paris"})
	var s Siblings
	for _, step := range []struct {
		name  string
		event *events.Outage
		after time.Duration
		want  []string
	}{
		{"an only check", event("web0", "ssh", events.Opened), 0, nil},
		{"the first outage", event("web1", "http", events.Opened), 0, []string{"smtp oslo", "ssh oslo", "ssh paris"}},
		{"the next outage of the host", event("web1", "ssh", events.Opened), 10 * time.Second, nil},
		{"a removed check", event("web1", "gone", events.Removed), 11 * time.Second, nil},
		{"the first recovery", event("web1", "ssh", events.Closed), 20 * time.Second, []string{"http oslo", "http paris", "smtp oslo"}},
		{"the next recovery", event("web1", "http", events.Closed), 21 * time.Second, nil},
		{"an outage much later", event("web1", "smtp", events.Opened), 2 * time.Minute, []string{"http oslo", "http paris", "ssh oslo", "ssh paris"}},
		{"an unknown host", event("web", "ssh", events.Opened), 2 * time.Minute, nil},
	} {
		now := epoch.Add(step.after)
		var got []string
		for _, j := range s.Jobs(p, step.event, now) {
			got = append(got, j.Test+" "+j.Node)
			if j.V = events.Version; j.Validate() != nil || now.Sub(j.Due) > time.Millisecond {
				t.Errorf("%s: %+v: %v", step.name, j, j.Validate())
			}
		}
		if fmt.Sprint(got) != fmt.Sprint(step.want) {
			t.Errorf("%s: %v, want %v", step.name, got, step.want)
		}
	}
}

// TestSiblingsOfADarkHost: with a second timeout, their outages would miss the mail about the whole host.
func TestSiblingsOfADarkHost(t *testing.T) {
	t.Parallel()
	dark := &events.Probe{Failed: events.PhaseConnect, Fault: events.FaultTimeout}
	for name, c := range map[string]struct {
		event     events.Event
		probe     *events.Probe
		set, want *int
	}{
		"it is dark":            {events.Opened, dark, nil, new(0)},
		"it refuses":            {events.Opened, &events.Probe{Failed: events.PhaseConnect, Fault: events.FaultRefused}, nil, nil},
		"one page hangs":        {events.Opened, &events.Probe{Failed: events.PhaseAnswer, Fault: events.FaultTimeout}, nil, nil},
		"it has recovered":      {events.Closed, dark, nil, nil},
		"the file sets retries": {events.Opened, dark, new(3), new(3)},
	} {
		ssh := definition("web", "ssh", time.Minute)
		ssh.Retries = c.set
		o := event("web", "http", c.event)
		blocked := events.NodeVote{Vote: events.Down, Probe: dark}
		o.Votes = []events.NodeVote{{Vote: events.Down, Probe: c.probe, Elapsed: events.Millis(10 * time.Second)}, blocked, {Vote: events.None}}
		jobs := new(Siblings).Jobs(planOf([]events.Definition{ssh}, []string{"oslo"}), o, epoch)
		if len(jobs) != 1 || !reflect.DeepEqual(jobs[0].Retries, c.want) {
			t.Errorf("%s: %+v", name, jobs)
		}
	}
}

// TestSiblingsOfMany: if a whole network fails, few checks run outside their interval.
func TestSiblingsOfMany(t *testing.T) {
	t.Parallel()
	var checks []events.Definition
	for i := range 1000 {
		for _, test := range []string{"http", "ping", "ssh"} {
			checks = append(checks, definition(fmt.Sprintf("h%d", i), test, time.Minute))
		}
	}
	p := planOf(checks, []string{"oslo"})
	var s Siblings
	for minute := range 3 {
		jobs := 0
		for i := range checks {
			now := epoch.Add(time.Duration(minute)*time.Minute + time.Duration(i)*time.Millisecond)
			jobs += len(s.Jobs(p, event(checks[i].Host, checks[i].Test, events.Opened), now))
		}
		if jobs != siblingsMost || len(s.last) > siblingsMost {
			t.Errorf("minute %d: %d extra jobs, %d hosts remembered; want %d jobs", minute, jobs, len(s.last), siblingsMost)
		}
	}
}
