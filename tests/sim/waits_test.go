package sim

import (
	"fmt"
	"os"
	"testing"
)

var storiesWithFor = search{every: 4, percent: 3}

func TestStoriesWithForThatFailedOnce(t *testing.T) {
	for _, s := range []uint64{
		// A mailer ended a wait after it had only heard of notices that were never stored.
		waitSeeds + 99, waitSeeds + 179,
		// To a clock that was years ahead, an outage that nobody had heard of seemed too old for WAS DOWN, so it got a bare UP.
		108693550,
		// The judge expected the `for` of a check that was added by an edit which no node had read.
		108693583,
		// The first reminder didn't wait for a turn that said the same.
		108693588,
		// A turn had reached one recipient, so the other one never heard of an outage that ended before the majority was back.
		100003439,
		// A stale DOWN got no correction, because a clock that was ahead had dated its first copy.
		108267656,
		// A clock that was ahead had dated a parent's outage, and the judge expected restarted mailers to know how long it had lasted.
		109360146,
	} {
		for _, f := range New(s).Run() {
			t.Errorf("seed %d: %s", s, f)
		}
	}
}

// With `for`, the outbox keeps all its promises: a short outage notifies nobody, and a long one is never lost, whatever fails meanwhile.
func TestStoriesWithFor(t *testing.T) {
	if *seed != 0 {
		return // TestStories plays that story alone.
	}
	all := newTotal()
	played := storiesWithFor.run(t, storiesWithFor.count(), fromBase(waitSeeds), playInto(t, all))
	sum := all.of(waitsEnded, waitsAddedUp, waitsByTurn, waitsTooShort, waitsBlips, waitsEdited, waitsLost)
	for what, n := range sum {
		if n == 0 && storiesWithFor.isWide(played) {
			t.Errorf("this never happened: %s", what)
		}
	}
	fmt.Fprintf(os.Stderr, "%d stories with for: %v\n", played, sum)
}
