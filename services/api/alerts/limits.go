package alerts

import (
	"errors"
	"io"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"github.com/dmonitor/dmonitor/internal/rules/inbound"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
)

// Limits of one request, in bytes.
const (
	maxGroup = 8 << 20   // of a webhook
	maxEvent = 512 << 10 // of the other formats; it is PagerDuty's
)

// Limits of one file on one node.
const (
	alertsPerSecond = 200
	alertsAtOnce    = 2 * inbound.MaxGroup
	bytesPerSecond  = 1 << 20
	bytesAtOnce     = 4 * maxGroup
	maxUnanswered   = 200 // requests; a listener has 500 connections
)

// limits is how much one sender may still bring.
type limits struct {
	alerts, bytes *rate.Limiter
	unanswered    atomic.Int32
}

func newLimits() *limits {
	return &limits{alerts: rate.NewLimiter(alertsPerSecond, alertsAtOnce), bytes: rate.NewLimiter(bytesPerSecond, bytesAtOnce)}
}

var (
	errFlood = errors.New("too many bytes")
	overload = refusal.New(refusal.Unavailable, "too many alerts from this sender; try again")
)

// metered is a body that counts against a limit while it arrives.
type metered struct {
	io.Reader
	limit *rate.Limiter
}

func (m metered) Read(p []byte) (int, error) {
	n, err := m.Reader.Read(p)
	if !m.limit.AllowN(time.Now(), n) {
		return 0, errFlood
	}
	return n, err
}

// readBody returns a body of at most so many bytes.
func readBody(from io.Reader, announced, most int64) ([]byte, *refusal.Error) {
	tooLarge := refusal.Newf(refusal.TooLarge, "the body is larger than %d KiB", most>>10)
	if announced > most {
		return nil, tooLarge
	}
	switch body, err := io.ReadAll(io.LimitReader(from, most+1)); {
	case errors.Is(err, errFlood):
		return nil, overload
	case err != nil:
		return nil, refusal.New(refusal.Unavailable, "only a part of the body has arrived")
	case int64(len(body)) > most:
		return nil, tooLarge
	default:
		return body, nil
	}
}
