package destination

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/refusal"
)

// channels has the channel of each text; empty: the text doesn't say it.
var channels = map[string]string{
	"https://ntfy.sh/s3cret":                                    "ntfy",
	" ntfy.sh/s3cret\n":                                         "ntfy",
	"https://ann:pw@ntfy.example.com/s3cret/":                   "ntfy",
	"Ntfy/ann http://192.0.2.5:8090/s3cret":                     "ntfy",
	"webhook https://ntfy.sh/s3cret":                            "webhook",
	"https://hooks.slack.com/services/T/B/s3cret":               "slack",
	"https://ptb.discord.com/api/webhooks/1/s3cret":             "discord",
	"https://chat.googleapis.com/v1/spaces/A/messages?key=k":    "googlechat",
	"https://a.api.powerplatform.com:443/powerautomate/x?sig=s": "teams",
	"https://example.com/api/v2/generic/incoming?token=s3cret":  "goalert",
	"mqtts://ann:s3cret@example.com":                            "mqtt",
	"telegram":                                                  "telegram",
	"mailto:ann@example.com":                                    "",
	"http://192.0.2.5:8090/s3cret":                              "",
	"https://notntfy.sh/s3cret":                                 "",
	"https://hooks.slack.com/triggers/s3cret":                   "",
	"https://hooks.slack.com.example.com/services/s3cret":       "",
	"https://chat.example.com/hooks/s3cret":                     "",
}

func TestChannelOfAnAddress(t *testing.T) {
	t.Parallel()
	for text, want := range channels {
		if d, err := Parse(text); err != nil || d.Channel != want {
			t.Errorf("%q: channel %q, %v; want %q", text, d.Channel, err, want)
		}
	}
}

func TestMistakesAreRefusedAndNotRepeated(t *testing.T) {
	t.Parallel()
	for _, text := range []string{
		"", "https://ntfy.sh", "https://ntfy.sh/s3cret?x=1", "https://ntfy.sh/s3cret topic", "htps://example.com/s3cret", "https:/ntfy.sh/s3cret",
		"http://example.com:99999/s3cret", "192.0.2.5:8090/s3cret", "ann:s3cret@example.com/topic", "ntfy s3cret", "ntfy/../s3cret",
		"https://example.com/s3cret\u200b", "ann@example.com bob@example.com", "ann@", "../s3cret@example.com",
	} {
		if _, err := Parse(text); !refusal.Is(err, refusal.Invalid) || strings.Contains(err.Error(), "s3cret") {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func TestMistakesHaveTheirRemedy(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"host:81/ann": "http://", "ntfy host:81/ann": "http://", "push.example.com/ann": "http://", "http://ann:a#b@host/ann": "%23 for #",
	} {
		if _, err := Parse(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v; want %q", text, err, want)
		}
	}
}

// Whatever is typed, the file stays in alert.d, and has no other line than the url.
func FuzzParse(f *testing.F) {
	for text := range channels {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		d, err := Parse(text)
		if err != nil {
			return
		}
		if d.Recipient != "" && (!filepath.IsLocal(d.Recipient) || filepath.Dir(d.Recipient) != filepath.Clean(d.Channel)) {
			t.Errorf("the recipient %q of channel %q", d.Recipient, d.Channel)
		}
		if strings.Count(string(d.File()), "\n") > 1 {
			t.Errorf("the file %q", d.File())
		}
	})
}

func TestFileHasAURLOnlyIfTheDestinationHasOne(t *testing.T) {
	t.Parallel()
	for url, want := range map[string]string{"": "", "https://example.com/hook": "url: \"https://example.com/hook\"\n"} {
		var d Destination
		d.Settings.URL = url
		if got := string(d.File()); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
