package letter

import (
	"fmt"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// What a test notification calls itself.
const (
	kindTrial  = "test"
	stateTrial = "TEST"
)

// Trial is a test notification, which somebody has asked for. Nothing is wrong.
type Trial struct {
	ID        string // letters and digits, different for each
	Recipient string
	Node      string // that sends it
	By        string // who asked for it
}

// WriteTrial writes the mail.
func WriteTrial(t Trial, o Options) Letter {
	node, by := nodeName(t.Node), nodeName(t.By)
	l := blank(t.ID, t.Recipient, o)
	l.Extra = append(l.Extra, Header{headerEvent, kindTrial})
	s := sheet{
		Title: events.Cut(fmt.Sprintf("%s dmonitor on %s can reach you; asked for by %s", stateTrial, node, by), maxSubject),
		Sentences: []string{
			"This is a test: nothing is wrong, and there is nothing to do.",
			fmt.Sprintf("%s asked for it at %s, to see whether node %s can notify you.", by, stamp(o.Now), node),
			"Any node may have to notify you of an outage, so you may get a test from each.",
		},
		Page: overview(o.Page), Commands: []string{"dmonitor status"},
		Foot: fmt.Sprintf("dmonitor, test notification, sent by %s", node),
	}
	if o.Lone { // People's filters may know the subject.
		s.Sentences = []string{s.Sentences[0], fmt.Sprintf("%s asked for it at %s, to see whether dmonitor can notify you.", by, stamp(o.Now))}
		s.Foot = "dmonitor, test notification"
	}
	if o.Channel {
		s.Sentences = append(s.Sentences, "If this has opened an incident, you can close it.")
	}
	o.inZone(s.Sentences)
	l.Subject, l.Text, l.HTML = s.Title, s.text(), s.html()
	return l
}

// NotifyTrial returns what a notification channel gets.
func NotifyTrial(t Trial, o Options) events.Notification {
	o.Channel = true
	l := WriteTrial(t, o)
	about := events.Subject{Kind: kindTrial, Outage: t.ID, State: stateTrial, Title: l.Subject, Since: o.Now.UTC()}
	return events.Notification{
		V: events.NotificationVersion, ID: t.ID, Kind: about.Kind, Outage: about.Outage, State: about.State, Title: l.Subject, Text: l.Text,
		Since: about.Since, Links: links(overview(o.Page), ""), Recipient: t.Recipient, Subjects: []events.Subject{about},
	}
}
