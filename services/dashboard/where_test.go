package dashboard

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/cause"
	"github.com/dmonitor/dmonitor/internal/rules/paths"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// diagnose stores that fra gets no further than a router, and nyc gets through. Without a text there is no conclusion.
func (s *stage) diagnose(c events.Check, outage, text string) {
	s.t.Helper()
	host, hops := netip.MustParseAddr("192.0.2.7"), []events.Hop{{Address: netip.MustParseAddr("198.51.100.1")}}
	d := cause.Diagnosis{Check: c, Outage: outage, Time: time.Now().Add(-time.Minute), Traces: []events.Trace{
		{Node: "fra", Check: c, Address: host, Hops: hops, End: events.TraceSilent}, {Node: "nyc", Check: c, Address: host, Hops: hops, End: events.TraceConnected},
	}}
	if text != "" {
		d.Where = &events.Where{Kind: events.WherePath, Text: text, Evidence: []string{nasty}}
	}
	diagnoses := store.NewDiagnoses(s.bus)
	_, last, err := diagnoses.Get(s.t.Context(), c, outage)
	must(s.t, err)
	must(s.t, diagnoses.Put(s.t.Context(), d, last, time.Hour))
}

// untilGone waits until a page lacks a text.
func (s *stage) untilGone(path, text string) {
	s.t.Helper()
	testkit.Eventually(s.t, path+" lacks "+text, func() bool { return !strings.Contains(s.get(path).body, text) })
}

// The operators' pages have the event's sentence, and then that of the latest diagnosis. The public page has none of it.
func TestWhereAnOutageBreaks(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, Options{Public: []string{"shop.*"}})
		s.configure(shop)
		o := opening(shop, "timeout")
		o.Where = &events.Where{Kind: events.WhereHost, Text: "Nothing answers."}
		seq, err := s.bus.Propose(t.Context(), o, 0)
		must(t, err)
		check, outage := "/check/"+shop.String(), "/outage/"+o.Outage
		pages := []string{"/", "/host/" + shop.Host, check, outage, "/api/overview", "/api" + check, "/api" + outage, "/why/" + shop.String()}
		for _, page := range pages {
			s.until(page, "Nothing answers.")
		}

		_, news := s.d.watch.changed()
		s.diagnose(shop, o.Outage, "No further. "+nasty)
		for _, page := range pages {
			if body := s.until(page, "No further."); strings.Contains(body, "<script>alert") && !strings.HasPrefix(page, "/api") || strings.Contains(body, " style=") {
				t.Errorf("%s has the sentence as markup, or an inline style", page)
			}
		}
		select {
		case <-news:
		default:
			t.Error("open pages didn't hear of the diagnosis")
		}
		s.until(outage, "Where it breaks", `data-node="fra" data-end="silent"`, "also on the path from nyc")
		s.until("/api"+outage, `"traces"`, "198.51.100.1")
		for _, page := range []string{"/status", "/api/status"} {
			if body := s.until(page, shop.Host); strings.Contains(body, "further") || strings.Contains(body, "198.") {
				t.Errorf("%s says where it breaks:\n%s", page, body)
			}
		}

		s.diagnose(shop, o.Outage, "")
		s.untilGone("/", "data-where")
		s.d.watch.read(t.Context()) // The event comes again, and must not bring its sentence back.
		if body := s.get("/").body + s.until(outage, "Paths to the host"); strings.Contains(body, "data-where") {
			t.Errorf("a sentence is shown although the diagnosis has none:\n%s", body)
		}

		s.diagnose(shop, o.Outage, "Last words.")
		o.ID, o.Event, o.Time, o.Round, o.Votes, o.Where = events.EventID(o.Outage, events.Removed), events.Removed, time.Now(), "", nil, nil
		_, err = s.bus.Propose(t.Context(), o, seq)
		must(t, err)
		s.until(outage, "Where it broke", "<q>Last words.</q>", `data-end="silent"`)
		s.untilGone(check, "Last words.")
	})
}

// An outage stays open while its check is blind, but its sentence is no longer about the present.
func TestWhereABlindCheckBroke(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, Options{})
		s.configure(shop)
		o := opening(shop, "timeout")
		o.Where = &events.Where{Kind: events.WhereHost, Text: "Nothing answers."}
		_, err := s.bus.Propose(t.Context(), o, 0)
		must(t, err)
		pages := []string{"/", "/host/" + shop.Host, "/outage/" + o.Outage, "/check/" + shop.String(), "/why/" + shop.String()}
		s.result(shop, "fra", events.Unknown, "the client certificate has expired")
		for _, page := range pages {
			s.until(page, "Seen earlier, but not confirmed now: Nothing answers.")
		}
		s.result(shop, "fra", events.Fail, "timeout")
		s.result(shop, "nyc", events.Fail, "timeout")
		for _, page := range pages {
			s.untilGone(page, "Seen earlier")
		}
	})
}

// A check that is down for one node shows that node's path only as long as the node fails, without a break and in the same way.
func TestWhereOneNodeBreaks(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, page := newStage(t, Options{}), "/check/"+shop.String()
		other := events.Check{Host: shop.Host, Test: "imaps"}
		s.configure(shop, other)
		s.until(page, "Configuration")
		s.result(shop, "nyc", events.OK, "fine")
		s.result(shop, "fra", events.Fail, "first timeout")
		s.diagnose(shop, "", "fra gets no further.")
		s.until(page, "fra gets no further.", `data-node="fra" data-end="silent"`)
		s.until("/api"+page, "fra gets no further.", `"traces"`)

		s.result(shop, "fra", events.OK, "fine")
		s.result(shop, "fra", events.Fail, "second timeout")
		s.until(page, "second timeout")
		s.untilGone(page, "no further")

		page = "/check/" + other.String()
		fail := func(p events.Probe) {
			at := time.Now()
			must(t, s.bus.Publish(&events.Result{ID: events.JobID(other, "fra", at), Node: "fra", Site: "fra", Check: other, Status: events.Fail, Started: at, Probe: &p}))
		}
		fail(events.Probe{Failed: events.PhaseConnect, Fault: events.FaultTimeout})
		s.diagnose(other, "", "fra gets no further.")
		s.until(page, "fra gets no further.")
		fail(events.Probe{Failed: events.PhaseTLS, Fault: events.FaultExpired})
		s.untilGone(page, "no further")
	})
}

// The page shows the host's time, and its JSON keeps the time of the run.
func TestResponseTimeIsTheHosts(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		const ms = events.Millis(time.Millisecond)
		s, page, at := newStage(t, Options{}), "/check/"+shop.String(), time.Now()
		s.configure(shop)
		s.until(page, "Configuration")
		must(t, s.bus.Publish(&events.Result{
			ID: events.JobID(shop, "fra", at), Node: "fra", Site: "fra", Check: shop, Status: events.OK, Started: at,
			Elapsed: 819 * ms, Response: 10 * ms, Probe: &events.Probe{Connect: 4 * ms, Answer: 6 * ms},
		}))
		if body := s.until(page, ">10 ms<", "fra 10 ms to 10 ms", "Phases: connection 4 ms to 4 ms") + s.until("/", ">10 ms<"); strings.Contains(body, "819 ms") {
			t.Errorf("a page shows the time of the run:\n%s", body)
		}
		for _, path := range []string{"/api" + page, "/api/overview"} {
			if body := strings.ReplaceAll(s.get(path).body, " ", ""); !strings.Contains(body, `"elapsed_ms":819`) || !strings.Contains(body, `"response_ms":10`) {
				t.Errorf("%s lacks one of the two times:\n%s", path, body)
			}
		}
	})
}

// The rows of a path that the style sheet has no room for would lie on top of each other.
func TestRoomForEveryRowOfAPath(t *testing.T) {
	if want := fmt.Sprintf("grid-row: span %d;", paths.MaxRows+1); !strings.Contains(string(assets()["page.css"].data), want) {
		t.Errorf("the style sheet lacks %q", want)
	}
}
