package letter

import (
	"fmt"
	"strconv"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/drill"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A drill is of the kind "test", so a program that knows tests won't take it for an outage. Its state tells it from other tests.
const stateDrill = "DRILL"

// Drill is one step of a drill.
type Drill struct {
	drill.Drill
	Step  int            // its index
	Node  string         // that sends it
	Token string         // acknowledges the drill; empty: there is no cluster key
	Zone  *time.Location // the person's
}

// stamp formats a time for the person. Without a zone of her own, it is the same as in an outage's notification.
func (d Drill) stamp(t time.Time) string {
	if d.Zone == nil || d.Zone == time.UTC {
		return stamp(t)
	}
	return fmt.Sprintf("%s (%s)", oncall.Moment(t, d.Zone), d.Zone)
}

func (d Drill) recipient() string { return d.Steps[d.Step].To }

// messageID is the same for each attempt to send the step.
func (d Drill) messageID() string { return d.ID + strconv.Itoa(d.Step) }

// WriteDrill writes the mail.
func WriteDrill(d Drill, o Options) Letter {
	person := nodeName(d.Person)
	l := blank(d.messageID(), d.recipient(), o)
	l.Extra = append(l.Extra, Header{headerEvent, kindTrial})
	s := sheet{
		Title: events.Cut(fmt.Sprintf("%s for %s: nothing is down, please acknowledge", stateDrill, person), maxSubject),
		Sentences: []string{
			"This is a drill: nothing is down.",
			"Acknowledge it as you would an outage.",
			fmt.Sprintf("%s started it at %s, to see whether your steps wake you.", nodeName(d.By), d.stamp(d.Began)),
		},
		Facts: []fact{
			{"Step", fmt.Sprintf("%d of %d, %s", d.Step+1, len(d.Steps), line(d.recipient()))},
			{"Next", d.next()},
			{"Command", drill.AckCommand(person)},
		},
		Ask:    "This link needs no login:",
		Effect: "That ends the drill.",
		Foot:   "dmonitor, drill, sent by " + nodeName(d.Node),
		tone:   toneWarn,
	}
	if page := o.answerPage(d.Token); page != "" {
		s.Answers = []fact{{"Acknowledge the drill", page}}
		s.forAll = true
	}
	o.inZone(s.Sentences, s.Facts)
	l.Subject, l.Text, l.HTML = s.Title, s.text(), s.html()
	return l
}

// next says what follows if she doesn't acknowledge.
func (d Drill) next() string {
	own := d.Steps[d.Step].After
	for _, s := range d.Steps[d.Step:] {
		if s.After > own && s.State == drill.Waiting {
			return fmt.Sprintf("%s in %s, unless you acknowledge", line(s.To), events.Span((s.After - own).Duration()))
		}
	}
	return "the drill ends at " + d.stamp(d.Deadline())
}

// NotifyDrill returns what a notification channel gets. It is as loud as an outage.
func NotifyDrill(d Drill, o Options) events.Notification {
	o.Channel = true
	l := WriteDrill(d, o)
	about := events.Subject{State: stateDrill, Outage: d.ID, Title: l.Subject, Since: d.Began.UTC(), Answer: d.Token, Acknowledge: o.answerPage(d.Token)}
	return aboutDrill(d.messageID(), d.recipient(), l.Text, about, o)
}

// NotifyDrillOver returns the notification that ends what a step of a drill has opened. latest is the person's latest drill.
func NotifyDrillOver(open drill.Incident, latest drill.Drill, o Options) events.Notification {
	text := "The drill is over. Nothing was down.\n"
	if latest.ID == open.Drill {
		text += "\n" + line(latest.Verdict()) + "\n"
	}
	about := events.Subject{
		State: stateOver, Outage: open.Drill, Title: fmt.Sprintf("%s for %s is over", stateDrill, nodeName(latest.Person)),
		Since: open.Since.UTC().Truncate(time.Millisecond), Ends: true, Previous: open.Reference,
	}
	return aboutDrill(events.NoticeID(open.Drill, events.Closed, open.To), open.To, text, about, o)
}

func aboutDrill(id, recipient, text string, about events.Subject, o Options) events.Notification {
	about.Kind = kindTrial
	about.Incident = about.Outage
	return events.Notification{
		V: events.NotificationVersion, ID: id, Kind: about.Kind, Outage: about.Outage, State: about.State, Title: about.Title, Text: text,
		Since: about.Since, Previous: about.Previous, Links: links(overview(o.Page), ""), Recipient: recipient, Subjects: []events.Subject{about},
	}
}
