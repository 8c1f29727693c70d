package cause_test

import (
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/cause"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func ledTo(name string) change {
	return func(p *events.Probe) {
		p.Elsewhere = true
		p.Host = name
		if p.Address.IsValid() {
			p.Address = second
		}
	}
}

func TestTheTargetOfARedirectIsNamed(t *testing.T) {
	const there = ": The check fails at another host, www.shop.test. "
	www := ledTo("www.shop.test")
	stories := []story{
		{name: "no name", votes: both(name, events.FaultNoName, www), want: "name" + there + "The name doesn't exist in the DNS."},
		{
			name: "for some nodes", votes: both(name, events.FaultNoName, www).and(ok("tokyo", 5)),
			want: "name" + there + "fra and nyc don't find the name in the DNS.",
		},
		{name: "refused", votes: both(connect, refused, www), want: "port" + there + "All nodes are refused on port 443."},
		{name: "silent", votes: timeouts(www), want: "port" + there + "All nodes get no answer on port 443."},
		{
			name: "the first host has more addresses", votes: timeouts(www, other(events.Attempt{Address: v6, Failed: answer})),
			want: "port" + there + "All nodes get no answer on port 443.",
		},
		{name: "TLS", votes: both(handshake, events.FaultWrongName, www), want: "tls" + there + "All nodes get a certificate for another name."},
		{
			name: "a status", votes: both(answer, events.FaultWrong, status(502), www).and(pending("tokyo")),
			want: "application" + there + "fra and nyc get an answer with status 502.",
		},
		{name: "it hangs", votes: both(answer, timeout, www), want: "application" + there + "All nodes connect, but no answer comes."},
		{name: "a node that works may not be redirected", votes: timeouts(www).and(ok("tokyo", 5))},
		{name: "two targets", votes: timeouts(www).and(silent("tokyo", 5, ledTo("jp.shop.test")))},
		{name: "one node fails at the first host", votes: both(connect, refused, www).and(run("tokyo", 5, connect, refused))},
		{name: "an older prober names no host", votes: timeouts(www).and(silent("tokyo", 5, elsewhere))},
	}
	for i := range stories {
		stories[i].results = append(workedAt(host), sibling("ping", ok("fra", 6, icmp)))
		if found := stories[i].locate(); found.Address.IsValid() {
			t.Errorf("%s: the host is said to have the address %s", stories[i].name, found.Address)
		}
	}
	tell(t, stories)
}

func TestEachFaultOfAnotherHostIsASymptom(t *testing.T) {
	www := ledTo("www.shop.test")
	symptom := cause.Symptom(silent("fra", 0, www))
	for _, v := range []vote{silent("fra", 0), run("fra", 0, connect, refused, www)} {
		if cause.Symptom(v) == symptom {
			t.Errorf("%+v has the symptom %q, too", v.Probe, symptom)
		}
	}
}
