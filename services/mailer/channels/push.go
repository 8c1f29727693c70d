package channels

import (
	"context"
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
			"title": fit(c.Title, maxTitle, inCharacters, asIs), "message": c.plainWithRunbook(10000, inBytes), "priority": c.priority(8, 5),
			"extras": object{"client::notification": object{"click": object{"url": c.tap()}}},
		}
		if c.tap() == "" {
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
		push := object{"type": "note", "title": fit(c.Title, maxTitle, inCharacters, asIs), "body": c.plainWithRunbook(4000, inCharacters), "guid": c.ID}
		if page := c.tap(); page != "" {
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
			return wrongSetting(name, "is not a number from "+strconv.Itoa(low)+" to "+strconv.Itoa(high))
		}
	}
	return nil
}

// startsWith returns an error unless a setting begins like this.
func startsWith(s Settings, name, prefix, meaning string) error {
	if !strings.HasPrefix(s.Values[name], prefix) {
		return wrongSetting(name, "does not begin with "+prefix+"; want "+meaning)
	}
	return nil
}

// oneOf returns an error unless a setting has one of these values.
func oneOf(s Settings, name string, values ...string) error {
	if v := s.Values[name]; v != "" && !slices.Contains(values, v) {
		return wrongSetting(name, "is not one of "+strings.Join(values, ", "))
	}
	return nil
}
