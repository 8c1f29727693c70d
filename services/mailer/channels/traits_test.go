package channels

import (
	"slices"
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/trait"
)

func TestEachChannelHasItsTraits(t *testing.T) {
	t.Parallel()
	rows := trait.Channels(func(trait.Set) bool { return true })
	for _, channel := range Names() {
		if !slices.Contains(rows, channel) {
			t.Errorf("%s has no row in internal/rules/oncall/trait/trait.go", channel)
		}
		if services()[channel].whole != trait.Of(channel).Machine {
			t.Errorf("%s: machines, and only they, get the whole notification", channel)
		}
	}
	for _, row := range rows {
		if !slices.Contains(Names(), row) {
			t.Errorf("internal/rules/oncall/trait/trait.go has a row for %s, which is no channel", row)
		}
	}
}
