package arbiter

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/history/summary"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var midnight = time.Date(2026, 3, 2, 0, 0, 0, 0, time.UTC)

// storeOf returns a store in a folder with so many hours until midnight, all due to be written.
func storeOf(t *testing.T, data string, hours int) *hourStore {
	t.Helper()
	s := &hourStore{data: data}
	for i := range hours {
		h := savedHour{from: midnight.Add(time.Duration(i-hours) * time.Hour), due: midnight}
		var err error
		if h.text, err = encodeHour(summary.NewHour(h.from), "fra"); err == nil {
			err = s.put(h)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return s
}

// The store has the hours of a day without a majority, on the disk too, and no more. Other files do no harm.
func TestHourStore(t *testing.T) {
	data := t.TempDir()
	s := storeOf(t, data, 2*maxSavedHours)
	if h, ok := s.next(); !ok || len(s.hours) != maxSavedHours || !h.from.Equal(midnight.Add(-maxSavedHours*time.Hour)) {
		t.Errorf("%d hours are stored, the first of %v", len(s.hours), h.from)
	}
	for name, text := range map[string]string{"hour-of-need.gz": "", "hour-2026-03-01T10.gz": "no gzip"} {
		if err := os.WriteFile(filepath.Join(data, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	again := &hourStore{data: data}
	if err := again.load(); err != nil || len(again.hours) != maxSavedHours {
		t.Fatalf("%d hours were read again (%v)", len(again.hours), err)
	}
	for _, h := range slices.Clone(again.hours) {
		if _, err := decodeHour(h.text, h.from); (err != nil) != (h.from.Hour() == 10) {
			t.Errorf("%v: %v", h.from, err)
		}
		again.drop(h.from)
	}
	if files, _ := filepath.Glob(filepath.Join(data, hourPattern)); len(files) != 1 {
		t.Errorf("left over are %v", files)
	}
}

// The statistics of a day are added up when it is over, after its last stored hour.
func TestLastOfDay(t *testing.T) {
	s := storeOf(t, "", 3)
	for _, c := range []struct {
		back int
		now  time.Time
		want bool
	}{{1, midnight, true}, {2, midnight, false}, {1, midnight.Add(-time.Second), false}} {
		if got := s.last(midnight.Add(-time.Duration(c.back)*time.Hour), c.now); got != c.want {
			t.Errorf("%d h before midnight, at %v: %v", c.back, c.now, got)
		}
	}
}

// A plan covers checks by silences and windows that are in force, not by past or future ones.
func TestPlan(t *testing.T) {
	silence := func(pattern string, from, until time.Duration) events.Silence {
		return events.Silence{ID: "s", Pattern: pattern, From: midnight.Add(from), Until: midnight.Add(until), By: "bob"}
	}
	window := []events.Window{{From: midnight.Add(-time.Hour), Until: midnight.Add(time.Hour)}}
	p := planFor([]events.Silence{
		silence("a/ssh", -time.Hour, time.Hour), silence("b", -time.Hour, -time.Minute), silence("c", 10*time.Second, time.Hour), silence("d", 24*time.Hour, 25*time.Hour),
	}, map[string]events.HostFile{"e": {Host: "e", Windows: window}, "f": {Host: "f"}}, midnight)
	for _, c := range []struct {
		host, test string
		after      time.Duration
		want       bool
	}{
		{"a", "ssh", 0, true},
		{"a", "ping", 0, false},
		{"a", "ssh", time.Hour, false},
		{"b", "ssh", 0, false},
		{"c", "ssh", 0, false},
		{"c", "ssh", 20 * time.Second, true},
		{"e", "ssh", 0, true},
		{"e", "ssh", time.Hour, false},
		{"f", "ssh", 0, false},
	} {
		if got := p.covers(events.Check{Host: c.host, Test: c.test}, midnight.Add(c.after)); got != c.want {
			t.Errorf("%s/%s after %v: %v", c.host, c.test, c.after, got)
		}
	}
	if len(p.silences) != 2 {
		t.Errorf("%d silences are checked each second", len(p.silences))
	}
	if (*plan)(nil).covers(events.Check{Host: "a", Test: "ssh"}, midnight) {
		t.Error("before anything is known nothing is planned")
	}
}
