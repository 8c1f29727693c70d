package store

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// CatchUp waits for this node's copy of each log that a page is made of. It returns an error if the copy is still behind at the deadline.
func TestCatchUpWaitsForEachLog(t *testing.T) {
	anyOf := func(pattern string) func(context.Context, *bus.Bus) error {
		subject := strings.NewReplacer(">", "x", "*", "x").Replace(pattern)
		return func(ctx context.Context, b *bus.Bus) error {
			return b.Append(ctx, subject, []byte("{}"), 0, 0)
		}
	}
	for stream, write := range map[string]func(context.Context, *bus.Bus) error{
		events.StreamOutages: anyOf(events.AllPropose),
		events.StreamRemarks: anyOf(events.AllSilences),
		events.StreamRecords: func(ctx context.Context, b *bus.Bus) error {
			u := customer.Update{ID: "u1", Incident: "i1", Page: "shop", Opens: true, Time: time.Now(), Stage: customer.Investigating, Title: "Cards fail", Text: "Soon.", By: "ann"}
			return NewIncidents(b).PutUpdate(ctx, u)
		},
	} {
		t.Run(stream, func(t *testing.T) {
			faketime.Test(t, func(t *testing.T) {
				b := faketime.Member(t).Bus(0)
				if err := write(t.Context(), b); err != nil {
					t.Fatal(err)
				}
				faketime.Lag(t, b, stream, 3*time.Second-time.Millisecond)
				began := time.Now()
				short, stop := context.WithTimeout(t.Context(), time.Second)
				defer stop()
				if NewIncidents(b).CatchUp(short) == nil {
					t.Error("no error, although the copy is behind")
				}
				err := NewIncidents(b).CatchUp(t.Context())
				if took := time.Since(began); err != nil || took != 3*time.Second {
					t.Errorf("got %v after %v, want nil after 3 s", err, took)
				}
			})
		})
	}
}
