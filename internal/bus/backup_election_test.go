package bus

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

// electing answers as members without a leader do. After the election it has another error, which ends the test.
type electing struct {
	jetstream.JetStream
	until time.Time
}

var errElected = errors.New("there is a leader")

func (e electing) Stream(context.Context, string) (jetstream.Stream, error) {
	if time.Now().Before(e.until) {
		return nil, &jetstream.APIError{Code: 503, ErrorCode: 10008, Description: "JetStream system temporarily unavailable"}
	}
	return nil, errElected
}

func TestBackupWaitsForAnElection(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		for lasts, waits := range map[time.Duration]bool{9 * time.Second: true, time.Hour: false} {
			_, err := streamsAfterElection(t.Context(), electing{until: time.Now().Add(lasts)})
			if err == nil || errors.Is(err, errElected) != waits {
				t.Errorf("an election of %v: %v", lasts, err)
			}
		}
	})
}
