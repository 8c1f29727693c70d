package causes

import (
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
)

// leadTo makes an address the name's only one.
func (w *world) leadTo(a netip.Addr) {
	w.alter = func(p *events.Probe) {
		p.Address = a
		if p.Failed != "" {
			p.Named = []netip.Addr{a}
		}
	}
}

func TestOtherAddressesAreTriedOnce(t *testing.T) {
	play(t, www, func(w *world) {
		var others []events.Attempt
		w.alter = func(p *events.Probe) { p.Named, p.Others = []netip.Addr{host, host.Next()}, others }
		w.runs(web, refused, nodes...)
		w.want(closed+" The check fails at 192.0.2.7, one of the name's addresses.", 0)
		others = []events.Attempt{{Address: host.Next()}}
		w.report(web, refused, "fra")
		others = nil
		w.report(web, refused, "fra") // before the arbiters look
		for _, restart := range []bool{false, true, false} {
			if restart {
				w.start(3)
			}
			w.runs(web, refused, nodes...)
			w.want("192.0.2.7 fails; 192.0.2.8 answered when it was last tried, which may be minutes ago.", 0)
		}
	})
}

func TestTheNameMovesDuringAnOutage(t *testing.T) {
	play(t, www, func(w *world) {
		w.leadTo(host)
		w.runs(web, refused, nodes...)
		w.wait(time.Hour)
		w.report(web, refused, nodes...)
		want := "The name now leads to 192.0.2.8; until " + time.Now().UTC().Format("2006-01-02 15:04") + " UTC it led to 192.0.2.7. " + closed
		w.leadTo(host.Next())
		w.runs(web, refused, nodes...)
		w.want(want, 0)
		w.start(3)
		w.runs(web, refused, nodes...)
		w.want(want, 0)
		w.leadTo(host)
		w.runs(web, refused, nodes...)
		w.want(closed, 0)
	})
}

func TestANewAddressIsNoNews(t *testing.T) {
	next := host.Next()
	for rule, c := range map[string]struct {
		before func(*world)
		fault  events.Fault
		want   string
	}{
		"once the check has worked there": {func(w *world) {
			w.leadTo(next)
			w.runs(web, "", nodes...)
		}, refused, closed},
		"if the address changes all the time, and an answer comes": {func(w *world) {
			for _, a := range []netip.Addr{host.Prev(), host} {
				w.leadTo(a)
				w.runs(web, "", nodes...)
			}
		}, events.FaultWrong, "All nodes get an answer, but not the expected one. The check fails at 192.0.2.8; it last worked at 192.0.2.7."},
		"if the check asks for another name": {func(w *world) {
			w.defs = slices.Clone(w.defs)
			w.defs[0].Args = []string{"shop.example.com"}
			w.apply(round.CatalogChanged{Checks: w.defs})
		}, refused, closed},
	} {
		t.Run(rule, func(t *testing.T) {
			play(t, www, func(w *world) {
				c.before(w)
				w.leadTo(next)
				w.runs(web, c.fault, nodes...)
				w.want(c.want, 0)
			})
		})
	}
}

func TestNotEveryRunOnABadLineLosesPackets(t *testing.T) {
	play(t, www, func(w *world) {
		for _, lost := range []bool{true, false, false} {
			w.alter = func(p *events.Probe) { p.Failed, p.Answer, p.Lost = events.PhaseAnswer, p.Connect, lost }
			w.runs(web, timeout, nodes...)
			w.want("All nodes get through, but packets are lost, and the check times out.", 0)
		}
	})
}

// The cable is cut at second 0, just after a ping was answered. That result is late.
func TestALateAnswerIsNoneDuringTheFailure(t *testing.T) {
	for rule, c := range map[string]struct{ ping, failure time.Duration }{
		"it arrives before the first failure": {ping: 8 * time.Second, failure: 10 * time.Second},
		"or just after a quick one":           {ping: time.Second, failure: time.Second / 10},
	} {
		t.Run(rule, func(t *testing.T) {
			play(t, www, func(w *world) {
				pings := func() { w.report(ping, "", "fra") }
				fails := func() {
					w.alter = func(p *events.Probe) { p.Connect = events.Millis(c.failure) }
					w.report(web, timeout, "fra")
					w.alter = nil
				}
				first, second := pings, fails
				if c.failure < c.ping {
					first, second = fails, pings
				}
				first()
				w.wait((c.failure - c.ping).Abs())
				second()
				w.runs(web, timeout, "nyc", "tokyo")
				w.want("", 0)
			})
		})
	}
}

func TestARecoveryInStagesLeavesTheSentence(t *testing.T) {
	play(t, www, func(w *world) {
		w.hostFails()
		w.wait(time.Hour)
		w.runs(web, refused, nodes...)
		w.want(closed, 0)
		w.runs(web, events.FaultWrong, nodes...)
		w.runs(web, "", nodes...)
		w.want(hostGone, 3)
		w.wantEmptyBooks()
	})
}
