package events_test

import (
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func sampleTrace() *events.Trace {
	hop := func(address string, took time.Duration) events.Hop {
		return events.Hop{Address: netip.MustParseAddr(address), Took: events.Millis(took)}
	}
	return &events.Trace{
		Node: "tokyo-1", Check: ssh, Time: noon, Address: netip.MustParseAddr("192.0.2.7"), Port: 22,
		Hops: []events.Hop{hop("203.0.113.1", ms), {}, hop("198.51.100.1", 12*ms)}, End: events.TraceSilent, Echo: events.EchoSilent,
		Usual: &events.Usual{Time: at(-time.Hour), Hops: []events.Hop{hop("203.0.113.1", 0), {}, hop("198.51.100.1", 0), hop("192.0.2.1", 0)}},
	}
}

// A remote prober can't put text, or a long list, into what people read.
func TestTracesThatAreRefused(t *testing.T) {
	t.Parallel()
	m := sampleTrace()
	data, err := events.Encode(m)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ old, replacement, want string }{
		{`"192.0.2.7"`, `""`, "want an IP address"},
		{`"192.0.2.7"`, `"fe80::1%call us"`, "without a zone"},
		{`"203.0.113.1"`, `"fe80::1%call us"`, "hop 1"},
		{`"192.0.2.1"`, `"fe80::1%call us"`, "hop 4"},
		{`"hops":[`, `"hops":[` + strings.Repeat("{},", events.MaxHops), "at most 30"},
		{`"took_ms":12`, `"took_ms":-12`, "hop 3"},
		{`"end":"silent"`, `"end":"call us"`, "end"},
		{`"echo":"silent"`, `"echo":"call us"`, "echo"},
		{`"port":22`, `"transport":"call us"`, "transport"},
		{`"tokyo-1"`, `"osaka-1"`, "wrong subject"},
	} {
		_, err := events.Decode[events.Trace](m.Subject(), []byte(strings.Replace(string(data), c.old, c.replacement, 1)))
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("with %s: %v, want an error with %q", c.replacement, err, c.want)
		}
	}
}
