package bus

import (
	"context"
	"fmt"
	"hash/crc32"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/remarkcode"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// commentSteps is the highest step of a comment.
const commentSteps = 1_000_000

// comment stores a comment on an outage, which may have ended.
func (b *Bus) comment(ctx context.Context, o events.Order, now time.Time) (Done, error) {
	outage, err := b.outageToComment(ctx, *o.Check, o.Outage)
	if err != nil {
		return Done{}, fmt.Errorf("comment on the outage of %s: %w", o.Check, err)
	}
	r := events.Remark{
		Outage: outage, Check: *o.Check, Kind: events.Commented, Step: commentStep(o, now), Time: now, By: o.By, Reason: o.Because,
		Code: remarkcode.Plain,
	}
	r.ID = events.RemarkID(r.Outage, r.Kind, r.Step)
	ctx, stop := context.WithTimeout(ctx, callWait)
	defer stop()
	return Done{Remark: &r}, b.PutRemark(ctx, r)
}

// commentStep returns the number that tells a comment from the others. If comments were counted, two people who write at the same moment
// would get the same id, and the log would drop one comment. With a checksum, it drops only a form that was sent twice.
func commentStep(o events.Order, now time.Time) int {
	sum := crc32.ChecksumIEEE(fmt.Appendln(nil, o.By, now.Truncate(time.Minute).Unix(), o.Because))
	return 1 + int(sum%commentSteps)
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
