package phone

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// RepliesFor is how long after a call or an SMS a reply counts.
const RepliesFor = 24 * time.Hour

const (
	codeDigits = 6
	mostTitle  = 260 // bytes; with the code, an SMS then has two parts at most
	mostCodes  = 10  // in one reply
)

// Code returns the short code for a secret token.
func Code(token string) string {
	sum := sha256.Sum256([]byte(token))
	return fmt.Sprintf("%0*d", codeDigits, binary.BigEndian.Uint64(sum[:])%1e6)
}

// WithCode returns the text of an SMS that can be answered.
func WithCode(title, code string) string {
	return events.Cut(title, mostTitle) + ". Reply " + code + " to acknowledge"
}

// ReadReply returns the codes in an SMS, and whether it only says OK, which answers a call. "Not OK" doesn't.
func ReadReply(text string) (codes []string, ok bool) {
	words := strings.FieldsFunc(strings.ToLower(text), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	for _, w := range words {
		if len(w) == codeDigits && strings.Trim(w, "0123456789") == "" && len(codes) < mostCodes {
			codes = append(codes, w)
		}
	}
	return codes, slices.Contains([]string{"ok", "okay", "ack", "1"}, strings.Join(words, ""))
}

// MayMean reports whether a reply may be about an outage, given the last event of its check: it is open, and began before the reply.
func MayMean(last *events.Outage, reply, now time.Time) bool {
	beganBefore := last.Opened.Before(reply.Add(time.Minute)) || moment.Ahead(last.Opened, now) // Clocks differ, or were wrong.
	return last.Event == events.Opened && beganBefore
}
