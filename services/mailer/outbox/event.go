package outbox

import (
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/told"
)

// Event is an event of an outage or of a trouble: one of the two is set.
type Event struct {
	Outage  *events.Outage
	Trouble *events.Trouble
	Seq     uint64    // in its log; 0: that isn't known
	Stored  time.Time // by the clock of the log's leader
}

// eventOf returns the event that a notice carries; none for a bulletin.
func eventOf(n *events.Notice) (e Event, ok bool) {
	switch {
	case n.Bulletin != nil:
		return e, false
	case n.Trouble != nil:
		return Event{Trouble: n.Trouble}, true
	default:
		return Event{Outage: new(n.Outage)}, true
	}
}

func (e Event) key() topicKey {
	if e.Trouble != nil {
		return topicKey{trouble: e.Trouble.TroubleKey}
	}
	return topicKey{check: e.Outage.Check}
}

// told returns the event's subject, id and time.
func (e Event) told() told.Event {
	if t := e.Trouble; t != nil {
		return told.Event{About: events.TroubleSubject(t.Event, t.TroubleKey), ID: t.ID, Decided: t.Time}
	}
	return told.Event{About: events.OutageSubject(e.Outage.Event, e.Outage.Check), ID: e.Outage.ID, Decided: e.Outage.Time}
}

// story returns the id of the outage or trouble, and when it began.
func (e Event) story() (id string, began time.Time) {
	if e.Trouble != nil {
		return e.Trouble.Trouble, e.Trouble.Began
	}
	return e.Outage.Outage, e.Outage.Opened
}

func (e Event) decided() time.Time {
	if e.Trouble != nil {
		return e.Trouble.Time
	}
	return e.Outage.Time
}

func (e Event) name() string {
	if e.Trouble != nil {
		return string(e.Trouble.Event)
	}
	return string(e.Outage.Event)
}

// step counts the events of a story, from 1.
func (e Event) step() int {
	switch {
	case e.Trouble != nil:
		return e.Trouble.Step
	case e.ends():
		return 2
	default:
		return 1
	}
}

func (e Event) ends() bool {
	if e.Trouble != nil {
		return e.Trouble.Event == events.Ended
	}
	return e.Outage.Event.Ends()
}

// isHistory reports whether an event ends its story, and no mailer has anything to do about that any more.
func (e Event) isHistory(now time.Time) bool {
	return e.ends() && now.Sub(moment.Later(e.decided(), e.Stored)) > keep
}

// known reports whether this version knows the event. Others are from a newer version, whose mailers handle them.
func (e Event) known() bool {
	if e.Trouble != nil {
		return e.Trouble.Event == events.Began || e.Trouble.Event == events.Grew || e.ends()
	}
	return e.Outage != nil && (e.Outage.Event == events.Opened || e.ends())
}

// cutLast splits an id at its last dash.
func cutLast(id string) (before, after string) {
	before, after, ok := strings.CutLast(id, "-")
	if !ok {
		return id, ""
	}
	return before, after
}

// parseTroubleEvent reverses events.TroubleEventID and events.TroubleID. A delivery has nothing else about its trouble.
func parseTroubleEvent(id string) (key events.TroubleKey, trouble string, step int) {
	trouble, number := cutLast(id)
	step, _ = strconv.Atoi(number)
	front, _ := cutLast(trouble)
	kind, node, _ := strings.Cut(front, "-")
	if key = (events.TroubleKey{Kind: events.TroubleKind(kind)}); key.Validate() != nil {
		key.Node = node
	}
	return key, trouble, step
}

// parseRemark reverses events.RemarkID.
func parseRemark(id string) (outage string, kind events.RemarkKind) {
	front, _ := cutLast(id)
	outage, name := cutLast(front)
	return outage, events.RemarkKind(name)
}

func isChannel(recipient string) bool {
	channel, _ := events.ChannelOf(recipient)
	return channel != ""
}
