package bus

import (
	"errors"
	"testing"
	"time"
)

// A member that stood still for a minute has not listened for a minute.
func TestPauseIsNoSilence(t *testing.T) {
	t.Parallel()
	listen := func() (chan struct{}, chan time.Time, chan error) {
		heard, ticks, result := make(chan struct{}, 1), make(chan time.Time), make(chan error, 1)
		go func() { result <- awaitSilence(t.Context(), heard, ticks) }()
		return heard, ticks, result
	}

	heard, ticks, result := listen()
	ticks <- time.Now().Add(time.Minute)
	heard <- struct{}{}
	if err := <-result; !errors.Is(err, ErrThere) {
		t.Errorf("the node was heard after the pause: %v", err)
	}

	_, ticks, result = listen()
	for i := range listenSteps {
		select {
		case ticks <- time.Now():
		case err := <-result:
			t.Fatalf("it ended after %d of %d ticks: %v", i, listenSteps, err)
		}
	}
	if err := <-result; err != nil {
		t.Errorf("the node was never heard: %v", err)
	}
}
