package confdir

import (
	"testing"
	"time"
)

// In a file that everybody may read, the token of a Slack app needs a name, like the bot's.
func TestSlackAppTokenIsSecret(t *testing.T) {
	for answers, want := range map[string]int{"xapp-1-A1-x": 1, "{{secret.app}}": 0, "no": 0} {
		file := "settings:\n  token: '{{secret.bot}}'\n  answers: '" + answers + "'\n"
		if _, _, problems := parseChannelRecipient("alert.d/slack/ops", []byte(file), 0o644, "slack/ops", "", time.Now()); len(problems) != want {
			t.Errorf("%s: got %v", answers, problems)
		}
	}
}
