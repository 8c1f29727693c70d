//go:build elections

package apply

import (
	"sync"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
)

// A node that is alone can't know what is in force. It must not take that for "nothing", and must not wait for the lease for minutes.
func TestWithoutAMajorityThereIsNoResult(t *testing.T) {
	t.Parallel()
	c := bustest.New(t, 3)
	s := &stage{t: t, Bus: c.Bus(0), Now: time.Now}
	s.want(Request{}, hosts("h", 2, ""), Applied)
	c.Stop(1)
	c.Stop(2)
	testkit.Eventually(t, "the node knows that it is alone", func() bool { _, err := s.Bus.Sources(t.Context()); return err != nil })
	var both sync.WaitGroup
	for _, dry := range []bool{false, true} {
		r := Request{Name: "git", By: "ann", Folder: hosts("h", 3, "").folder(t), DryRun: dry}
		both.Go(func() {
			began := time.Now()
			if got, err := s.Apply(t.Context(), r); err == nil || time.Since(began) > Wait/3 {
				t.Errorf("dry run %t: %q, %v after %v", dry, got.Outcome, err, time.Since(began))
			}
		})
	}
	both.Wait()
}
