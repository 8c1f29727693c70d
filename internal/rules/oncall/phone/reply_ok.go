package phone

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// The reply OK doesn't say what it is about, so it acknowledges only if there is no doubt. That is judged by what was open when she wrote it,
// and only once: an OK that was in doubt must not acknowledge later what is left.

// clocksDiffer is by how much our clock, which dates messages, may be ahead of Twilio's, which dates replies.
const clocksDiffer = time.Minute

// isAfterReply reports whether something has surely happened after a reply. Twilio gives that time in whole seconds.
func isAfterReply(at, reply time.Time) bool {
	return at.Truncate(time.Second).Sub(reply) > clocksDiffer
}

// Message is an SMS or a call about outages.
type Message struct {
	Recipient string
	Time      time.Time
	Outages   []Mention
	RangOut   bool // it is a call that wasn't answered, or an SMS that was stuck. She may mean it, or not know what it is about.
	JustAfter bool // it is a call that was answered just after the reply, by our clock
}

// Mention is an outage in a message.
type Mention struct {
	events.Bundled
	Settled  time.Time // when it was acknowledged, or has ended; zero: neither
	InSeries bool      // it has ended, but its check may crash again, and nobody has acknowledged that
}

// InSeries returns the ids of the message's outages that have ended, and can still be acknowledged.
func (m *Message) InSeries() (ids []string) {
	for _, o := range m.Outages {
		if o.InSeries {
			ids = append(ids, o.Outage)
		}
	}
	return ids
}

// Open returns the outages of the message that nobody had acknowledged when a reply was written. Twilio gives that time in whole seconds.
func (m *Message) Open(at time.Time) (open []events.Bundled) {
	for _, o := range m.Outages {
		if o.Settled.IsZero() || o.Settled.Truncate(time.Second).After(at) {
			open = append(open, o.Bundled)
		}
	}
	return open
}

// Bundle returns all outages of the message.
func (m *Message) Bundle() (b events.Bundle) {
	for _, o := range m.Outages {
		b.Outages = append(b.Outages, o.Bundled)
	}
	return b
}

func (m *Message) isCall() bool {
	channel, _ := events.ChannelOf(m.Recipient)
	return channel == Channel
}

// WasHeard reports whether the message is a call that was answered before the reply.
func (m *Message) WasHeard() bool { return m.isCall() && !m.RangOut && !m.JustAfter }

// covers reports whether the message names all these outages.
func (m *Message) covers(outages []events.Bundled) bool {
	own := m.Bundle().Outages
	return !slices.ContainsFunc(outages, func(o events.Bundled) bool { return !slices.Contains(own, o) })
}

// Before returns the messages that a reply can be about, oldest first. answered is the last call that was answered before the reply; nil:
// there is none. It stands for the deliveries of that call, which come only with its verdict.
func Before(all []Message, answered *Message, reply time.Time) []Message {
	all = slices.DeleteFunc(slices.Clone(all), func(m Message) bool {
		later := isAfterReply(m.Time, reply)
		same := answered != nil && m.isCall() && m.Time.After(answered.Time) && answered.covers(m.Bundle().Outages)
		return later || same || reply.Sub(m.Time) > RepliesFor
	})
	if answered != nil {
		all = append(all, *answered)
	}
	slices.SortStableFunc(all, func(a, b Message) int { return a.Time.Compare(b.Time) })
	return all
}

// Meant returns the messages that an OK may mean, newest first. all is what Before returns.
func Meant(all []Message, answered *Message, reply time.Time) (meant []Message) {
	if answered != nil && !newsSince(all, answered) {
		return []Message{*answered}
	}
	for _, rangOut := range []bool{false, true} { // A call that rang out doesn't replace the SMS about the same outage.
		for _, m := range slices.Backward(all) {
			if m.RangOut == rangOut && addsTo(meant, m.Open(reply)) {
				meant = append(meant, m)
			}
		}
	}
	slices.SortStableFunc(meant, func(a, b Message) int { return b.Time.Compare(a.Time) })
	return meant
}

// MeantInSeries returns what an OK means if no message is open: the last one that she has got, if its check may crash again.
func MeantInSeries(all []Message, reply time.Time) []Message {
	for _, m := range slices.Backward(all) {
		if m.RangOut || m.Crosses(reply) {
			continue
		}
		if len(m.InSeries()) == 0 {
			return nil
		}
		return []Message{m}
	}
	return nil
}

// addsTo reports whether some outages aren't all in one of these messages.
func addsTo(messages []Message, outages []events.Bundled) bool {
	return len(outages) > 0 && !slices.ContainsFunc(messages, func(m Message) bool { return m.covers(outages) })
}

// recordLag is how long after Twilio has taken a message we may date it.
const recordLag = 2 * time.Second

// Crosses reports whether the message may have come after a reply.
func (m *Message) Crosses(reply time.Time) bool {
	return m.JustAfter || m.Time.Truncate(time.Second).Sub(reply) > recordLag
}

// Doubt returns why an OK acknowledges nothing, and gets the codes of the messages that it may mean. It is empty if there is no doubt.
// all is what Before returns, and meant what Meant returns.
func Doubt(all, meant []Message, reply time.Time) string {
	if len(meant) == 0 {
		return ""
	}
	m := &meant[0]
	// If she has had a message about something else, which is settled, her OK may be about that. If not, our clock is ahead.
	crossed := m.Crosses(reply) && slices.ContainsFunc(all, func(other Message) bool { return !other.covers(m.Open(reply)) })
	switch {
	case len(meant) > 1:
		return fmt.Sprintf("%d messages are open", len(meant))
	case m.RangOut && m.isCall():
		return "you have missed the call"
	case m.RangOut || crossed:
		return "you may not have seen the latest message"
	default:
		return ""
	}
}

// newsSince reports whether a message about other outages has followed the last answered call.
func newsSince(all []Message, call *Message) bool {
	return slices.ContainsFunc(all, func(m Message) bool {
		earlierCall := m.WasHeard() // Its verdict may have come later.
		return !earlierCall && m.Time.After(call.Time) && !call.covers(m.Bundle().Outages)
	})
}

// Replies is what has become of the replies from one phone. Each of our responses uses up one of our messages, so a phone that answers
// every SMS by itself can't keep us sending.
type Replies struct {
	Handled []string    `json:"handled"` // Twilio's names for the latest ones
	Spent   []time.Time `json:"spent"`   // the times of the messages that are used up
}

// mostHandled is more than a node reads of Twilio's list.
const mostHandled = 100

// Validate accepts everything: any list only limits what is done.
func (*Replies) Validate() error { return nil }

// Has reports whether a reply is handled.
func (r Replies) Has(reply string) bool { return slices.Contains(r.Handled, reply) }

// With returns the record with one more reply. That may get a response if one of some messages is left, and uses up the first such.
func (r Replies) With(reply string, messages []Message, now time.Time) (next Replies, respond bool) {
	next.Handled = append(slices.Clone(r.Handled[max(0, len(r.Handled)-mostHandled):]), reply)
	next.Spent = slices.DeleteFunc(slices.Clone(r.Spent), func(at time.Time) bool { return now.Sub(at) > 2*RepliesFor })
	for _, m := range messages {
		if !slices.ContainsFunc(r.Spent, m.Time.Equal) {
			next.Spent = append(next.Spent, m.Time)
			return next, true
		}
	}
	return next, false
}

// Limits of a response, which keep it to three parts of an SMS.
const (
	MostChoices = 5
	mostName    = 50 // bytes
)

// Choice is a message that an OK may have meant.
type Choice struct {
	Code string
	Name string // what Name returns for its outages
}

// Name says shortly what some outages are. There must be at least one.
func Name(outages []events.Bundled) string {
	name := events.Cut(outages[0].Test+" on "+outages[0].Host, mostName)
	if len(outages) > 1 {
		name += fmt.Sprintf(" and %d more", len(outages)-1)
	}
	return name
}

// Confirmation returns the response to a reply that has acknowledged outages.
func Confirmation(outages []events.Bundled) string { return "Acknowledged " + Name(outages) + "." }

// Question returns the response to an OK that is in doubt. It offers the codes of some of the messages.
func Question(choices []Choice, doubt string) string {
	var offers []string
	for _, c := range choices {
		offers = append(offers, c.Code+" for "+c.Name)
	}
	return fmt.Sprintf("Nothing is acknowledged, because %s. Reply %s.", doubt, strings.Join(offers, ", "))
}
