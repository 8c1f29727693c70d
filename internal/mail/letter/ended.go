package letter

import (
	"fmt"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// writeEnded writes one letter about an outage that began and ended before any mail could be sent. It has the Message-ID of the
// closing notice: if that notice is sent again, mail programs recognise the duplicate. And it replies to the opening, which may have been
// delivered after all: the mailer that sent it may have died before it could record that.
func writeEnded(opened, closed Item, o Options) Letter {
	o.Attempt, o.Failure, o.Closed, o.Removed = opened.Attempt, opened.Failure, closed.Outage.Time, closed.Outage.Event == events.Removed
	opened.Outage.Gap, o.whyRemoved = closed.Outage.Gap, closed.Outage.Reason
	o.caveat = caveatOf(&closed.Outage)
	o.paused = closed.Outage.Paused
	if o.Failure == "" {
		o.Failure = closed.Failure
	}
	l := Write(opened.Notice, o)
	l.MessageID = messageID(closed.ID)
	l.InReplyTo = messageID(events.NoticeID(opened.Outage.Outage, events.Opened, opened.Recipient))
	for i, h := range l.Extra {
		if h.Name == headerEvent {
			l.Extra[i].Value = string(closed.Outage.Event)
		}
	}
	return l
}

// isWholeOutage reports whether two items are the beginning and the end of one outage.
func isWholeOutage(items []Item) bool {
	return len(items) == 2 && items[0].Remark == nil && items[1].Remark == nil && items[0].Trouble == nil &&
		items[0].Outage.Outage == items[1].Outage.Outage && items[0].Outage.Event == events.Opened && items[1].Outage.Event.Ends()
}

// describeEnded says when a check was down, and why people are only notified now.
func (v *view) describeEnded(n events.Notice, o Options) {
	ev := n.Outage
	down := lasted(ev.Opened, o.Closed, o.Now)
	v.State, v.When, v.InBrief = "WAS DOWN", " "+period(ev.Opened, o.Closed, time.UTC), downFor(down)
	v.Period = period(ev.Opened, o.Closed, o.zone()) + o.Closed.In(o.zone()).Format(" MST")
	if why := whyLateInBrief(n, o); why != "" {
		v.InBrief = "late: " + why
	}
	by := ""
	if len(ev.Votes) > 0 || ev.Alert != nil { // Otherwise only its end could be read.
		by = v.reportedBy(ev, events.Down)
	}
	v.Sentences = []string{
		fmt.Sprintf("%s on %s was DOWN for %s, from %s to %s%s.", v.Test, v.Host, down, stamp(ev.Opened), stamp(o.Closed), by),
		"It is UP again" + o.caveat + ".",
	}
	if g := ev.Gap; g != nil {
		v.Sentences = append(v.Sentences, fmt.Sprintf("dmonitor did not run from %s to %s, so it may have ended earlier.", stamp(g.From), stamp(g.To)))
	}
}

// period formats a period, with the days if it spans more than one.
func period(from, to time.Time, zone *time.Location) string {
	from, to = from.In(zone), to.In(zone)
	format := "15:04"
	if from.Format(time.DateOnly) != to.Format(time.DateOnly) {
		format = "Jan 2 15:04"
	}
	return from.Format(format) + "–" + to.Format(format)
}

// whyLateInBrief says in a few words why a letter is late; empty if it isn't.
func whyLateInBrief(n events.Notice, o Options) string {
	switch {
	case !IsLate(n, o.Now) && o.Attempt <= 1:
		return ""
	case strings.Contains(o.Failure, " 4.2.") || strings.Contains(o.Failure, " 5.2."): // RFC 3463: the mailbox's status
		return "mailbox unavailable"
	case o.Failure != "": // An attempt without a failure ended with its node.
		return o.server() + " unavailable"
	default:
		return "not sent until now"
	}
}
