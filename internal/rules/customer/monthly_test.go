package customer

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/words"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// newYear is the minute in which December ends.
const newYear = (17*24 - 3) * 60

// reportDue is the minute in which the report about December is due.
const reportDue = newYear + 8*60

func newReportingWorld(t *testing.T) *world {
	w := newWorld(t)
	w.Catalog.Pages[0].Report = events.ReportsMonthly
	w.Catalog.Pages[0].URL = "https://status.example.com"
	w.page(-60)
	return w
}

// summed is page, with the summaries of all days that are over since the start. Each outage lies within one day.
func (w *world) summed(minute int) {
	w.Summaries, w.Summed = map[events.Check][]events.Summary{}, at(minute)
	for _, c := range []events.Check{www1, www2, card} {
		for d := start.Truncate(day); !d.Add(day).After(at(minute)); d = d.Add(day) {
			s := events.Summary{Period: events.Day, From: d, Up: events.Millis(day)}
			for _, o := range w.Outages {
				if down := events.Millis(o.Until.Sub(o.From)); o.Check == c && o.From.Truncate(day).Equal(d) {
					s.Up, s.Down = s.Up-down, s.Down+down
					s.Downtimes = append(s.Downtimes, events.Downtime{From: o.From, Until: o.Until, Down: down})
				}
			}
			w.Summaries[c] = append(w.Summaries[c], s)
		}
	}
	w.page(minute)
}

// outage lets a check be down for some minutes, and the page see that.
func (w *world) outage(minute, lasts int, c events.Check) {
	w.down(minute, c)
	w.page(minute + 5)
	w.up(minute+lasts, c)
	w.page(minute + lasts + 5)
}

func (w *world) reportText() string {
	w.t.Helper()
	all := w.Notices()
	if len(all) != 1 || all[0].Bulletin.Report == nil {
		w.t.Fatalf("want one report, got %q", w.mails())
	}
	return strings.ReplaceAll(all[0].Bulletin.Text, "\u2009", " ")
}

func TestMonthlyReport(t *testing.T) {
	w := newReportingWorld(t)
	w.outage(60, 245, card)
	w.outage(newYear+10, 10, www1) // It belongs to January.
	w.summed(reportDue - 1)
	w.wantMails()
	w.summed(reportDue)
	w.wantMails("Availability in December 2026")
	const want = `Availability in December 2026

Services
- Web: 100 % (measured on 17 of 31 days)
- Cards (Pay): 98.99 % (measured on 17 of 31 days)

Incidents
- Problem with Cards (Pay) (15 Dec, 04:00 UTC, resolved after 4 h 5 min)

Current status: https://status.example.com/`
	if got := w.reportText(); got != want {
		t.Errorf("got:\n%s\nwant:\n%s", got, want)
	}
	first := w.Notices()[0].ID
	w.summed(reportDue + 60)
	if again := w.Notices()[0].ID; again != first {
		t.Error("the report has got another id, so it would be sent twice")
	}
	w.summed(reportDue + 24*60)
	w.wantMails()
	w.summed(reportDue + 31*24*60)
	if got := w.reportText(); !strings.Contains(got, "January 2027") || !strings.Contains(got, "- Cards (Pay): 100 %\n") {
		t.Errorf("the next month:\n%s", got)
	}
}

func TestAReportWaitsUntilItIsTrue(t *testing.T) {
	w := newReportingWorld(t)
	w.summed(newYear - 24*60)
	w.page(reportDue) // The last days can't be read.
	w.wantMails()
	w.Unconfirmed = true
	w.summed(reportDue + 1)
	w.wantMails()
	w.Unconfirmed = false
	w.summed(reportDue + 12*24*60) // However late that is.
	w.wantMails("Availability in December 2026")
}

func TestNobodyGetsAReportByAccident(t *testing.T) {
	t.Parallel()
	for name, play := range map[string]func(*world){
		"the page has no report": func(w *world) { w.summed(reportDue) },
		"it was turned on after the report was due": func(w *world) {
			w.summed(reportDue)
			w.Catalog.Pages[0].Report = events.ReportsMonthly
			w.summed(reportDue + 60)
		},
		"the month has no figures": func(w *world) {
			w.Catalog.Pages[0].Report = events.ReportsMonthly
			w.page(0)
			w.Summaries, w.Summed = map[events.Check][]events.Summary{www1: nil, www2: nil, card: nil}, at(reportDue)
			w.page(reportDue)
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			play(w)
			w.wantMails()
		})
	}
}

// A site that was renamed keeps its outage in the report. One that has joined the group brings none along.
func TestAReportCoversTheHostsThatTheGroupHad(t *testing.T) {
	w := newReportingWorld(t)
	w.Catalog.Groups = events.Groups{"acme": {"www1": true}}
	w.Catalog.Pages[0].Components = []events.Component{{Name: "Web", Checks: []string{"@acme"}}}
	w.page(-180 + 24*60)
	w.outage(24*60, 240, www1)
	w.outage(2*24*60, 600, card)
	delete(w.Catalog.Checks, www1)
	w.Catalog.Groups = events.Groups{"acme": {"pay": true}}
	w.page(3 * 24 * 60)
	w.summed(reportDue)
	if got := w.reportText(); !strings.Contains(got, "- Web: 99.07 %") || strings.Count(got, "Problem with") != 1 {
		t.Errorf("want four hours of 18 days, and one incident:\n%s", got)
	}
}

func TestAReportLeavesOutWhatWasWithdrawn(t *testing.T) {
	w := newReportingWorld(t)
	w.outage(60, 245, card)
	w.write(400, Request{Incident: w.page(400).Incidents[0].ID, Stage: Withdraw})
	w.page(400)
	w.summed(reportDue)
	if got := w.reportText(); !strings.Contains(got, "- Cards (Pay): 100 %") || !strings.Contains(got, "No incidents.") {
		t.Errorf("got:\n%s", got)
	}
}

func TestEachPageHasItsOwnReportAndSubscribersGetIt(t *testing.T) {
	w := newReportingWorld(t)
	other := w.Catalog.Pages[0]
	other.Name = "blog"
	other.Mail = &events.PageMail{}
	w.Catalog.Pages = append(w.Catalog.Pages, other)
	w.page(0)
	w.summed(reportDue)
	if all := w.Notices(); len(all) != 2 || all[0].ID == all[1].ID {
		t.Errorf("one address on two pages gets %+v", all)
	}
	if all := w.ForSubscribers("blog"); len(all) != 1 || all[0].Report.Page != "blog" || all[0].WhileOff {
		t.Errorf("subscribers get %+v", all)
	}
}

// A report has no word that the page can't translate, and so no name of a host or a test either.
func TestAllWordsOfAReportHaveKeys(t *testing.T) {
	w := newReportingWorld(t)
	page := &w.Catalog.Pages[0]
	page.URL, page.Words = "", map[string]string{}
	w.component(0).Title, w.component(1).Name = "1", "2"
	for _, k := range words.Keys() {
		page.Words[k] = "⟦" + k + "⟧" + strings.Join(regexp.MustCompile(`\{\w+\}`).FindAllString(words.Words{}.Say(words.Key(k)), -1), " ")
	}
	page.Words["months"] = strings.Repeat("⟦months⟧,", 11) + "⟦months⟧"
	page.Words["report_months"] = strings.Repeat("⟦report_months⟧,", 11) + "⟦report_months⟧"
	for n := range mostReported + 1 {
		w.outage(n*int(2*time.Hour/time.Minute), 10, card)
	}
	w.summed(reportDue)
	text := w.reportText()
	for _, k := range words.Keys() {
		if words.OfReport(k) && !strings.Contains(text, "⟦"+k+"⟧") {
			t.Errorf("nobody reads the text %s", k)
		}
	}
	if rest := regexp.MustCompile(`⟦\w+⟧|UTC|\PL`).ReplaceAllString(text, ""); rest != "" {
		t.Errorf("these words have no key: %q", rest)
	}
}
