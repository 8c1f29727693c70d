package channels

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
)

// Services that put a message on a phone. They can't change it afterwards.

var gotify = service{
	example: "https://gotify.example.com",
	keys: []key{
		{"token", true, "the token of an application (not of a client)"},
		{"priority", false, "of outages: 0 to 10"},
	},
	check:   func(s Settings) error { return between(s, "priority", 0, 10) },
	success: []string{"id"},
	send: func(ctx context.Context, c *call) (string, *Failure) {
		message := object{
			"title": fit(c.Title, maxTitle, inCharacters, asIs), "message": c.plain(10000, inBytes), "priority": c.priority(8, 5),
			"extras": object{"client::notification": object{"click": object{"url": c.Links["page"]}}},
		}
		if c.Links["page"] == "" {
			delete(message, "extras")
		}
		_, f := c.do(ctx, request{url: c.at("message"), header: map[string]string{"X-Gotify-Key": c.values["token"]}, body: message})
		return "", f
	},
}

// pushbullet recognises a repeated push by its guid.
var pushbullet = service{
	url:     "https://api.pushbullet.com",
	example: "https://api.pushbullet.com",
	keys: []key{
		{"token", true, "an access token, from the account settings on pushbullet.com"},
		{"device", false, "the id of one device; otherwise all get the message"},
		{"channel", false, "the tag of a channel of yours; its subscribers get the message"},
	},
	success: []string{"iden"},
	send: func(ctx context.Context, c *call) (string, *Failure) {
		push := object{"type": "note", "title": fit(c.Title, maxTitle, inCharacters, asIs), "body": c.plain(4000, inCharacters), "guid": c.ID}
		if page := c.Links["page"]; page != "" {
			push["type"], push["url"] = "link", page
		}
		if d := c.values["device"]; d != "" {
			push["device_iden"] = d
		}
		if t := c.values["channel"]; t != "" {
			push["channel_tag"] = t
		}
		_, f := c.do(ctx, request{url: c.at("v2/pushes"), header: map[string]string{"Access-Token": c.values["token"]}, body: push})
		return "", f
	},
}

// signal sends through signal-cli-rest-api, which is a server of your own.
var signal = service{
	example: "http://localhost:8080",
	keys: []key{
		{"from", true, "the number that sends, as registered in signal-cli, such as +491701234567"},
		{"to", true, "a number, or the id of a group (group....); several with commas between"},
	},
	check: func(s Settings) error {
		return startsWith(s, "from", "+", "a number with the country, such as +491701234567")
	},
	success: []string{"timestamp"},
	replies: []saying{
		{"nregistered", badSetting, "a number in to has no Signal: correct it"},
		{"is not registered", badSetting, "register the number in from"},
	},
	send: func(ctx context.Context, c *call) (string, *Failure) {
		var to []string
		for t := range strings.SplitSeq(c.values["to"], ",") {
			to = append(to, strings.TrimSpace(t))
		}
		text := c.sign() + fit(c.Title, maxTitle, inBytes, asIs) + "\n" + c.plain(1700, inBytes) // Signal makes a longer one an attachment, from 2000 bytes.
		_, f := c.do(ctx, request{url: c.at("v2/send"), body: object{"number": c.values["from"], "recipients": to, "message": text}})
		return "", f
	},
}

// twilio sends the title alone, because every further part of an SMS costs as much as the first.
var twilio = service{
	url:     "https://api.twilio.com",
	example: "https://api.twilio.com",
	keys: []key{
		{"account", true, "the account SID (AC...), from the console"},
		{"token", true, "the auth token, from the console"},
		{"from", true, "your Twilio number, such as +15005550006, or the SID of a messaging service (MG...)"},
		{"to", true, "the number that gets the SMS, such as +491701234567"},
	},
	check: func(s Settings) error {
		if f := s.Values["from"]; !strings.HasPrefix(f, "MG") && f != "" && strings.Trim(f, "0123456789") == "" && len(f) > 6 {
			return errors.New("settings: from lacks the + and the country")
		}
		return startsWith(s, "to", "+", "a number with the country, such as +491701234567")
	},
	success: []string{"sid"},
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
		to := c.at("2010-04-01/Accounts/" + c.values["account"] + "/Messages.json")
		_, f := c.do(ctx, request{url: to, header: basic(c.values["account"], c.values["token"]), body: form(
			"To", c.values["to"], from, c.values["from"], "Body", fit(cheap.Replace(c.Title), 300, inCharacters, asIs),
		)})
		return "", f
	},
}

// cheap replaces characters that more than halve how much fits into one SMS.
var cheap = strings.NewReplacer("–", "-", "…", "...")

// priority returns the priority in the settings, or else that of outages. One for which nobody has to get up has at most that of ends.
func (c *call) priority(outages, ends int) int {
	p := outages
	if set, err := strconv.Atoi(c.values["priority"]); err == nil {
		p = set
	}
	if c.calm() {
		return min(p, ends)
	}
	return p
}

// between returns an error unless a setting is a number in this range.
func between(s Settings, name string, low, high int) error {
	if v := s.Values[name]; v != "" {
		if i, err := strconv.Atoi(v); err != nil || i < low || i > high {
			return errors.New("settings: " + name + " is not a number from " + strconv.Itoa(low) + " to " + strconv.Itoa(high))
		}
	}
	return nil
}

// startsWith returns an error unless a setting begins like this.
func startsWith(s Settings, name, prefix, meaning string) error {
	if !strings.HasPrefix(s.Values[name], prefix) {
		return errors.New("settings: " + name + " does not begin with " + prefix + "; want " + meaning)
	}
	return nil
}

// oneOf returns an error unless a setting has one of these values.
func oneOf(s Settings, name string, values ...string) error {
	if v := s.Values[name]; v != "" && !slices.Contains(values, v) {
		return errors.New("settings: " + name + " is not one of " + strings.Join(values, ", "))
	}
	return nil
}
