package mailer

import (
	"fmt"
	"runtime"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// storeWaiting stores records as fast as the bus accepts them.
func storeWaiting(t *testing.T, b *bus.Bus, n int, to string) {
	t.Helper()
	js, err := jetstream.New(b.Conn(), jetstream.WithPublishAsyncMaxPending(n))
	if err != nil {
		t.Fatal(err)
	}
	now := time.Now()
	for i := range n {
		notice := noticeFor(outageOf(hostOf(fmt.Sprint("db", i)), "r1", events.Opened, now, now), to)
		notice.Waited = &events.Waited{Round: 1, Attempts: 1, Since: now, Server: "smtp://elsewhere:25"}
		w := events.Waiting{Notice: notice, For: events.ForRecipient, Due: now.Add(time.Hour), Tried: now, By: "mailer-0"}
		data, err := events.Encode(&w)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := js.PublishMsgAsync(&nats.Msg{Subject: w.Subject(), Data: data}); err != nil {
			t.Fatal(err)
		}
	}
	select {
	case <-js.PublishAsyncComplete():
	case <-time.After(patience):
		t.Fatal("not all could be stored")
	}
}

// TestManyWait: however many notices wait when a mailer starts, it sends a new notice to somebody else at once, and reads the
// others in bounded memory.
func TestManyWait(t *testing.T) {
	n := testkit.Volume(10_000, 1000) // 100,000 were read within a minute beside a load of 30, and took 15 MB
	b, in, log := bustest.New(t, 1).Bus(0), (&smtptest.Inbox{}).Serve(t), &testkit.Log{}
	addRecipients(t, b, "ops@example.com")
	storeWaiting(t, b, n, "dead@example.com")
	if got := pending(t, b); got != uint64(n) {
		t.Errorf("%d notices are counted, want %d", got, n)
	}
	heap := func() int64 {
		runtime.GC()
		var m runtime.MemStats
		runtime.ReadMemStats(&m)
		return int64(m.HeapAlloc)
	}
	before, began := heap(), time.Now()
	times := patient()
	times.Election, times.call = patience, patience // The machine may be busy.
	startIn(t, times, b, "mailer-1", transportTo(t, "smtp://localhost", in.Addr), log)
	now := time.Now()
	commit(t, b, outageOf(ssh, "r1", events.Opened, now, now), 0)
	in.Wait(t, 1)
	t.Logf("the first mail came after %v", time.Since(began).Round(time.Millisecond))
	testkit.Eventually(t, "all are known", func() bool { return log.Count(fmt.Sprintf("%d notifications wait", n)) == 1 })
	t.Logf("all were known after %v", time.Since(began).Round(time.Millisecond))
	if used := heap() - before; used > int64(n)*1000+(20<<20) {
		t.Errorf("they take %d MB", used>>20)
	} else {
		t.Logf("they take %d MB", used>>20)
	}
}
