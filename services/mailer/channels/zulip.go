package channels

import (
	"context"
)

// zulip has a topic for each check, so all messages about it are together.
var zulip = service{
	example: "https://example.zulipchat.com",
	keys: []key{
		{"email", true, "the address of the bot, such as dmonitor-bot@example.zulipchat.com"},
		{"key", true, "the API key of the bot"},
		{"channel", true, "the name of the channel"},
		{"topic", false, "one topic for all messages"},
	},
	success: []string{"result=success"},
	replies: []saying{
		{"STREAM_DOES_NOT_EXIST", badSetting, "correct channel, or subscribe the bot to it"},
		{"Invalid API key", badLogin, ""},
		{"message too long", unreadable, ""},
	},
	send: sendZulip,
}

// Zulip accepts 10000 characters, and 60 for a topic. A backslash escapes nothing.
var zulipMarkup = func() markup {
	m := markdown("", inCharacters, 9900)
	m.escape = func(s string) string { return unlinked.Replace(fence.Replace(s)) }
	return m
}()

func sendZulip(ctx context.Context, c *call) (string, *Failure) {
	topic := c.values["topic"]
	if topic == "" {
		topic = "dmonitor"
		if c.Host != "" {
			topic = oneLine(c.Alert.TitleOr(c.Test)) + " on " + c.Host
		}
	}
	_, f := c.do(ctx, request{url: c.at("api/v1/messages"), header: basic(c.values["email"], c.values["key"]), body: form(
		"type", "stream", "to", c.values["channel"], "topic", fit(topic, 60, inCharacters, asIs), "content", zulipMarkup.write(c, false),
	)})
	return "", f
}
