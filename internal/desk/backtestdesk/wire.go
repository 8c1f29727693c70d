package backtestdesk

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/history/backtest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	subject = "_dmonitor.tryout" // Rights gives it to nodes only.
	queue   = "mailers"

	// stepHeader says what a mailer's message to the asker is.
	stepHeader  = "Dmonitor-Step"
	stepWorking = "working"
	stepFetch   = "fetch"  // the reply is the next piece of the source, and empty after the last one
	stepAnswer  = "answer" // it has the next piece of the answer, and is empty after the last one
)

// Sizes in bytes. All traffic between two nodes shares a connection, so a notification may have to wait for one piece.
const (
	pieceSize  = 128 << 10
	mostSource = 128 << 20 // a hundred thousand checks need a fifth of it
	mostAnswer = 32 << 20
)

// timing has all durations, so that tests can shorten them.
type timing struct {
	working  time.Duration // between two signs of life
	silence  time.Duration // after which the other side counts as gone
	run      time.Duration // for one backtest, from the beginning of its turn
	ask      time.Duration // for all that Ask does
	majority time.Duration // how long Ask waits for one: longer than an election
	starting time.Duration // how long Ask waits for a mailer that may be starting
}

var defaultTiming = timing{
	working: time.Second, silence: 10 * time.Second, run: 90 * time.Second, ask: 150 * time.Second, majority: 15 * time.Second, starting: 5 * time.Second,
}

// request begins a backtest.
type request struct {
	Format int    `json:"format"` // see settingsFormat; a mailer of an earlier format would overlook the settings that it doesn't know
	By     string `json:"by"`
	Since  Since  `json:"since"`
}

// answer has one of its fields.
type answer struct {
	Report *backtest.Report `json:"report,omitempty"`
	Error  string           `json:"error,omitempty"`
}

// withoutSecrets returns a copy of a source that lacks the encrypted values, and the hashes of senders' keys.
func withoutSecrets(c events.Contribution) events.Contribution {
	for _, list := range []*[]events.Recipient{&c.Recipients, &c.Channels, &c.OnCall} {
		*list = slices.Clone(*list)
		for i := range *list {
			withhold(&(*list)[i].Sealed)
		}
	}
	c.Secrets = slices.Clone(c.Secrets)
	for i := range c.Secrets {
		withhold(&c.Secrets[i].Sealed)
	}
	c.Inbound = slices.Clone(c.Inbound)
	for i := range c.Inbound {
		withhold(&c.Inbound[i].KeyHash)
	}
	return c
}

// withhold replaces a text by a short fingerprint. The rules ask only whether there is one, and the report whether it has changed.
func withhold(text *string) {
	if *text != "" {
		sum := sha256.Sum256([]byte(*text))
		*text = "withheld-" + hex.EncodeToString(sum[:4])
	}
}
