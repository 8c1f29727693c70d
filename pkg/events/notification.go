package events

import "time"

// NotificationVersion is the version of the JSON that a notification channel gets. Adding a field doesn't change it.
const NotificationVersion = 1

// Notification is what a notification channel gets: one message to one recipient. It usually has one subject. In a storm it has
// several, and Host, Test, Outage and Since are empty. A channel whose service keeps an incident for each outage uses the
// subjects instead of the text.
type Notification struct {
	V         int               `json:"v"`
	ID        string            `json:"id"`   // the same for each attempt to send it
	Kind      string            `json:"kind"` // of the first subject
	Outage    string            `json:"outage,omitempty"`
	Host      string            `json:"host,omitempty"`
	Test      string            `json:"test,omitempty"`
	State     string            `json:"state"` // DOWN, UP, REMOVED, FLAPPING … as in the subject of a mail, but REMOVED for PAUSED
	Title     string            `json:"title"` // one line
	Text      string            `json:"text"`  // the whole message, as plain text
	Since     time.Time         `json:"since,omitzero"`
	Votes     []NodeVote        `json:"votes,omitempty"`
	Links     map[string]string `json:"links,omitempty"`    // by name: "page" is the outage on dmonitor's page, "runbook" the alert's or the host's, "graph" and "link" the alert's
	Previous  string            `json:"previous,omitempty"` // the channel's reference for its first message about the outage
	Recipient string            `json:"recipient"`          // CHANNEL/NAME
	Subjects  []Subject         `json:"subjects"`
	// Correction is set if the notification repeats the current state, because an outdated one may have arrived after the newer one.
	Correction bool `json:"correction,omitempty"`
	// Acknowledge and Answer are like those of a subject, but acknowledge all subjects that have them, and the other outages of their host
	// that the text names. They are only set if there are several, and if the nodes could store which ones. Answered is how many these are.
	Acknowledge string `json:"acknowledge,omitempty"`
	Answer      string `json:"-"`
	Answered    int    `json:"-"`
	// ReportedBy and Alert are those of the subject, if there is only one.
	ReportedBy string `json:"reported_by,omitempty"`
	Alert      *Alert `json:"alert,omitempty"`
	// Where is that of the subjects, if they all have the same.
	Where *Where `json:"where,omitempty"`
}

// Subject is one outage, or one trouble of dmonitor itself, that a notification is about. A test notification has one subject, of the kind
// "test".
type Subject struct {
	Kind     string    `json:"kind"`           // opened, closed, removed, or the kind of a remark, such as reminded; began, grew or ended for a trouble; test
	Outage   string    `json:"outage"`         // its id, the same from the beginning to the end; also of a trouble
	Host     string    `json:"host,omitempty"` // empty for a trouble
	Test     string    `json:"test,omitempty"`
	State    string    `json:"state"`
	Title    string    `json:"title"`
	Since    time.Time `json:"since"`
	Ends     bool      `json:"ends"` // it is over
	Previous string    `json:"previous,omitempty"`
	// Incident is the key of the incident at a service. It is the outage's id, unless several outages are one problem, as while a check flaps.
	Incident     string            `json:"incident,omitempty"`
	Closes       []string          `json:"closes,omitempty"`       // further keys of incidents that end with it; only if Ends is set
	Acknowledged bool              `json:"acknowledged,omitempty"` // somebody has acknowledged the outage
	Links        map[string]string `json:"links,omitempty"`        // like those of the notification; only if that has several subjects
	Text         string            `json:"-"`                      // the whole message about this subject alone; likewise
	Notices      string            `json:"-"`                      // the ids of its notices; the same in each attempt, whatever else is sent with it
	// Acknowledge is the address at which the recipient can acknowledge the outage without a login. It is secret, like Answer, the token in
	// it, with which a channel's own buttons can do the same.
	Acknowledge string `json:"acknowledge,omitempty"`
	Answer      string `json:"-"`
	// Where is set if it is known where the check breaks, and the notification is about more than the end of the outage.
	Where *Where `json:"where,omitempty"`
	// ReportedBy and Alert are set if another tool or a person has reported the outage.
	ReportedBy string `json:"reported_by,omitempty"`
	Alert      *Alert `json:"alert,omitempty"`
}
