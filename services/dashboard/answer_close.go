package dashboard

import (
	"net/http"
	"slices"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/desk/alertdesk"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Some alerts never end by themselves. So whoever may acknowledge an alert through the address in a notification may also close it there.

// closePath takes the place of answerPath for that. Links in sent notifications have it.
const closePath = answerPath + "close/"

// OpenAlerts counts the alerts of a bundle that can be closed.
func (a answerData) OpenAlerts() (n int) {
	for i := range a.Bundle {
		if is := &a.Bundle[i]; is.Alert != nil && is.Event == events.Opened {
			n++
		}
	}
	return n
}

// ClosesAlone reports whether an outage is one of several alerts that the token can close.
func (a answerData) ClosesAlone(id string) bool {
	isIt := func(is bus.Answered) bool { return is.Outage.Outage == id && is.Alert != nil }
	return a.Open > 1 && slices.ContainsFunc(a.Bundle, isIt)
}

// closeAnswered closes the alerts of a token: all of them, or the one in the field outage. Then it shows them.
func (d *Dashboard) closeAnswered(w http.ResponseWriter, r *http.Request) {
	code, data := d.closedByToken(r)
	data.Closing = true
	d.showAnswer(w, r, code, data)
}

func (d *Dashboard) closedByToken(r *http.Request) (code int, data answerData) {
	reading := asReading(r)
	code, data = d.answered(reading)
	if data.Problem != "" || data.Drill != nil {
		return code, data
	}
	closed, err := d.alerts.CloseNotified(detached(r), data.As, data.outages(r.PostFormValue("outage")))
	switch {
	case err != nil:
		d.log.Warn().Err(err).Msgf("%s can't close alerts now", data.As)
		return http.StatusServiceUnavailable, answerData{Problem: cantStore}
	case len(closed) == 0:
		data.Failed = "Nothing was closed, because no such alert is open. The outage of a check ends when the check recovers."
		return http.StatusGone, data
	}
	d.log.Info().Msgf("%s closed %s, through the link in a notification", data.As, events.Count(len(closed), "alert"))
	if code, after := d.answered(reading); code == http.StatusOK {
		data = after
	}
	data.Done = alertdesk.Summary(closed)
	return http.StatusOK, data
}

// outages returns those of the token; with an id, only that one.
func (a answerData) outages(id string) (all []events.Outage) {
	for _, is := range a.own() {
		all = append(all, is.Outage)
	}
	return slices.DeleteFunc(all, func(o events.Outage) bool { return id != "" && o.Outage != id })
}
