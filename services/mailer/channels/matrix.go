package channels

import (
	"context"
	"net/http"
)

// matrix puts each message under the notification's id, so a repeated request makes no second one. The first message is changed
// when its outage ends. Later ones reply to it in the room: in a thread people would overlook them.
var matrix = service{
	threads: true,
	example: "https://matrix.example.com",
	keys: []key{
		{"token", true, "the access token of the account that sends"},
		{"room", true, "the internal id of the room, such as !AbCdEf:example.com"},
	},
	check: func(s Settings) error {
		return startsWith(s, "room", "!", "the internal id of the room, such as !AbCdEf:example.com")
	},
	success: []string{"event_id"},
	replies: []saying{
		{"M_FORBIDDEN", badSetting, "invite the account to the room, and accept"},
		{"M_UNKNOWN_TOKEN", badLogin, "correct token: it has to be a token that lasts, not that of a session in a chat program"},
		{"M_MISSING_TOKEN", badLogin, ""},
		{"M_LIMIT_EXCEEDED", later, ""},
		{"M_TOO_LARGE", unreadable, ""},
	},
	send: sendMatrix,
}

var matrixMarkup = html("strong", "<br>", inBytes, 20000) // An event may have 64 KiB, with the text in two forms.

func sendMatrix(ctx context.Context, c *call) (string, *Failure) {
	message := func(c *call, brief bool) object {
		plain := c.sign() + fit(c.Title, maxTitle, inBytes, asIs)
		if !brief {
			plain += "\n" + c.plain(matrixMarkup.most, inBytes)
		}
		return object{
			"msgtype": "m.text", "body": plain, "format": "org.matrix.custom.html", "formatted_body": matrixMarkup.write(c, brief),
			"m.mentions": object{}, // nobody, whatever the text contains
		}
	}
	put := func(ctx context.Context, id string, m object) (string, *Failure) {
		to := c.at("_matrix/client/v3/rooms/" + c.values["room"] + "/send/m.room.message/" + id)
		a, f := c.do(ctx, request{method: http.MethodPut, url: to, header: c.bearer(), body: m})
		var says struct {
			ID string `json:"event_id"`
		}
		a.read(&says)
		return says.ID, f
	}
	post := func(ctx context.Context, to string, brief bool) (string, *Failure) {
		m := message(c, brief)
		if to != "" {
			m["m.relates_to"] = object{"m.in_reply_to": object{"event_id": to}}
		}
		return put(ctx, c.ID, m)
	}
	edit := func(ctx context.Context, c *call, id string) *Failure {
		m := message(c, false)
		m["body"] = "* " + m["body"].(string) // for programs that don't know changed messages
		m["m.new_content"], m["m.relates_to"] = message(c, false), object{"rel_type": "m.replace", "event_id": id}
		_, f := put(ctx, c.ID+"-"+c.Outage, m)
		return f
	}
	return c.follow(ctx, post, edit)
}
