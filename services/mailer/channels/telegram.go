package channels

import (
	"context"
	"strconv"
	"strings"
	"time"
)

// telegram posts as a bot. The first message is changed when its outage ends, and everything later replies to it.
var telegram = service{
	threads: true,
	url:     "https://api.telegram.org",
	example: "https://api.telegram.org",
	keys: []key{
		{"token", true, "the token of the bot, from @BotFather"},
		{"chat", true, "the id of the chat, such as -1001234567890, or the @name of a public channel"},
		{"thread", false, "the id of a topic in the chat"},
		{keyAnswers, false, "yes: dmonitor reads which buttons people press"},
	},
	check: func(s Settings) error {
		if t := s.Values["thread"]; t != "" {
			if _, err := strconv.Atoi(t); err != nil {
				return wrongSetting("thread", "is not a number: it is the id of a topic in the chat")
			}
		}
		if err := oneOf(s, keyAnswers, "yes", "no"); err != nil {
			return err
		}
		if !strings.Contains(s.Values["token"], ":") {
			return wrongSetting("token", "is incomplete; it is a number, a colon and letters")
		}
		return nil
	},
	success: []string{"ok=true"},
	replies: []saying{
		{"message is not modified", unchanged, ""},
		{"message to edit not found", gone, ""},
		{"message can't be edited", gone, ""},
		{"message to be replied not found", gone, ""},
		{"other getUpdates request", badSetting, "another program reads the answers of this bot: create a bot for dmonitor alone, or remove answers"},
		{"webhook is active", badSetting, "the bot has a webhook: create a bot for dmonitor alone, or remove answers"},
		{"BUTTON_URL_INVALID", badButton, ""},
		{"inline keyboard button URL", badButton, ""},
		{"message is too long", unreadable, ""},
		{"can't parse entities", unreadable, ""},
		{"text is empty", unreadable, ""},
		{"bot was blocked", badSetting, "the person must unblock the bot"},
		{"bot can't initiate conversation", badSetting, "the person must send /start to the bot first"},
		{"bot was kicked", badSetting, "add the bot to the chat again"},
		{"chat not found", badSetting, "correct chat, or add the bot to the chat"},
		{"thread not found", badSetting, "the topic was deleted: correct thread"},
		{`"Not Found"`, badLogin, ""},
	},
	send:    sendTelegram,
	answers: readTelegram,
}

var telegramMarkup = html("b", "\n", inUTF16, 4000) // Telegram accepts 4096.

func sendTelegram(ctx context.Context, c *call) (string, *Failure) {
	whole := c.Text
	reference, f := c.sendTelegram(ctx, c.telegramButtons())
	if f != nil && f.verdict == badButton { // Telegram refuses addresses without a dot, such as http://monitor:8080.
		c.Text, c.buttons = whole, 0
		return c.sendTelegram(ctx, nil)
	}
	return reference, f
}

// telegramButtons returns a row for each action.
func (c *call) telegramButtons() (rows [][]object) {
	for _, a := range c.takeButtons(maxAnswers) {
		button := object{"text": a.label, "url": a.address}
		if c.answersHere() {
			button = object{"text": a.label, "callback_data": a.token}
		}
		rows = append(rows, []object{button})
	}
	return rows
}

func (c *call) sendTelegram(ctx context.Context, buttons [][]object) (string, *Failure) {
	api := func(ctx context.Context, method string, body object) (string, *Failure) {
		body["parse_mode"], body["link_preview_options"] = "HTML", object{"is_disabled": true}
		to := c.at("bot" + c.values["token"] + "/" + method)
		a, f := c.do(ctx, request{url: to, body: body})
		var says struct {
			Result struct {
				ID int64 `json:"message_id"`
			}
			Parameters struct {
				Chat int64 `json:"migrate_to_chat_id"`
			}
		}
		a.read(&says)
		if f != nil && says.Parameters.Chat != 0 { // The group has got a new id.
			body["chat_id"] = says.Parameters.Chat
			delete(body, "reply_parameters")
			a, f = c.do(ctx, request{url: to, body: body})
			a.read(&says)
		}
		return strconv.FormatInt(says.Result.ID, 10), f
	}
	post := func(ctx context.Context, to string, brief bool) (string, *Failure) {
		body := object{"chat_id": c.values["chat"], "text": telegramMarkup.write(c, brief)}
		if thread, err := strconv.Atoi(c.values["thread"]); err == nil {
			body["message_thread_id"] = thread
		}
		if c.purpose == toSay {
			body["disable_notification"] = true
		}
		if len(buttons) > 0 {
			body["reply_markup"] = object{"inline_keyboard": buttons}
		}
		if id, err := strconv.ParseInt(to, 10, 64); err == nil {
			body["reply_parameters"] = object{"message_id": id}
		}
		return api(ctx, "sendMessage", body)
	}
	edit := func(ctx context.Context, c *call, id string) *Failure {
		number, _ := strconv.ParseInt(id, 10, 64)
		body := object{"chat_id": c.values["chat"], "message_id": number, "text": telegramMarkup.write(c, false)}
		if len(buttons) > 0 && !c.over() { // An edit without them removes them.
			body["reply_markup"] = object{"inline_keyboard": buttons}
		}
		_, f := api(ctx, "editMessageText", body)
		if f != nil && f.verdict == unchanged {
			return nil
		}
		return f
	}
	return c.follow(ctx, post, edit)
}

// telegramPatience is how long Telegram may wait for an answer before it replies that there is none.
const telegramPatience = 40 * time.Second

// readTelegram asks for updates once. Telegram answers when there is one, or after a while, and keeps each for a day until the next request
// confirms it.
func readTelegram(ctx context.Context, c *call, r *Reader) *Failure {
	api := func(method string, body object) (answer, *Failure) {
		return c.do(ctx, request{url: c.at("bot" + c.values["token"] + "/" + method), body: body, most: maxLine})
	}
	ask := object{"timeout": int(telegramPatience.Seconds()), "limit": 10, "allowed_updates": []string{"callback_query"}}
	if id, err := strconv.ParseInt(r.next, 10, 64); err == nil {
		ask["offset"] = id
	}
	a, f := api("getUpdates", ask)
	if f != nil {
		return f
	}
	var says struct {
		Result []struct {
			ID    int64 `json:"update_id"`
			Query *struct {
				ID, Data string
				From     struct {
					Name string `json:"first_name"`
				}
			} `json:"callback_query"`
		}
	}
	if !a.read(&says) {
		return &Failure{verdict: strange, Text: "this is not a reply from Telegram; is a proxy or a login page in between?"}
	}
	r.Works()
	for _, u := range says.Result {
		r.next = strconv.FormatInt(u.ID+1, 10)
		if u.Query == nil {
			continue
		}
		reply, err := r.Handle(ctx, Answer{Token: u.Query.Data, By: u.Query.From.Name, Time: time.Now()})
		if err != nil {
			reply = "This can't be stored right now. Press the button again later."
		}
		_, _ = api("answerCallbackQuery", object{"callback_query_id": u.Query.ID, "text": fit(reply, 200, inUTF16, asIs), "show_alert": err != nil}) // It may be too late for a reply.
	}
	return nil
}
