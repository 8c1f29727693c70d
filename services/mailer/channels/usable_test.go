package channels

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
)

func TestUsable(t *testing.T) {
	type values = map[string]string
	for _, c := range []struct {
		channel       string
		values        values
		kept, mistake string
	}{
		{"ntfy", values{"priority": "5"}, "priority", "<nil>"},
		{"ntfy", values{"priority": "loud", "answers": "replies", "token": "t"}, "answers token", "priority is not"},
		{"ntfy", values{"priority": "5", "answers": "no topic", "colour": "red"}, "priority", "answers"},
		{"ntfy", values{"prority": "5"}, "", `has no "prority"`},
		{"slack", values{"mention": "rota/ops", "answers": "xapp-1"}, "", "token"},
		{"slack", values{"token": "xoxb-1", "channel": "C1", "mention": "[]", "answers": "[]"}, "channel token", "answers"},
		{"ntfy", values{"priority": "[]", "answers": "[]"}, "", "answers"},
		{"gotify", values{"tokne": "t", "priority": "99"}, "priority tokne", "<nil>"}, // It can't do without the token.
	} {
		before := maps.Clone(c.values)
		got, mistake := Usable(c.channel, Settings{URL: "https://example.com/topic", Values: c.values})
		kept := strings.Join(slices.Sorted(maps.Keys(got.Values)), " ")
		if kept != c.kept || !strings.Contains(fmt.Sprint(mistake), c.mistake) || !maps.Equal(before, c.values) {
			t.Errorf("%s with %v keeps %q, and says: %v", c.channel, before, kept, mistake)
		}
	}
}

// A laptop that lacks the secrets finds that mistake, too.
func TestAListIsRefusedWithoutSecrets(t *testing.T) {
	s := Settings{URL: "{{secret.topic}}", Values: map[string]string{"priority": "[]"}}
	if err := ValidateNames("ntfy", s); !strings.Contains(fmt.Sprint(err), "priority is empty or a list") {
		t.Errorf("got %v", err)
	}
}
