package channels

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"
)

// slack posts with an incoming webhook, which can do nothing else, or with the token of a bot. A bot's message is changed when
// its outage ends, and everything later is a reply that the channel shows, too.
var slack = service{
	threads:     true,
	optionalURL: true,
	example:     "https://hooks.slack.com/services/...",
	keys: []key{
		{name: "token", meaning: "the token of a bot (xoxb-...), instead of a webhook's url"},
		{name: "channel", meaning: "where the bot posts: the id of a channel, such as C0123456789"},
		{name: keyAnswers, meaning: "an app-level token (xapp-...), with which dmonitor reads which buttons people press"},
		{name: keyMention, meaning: "whom an outage mentions, such as rota/ops"},
	},
	check: func(s Settings) error {
		switch {
		case s.Values["token"] == "" && s.URL == "":
			return errors.New("want either url, the address of an incoming webhook (https://hooks.slack.com/services/...), or the settings token and channel")
		case s.Values["token"] != "" && s.Values["channel"] == "":
			return wrongSetting("channel", "is missing: the id of the channel where the bot posts, such as C0123456789")
		case s.Values["token"] == "" && s.Values["channel"] != "":
			return wrongSetting("channel", "needs the token of a bot; a webhook has its own channel")
		case s.Values["token"] == "" && s.Values[keyAnswers]+s.Values[keyMention] != "":
			return wrongSetting("answers", "and mention don't work with a webhook; replace url by the settings token and channel of a bot")
		case !slices.Contains([]string{"", "no"}, s.Values[keyAnswers]) && !strings.HasPrefix(s.Values[keyAnswers], "xapp-"):
			return wrongSetting("answers", "is not an app-level token (xapp-...); create one under the app's Basic Information, with the scope connections:write")
		}
		return checkMention(s)
	},
	success: []string{"ok=true", "=ok"}, // the web API, which sends errors with the status 200; a webhook
	replies: []saying{
		{"not_in_channel", badSetting, "invite the bot to the channel"},
		{"missing_scope", badLogin, "give the app the scope chat:write"},
		{"is_archived", badAddress, "the channel is archived: choose another one"},
		{"no_service", badAddress, "the webhook was removed: create another one, and write it to url"},
		{"no_active_hooks", badAddress, "the webhook was removed: create another one, and write it to url"},
		{"account_inactive", badLogin, "the app was removed from Slack: install it again"},
		{"invalid_auth", badLogin, ""},
		{"not_authed", badLogin, ""},
		{"token_revoked", badLogin, ""},
		{"token_expired", badLogin, ""},
		{"invalid_token", badLogin, ""},

		{"ratelimited", later, ""},
		{"rate_limited", later, ""},
		{"message_limit_exceeded", later, ""},
		{"fatal_error", later, ""},
		{"internal_error", later, ""},
		{"service_unavailable", later, ""},
		{"request_timeout", later, ""},
		{"rollup_error", later, ""},

		{"msg_too_long", unreadable, ""},
		{"no_text", unreadable, ""},
		{"invalid_payload", unreadable, ""},
		{"invalid_blocks", badButton, ""},

		{"message_not_found", gone, ""},
		{"cant_update_message", gone, ""},
		{"edit_window_closed", gone, ""},
		{"is_inactive", gone, ""},
		{"thread_not_found", gone, ""},
		{"cannot_reply_to_message", gone, ""},
		{"thread_locked", gone, ""},
	},
	send:    sendSlack,
	answers: readSlack,
}

// slackPatience limits a request that is no notification.
const slackPatience = 10 * time.Second

var slackMarkup = angled(entities.Replace, inCharacters, 3900) // Slack splits or cuts texts of more than 4000.

func sendSlack(ctx context.Context, c *call) (string, *Failure) {
	if c.values["token"] == "" {
		_, f := c.do(ctx, request{url: c.url, body: object{"text": slackMarkup.write(c, false)}})
		return "", f
	}
	api := func(ctx context.Context, method string, body object) (string, *Failure) {
		a, f := c.slackAPI(ctx, method, "token", body)
		if f != nil && f.verdict == badButton { // The text says the same, and has the link.
			body["blocks"] = []object{}
			a, f = c.slackAPI(ctx, method, "token", body)
		}
		var says struct{ Channel, TS string }
		a.read(&says)
		return says.Channel + "/" + says.TS, f
	}
	post := func(ctx context.Context, to string, brief bool) (string, *Failure) {
		body := c.slackMessage(brief, c.slackMentions())
		body["channel"] = c.values["channel"]
		if channel, ts, ok := strings.Cut(to, "/"); ok {
			body["channel"], body["thread_ts"], body["reply_broadcast"] = channel, ts, true
		}
		return api(ctx, "chat.postMessage", body)
	}
	edit := func(ctx context.Context, c *call, id string) *Failure {
		body := c.slackMessage(false, "")
		if body["blocks"] == nil { // Slack may keep blocks that an update leaves out, and the old text with them.
			body["blocks"] = []object{}
		}
		body["channel"], body["ts"], _ = strings.Cut(id, "/")
		_, f := api(ctx, "chat.update", body)
		return f
	}
	return c.follow(ctx, post, edit)
}

// slackAPI calls a method of the web API. Login is the setting that has the token for it.
func (c *call) slackAPI(ctx context.Context, method, login string, body any) (answer, *Failure) {
	address := "https://slack.com/api/" + method
	if c.ownURL {
		address = c.at(method)
	}
	return c.do(ctx, request{url: address, header: map[string]string{"Authorization": "Bearer " + c.values[login]}, body: body})
}

// expecting returns a call for a request whose errors mean something else than for a message.
func (c *call) expecting(replies ...saying) *call {
	v := *c.service
	v.replies = slices.Concat(replies, v.replies)
	other := *c
	other.service = &v
	return &other
}
