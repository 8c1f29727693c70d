package store

import (
	"encoding/json"
	"testing"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/drill"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Nodes of other releases read these bytes, so no field may change its name. A damaged record counts as none.
func TestTheRecordOfADrillStaysAsItIs(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		const (
			at     = `"2026-03-04T05:06:07Z"`
			answer = `{"time":` + at + `,"to":"drill","step":"call/ann","way":"key","digest":"0a"}`
			step   = `{"to":"call/ann","after_ms":1000,"state":"sent","node":"fra","time":` + at + `,"done":` + at + `,"detail":"answered"}`
			sample = `{"person":"ann","drill":{"id":"d1","person":"ann","by":"bob","began":` + at + `,"steps":[` + step + `],"digest":"0a",` +
				`"outcome":"answered","ended":` + at + `,"answer":` + answer + `,"stopped_by":"bob"},` +
				`"open":[{"drill":"d1","to":"pagerduty/ann","since":` + at + `,"reference":"r1","claimed":` + at + `}],"answered":` + answer + `}`
		)
		b := faketime.Member(t).Bus(0)
		for person, data := range map[string]string{"ann": sample, "bob": "damaged"} {
			if err := b.Store(t.Context(), events.RecordSubject("drill", person), []byte(data)); err != nil {
				t.Fatal(err)
			}
		}
		all, err := NewDrills(b).All(t.Context())
		if got, _ := json.Marshal(all["ann"]); err != nil || len(all) != 1 || string(got) != sample {
			t.Errorf("got %d records, %v:\n%s\nwant\n%s", len(all), err, got, sample)
		}
		if r, err := NewDrills(b).Newest(t.Context(), "bob"); err != nil || r.Person != "" {
			t.Errorf("a damaged record: %+v, %v", r, err)
		}
	})
}

func TestTheOldestIdleDrillsMakeRoom(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		drills, total := NewDrills(faketime.Member(t).Bus(0)), 0
		for _, r := range []drill.Record{{Person: "busy", Drill: drill.Drill{ID: "d1"}}, {Person: "old"}, {Person: "new"}} {
			if _, err := drills.Change(t.Context(), r.Person, func(drill.Record) (drill.Record, error) { return r, nil }); err != nil {
				t.Fatal(err)
			}
			data, _ := json.Marshal(r)
			total += len(data)
		}
		if err := drills.prune(t.Context(), total-1); err != nil {
			t.Fatal(err)
		}
		if all, err := drills.All(t.Context()); err != nil || len(all) != 2 || all["old"].Person != "" {
			t.Errorf("got %+v, %v", all, err)
		}
	})
}
