package plugins

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/plugins/frames"
)

// walkThrough traces a path on which each answer takes 10 ms. The path has one letter for each hop limit, and its last letter stands for
// all higher ones: r is a router, * is silence, H is the host, and F is the filter of the router before it. L is a loop of the routers 2 and 3.
func walkThrough(w *walk, path string) (result string, atHost int, took time.Duration) {
	began := time.Date(2026, 3, 14, 12, 0, 0, 0, time.UTC)
	for now := began; ; {
		limit, wait := w.next(now)
		if limit == 0 && wait == 0 {
			end, hops := w.path()
			for _, h := range hops {
				end += " " + strings.NewReplacer("10.0.0.", "", "invalid IP", "*").Replace(h.from.String())
			}
			return end, atHost, now.Sub(began)
		}
		if now = now.Add(wait); limit == 0 {
			continue
		}
		a := hopAnswer{kind: passedOn, from: netip.AddrFrom4([4]byte{10, 0, 0, byte(limit)})}
		switch path[min(limit, len(path))-1] {
		case '*':
			continue
		case 'H':
			a, atHost = hopAnswer{kind: endConnected}, atHost+1
		case 'L':
			a.from = netip.AddrFrom4([4]byte{10, 0, 0, byte(2 + limit%2)})
		case 'F':
			a = hopAnswer{kind: endProhibited, from: a.from.Prev()}
		}
		now = now.Add(10 * time.Millisecond)
		w.record(limit, a, now)
	}
}

func TestWalk(t *testing.T) {
	t.Parallel()
	loop := "silent"
	for n := range maxHops {
		loop += fmt.Sprint(" ", n+1)
	}
	for _, c := range []struct {
		path     string
		expected int
		want     string
		took     int // ms
	}{
		{"H", 0, "connected", 10},
		{"rrrH", 3, "connected 1 2 3", 40},
		{"r*r*H", 4, "connected 1 * 3 *", 1570},
		{"r************H", 0, "connected 1 * * * * * * * *", 1860},
		{"rr*", 2, "silent 1 2", 1570},
		{"rr*", 3, "silent 1 2", 3320},
		{"*", 0, "silent", 1900},
		{"rrF", 0, "prohibited 1 2", 30},
		{"r", 0, loop, 310},
		{"rL", 3, "silent 1 2 3 2 3 2", 70},
	} {
		got, atHost, took := walkThrough(&walk{step: leastStep, expected: c.expected}, c.path)
		if got != c.want || atHost > 1 || took.Milliseconds() != int64(c.took) {
			t.Errorf("%s: %q after %v and %d packets at the host, want %q after %d ms", c.path, got, took, atHost, c.want, c.took)
		}
	}
}

// The last router reports each packet for a host that is off, and may send only one report a second.
func TestFewPacketsGoBeyondTheUsualPath(t *testing.T) {
	t.Parallel()
	w := &walk{step: leastStep, expected: 2}
	walkThrough(w, "rr*")
	if beyond := slices.DeleteFunc(w.sent[3:], time.Time.IsZero); len(beyond) != 2 {
		t.Errorf("%d packets, want one for the next router and the last one", len(beyond))
	}
	if got, _, _ := walkThrough(&walk{step: leastStep, expected: 2}, "rr*rH"); got != "connected 1 2 * 4" {
		t.Errorf("a path that has become longer: %q", got)
	}
}

// Validate sends nothing.
func TestWhereTheTracerMayNotGo(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ call, want string }{
		{frames.Trace + " 127.0.0.1", "another machine"},
		{frames.Trace + " ::ffff:127.0.0.1", "another machine"},
		{frames.Trace + " 0.0.0.0", "another machine"},
		{frames.Trace + " fe80::1", "another machine"},
		{frames.Trace + " www.example.com", "another machine"},
		{restrictedName + " " + frames.Trace + " 64:ff9b::7f00:1", "loopback address"},
		{restrictedName + " --deny-network=192.0.2.0/24 " + frames.Trace + " 192.0.2.7", "denies"},
		{restrictedName + " " + frames.Trace + " 192.0.2.7 --port=22 --expect=3 --wait=50ms", "<nil>"},
	} {
		words := strings.Fields(c.call)
		if err := Validate(words[0], "", words[1:]); !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%s: %v, want %s", c.call, err, c.want)
		}
	}
}

func FuzzICMPError(f *testing.F) {
	host, self := netip.MustParseAddr("192.0.2.7"), netip.MustParseAddr("192.0.2.1")
	f.Add([]byte{4: 2, 5: 11, 20: 192, 21: 0, 22: 2, 23: 7})
	f.Add([]byte{4: 3, 5: 1, 6: 1, 39: 1})
	f.Fuzz(func(t *testing.T, data []byte) {
		if a := readICMPError(data, host, self); a.from == host || a.kind == endConnected || a.kind == "" && a.from.IsValid() {
			t.Errorf("%+v", a)
		}
	})
}
