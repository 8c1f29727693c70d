package channels

import (
	"context"
	"net/http"
	"regexp"
)

// discord posts with a webhook, which can change its messages, but not reply. So the end of an outage is a new message, too.
var discord = service{
	example: "https://discord.com/api/webhooks/...",
	// An address without a version gets version 6 of the API, which asks for pauses in milliseconds instead of seconds.
	address: func(url string) string { return discordAPI.ReplaceAllString(url, "/api/v10/webhooks/") },
	agent:   "DiscordBot (https://github.com/dmonitor/dmonitor, 1)",
	success: []string{"id"},
	replies: []saying{
		{`"code":10015`, badAddress, "the webhook was deleted: create another one, and write it to url"},
		{`"code":10008`, gone, ""}, // no such message
		{`"code":50083`, badAddress, "the thread is archived: choose another one"},
		{`"code":220001`, badAddress, "this is a forum: create a post there, and add ?thread_id=ID with its id to url"},
	},
	send: sendDiscord,
}

var discordAPI = regexp.MustCompile(`/api/(v[0-9]+/)?webhooks/`)

var discordMarkup = markdown("\\`*~|[]<", inUTF16, 4000) // Discord accepts 4096 in an embed.

func sendDiscord(ctx context.Context, c *call) (string, *Failure) {
	body := func(c *call, brief bool) object {
		b := object{"content": discordMarkup.title(c), "allowed_mentions": object{"parse": []string{}}, "embeds": []object{}}
		if text := discordMarkup.body(c, discordMarkup.most); text != "" && !brief {
			color := map[string]int{signOver: 0x388e3c, signRead: 0x1976d2, signWarning: 0xfbc02d, signDown: 0xd32f2f}
			b["embeds"] = []object{{"description": text, "color": color[c.sign()]}}
		}
		return b
	}
	post := func(ctx context.Context, _ string, brief bool) (string, *Failure) {
		a, f := c.do(ctx, request{url: c.at("", "wait", "true"), body: body(c, brief)})
		var says struct{ ID string }
		a.read(&says)
		return says.ID, f
	}
	edit := func(ctx context.Context, c *call, id string) *Failure {
		_, f := c.do(ctx, request{method: http.MethodPatch, url: c.at("messages/" + id), body: body(c, false)})
		return f
	}
	return c.follow(ctx, post, edit)
}
