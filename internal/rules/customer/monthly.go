package customer

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/history/past"
	"github.com/dmonitor/dmonitor/internal/rules/subscriber"
	"github.com/dmonitor/dmonitor/internal/rules/words"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	reportAfter  = 8 * time.Hour // the end of a month
	mostReported = 50            // incidents
)

// monthly is what a Record knows about the page's reports.
type monthly struct {
	Since time.Time `json:"since"`         // when the page got report: monthly; a report that was due before isn't sent
	Made  time.Time `json:"made,omitzero"` // when the last report became news; it is about the month before
}

// monthBefore returns the last month that is over at a time.
func monthBefore(t time.Time) interval {
	until := time.Date(t.UTC().Year(), t.UTC().Month(), 1, 0, 0, 0, 0, time.UTC)
	return interval{until.AddDate(0, -1, 0), until}
}

// noteReport makes the report about the last month news, once it is due and all its days are in the Record. If the nodes were off on the
// first, that happens later.
func (m *maker) noteReport() {
	if m.page.Report != events.ReportsMonthly {
		m.Monthly = monthly{}
		return
	}
	m.Monthly.Since = moment.Earlier(cmp.Or(m.Monthly.Since, m.now), m.now) // It is in the future if a clock was wrong.
	month := monthBefore(m.now)
	due := month.until.Add(reportAfter)
	isDue := m.Monthly.Since.Before(due) && !m.now.Before(due)
	isMade := monthBefore(m.Monthly.Made).until.Equal(month.until)
	lacksDays := slices.ContainsFunc(m.Components, func(c *tracked) bool { return c.Counted.Before(month.until) })
	if isDue && !isMade && !lacksDays {
		m.Monthly.Made = m.now
	}
}

// reportSince returns the last report, unless it was made before a time. A month with neither figures nor incidents has none.
func (m *maker) reportSince(since time.Time) []subscriber.Update {
	if m.Monthly.Made.Before(since) {
		return nil
	}
	month := monthBefore(m.Monthly.Made)
	components, incidents := m.componentRows(month), m.incidentRows(month)
	if len(components)+len(incidents) == 0 {
		return nil
	}
	if len(incidents) == 0 {
		incidents = []events.ReportRow{{Name: m.words.Say(words.NoIncidents)}}
	}
	r := &events.PageReport{Page: m.page.Name, Title: m.page.Title, Heading: m.words.InMonth(words.ReportTitle, month.from)}
	if len(components) > 0 {
		r.Tables = append(r.Tables, events.ReportTable{Heading: m.words.Say(words.Services), Rows: components})
	}
	r.Tables = append(r.Tables, events.ReportTable{Heading: m.words.Say(words.ReportIncidents), Rows: incidents})
	if address := addressOf(m.page, m.Catalog.Cluster); address != "" {
		r.URL = address + "/"
		r.Button = m.words.Say(words.CurrentStatus)
	}
	key := "page-report-" + events.MonthOf(month.from) + "-" + digest([]string{m.page.Name}) // One address may follow several pages.
	b := m.bulletin(key, m.Monthly.Made, r.Heading, textOf(r))
	b.Report = r
	return []subscriber.Update{{Bulletin: b, Topic: key, Rank: subscriber.Report}}
}

// componentRows returns the availability of the components that the page shows with one, and that have figures for a month.
func (m *maker) componentRows(month interval) (rows []events.ReportRow) {
	for _, c := range m.Components {
		var sum past.Times
		measured := 0
		for d := month.from; d.Before(month.until); d = d.Add(day) {
			if times := m.times(c.Days[date(d)]); times.Up+times.Down > 0 {
				sum = sum.Plus(times)
				measured++
			}
		}
		available := sum.Percent()
		if available == nil || c.Patterns == "" || !c.Gone.IsZero() {
			continue
		}
		row := events.ReportRow{Name: c.label(), Value: m.words.Percent(*available)}
		if all := int(month.length() / day); measured < all {
			row.Note = m.words.Say(words.ReportDays, "number", strconv.Itoa(measured), "all", strconv.Itoa(all))
		}
		rows = append(rows, row)
	}
	return rows
}

// incidentRows returns the incidents that reach into a month, the oldest first. Those that were withdrawn were none.
func (m *maker) incidentRows(month interval) (rows []events.ReportRow) {
	for _, s := range slices.SortedStableFunc(slices.Values(m.Incidents), func(a, b *story) int { return a.Began.Compare(b.Began) }) {
		inMonth := s.Began.Before(month.until) && cmp.Or(s.Ended, never).After(month.from)
		if !inMonth || s.Ending == Withdrawn {
			continue
		}
		if i := m.shown(s, nil); len(i.Entries) > 0 {
			rows = append(rows, events.ReportRow{Name: i.Title, Note: m.course(i)})
		}
	}
	if more := len(rows) - mostReported; more > 0 {
		rows = append(rows[:mostReported], events.ReportRow{Name: m.words.Say(words.ReportMore, "number", strconv.Itoa(more))})
	}
	return rows
}

// course says when an incident began, and how it ended.
func (m *maker) course(i Incident) string {
	began := m.words.Time(i.Began)
	switch {
	case i.Open():
		return m.words.Say(words.Since, "time", began)
	case i.Ending != "":
		return began + ", " + m.words.Say(i.Key())
	default:
		return m.words.Say(words.BeganResolved, "time", began, "duration", m.words.Duration(i.Ended.Sub(i.Began)))
	}
}

// textOf returns the lines of a report for chats, and for mail programs that show no HTML.
func textOf(r *events.PageReport) []string {
	lines := []string{r.Heading}
	for _, table := range r.Tables {
		lines = append(lines, "", table.Heading)
		for _, row := range table.Rows {
			line := "- " + strings.TrimSuffix(row.Name+": "+row.Value, ": ")
			if row.Note != "" {
				line += " (" + row.Note + ")"
			}
			lines = append(lines, line)
		}
	}
	return lines
}
