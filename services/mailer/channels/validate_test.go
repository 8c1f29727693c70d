package channels

import (
	"strings"
	"testing"
)

// TestValidate: an error says what to write, and contains no value.
func TestValidate(t *testing.T) {
	const value = "S3cretValue"
	for _, c := range []struct {
		name, channel string
		s             Settings
		want          string
	}{
		{"unknown channel", "slak", Settings{}, "want one of call, discord, goalert"},
		{"no url", "webhook", Settings{}, "url is missing; want something like https://"},
		{"no address", "webhook", Settings{URL: value}, "url is not an address that begins with https:// or http://"},
		{"another protocol", "discord", Settings{URL: "ftp://example.com/" + value}, "begins with https:// or http://"},
		{"a typing error", "ntfy", Settings{URL: "https://ntfy.sh/x", Values: map[string]string{"tokn": value}}, `no "tokn"; it has token, priority`},
		{"two lines", "ntfy", Settings{URL: "https://ntfy.sh/x", Values: map[string]string{"token": value + "\n" + value}}, "token contains a line break"},
		{"no topic", "ntfy", Settings{URL: "https://ntfy.sh"}, "url lacks the topic"},
		{"an odd priority", "ntfy", Settings{URL: "https://ntfy.sh/x", Values: map[string]string{"priority": value}}, "priority is not one of 1 to 5"},
		{"nothing for Slack", "slack", Settings{}, "want either url"},
		{"a bot without a channel", "slack", Settings{Values: map[string]string{"token": value}}, "channel is missing"},
		{"a webhook with a channel", "slack", Settings{URL: "https://hooks.slack.com/services/x", Values: map[string]string{"channel": value}}, "needs the token of a bot"},
		{"no token", "telegram", Settings{Values: map[string]string{"chat": value}}, "token is missing: the token of the bot, from @BotFather"},
		{"half a token", "telegram", Settings{Values: map[string]string{"token": value, "chat": "1"}}, "token is incomplete"},
		{"a room's alias", "matrix", Settings{URL: "https://m.example.com", Values: map[string]string{"token": value, "room": "#ops:example.com"}}, "room does not begin with !"},
		{"a call from a name", "call", Settings{Values: map[string]string{"account": "AC1", "token": value, "from": "Monitor", "to": "+49"}}, "from does not begin with +"},
		{"no calls", "call", Settings{Values: map[string]string{"account": "AC1", "token": value, "from": "+1", "to": "+49", "per_hour": "0"}}, "from 1 to 60"},
		{"a number without a country", "twilio", Settings{Values: map[string]string{"account": "AC1", "token": value, "from": "+1", "to": "0170"}}, "to does not begin with +"},
		{"a severity", "pagerduty", Settings{Values: map[string]string{"key": value, "severity": "bad"}}, "severity is not one of critical, error"},
		{"a header", "webhook", Settings{URL: "https://example.com", Values: map[string]string{"header": value}}, "header is not a name and a value"},
	} {
		t.Run(c.name, func(t *testing.T) {
			err := Validate(c.channel, c.s)
			if err == nil || !strings.Contains(err.Error(), c.want) || strings.Contains(err.Error(), value) {
				t.Errorf("got %v, want %q", err, c.want)
			}
		})
	}
	for channel, try := range trials {
		s := at(try.settings, "https://example.com")
		s.URL += "\n" // of a block in YAML
		if err := Validate(channel, s); err != nil {
			t.Errorf("%s: %v", channel, err)
		}
	}
}

// TestSendWithWrongSettings: nothing is sent, and the file is named.
func TestSendWithWrongSettings(t *testing.T) {
	_, f := Send(t.Context(), "ntfy", Settings{}, opened("ntfy"))
	if f == nil || f.Fault != Misconfigured || !strings.Contains(f.Text, "url is missing") || !strings.Contains(f.Text, "alert.d/ntfy/ops") {
		t.Errorf("got %+v", f)
	}
}

func TestNotes(t *testing.T) {
	token := map[string]string{"token": "t"}
	for _, c := range []struct {
		channel string
		s       Settings
		want    string
	}{
		{"teams", Settings{URL: "https://acme.webhook.office.com/webhookb2/a@b/IncomingWebhook/c"}, "retired"},
		{"teams", Settings{URL: "https://prod-00.westeurope.logic.azure.com:443/workflows/1"}, "retired"},
		{"teams", Settings{URL: "https://a.environment.api.powerplatform.com/workflows/1"}, ""},
		{"ntfy", Settings{URL: "https://u:p@ntfy.example.com/t", Values: token}, "are not sent"},
		{"gotify", Settings{URL: "https://u:p@gotify.example.com", Values: token}, ""},
	} {
		if got := strings.Join(Notes(c.channel, c.s), ""); !strings.Contains(got, c.want) || (got == "") != (c.want == "") || Validate(c.channel, c.s) != nil {
			t.Errorf("%s: got %q, want %q", c.s.URL, got, c.want)
		}
	}
}
