package cover

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

var login = events.Check{Host: "db.test", Test: "login"}

func isWitness(parents string, def events.Definition) bool {
	def.Check = login
	c := events.Catalog{
		Checks: map[events.Check]events.Definition{login: def},
		Hosts:  map[string]events.HostFile{login.Host: {Address: "2001:db8::7", Parents: strings.Fields(parents)}},
	}
	return len(Witnesses(&c, login.Host, func(string) []events.Check { return []events.Check{login} })) > 0
}

func TestOnlyAWayHasWitnesses(t *testing.T) {
	for parents, want := range map[string]bool{"": false, "gw": true, "gw/ping": true, "gw/ssh": false, "gw/ssh sw": true} {
		if got := isWitness(parents, events.Definition{}); got != want {
			t.Errorf("parents %q: %v", parents, got)
		}
	}
}

func TestSlowCheckIsNoWitness(t *testing.T) {
	for interval, want := range map[time.Duration]bool{5 * time.Minute: true, 301 * time.Second: false} {
		if got := isWitness("gw", events.Definition{Interval: events.Millis(interval)}); got != want {
			t.Errorf("every %v: %v", interval, got)
		}
	}
}

func TestWitnessConnectsToItsHost(t *testing.T) {
	for command, want := range map[string]bool{
		"ssh":                                 true,
		"ssh 2001:db8::7":                     true,
		"ssh -p 22 DB.test":                   true,
		"http db.test -s welcome":             true,
		"own status --target=db.test:5432":    true,
		"own redis://ann@[2001:db8::7]:1/0":   true,
		"ssh other.test":                      false,
		"cert -H other.test --sni db.test":    false,
		"dns ns.test -l db.test":              false,
		"dns db.test -s ns.test":              false,
		"https db.test -I cdn.test":           false,
		"tcp db.test -p 23 --closed":          false,
		"own --bucket backups":                false,
		"domain":                              false,
		"dmonitor-beat":                       false,
		"dmonitor-secrets redis:password":     true,
		"dmonitor-restricted domain db.test":  false,
		"dmonitor-web --url=/ --host=db.test": true,

		"dmonitor-web --url=https://db.test:8443/?a=b":          true,
		"dmonitor-web --url=https://cdn.test/db.test":           false,
		"dmonitor-web --url=https://db.test --address=cdn.test": false,
		"dmonitor-web --url=https://cdn.test --address=db.test": true,
	} {
		words := strings.Fields(command)
		if got := isWitness("gw", events.Definition{Plugin: words[0], Args: words[1:]}); got != want {
			t.Errorf("%s: %v", command, got)
		}
	}
}

func TestFirstAnswer(t *testing.T) {
	at := func(minute int) time.Time { return hour(1).Add(time.Duration(minute) * time.Minute) }
	for name, c := range map[string]struct {
		notUp      []Down
		back, want time.Time
	}{
		"it never failed":          {want: at(10)},
		"it failed before":         {notUp: []Down{{at(-30), at(-20)}}, want: at(10)},
		"it is down":               {notUp: []Down{{From: at(1)}}},
		"it is back":               {notUp: []Down{{at(1), at(20)}}, want: at(30)},
		"it was back too briefly":  {notUp: []Down{{From: at(29)}, {at(1), at(20)}}},
		"it fails after answering": {notUp: []Down{{From: at(30)}, {at(1), at(20)}}, want: at(30)},
		"the parents were first":   {back: at(9)},
	} {
		got, found := FirstAnswer([]events.Check{login}, Down{at(0), c.back}, func(events.Check) []Down { return c.notUp })
		if !got.At.Equal(c.want) || found == c.want.IsZero() {
			t.Errorf("%s: %v, %v", name, got, found)
		}
	}
}

func TestJobOfAHostThatAnswersHasNoExcuse(t *testing.T) {
	router, ssh := events.Check{Host: "gw", Test: "ping"}, events.Check{Host: job.Host, Test: "ssh"}
	e := NewExcuses()
	e.Catalog(events.Catalog{
		Hosts:  map[string]events.HostFile{job.Host: {Parents: []string{"gw"}}},
		Checks: map[events.Check]events.Definition{router: {}, ssh: {}},
	}, hour(0))
	e.Outage(&events.Outage{Check: router, Event: events.Opened, Opened: hour(1)})
	e.Outage(&events.Outage{Check: ssh, Event: events.Closed, Opened: hour(1), Time: hour(5)})
	if got := excusedUntil(e); !got.Equal(hour(5).Add(AnswersAfter)) {
		t.Errorf("excused until %v", got)
	}
}

func TestAlertOfAPersonGetsNoTimeToResolve(t *testing.T) {
	c := events.Catalog{Alerts: map[events.Check]events.Reported{login: {Alert: events.Alert{Manual: true}}}}
	if got := WaitAfterRecovery(&c, login); got != 0 {
		t.Errorf("it waits %v", got)
	}
}
