package channels

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"unicode/utf16"
	"unicode/utf8"
)

// pings finds what chats take for a mention of many people.
var pings = regexp.MustCompile(`(^|\W)@(everyone|here|all|channel|\*\*)`)

// checkMarkdown reports mentions, and code that ends early.
func checkMarkdown(t *testing.T, text string) {
	t.Helper()
	if p := pings.FindString(text); p != "" {
		t.Errorf("%q mentions people in %.300q", p, text)
	}
	if n := strings.Count(strings.ReplaceAll(text, "\\`", ""), "```"); n != 0 && n != 2 {
		t.Errorf("the code ends early in %q", text)
	}
}

func mockDiscord(m *inbox) {
	type message struct {
		Content  string
		Embeds   []struct{ Description string }
		Mentions *struct{ Parse []string } `json:"allowed_mentions"`
	}
	// read returns the text of a message, or nothing after a refusal.
	read := func(w http.ResponseWriter, r *http.Request) string {
		in := body[message](m.t, r)
		text := in.Content
		for _, e := range in.Embeds {
			text += "\n" + e.Description
			if len(utf16.Encode([]rune(e.Description))) > 4096 {
				text = ""
			}
		}
		if text == "" || len(in.Content) > 2000 {
			reply(w, http.StatusBadRequest, object{"message": "Invalid Form Body", "code": 50035})
			return ""
		}
		if r.Method == http.MethodPatch && in.Embeds == nil {
			m.t.Error("the old text is still below the new one")
		}
		if in.Mentions == nil || in.Mentions.Parse == nil {
			m.t.Error("the message may mention people")
		}
		checkMarkdown(m.t, text)
		if r.URL.Query().Get("thread_id") != "7" {
			m.t.Errorf("the query of the url is lost: %s", r.URL)
		}
		return text
	}
	m.HandleFunc("POST /api/v10/webhooks/42/"+secret, func(w http.ResponseWriter, r *http.Request) {
		if text := read(w, r); text != "" {
			id := m.add("", text, "")
			if r.URL.Query().Get("wait") == "true" {
				reply(w, http.StatusOK, object{"id": id})
			} else {
				w.WriteHeader(http.StatusNoContent)
			}
		}
	})
	m.HandleFunc("PATCH /api/v10/webhooks/42/"+secret+"/messages/{id}", func(w http.ResponseWriter, r *http.Request) {
		if text := read(w, r); text != "" && m.edit(r.PathValue("id"), text) {
			reply(w, http.StatusOK, object{"id": r.PathValue("id")})
		} else if text != "" {
			reply(w, http.StatusNotFound, object{"message": "Unknown Message", "code": 10008})
		}
	})
}

// mockText has a webhook that accepts an object with a text.
func mockText(m *inbox, path string, most int, ok func(w http.ResponseWriter)) {
	m.HandleFunc("POST "+path, func(w http.ResponseWriter, r *http.Request) {
		in := body[struct{ Text string }](m.t, r)
		if in.Text == "" || utf8.RuneCountInString(in.Text) > most {
			http.Error(w, "invalid text", http.StatusBadRequest)
			return
		}
		checkMarkdown(m.t, in.Text)
		m.add("", in.Text, "")
		ok(w)
	})
}

func mockMattermost(m *inbox) {
	mockText(m, "/hooks/"+secret, 16383, func(w http.ResponseWriter) { fmt.Fprint(w, "ok") })
}

func mockRocketChat(m *inbox) {
	mockText(m, "/hooks/id/"+secret, 5000, func(w http.ResponseWriter) { reply(w, http.StatusOK, object{"success": true}) })
}

func mockGoogleChat(m *inbox) {
	m.HandleFunc("POST /v1/spaces/AAA/messages", func(w http.ResponseWriter, r *http.Request) {
		in, q := body[struct{ Text string }](m.t, r), r.URL.Query()
		if q.Get("key") != "k"+secret || q.Get("token") != "t"+secret || in.Text == "" || r.ContentLength > 32000 {
			reply(w, http.StatusBadRequest, object{"error": object{"code": 400, "message": "invalid", "status": "INVALID_ARGUMENT"}})
			return
		}
		checkMarkdown(m.t, in.Text)
		if id := q.Get("requestId"); !m.has(id) {
			m.add(id, in.Text, "")
		}
		if strings.Contains(in.Text, "<users/") {
			m.t.Errorf("mentions people: %q", in.Text)
		}
		reply(w, http.StatusOK, object{"name": "spaces/AAA/messages/1"})
	})
}

func mockTeams(m *inbox) {
	type run struct{ Type, Text string }
	m.HandleFunc("POST /workflows/9/triggers/manual/paths/invoke", func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Query().Get("sig") != secret || r.ContentLength > 28<<10 {
			reply(w, http.StatusUnauthorized, object{"error": object{"code": "DirectApiAuthorizationRequired"}})
			return
		}
		in := body[struct {
			Type        string
			Attachments []struct {
				ContentType string
				Content     struct {
					Type, Version string
					Body          []struct {
						Type    string
						Inlines []run
					}
					Actions []struct{ Type, URL string }
				}
			}
		}](m.t, r)
		if in.Type != "message" || len(in.Attachments) != 1 || in.Attachments[0].Content.Type != "AdaptiveCard" {
			m.t.Errorf("got %+v", in)
			return
		}
		var lines []string
		for _, b := range in.Attachments[0].Content.Body {
			lines = append(lines, b.Inlines[0].Text)
		}
		m.add("", strings.Join(lines, "\n"), "")
		var buttons []string
		for _, a := range in.Attachments[0].Content.Actions {
			if a.Type == "Action.OpenUrl" && strings.Contains(a.URL, "/ack/") {
				buttons = append(buttons, a.URL)
			}
		}
		m.buttons(buttons)
		w.WriteHeader(http.StatusAccepted)
	})
}

func mockZulip(m *inbox) {
	m.HandleFunc("POST /api/v1/messages", func(w http.ResponseWriter, r *http.Request) {
		user, key, _ := r.BasicAuth()
		switch content := r.FormValue("content"); {
		case user != "bot@example.com" || key != secret:
			reply(w, http.StatusUnauthorized, object{"result": "error", "msg": "Invalid API key", "code": "UNAUTHORIZED"})
		case r.FormValue("type") != "stream" || r.FormValue("to") != "ops" || r.FormValue("topic") == "" || utf8.RuneCountInString(r.FormValue("topic")) > 60:
			reply(w, http.StatusBadRequest, object{"result": "error", "msg": "bad topic", "code": "BAD_REQUEST"})
		case content == "" || utf8.RuneCountInString(content) > 10000:
			reply(w, http.StatusBadRequest, object{"result": "error", "msg": "message too long", "code": "BAD_REQUEST"})
		default:
			checkMarkdown(m.t, content)
			m.add("", content, r.FormValue("topic"))
			reply(w, http.StatusOK, object{"result": "success", "id": 42})
		}
	})
}

// TestZulipTopic: the messages about a check are in one topic.
func TestZulipTopic(t *testing.T) {
	m, s := start(t, "zulip")
	Send(t.Context(), "zulip", s, opened("zulip"))
	Send(t.Context(), "zulip", s, closed("zulip", ""))
	if all := m.all(); len(all) != 2 || all[0].replyTo != "ssh on www.example.com" || all[1].replyTo != all[0].replyTo {
		t.Errorf("got %+v", all)
	}
}

// mockMatrix accepts each transaction once, as the specification demands.
func mockMatrix(m *inbox) {
	type content struct {
		Type      string `json:"msgtype"`
		Body      string
		Formatted string                 `json:"formatted_body"`
		Mentions  map[string]any         `json:"m.mentions"`
		New       *struct{ Body string } `json:"m.new_content"`
		Relates   struct {
			Type    string `json:"rel_type"`
			ID      string `json:"event_id"`
			ReplyTo struct {
				ID string `json:"event_id"`
			} `json:"m.in_reply_to"`
		} `json:"m.relates_to"`
	}
	done := map[string]string{}
	m.HandleFunc("PUT /_matrix/client/v3/rooms/{room}/send/m.room.message/{txn}", func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") != "Bearer syt_"+secret {
			reply(w, http.StatusUnauthorized, object{"errcode": "M_UNKNOWN_TOKEN", "error": "Unrecognised access token"})
			return
		}
		if r.PathValue("room") != "!room:example.com" || r.ContentLength > 65000 {
			reply(w, http.StatusForbidden, object{"errcode": "M_FORBIDDEN", "error": "not in room"})
			return
		}
		in := body[content](m.t, r)
		if in.Type != "m.text" || in.Mentions == nil || strings.Count(in.Formatted, "</pre>") > 1 {
			m.t.Errorf("got %+v", in)
		}
		id, repeated := done[r.PathValue("txn")]
		switch {
		case repeated:
		case in.New != nil:
			if in.Relates.Type != "m.replace" || !m.edit(in.Relates.ID, in.New.Body) {
				reply(w, http.StatusNotFound, object{"errcode": "M_NOT_FOUND"})
				return
			}
			id = "$edit"
		default:
			id = m.add(fmt.Sprintf("$%d", len(done)), in.Body, in.Relates.ReplyTo.ID)
		}
		done[r.PathValue("txn")] = id
		reply(w, http.StatusOK, object{"event_id": id})
	})
}

// TestMatrixSentAgain: the room gets a repeated message once.
func TestMatrixSentAgain(t *testing.T) {
	m, s := start(t, "matrix")
	first, _ := Send(t.Context(), "matrix", s, opened("matrix"))
	again, f := Send(t.Context(), "matrix", s, opened("matrix"))
	if f != nil || first != again || len(m.all()) != 1 {
		t.Errorf("got %q, %q, %v and %+v", first, again, f, m.all())
	}
}
