package mailer

import (
	"context"
	"errors"
	"time"

	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// patientBus is a bus whose reads don't time out on a busy machine. A mailer waits only briefly for answers that improve a mail, and then
// sends the mail without them. A longer timing.courtesy isn't enough, because the bus has time limits of its own.
type patientBus struct{ *bus.Bus }

// readPatiently ignores the deadline of ctx, and repeats a read that fails. After a standstill of 2 s the server may also close the
// connection.
func readPatiently[T any](ctx context.Context, read func(context.Context) (T, error)) (T, error) {
	long, cancel := context.WithTimeout(context.WithoutCancel(ctx), patience)
	defer cancel()
	for {
		got, err := read(long)
		if err == nil || errors.Is(err, bus.ErrNotFound) || long.Err() != nil {
			return got, err
		}
		pause(long, askAgain)
	}
}

func (b patientBus) FindNotice(ctx context.Context, notice string) (bus.Found, error) {
	return readPatiently(ctx, func(ctx context.Context) (bus.Found, error) { return b.Bus.FindNotice(ctx, notice) })
}

func (b patientBus) FindDelivery(ctx context.Context, notice string) (*events.Delivery, error) {
	return readPatiently(ctx, func(ctx context.Context) (*events.Delivery, error) { return b.Bus.FindDelivery(ctx, notice) })
}

func (b patientBus) WaitingNotice(ctx context.Context, notice string) (bus.WaitingRecord, error) {
	return readPatiently(ctx, func(ctx context.Context) (bus.WaitingRecord, error) { return b.Bus.WaitingNotice(ctx, notice) })
}

// ResultsOf only ignores the deadline, because the bus repeats this read by itself.
func (b patientBus) ResultsOf(ctx context.Context, c events.Check, since time.Time, handle func(bus.Arrived) error) error {
	return b.Bus.ResultsOf(context.WithoutCancel(ctx), c, since, handle)
}
