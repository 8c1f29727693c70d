//go:build elections

package backtestdesk

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A node that is alone still has a mailer and a copy of the history. But that copy may lack the outages in which the files differ.
func TestWithoutAMajorityThereIsNoReport(t *testing.T) {
	t.Parallel()
	c := bustest.New(t, 3)
	s := stageOn(t, c.Bus(0))
	s.serve(counting)
	_, err := s.ask(t.Context(), proposal(events.Contribution{}))
	must(t, err)
	c.Stop(1)
	c.Stop(2)
	testkit.Eventually(t, "the node knows that it is alone", func() bool { return s.bus.Majority(t.Context()) != nil })
	s.timing.majority = time.Second
	if r, err := s.ask(t.Context(), proposal(events.Contribution{})); r != nil || err == nil || !strings.Contains(err.Error(), "there is no majority") {
		t.Errorf("%v, %v", r, err)
	}
}
