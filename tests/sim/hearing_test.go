package sim

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"
)

var hearingSeed = flag.Uint64("hearing", 0, "play this story about the safety net alone, and print it")

// hearings is the search of each kind of story about the safety net. There are two kinds.
var hearings = search{every: 4, percent: 15}

// In these stories, the judge didn't know that a stand-in is due before her time, that a clock which is ahead holds an outage early,
// that the five minutes add up over a pause, and that an outage may have reached somebody under another id.
func TestHearingsThatFailedOnce(t *testing.T) {
	for _, s := range []uint64{1433645531, 1433645700, 1373, 1329360531} {
		for _, f := range NewHearing(s).Run() {
			t.Errorf("seed %d: %s", s, f)
		}
	}
}

// Every outage reaches somebody, waits on purpose, or is UNHEARD. None that has reached somebody is.
func TestNoOutageGoesUnheard(t *testing.T) {
	playHearings(t, "hearing", *hearingSeed, NewHearing, hearingMustHappen)
}

// playHearings plays stories of one kind, or only the one that its flag asks for.
func playHearings(t *testing.T, flagName string, only uint64, prepare func(seed uint64) *Hearing, mustHappen []string) {
	if only != 0 {
		h := prepare(only).Traced()
		failures := h.Run()
		fmt.Print(h.Trace())
		if len(failures) > 0 {
			t.Error(failures)
		}
	}
	if *hearingSeed != 0 || *serviceSeed != 0 || *seed != 0 {
		return
	}
	all := newTotal()
	played := hearings.run(t, hearings.count(), fromFirst, func(s uint64) {
		h := prepare(s)
		for _, f := range h.Run() {
			t.Errorf("%s (go test ./tests/sim -run %s -%s %d -v shows the story)", f, t.Name(), flagName, s)
		}
		all.add(h.Stats)
	})
	sum := all.of(mustHappen...)
	fmt.Fprintf(os.Stderr, "%d stories about the safety net: %v\n", played, sum)
	for _, what := range mustHappen {
		if sum[what] == 0 && hearings.isWide(played) {
			t.Errorf("this never happened: %s", what)
		}
	}
}

var hearingMustHappen = []string{
	"outages that reached somebody", "outages that waited on purpose", "unheard outages", "unheard outages that reached somebody later",
	"undelivered SMS", "edits", "silences", "acknowledgements", "crashes",
}

// The stories are worth something only if they notice a mailer that loses notifications.
func TestLostNotificationsAreNoticed(t *testing.T) {
	for name, c := range map[string]struct {
		sabotage    sabotage
		unwitnessed bool
		says        string
	}{
		"notices are dropped, and nobody looks": {dropsNotices, true, "only 0 nodes say UNHEARD"},
		"messages are dropped, and count":       {dropsMessages, false, "only 0 nodes say UNHEARD"},
		"notices are dropped":                   {dropsNotices, false, "whose channel works"},
	} {
		t.Run(name, func(t *testing.T) {
			for s := range uint64(20) {
				h := NewHearing(s + 1)
				h.sabotage, h.unwitnessed, h.wantsOnlyAlarms = c.sabotage, c.unwitnessed, !strings.Contains(c.says, "channel")
				if failures := h.Run(); len(failures) > 0 && strings.Contains(failures[0], c.says) {
					return
				}
			}
			t.Errorf("no story says %q", c.says)
		})
	}
}

// Whatever makes the mailers drop their notices, the second opinion says so.
func TestDroppedNoticesAreUnheard(t *testing.T) {
	unheard := 0
	for s := range uint64(4) {
		h := NewHearing(s + 1)
		h.sabotage, h.wantsOnlyAlarms = dropsNotices, true
		for _, f := range h.Run() {
			t.Errorf("seed %d: %s", s+1, f)
		}
		unheard += h.Stats["unheard outages"]
	}
	if unheard == 0 {
		t.Error("no outage was unheard")
	}
}
