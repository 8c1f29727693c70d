package follow

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// Of four events, the second has expired.
func TestCatchUp(t *testing.T) {
	b := bustest.New(t, 1).Bus(0)
	at := map[uint64]time.Time{}
	for i := range 4 {
		check := events.Check{Host: fmt.Sprint("host-", i), Test: "ssh"}
		o := events.Outage{ID: "o-removed", Outage: "o", Event: events.Removed, Check: check, Time: time.Now(), Opened: time.Now(), Agree: 1}
		_, err := b.Propose(t.Context(), o, 0)
		must(t, err)
		c, err := b.LastOutage(t.Context(), check)
		must(t, err)
		at[c.Seq] = c.Stored
	}
	log, err := b.JetStream().Stream(t.Context(), events.StreamOutages)
	must(t, err)
	must(t, log.DeleteMsg(t.Context(), 2))
	for name, c := range map[string]struct {
		after    Position
		want     []uint64
		warnings int
	}{
		"from the beginning":               {Position{}, []uint64{1, 3, 4}, 0},
		"over the hole":                    {Position{1, at[1]}, []uint64{3, 4}, 0},
		"at the end":                       {Position{4, at[4]}, nil, 0},
		"after the expired event":          {Position{2, at[2]}, []uint64{3, 4}, 1},
		"restored, its sequence is reused": {Position{4, at[2]}, []uint64{3, 4}, 1},
		"restored, the log is shorter":     {Position{9, at[2]}, []uint64{3, 4}, 1},
		"restored, nothing is new yet":     {Position{9, at[4].Add(time.Second)}, nil, 1},
	} {
		var got []uint64
		warnings := 0
		f := Follower{Bus: b, Last: c.after, Show: func(o bus.Committed) { got = append(got, o.Seq) }, Warn: func(string) { warnings++ }}
		must(t, f.CatchUp(t.Context()))
		must(t, f.CatchUp(t.Context()))
		if !slices.Equal(got, c.want) || warnings != c.warnings {
			t.Errorf("%s: events %v and %d warnings, want %v and %d", name, got, warnings, c.want, c.warnings)
		}
	}
}

func TestBadPositions(t *testing.T) {
	for _, text := range []string{"", "42", "4806c730e350fee8-opened", "42@", "0@2026-03-14T12:00:00Z", "18446744073709551615@2026-03-14T12:00:00Z"} {
		if new(Position).UnmarshalText([]byte(text)) == nil {
			t.Errorf("%q is accepted", text)
		}
	}
}

// A position that was read and printed is still the same.
func FuzzPosition(f *testing.F) {
	f.Add("0")
	f.Add("42@2026-03-14T12:00:00.123456789Z")
	f.Fuzz(func(t *testing.T, text string) {
		var p, again Position
		if p.UnmarshalText([]byte(text)) != nil {
			return
		}
		if err := again.UnmarshalText([]byte(p.String())); err != nil || again != p {
			t.Errorf("%q became %v and then %v: %v", text, p, again, err)
		}
	})
}
