package change

import (
	"strings"
	"testing"
)

// A file lists some settings only if it has them. So one that is removed must not shift the following ones.
func TestSettingsAreComparedByName(t *testing.T) {
	t.Parallel()
	before := []Setting{{"url", "a", ByValue}, {"heartbeat_url", "b", ByValue}, {"public_listen", ":8081", ByValue}}
	after := []Setting{{"url", "a", ByValue}, {"public_listen", ":8082", ByValue}}
	_, changed := Compare(before, after)
	if got, want := strings.Join(changed, ", "), "heartbeat_url from b to none, public_listen from :8081 to :8082"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestListsOfOneLengthMayHaveOtherSettings(t *testing.T) {
	t.Parallel()
	_, changed := Compare([]Setting{{"heartbeat_url", "a", ByValue}}, []Setting{{"public_url", "a", ByValue}})
	if got, want := strings.Join(changed, ", "), "heartbeat_url from a to none, public_url from none to a"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
