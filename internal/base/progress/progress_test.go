package progress

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

const patience = 5 * time.Second

// endsAfter fails the test unless a context times out after exactly so long.
func endsAfter(ctx context.Context, t *testing.T, want time.Duration) {
	t.Helper()
	began := time.Now()
	<-ctx.Done()
	if got := time.Since(began); got != want || !errors.Is(ctx.Err(), context.DeadlineExceeded) {
		t.Errorf("it ends after %v with %v, want a time-out after %v", got, ctx.Err(), want)
	}
}

func TestCallWaitsWhileEarlierOnesAreAnswered(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var l Line
		var ends []func(bool)
		for range 10 {
			_, end := l.Begin(t.Context(), patience)
			ends = append(ends, end)
		}
		last, end := l.Begin(t.Context(), patience)
		defer end(false)
		derived, stop := context.WithTimeout(last, time.Hour)
		defer stop()
		for _, end := range ends {
			time.Sleep(patience - time.Second)
			end(true)
		}
		endsAfter(derived, t, patience)
	})
}

func TestOnlyAnswersToEarlierCallsCount(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var l Line
		_, earlier := l.Begin(t.Context(), patience)
		lost, end := l.Begin(t.Context(), patience)
		defer end(false)
		_, later := l.Begin(t.Context(), patience)
		time.Sleep(time.Second)
		earlier(false)
		later(true)
		endsAfter(lost, t, patience-time.Second)
	})
}

func TestTimeInAQueueCountsWhileNothingIsAnswered(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var l Line
		queued := time.Now()
		time.Sleep(time.Minute)
		stuck, end := l.BeginQueued(t.Context(), queued, patience)
		endsAfter(stuck, t, 0)
		end(true)

		time.Sleep(time.Second)
		slow, end := l.BeginQueued(t.Context(), queued, patience)
		defer end(false)
		endsAfter(slow, t, patience-time.Second)
	})
}

func TestCancellationIsNoTimeOut(t *testing.T) {
	t.Parallel()
	parent, cancel := context.WithCancel(t.Context())
	ctx, end := new(Line).Begin(parent, time.Hour)
	defer end(false)
	cancel()
	if <-ctx.Done(); !errors.Is(ctx.Err(), context.Canceled) {
		t.Errorf("it ends with %v", ctx.Err())
	}
}
