package dashboard

import (
	"bytes"
	"context"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	reports "github.com/dmonitor/dmonitor/internal/rules/history/report"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/shifts"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/internal/view/monthly"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// offeredMonths is how many months that are over the form offers.
const offeredMonths = 12

// month is what the logs say about a month.
type month struct {
	ledger  *reports.Ledger
	catalog events.Catalog
	all     *reports.Report // of all checks
}

// about returns the report about the checks that the filter selects.
func (m *month) about(f filter) reports.Report {
	return m.ledger.Report(m.catalog, reports.Matching(m.catalog, strings.Fields(f.Pattern)...))
}

// inNaturalOrder sorts web2 before web10. Missed targets stay first.
func inNaturalOrder(r reports.Report) *reports.Report {
	if i := slices.IndexFunc(r.Checks, func(l reports.Line) bool { return !l.Missed }); i >= 0 {
		slices.SortStableFunc(r.Checks[i:], func(a, b reports.Line) int { return board.Natural(a.Check.Host, b.Check.Host) })
	}
	return &r
}

// reportsData is the data of the page with the report about a month.
type reportsData struct {
	filter
	Month           string
	Report          *reports.Report
	Lines           []*reports.Line
	Pager           pager
	Checks, Outages int
	Missed, Targets int
	Down            time.Duration

	Served       *shifts.Report // who was on call; nil: it is being read, or can't be
	ServedFailed bool
}

// Title returns the title of the browser's tab.
func (reportsData) Title() string { return "Reports" }

// Months lists the values of Month.
func (data reportsData) Months() (all []choice) {
	offered := false
	for _, m := range append([]string{events.MonthOf(data.now)}, reports.LastMonths(data.now, offeredMonths)...) {
		from, _, _ := events.MonthBounds(m) // it is valid
		all, offered = append(all, choice{m, from.Format("January 2006")}), offered || m == data.Month
	}
	if !offered && data.Problem == "" {
		all = append(all, choice{data.Month, data.Month})
	}
	return all
}

// Download returns the address of the report as a file.
func (data reportsData) Download(format string) string {
	return "/reports/download?" + url.Values{"month": {data.Month}, "pattern": {data.Pattern}, "format": {format}}.Encode()
}

// reportsForm returns the form of a request.
func (d *Dashboard) reportsForm(r *http.Request) reportsData {
	data := reportsData{filter: d.filterWithAnyGroups(r), Month: r.URL.Query().Get("month")}
	if data.Month == "" {
		data.Month = events.MonthOf(d.now())
	}
	if from, _, err := events.MonthBounds(data.Month); err != nil || from.After(d.now()) {
		data.Problem = "Choose one of the months in the list."
	}
	return data
}

// month returns the form of a request, and the month that it asks for; nil: the form is wrong, or the month is still being read.
func (d *Dashboard) month(r *http.Request, awaited <-chan struct{}) (reportsData, *month, error) {
	data := d.reportsForm(r)
	if data.Problem != "" {
		return data, nil, nil
	}
	catalog, ready := d.awaitCatalog(r.Context(), awaited)
	if !ready {
		data.Reading = true
		return data, nil, nil
	}
	name := data.Month
	m, known, err := d.slow.months.get(d.over, question[*month]{key: name, fresh: 20 * time.Second, awaited: awaited, read: func(ctx context.Context) (*month, error) {
		ledger, err := monthly.Read(ctx, monthly.On(d.bus), catalog, name, d.now())
		if err != nil {
			return nil, err
		}
		return &month{ledger, catalog, inNaturalOrder(ledger.Report(catalog, reports.Selection{}))}, nil
	}})
	data.Reading = !known
	if m == nil || err != nil {
		return data, nil, err
	}
	data.refuseUnknownGroups(func(pattern string) bool { return m.ledger.HasResults(reports.Matching(m.catalog, pattern)) })
	if data.Problem != "" {
		return data, nil, nil
	}
	return data, m, nil
}

// awaitCatalog returns the board's catalog. A download waits until the logs have been read; a page, whose awaited is nil, doesn't.
func (d *Dashboard) awaitCatalog(ctx context.Context, awaited <-chan struct{}) (catalog events.Catalog, ready bool) {
	for limit := time.After(slowLimit); ; {
		ready = d.watch.withBoard(ctx, func(b *board.Board) { catalog = b.Known() })
		if ready || awaited == nil {
			return catalog, ready
		}
		select {
		case <-time.After(slowPatience):
			continue
		case <-awaited:
		case <-limit:
		case <-d.over:
		}
		return catalog, false
	}
}

func (d *Dashboard) reports(r *http.Request) (any, error) {
	data, m, err := d.month(r, nil)
	if m == nil || err != nil {
		return data, err
	}
	data.Served, err = d.served(data.Month, nil)
	data.ServedFailed = err != nil
	if data.Served != nil {
		data.Served = new(monthly.WithAdvice(*data.Served, m.catalog))
	}
	data.Report = m.all
	if data.Pattern != "" {
		data.Report = inNaturalOrder(m.about(data.filter))
	}
	data.count()
	data.Lines, data.Pager = paged(r.URL, data.Lines)
	return data, nil
}

// count lists and counts the checks of the report.
func (data *reportsData) count() {
	for i := range data.Report.Checks {
		l := &data.Report.Checks[i]
		data.Lines, data.Outages, data.Down = append(data.Lines, l), data.Outages+l.Outages, data.Down+l.Down.Duration()
	}
	data.Missed, data.Targets = data.Report.Missed()
	data.Checks = len(data.Lines)
}

// downloadReport answers with the report as a file, the same as `dmonitor report` prints.
func (d *Dashboard) downloadReport(w http.ResponseWriter, r *http.Request) {
	data, m, err := d.month(r, download(w, r))
	switch {
	case err != nil:
		d.failWith(w, r, err)
		return
	case data.Problem != "":
		d.fail(w, r, http.StatusBadRequest, data.Problem)
		return
	case m == nil:
		d.fail(w, r, http.StatusServiceUnavailable, "This node is still starting. Try again in a moment.")
		return
	}
	all := m.about(data.filter)
	write, kind := all.HTML, "html"
	switch r.URL.Query().Get("format") {
	case "html":
	case "customers":
		write = new(all.ForCustomers()).HTML
	case "csv":
		write, kind = all.CSV, "csv"
	default:
		d.fail(w, r, http.StatusBadRequest, "format: want html, customers or csv")
		return
	}
	var out bytes.Buffer
	if err := write(&out); err != nil {
		d.fail(w, r, http.StatusInternalServerError, "The report can't be written: "+err.Error())
		return
	}
	w.Header().Set("Content-Type", "text/"+kind+"; charset=utf-8")
	w.Header().Set("Content-Disposition", `attachment; filename="availability-`+all.Month+"."+kind+`"`)
	_, _ = out.WriteTo(w) // fails only if the reader has gone away
}
