package bus

import (
	"context"
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/remarkcode"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// comment stores a comment on an outage, which may have ended.
func (b *Bus) comment(ctx context.Context, o events.Order, now time.Time) (Done, error) {
	outage, err := b.outageToComment(ctx, *o.Check, o.Outage)
	if err != nil {
		return Done{}, fmt.Errorf("comment on the outage of %s: %w", o.Check, err)
	}
	r := remarkcode.Comment(*o.Check, outage, o.By, o.Because, now)
	ctx, stop := context.WithTimeout(ctx, callWait)
	defer stop()
	return Done{Remark: &r}, b.PutRemark(ctx, r)
}

// outageToComment returns the id of a check's latest outage if id is empty. Otherwise it makes sure that the outage is that check's,
// because a person's rights are about checks.
func (b *Bus) outageToComment(ctx context.Context, c events.Check, id string) (string, error) {
	last, err := b.LastOutage(ctx, c)
	if err != nil {
		return "", err
	}
	if id == "" || id == last.Outage.Outage {
		return last.Outage.Outage, nil
	}
	found := false
	err = b.OutagesOf(ctx, c, time.Time{}, func(o Committed) error {
		found = found || o.Outage.Outage == id
		return nil
	})
	if err == nil && !found {
		err = ErrNotFound
	}
	return id, err
}
