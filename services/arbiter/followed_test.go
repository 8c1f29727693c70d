package arbiter

import (
	"testing"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A reading that goes on from the last one returns what a reading of the whole log does, also after the log has lost its end.
func TestFollowedLogEqualsTheLog(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		l := newLab(t, faketime.Member(t), 1)
		b, check := l.cluster.Bus(0), l.configure("www.example.com", 1)
		a := startArbiter(t, b, l.cluster.Name(0))
		var log followedLog
		want := func(event events.Event) uint64 {
			t.Helper()
			last, err := a.readOutages(t.Context(), &log)
			if err != nil || last[check].Event != event {
				t.Fatalf("got %+v, %v; want %q", last, err, event)
			}
			return last[check].Seq
		}
		want("")
		want("")
		l.all(check, events.Fail)
		testkit.Eventually(t, "opened", lastIs(b, check, events.Opened))
		want(events.Opened)
		want(events.Opened)
		l.all(check, events.OK)
		testkit.Eventually(t, "closed", lastIs(b, check, events.Closed))
		end := want(events.Closed)
		if last, news, err := log.Read(t.Context(), b); last != nil || len(news) > 0 || err != nil {
			t.Errorf("nothing is new, but it has read %v and %v: %v", last, news, err)
		}
		a.stop() // It would store the end again.
		stream, err := b.JetStream().Stream(t.Context(), events.StreamOutages)
		if err == nil {
			err = stream.DeleteMsg(t.Context(), end)
		}
		if err != nil {
			t.Fatal(err)
		}
		want(events.Opened)
	})
}
