package expiry

import (
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Warning is about something that will run out.
type Warning struct {
	Code    problem.Code
	Subject string
	Cause   string
	Key     string // differs from that of all other warnings
	Text    string
	Remedy  string
	Since   time.Time
	Noted   time.Time     // when it was last news
	Left    time.Duration // until a credential expires; 0 or less: nothing will
	Node    string        // that has seen it
	Urgent  bool
}

// Warnings returns those that hold now, the most pressing first.
func (r Record) Warnings(p Present) (all []Warning) {
	if !r.Room.Since.IsZero() {
		all = append(all, r.Room.warning())
	}
	for _, e := range r.inUse(p) {
		if e.needsWarning() && !p.Now.Before(e.warnedFrom()) {
			all = append(all, e.warning(p.Now))
		}
	}
	return all
}

// warnedFrom returns when the warning begins. A team may replace a token every week, and that must end the warning for a while.
func (e Entry) warnedFrom() time.Time {
	if e.Successor {
		return e.Expires.Add(-min(Ahead, e.Expires.Sub(e.Issued)/2))
	}
	return e.Expires.Add(-Ahead)
}

func (e Entry) warning(now time.Time) Warning {
	w := Warning{
		Code: problem.CredentialExpires, Subject: e.Holder(), Cause: e.Expires.UTC().Format(time.RFC3339),
		Key: fmt.Sprintf("%s %d", e.Holder(), e.Expires.Unix()), Text: e.Text(now), Remedy: e.Remedy(), Node: e.Node,
		Since: moment.Later(e.warnedFrom(), e.First), Left: e.Expires.Sub(now),
	}
	w.Noted = w.Since
	if again := e.Expires.Add(-lastCall); !now.Before(again) {
		w.Noted = moment.Later(w.Since, again)
	}
	if e.Expired(now) {
		w.Since = e.Expires
		w.Noted = moment.Later(e.Expires, e.First)
	}
	return w
}

// Problem returns the warning as a problem of dmonitor itself. All nodes report it in the name of one, so that it is listed once.
func (w Warning) Problem() events.Problem {
	return problem.New(w.Code, events.Problem{
		Subject: w.Subject, Cause: w.Cause,
		Text: w.Text, Remedy: w.Remedy, Since: w.Since, Urgent: w.Urgent, Node: w.Node,
	})
}
