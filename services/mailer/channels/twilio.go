package channels

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"
)

const twilioURL = "https://api.twilio.com"

var twilioLogin = []key{
	{"account", true, "the account SID (AC...), from the console"},
	{"token", true, "the auth token, from the console"},
}

// toTwilio returns a request for a resource of the account: a POST with a form, or else a GET.
func (c *call) toTwilio(resource string, body url.Values, query ...string) request {
	r := request{url: c.at("2010-04-01/Accounts/"+c.values["account"]+"/"+resource+".json", query...), header: basic(c.values["account"], c.values["token"])}
	if r.method = http.MethodGet; body != nil {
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
			return errors.New("settings: answers is not sms or no; write sms if a reply with a code shall acknowledge")
		}
		if f := s.Values["from"]; !strings.HasPrefix(f, "MG") && f != "" && strings.Trim(f, "0123456789") == "" && len(f) > 6 {
			return errors.New("settings: from lacks the + and the country")
		}
		return startsWith(s, "to", "+", "a number with the country, such as +491701234567")
	},
	success: []string{"sid", "messages"},
	answers: readReplies,
	replies: []saying{
		{`"code":20003`, badLogin, ""},
		{`"code":21211`, badSetting, "the number in to is not valid: correct it"},
		{`"code":21610`, badSetting, "the number has unsubscribed: send START from it"},
		{`"code":21608`, badSetting, "a trial account only sends to verified numbers"},
		{`"code":21408`, badSetting, "allow SMS to this country in the console"},
		{`"code":21611`, later, ""}, // The queue is full.
		{`"code":21617`, unreadable, ""},
	},
	send: func(ctx context.Context, c *call) (string, *Failure) {
		from := "From"
		if strings.HasPrefix(c.values["from"], "MG") {
			from = "MessagingServiceSid"
		}
		a, f := c.do(ctx, c.toTwilio("Messages", form(
			"To", c.values["to"], from, c.values["from"], "Body", c.sms(),
		)))
		if f == nil && c.Kind == "test" {
			f = c.awaitSMS(ctx, a)
		}
		return "", f
	},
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
func (c *call) awaitSMS(ctx context.Context, created answer) *Failure {
	ctx, cancel := context.WithTimeout(ctx, smsWait)
	defer cancel()
	var sms struct {
		SID, Status string
		Code        int `json:"error_code"`
	}
	created.read(&sms)
	ask := c.toTwilio("Messages/"+url.PathEscape(sms.SID), nil)
	for ctx.Err() == nil {
		a, f := c.do(ctx, ask)
		if f == nil {
			a.read(&sms)
		} else if f.Fault != Temporary {
			return nil // It can't be found out, and the SMS was accepted.
		}
		switch sms.Status {
		case "delivered", "read":
			return nil
		case "failed", "undelivered", "canceled":
			return &Failure{Fault: Misconfigured, verdict: badSetting, Text: fmt.Sprintf(
				"Twilio accepted the SMS, but could not deliver it (error %d); see its console, and check from and to in %s", sms.Code, file(c.Notification))}
		}
		select {
		case <-ctx.Done():
		case <-time.After(smsAgain):
		}
	}
	if sms.Status == "sent" {
		return nil
	}
	return &Failure{verdict: later, Text: "Twilio accepted the SMS, but it is still " + c.clean(sms.Status) + "; it may arrive later"}
}
