package bus

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// PutMonth stores a part of the totals of a month, unless there is one already: the first one counts for ever.
func (b *Bus) PutMonth(ctx context.Context, m events.Month) error {
	data, err := events.Encode(&m)
	if err == nil {
		data, err = squeeze(data)
	}
	if err != nil {
		return err
	}
	msg := &nats.Msg{Subject: m.Subject(), Data: data, Header: nats.Header{headerEncoding: {encodingGzip}}}
	_, err = b.store(ctx, msg, jetstream.WithExpectLastSequencePerSubject(0))
	if err != nil && !errors.Is(err, ErrConflict) {
		return fmt.Errorf("write the totals of %s: %w", m.Month, err)
	}
	return nil
}

// Month passes each part of the totals of a month, such as 2026-11, to handle. There are none before the month is over, and none of
// months before this version was installed. Any member that has a copy answers.
func (b *Bus) Month(ctx context.Context, month string, handle func(events.Month) error) error {
	var parts []string
	for part := range events.MonthParts {
		parts = append(parts, events.MonthSubject(month, part))
	}
	read := decoded(b, func(m events.Month, _ time.Time) error { return handle(m) })
	err := b.readDirect(ctx, events.StreamRecords, directReq{MultiLast: parts}, read)
	if b.noRecords(ctx, err) {
		return nil
	}
	return err
}
