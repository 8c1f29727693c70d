package events

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"strconv"
	"strings"
	"time"
)

// Notice is one queued notification to one recipient: about an outage, about a trouble of dmonitor itself, or a bulletin.
type Notice struct {
	V         int       `json:"v"`
	ID        string    `json:"id"` // NoticeID, RemarkNoticeID, TroubleNoticeID or BulletinNoticeID; the mail's Message-ID contains it
	Recipient string    `json:"recipient"`
	Created   time.Time `json:"created"`             // when it was queued first
	Outage    Outage    `json:"event,omitzero"`      // the committed event that it is about
	Remark    *Remark   `json:"remark,omitempty"`    // it is about this remark, such as a reminder; then event is the latest one of the check
	HostNote  string    `json:"host_note,omitempty"` // the note of the host
	Runbook   string    `json:"runbook,omitempty"`   // the runbook of the host: an http or https URL
	Trouble   *Trouble  `json:"trouble,omitempty"`   // it is about this trouble; then the four fields above are empty
	Bulletin  *Bulletin `json:"bulletin,omitempty"`  // it is this bulletin; then there is neither an outage nor a trouble
	Instead   string    `json:"instead,omitempty"`   // who can't be reached, so that this recipient is notified
	Again     int       `json:"again,omitempty"`     // 0: the first round; 1 or 2: everybody has missed it, so the fallback has begun again
	Due       time.Time `json:"due,omitzero"`        // when it was time to notify this recipient, if that was later than the event
	Because   string    `json:"because,omitempty"`   // why this recipient is notified, for example because of being on call
	Corrects  string    `json:"corrects,omitempty"`  // id of a stale notice that may have arrived after this event's; then ID is CorrectionNoticeID
	Stale     string    `json:"stale,omitempty"`     // id of the outage or trouble that the stale notice was about
	Waited    *Waited   `json:"waited,omitempty"`    // set if the notification couldn't be sent at once
}

// QueueID returns the message id under which the notice is queued. The queue accepts each id once in 24 h, so a notice that had to
// wait needs a new one each time. Its ID doesn't change, and so the Message-ID of the mail doesn't either.
func (n *Notice) QueueID() string {
	if n.Waited == nil {
		return n.ID
	}
	return n.ID + "-" + strconv.Itoa(n.Waited.Round)
}

// NoticeID returns a hash of outage, event and recipient, so all mailers use the same id. An outage ends once for each recipient, so a
// removed event has the id of a closed one: arbiters older than removed events close the outage again when the check is added again
// and is up, and the queue then drops the second notice.
func NoticeID(outage string, e Event, recipient string) string {
	if e == Removed {
		e = Closed
	}
	sum := sha256.Sum256([]byte(outage + "\n" + string(e) + "\n" + fold(recipient)))
	return hex.EncodeToString(sum[:16])
}

// RemarkNoticeID is like NoticeID, for a notice about a remark.
func RemarkNoticeID(remark, recipient string) string {
	sum := sha256.Sum256([]byte("remark\n" + remark + "\n" + fold(recipient)))
	return hex.EncodeToString(sum[:16])
}

// TroubleNoticeID is like NoticeID, for a notice about a trouble.
func TroubleNoticeID(eventID, recipient string) string {
	sum := sha256.Sum256([]byte("trouble\n" + eventID + "\n" + fold(recipient)))
	return hex.EncodeToString(sum[:16])
}

// CorrectionNoticeID returns the id of a notice that repeats another one, because a stale one may have arrived after that.
func CorrectionNoticeID(repeated, stale string) string {
	sum := sha256.Sum256([]byte("correction\n" + repeated + "\n" + stale))
	return hex.EncodeToString(sum[:16])
}

// fold returns an address in lower case, so that addresses that differ only in case don't get the same mail twice.
func fold(address string) string { return strings.ToLower(address) }

// Subject returns the subject under which the notice is queued.
func (n *Notice) Subject() string { return NoticeSubject(n.ID) }

// Validate returns an error if a field breaks the rules.
func (n *Notice) Validate() error {
	if err := validateStoredRecipient(n.Recipient); err != nil {
		return err
	}
	want, err := n.validateEvent()
	if err != nil {
		return err
	}
	if n.Corrects != "" {
		if err := validateID("corrects", n.Corrects); err != nil {
			return err
		}
		want = CorrectionNoticeID(want, n.Corrects)
	}
	if n.Stale != "" {
		if err := validateID("stale", n.Stale); err != nil {
			return err
		}
	}
	if n.ID != want {
		return fmt.Errorf("id %q: want %q", Excerpt(n.ID), want)
	}
	if n.Instead != "" {
		if err := validateStoredRecipient(n.Instead); err != nil {
			return fmt.Errorf("instead: %w", err)
		}
	}
	if n.Again < 0 {
		return fmt.Errorf("again %d: want 0 or more", n.Again)
	}
	if n.Waited != nil {
		if err := n.Waited.validate(); err != nil {
			return fmt.Errorf("waited: %w", err)
		}
	}
	return cmp.Or(
		validateText("host_note", n.HostNote, MaxNote), ValidateRunbook(n.Runbook), validateText("because", n.Because, MaxBecause),
		validateTime("created", n.Created),
	)
}

// validateEvent checks the event that the notice is about, and returns the id that the notice must have.
func (n *Notice) validateEvent() (id string, err error) {
	if n.Bulletin != nil {
		if n.Outage.ID != "" || n.Remark != nil || n.Trouble != nil {
			return "", fmt.Errorf("has a bulletin and an event: want one of them")
		}
		return BulletinNoticeID(n.Bulletin.Key, n.Recipient), n.Bulletin.validate()
	}
	if n.Trouble != nil {
		if n.Outage.ID != "" || n.Remark != nil {
			return "", fmt.Errorf("has an outage and a trouble: want one of them")
		}
		return TroubleNoticeID(n.Trouble.ID, n.Recipient), validateCarried(nil, n.Trouble)
	}
	if err := validateCarried(&n.Outage, nil); err != nil {
		return "", err
	}
	if n.Remark == nil {
		return NoticeID(n.Outage.Outage, n.Outage.Event, n.Recipient), nil
	}
	if err := n.Remark.Validate(); err != nil {
		return "", fmt.Errorf("remark: %w", err)
	}
	if n.Remark.Check != n.Outage.Check {
		return "", fmt.Errorf("remark about %s with an event of %s", n.Remark.Check, n.Outage.Check)
	}
	return RemarkNoticeID(n.Remark.ID, n.Recipient), nil
}

func (n *Notice) tidy() {
	n.Created, n.HostNote = stamp(n.Created), CleanText(n.HostNote, MaxNote)
	n.Due, n.Because = stamp(n.Due), CleanText(n.Because, MaxBecause)
	if n.Waited != nil {
		n.Waited = n.Waited.tidied()
	}
	if n.Remark != nil {
		r := *n.Remark
		r.V = Version
		r.tidy()
		n.Remark = &r
	}
	switch {
	case n.Bulletin != nil:
		n.Bulletin = n.Bulletin.tidied()
		return
	case n.Trouble != nil:
		n.Trouble = n.Trouble.tidied()
		return
	}
	n.Outage.V = Version
	n.Outage.tidy()
}

func (n *Notice) version() *int                 { return &n.V }
func (n *Notice) belongsOn(subject string) bool { return subject == n.Subject() }

// Delivery records how sending a notice ended.
type Delivery struct {
	V        int     `json:"v"`
	Notice   string  `json:"notice"`
	Outcome  Outcome `json:"outcome"`
	Remark   string  `json:"remark,omitempty"`   // id of the remark that the notice was about
	Trouble  string  `json:"trouble,omitempty"`  // id of the trouble event that the notice was about; then the fields from Outage to Check are empty
	Bulletin string  `json:"bulletin,omitempty"` // key of the bulletin that the notice was; then they are empty, too
	Corrects string  `json:"corrects,omitempty"` // id of the stale notice that this one corrected
	Outage   string  `json:"outage"`
	Event    Event   `json:"event"`
	Check
	Recipient string    `json:"recipient"`
	Time      time.Time `json:"time"`
	After     time.Time `json:"after,omitzero"` // Time of a delivery just before, about the same check and recipient, that the mailer knew when it began
	Attempts  int       `json:"attempts"`
	Answer    string    `json:"answer,omitempty"` // the mail server's answer, or why the mailer gave up
	By        string    `json:"by"`               // the mailer

	// Code says to programs what Answer says to people, such as "needless" for a notice that needed no message of its own. "plain" adds
	// nothing to Outcome, and readers treat a value that they don't know like that. It is empty in old stored deliveries.
	Code string `json:"code,omitempty"`

	// InVain says of a failed call whether the reason is that the phone rang, and woke nobody: "no", "unanswered" (also declined or busy),
	// "unacknowledged" (answered, perhaps by a mailbox) or "not_repeated" (it rang in vain in an earlier round, and wasn't rung again).
	// Readers treat a value that they don't know as "unanswered". It is empty in all other deliveries, and in old stored ones.
	InVain string `json:"in_vain,omitempty"`
}

// Subject returns the subject under which the delivery is stored.
func (d *Delivery) Subject() string { return DeliverySubject(d.Outcome, d.Notice) }

// Validate returns an error if a field breaks the rules.
func (d *Delivery) Validate() error {
	if err := d.Outcome.validate(); err != nil {
		return err
	}
	if err := validateID("notice", d.Notice); err != nil {
		return err
	}
	if strings.ContainsAny(d.Notice, ".*>") {
		return fmt.Errorf("notice %q: not one subject token", Excerpt(d.Notice))
	}
	if d.Corrects != "" {
		if err := validateID("corrects", d.Corrects); err != nil {
			return err
		}
	}
	if err := d.validateEvent(); err != nil {
		return err
	}
	if err := validateStoredRecipient(d.Recipient); err != nil {
		return err
	}
	if d.Attempts < 0 {
		return fmt.Errorf("attempts %d: want 0 or more", d.Attempts)
	}
	return cmp.Or(
		validateTime("time", d.Time),
		validateTime("after", d.After),
		validateText("answer", d.Answer, MaxOutput),
		validateText("by", d.By, maxShortText),
		validateText("code", d.Code, maxShortText),
		validateText("in_vain", d.InVain, maxShortText),
	)
}

// validateEvent checks the event that the notice was about.
func (d *Delivery) validateEvent() error {
	if d.Trouble != "" || d.Bulletin != "" {
		if d.Remark != "" || d.Outage != "" || d.Event != "" || d.Check != (Check{}) || d.Trouble != "" && d.Bulletin != "" {
			return fmt.Errorf("has more than one of an outage, a trouble and a bulletin: want one of them")
		}
		return validateID("trouble or bulletin", d.Trouble+d.Bulletin)
	}
	if d.Remark != "" {
		if err := validateID("remark", d.Remark); err != nil {
			return err
		}
	}
	if err := validateID("outage", d.Outage); err != nil {
		return err
	}
	if err := d.Event.validate(); err != nil {
		return err
	}
	return d.Check.Validate()
}

func (d *Delivery) tidy() {
	d.Answer, d.By = CleanText(d.Answer, MaxOutput), CleanText(d.By, maxShortText)
	d.Time, d.After = stamp(d.Time), stamp(d.After)
}

func (d *Delivery) version() *int                 { return &d.V }
func (d *Delivery) belongsOn(subject string) bool { return subject == d.Subject() }
