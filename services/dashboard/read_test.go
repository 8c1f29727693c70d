package dashboard

import (
	"net/http"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/faketime/memnet"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestUnreadOutagesAreUnknown(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, Options{Public: []string{"www"}})
		s.configure(events.Check{Host: "www", Test: "ssh"})
		log, err := s.bus.JetStream().Stream(t.Context(), events.StreamOutages)
		must(t, err)
		must(t, s.bus.JetStream().DeleteStream(t.Context(), events.StreamOutages))
		ready := func() bool { return s.d.watch.withBoard(t.Context(), func(*board.Board) {}) }
		if ready() {
			t.Fatal("the board is ready without the outages")
		}
		s.until("/", "Outages are unknown", "disk stores nothing") // The node is the only one.
		s.until("/api/overview", `"state":"trouble"`, "outages unknown; ")
		s.until("/status", "an outage may be missing")

		_, err = s.bus.JetStream().CreateStream(t.Context(), log.CachedInfo().Config)
		must(t, err)
		poke(s.d.watch.missed)
		testkit.Eventually(t, "the board is ready", ready)
	})
}

func TestUnreadDeliveriesAreUnknown(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, Options{})
		s.configure(www)
		o := s.open(www, "refused")
		log, err := s.bus.JetStream().Stream(t.Context(), events.StreamDeliveries)
		must(t, err)
		must(t, s.bus.JetStream().DeleteStream(t.Context(), events.StreamDeliveries))
		s.until("/", "can’t read yet who was notified")
		s.until("/outage/"+o.Outage, "can’t read yet who was notified")

		_, err = s.bus.JetStream().CreateStream(t.Context(), log.CachedInfo().Config)
		must(t, err)
		poke(s.d.watch.missed)
		s.until("/", "Nobody notified yet")
	})
}

// Between far nodes, the news of a change may arrive after the next request. Here it never does.
func TestOwnChangeShowsAtOnce(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		ring := bustest.NewRing(t)
		b := faketime.Member(t).Bus(0)
		d, err := New(Options{Bus: b, Node: "n0", Key: func() *key.Ring { return ring }})
		must(t, err)
		var guard sync.WaitGroup
		guard.Go(func() { _ = d.access.Run(t.Context()) })
		s := &stage{t, b, memnet.Server(t, d), d}
		t.Cleanup(func() { guard.Wait(); s.srv.Close() })
		ssh := events.Check{Host: "www", Test: "ssh"}
		s.configure(ssh)
		o := s.open(ssh, "refused")
		sources, err := s.bus.Contributions(t.Context())
		must(t, err)
		deaf := board.New()
		deaf.Catalog(events.Merge(sources))
		deaf.Outage(&o)
		s.d.watch.mu.Lock()
		s.d.watch.board = deaf
		close(s.d.watch.full)
		s.d.watch.mu.Unlock()
		ann := s.logIn(token(t, ring, "ann", time.Now()))
		wantWaiting := func(after string, want bool) {
			t.Helper()
			if got := strings.Contains(s.with("/", ann).body, ", not acknowledged"); got != want {
				t.Errorf("after %s, not acknowledged: %v", after, got)
			}
		}
		for _, form := range []url.Values{{"check": {"www/ssh"}}, {"host": {"www"}}} {
			s.post("/do/acknowledge", form, ann)
			wantWaiting("acknowledging "+form.Encode(), false)
			s.post("/do/unacknowledge", form, ann)
			wantWaiting("undoing "+form.Encode(), true)
		}
		link := ring.AnswerToken(key.Answer{Recipient: "ops@example.com", Outage: o.Outage, Expires: time.Now().Add(time.Hour)})
		s.send(http.MethodPost, answerPath+link, nil)
		wantWaiting("the link", false)
		s.post("/do/silence", url.Values{"pattern": {"www"}, "for": {"1h"}, "because": {"new disks"}}, ann)
		if body := s.with("/api/overview", ann).body; !strings.Contains(body, "new disks") {
			t.Errorf("the silence is missing: %s", body)
		}
		next := s.open(events.Check{Host: "db", Test: "ssh"}, "refused")
		s.d.watch.readAlerts(t.Context())
		if len(deaf.Spans()) != 2 {
			t.Errorf("the board lacks the new event of %s", next.Check)
		}
	})
}
