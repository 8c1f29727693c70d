package key

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base32"
	"encoding/binary"
	"errors"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// AnswerLife is how long after an event people can answer its notification. Reminders have tokens of their own.
const AnswerLife = 7 * 24 * time.Hour

// MaxAnswer is the longest answer token, in bytes. Telegram accepts no more in a button.
const MaxAnswer = 64

// ErrNotAnswer is returned for a text that no accepted key has made for any of the recipients.
var ErrNotAnswer = errors.New("it was changed, or made for somebody who is no longer notified, or with another cluster key")

// Answer is what an answer token proves: this recipient was notified of this outage.
type Answer struct {
	Recipient string
	Outage    string
	Bundle    bool // Outage is the name of an events.Bundle: the recipient was notified of all its outages
	Expires   time.Time
}

// answerForm matches an answer token, also if its end is missing: the outage, when it expires (seconds since 1970 in base 36), and the
// proof, a MAC over everything and the recipient. The recipient isn't part of the text, so the text is short and names nobody.
var answerForm = regexp.MustCompile(`([0-9a-f]{16})\.([0-9a-z]{6,8})\.([a-z2-7]+)`)

// answerProof is the length of the proof: 128 bits in base 32.
const answerProof = 26

// AnswerToken returns the text with which a recipient can acknowledge an outage, or a bundle, without a login, until it expires. Anyone who has it can do
// so in the recipient's name. The same arguments give the same text. It returns "" without a key, or for an unusual outage id.
func (r *Ring) AnswerToken(a Answer) string {
	k, err := r.inUse()
	if err != nil {
		return ""
	}
	text := a.Outage + "." + strconv.FormatInt(a.Expires.Unix(), 36) + "." + k.answerProof(a)
	if len(text) > MaxAnswer || answerForm.FindString(text) != text {
		return ""
	}
	return text
}

// CheckAnswer returns what a token proves. Any key of the ring may have made it, for any of these recipients. The error is ErrNotAnswer, or
// ErrExpired, with which it also returns the answer.
func (r *Ring) CheckAnswer(text string, recipients []string, now time.Time) (Answer, error) {
	part := answerForm.FindStringSubmatch(text)
	if r == nil || part == nil || part[0] != text || len(part[3]) != answerProof {
		return Answer{}, ErrNotAnswer
	}
	expires, err := strconv.ParseInt(part[2], 36, 64)
	if err != nil {
		return Answer{}, ErrNotAnswer
	}
	a := Answer{Outage: part[1], Expires: time.Unix(expires, 0).UTC()}
	for _, k := range r.keys {
		for _, a.Recipient = range recipients {
			for _, a.Bundle = range []bool{false, true} {
				if !hmac.Equal([]byte(part[3]), []byte(k.answerProof(a))) {
					continue
				}
				if !now.Before(a.Expires) {
					return a, ErrExpired
				}
				return a, nil
			}
		}
	}
	return Answer{}, ErrNotAnswer
}

// HideAnswers removes answer tokens from a text. A service that refuses a notification may repeat it.
func HideAnswers(s string) string { return answerForm.ReplaceAllString(s, "[hidden]") }

// answerProof returns the MAC of an answer, as text. Recipients that differ only in case are one.
func (k *derived) answerProof(a Answer) string {
	mac := hmac.New(sha256.New, k.answers)
	for _, field := range []string{a.Outage, strings.ToLower(a.Recipient)} {
		_ = binary.Write(mac, binary.BigEndian, uint64(len(field))) // a hash never fails
		mac.Write([]byte(field))
	}
	_ = binary.Write(mac, binary.BigEndian, a.Expires.Unix())
	if a.Bundle { // Only the proof differs. So a node that knows no bundles refuses the token, and still hides it in its log.
		mac.Write([]byte("bundle"))
	}
	return strings.ToLower(base32.StdEncoding.WithPadding(base32.NoPadding).EncodeToString(mac.Sum(nil)[:16]))
}
