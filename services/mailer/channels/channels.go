package channels

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/trait"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Settings are what a recipient's file has: url and settings. All of it is secret.
type Settings struct {
	URL    string
	Values map[string]string
}

// service is what the package knows about one channel.
type service struct {
	schemes     []string // of the url; empty: https and http
	url         string   // where the service is, unless the file has a url; empty: the file needs one
	optionalURL bool     // or the check decides whether it does
	example     string   // such a url
	keys        []key
	check       func(Settings) error // what the fields above can't express; may be nil

	threads bool // one can reply to its messages

	whole bool // the notification is never shortened, nor given up for its text

	address func(string) string // corrects the url; may be nil
	agent   string              // the User-Agent that it wants; empty: any

	failed  *regexp.Regexp                                  // matches a reply that is no JSON and reports an error, although its status is 2xx; may be nil
	success []string                                        // what a reply has if the service accepted the message: see answer.has; empty: any 2xx will do
	replies []saying                                        // what its errors mean, if the HTTP status doesn't say it
	send    func(context.Context, *call) (string, *Failure) // nil: see Phone
	answers func(context.Context, *call, *Reader) *Failure  // reads answers, see Reader.Read; nil: the service has none
}

// key is one of the settings of a channel.
type key struct {
	name     string
	required bool
	meaning  string // for error messages: what it is, and where to get it
}

// saying is a part of an error reply, and what it means. The first that fits counts.
type saying struct {
	words string
	means verdict
	todo  string // the remedy; empty: to correct the setting that the verdict blames
}

// services returns all channels by name.
func services() map[string]service {
	return map[string]service{
		phone.Channel: twilioCall, "discord": discord, "goalert": goalert, "googlechat": googlechat, "gotify": gotify, "matrix": matrix, "mattermost": mattermost,
		"mqtt": mqtt, "ntfy": ntfy, "pagerduty": pagerduty, "pushbullet": pushbullet, "pushover": pushover, "rocketchat": rocketchat, "signal": signal,
		"slack": slack, "teams": teams, "telegram": telegram, "twilio": twilio, "webhook": webhook, "zulip": zulip,
	}
}

// Names returns the names of all included channels, sorted.
func Names() []string { return slices.Sorted(maps.Keys(services())) }

// KeepsApart reports whether each outage should have a message of its own in a channel, so that notifications don't wait for others.
func KeepsApart(channel string) bool { return trait.Of(channel).Loud }

// Sounds reports whether a channel may make a sound that goes on until somebody reacts.
func Sounds(channel string) bool { return KeepsApart(channel) && !ManagesIncidents(channel) }

// ManagesIncidents reports whether a channel is an included incident manager. Only these get acknowledgements and the ends of warnings.
func ManagesIncidents(channel string) bool { return trait.Of(channel).Incidents }

// HasNoPauses reports whether a storm must not delay a channel's messages: a program reads them, or they are calls, which have their own limits.
func HasNoPauses(channel string) bool {
	return trait.Of(channel).Rings || trait.Of(channel).Machine
}

// Validate returns an error with the remedy if a setting is missing or can't be right. The error contains no values.
func Validate(channel string, s Settings) error {
	v, ok := services()[channel]
	if !ok {
		return fmt.Errorf("channel %q is not included; want one of %s", events.Excerpt(channel), strings.Join(Names(), ", "))
	}
	s = trimmed(s)
	if err := v.checkURL(s.URL); err != nil {
		return err
	}
	if err := ValidateNames(channel, s); err != nil || v.check == nil {
		return err
	}
	return v.check(s)
}

// ValidateNames is the part of Validate for settings whose secrets aren't known: it finds those that are missing or unknown.
func ValidateNames(channel string, s Settings) error {
	v := services()[channel]
	s = trimmed(s)
	if s.URL == "" {
		if err := v.checkURL(s.URL); err != nil {
			return err
		}
	}
	for _, name := range slices.Sorted(maps.Keys(s.Values)) {
		if !slices.ContainsFunc(v.keys, func(k key) bool { return k.name == name }) {
			return &SettingError{name, fmt.Sprintf("%s has no %q; %s", channel, events.Excerpt(name), v.known())}
		}
		if s.Values[name] == trait.NoSingleValue && trait.IsDispensable(channel, name) {
			return wrongSetting(name, "is empty or a list; write one value, in quotes if it starts with [ or {")
		}
		if strings.ContainsFunc(s.Values[name], unicode.IsControl) {
			return wrongSetting(name, "contains a line break or a control character; write it on one line")
		}
	}
	for _, k := range v.keys {
		if k.required && s.Values[k.name] == "" {
			return wrongSetting(k.name, fmt.Sprintf("is missing: %s", k.meaning))
		}
	}
	return nil
}

// known lists the settings for an error message.
func (v *service) known() string {
	if len(v.keys) == 0 {
		return "it has no settings"
	}
	names := make([]string, 0, len(v.keys))
	for _, k := range v.keys {
		names = append(names, k.name)
	}
	return "it has " + strings.Join(names, ", ")
}

func (v *service) checkURL(s string) error {
	schemes := v.schemes
	if len(schemes) == 0 {
		schemes = []string{"https", "http"}
	}
	if s == "" {
		if v.url != "" || v.optionalURL {
			return nil
		}
		return fmt.Errorf("url is missing; want something like %s", v.example)
	}
	u, err := url.Parse(s)
	scheme, _, _ := strings.Cut(s, "://")
	if slices.Contains(schemes, scheme) && strings.Contains(s, "@") && (err != nil || strings.Contains(u.Fragment, "@")) {
		return errors.New("url can't be read, probably because of special characters in its user or password; " +
			"encode them: %23 for #, %25 for %, %2F for /, %3F for ?")
	}
	if err != nil || !slices.Contains(schemes, u.Scheme) || u.Hostname() == "" {
		return fmt.Errorf("url is not an address that begins with %s://; want something like %s", strings.Join(schemes, ":// or "), v.example)
	}
	return nil
}

// trimmed removes white space around all values: an editor, or a block in YAML, may have added a line break.
func trimmed(s Settings) Settings {
	values := make(map[string]string, len(s.Values))
	for k, v := range s.Values {
		values[k] = strings.TrimSpace(v)
	}
	return Settings{URL: strings.TrimSpace(s.URL), Values: values}
}

// Send sends one notification, and returns a reference to the message at the service. The reference comes back as Previous with
// later notifications about the same outage. If the service refuses the text, or may do so, Send tries once more with the title
// alone: people must learn of an outage whatever its plugin prints.
func Send(ctx context.Context, channel string, s Settings, n events.Notification) (string, *Failure) {
	if err := Validate(channel, s); err != nil {
		return "", &Failure{Fault: Misconfigured, Text: err.Error() + "; correct " + file(n)}
	}
	v := services()[channel]
	if v.send == nil {
		return "", &Failure{Fault: Refused, Text: "channel " + channel + " sends no texts"}
	}
	c := newCall(&v, trimmed(s), n)
	defer c.client.CloseIdleConnections()
	reference, f := v.send(ctx, c)
	if f != nil && !v.whole && (f.verdict == unreadable || f.verdict == unclear) {
		c.Text, c.titleOnly = "", true
		if len(c.Subjects) == 1 { // Only the text names the other outages.
			c.Acknowledge, c.Answer = "", ""
		}
		if len(c.Subjects) == 1 && IsShort(channel) { // The title of a short message has the plugin's output.
			c.Title = cmp.Or(c.Subjects[0].Title, c.Title)
		}
		reference, f = v.send(ctx, c)
	}
	return reference, f
}
