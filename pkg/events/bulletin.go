package events

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"time"
)

// BulletinKind is what a bulletin is about. Newer versions may add kinds: readers treat all kinds alike.
type BulletinKind string

// The kinds.
const (
	BulletinDigest  BulletinKind = "digest"  // the warnings of a day
	BulletinWarning BulletinKind = "warning" // a warning, at once
	BulletinReport  BulletinKind = "report"  // the availability of a month
	BulletinTurn    BulletinKind = "turn"    // a reminder of a turn on call
	BulletinGroup   BulletinKind = "group"   // a list of hosts that waits
	BulletinSource  BulletinKind = "source"  // a node lacks files that it had, which stay in force
)

// Limits of a bulletin, in bytes. Text that is longer is cut.
const (
	MaxBulletinTitle = 200
	MaxBulletinText  = 256 << 10
)

// Bulletin is a text for people that is about neither an outage nor a trouble, such as a digest or a report. It is written once, and sent
// like any other notification. Each recipient gets the bulletin with a key once.
type Bulletin struct {
	Key   string       `json:"key"` // names the bulletin, such as report-2026-11; other mailers that write the same one use the same key
	Kind  BulletinKind `json:"kind"`
	Title string       `json:"title"` // one line
	Text  string       `json:"text"`
	Time  time.Time    `json:"time"` // the moment to which it belongs; for each mailer the same

	// For incident managers, which open an incident for a warning and must be told when it is over.
	Incident string `json:"incident,omitempty"` // the key of the incident; empty: Key
	Ends     bool   `json:"ends,omitempty"`     // the bulletin ends the incident instead of opening it

	// Report says the same as Text. Its Kind is BulletinIncident, so that mailers add no link for operators.
	Report *PageReport `json:"report,omitempty"`
}

// BulletinNoticeID is like NoticeID, for a notice about a bulletin.
func BulletinNoticeID(key, recipient string) string {
	sum := sha256.Sum256([]byte("bulletin\n" + key + "\n" + fold(recipient)))
	return hex.EncodeToString(sum[:16])
}

func (b *Bulletin) validate() error {
	if b.Title == "" || b.Time.IsZero() {
		return fmt.Errorf("bulletin %q: title or time is missing", Excerpt(b.Key))
	}
	return cmp.Or(
		validateID("bulletin", b.Key),
		validateID("incident", cmp.Or(b.Incident, b.Key)),
		validateWord("kind of bulletin", string(b.Kind), MaxTestLen, true),
		validateText("title", b.Title, MaxBulletinTitle),
		validateText("text", b.Text, MaxBulletinText),
		validateTime("time", b.Time),
	)
}

// tidied returns a copy as a reader gets it.
func (b *Bulletin) tidied() *Bulletin {
	t := *b
	t.Title, t.Text, t.Time = CleanText(b.Title, MaxBulletinTitle), CleanText(b.Text, MaxBulletinText), stamp(b.Time)
	return &t
}
