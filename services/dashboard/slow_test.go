package dashboard

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// A page waits only briefly for a long read, which goes on meanwhile and isn't repeated soon. A quick read is repeated each time, and a
// failed one is reported.
func TestSlow(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var s slow[int32]
		var reads atomic.Int32
		over := make(chan struct{})
		defer close(over)
		want := func(key string, takes time.Duration, failure error, value int32) {
			t.Helper()
			began := time.Now()
			got, known, err := s.get(over, question[int32]{key: key, read: func(ctx context.Context) (int32, error) {
				select {
				case <-time.After(takes):
					return reads.Add(1), failure
				case <-ctx.Done():
					return 0, ctx.Err()
				}
			}})
			if got != value || known != (value > 0) || !errors.Is(err, failure) || time.Since(began) > slowPatience {
				t.Errorf("%s: %d, %t, %v after %v: want %d, %v", key, got, known, err, time.Since(began), value, failure)
			}
		}
		want("long", 10*time.Second, nil, 0)
		want("long", 10*time.Second, nil, 0)
		time.Sleep(time.Minute)
		want("long", 10*time.Second, nil, 1)
		time.Sleep(slowRest * 10 * time.Second)
		want("long", 10*time.Second, nil, 1) // the old answer, while the new one is read
		time.Sleep(time.Minute)
		want("long", 10*time.Second, nil, 2)

		want("quick", 0, nil, 3)
		want("quick", 0, nil, 4)
		want("failing", 0, errors.ErrUnsupported, 0)

		for i := range 3 * slowMost {
			want(fmt.Sprint(i), time.Minute, nil, 0)
		}
		if time.Sleep(2 * time.Minute); reads.Load() != 5+slowMost {
			t.Errorf("%d reads were finished: want only those of the last %d questions, and 5 before", reads.Load(), slowMost)
		}
		time.Sleep(slowKept)
		s.mu.Lock()
		defer s.mu.Unlock()
		if len(s.all) != 0 {
			t.Errorf("%d answers are kept that nobody uses", len(s.all))
		}
	})
}

func TestADownloadWaitsForTheHistory(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var s slow[int]
		q := question[int]{awaited: t.Context().Done(), read: func(context.Context) (int, error) {
			time.Sleep(time.Minute)
			return 7, nil
		}}
		if got, known, err := s.get(t.Context().Done(), q); got != 7 || !known || err != nil {
			t.Errorf("%d, %t, %v", got, known, err)
		}
	})
}
