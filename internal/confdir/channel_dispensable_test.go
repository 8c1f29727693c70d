package confdir

import (
	"testing"
	"time"
)

func TestAListOrNothingInADispensableSettingIsLeftToTheChannel(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		recipient, setting string
		read               bool
	}{
		{"slack/ops", "mention: [ann, bob]", true},
		{"ntfy/ann", "priority:", true},
		{"ntfy/ann", "token: [a]", false},
		{"own/ann", "priority: [5]", false},
	} {
		text := []byte("settings:\n  " + c.setting + "\n")
		_, s, problems := parseChannelRecipient(recipientFile(c.recipient), text, 0o600, c.recipient, "UTC", time.Time{})
		if (len(problems) == 0) != c.read || c.read && s.Values["mention"]+s.Values["priority"] != "[]" {
			t.Errorf("%s with %s: %v, %v", c.recipient, c.setting, s.Values, problems)
		}
	}
}
