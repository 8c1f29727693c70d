package store

import (
	"context"
	"fmt"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// stateWait is the time limit for asking what a stream has. During an election, some requests are never answered.
const stateWait = 2 * time.Second

// RecordNews reads the records of one kind as they are stored. One goroutine may use it.
type RecordNews[T any] struct {
	bus   *bus.Bus
	kind  kind[T]
	after uint64 // the sequence of the last record that was read
}

// AlertNews returns the news of the records of alerts.
func AlertNews(b *bus.Bus) *RecordNews[alert.Record] {
	return &RecordNews[alert.Record]{bus: b, kind: alertKind}
}

// UpdateNews returns the news of what people write about incidents.
func UpdateNews(b *bus.Bus) *RecordNews[customer.Update] {
	return &RecordNews[customer.Update]{bus: b, kind: updateKind}
}

// HistoryNews returns the news of the versions of sources.
func HistoryNews(b *bus.Bus) *RecordNews[History] {
	return &RecordNews[History]{bus: b, kind: historyKind}
}

// Read calls handle for the records that were stored after the last one that it has read. Until it has read one, it begins at a time. It
// needs a majority.
func (n *RecordNews[T]) Read(ctx context.Context, since time.Time, handle func(Stored[T])) error {
	state, err := streamState(ctx, n.bus, events.StreamRecords)
	if err != nil {
		return err
	}
	if state.LastSeq < n.after { // The stream was replaced, as by a restore.
		n.after = 0
	}
	last, err := n.kind.each(ctx, n.bus, selection{name: ">", after: n.after, since: since}, handle)
	n.after = last.Seq
	return err
}

// streamState asks the leader of a stream what the stream has.
func streamState(ctx context.Context, b *bus.Bus, name string) (jetstream.StreamState, error) {
	ctx, stop := context.WithTimeout(ctx, stateWait)
	defer stop()
	s, err := b.JetStream().Stream(ctx, name)
	if err != nil {
		return jetstream.StreamState{}, fmt.Errorf("ask what %s has: %w", name, err)
	}
	return s.CachedInfo().State, nil
}
