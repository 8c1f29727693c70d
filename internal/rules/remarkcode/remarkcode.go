// Package remarkcode has the values of events.Remark.Code: what a remark says beyond its kind. They are stored, and other people's programs
// read them, so they must not change.
package remarkcode

import (
	"cmp"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// The codes.
const (
	Plain       = "plain"        // nothing beyond its kind
	First       = "first"        // of a reminder: it is the first notification of its outage
	SMS         = "sms"          // of an acknowledgement: it is a reply to an SMS
	Button      = "button"       // of an acknowledgement: By is a chat, and Reason says who has pressed its button
	WithEarlier = "with_earlier" // of an outage that waits because of `for`: the outages just before it count, too
)

// IsFirst reports whether a reminder is meant as the first notification of its outage.
func IsFirst(r *events.Remark) bool { return cmp.Or(r.Code, byWords(r.Reason)) == First }

// IsSMS reports whether an acknowledgement is a reply to an SMS.
func IsSMS(r *events.Remark) bool { return cmp.Or(r.Code, byWords(r.Reason)) == SMS }

// SaysWait reports whether a remark says that its outage has to last so long. code is Plain or WithEarlier.
func SaysWait(r *events.Remark, wait time.Duration, code string) bool {
	if r.Code == "" {
		return wordsSayWait(r.Reason, wait, code)
	}
	return r.Code == code && r.For.Duration() == wait
}
