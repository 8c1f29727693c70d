package dashboard

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// After a bad night, each list has what its filter selects and nothing else. A wrong filter is explained.
func TestLists(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, Options{})
		s.past(shop, time.Now()) // before the first page reads the availability, which it keeps for a minute
		open, ended := s.night()
		at := time.Now()
		must(t, s.bus.PutSilence(t.Context(), events.Silence{ID: "later", Pattern: "nothing.*", From: at.Add(time.Hour), Until: at.Add(2 * time.Hour), By: "bob", Because: nasty}))
		must(t, s.bus.PutSilence(t.Context(), events.Silence{ID: "cancelled", Pattern: "never.*", From: at.Add(time.Hour), Until: at.Add(time.Hour), By: "bob"}))
		must(t, store.NewAudit(s.bus).Record(t.Context(), store.AuditEntry{Kind: store.AuditCheck, By: "eve", Action: "paused", Target: www.String(), Detail: nasty}))
		must(t, s.bus.Publish(&events.Result{
			ID: "cert", Node: "far", Site: "far", Check: www, Status: events.OK, Started: at, Perf: []events.Perf{{Label: "cert_days", Value: 12.5}},
		}))
		month := events.MonthOf(at.Add(-24 * time.Hour))
		for page, c := range map[string]struct{ has, lacks string }{
			"/outages":                      {open + "|" + ended + "|2 outages|502 Bad Gateway", ""},
			"/outages?state=open":           {open, ended},
			"/outages?state=ended&since=1d": {ended, open},
			"/outages?pattern=db*+mail.*":   {ended, open},
			"/outages?pattern=@none":        {"There is no group @none", open},
			"/outages?pattern=a/b/c":        {"want HOST/TEST", open},
			"/outages?since=ever":           {"Choose one of the periods", open},
			"/silences":                     {`data-silence="quiet"|by ann: new pool|data-silence="later"|planned|matches no check`, "never.*"},
			"/oncall":                       {"times are in UTC|oncall1@example.com|:00</b>|today", ""},
			"/audit":                        {"paused " + www.String() + "|new pool", ""},
			"/expiring":                     {`data-check="` + www.String() + "|in 12 days", ""},
			"/expiring?pattern=db*":         {"No certificates or domains", "in 12 days"},
			"/audit?by=eve":                 {"paused", "new pool"},
			"/audit?kind=silence":           {"new pool", "paused"},
			"/reports?month=" + month:       {`data-check="` + shop.String() + "|For customers", ""},
			"/reports?pattern=db*":          {"No check with results matches", shop.String()},
			"/reports?month=2999-01":        {"Choose one of the months", shop.String()},
			"/?find=shop":                   {`<tr data-host="shop.example.com"|` + "\u202f%<", `<tr data-host="mail`},
			"/reports/download?format=csv&month=" + month:       {"shop.example.com", "<html"},
			"/reports/download?format=customers&month=" + month: {"shop.example.com", "Bad Gateway"},
		} {
			body := s.until(page, strings.Split(c.has, "|")...)
			if c.lacks != "" && strings.Contains(body, c.lacks) || strings.Contains(body, "<script>") {
				t.Errorf("%s has %q, or a script:\n%s", page, c.lacks, body)
			}
		}
		for _, page := range []string{"/oncall?from=soon", "/reports/download?format=pdf", "/reports/download?format=csv&month=x"} {
			if got := s.get(page); got.code != http.StatusBadRequest {
				t.Errorf("%s: %d", page, got.code)
			}
		}
	})
}

// The calendar begins on Monday in the rota's zone, and a day with a hand-over has both turns, also when the clocks change.
func TestCalendar(t *testing.T) {
	t.Parallel()
	rota := events.Rota{Name: "ops", Zone: "Europe/Berlin", Turns: []events.Turn{
		{Days: 7, First: "2026-10-05", At: "09:00", Zone: "Europe/Berlin", People: []string{"ann@example.com", "bob@example.com"}},
	}}
	c := calendarOf(rota, time.Date(2026, 10, 18, 22, 30, 0, 0, time.UTC), 0) // Monday in Berlin
	for i, want := range map[int]string{
		0: "Mon 19 Oct 00:00 true [{bob@example.com   2} {ann@example.com 09:00  1}]",
		6: "Sun 25 Oct 00:00 false [{ann@example.com   1}]",
		7: "Mon 26 Oct 00:00 false [{ann@example.com   1} {bob@example.com 09:00  2}]",
	} {
		day, duties := c.Days[i], []string{}
		for _, d := range day.Duties {
			duties = append(duties, fmt.Sprintf("{%s %s %s %d}", d.People, d.From, d.Because, d.Colour))
		}
		if fmt.Sprint(day.Date.Format("Mon 2 Jan 15:04 "), day.Today, duties) != want {
			t.Errorf("day %d is %+v: want %s", i, day, want)
		}
	}
	if c.Now != "bob@example.com" || c.Next != "ann@example.com" {
		t.Errorf("now %v, next %v", c.Now, c.Next)
	}
}

// Readers find a check by its note, and see the first line. The public list has no notes.
func TestNoteInTheListOfChecks(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, Options{Public: []string{"nas"}})
		run := events.Run{Host: "nas", Test: "http-4", Plugin: "http", Timeout: events.Millis(time.Second)}
		check := events.Definition{Run: run, Interval: events.Millis(time.Minute), Agree: 1, Edited: time.Now(), Note: "Jellyfin <TV>\nin the attic"}
		must(t, s.bus.PutContribution(t.Context(), events.Contribution{Node: "n0", Time: time.Now(), Checks: []events.Definition{check}}))
		s.until("/?find=nas+jellyfin+ATTIC", ">Jellyfin &lt;TV&gt;</small>")
		for path, has := range map[string]string{"/?find=cellar": "cellar", "/status": "http-4", "/api/status": "http-4"} {
			if strings.Contains(s.until(path, has), "Jellyfin") {
				t.Errorf("%s shows the note", path)
			}
		}
	})
}

// Without a majority the queue can't be read, which must not look like an empty queue.
func TestUnreadQueueIsNotEmpty(t *testing.T) {
	t.Parallel()
	for lacks, want := range map[string]string{"waiting": "Queued notifications unknown.", "deliveries": "0 notifications queued."} {
		var page strings.Builder
		f := frame{View: "notices", Now: time.Now(), Data: apiNotices{Lacks: []string{lacks}}}
		must(t, templates(time.Now).ExecuteTemplate(&page, "notices.html", f))
		if !strings.Contains(page.String(), want) {
			t.Errorf("without %s, the page doesn't say %q", lacks, want)
		}
	}
}
