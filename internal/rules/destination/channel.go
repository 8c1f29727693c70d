package destination

import (
	"net/url"
	"regexp"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/trait"
)

// Ntfy is the one channel that a server is asked about, because people run it at any address.
const Ntfy = "ntfy"

const mqtt = "mqtt"

// URLChannels are the included channels that need nothing but a URL.
var URLChannels = trait.Channels(func(s trait.Set) bool { return s.OnlyURL })

// signs are the URLs that say their channel. Mattermost and Rocket.Chat have none: any program may have a path /hooks/.
var signs = []struct{ channel, domain, path string }{
	{Ntfy, "ntfy.sh", ""},
	{"slack", "hooks.slack.com", "/services/"},
	{"discord", "discord.com", "/api/webhooks/"},
	{"discord", "discordapp.com", "/api/webhooks/"},
	{"googlechat", "chat.googleapis.com", "/v1/spaces/"},
	{"teams", "api.powerplatform.com", "/powerautomate/"},
}

// channelOf returns the channel that a URL surely belongs to; empty if there is none.
func channelOf(u *url.URL) string {
	host := "." + strings.ToLower(u.Hostname())
	for _, s := range signs {
		if strings.HasSuffix(host, "."+s.domain) && strings.HasPrefix(u.Path, s.path) {
			return s.channel
		}
	}
	switch {
	case u.Scheme == "mqtt", u.Scheme == "mqtts":
		return mqtt
	case strings.HasPrefix(host, ".ntfy."):
		return Ntfy
	case strings.HasSuffix(u.Path, "/api/v2/generic/incoming"):
		return "goalert"
	}
	return ""
}

var topic = regexp.MustCompile(`/[-_A-Za-z0-9]{1,64}/?$`)

func isTopic(u *url.URL) bool { return topic.MatchString(u.Path) && u.RawQuery+u.Fragment == "" }

func isWeb(u *url.URL) bool { return u.Scheme == "https" || u.Scheme == "http" }

// NtfyHealth returns the address at which the destination's server would say that it is ntfy. It is empty if the URL has more than a
// server and a topic.
func (d Destination) NtfyHealth() string {
	u, err := url.Parse(d.Settings.URL)
	if err != nil || u.RawQuery+u.Fragment != "" || strings.Contains(strings.Trim(u.Path, "/"), "/") {
		return ""
	}
	return (&url.URL{Scheme: u.Scheme, Host: u.Host, Path: "/v1/health"}).String()
}

// Complete reports whether the destination needs no further settings.
func (d Destination) Complete() bool {
	return d.IsMail() || d.Settings.URL != "" && trait.Of(d.Channel).OnlyURL
}
