package sim

import "testing"

// Outsiders open no outage and keep none open, and a prober that stops voting hides none.
func TestStoriesWithOddVotes(t *testing.T) {
	if *seed != 0 {
		return // TestStories shows it.
	}
	sum := Stats{}
	for i := range uint64(max(*seeds/20, 6)) {
		s := voteSeeds + (*first+i)%crews
		w := New(s)
		for _, f := range w.Run() {
			t.Errorf("seed %d: %s (make sim SEED=%d shows the story)", s, f, s)
		}
		for what, n := range w.Stats {
			sum[what] += n
		}
	}
	for _, what := range []string{"decided alone", "seconded by outsiders"} {
		if sum[what] == 0 {
			t.Errorf("no event was %s", what)
		}
	}
}
