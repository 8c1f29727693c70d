package bus

import (
	"errors"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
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

// The real leader's reply to a claim may take much longer than the outdated one's refusal.
func TestClaimWaitsForTheRealLeader(t *testing.T) {
	t.Parallel()
	b := openReady(t, t.TempDir())
	m, _ := b.membership.(*member)
	m.disk.anyHung.Store(new(time.Now().Add(time.Hour)))
	if err := b.js.DeleteStream(t.Context(), events.StreamRecords); err != nil { // The test plays both of its leaders.
		t.Fatal(err)
	}
	_, err := b.nc.Subscribe(events.AllWaiting, func(msg *nats.Msg) {
		_ = msg.Respond([]byte(`{"error": {"code": 400, "err_code": 10164, "description": "wrong last sequence"}}`))
		time.AfterFunc(secondReplyWait*3/2, func() { _ = msg.Respond([]byte(`{"stream": "RECORDS", "seq": 8}`)) })
	})
	if err := errors.Join(err, b.nc.Flush()); err != nil {
		t.Fatal(err)
	}
	claim := &nats.Msg{Subject: events.RecordSubject(events.RecordWaiting, "a")}
	if seq, err := b.store(t.Context(), claim, jetstream.WithExpectLastSequencePerSubject(7)); seq != 8 || err != nil {
		t.Errorf("a claim that the real leader has stored: %d, %v", seq, err)
	}
}
