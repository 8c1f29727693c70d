package round_test

import (
	"net/netip"
	"reflect"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
)

const us = events.Millis(time.Microsecond)

var probedCheck = events.Check{Host: "www.example.com", Test: "https"}

// probedState returns the state of an arbiter with the nodes a and b. It has probedCheck, and some checks that are sorted after it.
func probedState(more ...events.Check) *round.State {
	s := round.New("a")
	var checks []events.Definition
	for _, c := range append([]events.Check{probedCheck}, more...) {
		run := events.Run{Check: c, Plugin: "check_http", Timeout: events.Millis(10 * time.Second)}
		checks = append(checks, events.Definition{Run: run, Interval: events.Millis(time.Minute), Agree: 2})
	}
	round.Apply(s, round.CatalogChanged{Checks: checks}, start)
	for _, n := range []string{"a", "b"} {
		round.Apply(s, round.NodePresent{Presence: &events.Presence{Node: n, Site: n, Plugins: []string{"check_http"}}}, start)
	}
	return s
}

func probed(id, node string, status events.Status, p *events.Probe) round.Arrived {
	return round.Arrived{Result: &events.Result{
		ID: id, Node: node, Site: node, Check: probedCheck, Status: status, Elapsed: 819, Response: 10125 * us, Probe: p,
	}}
}

func TestLatestResultsKeepWhatWasMeasured(t *testing.T) {
	address := netip.MustParseAddr("2001:db8::7")
	s := probedState()
	for i, p := range []*events.Probe{
		{Name: 100 * us, Connect: 20123 * us, TLS: 31007 * us, Answer: 59999999 * us, Address: address, Port: 443},
		nil,
		{Connect: 3 * us, Address: address, Transport: events.TransportICMP},
		{Connect: 3 * us, Address: address, Transport: "sctp"},
		{Connect: 3 * us, Address: address, Elsewhere: true},
		{Connect: 3 * us, Address: address, Others: []events.Attempt{{Address: address.Next(), Failed: events.PhaseConnect}}},
	} {
		round.Apply(s, probed(string(rune('a'+i)), "a", events.OK, p), start.Add(time.Duration(i)*time.Second))
		v, _ := viewOf(s, probedCheck)
		if got := v.Words[0]; !reflect.DeepEqual(got.Probe, p) || got.Response != 10125*us {
			t.Errorf("got %+v after %v ms, want %+v", got.Probe, got.Response, p)
		}
	}
}

func TestRoundsKeepWhatWasMeasured(t *testing.T) {
	for fault, traced := range map[events.Fault]bool{events.FaultTimeout: true, events.FaultRefused: false} {
		p := &events.Probe{Address: netip.MustParseAddr("192.0.2.7"), Port: 443, Failed: events.PhaseConnect, Fault: fault}
		s := probedState()
		if ask := round.Apply(s, probed("1", "a", events.Fail, p), start)[0]; ask.Confirmation.Trace != traced {
			t.Errorf("%s: the nodes are asked for traces: %v", fault, ask.Confirmation.Trace)
		}
		o := round.Apply(s, probed("2", "b", events.Fail, p), start)[0].Outage
		stored := round.Apply(s, round.Committed{Outage: o, Seq: 1}, start)[0].Ended.Round()
		again, err := round.Replay(stored, 0)
		if err != nil {
			t.Fatal(err)
		}
		for _, v := range append(again.Outage.Votes, o.Votes...) {
			if !reflect.DeepEqual(v.Probe, p) || v.Response != 10125*us {
				t.Errorf("%s: vote %+v", fault, v)
			}
		}
	}
}
