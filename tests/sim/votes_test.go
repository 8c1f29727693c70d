package sim

import "testing"

var storiesWithOddVotes = search{every: 20, percent: 4}

// Outsiders open no outage and keep none open, and a prober that stops voting hides none.
func TestStoriesWithOddVotes(t *testing.T) {
	if *seed != 0 {
		return // TestStories shows it.
	}
	all := newTotal()
	storiesWithOddVotes.run(t, max(storiesWithOddVotes.count(), 6), fromBase(voteSeeds), playInto(t, all))
	for _, what := range []string{"decided alone", "seconded by outsiders"} {
		if all.sum[what] == 0 {
			t.Errorf("no event was %s", what)
		}
	}
}
