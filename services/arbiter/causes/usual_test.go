package causes

import (
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestAddressesThatRotateAreNoMove(t *testing.T) {
	const pool = "192.0.2.1 192.0.2.2 192.0.2.5 "
	for rule, c := range map[string]struct {
		worked, fails string
		moved         bool
	}{
		"the next of the pool":         {pool, "192.0.2.63", false},
		"one outside the pool":         {pool, "192.0.2.64", true},
		"a pool in many networks":      {"198.51.100.1 " + pool, "203.0.113.1", false},
		"IPv6":                         {"2001:db8:1::1 2001:db8:2::1 2001:db8:3::1", "2001:db8:9::1", false},
		"one earlier move":             {"192.0.2.1", "192.0.2.2", true},
		"the rotation has stopped":     {pool + strings.Repeat("192.0.2.5 ", 160), "192.0.2.6", true},
		"an old move doesn't widen it": {"198.51.100.1 " + strings.Repeat("192.0.2.5 ", 210) + pool, "203.0.113.1", true},
	} {
		t.Run(rule, func(t *testing.T) {
			play(t, www, func(w *world) {
				for address := range strings.FieldsSeq(c.worked) {
					w.leadTo(netip.MustParseAddr(address))
					w.runs(web, "", nodes...)
				}
				w.leadTo(netip.MustParseAddr(c.fails))
				for _, fault := range []events.Fault{refused, events.FaultClosed, timeout} {
					w.runs(web, fault, nodes...)
					if text, _ := w.shown(web); strings.HasPrefix(text, "The name now leads") != c.moved {
						t.Errorf("%s: %q", fault, text)
					}
				}
			})
		})
	}
}

// Each character of a history is a minute's run of the ping check: x loses some pings, and a dot loses none.
func TestOnlyNewLossesOfPingsCount(t *testing.T) {
	for rule, c := range map[string]struct {
		history string
		badLine bool
	}{
		"they were always limited":         {"xxx", false},
		"the limit spares some runs":       {"x..x.........", false},
		"it is older than an hour":         {"." + strings.Repeat("x", 61), false},
		"nothing is known":                 {"", false},
		"the loss begins with the failure": {"...", true},
		"or some time before":              {"." + strings.Repeat("x", 55), true},
		"an earlier loss was over":         {"xx..........", true},
	} {
		t.Run(rule, func(t *testing.T) {
			play(t, www, func(w *world) {
				w.start(3)
				for _, run := range c.history {
					w.pings(run == 'x')
					w.wait(time.Minute)
				}
				for range 3 {
					w.pings(true)
					w.hangs()
				}
				if text, _ := w.shown(web); text == "" || strings.Contains(text, "packets are lost") != c.badLine {
					t.Errorf("got %q", text)
				}
			})
		})
	}
}

func (w *world) pings(lost bool) {
	w.alter = func(p *events.Probe) { p.Lost = lost }
	w.report(ping, "", nodes...)
}

func (w *world) hangs() {
	w.alter = func(p *events.Probe) {
		p.Failed = events.PhaseAnswer
		p.Answer = p.Connect
	}
	w.runs(web, timeout, nodes...)
}
