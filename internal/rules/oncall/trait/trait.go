// Package trait has the one table of what the included notification channels are like: which of them ring, which a whole team reads, and
// so on. How a channel talks to its service is in services/mailer/channels, whose tests demand a row for each channel.
//
// Mail and people's own channels have no traits. A program with the name of an included channel has the traits of that channel.
package trait

import (
	"slices"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// The two channels that reach a phone by its number.
const (
	CallChannel = "call"
	SMSChannel  = "twilio"
)

// Set is the traits of one channel.
type Set struct {
	Rings     bool // It rings a phone, or opens an incident that does. Messages about no outage avoid it, and warnings need its file to ask.
	Loud      bool // It goes on until somebody reacts. Each outage has its own message.
	Incidents bool // It is an incident manager. Only these get acknowledgements and the ends of warnings.
	Phone     bool // It calls or sends an SMS. If that fails, somebody has missed it.
	Shared    bool // A whole team may read it, and dmonitor can't tell that from a person's own address.
	Machine   bool // A program reads it, and accepts every message, whether or not anybody is awake.
	OnlyURL   bool // It needs no setting but a URL.
}

var table = map[string]Set{
	CallChannel:  {Rings: true, Loud: true, Phone: true},
	SMSChannel:   {Phone: true},
	"discord":    {Shared: true, OnlyURL: true},
	"goalert":    {Rings: true, Loud: true, Incidents: true, Shared: true, OnlyURL: true},
	"googlechat": {Shared: true, OnlyURL: true},
	"gotify":     {},
	"matrix":     {Shared: true},
	"mattermost": {Shared: true, OnlyURL: true},
	"mqtt":       {Shared: true, Machine: true},
	"ntfy":       {OnlyURL: true},
	"pagerduty":  {Rings: true, Loud: true, Incidents: true, Shared: true},
	"pushbullet": {},
	"pushover":   {Loud: true},
	"rocketchat": {Shared: true, OnlyURL: true},
	"signal":     {Shared: true},
	"slack":      {Shared: true, OnlyURL: true},
	"teams":      {Shared: true, OnlyURL: true},
	"telegram":   {Shared: true},
	"webhook":    {Shared: true, Machine: true, OnlyURL: true},
	"zulip":      {Shared: true},
}

// Of returns the traits of a channel, such as slack.
func Of(channel string) Set { return table[channel] }

// OfRecipient returns the traits of the channel in a recipient, such as slack/ops.
func OfRecipient(recipient string) Set {
	channel, _ := events.ChannelOf(recipient)
	return Of(channel)
}

// Channels returns the channels whose traits fit, sorted.
func Channels(fits func(Set) bool) []string {
	var names []string
	for name, traits := range table {
		if fits(traits) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// IsDispensable reports whether a setting of an included channel only changes how a message sounds, or how people answer it.
func IsDispensable(channel, setting string) bool {
	_, included := table[channel]
	return included && slices.Contains([]string{"priority", "severity", "mention", "answers"}, setting)
}

// NoSingleValue stands for a list or a missing value in a dispensable setting. No channel accepts it.
const NoSingleValue = "[]"
