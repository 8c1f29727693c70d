package dashboard

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/access/link"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/drill"
	"github.com/dmonitor/dmonitor/internal/rules/remarkcode"
	views "github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The fields of the forms on a link's page. A POST without any acknowledges only the token's own outages.
const (
	fieldAll     = "all"     // acknowledge all that the link offers
	fieldRow     = "row"     // acknowledge the row that has the outage with this id
	fieldComment = "comment" // store this text, and acknowledge nothing
)

// mostLinkComments is how many comments an outage may have until links add no more. Whoever finds a link must not fill the history.
const mostLinkComments = 20

// answeredForm is answered for the valid token of an outage or a bundle.
func (d *Dashboard) answeredForm(r *http.Request, catalog events.Catalog, a key.Answer) (code int, data answerData) {
	given := bus.Answer{Outage: a.Outage, By: oncall.Reader(catalog, a.Recipient), Time: d.now(), May: oncall.Answerable(catalog, a.Recipient)}
	if r.Method != http.MethodPost {
		return d.answeredOwn(r, a, given)
	}
	if strings.HasPrefix(r.URL.Path, remindPath) {
		given.For = time.Hour
	}
	switch {
	case r.PostFormValue(fieldAll) != "", r.PostFormValue(fieldRow) != "":
		code, data = d.answeredRows(r, a, given)
	case r.PostForm.Has(fieldComment):
		return d.commented(r, a, given)
	default:
		code, data = d.answeredOwn(r, a, given)
	}
	if code != http.StatusOK {
		return code, data
	}
	d.noteAnswer(detached(r), catalog, a.Recipient, drill.ByLink)
	if r.URL.Query().Has(link.Push) && data.othersEscalate() { // Then the push stays, and a tap on it shows them.
		return http.StatusConflict, data
	}
	return code, data
}

// othersEscalate reports whether the recipient has outages that nobody has acknowledged, besides those of the token.
func (a answerData) othersEscalate() bool {
	return a.Later > 0 || slices.ContainsFunc(a.Earlier, func(s board.Span) bool { return s.Acknowledged() == nil })
}

// answeredOwn returns a link's page. After a POST, it first acknowledges the token's outages.
func (d *Dashboard) answeredOwn(r *http.Request, a key.Answer, given bus.Answer) (code int, data answerData) {
	if a.Bundle {
		code, data = d.answeredBundle(r, given)
	} else {
		code, data = d.answeredOutage(r, given)
	}
	if code == http.StatusServiceUnavailable {
		data.Rows = d.knownRows(r, a, given)
		return code, data
	}
	if code == http.StatusForbidden {
		return code, data
	}
	data.As = given.By
	d.addRows(r, a.Recipient, given, &data)
	if r.Method != http.MethodPost && data.Problem == "" {
		code = http.StatusOK
	}
	return code, data
}

// asReading returns a request that changes nothing.
func asReading(r *http.Request) *http.Request {
	reading := r.Clone(r.Context())
	reading.Method = http.MethodGet
	return reading
}

// answeredRows acknowledges one row of the page, or all. The form only chooses among what the link offers.
func (d *Dashboard) answeredRows(r *http.Request, a key.Answer, given bus.Answer) (code int, data answerData) {
	code, data = d.answeredOwn(asReading(r), a, given)
	if data.Problem != "" {
		return code, data
	}
	chosen := data.chosen(r.PostFormValue(fieldRow))
	if len(chosen) == 0 {
		data.Failed = "Nothing was acknowledged, because the outages have changed."
		return http.StatusGone, data
	}
	for some := range slices.Chunk(chosen, events.MaxBundled) {
		if err := d.answerEach(detached(r), events.Bundle{Outages: some}, given); err != nil {
			d.log.Warn().Err(err).Msgf("%s can't acknowledge outages now", given.By)
			data.Failed = "Not all outages were acknowledged. " + cantStore
			return http.StatusServiceUnavailable, data
		}
	}
	d.log.Info().Msgf("%s acknowledged %s, through the link in a notification", given.By, events.Count(len(chosen), "outage"))
	return d.answeredOwn(asReading(r), a, given)
}

// answerEach acknowledges exactly these outages, side by side.
func (d *Dashboard) answerEach(ctx context.Context, bundle events.Bundle, given bus.Answer) error {
	if err := d.bus.Bundles().Put(ctx, bundle); err != nil {
		return err
	}
	given.Outage = bundle.Name()
	all, err := d.bus.Bundles().Answer(ctx, given)
	for i := range all {
		d.watch.done(bus.Done{Remark: all[i].By})
	}
	return err
}

// TakesComment reports whether the page asks for a comment. Until the outages are acknowledged or over, the buttons matter more.
func (a answerData) TakesComment() bool {
	if !a.Proved {
		return false
	}
	if a.Several {
		return len(a.Bundle) > 0 && (a.Left == 0 || !a.Ends.IsZero())
	}
	return a.By != nil || a.Outage.Event.Ends()
}

// commented stores a comment on the token's first outage.
func (d *Dashboard) commented(r *http.Request, a key.Answer, given bus.Answer) (code int, data answerData) {
	code, data = d.answeredOwn(asReading(r), a, given)
	text := strings.TrimSpace(events.CleanText(r.PostFormValue(fieldComment), events.MaxBecause))
	if len(data.own()) == 0 || text == "" {
		return code, data
	}
	if !data.Proved {
		data.Failed = "This link can only acknowledge. Log in to comment."
		return http.StatusForbidden, data
	}
	about := data.own()[0].Outage
	comment := remarkcode.Comment(about.Check, about.Outage, given.By, text, given.Time)
	if code, data.Failed = d.storeComment(detached(r), comment); data.Failed == "" {
		data.Done = "Your comment is stored with the outage of " + about.Host + ": " + text
	}
	return code, data
}

// storeComment stores a comment, or returns why it hasn't. A recipient needn't be an operator, so this is no order.
func (d *Dashboard) storeComment(ctx context.Context, comment events.Remark) (code int, why string) {
	ctx, stop := context.WithTimeout(ctx, readWait)
	defer stop()
	before, err := views.Comments(ctx, d.bus, comment.Check, comment.Outage)
	isSame := func(old views.Comment) bool { return old.By == comment.By && old.Text == comment.Reason }
	switch {
	case err != nil:
		return http.StatusServiceUnavailable, cantStore
	case slices.ContainsFunc(before, isSame): // The form was sent twice.
		return http.StatusOK, ""
	case len(before) >= mostLinkComments:
		return http.StatusConflict, "This outage has many comments already. Log in to add yours."
	}
	if d.bus.PutRemark(ctx, comment) != nil {
		return http.StatusServiceUnavailable, cantStore
	}
	d.watch.done(bus.Done{Remark: &comment})
	return http.StatusOK, ""
}
