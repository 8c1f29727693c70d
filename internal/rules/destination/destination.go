// Package destination reads where somebody wants to be notified: a mail address, a URL, or a channel. It is pure.
//
// A URL is a secret, and so may be any word that isn't understood. No error repeats them.
package destination

import (
	"fmt"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/rules/setting"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Destination is a recipient that has no file yet.
type Destination struct {
	Recipient string // a mail address, or CHANNEL/NAME; empty: any name will do
	Channel   string // empty for a mail address, and for a URL that doesn't say it
	Settings  events.ChannelSettings
	Zone      string // for the times in its messages; empty: the node's
}

func invalid(text string) error { return refusal.New(refusal.Invalid, text) }

var (
	errNoScheme   = invalid("want a URL that begins with https:// or http://")
	errUnreadable = invalid("want one mail address, or one URL such as https://ntfy.sh/your-topic, or a channel and its URL")
)

// startsWithHost matches a dot or a colon before the first slash. No name of a channel has one.
var startsWithHost = regexp.MustCompile(`^[^/]*[.:]`)

// Parse reads a mail address, a URL, or CHANNEL[/NAME] with or without a URL after it. The error is a refusal.
func Parse(text string) (Destination, error) {
	words := strings.Fields(text)
	switch {
	case len(words) == 0, len(words) > 2, !isVisible(strings.Join(words, "")):
		return Destination{}, errUnreadable
	case len(words) == 2:
		d, err := parseChannel(words[0])
		if err != nil {
			return d, err
		}
		return d.withURL(words[1])
	}
	word := strings.TrimPrefix(words[0], "mailto:")
	switch {
	case strings.Contains(word, "://"):
		return Destination{}.withURL(word)
	case strings.HasPrefix(word, "ntfy.sh/"): // as its app shows a topic
		return Destination{}.withURL("https://" + word)
	case strings.Contains(word, "@") && !strings.ContainsAny(word, "/:"):
		if err := events.ValidateRecipient(word); err != nil {
			return Destination{}, invalid(err.Error())
		}
		return Destination{Recipient: word}, nil
	case startsWithHost.MatchString(word):
		return Destination{}, errNoScheme
	}
	return parseChannel(word)
}

func isVisible(s string) bool {
	return utf8.ValidString(s) && !strings.ContainsFunc(s, func(r rune) bool { return !unicode.IsPrint(r) })
}

func parseChannel(word string) (Destination, error) {
	channel, name, named := strings.Cut(word, "/")
	d := Destination{Channel: strings.ToLower(channel)}
	if events.ValidateChannel(d.Channel) != nil {
		return Destination{}, errUnreadable
	}
	if named {
		d.Recipient = d.Channel + "/" + name
		if events.ValidateRecipient(d.Recipient) != nil || strings.Contains(name, "@") {
			return Destination{}, invalid("after the channel, want a name of letters, digits and hyphens, as in ntfy/ann")
		}
	}
	return d, nil
}

func (d Destination) withURL(address string) (Destination, error) {
	if !strings.Contains(address, "://") {
		return Destination{}, errNoScheme
	}
	u, err := url.Parse(address)
	if err != nil || u.Scheme == "" || u.Hostname() == "" || setting.ValidatePort(u) != nil {
		return Destination{}, invalid("the URL can't be read; want something like https://ntfy.sh/your-topic. In a password, write %23 for #, %2F for /, %3F for ? and %25 for %")
	}
	if d.Channel == "" {
		d.Channel = channelOf(u)
	}
	if d.Channel != mqtt && !isWeb(u) {
		return Destination{}, errNoScheme
	}
	if d.Channel == Ntfy && !isTopic(u) {
		return Destination{}, invalid("a URL of ntfy ends with a topic of letters, digits, - and _, as in https://ntfy.sh/your-topic")
	}
	d.Settings.URL = address
	return d, nil
}

// IsMail reports whether the destination is a mail address.
func (d Destination) IsMail() bool { return d.Channel == "" && d.Recipient != "" }

// Is reports whether a recipient of the same channel, with these settings, is the same destination. That recipient may have more settings,
// such as a priority.
func (d Destination) Is(s events.ChannelSettings) bool {
	for name, value := range d.Settings.Values {
		if s.Values[name] != value {
			return false
		}
	}
	return strings.TrimRight(s.URL, "/") == strings.TrimRight(d.Settings.URL, "/")
}

// File returns the content of the destination's file in alert.d.
func (d Destination) File() (text []byte) {
	if d.Settings.URL != "" {
		text = fmt.Appendf(text, "url: %q\n", d.Settings.URL)
	}
	if len(d.Settings.Values) > 0 {
		text = append(text, "settings:\n"...)
	}
	for _, name := range slices.Sorted(maps.Keys(d.Settings.Values)) {
		text = fmt.Appendf(text, "  %s: %q\n", name, d.Settings.Values[name])
	}
	if d.Zone != "" {
		text = fmt.Appendf(text, "zone: %q\n", d.Zone)
	}
	return text
}
