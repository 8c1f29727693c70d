package cause_test

import (
	"net/netip"
	"slices"
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/cause"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// If the failing address is part of a secret, nobody can tell whether an address that was tried is another one.
func TestASecretAddressIsComparedWithNoOther(t *testing.T) {
	t.Parallel()
	e := cause.Evidence{Test: "https", Votes: both(events.PhaseAnswer, events.FaultWrong, address(netip.Addr{}))}
	e.Tried = []cause.Tried{{Node: "nyc", Time: at(5), Address: second}}
	if w := cause.Locate(e).Where; w == nil || w.Kind != events.WhereApplication {
		t.Errorf("got %+v", w)
	}
}

// TLS may fail in a way that no node can name. But if the nodes name different ways, there is no sentence.
func TestTLSFailsInAnUnknownWay(t *testing.T) {
	t.Parallel()
	differently := votes{run("fra", 0, handshake, events.FaultWrongName), run("nyc", 10, handshake, events.FaultNoTLS)}
	tell(t, []story{
		{name: "no node can tell", votes: both(handshake, ""), want: "tls: All nodes connect in 20 ms, but TLS fails."},
		{name: "they differ", votes: differently},
	})
}

// Only a CDN's definite answer is the same at each of its addresses. An address outside its pool that hangs comes first.
func TestANameThatRoamsMovesToASilentServer(t *testing.T) {
	t.Parallel()
	roaming := workedAt(host)
	roaming[0].Pool = netip.PrefixFrom(host, 29) // without the second address
	e := cause.Evidence{Test: "https", Votes: both(events.PhaseAnswer, events.FaultTimeout, movedTo(second)), Results: roaming}
	if w := cause.Locate(e).Where; w == nil || w.Kind != events.WhereName {
		t.Errorf("got %+v", w)
	}
}

// The record is corrected, and the old address is silent. Then the name no longer leads elsewhere. A node that doesn't know the name's
// addresses can't say that.
func TestANameThatIsBackRefutesItsMove(t *testing.T) {
	t.Parallel()
	for want, all := range map[bool]votes{true: timeouts(movedTo(host)), false: timeouts()} {
		found := cause.Locate(cause.Evidence{Test: "https", Votes: all, Results: workedAt(host)})
		if slices.Contains(found.Refuted, events.WhereName) != want {
			t.Errorf("refuted are %v; want the name among them: %t", found.Refuted, want)
		}
	}
}
