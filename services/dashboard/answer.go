package dashboard

import (
	"errors"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/access/link"
	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/drill"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Whoever was notified of an outage can acknowledge it without a login, through the address in the notification. It contains a token for
// this recipient and this outage, or a bundle of outages. Mail scanners open such addresses, so only POST acknowledges anything.

// answerPath begins the addresses in notifications. Package letter writes them.
const answerPath = "/ack/"

// remindPath takes its place to acknowledge for an hour.
const remindPath = answerPath + "remind/"

const cantStore = "Nothing can be stored right now, because too few nodes are up or reachable. Try again later."

// isAnswer reports whether a request is for such an address.
func isAnswer(r *http.Request) bool { return strings.HasPrefix(path.Clean("/"+r.URL.Path), answerPath) }

// answerData is the data of the page that such an address shows.
type answerData struct {
	Problem string // why nothing can be acknowledged; empty: Outage is known
	Token   string
	Outage  events.Outage
	As      string         // the recipient, or the person whose step it is
	By      *events.Remark // how it is acknowledged

	InSeries *bus.Answered // see seriesAnswer

	Drill *drill.Drill // the address is for a drill, instead of Outage and By

	Closing bool   // the request was to close alerts
	Done    string // what has come of a form
	Failed  string // or why nothing has

	Several    bool           // the address is for a bundle
	Bundle     []bus.Answered // its outages, instead of Outage and By
	Open, Left int            // how many of them are open, and how many of those nobody has acknowledged for good
	Ends       time.Time      // when the first acknowledgement of an open one ends; zero: none does

	board.Offer
	Rows    []answerRow // Own and Earlier, folded
	Proved  bool        // the link has its proof. Otherwise it is only for its own outages, and takes no comment
	Reading bool        // the board may lack other outages

	sent string         // see link.Sent
	zone *time.Location // the recipient's

	unavailable bool // a later attempt may work
}

// Title returns the page's first line.
func (a answerData) Title() string {
	switch {
	case a.Problem != "" && a.Closing:
		return "Nothing was closed"
	case a.unavailable && a.Problem != "":
		return "Nothing can be acknowledged right now"
	case a.Problem != "":
		return "Nothing was acknowledged"
	case a.Drill != nil:
		return drillTitle(a.Drill)
	case a.Several && a.Open == 0:
		return "These outages have ended"
	case a.Several && slices.ContainsFunc(a.Rows, func(r answerRow) bool { return r.First.Alert != nil }):
		return events.Count(a.Open, "open outage")
	case a.Several && a.Open == 1:
		return "1 check is DOWN"
	case a.Several:
		return events.Count(a.Open, "check") + " are DOWN"
	case a.Outage.Alert != nil && a.Outage.Event.Ends():
		return a.Outage.Host + ": " + a.Outage.Alert.Title + " has ended"
	case a.Outage.Alert != nil:
		return a.Outage.Host + ": " + a.Outage.Alert.Title
	case a.InSeries != nil: // It may be down again.
		return a.Outage.Check.String() + " was DOWN"
	case a.Outage.Event == events.Closed:
		return a.Outage.Check.String() + " is UP again"
	case a.Outage.Paused:
		return a.Outage.Check.String() + " was paused"
	case a.Outage.Event == events.Removed:
		return a.Outage.Check.String() + " was removed"
	default:
		return a.Outage.Check.String() + " is DOWN"
	}
}

// Clock formats a time in the recipient's zone. The page has no script that could ask the browser.
func (a answerData) Clock(t time.Time) string { return t.In(a.zone).Format("2 Jan 15:04 MST") }

// Address returns the link with another beginning, such as remindPath.
func (a answerData) Address(beginning string) string {
	if a.sent == "" {
		return beginning + a.Token
	}
	return beginning + a.Token + "?" + url.Values{link.Sent: {a.sent}}.Encode()
}

// answer shows an outage to somebody who was notified of it and, after a POST, acknowledges it.
func (d *Dashboard) answer(w http.ResponseWriter, r *http.Request) {
	code, data := d.answered(r)
	d.showAnswer(w, r, code, data)
}

func (d *Dashboard) showAnswer(w http.ResponseWriter, r *http.Request, code int, data answerData) {
	data.unavailable = code == http.StatusServiceUnavailable
	data.Token = r.PathValue("token")
	data.sent = r.URL.Query().Get(link.Sent)
	d.show(w, code, frame{View: "answer", Title: data.Title(), Now: d.now(), Root: root(r), Data: data})
}

func (d *Dashboard) answered(r *http.Request) (code int, data answerData) {
	var everybody []string
	var catalog events.Catalog
	d.watch.withBoard(r.Context(), func(b *board.Board) { catalog, everybody = b.Known(), b.WithAlerts().Everybody() })
	a, err := d.ring().CheckAnswer(r.PathValue("token"), everybody, d.now())
	switch {
	case errors.Is(err, key.ErrExpired):
		return unanswered(http.StatusGone, "This link has expired. If the outage lasts, the next reminder has a new one.")
	case err != nil && catalog.Checks == nil && d.ring() != nil:
		return unanswered(http.StatusServiceUnavailable, "This node is still reading its configuration. Try again in a moment.")
	case err != nil:
		return unanswered(http.StatusForbidden, "This link is not valid: it is incomplete, or was made for somebody who is no longer notified, or with another cluster key.")
	}
	if drill.IsID(a.Outage) {
		code, data = d.answeredDrill(r, catalog, a)
	} else {
		code, data = d.answeredForm(r, catalog, a)
	}
	data.zone = oncall.Zone(catalog, a.Recipient)
	return code, data
}

func unanswered(code int, why string) (int, answerData) { return code, answerData{Problem: why} }

// answeredOutage reads the outage of a token or, after a POST, acknowledges it.
func (d *Dashboard) answeredOutage(r *http.Request, given bus.Answer) (code int, data answerData) {
	var is bus.Answered
	var err error
	if r.Method == http.MethodPost {
		is, err = d.bus.Answer(detached(r), given)
	} else {
		is, err = d.bus.FindOutage(r.Context(), given.Outage)
	}
	if errors.Is(err, bus.ErrMayNot) || err == nil && !given.Allows(&is.Outage) {
		return unanswered(http.StatusForbidden, oncall.ViewersMayNot)
	}
	data = answerData{Outage: is.Outage, As: given.By, By: is.By, InSeries: seriesAnswer(is)}
	switch {
	case err == nil && r.Method == http.MethodPost:
		d.watch.done(bus.Done{Remark: is.By})
		d.log.Info().Msgf("%s is acknowledged by %s, through the link in a notification", is.Check, is.By.By)
		return http.StatusOK, data
	case err == nil:
		return http.StatusOK, data
	case errors.Is(err, bus.ErrNotFound) && is.Event.Ends():
		return http.StatusGone, data
	case !errors.Is(err, bus.ErrNotFound), d.bus.Majority(r.Context()) != nil: // An outage that isn't committed can't be acknowledged.
		d.log.Warn().Err(err).Msgf("%s can't acknowledge an outage now", given.By)
		return unanswered(http.StatusServiceUnavailable, cantStore)
	default:
		return unanswered(http.StatusGone, "This outage has ended.")
	}
}

// answeredBundle does the same for a bundle.
func (d *Dashboard) answeredBundle(r *http.Request, a bus.Answer) (code int, data answerData) {
	var all []bus.Answered
	var err error
	if r.Method == http.MethodPost {
		all, err = d.bus.Bundles().Answer(detached(r), a)
	} else {
		all, err = d.bus.Bundles().Find(r.Context(), a.Outage)
	}
	if err == nil {
		all, err = a.Allowed(all)
	}
	switch {
	case errors.Is(err, bus.ErrMayNot):
		return unanswered(http.StatusForbidden, oncall.ViewersMayNot)
	case errors.Is(err, bus.ErrNotFound):
		return http.StatusGone, answerData{Problem: "The nodes no longer know which outages this link is for. If they last, the next reminder has a new one."}
	case err != nil:
		d.log.Warn().Err(err).Msgf("%s can't acknowledge outages now", a.By)
		return http.StatusServiceUnavailable, answerData{Problem: cantStore}
	}
	open, acknowledged := bus.CountAnswered(all)
	data = answerData{As: a.By, Several: true, Bundle: all, Open: open, Left: open - acknowledged, InSeries: seriesAnswer(all...)}
	for _, is := range all {
		if is.Event == events.Opened && is.By != nil && !is.By.Ends.IsZero() {
			data.Left, data.Ends = data.Left+1, moment.Sooner(data.Ends, is.By.Ends)
		}
	}
	if r.Method != http.MethodPost {
		return http.StatusOK, data
	}
	if open == 0 && data.InSeries == nil {
		return http.StatusGone, data
	}
	for i := range all {
		d.watch.done(bus.Done{Remark: all[i].By})
	}
	d.log.Info().Msgf("%s acknowledged %s, through the link in a notification", a.By, events.Count(acknowledged, "outage"))
	return http.StatusOK, data
}
