package mailer

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// overtaking is a bus that answers about an end first. Then another mailer records WAS DOWN, and then it answers about the beginning.
type overtaking struct {
	*bus.Bus
	beginning, end events.Notice
	recorded       chan struct{}
}

func (o overtaking) FindNotice(ctx context.Context, id string) (bus.Found, error) {
	if id == o.beginning.ID {
		select {
		case <-o.recorded:
		case <-ctx.Done():
		}
		return o.Bus.FindNotice(ctx, id)
	}
	defer close(o.recorded)
	f, err := o.Bus.FindNotice(ctx, id)
	return f, errors.Join(err, o.PutDelivery(ctx, sentBy("other", o.end)), o.PutDelivery(ctx, sentBy("other", o.beginning)))
}

// TestNoticesAreSearchedSideBySide: no search waits for another one, and yet an end never seems unsent after its WAS DOWN.
func TestNoticesAreSearchedSideBySide(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		now := time.Now()
		b := overtaking{
			Bus: faketime.Member(t).Bus(0), recorded: make(chan struct{}),
			beginning: noticeFor(outageOf(ssh, "r1", events.Opened, now, now), "ops@example.com"),
			end:       noticeFor(outageOf(ssh, "r1", events.Closed, now, now), "ops@example.com"),
		}
		ctx, cancel := context.WithTimeout(t.Context(), patience)
		defer cancel()
		found, err := findNotices(ctx, b, []string{b.beginning.ID, b.end.ID})
		if err != nil || found[0].Delivery == nil || found[1].Delivery == nil {
			t.Errorf("found %+v, %v; want both deliveries", found, err)
		}
	})
}

func TestLastEventIsReadOnRequestHoweverOldItIs(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		commit(t, b, hostDown(1, time.Now()), 0)
		for last, want := range map[bool]int{false: 0, true: 1} {
			m, _ := idle(t, b, "")
			err := m.readEvents(t.Context(), outbox.ReadEvents{Since: time.Now().Add(time.Hour), Last: last})
			if err != nil || len(m.steps) != want {
				t.Errorf("asked for the last events: %t; the outbox gets %d, want %d (%v)", last, len(m.steps), want, err)
			}
		}
	})
}
