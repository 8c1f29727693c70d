package troublecode

import (
	"crypto/sha256"
	"encoding/hex"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Fingerprint returns events.Trouble.Quotes for a problem. It leaves out the cause: a server may word each refusal differently, while the
// trouble keeps the first one.
func Fingerprint(p events.Problem) string {
	sum := sha256.Sum256([]byte(p.Code + "\n" + p.Subject))
	return hex.EncodeToString(sum[:8])
}

// Quotes reports whether the reason of a trouble is about a problem.
func Quotes(t events.Trouble, p events.Problem) bool {
	if t.Quotes == "" {
		return wordsQuote(t, p)
	}
	return t.Quotes == Fingerprint(p)
}
