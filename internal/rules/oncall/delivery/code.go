package delivery

import "github.com/dmonitor/dmonitor/pkg/events"

// Code is what a delivery says beyond its outcome.
type Code uint8

// The codes.
const (
	CodePlain       Code = iota // nothing: the answer is a server's reply, a channel's reference, or why the notice was given up
	CodeByTurn                  // it was sent without the queue, or its sender couldn't record it in time
	CodeNeedless                // it needed no message of its own
	CodeOvertaken               // likewise, because another message has said that its story is over
	CodeRemoved                 // it was given up because its recipient had no file
	CodeNoCall                  // no phone rings for it
	CodeUnproven                // the call was answered, and its outage ended before anybody could acknowledge it
	CodeUndelivered             // Twilio has accepted the SMS, and reports that it has failed
	CodeNeverLeft               // Twilio has accepted the SMS, and it is stuck there
)

// codeNames are the values of the field Code. They are stored, and other people's programs read them. They must not change.
var codeNames = [...]string{
	CodePlain:       "plain",
	CodeByTurn:      "without_majority",
	CodeNeedless:    "needless",
	CodeOvertaken:   "overtaken",
	CodeRemoved:     "recipient_removed",
	CodeNoCall:      "no_call",
	CodeUnproven:    "unproven",
	CodeUndelivered: "undelivered",
	CodeNeverLeft:   "never_left",
}

// CodeOf returns the code of a delivery.
func CodeOf(d *events.Delivery) Code {
	if d.Code == "" {
		return codeByWords(d)
	}
	for code, name := range codeNames {
		if name == d.Code {
			return Code(code)
		}
	}
	return CodePlain // A newer mailer knows a further code.
}

// Needless reports whether the notice is final without a message of its own.
func (c Code) Needless() bool { return c == CodeNeedless || c == CodeOvertaken }

// Undelivered reports whether an SMS has failed after Twilio accepted it.
func (c Code) Undelivered() bool { return c == CodeUndelivered || c == CodeNeverLeft }

// Answer says how a notice has ended: to programs, and to people.
type Answer struct {
	Code Code
	Text string
}

// SetAnswer writes an answer into a delivery.
func SetAnswer(d *events.Delivery, a Answer) {
	d.Code = codeNames[a.Code]
	d.Answer = a.Text
}
