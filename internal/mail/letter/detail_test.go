package letter

import (
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// TestShorterSaysNothingFromOutside: a shorter mail, sent because the server rejected the longer one, contains no text from a
// plugin or a mail server, and still says what happened.
func TestShorterSaysNothingFromOutside(t *testing.T) {
	const outside = "free-prizes.example"
	rapid.Check(t, func(t *rapid.T) {
		items := storm(rapid.IntRange(1, 4).Draw(t, "outages"))
		for i := range items {
			items[i].Outage.Votes = []events.NodeVote{vote("osaka-1", "osaka-1", events.Fail, nasty(t, "output")+outside, 0), tokyoDown}
			items[i].Attempt, items[i].Failure = 2, "550 "+outside
		}
		tr := blindOf(events.Began, 1, 2, outside)
		tr.Reason = outside
		o := Options{From: "a@example.com", Now: decided.Add(time.Duration(rapid.IntRange(0, 120).Draw(t, "late")) * time.Minute), Detail: rapid.SampledFrom(Details[1:]).Draw(t, "detail")}
		for _, l := range []Letter{WriteGroup(items, o), Write(troubleNotice(tr), o)} {
			checkAny(t, l)
			if all := dump(l); strings.Contains(all, outside) {
				t.Errorf("it is in\n%s", all)
			}
			if !strings.Contains(l.Text, "h000.example.com") && !strings.Contains(l.Text, "2 checks") {
				t.Errorf("no news in\n%s", l.Text)
			}
		}
	})
}
