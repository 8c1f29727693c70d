// Package link proves when the link in a notification was made. With that proof, the link's page also offers the other outages that its
// recipient had got by then.
//
// The proof is in the address's query, and is worth nothing without the link's token. A link without it has only the rights of its token,
// and a node that doesn't know the query still accepts the token.
//
// "Acknowledge all" on that page skips suppressed outages. The buttons of ntfy, and of Slack and Telegram with `answers`, open no page, so
// they include the recipient's earlier outages that have the same recipients. An older button acknowledges its own outages. The chats then
// say how many are left, and ntfy gets the status 409, or no reply with `answers`. If the nodes can't store the list of outages in time,
// each button is for one outage of its own message.
package link

import (
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/key"
)

// The names in a link's query.
const (
	Sent = "sent" // the proof
	Push = "push" // a push's button sends the request, and the phone shows only whether it has succeeded
)

// A proof is the end of a second token. Its beginning is always the same: no outage, and an expiry that never comes.
const (
	noOutage = "0000000000000000"
	never    = 1 << 32
)

func beginning() string { return noOutage + "." + strconv.FormatInt(never, 36) + "." }

// claim takes the place of the recipient in the second token. No recipient has a space in its name.
func claim(token, made string) string { return token + " was made at " + made }

// Proof returns the proof that a token's link was made at a time.
func Proof(ring *key.Ring, token string, at time.Time) string {
	made := strconv.FormatInt(at.UnixMilli(), 36)
	second := ring.AnswerToken(key.Answer{Recipient: claim(token, made), Outage: noOutage, Expires: time.Unix(never, 0)})
	return made + "." + strings.TrimPrefix(second, beginning())
}

// Made returns the time in a proof. It returns the zero time if the proof is missing, changed, or that of another token.
func Made(ring *key.Ring, token, proof string) time.Time {
	made, end, _ := strings.Cut(proof, ".")
	millis, err := strconv.ParseInt(made, 36, 64)
	if err != nil {
		return time.Time{}
	}
	if _, err := ring.CheckAnswer(beginning()+end, []string{claim(token, made)}, time.Time{}); err != nil {
		return time.Time{}
	}
	return time.UnixMilli(millis)
}
