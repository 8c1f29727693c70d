package letter

import (
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// reasons are those that package quiet gives.
var reasons = map[events.RemarkKind]string{
	events.Reminded: "it is still down, and nobody has acknowledged it",
	events.Flapping: "4 outages within 52 min; next notification after 30 min without a change",
	events.Steady:   "no outage for 30 min, after 9 since 2026-03-01 12:00 UTC",
}

// remarked is a notice of a remark about an outage, made so long after it was opened.
func remarked(o events.Outage, k events.RemarkKind, after time.Duration) events.Notice {
	r := events.Remark{
		ID: events.RemarkID(o.Outage, k, 1), Outage: o.Outage, Check: o.Check, Kind: k, Step: 1, Time: o.Opened.Add(after), By: "osaka-1", Reason: reasons[k],
	}
	if k == events.Steady {
		o = closed(o, after-30*time.Minute, parisUp)
	}
	const to = "ops@example.com"
	return events.Notice{ID: events.RemarkNoticeID(r.ID, to), Recipient: to, Created: r.Time.Add(50 * time.Millisecond), Outage: o, Remark: &r}
}

func goldenRemarks() map[string]func() (events.Notice, Options) {
	two := opened(osakaDown, parisUp, tokyoDown)
	make := func(k events.RemarkKind, after time.Duration, change func(*events.Notice, *Options)) func() (events.Notice, Options) {
		return func() (events.Notice, Options) {
			n := remarked(two, k, after)
			o := Options{From: "dmonitor@example.com", Now: n.Created, Attempt: 1}
			change(&n, &o)
			return n, o
		}
	}
	plain := func(*events.Notice, *Options) {}
	return map[string]func() (events.Notice, Options){
		"remark-reminded": make(events.Reminded, 8*time.Hour, func(n *events.Notice, _ *Options) {
			n.Outage.Note, n.HostNote, n.Runbook = "restart sshd", "Rack 4, behind the small firewall", "https://wiki.example.com/www"
		}),
		"remark-at-last": make(events.Reminded, 2*time.Hour, func(n *events.Notice, _ *Options) {
			n.Remark.Reason = "nobody was notified before: ann has silenced www.* until 2026-03-01 14:00 UTC: new firewall"
		}),
		"remark-overtaken": make(events.Reminded, 8*time.Hour, func(n *events.Notice, o *Options) { o.Closed = n.Remark.Time.Add(-time.Second) }),
		"remark-flapping":  make(events.Flapping, time.Second, plain),
		// It is up when the mail is sent, as it often is: people still have to know that they won't be notified of its next
		// outages.
		"remark-flapping-up": make(events.Flapping, time.Second, func(n *events.Notice, o *Options) { o.Closed = n.Remark.Time.Add(9 * time.Second) }),
		"remark-steady":      make(events.Steady, 5*time.Hour, plain),
	}
}
