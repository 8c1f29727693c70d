package board_test

import (
	"net/netip"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The web page agrees with the arbiter: a private host is OK although an outsider hears nothing, and blind while the insider is away.
func TestOutsidersRaiseNoSuspicion(t *testing.T) {
	t.Parallel()
	b := known(ssh)
	b.Presence(board.LastPresence{Node: "home", Site: "home", Plugins: []string{"ssh"}, Time: noon})
	silence := &events.Probe{Address: netip.MustParseAddr("192.168.7.20"), Failed: events.PhaseConnect, Fault: events.FaultTimeout}
	for _, node := range []string{"fra", "nyc"} {
		b.Result(&events.Result{Node: node, Check: ssh, Status: events.Timeout, Output: "no answer", Probe: silence}, noon)
	}
	if got := b.Detail(ssh, noon).State; got != board.Suspected {
		t.Errorf("while nobody has reached the host: %s", got)
	}
	saw(b, ssh, "home", events.OK, noon)
	if got := b.Detail(ssh, noon).State; got != board.OK {
		t.Errorf("when home has reached it: %s", got)
	}
	if got := b.Detail(ssh, noon).NoSay; got != "fra and nyc have never reached this private host" {
		t.Errorf("its page says %q", got)
	}
	if got := b.List(board.Search{}, noon).Sections[0].Lines[0].Output(); got != "said ok" {
		t.Errorf("its row says %q", got)
	}
	b.Presence(board.LastPresence{Node: "home", Site: "home", Leaving: true, Time: noon})
	const want = ": fra and nyc have never reached this private host; home is down; DOWN for fra, nyc: no answer"
	if blind := b.BlindChecks(noon); len(blind) != 1 || blind[0].Because()+blind[0].Fails() != want {
		t.Errorf("while home is away: %+v", blind)
	}
	b.Outage(&events.Outage{Event: events.Opened, Outage: "o", Check: ssh, Time: noon, Opened: noon})
	if row, page := b.List(board.Search{}, noon).Sections[0].Lines[0], b.Detail(ssh, noon); row.Output() != "no answer" || len(page.Outsiders) > 0 {
		t.Errorf("during an outage, its row says %q, and its page leaves out %q", row.Output(), page.Outsiders)
	}
}

// A check whose node may decide alone isn't blind without its prober. Another one is, and shows its DOWN vote.
func TestProberIsAway(t *testing.T) {
	t.Parallel()
	c := catalog(ssh, http)
	def := c.Checks[ssh]
	def.Fallback = []string{"fra"}
	c.Checks[ssh] = def
	b := known()
	b.Catalog(c)
	b.Presence(board.LastPresence{Node: "nyc", Site: "nyc", Time: noon.Add(-time.Minute)})
	saw(b, ssh, "fra", events.OK, noon)
	saw(b, http, "fra", events.Fail, noon)
	blind := b.BlindChecks(noon)
	if len(blind) != 1 || blind[0].Check != http || blind[0].Fails() != "; DOWN for fra: said fail" {
		t.Errorf("blind: %+v", blind)
	}

	saw(b, ssh, "nyc", events.OK, noon.Add(-time.Minute))
	saw(b, ssh, "fra", events.Fail, noon.Add(time.Second))
	if !b.Remember([]events.Memory{{Check: ssh, Disputed: true}}) {
		t.Error("the dispute is no news")
	}
	if blind := b.BlindChecks(noon.Add(time.Second)); len(blind) != 2 {
		t.Errorf("with a host that lets only the prober in: %+v", blind)
	}
}

// A rented node doesn't "fail most of its checks" because they are of private hosts.
func TestOutsiderIsNoOutlier(t *testing.T) {
	t.Parallel()
	var checks []events.Check
	for _, host := range []string{"a", "b", "c", "d"} {
		checks = append(checks, events.Check{Host: host, Test: "ssh"})
	}
	for address, want := range map[string]int{"192.168.7.20": 0, "192.0.2.1": 1} {
		b := known(checks...)
		silence := &events.Probe{Address: netip.MustParseAddr(address), Failed: events.PhaseConnect, Fault: events.FaultTimeout}
		for _, c := range checks {
			saw(b, c, "fra", events.OK, noon)
			b.Result(&events.Result{Node: "nyc", Check: c, Status: events.Timeout, Probe: silence}, noon)
		}
		if got := b.Outliers(new(b.Overview(noon))); len(got) != want {
			t.Errorf("at %s: %+v", address, got)
		}
	}
}
