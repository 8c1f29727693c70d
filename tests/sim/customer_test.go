package sim

import "testing"

// The hosts of a dead server share their messages, and its customer hears of her sites while the team doesn't.
func TestStoriesWithACustomer(t *testing.T) {
	if *seed != 0 {
		return // TestStories shows it.
	}
	sum := Stats{}
	stories := []uint64{customerSeeds + 51, customerSeeds + 83} // The customer's notice overtook an event, and the team got one, too.
	for i := range uint64(max(*seeds/10, 10)) {
		stories = append(stories, customerSeeds+(*first+i)%crews)
	}
	for _, s := range stories {
		w := New(s)
		for _, f := range w.Run() {
			t.Errorf("seed %d: %s (make sim SEED=%d shows the story)", s, f, s)
		}
		for what, n := range w.Stats {
			sum[what] += n
		}
	}
	for _, what := range []string{customerHears, teamIsSpared} {
		if sum[what] == 0 {
			t.Errorf("there were no %s", what)
		}
	}
}
