package quiet

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A comment on an outage of last week is no news for a mailer, so nobody can be notified because of it.
func TestCommentIsNoNews(t *testing.T) {
	b := &Book{checks: map[events.Check]map[string]*outage{}}
	now := time.Date(2026, 3, 10, 9, 0, 0, 0, time.UTC)
	r := events.Remark{Outage: "old", Host: "db1", Test: "ssh", Kind: events.Commented, Step: 7, Time: now}
	if b.RemarkAt(r, moment.Heard(now, now), now) || len(b.checks) > 0 {
		t.Error("the book has taken a comment")
	}
}
