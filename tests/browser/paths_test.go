//go:build browser

package browser

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/cause"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// traced returns a trace along a usual path, which ends with the host, and has a star for a silent router. So many routers are reached.
func traced(node string, end events.TraceEnd, reached int, path string) events.Trace {
	var hops []events.Hop
	for i, word := range strings.Fields(path) {
		a, _ := netip.ParseAddr(word) // a star has none
		hops = append(hops, events.Hop{Address: a, Took: events.Millis(time.Duration(1+i*i*len(node)/2+2*i) * time.Millisecond)})
	}
	last := len(hops) - 1
	return events.Trace{Node: node, Time: time.Now(), Address: hops[last].Address, Port: 443, Hops: hops[:reached], End: end, Usual: &events.Usual{Hops: hops[:last]}}
}

func (s *scene) diagnose(name, outage string, where *events.Where, traces ...events.Trace) {
	s.t.Helper()
	for i := range traces {
		traces[i].Check = named(name)
	}
	d, diagnoses := cause.Diagnosis{Check: named(name), Outage: outage, Time: time.Now(), Where: where, Traces: traces}, store.NewDiagnoses(s.bus)
	_, last, err := diagnoses.Get(s.t.Context(), d.Check, outage)
	s.must(err)
	s.must(diagnoses.Put(s.t.Context(), d, last, time.Hour))
}

// The usual paths of the scene's nodes.
const (
	fromFra   = "10.0.0.1 203.0.113.9 * 198.51.100.1 198.51.100.18 192.0.2.1 192.0.2.7"
	fromNyc   = "10.0.0.1 203.0.113.65 203.0.113.70 203.0.113.82 198.51.100.1 198.51.100.18 192.0.2.1 192.0.2.7"
	fromTokyo = "172.16.0.1 203.0.113.129 * * 203.0.113.140 198.51.100.77 192.0.2.1 192.0.2.7"
)

// breakPath stores that two of three nodes don't get through to a host.
func (s *scene) breakPath(name, outage string) {
	s.t.Helper()
	s.diagnose(name, outage, &events.Where{Kind: events.WherePath, Text: "fra and nyc get no further than 198.51.100.1; tokyo gets through.", Evidence: []string{
		"The traces of fra and nyc end at 198.51.100.1.", "tokyo reaches 192.0.2.7.",
	}}, traced("fra", events.TraceSilent, 4, fromFra), traced("nyc", events.TraceSilent, 5, fromNyc), traced("tokyo", events.TraceConnected, 7, fromTokyo))
}

// manyPaths returns the traces of ten nodes, each with up to 25 routers, which end in all ways. address is a format for two numbers.
func manyPaths(address string) (all []events.Trace) {
	ends := []events.TraceEnd{events.TraceSilent, events.TraceConnected, events.TraceUnreachable, events.TraceProhibited, events.TraceRefused}
	for n, node := range strings.Fields("ams fra johannesburg-south-1 lon mad nyc sao-paulo sfo syd tokyo") {
		path, end := make([]string, 26-n), ends[n%len(ends)]
		for i := range path {
			switch left := len(path) - i; {
			case left <= 3:
				path[i] = fmt.Sprintf(address, 200, 200+left)
			case left <= 8:
				path[i] = fmt.Sprintf(address, 150+n%2, 100+left)
			case (i+n)%5 < 2 && i > 0:
				path[i] = "*"
			default:
				path[i] = fmt.Sprintf(address, 100+n, 100+i)
			}
		}
		reached := len(path) - 1
		if !end.Reached() {
			reached -= 4
		}
		all = append(all, traced(node, end, reached, strings.Join(path, " ")))
	}
	return all
}

// Open pages show a diagnosis when it arrives. A router of several paths is at one height, and the paths fit a phone and a desktop, also
// those of ten nodes with IPv6 addresses.
func TestPaths(t *testing.T) {
	s := newScene(t, "fra", "nyc", "tokyo")
	ids, b := s.outage(), newTab(t, 1280, 900)
	b.enter(s)
	b.awaitOutage(s)
	s.diagnose("gw/ping", ids["gw/ping"], &events.Where{Kind: events.WhereHost, Text: "Nothing on this host answers."})
	b.until("the overview has the sentence", `document.querySelector("#open [data-where=host]") !== null`)

	b.open(s.url + "/outage/" + ids["gw/ping"])
	s.breakPath("gw/ping", ids["gw/ping"])
	b.until("the outage has the paths", `document.querySelectorAll(".path").length === 3`)
	tops := eval[[]int](b, `[...document.querySelectorAll(".path .shared")].filter((li) => li.querySelector("code").textContent === "192.0.2.1").map((li) => Math.round(li.getBoundingClientRect().top))`)
	if len(tops) != 3 || slices.Min(tops) != slices.Max(tops) {
		t.Errorf("the router of all three paths is at the heights %v", tops)
	}

	s.breakPath("www/https", ids["www/https"])
	s.diagnose("api/health", ids["api/health"], &events.Where{Kind: events.WhereApplication, Text: "All nodes connect in 20 ms, but the server's answer is wrong."})
	s.diagnose("db2/postgres", "", &events.Where{Kind: events.WherePath, Text: "tokyo gets no further than 203.0.113.140; fra and nyc get through."},
		traced("fra", events.TraceConnected, 6, fromFra), traced("nyc", events.TraceConnected, 7, fromNyc), traced("tokyo", events.TraceProhibited, 5, fromTokyo))
	s.diagnose("api/login", ids["api/login"], nil, manyPaths("2001:db8:85a3:%d:8a2e:1370:7334:%d")...)
	s.diagnose("api/orders", ids["api/orders"], &events.Where{Kind: events.WherePath, Text: "Six nodes don't get through."}, manyPaths("198.18.%d.%d")...)
	b.open(s.url + "/check/db2.example.com/postgres")
	b.until("the check has the path of the one node", `document.querySelector(".path[data-node=tokyo] .break") !== null`)
	b.survey(s, "paths", map[string]string{
		"overview": "/", "check": "/check/api.example.com/health", "one-node": "/check/db2.example.com/postgres", "outage": "/outage/" + ids["gw/ping"],
		"ended": "/outage/" + ids["www/https"], "ipv6": "/outage/" + ids["api/login"], "ten": "/outage/" + ids["api/orders"],
	})

	b.open(s.url + "/outage/" + ids["api/login"])
	for _, width := range []int{1280, 320} {
		b.resize(width, 600)
		if n := eval[int](b, `[...document.querySelectorAll(".path li")].filter((li) => li.scrollWidth > li.clientWidth + 1 ||
			li.getBoundingClientRect().bottom > li.nextElementSibling?.getBoundingClientRect().top + 1).length`); n > 0 {
			t.Errorf("in a window of %d pixels, %d steps overlap others", width, n)
		}
	}
	b.wantNoErrors()
}
