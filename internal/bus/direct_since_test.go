package bus_test

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// What a mailer reads before a notification, and every minute, takes one request.
func TestAMemberDoesNotCheckTheSearchBeforeANotification(t *testing.T) {
	t.Parallel()
	b, ctx := bus.AsInCluster(bustest.New(t, 1).Bus(0)), within(t)
	ignore := func(events.Remark) error { return nil }
	must(t, b.RemarksOf(ctx, check("web"), time.Now().Add(-24*time.Hour), ignore))
	must(t, b.Remarks(ctx, time.Now().Add(-90*time.Second), ignore))
	if n := bus.DirectReads(b); n != 2 {
		t.Errorf("two reads took %d requests", n)
	}
}
