// Package delivery reads from a delivery what really reached somebody. It is pure.
//
// The fields Code and InVain decide. The words of the answer count only if an earlier release has stored a delivery without them.
package delivery

import (
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// ByTurn reports whether a notification was sent without the queue. Then the channel's own answer is lost.
func ByTurn(d *events.Delivery) bool { return CodeOf(d) == CodeByTurn }

// Needless reports whether a notice needed no message of its own.
func Needless(d *events.Delivery) bool { return CodeOf(d).Needless() }

// Overtaken reports whether it was needless because another message has said that the outage is over.
func Overtaken(d *events.Delivery) bool { return CodeOf(d) == CodeOvertaken }

// ToRemoved reports whether a notification was given up because somebody has removed its recipient.
func ToRemoved(d *events.Delivery) bool {
	return d.Outcome == events.Failed && CodeOf(d) == CodeRemoved
}

// NoCall reports whether the channel call has accepted a notification for which no phone rings.
func NoCall(d *events.Delivery) bool {
	return CodeOf(d) == CodeNoCall || IsCall(d) && (ByTurn(d) && d.Event.Ends() || Overtaken(d))
}

// Reply returns the answer for people. It is empty if a service has accepted a message, because the answer is then only the message's id.
func Reply(d events.Delivery) string {
	channel, _ := events.ChannelOf(d.Recipient)
	accepted := d.Outcome == events.Sent && CodeOf(&d) == CodePlain
	if accepted && channel != "" && !IsCall(&d) {
		return ""
	}
	return d.Answer
}

// Reached reports whether a message went out, or a phone rang, even in vain.
func Reached(d *events.Delivery) bool {
	if d.Outcome != events.Sent {
		how := InVain(d)
		return how == phone.Unanswered || how == phone.Unacknowledged
	}
	return !NoCall(d) && (!Needless(d) || Overtaken(d))
}

// Heard reports whether a message about an open outage was accepted for its recipient, alone or merged with others. Another delivery of
// the same notice may take that back: see TakesBack.
func Heard(d *events.Delivery) bool {
	saysDown := d.Outage != "" && d.Event == events.Opened && !passesOnAcknowledgement(d)
	return saysDown && d.Outcome == events.Sent && !NoCall(d) && !Needless(d)
}

// passesOnAcknowledgement reports whether the notice has only told an incident manager that somebody has acknowledged the outage.
func passesOnAcknowledgement(d *events.Delivery) bool {
	return strings.HasPrefix(d.Remark, d.Outage+"-"+string(events.Acknowledged))
}

// Missed reports whether a phone that works has woken nobody: it rang in vain, or it wasn't rung yet again after that.
func Missed(d *events.Delivery) bool { return InVain(d) != phone.NotInVain }

// Undelivered reports whether Twilio has reported an SMS as failed. That takes back the delivery which says that it was sent.
func Undelivered(d *events.Delivery) bool {
	return d.Outcome != events.Sent && CodeOf(d).Undelivered()
}

// TakesBack reports whether a delivery wins over those of the same notice which say that it was sent, in whatever order they are stored.
// A node that is cut off counts an answered call, while the majority knows that nobody has acknowledged it.
func TakesBack(d *events.Delivery) bool { return Undelivered(d) || Missed(d) }

// TakenBack returns the notices whose SMS has failed after it was sent, or whose call was missed.
func TakenBack(all []events.Delivery) map[string]bool {
	notices := map[string]bool{}
	for i := range all {
		if TakesBack(&all[i]) {
			notices[all[i].Notice] = true
		}
	}
	return notices
}

// Verdicts returns the deliveries without those that another one takes back.
func Verdicts(all []events.Delivery) []events.Delivery {
	takenBack := TakenBack(all)
	return slices.DeleteFunc(slices.Clone(all), func(d events.Delivery) bool { return d.Outcome == events.Sent && takenBack[d.Notice] })
}

// IsCall reports whether a delivery is of the channel that calls.
func IsCall(d *events.Delivery) bool {
	channel, _ := events.ChannelOf(d.Recipient)
	return channel == phone.Channel
}
