package channels

import (
	"net/url"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
)

// Notes returns what is valid in the settings, but probably doesn't do what people expect. The notes contain no values.
func Notes(channel string, s Settings) (notes []string) {
	s = trimmed(s)
	u, err := url.Parse(s.URL)
	if err != nil {
		return nil
	}
	retired := func(domain string) bool { return strings.HasSuffix("."+strings.ToLower(u.Hostname()), "."+domain) }
	if channel == "teams" && slices.ContainsFunc([]string{"webhook.office.com", "outlook.office.com", "logic.azure.com"}, retired) {
		notes = append(notes, "url: Microsoft has retired such addresses for Teams; create a workflow, or copy the new address of yours")
	}
	if u.User != nil && s.Values["token"] != "" && slices.Contains([]string{"call", "matrix", "ntfy", "slack", "twilio", "webhook"}, channel) {
		notes = append(notes, "the user and password in url are not sent, because token uses the same header; remove one of them")
	}
	if tries := Tries(s); channel == phone.Channel && tries > max(PerHour(s)/2, 1) {
		notes = append(notes, "settings: the phone rings less often than tries says, because tries use at most half of per_hour; raise per_hour")
	}
	return notes
}

// Server returns the server that a recipient's requests go to. It is secret.
func Server(channel string, s Settings) string {
	if u, err := url.Parse(trimmed(s).URL); err == nil && u.Host != "" {
		return u.Host
	}
	return channel
}
