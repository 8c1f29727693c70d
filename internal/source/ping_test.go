package source

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/pingsecret"
	"github.com/dmonitor/dmonitor/internal/testrun"
)

// A node publishes its file a moment after the command has written it.
func TestOnlyOneNodeCreatesThePing(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		ctx, stop := context.WithTimeout(t.Context(), testrun.Patience())
		defer stop()
		var written atomic.Int32
		var running sync.WaitGroup
		for _, node := range []string{"oslo", "paris", "tokyo"} {
			c := compiled(t, node, folderOf(map[string]string{"secrets.d/ping": node}, monday))
			publishLater := func() {
				time.Sleep(300 * time.Millisecond)
				if err := b.PutContribution(ctx, c); err != nil {
					t.Error(err)
				}
			}
			running.Go(func() {
				all, err := NewShelf(b).CreatePing(ctx, func() error {
					written.Add(1)
					running.Go(publishLater)
					return nil
				})
				if err != nil || !pingsecret.IsIn(all) {
					t.Errorf("%s has no secret: %v", node, err)
				}
			})
		}
		running.Wait()
		if n := written.Load(); n != 1 {
			t.Errorf("%d nodes have written the file", n)
		}
	})
}
