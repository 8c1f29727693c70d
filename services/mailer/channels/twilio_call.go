package channels

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The limit of calls to one recipient in an hour.
const (
	keyPerHour     = "per_hour"
	defaultPerHour = 10
	mostPerHour    = 60
)

// keyTries is how often the phone rings for one notification.
const keyTries = "tries"

// twilioCall has no function send: a call takes the steps of package phone, for which Phone makes the requests.
var twilioCall = service{
	url:     twilioURL,
	example: twilioURL,
	keys: slices.Concat(twilioLogin, []key{
		{"from", true, "your Twilio number, such as +15005550006"},
		{"to", true, "the number to call, such as +491701234567"},
		{keyAnswers, false, "how to acknowledge: key, sms or no"},
		{keyPerHour, false, "the most calls in an hour"},
		{keyTries, false, "how often to ring before the call has failed"},
	}),
	check: func(s Settings) error {
		if n, err := strconv.Atoi(cmp.Or(s.Values[keyPerHour], "1")); err != nil || n < 1 || n > mostPerHour {
			return wrongSetting(keyPerHour, fmt.Sprintf("is not a number from 1 to %d; the default is %d", mostPerHour, defaultPerHour))
		}
		if n, err := strconv.Atoi(cmp.Or(s.Values[keyTries], "1")); err != nil || n < 1 || n > phone.MostTries {
			return wrongSetting(keyTries, fmt.Sprintf("is not a number from 1 to %d; write for example tries: 2 to ring a second time", phone.MostTries))
		}
		if !slices.Contains([]string{"", "key", "sms", "no"}, s.Values[keyAnswers]) {
			return wrongSetting("answers", "is not key, sms or no; without it, the address of the page decides")
		}
		if s.Values[keyAnswers] == "key" && s.Values[keyUser] != "" {
			return wrongSetting("answers", "is key, which doesn't work with an API key, because Twilio signs a pressed key with the auth token; "+
				"write answers: sms, or remove user and write the auth token as token")
		}
		return cmp.Or(checkTwilioLogin(s), startsWith(s, "from", "+", "a number with the country: a name or a messaging service can't call"),
			startsWith(s, "to", "+", "a number with the country, such as +491701234567"))
	},
	success: []string{"sid", "calls", "messages"},
	replies: slices.Concat(refusedNumbers, refusedLogins, []saying{
		{`"code":21210`, badSetting, "the number in from is not one of this account: correct it"},
		{`"code":21212`, badSetting, "the number in from is not valid: correct it"},
		{`"code":573002`, badSetting, "a trial account calls from the number that the console shows for this recipient: correct from"},
	}),
	answers: readReplies,
}

// Phone makes the requests for calls to one recipient.
type Phone struct{ c *call }

// NewPhone returns the phone of a recipient, or what is wrong with its settings. Close it after use.
func NewPhone(recipient string, s Settings) (Phone, *Failure) {
	n := events.Notification{Recipient: recipient}
	if err := Validate(phone.Channel, s); err != nil {
		return Phone{}, &Failure{Fault: Misconfigured, Text: err.Error() + "; correct " + file(n)}
	}
	return Phone{newCall(&twilioCall, trimmed(s), n)}, nil
}

// Close closes its connections.
func (p Phone) Close() { p.c.client.CloseIdleConnections() }

// Answers returns the setting answers: key, sms, no, or nothing. With an API key the default is sms: Twilio signs a pressed key with the
// auth token, so the page couldn't tell it from a request by anybody who has seen the call's address.
func (p Phone) Answers() string {
	if p.c.values[keyUser] != "" {
		return cmp.Or(p.c.values[keyAnswers], "sms")
	}
	return p.c.values[keyAnswers]
}

// PerHour returns the limit of calls in valid settings.
func PerHour(s Settings) int {
	n, _ := strconv.Atoi(trimmed(s).Values[keyPerHour])
	return cmp.Or(n, defaultPerHour)
}

// Tries returns how often the phone may ring for one notification, in valid settings.
func Tries(s Settings) int {
	n, _ := strconv.Atoi(trimmed(s).Values[keyTries])
	return max(n, 1)
}

// Placed is a call that Twilio has accepted.
type Placed struct {
	SID     string       `json:"sid"`
	Status  phone.Status `json:"status"`
	Created string       `json:"date_created"`
}

// Dial places a call. After a failure, unclear reports whether Twilio may have accepted it all the same.
func (p Phone) Dial(ctx context.Context, twiml string) (placed Placed, unclear bool, f *Failure) {
	ctx, cancel := context.WithTimeout(ctx, phone.Dialing)
	defer cancel()
	seconds := func(d time.Duration) string { return strconv.Itoa(int(d.Seconds())) }
	a, f := p.c.do(ctx, p.c.toTwilio("Calls", form(
		"To", p.c.values["to"], "From", p.c.values["from"], "Twiml", twiml, "Timeout", seconds(phone.Ring), "TimeLimit", seconds(phone.Talk),
	)))
	if f != nil {
		return placed, f.Fault == Temporary && a.status != http.StatusTooManyRequests && !f.unsent, f
	}
	a.read(&placed)
	return placed, false, nil
}

// Ask returns the state of a call.
func (p Phone) Ask(ctx context.Context, sid string) (placed Placed, f *Failure) {
	ctx, cancel := context.WithTimeout(ctx, phone.Dialing)
	defer cancel()
	a, f := p.c.do(ctx, p.c.toTwilio("Calls/"+url.PathEscape(sid), nil))
	a.read(&placed)
	return placed, f
}

// Cancel ends a call that is queued or rings. It doesn't hang up on somebody who has answered.
func (p Phone) Cancel(ctx context.Context, sid string) (Placed, *Failure) {
	return p.end(ctx, sid, phone.Canceled)
}

// HangUp ends a call, also if somebody has answered.
func (p Phone) HangUp(ctx context.Context, sid string) *Failure {
	_, f := p.end(ctx, sid, "completed")
	return f
}

func (p Phone) end(ctx context.Context, sid string, how phone.Status) (placed Placed, f *Failure) {
	ctx, cancel := context.WithTimeout(ctx, phone.Dialing)
	defer cancel()
	a, f := p.c.do(ctx, p.c.toTwilio("Calls/"+url.PathEscape(sid), form("Status", string(how))))
	a.read(&placed)
	return placed, f
}

// Search returns the newest call to the recipient, if Twilio has accepted it since a time; otherwise nothing.
func (p Phone) Search(ctx context.Context, since time.Time) (Placed, *Failure) {
	ctx, cancel := context.WithTimeout(ctx, phone.Dialing)
	defer cancel()
	a, f := p.c.do(ctx, p.c.toTwilio("Calls", nil, "To", number(p.c.values["to"]), "From", number(p.c.values["from"]), "PageSize", "5"))
	var page struct{ Calls []Placed }
	a.read(&page)
	for _, placed := range page.Calls {
		if at, err := time.Parse(time.RFC1123Z, placed.Created); err == nil && at.After(since.Add(-2*time.Second)) { // It has whole seconds.
			return placed, nil
		}
	}
	return Placed{}, f
}
