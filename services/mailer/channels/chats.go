package channels

import (
	"context"
	"strings"
)

// Chats whose webhooks can only post new messages.

var mattermost = service{
	example: "https://chat.example.com/hooks/...",
	success: []string{"=ok"},
	replies: []saying{
		{"incoming_webhook.invalid", badAddress, "the webhook was deleted: create another one, and write it to url"},
		{"incoming_webhook.general", unclear, "check that the webhook still exists, and may post to its channel; Mattermost's log has the reason"},
	},
	send: textWebhook(markdown("\\`*~|[]<", inCharacters, 16000)), // Mattermost splits texts of more than 16383.
}

var rocketchat = service{
	example: "https://chat.example.com/hooks/...",
	success: []string{"success=true"},
	send:    textWebhook(rocketMarkup),
}

var rocketMarkup = func() markup {
	m := markdown("*~`", inCharacters, 4900) // It accepts 5000, unless Message_MaxAllowedSize says otherwise.
	escape := m.escape
	m.escape = func(s string) string { return unlinked.Replace(escape(s)) }
	return m
}()

// textWebhook sends an object that has only a text.
func textWebhook(m markup) func(context.Context, *call) (string, *Failure) {
	return func(ctx context.Context, c *call) (string, *Failure) {
		_, f := c.do(ctx, request{url: c.url, body: object{"text": m.write(c, false)}})
		return "", f
	}
}

// googlechat doesn't use threads: nobody is notified of replies there, unless they follow the thread.
var googlechat = service{
	example: "https://chat.googleapis.com/v1/spaces/.../messages?key=...&token=...",
	success: []string{"name"},
	send: func(ctx context.Context, c *call) (string, *Failure) {
		_, f := c.do(ctx, request{url: c.at("", "requestId", c.ID), body: object{"text": googleMarkup.write(c, false)}})
		return "", f
	},
}

// It takes <users/all> for a mention.
var googleMarkup = angled(strings.NewReplacer("<", "<"+invisible).Replace, inBytes, 16000) // It accepts 32000 for everything.
