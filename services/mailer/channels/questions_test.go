package channels

import (
	"slices"
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/destination"
)

// The trait OnlyURL says which channels fit the one field on the web page.
func TestChannelsThatNeedOnlyAURL(t *testing.T) {
	t.Parallel()
	want := slices.DeleteFunc(Names(), func(channel string) bool {
		asked := Questions(channel)
		return len(asked) != 1 || asked[0].Name != QuestionURL
	})
	if !slices.Equal(destination.URLChannels, want) {
		t.Errorf("OnlyURL is set for %v, want %v", destination.URLChannels, want)
	}
}
