package proof

import (
	"net/netip"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// reply returns a try that port 443 of an address has answered after some milliseconds.
func reply(c events.Check, address string, ms int) Try {
	probe := events.Probe{Address: netip.MustParseAddr(address), Port: 443, Connect: events.Millis(time.Duration(ms) * time.Millisecond)}
	return Try{Check: c, Vote: events.Up, Probe: &probe, Interval: time.Minute, Ended: at(0)}
}

func TestWhichChecksAreOutside(t *testing.T) {
	t.Parallel()
	db := events.Check{Host: "db", Test: "tcp"}
	for rule, c := range map[string]struct {
		addresses string // of its tries
		parents   []events.Check
		want      bool
	}{
		"a new check is inside":            {"", nil, false},
		"a public address is outside":      {"192.0.2.1", nil, true},
		"a private one isn't":              {"10.0.0.1", nil, false},
		"nor is the node itself":           {"127.0.0.1", nil, false},
		"nor is its own public network":    {"2001:db8:1::7", nil, false},
		"the last address counts":          {"192.0.2.1 10.0.0.1", nil, false},
		"all its parents are outside":      {"10.0.0.1", []events.Check{www}, true},
		"one parent inside is another way": {"10.0.0.1", []events.Check{www, nas}, false},
	} {
		parents := map[string][]events.Check{db.Host: c.parents}
		s := New(Memory{Public: []events.Check{www}}, func(host string) []events.Check { return parents[host] }, at(0))
		s.SetOwn([]netip.Prefix{netip.MustParsePrefix("2001:db8:1::/64")})
		for address := range strings.FieldsSeq(c.addresses) {
			s.Learn(reply(db, address, 20))
		}
		if got := s.IsOutside(db); got != c.want {
			t.Errorf("%s: outside is %t", rule, got)
		}
	}
}

func TestTheHostOfAnOwnPluginIsLookedUpOnceAndAfterAFailure(t *testing.T) {
	t.Parallel()
	s := after(worked(0))
	for _, step := range []struct {
		name, address string
		vote          events.Vote
		want          string
	}{
		{"the first try", "", events.Up, "nas"},
		{"another success", "", events.Up, ""},
		{"a failure", "", events.Down, "nas"},
		{"an address needs no lookup", "192.0.2.1:22", events.Down, ""},
	} {
		s.Learn(Try{Check: nas, Address: step.address, Vote: step.vote})
		if got := s.TakeNames(1)[nas]; got != step.want {
			t.Errorf("%s: %q is looked up", step.name, got)
		}
		s.Unresolved(nas)
	}
	if !s.IsOutside(nas) {
		t.Error("a failed lookup has moved the check inside")
	}
}

func TestWhichPeersALookTries(t *testing.T) {
	t.Parallel()
	const near, far = 1, 2 // milliseconds
	from := func(host string, ms int) Try { return reply(www, "192.0.2."+host, ms) }
	ping, down := from("1", far), from("1", far)
	ping.Probe.Transport = events.TransportICMP
	down.Vote = events.Down
	for rule, c := range map[string]struct {
		tries []Try
		want  string // a question mark stands for MayBeOwn
	}{
		"the latest three":                    {[]Try{from("1", far), from("2", far), from("3", far), from("4", far)}, "4:443 3:443 2:443"},
		"each once":                           {[]Try{from("1", far), from("1", far)}, "1:443"},
		"a near one is last, and suspect":     {[]Try{from("1", far), from("2", near)}, "1:443 2:443?"},
		"none is suspect if all are near":     {[]Try{from("1", near), from("2", near)}, "2:443 1:443"},
		"one slow reply moves nothing away":   {[]Try{from("1", far), from("2", near), from("2", far)}, "1:443 2:443?"},
		"one quick reply moves it near":       {[]Try{from("1", far), from("1", near)}, "1:443"},
		"what isn't TCP gets a ping":          {[]Try{ping}, "1:0"},
		"a failed try makes no peer":          {[]Try{down}, ""},
		"a reply within a VPN proves nothing": {[]Try{reply(www, "100.64.0.1", far)}, ""},
	} {
		s := after(worked(0))
		for _, try := range c.tries {
			s.Learn(try)
		}
		var all []string
		for _, p := range s.Hangs(at(5000)).Peers {
			one := strings.TrimPrefix(p.String(), "192.0.2.")
			if p.MayBeOwn {
				one += "?"
			}
			all = append(all, one)
		}
		if got := strings.Join(all, " "); got != c.want {
			t.Errorf("%s: got %q, want %q", rule, got, c.want)
		}
	}
}

func TestANodeThatRestartsOfflineKnowsWhatItKnew(t *testing.T) {
	t.Parallel()
	s := New(Memory{}, noParents, at(0))
	s.Learn(reply(nas, "10.0.0.1", 1))
	for _, step := range []struct {
		name string
		do   func()
	}{
		{"the first answer", func() { s.Answered(at(0), AtOnce) }},
		{"a check outside", func() { s.Resolved(www, netip.MustParseAddr("192.0.2.1")) }},
		{"a far peer", func() { s.Learn(reply(www, "192.0.2.1", 20)) }},
		{"a near peer", func() { s.Learn(reply(www, "192.0.2.2", 1)) }},
		{"a failed look", func() { s.Reached(at(1000), false) }},
	} {
		before := s.Changes()
		step.do()
		if s.Changes() <= before {
			t.Errorf("%s wouldn't be stored", step.name)
		}
	}
	restarted := New(s.Memory(), noParents, at(600_000))
	if got, want := restarted.Memory(), s.Memory(); !reflect.DeepEqual(got, want) {
		t.Errorf("remembers %+v, want %+v", got, want)
	}
	if !restarted.IsOffline() || !restarted.IsOutside(www) || restarted.IsOutside(nas) {
		t.Errorf("has restarted with %+v", restarted.Memory())
	}
	want := []Peer{{AddrPort: netip.MustParseAddrPort("192.0.2.2:443"), MayBeOwn: true}}
	if got := restarted.Tick(at(601_000)).Peers; !reflect.DeepEqual(got, want) {
		t.Errorf("its first look tries %#v", got)
	}
}
