package sleep

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

func TestFor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		ctx, stop := context.WithTimeout(t.Context(), time.Minute)
		defer stop()
		if !For(ctx, time.Second) || time.Since(began) != time.Second {
			t.Errorf("a whole second has taken %s, or doesn't count as whole", time.Since(began))
		}
		if For(ctx, time.Hour) || time.Since(began) != time.Minute {
			t.Errorf("the end of the context was noticed after %s, or not at all", time.Since(began))
		}
		for range 100 { // If both are ready, select would choose at random.
			if For(ctx, 0) {
				t.Fatal("a loop without a pause would go on after the end of its context")
			}
		}
	})
}
