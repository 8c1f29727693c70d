package sim

import "testing"

var storiesWithACustomer = search{every: 10, percent: 3}

// The hosts of a dead server share their messages, and its customer hears of her sites while the team doesn't.
func TestStoriesWithACustomer(t *testing.T) {
	if *seed != 0 {
		return // TestStories shows it.
	}
	all := newTotal()
	playEach([]uint64{customerSeeds + 51, customerSeeds + 83}, playInto(t, all)) // The customer's notice overtook an event, and the team got one, too.
	storiesWithACustomer.run(t, max(storiesWithACustomer.count(), 10), fromBase(customerSeeds), playInto(t, all))
	for _, what := range []string{customerHears, teamIsSpared} {
		if all.sum[what] == 0 {
			t.Errorf("there were no %s", what)
		}
	}
}
