package bus

import (
	"errors"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/testkit"
)

// While a disk hangs, an outdated leader may refuse what the real one stores. Compare-and-swap works as ever.
func TestWritesWhileADiskHangs(t *testing.T) {
	t.Parallel()
	b := openReady(t, t.TempDir())
	m, _ := b.membership.(*member)
	write := func(subject string, last uint64) (uint64, error) {
		m.disk.anyHung.Store(nil)
		testkit.Eventually(t, "the member has heard of the disk", func() bool {
			return b.nc.Publish(subjectHangs, nil) == nil && m.disk.anyHung.Load() != nil
		})
		return b.store(t.Context(), &nats.Msg{Subject: subject}, jetstream.WithExpectLastSequencePerSubject(last))
	}
	_, err := b.nc.Subscribe("two.leaders", func(msg *nats.Msg) {
		_ = msg.Respond([]byte(`{"error": {"code": 400, "err_code": 10164, "description": "wrong last sequence"}}`))
		_ = msg.Respond([]byte(`{"stream": "RECORDS", "seq": 8}`))
	})
	if err != nil {
		t.Fatal(err)
	}
	if seq, err := write("two.leaders", 7); seq != 8 || err != nil {
		t.Errorf("a write that the real leader has stored: %d, %v", seq, err)
	}

	record := events.RecordSubject(events.RecordWaiting, "a")
	first, err := write(record, 0)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := write(record, 0); !errors.Is(err, ErrConflict) {
		t.Errorf("a write with an old sequence: %v", err)
	}
	if seq, err := write(record, first); seq != first+1 || err != nil {
		t.Errorf("the write after %d: %d, %v", first, seq, err)
	}
}
