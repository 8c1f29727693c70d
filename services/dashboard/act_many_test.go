package dashboard

import (
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/desk"
	"github.com/dmonitor/dmonitor/internal/desk/desktest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func health(i int) events.Check { return events.Check{Host: fmt.Sprint("api", i), Test: "health"} }

// apiGroup returns a configuration with the group api.
func apiGroup(hosts int) events.Contribution {
	now := time.Now()
	c := events.Contribution{Node: "n0", Time: now, Recipients: []events.Recipient{{Address: "ops@example.com", Edited: now}}}
	for i := range hosts {
		run := events.Run{Check: health(i), Plugin: "http", Timeout: events.Millis(time.Second)}
		c.Checks = append(c.Checks, events.Definition{Run: run, Interval: events.Millis(time.Minute), Agree: 2, Group: "api", Edited: now})
		c.Hosts = append(c.Hosts, events.HostFile{Host: run.Host, Groups: []string{"api"}})
	}
	return c
}

func databaseAlert() events.Outage {
	o := opening(events.Check{Host: "db1", Test: "conn-1a2b3c4d"}, "")
	o.Opened = o.Opened.Add(-time.Second)
	o.Time = o.Opened
	o.ReportedBy = "prometheus"
	o.Alert = &events.Alert{Title: "Too many connections", Labels: []events.AlertLabel{{Name: "team", Value: "storage"}}}
	return o
}

// storm commits the database's alert, and then outages of the first hosts of the group api.
func (s *stage) storm(hosts, down int) {
	s.t.Helper()
	c := apiGroup(hosts)
	must(s.t, c.Normalize())
	must(s.t, s.bus.PutContribution(s.t.Context(), c))
	all := []events.Outage{databaseAlert()}
	for i := range down {
		all = append(all, opening(health(i), "status 503 <b>"))
	}
	_, err := desk.Each(all, func(o events.Outage) (any, error) { return s.bus.Propose(s.t.Context(), o, 0) })
	must(s.t, err)
}

// see waits until a person's page has a text.
func (s *stage) see(path string, who *http.Cookie, want string) (page string) {
	s.t.Helper()
	testkit.Eventually(s.t, "the page says "+want, func() bool {
		page = s.with(path, who).body
		return strings.Contains(page, want)
	})
	return page
}

// press sends the form in which a button's label begins with some words.
func (s *stage) press(page, label string, who *http.Cookie) answer {
	s.t.Helper()
	before, _, found := strings.Cut(page, `aria-label="`+label)
	if !found {
		s.t.Fatalf("no button %q in\n%s", label, page)
	}
	form := before[strings.LastIndex(before, "<form"):]
	fields := url.Values{}
	for _, m := range regexp.MustCompile(`name="(\w+)" value="([^"]*)"`).FindAllStringSubmatch(form, -1) {
		fields.Add(m[1], m[2])
	}
	return s.post("/"+regexp.MustCompile(`do/\w+`).FindString(form), fields, who)
}

func (s *stage) acknowledgedHosts() (hosts []string) {
	must(s.t, s.bus.Remarks(s.t.Context(), time.Time{}, func(r events.Remark) error {
		if r.Kind == events.Acknowledged {
			hosts = append(hosts, r.Host)
		}
		return nil
	}))
	slices.Sort(hosts)
	return hosts
}

func TestAcknowledgeAllNamesWhatWasShown(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, _, tokens := peopleStage(t)
		ann := s.logIn(tokens["operator"])
		s.storm(6, 5)
		s.post("/do/silence", url.Values{"pattern": {"api0"}, "for": {"1h"}}, ann)
		page := s.see("/", ann, "6 outages on 6 hosts<span>, 5 not")
		inOrder(t, page, "Too many connections", "4 of 6 hosts of @api", "status 503 &lt;b&gt;", `data-host="api0"`)

		s.post("/do/silence", url.Values{"pattern": {"api1"}, "for": {"1h"}}, ann)
		s.post("/do/acknowledge", url.Values{"check": {"api2/health"}}, s.logIn(tokens["editor"]))
		s.open(health(5), "status 503 <b>")
		s.see("/", ann, "7 outages")
		s.press(page, "Acknowledge all 5 outages", ann)
		if got := s.acknowledgedHosts(); !slices.Equal(got, []string{"api2", "api3", "api4", "db1"}) {
			t.Fatalf("acknowledged: %v", got)
		}
		s.press(s.see("/", ann, "Acknowledged 3 outages."), "Undo the acknowledgement of health on 2 of 6", ann)
		s.see("/", ann, ", 3 not acknowledged")
	})
}

func TestAcknowledgeAllKeepsToRights(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, _, tokens := peopleStage(t)
		s.storm(3, 3)
		page := s.see("/", s.logIn(tokens["operator"]), "4 outages on")
		for _, name := range []string{"viewer", "outside"} {
			who := s.logIn(tokens[name])
			if got := s.press(page, "Acknowledge all 4", who); got.code != http.StatusForbidden || strings.Contains(s.with("/", who).body, `name="shown"`) {
				t.Errorf("%s gets a button, or the status %d", name, got.code)
			}
		}
		inside := s.logIn(tokens["inside"])
		s.press(s.with("/", inside).body, "Acknowledge your 1", inside)
		inOrder(t, s.with("/", inside).body, "Left out 3 outages")
		if got := s.acknowledgedHosts(); !slices.Equal(got, []string{"db1"}) {
			t.Errorf("acknowledged: %v", got)
		}
	})
}

// Behind a load balancer, another node may get the form. It is far from the log's leader.
func TestAcknowledgeAllOnAnotherNode(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		const outages = 30
		ring := bustest.NewRing(t)
		s := newStage(t, Options{Key: func() *key.Ring { return ring }})
		s.storm(outages, outages)
		page := s.see("/", s.logIn(token(t, ring, "ann", time.Now())), "31 outages on")
		line := desktest.NewLine(t, s.bus)
		other := newStage(t, Options{Bus: line.Client(t), Key: func() *key.Ring { return ring }})
		other.until("/api/overview", "30 DOWN")
		other.awaitBoard()
		ann := other.logIn(token(t, ring, "ann", time.Now()))
		if got := other.post("/do/acknowledge", url.Values{"shown": {"forgotten"}}, ann); got.code != http.StatusConflict {
			t.Errorf("an unknown digest gets the status %d", got.code)
		}
		line.Within(t, 2*outages, "the press", func() { other.press(page, "Acknowledge all 30: health on all 30 hosts of @api", ann) })
		if got := len(s.acknowledgedHosts()); got != outages {
			t.Errorf("%d are acknowledged", got)
		}
	})
}

func TestHugeGroupIsOneRowAndOnePress(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		hosts := testkit.Volume(5000, 200) // It isn't parallel, because it would starve the other tests.
		s, _, tokens := peopleStage(t)
		ann := s.logIn(tokens["operator"])
		s.storm(hosts, hosts)
		page := s.see("/", ann, fmt.Sprintf("%d outages on", hosts+1))
		outages, _, _ := strings.Cut(page, `id="troubles"`)
		inOrder(t, outages, "Too many connections", fmt.Sprintf("all %d hosts of @api", hosts))
		if len(outages) > 25_000 || len(page) > 120_000 {
			t.Errorf("the page has %d bytes, %d of them up to the last outage", len(page), len(outages))
		}
		pressed := s.press(page, fmt.Sprint("Acknowledge all ", hosts+1), ann)
		if got := len(s.acknowledgedHosts()); got != hosts+1 {
			t.Errorf("%d are acknowledged; status %d:\n%s", got, pressed.code, pressed.body)
		}
	})
}

func TestShownSetsAreBounded(t *testing.T) {
	t.Parallel()
	var s shownSets
	for i := range mostShownSets + 10 {
		s.add([]board.OutageOn{{ID: fmt.Sprint(i)}})
	}
	if len(s.ids) != mostShownSets || s.size != mostShownSets {
		t.Errorf("%d sets with %d ids", len(s.ids), s.size)
	}
}

func TestButtonForAllRows(t *testing.T) {
	t.Parallel()
	c := apiGroup(100)
	b := board.New()
	b.Outage(new(databaseAlert()))
	for i := range 100 {
		b.Outage(new(opening(health(i), fmt.Sprint("error ", i))))
	}
	render := func() string {
		b.Catalog(events.Merge([]events.Contribution{c}))
		return renderOverview(t, b, frame{Who: "ann", may: func(string, string) bool { return true }})
	}
	inOrder(t, render(), "Acknowledge all 60 shown", `data-host="db1"`, "41 more outages")

	waits := events.Remark{ID: "w", Outage: opening(health(99), "").Outage, Kind: events.Suppressed, Step: 1, Event: events.Opened, Cause: events.ByFor, Until: time.Now().Add(time.Hour)}
	b.Remark(waits)
	b.Remark(events.Remark{ID: "f", Outage: databaseAlert().Outage, Kind: events.Suppressed, Step: 1, Event: events.Opened, Cause: events.ByFlapping, Reason: "it flaps"})
	inOrder(t, render(), "Acknowledge all 59 shown")

	b.Remark(events.Remark{ID: "p", Outage: databaseAlert().Outage, Kind: events.Suppressed, Step: 2, Event: events.Opened, Cause: events.ByParent, Reason: "gw was down"})
	inOrder(t, render(), "Acknowledge all 58 shown") // Its parent has recovered, and it still waits.
	b.Remark(events.Remark{ID: "g", Outage: databaseAlert().Outage, Kind: events.Suppressed, Step: 3, Event: events.Opened, Cause: events.ByFlapping, Reason: "it flaps"})

	c.Recipients = append(c.Recipients, events.Recipient{Address: "dba@example.com", Hosts: []string{"db*"}})
	if strings.Contains(render(), `id="ack-all"`) {
		t.Error("there is one button for the outages of two teams")
	}
}

func TestSilenceWhatASearchFinds(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, _, tokens := peopleStage(t)
		ann := s.logIn(tokens["operator"])
		s.storm(3, 2)
		s.see("/", ann, "3 outages on")
		const alert = "db1/conn-1a2b3c4d"
		for find, want := range map[string]string{
			"many+Connections": alert, "team%3Dstorage": alert, "db1": "db1", "@api": "@api", "health": "@api/health", "down+@api": "api0/health api1/health", "nothing": "",
		} {
			_, found, _ := strings.Cut(s.with("/?find="+find, ann).body, `id="found"`)
			var got []string
			for _, m := range regexp.MustCompile(`name="pattern" value="([^"]*)"`).FindAllStringSubmatch(found, -1) {
				got = append(got, m[1])
			}
			if strings.Join(got, " ") != want || strings.Contains(found, "Too many connections") != strings.HasPrefix(want, "db1") {
				t.Errorf("%s silences %q: want %q, in\n%s", find, got, want, found)
			}
		}
		page := s.with("/?find=down", ann).body
		for _, step := range []struct {
			who  string
			want int
		}{{"inside", 0}, {"operator", 3}} {
			s.press(page, "Silence api0/health, ", s.logIn(tokens[step.who]))
			if all, err := s.bus.Silences(t.Context()); err != nil || len(all) != step.want {
				t.Errorf("after %s has pressed: %v, %v", step.who, all, err)
			}
		}
	})
}

func TestACommentKeepsTheRow(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, _, tokens := peopleStage(t)
		ann := s.logIn(tokens["operator"])
		s.storm(3, 3)
		s.see("/", ann, "4 outages on")
		for i := range 3 {
			text := fmt.Sprint("ticket ", i)
			s.post("/do/comment", url.Values{"check": {health(i).String()}, "because": {text}}, ann)
			inOrder(t, s.see("/", ann, "“"+text+"”"), "all 3 hosts of @api", "Add to the timeline", text)
		}
	})
}
