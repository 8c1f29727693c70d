package events

import (
	"cmp"
	"fmt"
	"time"
)

// RecordKind is a kind of record in StreamRecords. Newer versions may add kinds: readers request only those they know.
type RecordKind string

// The kinds.
const (
	RecordWaiting RecordKind = "waiting" // Waiting: a notice that is not due yet
	RecordFinding RecordKind = "finding" // Finding: a warning, or a partial outage
	RecordDigest  RecordKind = "digest"  // Digest: up to when a recipient was notified of findings
	RecordHeard   RecordKind = "heard"   // named after an open outage that has reached somebody, or was restored; its content doesn't matter
)

// WaitsFor is why a notice waits, and so what can end the wait before the notice is due.
type WaitsFor string

// The reasons to wait.
const (
	ForServer    WaitsFor = "server"    // the mail server was down: when it accepts a mail, the wait ends for all
	ForRecipient WaitsFor = "recipient" // the server refused mail to the recipient for now: when it accepts one, the wait ends
	ForTime      WaitsFor = "time"      // only Due ends the wait
)

// AllWaitsFor lists every reason.
var AllWaitsFor = []WaitsFor{ForServer, ForRecipient, ForTime}

// Waiting is a notice that couldn't be sent and waits for a retry. It is stored as a record. When it is due, a mailer queues it with a
// new message id (Notice.QueueID) and deletes the record.
type Waiting struct {
	V      int       `json:"v"`
	Notice Notice    `json:"notice"` // as it will be queued, with Waited set
	For    WaitsFor  `json:"for"`
	Due    time.Time `json:"due"`
	Tried  time.Time `json:"tried,omitzero"`  // the last attempt; zero if there was none
	By     string    `json:"by"`              // the mailer that stored it, which also queues it when it is due
	Host   string    `json:"host,omitempty"`  // it waits for the others about this host, to be sent with them; then it is for time
	Storm  bool      `json:"storm,omitempty"` // it waits for the end of a pause in a storm, to be sent with the others of its sender; likewise
}

// Subject returns the subject under which the record is stored.
func (w *Waiting) Subject() string { return RecordSubject(RecordWaiting, w.Notice.ID) }

// Validate returns an error if a field breaks the rules.
func (w *Waiting) Validate() error {
	if v := w.Notice.V; v > newestVersion(&w.Notice) {
		return fmt.Errorf("notice: version %d: %w", v, ErrVersion)
	}
	if err := w.Notice.Validate(); err != nil {
		return fmt.Errorf("notice: %w", err)
	}
	if w.Notice.Waited == nil {
		return fmt.Errorf("notice: waited is missing")
	}
	if w.Due.IsZero() {
		return fmt.Errorf("due is missing")
	}
	if w.Host != "" && (w.Host != w.Notice.Outage.Host || w.For != ForTime) {
		return fmt.Errorf("host %q: want the host of the notice, which waits for time", Excerpt(w.Host))
	}
	if w.Storm && (w.Host != "" || w.For != ForTime || w.Notice.Outage.Host == "") {
		return fmt.Errorf("storm: want the notice of an outage, which waits for time and not for its host")
	}
	return cmp.Or(
		oneOf("reason to wait", w.For, AllWaitsFor),
		validateTime("due", w.Due),
		validateTime("tried", w.Tried),
		validateText("by", w.By, maxShortText),
	)
}

func (w *Waiting) tidy() {
	w.Notice.V = Version
	w.Notice.tidy()
	w.Due, w.Tried, w.By = stamp(w.Due), stamp(w.Tried), CleanText(w.By, maxShortText)
}

func (w *Waiting) version() *int                 { return &w.V }
func (w *Waiting) belongsOn(subject string) bool { return subject == w.Subject() }

// Waited is the history of a notice that couldn't be sent at once.
type Waited struct {
	Round    int       `json:"round"`             // how often it has been stored as a record
	Attempts int       `json:"attempts"`          // attempts to send it
	Since    time.Time `json:"since"`             // when it was queued first, by the clock of the queue's leader
	Server   string    `json:"server,omitempty"`  // the mail server of the last attempt
	Failure  string    `json:"failure,omitempty"` // why the last attempt failed
	Age      Millis    `json:"age_ms,omitempty"`  // for how long it had been tried by then, as the mailers have measured it
}

func (r *Waited) validate() error {
	if r.Round < 1 || r.Attempts < 0 {
		return fmt.Errorf("round %d, attempts %d: want at least 1 and 0", r.Round, r.Attempts)
	}
	return cmp.Or(
		validateTime("since", r.Since),
		validateElapsed(r.Age),
		validateText("server", r.Server, MaxReason),
		validateText("failure", r.Failure, MaxReason),
	)
}

func (r *Waited) tidied() *Waited {
	t := *r
	t.Since, t.Server, t.Failure = stamp(r.Since), CleanText(r.Server, MaxReason), CleanText(r.Failure, MaxReason)
	t.Age = measured(r.Age)
	return &t
}
