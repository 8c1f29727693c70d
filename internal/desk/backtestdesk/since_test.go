package backtestdesk

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/history/backtest"
)

var noon = time.Date(2026, 12, 17, 12, 0, 0, 0, time.FixedZone("JST", 9*60*60))

func TestParseSince(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"30d": "30d", "35d": "35d", "840h": "35d", "1.5d": "36h", " 2h ago ": "2h", "1s": "1s",
		"03:00": "2026-12-16T18:00:00Z", "2026-12-01": "2026-11-30T15:00:00Z", "2026-12-01T00:00:00Z": "2026-12-01T00:00:00Z",
	} {
		if got, err := ParseSince(text, noon); err != nil || got.String() != want {
			t.Errorf("%q: %s, %v; want %s", text, got, err, want)
		}
	}
	for text, want := range map[string]string{
		"35d1s": "at most 35d", "2026-10-01": "at most 35d", "0001-01-01": "at most 35d", "0": "no time", "12:00": "no time",
		"": "is not a time", "30": "is not a time", "-1d": "is not a time", "2027-01-01": "in the future",
	} {
		if got, err := ParseSince(text, noon); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %s, %v; want %s", text, got, err, want)
		}
	}
}

func TestARequestThatHasWaitedKeepsItsBeginningWithinTheLimit(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		since Since
		ago   time.Duration
	}{
		{Since{Ago: time.Hour}, time.Hour},
		{Since{At: noon.Add(-time.Hour)}, time.Hour},
		{Since{At: noon.Add(-backtest.Longest - time.Minute)}, backtest.Longest},
	} {
		if got := noon.Sub(c.since.from(noon)); got != c.ago {
			t.Errorf("%s: %s ago", c.since, got)
		}
	}
}

// The command sends String to a node in another time zone, which must understand the same.
func FuzzSince(f *testing.F) {
	for _, seed := range []string{"30d", "1d12h ago", "sat 03:00", "2026-12-01 03:00 Europe/Berlin", "1.000000001s"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		since, err := ParseSince(text, noon)
		if err != nil {
			return
		}
		again, err := ParseSince(since.String(), noon.UTC())
		if err != nil || since.IsZero() || !again.from(noon).Equal(since.from(noon)) {
			t.Errorf("%q is %s, and then %s, %v", text, since, again, err)
		}
	})
}
