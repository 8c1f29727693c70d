package statuspage

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// After a restore, the queue has forgotten a notice that was sent. A node still finds its delivery, and queues only the other notice.
func TestASentNoticeIsNotQueuedAgain(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		s := New(Options{Bus: b, Now: time.Now})
		update := events.Bulletin{Key: "update-1", Kind: events.BulletinIncident, Time: time.Now(), Title: "[Shop] Cards fail", Text: "We look into it."}
		noticeTo := func(to string) events.Notice {
			return events.Notice{ID: events.BulletinNoticeID(update.Key, to), Recipient: to, Created: time.Now(), Bulletin: &update}
		}
		sent, unsent := noticeTo("ann@example.com"), noticeTo("bob@example.com")
		err := b.PutDelivery(t.Context(), events.Delivery{
			Notice: sent.ID, Outcome: events.Sent, Bulletin: update.Key, Recipient: sent.Recipient, Time: time.Now(), Attempts: 1, By: "fra",
		})
		if err != nil {
			t.Fatal(err)
		}
		for _, n := range []events.Notice{sent, unsent} {
			if err := s.queue(t.Context(), n); err != nil {
				t.Fatal(err)
			}
		}
		if queued, err := b.WaitingNotices(t.Context(), 10); err != nil || len(queued) != 1 || queued[0].ID != unsent.ID {
			t.Errorf("the queue has %+v; %v", queued, err)
		}
	})
}
