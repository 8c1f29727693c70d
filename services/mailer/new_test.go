package mailer

import (
	"strings"
	"testing"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus"
)

// TestNew: New reports everything that is wrong at once. Missing options have defaults.
func TestNew(t *testing.T) {
	_, err := New(Options{Bus: new(bus.Bus), SMTPURL: "mail", From: "nobody", Log: zerolog.Nop()})
	if err == nil || !strings.Contains(err.Error(), "DMONITOR_SMTP_URL") || !strings.Contains(err.Error(), `DMONITOR_MAIL_FROM "nobody"`) {
		t.Errorf("got %v", err)
	}
	if _, err := New(Options{Log: zerolog.Nop()}); err == nil {
		t.Error("a mailer without a bus was made")
	}
	m, err := New(Options{Bus: new(bus.Bus), Log: zerolog.Nop()})
	if err != nil {
		t.Fatal(err)
	}
	if r := m.mailRoute(); r.client.String() != "localhost:25 (STARTTLS offered)" || !strings.HasPrefix(r.from, "dmonitor@") {
		t.Errorf("defaults: server %s, from %s", r.client, r.from)
	}
}
