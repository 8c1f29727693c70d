package events_test

import (
	"bytes"
	"net/netip"
	"reflect"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func (g gen) response() events.Millis {
	return pick(g, []events.Millis{0, 0, 1, -1e6, 1 << 62, g.between(0, time.Hour), g.between(0, time.Second)})
}

func (g gen) ip() netip.Addr {
	a, _ := netip.ParseAddr(pick(g, []string{"", "192.0.2.7", "2001:db8::1", "::ffff:192.0.2.7", "fe80::1%\"\n"}))
	return a
}

func (g gen) probe() *events.Probe {
	if g.IntN(5) == 0 {
		return nil
	}
	word := func() string {
		return pick(g, []string{"", "", "", "tls", "wrong_name", "later", "icmp", "udp", g.text(40)})
	}
	attempt := func() events.Attempt {
		return events.Attempt{Address: g.ip(), Failed: events.Phase(word()), Fault: events.Fault(word())}
	}
	return &events.Probe{
		Name: g.response(), Connect: g.response(), TLS: g.response(), Answer: g.response(), Address: g.ip(), Port: pick(g, []uint16{0, 443, 65535}),
		Transport: events.Transport(word()), Failed: events.Phase(word()), Fault: events.Fault(word()),
		Expired: pick(g, []time.Time{{}, g.time(), time.Unix(1<<40, 0)}), Elsewhere: g.IntN(2) == 0, Others: some(g, pick(g, []int{1, 30}), attempt),
		Place: pick(g, []uint8{0, 2, 255}), Root: g.IntN(2) == 0, Status: pick(g, []uint16{0, 502, 65535}), Lost: g.IntN(2) == 0,
		Named: some(g, pick(g, []int{1, 2, 30}), g.ip), Host: word(),
	}
}

func withProbe(t *testing.T, probe string) (subject string, data []byte) {
	t.Helper()
	r := sampleResult()
	r.Response, r.Probe = 0, nil
	data, err := events.Encode(r)
	if err != nil {
		t.Fatal(err)
	}
	return r.Subject(), append(bytes.TrimSuffix(data, []byte("}")), `,"response_ms":1.5,"probe":`+probe+"}"...)
}

func TestEvidenceMakesNoResultInvalid(t *testing.T) {
	for probe, want := range map[string]events.Probe{
		`{"failed":"quic","fault":"new_one","later":[1]}`:  {Failed: "quic", Fault: "new_one"},
		`{"tls_ms":-1,"address":"fe80::1%<b>","port":443}`: {Port: 443},
		`{"port":443,"others":[{"failed":"connect"}]}`:     {Port: 443},
		`{"port":443,"named":["::1","fe80::1%a"]}`:         {Port: 443},
		`{"port":443,"host":"a <b> c"}`:                    {Port: 443},
		`{"host":"www.example.com"}`:                       {Host: "www.example.com"},
		`{"place":256}`:                                    {},
		`{"port":443,"failed":"<b>"}`:                      {},
		`{"address":"www.example.com"}`:                    {},
		`{"port":70000}`:                                   {},
		`"text"`:                                           {},
	} {
		got, err := events.Decode[events.Result](withProbe(t, probe))
		if err != nil || got.Probe == nil || !reflect.DeepEqual(*got.Probe, want) {
			t.Errorf("%s: %+v, %v; want %+v", probe, got.Probe, err, want)
		}
	}
}
