package mailer

import (
	"io"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/problem/problemtest"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/channels"
)

// A new reader gets the earlier presses again. If somebody has undone the acknowledgement meanwhile, only a new press acknowledges.
func TestAPressIsCarriedOutOnce(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, s, ring := faketime.Member(t).Bus(0), newNtfyServer(t), bustest.NewRing(t)
		m, _ := startMailer(t, defaultTiming, b, "fra", transportTo(t, "smtp://localhost", "127.0.0.1:1"), io.Discard, s.read(ring, &problemtest.List{}))
		o := outageOf(ssh, "r1", events.Opened, time.Now(), time.Now())
		commit(t, b, o, 0)
		token := ring.AnswerToken(key.Answer{Recipient: "ntfy/oncall", Outage: o.Outage, Expires: time.Now().Add(time.Hour)})
		read := func(pressed time.Time, want string) {
			t.Helper()
			time.Sleep(time.Minute)
			_, err := newAnswers(m).handle(t.Context(), []string{"ntfy/oncall"}, channels.Answer{Token: token, Time: pressed})
			if by := acknowledgedBy(t, b, o); err != nil || by != want {
				t.Fatalf("acknowledged by %q, want %q; %v", by, want, err)
			}
		}
		first := time.Now().Add(time.Second)
		read(first, "ntfy/oncall")
		time.Sleep(time.Minute)
		if _, err := b.Do(t.Context(), events.Order{By: "bob", Kind: events.OrderUnacknowledge, Check: &o.Check}, nil); err != nil {
			t.Fatal(err)
		}
		read(first, "")
		read(time.Now(), "ntfy/oncall")
	})
}
