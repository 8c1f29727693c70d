package retention

import (
	"encoding/json"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// A Story is an outage or a trouble.
type Story struct {
	ID      string
	Pattern string // of the events of its check, or of its trouble's key
	trouble bool
}

// Log returns the log that has the story's events.
func (s Story) Log() Log {
	if s.trouble {
		return troubles
	}
	return outages
}

// About says what an entry belongs to.
type About struct {
	Story  Story  // zero: to no outage and no trouble
	Ends   bool   // it is the story's last event
	Series string // is the same for one story's reminders, and for their deliveries to one recipient

	Silence string    // the id of the silence of which it is a version
	Until   time.Time // when that version ends
}

// message has the fields of events, remarks, silences and deliveries that matter here. It isn't validated: what a newer version has
// written about an open outage must stay, too.
type message struct {
	events.Check
	ID        string    `json:"id"`
	Outage    string    `json:"outage"`
	Trouble   string    `json:"trouble"`
	Event     string    `json:"event"`
	Remark    string    `json:"remark"`
	Recipient string    `json:"recipient"`
	Outcome   string    `json:"outcome"`
	Until     time.Time `json:"until"`
}

func read(data []byte) (m message) {
	_ = json.Unmarshal(data, &m) // A field that can't be read stays empty.
	return m
}

func outageStory(m message) Story {
	if m.Outage == "" || m.Validate() != nil {
		return Story{}
	}
	return Story{ID: m.Outage, Pattern: events.ProposeFilter(m.Check)}
}

// troubleStory reads the key from an events.TroubleID, because a delivery has nothing else.
func troubleStory(id string) Story {
	kind, node, found := strings.Cut(withoutNumber(id), "-")
	if !found || events.ValidateNode(node) != nil {
		return Story{}
	}
	key := events.TroubleKey{Kind: events.TroubleKind(kind), Node: node}
	return Story{ID: id, Pattern: events.ProposeTroubleFilter(key), trouble: true}
}

// withoutNumber returns an id without its last part.
func withoutNumber(id string) string { return id[:max(strings.LastIndex(id, "-"), 0)] }

func aboutOutageEvent(_ string, data []byte) About {
	m := read(data)
	return About{Story: outageStory(m), Ends: events.Event(m.Event).Ends()}
}

func aboutTroubleEvent(_ string, data []byte) About {
	m := read(data)
	return About{Story: troubleStory(m.Trouble), Ends: events.TroubleEvent(m.Event) == events.Ended}
}

func aboutRemarkOrSilence(subject string, data []byte) About {
	m := read(data)
	if strings.HasPrefix(subject, events.SubjectSilences) {
		return About{Silence: m.ID, Until: m.Until}
	}
	about := About{Story: outageStory(m)}
	if strings.HasPrefix(subject, events.SubjectRemarks+string(events.Reminded)+".") {
		about.Series = m.Outage
	}
	return about
}

func aboutDelivery(_ string, data []byte) About {
	m := read(data)
	if m.Trouble != "" {
		return About{Story: troubleStory(withoutNumber(m.Trouble))}
	}
	about := About{Story: outageStory(m)}
	if strings.HasSuffix(withoutNumber(m.Remark), "-"+string(events.Reminded)) {
		about.Series = m.Outage + " " + m.Outcome + " " + strings.ToLower(m.Recipient)
	}
	return about
}
