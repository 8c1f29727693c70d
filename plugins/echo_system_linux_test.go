//go:build system

package plugins

import (
	"net"
	"net/netip"
	"strings"
	"testing"
	"time"

	"golang.org/x/net/icmp"
	"golang.org/x/net/ipv4"
	"golang.org/x/net/ipv6"
)

// While a ping doesn't get to read, the packets of other pings don't fill its raw socket. Its reply and a router's errors still arrive.
func TestRawSocketGetsOnlyItsOwnPackets(t *testing.T) {
	t.Parallel()
	if !isolated(t, "") { // A new namespace allows no unprivileged pings.
		return
	}
	for _, address := range []string{"127.0.0.1", "::1"} {
		t.Run(address, func(t *testing.T) {
			e := newEcho(netip.MustParseAddr(address), 1)
			other := newEcho(e.to, 1)
			e.id = 0x1234
			other.id = 0x1235
			conn, raw, err := e.listen()
			if err != nil || !raw {
				t.Fatalf("no raw socket: %v", err)
			}
			defer conn.Close()
			clear(e.token) // The filter takes a request for an error, and must not find the id in it by chance.
			clear(other.token)
			for range 1000 {
				if err := other.send(conn, raw); err != nil {
					t.Fatal(err)
				}
				sendErrorsAbout(t, conn, other)
			}
			if err := e.send(conn, raw); err != nil {
				t.Fatal(err)
			}
			sendErrorsAbout(t, conn, e)
			var said string
			for range 3 {
				e.receive(conn, raw, time.Now().Add(5*time.Second))
				said += e.routerError + "\n"
			}
			if len(e.rtts) != 1 || !strings.Contains(said, "unreachable") || !strings.Contains(said, "too many hops") {
				t.Errorf("the first three packets had %d replies, and the errors %q", len(e.rtts), said)
			}
		})
	}
}

// sendErrorsAbout sends both errors that a router may have for the first request of a ping.
func sendErrorsAbout(t *testing.T, conn *icmp.PacketConn, e *echo) {
	t.Helper()
	header := []byte{0: 0x45, 15: 0} // up to the destination
	var unreachable, exceeded icmp.Type = ipv4.ICMPTypeDestinationUnreachable, ipv4.ICMPTypeTimeExceeded
	if e.to.Is6() {
		header = []byte{0: 0x60, 23: 0}
		unreachable = ipv6.ICMPTypeDestinationUnreachable
		exceeded = ipv6.ICMPTypeTimeExceeded
	}
	quoted := append(append(header, e.to.AsSlice()...), 0, 0, 0, 0, byte(e.id>>8), byte(e.id), 0, 0)
	for _, m := range []icmp.Message{
		{Type: unreachable, Code: 3, Body: &icmp.DstUnreach{Data: quoted}},
		{Type: exceeded, Body: &icmp.TimeExceeded{Data: quoted}},
	} {
		packet, err := m.Marshal(nil)
		if err == nil {
			_, err = conn.WriteTo(packet, &net.IPAddr{IP: e.to.AsSlice()})
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}
