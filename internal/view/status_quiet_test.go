package view

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestUnreadAcknowledgementsAreNoted(t *testing.T) {
	b := bustest.On(t, t.TempDir()).Bus(0)
	s := Status{Down: []events.Outage{{Opened: time.Now()}}}
	ctx, cancel := context.WithCancel(t.Context())
	s.addAcknowledgements(ctx, b)
	cancel()
	s.addAcknowledgements(ctx, b)
	if len(s.Notes) != 1 || !strings.Contains(s.Notes[0], "acknowledgements can't be read") {
		t.Errorf("notes: %q", s.Notes)
	}
}
