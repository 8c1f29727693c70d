package channels

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone/twiliotest"
)

// TestStoppedReaderResponds: each reply that it has read gets its response.
func TestStoppedReaderResponds(t *testing.T) {
	t.Parallel()
	twilio := twiliotest.New(t)
	twilio.Receive(twiliotest.To, "first", time.Now())
	twilio.Receive(twiliotest.To, "second", time.Now())
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	r := NewReader("twilio", "twilio/ann", Settings(twilio.Settings("answers", "sms")))
	r.Works = func() {}
	r.Handle = func(ctx context.Context, got Answer) (string, error) {
		stop()
		return "about the " + got.Token, ctx.Err()
	}
	if f := r.Read(ctx); f != nil {
		t.Fatal(f)
	}
	if texts := twilio.Texts(); !slices.Equal(texts, []string{"about the first", "about the second"}) {
		t.Errorf("we have sent %q", texts)
	}
}
