package channels

import (
	"slices"
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/destination"
)

// The web page can't import this package, so it has its own list of the channels that fit its one field.
func TestChannelsThatNeedOnlyAURL(t *testing.T) {
	t.Parallel()
	want := slices.DeleteFunc(Names(), func(channel string) bool {
		asked := Questions(channel)
		return len(asked) != 1 || asked[0].Name != QuestionURL
	})
	if !slices.Equal(destination.URLChannels, want) {
		t.Errorf("destination.URLChannels is %v, want %v", destination.URLChannels, want)
	}
}
