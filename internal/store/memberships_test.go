package store

import (
	"testing"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/history/membership"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Nodes of other releases read this record, and so does whoever restores a backup.
func TestTheRecordOfGroupsStaysAsItIs(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		ctx, b := t.Context(), faketime.Member(t).Bus(0)
		h, _ := membership.History{}.With(events.Groups{"web": {"www": true}}, sampleTime)
		h, _ = h.With(events.Groups{"shop": {"www": true}}, sampleTime.AddDate(0, 0, 1))
		h.Forgotten["web"] = sampleTime
		if err := Memberships(b).Put(ctx, h, 0); err != nil {
			t.Fatal(err)
		}
		e, err := b.Newest(ctx, events.StreamRecords, Memberships(b).subject())
		want := "dmonitor.records.groups.all ttl= gzip `" + `{"since":"2026-03-04T05:06:07Z","hosts":{"www":[` +
			`{"group":"web","until":"2026-03-05T05:06:07Z"},{"group":"shop","from":"2026-03-05T05:06:07Z"}]},` +
			`"forgotten":{"web":"2026-03-04T05:06:07Z"}}` + "`\n"
		if got := described(t, e.Subject, "", e.Data); err != nil || got != want {
			t.Errorf("%v: %s, want %s", err, got, want)
		}
	})
}
