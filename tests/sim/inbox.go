package sim

import (
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// States in a message.
const (
	stateDown         = "DOWN"
	stateStillDown    = "STILL DOWN"
	stateWasDown      = "WAS DOWN"
	stateFlapping     = "FLAPPING"
	stateSteady       = "STEADY"
	stateAcknowledged = "ACKNOWLEDGED"
)

// message is one attempt to send a message, as its server saw it. A moment that didn't come is never.
type message struct {
	to    string
	by    *node
	life  int  // of the node
	turn  bool // it says that it is sent without a majority
	blind bool // the leaders have not answered its sender
	noLog bool // not even a copy of the log has
	items []letter.Item
	host  *letter.Host

	began    time.Time
	checked  time.Time // the sender's last check
	arrived  time.Time
	replied  time.Time // the sender learned how it ended
	recorded time.Time // all its deliveries were stored
	stored   int       // how many are
	noDisk   bool      // its sender couldn't write its journal then
	unclear  bool      // the reply was lost
	refused  *refusal

	events.Notification // what arrived
}

// fact is what the judge needs of an event.
type fact struct {
	topic     string // the check or the trouble's key
	story, id string // of the outage or trouble, and of the event
	ends      bool
}

func topicOf(e outbox.Event) string {
	if e.Trouble != nil {
		return e.Trouble.TroubleKey.String()
	}
	return e.Outage.Check.String()
}

func factOf(e outbox.Event) fact {
	if t := e.Trouble; t != nil {
		return fact{topicOf(e), t.Trouble, t.ID, t.Event == events.Ended}
	}
	return fact{topicOf(e), e.Outage.Outage, e.Outage.ID, e.Outage.Event.Ends()}
}

// about returns what an item is about. All bulletins of one incident are one story.
func about(i *letter.Item) fact {
	if b := i.Bulletin; b != nil {
		return fact{b.Incident, b.Incident, b.Key, b.Ends}
	}
	return factOf(outbox.Event{Outage: &i.Outage, Trouble: i.Trouble})
}

func (w *World) newMessage(n *node, s outbox.Send) *message {
	last := s.Items[len(s.Items)-1].ID
	stillAsks := s.Turn && n.asking[last] > 0 // A turn goes by its own question, also if a later one has got an answer.
	m := &message{
		to: s.Items[0].Recipient, by: n, life: n.life, blind: n.unanswered || n.unfound[last] || stillAsks, turn: s.Turn, items: s.Items, host: s.Host,
		noLog: w.now.Sub(n.unread[about(&s.Items[0]).topic]) < readingLasts, began: w.now, checked: never, arrived: never, replied: never, recorded: never,
	}
	w.post = append(w.post, m)
	if s.Items[0].Correction {
		w.count("attempts to correct")
	}
	if len(w.post) > 2000 || w.Stats["attempts to correct"] > 150 { // A flood would take long to play to its end.
		w.wrong("promise 11: the mailers don't stop sending")
	}
	return m
}

// deliver puts a message into its recipient's inbox, in the words of the real letter.
func (w *World) deliver(m *message) {
	o := letter.Options{From: "dmonitor@example.com", Now: m.began.Add(m.by.skew + m.by.wrongBy), Host: m.host, Detail: letter.Bare}
	if m.turn {
		o.Uncommitted = m.by.name
		w.count("messages by turn")
	}
	if w.detailed {
		o.Detail, o.Page, o.Answer = letter.Full, "https://page.example.com", token
	}
	m.arrived, m.Notification = w.now, letter.Notify(m.items, o, nil)
	for _, s := range m.Subjects {
		w.count(s.State)
		w.logf("INBOX %s: %s %s/%s %s (by %s, %s)", m.to, s.State, s.Host, s.Test, s.Outage, m.by.name, itemWords(m.items))
	}
}

// token names the outages that an action acknowledges.
func token(notices ...events.Notice) string {
	var ids []string
	for _, n := range notices {
		ids = append(ids, n.Outage.Outage)
	}
	return strings.Join(ids, "-")
}

// recorded notes that a node has stored a delivery.
func (w *World) recorded(n *node, d events.Delivery) {
	for _, m := range slices.Backward(w.post) {
		if ids := m.notices(); m.by == n && m.replied.Before(never) && slices.Contains(ids, d.Notice) {
			if m.stored++; m.stored == len(ids) {
				m.recorded = w.now
			}
			return
		}
	}
}

// notices returns the ids of the notices that a message stands for. One about a trouble that is over has no item for the end.
func (m *message) notices() (ids []string) {
	for i := range m.items {
		item := &m.items[i]
		if ids = append(ids, item.ID); item.Trouble != nil && !item.Closed.IsZero() {
			end := m.by.w.bus.lastOf(item.Trouble.TroubleKey.String(), m.began)
			if t := end.Trouble; t != nil && t.Trouble == item.Trouble.Trouble && t.ID != item.Trouble.ID {
				ids = append(ids, events.TroubleNoticeID(t.ID, m.to))
			}
		}
	}
	return ids
}

// line is what one message says about one outage, trouble or warning.
type line struct {
	*message
	events.Subject
	topic, story string
	correction   bool
	over         bool   // it says that its outage has ended, whatever else it says
	instead      bool   // it says that somebody else can't be reached
	remark       string // which reminder it is, if it is one
	again        int    // the repeated round to which it belongs; 0: to none
	event        string // the id of the latest event that it has
}

// linesOf splits a message that has arrived.
func linesOf(m *message) (lines []*line) {
	for _, s := range m.Subjects {
		l := &line{message: m, Subject: s}
		for i := range m.items {
			item := &m.items[i]
			if f := about(item); f.story == s.Outage || f.id == s.Outage {
				l.topic, l.story, l.event = f.topic, f.story, f.id
				l.correction, l.instead = l.correction || item.Correction, l.instead || item.Instead != ""
				if l.over = l.over || !item.Closed.IsZero(); item.Remark != nil {
					l.remark = item.Remark.ID
				}
				l.again = max(l.again, item.Again)
			}
		}
		lines = append(lines, l)
	}
	return lines
}

func (l *line) state() string { return l.Subject.State }

// closes reports whether the line ends the incident of another.
func (l *line) closes(k *line) bool {
	return l.Ends && (k.Incident == l.Incident || slices.Contains(l.Closes, k.Incident))
}

// whole reports whether the line is both the beginning and the end.
func (l *line) whole() bool {
	return l.state() == stateWasDown || l.Ends && l.Subject.Host == "" && (l.Subject.Kind == string(events.Began) || l.Subject.Kind == string(events.Grew))
}
