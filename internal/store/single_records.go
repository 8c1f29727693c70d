package store

import (
	"crypto/sha256"
	"encoding/hex"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/expiry"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
)

// Conflicts returns the record of when each conflict between sources began, by the conflict's key.
func Conflicts(b *bus.Bus) Record[map[string]time.Time] {
	return conflictsKind.at(b, "all").about("when the conflicts began")
}

// Expiry returns the record of what will run out.
func Expiry(b *bus.Bus) Record[expiry.Record] {
	return expiryKind.at(b, "all").about("which credentials are in use")
}

// Shown returns the record with the id of the last remark that a mailer has undertaken to show in the chats.
func Shown(b *bus.Bus) Record[string] {
	return shownKind.at(b, "all").about("which acknowledgements the chats show")
}

// Feed returns the record with the secret of a person's calendar feed. The caller encrypts it.
func Feed(b *bus.Bus, person string) Record[string] {
	return feedKind.at(b, person).about("the address of a calendar feed")
}

// SealedCertificate is a certificate or an account of https: auto. The caller encrypts it.
type SealedCertificate struct {
	Text string
	Life time.Duration // how long to keep it; 0: for ever. A reader always gets 0.
}

// Certificate returns the record of one name or account of https: auto.
func Certificate(b *bus.Bus, id string) Record[SealedCertificate] {
	return certificateKind.at(b, id).about("the record of a certificate")
}

// Calls returns the record of the recent calls to a recipient.
func Calls(b *bus.Bus, recipient string) Record[phone.Log] {
	return callsKind.at(b, phoneName(recipient)).about("the calls to " + recipient)
}

// Replies returns the record of what has become of a recipient's replies.
func Replies(b *bus.Bus, recipient string) Record[phone.Replies] {
	return repliesKind.at(b, phoneName(recipient)).about("the replies of " + recipient)
}

func phoneName(recipient string) string {
	sum := sha256.Sum256([]byte(strings.ToLower(recipient)))
	return hex.EncodeToString(sum[:8])
}
