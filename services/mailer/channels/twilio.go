package channels

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const twilioURL = "https://api.twilio.com"

// toTwilio returns a request for a resource of the account: a POST with a form, or else a GET.
func (c *call) toTwilio(resource string, body url.Values, query ...string) request {
	r := request{url: c.at("2010-04-01/Accounts/"+c.values["account"]+"/"+resource+".json", query...), header: c.twilioAuth()}
	r.method = http.MethodGet
	if body != nil {
		r.method, r.body = http.MethodPost, body
	}
	return r
}

// twilio sends little more than the title, because every further part of an SMS costs as much as the first.
var twilio = service{
	url:     twilioURL,
	example: twilioURL,
	keys: slices.Concat(twilioLogin, []key{
		{"from", true, "your Twilio number, such as +15005550006, or the SID of a messaging service (MG...)"},
		{"to", true, "the number that gets the SMS, such as +491701234567"},
		{keyAnswers, false, "sms, if a reply with a code shall acknowledge"},
	}),
	check: func(s Settings) error {
		if !slices.Contains([]string{"", "sms", "no"}, s.Values[keyAnswers]) {
			return wrongSetting("answers", "is not sms or no; write sms if a reply with a code shall acknowledge")
		}
		if f := s.Values["from"]; !strings.HasPrefix(f, "MG") && f != "" && strings.Trim(f, "0123456789") == "" && len(f) > 6 {
			return wrongSetting("from", "lacks the + and the country")
		}
		return cmp.Or(checkTwilioLogin(s), startsWith(s, "to", "+", "a number with the country, such as +491701234567"))
	},
	success: []string{"sid", "messages"},
	answers: readReplies,
	replies: slices.Concat(refusedNumbers, refusedLogins, []saying{
		{`"code":21611`, later, ""}, // The queue is full.
		{`"code":21617`, unreadable, ""},
	}),
	send: func(ctx context.Context, c *call) (string, *Failure) {
		sent, f := c.sendSMS(ctx, c.sms())
		if f == nil && c.Kind == "test" {
			f = c.awaitSMS(ctx, sent)
		}
		return sent.SID, f
	},
}

// refusedNumbers are Twilio's final refusals of the number in to, for calls and SMS. No retry helps.
var refusedNumbers = []saying{
	{`"code":13224`, badNumber, "the number in to is not valid: correct it"},
	{`"code":13225`, badNumber, "Twilio blocks calls to the number in to: ask its support"},
	{`"code":13227`, badNumber, "allow calls to this country in the console"},
	{`"code":21211`, badNumber, "the number in to is not valid: correct it"},
	{`"code":21214`, badNumber, "the number in to can't be reached: correct it"},
	{`"code":21215`, badNumber, "allow calls to this country in the console"},
	{`"code":21216`, badNumber, "Twilio blocks calls to the number in to: ask its support"},
	{`"code":21217`, badNumber, "the number in to is not valid: correct it"},
	{`"code":21219`, badNumber, "a trial account only calls verified numbers"},
	{`"code":21265`, badNumber, "the number in to is a short code: correct it"},
	{`"code":21266`, badNumber, "the numbers in from and to are the same: correct one"},
	{`"code":21268`, badNumber, "the number in to is a premium number: correct it"},
	{`"code":21401`, badNumber, "the number in to is not valid: correct it"},
	{`"code":21408`, badNumber, "allow SMS to this country in the console"},
	{`"code":21608`, badNumber, "a trial account only sends to verified numbers"},
	{`"code":21610`, badNumber, "the number has unsubscribed: send START from it"},
	{`"code":21612`, badNumber, "the sender in from can't reach the number in to: use another sender"},
	{`"code":21614`, badNumber, "the number in to is no mobile number: correct it"},
	{`"code":21635`, badNumber, "the number in to is a landline: correct it"},
	{`"code":573005`, badNumber, "a trial account only calls verified numbers"},
}

// SentSMS is an SMS that Twilio has accepted.
type SentSMS struct {
	SID    string          `json:"sid"`
	Status phone.SMSStatus `json:"status"`
	Code   int             `json:"error_code"`
}

// sendSMS sends a text to the recipient's number.
func (c *call) sendSMS(ctx context.Context, text string) (sent SentSMS, f *Failure) {
	from := "From"
	if strings.HasPrefix(c.values["from"], "MG") {
		from = "MessagingServiceSid"
	}
	a, f := c.do(ctx, c.toTwilio("Messages", form("To", c.values["to"], from, c.values["from"], "Body", text)))
	if f == nil {
		a.read(&sent)
	}
	return sent, f
}

func (c *call) askSMS(ctx context.Context, sid string) (sent SentSMS, f *Failure) {
	a, f := c.do(ctx, c.toTwilio("Messages/"+url.PathEscape(sid), nil))
	if f == nil {
		a.read(&sent)
	}
	return sent, f
}

// AskSMS returns what has become of an SMS. sid is the reference that Send has returned.
func AskSMS(ctx context.Context, recipient string, s Settings, sid string) (SentSMS, *Failure) {
	c := newCall(&twilio, trimmed(s), events.Notification{Recipient: recipient})
	defer c.client.CloseIdleConnections()
	return c.askSMS(ctx, sid)
}

// sms returns the title, which ends with the code that acknowledges. Where the check breaks follows only if all that is one SMS.
func (c *call) sms() string {
	title := fit(cheap.Replace(c.Title), 300, inCharacters, asIs)
	if c.Where == nil || c.over() || c.titleOnly {
		return title
	}
	const onePart = 160
	costly := func(r rune) bool { return r < ' ' || r > 'z' || strings.ContainsRune("[\\]^`", r) } // It may take more than one place.
	if whole := title + ". " + cheap.Replace(oneLine(c.Where.Text)); len(whole) <= onePart && !strings.ContainsFunc(whole, costly) {
		return whole
	}
	return title
}

// cheap replaces characters that more than halve how much fits into one SMS.
var cheap = strings.NewReplacer("–", "-", "…", "...")

// How long a test waits for the end of an SMS, and how often it asks.
const (
	smsWait  = 20 * time.Second
	smsAgain = time.Second
)

// awaitSMS asks what became of an SMS that Twilio has accepted. Not every carrier confirms a delivery, so in the end "sent" is enough.
func (c *call) awaitSMS(ctx context.Context, sms SentSMS) *Failure {
	ctx, cancel := context.WithTimeout(ctx, smsWait)
	defer cancel()
	for sid := sms.SID; ctx.Err() == nil; {
		if now, f := c.askSMS(ctx, sid); f == nil {
			sms = now
		} else if f.Fault != Temporary {
			return nil // It can't be found out, and the SMS was accepted.
		}
		switch {
		case sms.Status.Arrived():
			return nil
		case sms.Status.Failed():
			return &Failure{Fault: Misconfigured, verdict: badSetting, Text: phone.Undelivered(sms.Code, c.Recipient)}
		}
		sleep.For(ctx, smsAgain)
	}
	if sms.Status == "sent" {
		return nil
	}
	return &Failure{verdict: later, Text: "Twilio accepted the SMS, but it is still " + c.clean(string(sms.Status)) + "; it may arrive later"}
}
