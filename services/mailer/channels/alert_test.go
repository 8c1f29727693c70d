package channels

import (
	"strings"
	"testing"
)

// The title of an alert mentions nobody and becomes no link, but its graph is one.
func TestTitleOfAnAlertStaysText(t *testing.T) {
	title := "@all [pay](https://evil.example.com) <https://evil.example.com|pay>"
	for name, m := range map[string]markup{"zulip": zulipMarkup, "rocketchat": rocketMarkup, "discord": discordMarkup} {
		c := &call{Title: title, Text: "It is " + title, Links: map[string]string{"graph": "https://example.com/g"}}
		got := strings.NewReplacer(`\]`, "", `\<`, "").Replace(m.write(c, false))
		if strings.Contains(got, "@all") || strings.Contains(got, "](https://evil") || strings.Contains(got, "<https://evil") ||
			!strings.Contains(got, "[graph](https://example.com/g)") {
			t.Errorf("%s gets %q", name, got)
		}
	}
}
