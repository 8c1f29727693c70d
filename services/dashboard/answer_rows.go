package dashboard

import (
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/access/link"
	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/cause"
	"github.com/dmonitor/dmonitor/internal/rules/fold"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	views "github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// mostAnswerRows is how many rows a link's page shows, and how many outages of each.
const mostAnswerRows = 50

// answerRow is one open outage on a link's page, or several equal ones.
type answerRow struct {
	fold.Row
	First       board.Span // of the oldest outage. All have its notes, its runbook and its kind of acknowledgement.
	HostNote    string
	Breaks      string // where it breaks
	Place, Also string // see fold.Row.Where and Rest
}

// Settled reports whether the row is acknowledged for good.
func (r answerRow) Settled() bool { return views.ForGood(r.First.Acknowledged()) }

// Listed returns the outages that the page lists in a folded row.
func (r answerRow) Listed() []fold.Outage { return r.Outages[:min(len(r.Outages), mostAnswerRows)] }

// Unlisted counts the others.
func (r answerRow) Unlisted() int { return len(r.Outages) - len(r.Listed()) }

// Shown returns the rows for which the page has room.
func (a answerData) Shown() []answerRow {
	shown, _ := fold.Limit(a.Rows, mostAnswerRows, answerRow.Kind)
	return shown
}

// Unshown counts the outages of the other rows.
func (a answerData) Unshown() (n int) {
	_, left := fold.Limit(a.Rows, mostAnswerRows, answerRow.Kind)
	for i := range left {
		n += len(left[i].Outages)
	}
	return n
}

// Ended returns the token's outages that are over.
func (a answerData) Ended() []bus.Answered {
	return slices.DeleteFunc(slices.Clone(a.Bundle), func(is bus.Answered) bool { return !is.Event.Ends() })
}

// own returns the outages that the token is for.
func (a answerData) own() []bus.Answered {
	if a.Several || a.Outage.Outage == "" {
		return a.Bundle
	}
	return []bus.Answered{{Outage: a.Outage, By: a.By}}
}

// addRows adds what the board knows about the token's outages, and the other outages that the link offers.
func (d *Dashboard) addRows(r *http.Request, recipient string, given bus.Answer, data *answerData) {
	l := d.linkOf(r, recipient)
	ready := d.watch.withBoard(r.Context(), func(b *board.Board) {
		for _, is := range data.own() { // The board may not have them yet.
			l.Outages[is.Outage.Outage] = true
			b.Outage(&is.Outage)
			if is.By != nil {
				b.Remark(*is.By)
			}
		}
		data.Offer = allowedOffer(b.Offer(l, d.now()), given)
		data.Rows = answerRows(b, slices.Concat(data.Own, data.Earlier), oncall.Zone(b.Known(), recipient), d.now())
	})
	data.Reading = !ready
	data.Proved = !l.Made.IsZero()
	if len(data.Earlier) > 0 {
		data.includeEarlier()
	}
}

// knownRows returns what this node remembers of a link's outages while the log can't be read. The repair needs no majority.
func (d *Dashboard) knownRows(r *http.Request, a key.Answer, given bus.Answer) (rows []answerRow) {
	l := d.linkOf(r, a.Recipient)
	l.Outages[a.Outage] = true
	d.watch.withBoard(r.Context(), func(b *board.Board) {
		o := allowedOffer(b.Offer(l, d.now()), given)
		rows = answerRows(b, slices.Concat(o.Own, o.Earlier), oncall.Zone(b.Known(), a.Recipient), d.now())
	})
	return rows
}

// allowedOffer leaves out the outages that the recipient may not acknowledge.
func allowedOffer(o board.Offer, given bus.Answer) board.Offer {
	isBarred := func(s board.Span) bool {
		return !given.Allows(&events.Outage{Check: s.Check, Alert: s.Alert, ReportedBy: s.ReportedBy})
	}
	o.Own = slices.DeleteFunc(o.Own, isBarred)
	o.Earlier = slices.DeleteFunc(o.Earlier, isBarred)
	return o
}

func (d *Dashboard) linkOf(r *http.Request, recipient string) board.Link {
	made := link.Made(d.ring(), r.PathValue("token"), r.URL.Query().Get(link.Sent))
	return board.Link{Recipient: recipient, Made: made, Outages: map[string]bool{}}
}

// includeEarlier makes the page one about all its rows, even if the token's own outage is long over.
func (a *answerData) includeEarlier() {
	a.Bundle = a.own()
	a.Several = true
	a.Problem = ""
	a.Open = 0
	a.Left = 0
	for i := range a.Rows {
		row := &a.Rows[i]
		a.Open += len(row.Outages)
		if row.Settled() {
			continue
		}
		a.Left += len(row.Outages)
		if by := row.First.Acknowledged(); by != nil {
			a.Ends = moment.Sooner(a.Ends, by.Ends)
		}
	}
}

func answerRows(b *board.Board, spans []board.Span, zone *time.Location, now time.Time) (rows []answerRow) {
	catalog := b.Known()
	byID := map[string]*board.Span{}
	var open []fold.Outage
	for i := range spans {
		s := &spans[i]
		byID[s.Outage] = s
		apart := fmt.Sprintln(s.Note, s.Runbook)
		if by := s.Acknowledged(); by != nil {
			apart += fmt.Sprintln(by.By, by.Ends.IsZero())
		}
		open = append(open, fold.Outage{
			Check: s.Check, ID: s.Outage, Opened: s.Opened, Output: s.LatestOutput(), Alert: s.Alert, ReportedBy: s.ReportedBy, Apart: apart,
		})
	}
	extents := b.Extents(now)
	for _, r := range fold.Rows(&catalog, open) {
		row := answerRow{Row: r, First: *byID[r.Outages[0].ID], Place: r.Where(extents), Also: r.Rest(extents)}
		if note := catalog.Hosts[row.First.Host].Note; note != row.First.Note {
			row.HostNote = note
		}
		if w := row.First.Where; w != nil {
			row.Breaks = cause.InZone(w.Text, zone)
		}
		rows = append(rows, row)
	}
	return rows
}

// chosen returns the outages of the row that has an outage; with the empty id, all that the link offers.
func (a answerData) chosen(id string) (all []events.Bundled) {
	for i := range a.Rows {
		outages := a.Rows[i].Outages
		if id != "" && !slices.ContainsFunc(outages, func(o fold.Outage) bool { return o.ID == id }) {
			continue
		}
		for _, o := range outages {
			all = append(all, events.Bundled{Outage: o.ID, Check: o.Check})
		}
	}
	if id != "" {
		return all
	}
	for _, is := range a.Ended() { // Its check may be about to fail again.
		all = append(all, events.Bundled{Outage: is.Outage.Outage, Check: is.Check})
	}
	return all
}
