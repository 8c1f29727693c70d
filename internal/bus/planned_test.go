package bus_test

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A bulletin that waits for somebody's office hours isn't reported as one that can't be sent.
func TestPlannedBulletinsArentPending(t *testing.T) {
	t.Parallel()
	b := bustest.New(t, 1).Bus(0)
	due := time.Now().Add(time.Hour)
	put := func(key string, due time.Time) {
		t.Helper()
		n := events.Notice{
			ID: events.BulletinNoticeID(key, "ops@example.com"), Recipient: "ops@example.com", Created: noon, Waited: &events.Waited{Round: 1, Since: due},
			Bulletin: &events.Bulletin{Key: key, Kind: events.BulletinDigest, Title: "Warnings: 1 new", Text: "www/https", Time: noon},
		}
		must(t, b.PutWaiting(within(t), events.Waiting{Notice: n, For: events.ForTime, Due: due, By: "n0"}))
	}
	count := func(what string, want int) {
		t.Helper()
		n, oldest, err := b.NoticesSince(within(t))
		if err != nil || int(n) != want || oldest.After(time.Now()) {
			t.Errorf("%s: %d are pending since %v, %v", what, n, oldest, err)
		}
		if all, err := b.WaitingNotices(within(t), 10); err != nil || len(all) != want {
			t.Errorf("%s: %d are listed, %v", what, len(all), err)
		}
	}
	put("a", due)
	count("it isn't due", 0)
	put("b", noon)
	count("another one is late", 1)
	if n, err := b.CountWaiting(within(t)); err != nil || n != 2 {
		t.Errorf("%d records, %v", n, err)
	}
}
