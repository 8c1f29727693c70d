package outbox

import (
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/delivery"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// manner is how a notice became final. A delivery says that only in the words of its answer, which package delivery reads.
type manner uint8

const (
	byServer  manner = iota // the answer is a server's reply, a channel's reference, or why the notice was given up
	byTurn                  // it was sent without the queue, or its sender couldn't record it in time
	dropped                 // it needed no message of its own
	overtaken               // likewise, because another message has said that its story is over
	removed                 // it was given up because its recipient had no file
)

func mannerOf(d *events.Delivery) manner {
	switch {
	case delivery.ByTurn(d):
		return byTurn
	case delivery.ToRemoved(d):
		return removed
	case !delivery.Needless(d):
		return byServer
	case delivery.Overtaken(d):
		return overtaken
	default:
		return dropped
	}
}

// needless reports whether the notice is final without a message of its own.
func (m manner) needless() bool { return m == dropped || m == overtaken }

// answerByTurn returns the answer of a notice that a mailer has sent without a majority.
func answerByTurn(by string, at time.Time) string {
	return fmt.Sprintf(delivery.WithoutMajority+" by %s at %s", by, at.UTC().Format(time.RFC3339))
}

// answerDropped returns the answer of a notice that needs no message of its own.
func answerDropped(why string) string { return delivery.NotSentSeparately + ": " + why }

// answerOvertaken returns the answer of a notice whose story is over, as some other notification has said.
func answerOvertaken(by string) string { return answerDropped(by + delivery.SaidEnded) }
