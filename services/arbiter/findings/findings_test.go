package findings

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/dmonitor/dmonitor/pkg/events"
)

var (
	noon  = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	https = events.Check{Host: "www.example.com", Test: "https"}
)

// play gives a book the results of one check, one word per node: ok, warn or warn:TEXT, fail, old (ok, but from long ago), open (there is an
// outage). A line is how long it lasts, then the words. It returns what was stored.
func play(t *testing.T, script string) (stored []string) {
	t.Helper()
	b, now, seq := New("fra"), noon, map[events.FindingKind]uint64{}
	for line := range strings.Lines(script) {
		words := strings.Fields(line)
		d, err := time.ParseDuration(words[0])
		if err != nil {
			t.Fatal(err)
		}
		for end := now.Add(d); now.Before(end); now = now.Add(time.Minute) {
			r := Reports{Check: https, Interval: time.Minute, Agree: 2}
			removed := false
			for i, w := range words[1:] {
				state, text, _ := strings.Cut(w, ":")
				v := events.NodeVote{Node: fmt.Sprint("n", i), Site: fmt.Sprint("n", i), Time: now, Output: strings.ReplaceAll(text, "_", " ")}
				switch state {
				case "ok":
					v.Status = events.OK
				case "old":
					v.Status, v.Time = events.OK, now.Add(-time.Hour)
				case "warn":
					v.Status = events.Warning
				case "fail":
					v.Status = events.Fail
				case "open":
					r.Open = true
					continue
				case "removed":
					removed = true
					continue
				}
				v.Vote = v.Status.Vote()
				r.Results = append(r.Results, v)
			}
			all := slices.Values([]Reports{r})
			if removed {
				all = slices.Values([]Reports(nil))
			}
			for _, c := range b.Look(now, all, func(events.Check) bool { return !removed }) {
				if c.Last != seq[c.Kind] {
					t.Errorf("%v: replaces record %d, want %d", now.Sub(noon), c.Last, seq[c.Kind])
				}
				seq[c.Kind]++
				b.Know(c.Finding, seq[c.Kind])
				what := "noted " + string(c.Kind)
				if !c.Ended.IsZero() {
					what = "ended " + string(c.Kind)
				} else if !c.Noted.Equal(now) {
					what = "back " + string(c.Kind)
				}
				stored = append(stored, fmt.Sprintf("%v %s since %v", now.Sub(noon), what, c.Since.Sub(noon)))
			}
		}
	}
	return stored
}

func TestFindings(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		script string
		want   []string
	}{
		"one node warns":                    {"3h warn ok ok", nil},
		"two nodes warn":                    {"3h warn warn ok", []string{"0s noted warning since 0s"}},
		"it ends after half an hour":        {"1h warn warn\n1h ok ok", []string{"0s noted warning since 0s", "1h30m0s ended warning since 0s"}},
		"old results end nothing":           {"1h warn warn\n2h old old", []string{"0s noted warning since 0s"}},
		"it flaps":                          {strings.Repeat("10m warn warn\n10m ok ok\n", 30), []string{"0s noted warning since 0s"}},
		"it comes back the next day":        {"1h warn warn\n20h ok ok\n1h warn warn", []string{"0s noted warning since 0s", "1h30m0s ended warning since 0s", "21h0m0s back warning since 0s"}},
		"it comes back after days":          {"1h warn warn\n48h ok ok\n1h warn warn", []string{"0s noted warning since 0s", "1h30m0s ended warning since 0s", "49h0m0s noted warning since 49h0m0s"}},
		"a number changes":                  {"1h warn:disk_81% warn:disk_81%\n1h warn:disk_82% warn:disk_82%", []string{"0s noted warning since 0s"}},
		"another reason":                    {"1h warn:disk_81% warn:disk_81%\n1h warn:load_9 warn:load_8", []string{"0s noted warning since 0s", "1h0m0s noted warning since 0s"}},
		"it becomes an outage":              {"1h warn warn\n5h fail fail open\n10m ok ok\n1h warn warn", []string{"0s noted warning since 0s"}},
		"the check is removed":              {"1h warn warn\n1m removed", []string{"0s noted warning since 0s", "1h0m0s ended warning since 0s"}},
		"one node alone reports DOWN":       {"1h fail ok ok", []string{"30m0s noted partial since 0s"}},
		"not for long enough":               {"29m fail ok ok\n5m ok ok ok\n29m fail ok ok", nil},
		"nobody else reports":               {"2h fail old old", nil},
		"a partial outage becomes a whole":  {"1h fail ok ok\n1h fail fail fail open", []string{"30m0s noted partial since 0s", "1h0m0s ended partial since 0s"}},
		"a partial outage ends":             {"1h fail ok ok\n1h ok ok ok", []string{"30m0s noted partial since 0s", "1h30m0s ended partial since 0s"}},
		"a partial outage with two reasons": {"1h fail:refused ok\n1h fail:timeout ok", []string{"30m0s noted partial since 0s", "1h0m0s noted partial since 0s"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if got := play(t, c.script); !slices.Equal(got, c.want) {
				t.Errorf("got  %q\nwant %q", got, c.want)
			}
		})
	}
}

// TestFewWrites: whatever the nodes report, a day costs few writes, and whatever is noted was so.
func TestFewWrites(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(r *rapid.T) {
		words := rapid.SliceOfN(rapid.SampledFrom([]string{"ok", "warn:disk_5", "warn:load_1", "warn:swap", "fail:refused", "old", "open"}), 3, 3)
		var script strings.Builder
		for range rapid.IntRange(1, 60).Draw(r, "changes") {
			fmt.Fprintf(&script, "%dm %s\n", rapid.IntRange(1, 24).Draw(r, "minutes"), strings.Join(words.Draw(r, "results"), " "))
		}
		stored := play(t, script.String())
		if len(stored) > 60 {
			r.Fatalf("%d writes for\n%s", len(stored), script.String())
		}
		if len(stored) > 0 && strings.Contains(stored[0], "ended") {
			r.Fatalf("%q", stored)
		}
	})
}
