package channels

import (
	"fmt"
	"net/http"
	"testing"
	"unicode/utf8"
)

func mockGotify(m *inbox) {
	m.HandleFunc("POST /gotify/message", func(w http.ResponseWriter, r *http.Request) {
		in := body[struct {
			Title, Message string
			Priority       int
		}](m.t, r)
		if r.Header.Get("X-Gotify-Key") != "A"+secret {
			reply(w, http.StatusUnauthorized, object{"error": "Unauthorized", "errorCode": 401, "errorDescription": "you need to provide a valid access token"})
			return
		}
		if in.Message == "" || in.Priority < 5 {
			reply(w, http.StatusBadRequest, object{"error": "Bad Request", "errorCode": 400, "errorDescription": "Field 'message' is required"})
			return
		}
		m.add("", in.Title+"\n"+in.Message, "")
		reply(w, http.StatusOK, object{"id": 25, "appid": 5})
	})
}

func mockPushover(m *inbox) {
	m.HandleFunc("POST /1/messages.json", func(w http.ResponseWriter, r *http.Request) {
		wrong, p := "", r.FormValue("priority")
		switch {
		case r.FormValue("token") != "a"+secret:
			wrong = "application token is invalid"
		case r.FormValue("user") != "u"+secret:
			wrong = "user identifier is not a valid user, group, or subscribed user key"
		case r.FormValue("message") == "":
			wrong = "message cannot be blank"
		case utf8.RuneCountInString(r.FormValue("message")) > 1024, utf8.RuneCountInString(r.FormValue("title")) > 250:
			wrong = "message is too long"
		case p == "2" && (r.FormValue("retry") == "" || r.FormValue("expire") == ""):
			wrong = "expire must be supplied with priority=2"
		}
		if wrong != "" {
			reply(w, http.StatusBadRequest, object{"status": 0, "errors": []string{wrong}})
			return
		}
		m.add("", r.FormValue("title")+"\n"+r.FormValue("message"), "")
		says := object{"status": 1, "request": "647d2300"}
		if p == "2" {
			says["receipt"] = "rcpt1"
		}
		reply(w, http.StatusOK, says)
	})
	m.HandleFunc("POST /1/receipts/{receipt}/cancel.json", func(w http.ResponseWriter, r *http.Request) {
		m.dismiss(r.PathValue("receipt"))
		reply(w, http.StatusOK, object{"status": 1})
	})
}

// TestPushoverEmergency: when the outage has ended, the phone is quiet.
func TestPushoverEmergency(t *testing.T) {
	m, s := start(t, "pushover")
	s.Values = map[string]string{"token": "a" + secret, "user": "u" + secret, "priority": "2"}
	first, f := Send(t.Context(), "pushover", s, opened("pushover"))
	if f != nil || first != "rcpt1" {
		t.Fatalf("got %q, %v", first, f)
	}
	if _, f := Send(t.Context(), "pushover", s, closed("pushover", first)); f != nil || fmt.Sprint(m.dismissed) != "[rcpt1]" {
		t.Errorf("got %v, dismissed %q", f, m.dismissed)
	}
}

func mockPushbullet(m *inbox) {
	m.HandleFunc("POST /v2/pushes", func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Access-Token") != "o."+secret {
			reply(w, http.StatusUnauthorized, object{"error": object{"code": "invalid_access_token", "message": "Access token is missing or invalid."}})
			return
		}
		in := body[struct{ Type, Title, Body, GUID string }](m.t, r)
		if in.Type != "link" && in.Type != "note" || in.Body == "" {
			m.t.Errorf("got %+v", in)
		}
		if !m.has(in.GUID) {
			m.add(in.GUID, in.Title+"\n"+in.Body, "")
		}
		reply(w, http.StatusOK, object{"iden": "ujpah72o0", "active": true})
	})
}

func mockSignal(m *inbox) {
	m.HandleFunc("POST /v2/send", func(w http.ResponseWriter, r *http.Request) {
		in := body[struct {
			Number, Message string
			Recipients      []string
		}](m.t, r)
		if in.Number != "+4915112345678" || len(in.Recipients) != 1 || in.Message == "" || len(in.Message) > 2000 {
			reply(w, http.StatusBadRequest, object{"error": "Couldn't process request"})
			return
		}
		m.add("", in.Message, "")
		reply(w, http.StatusCreated, object{"timestamp": "1700000000000"})
	})
}

func mockTwilio(m *inbox) {
	m.HandleFunc("POST /2010-04-01/Accounts/AC0123/Messages.json", func(w http.ResponseWriter, r *http.Request) {
		user, token, _ := r.BasicAuth()
		switch text := r.FormValue("Body"); {
		case user != "AC0123" || token != secret:
			reply(w, http.StatusUnauthorized, object{"code": 20003, "message": "Authenticate", "status": 401})
		case r.FormValue("To") != "+4915112345678" || r.FormValue("From") != "+15005550006":
			reply(w, http.StatusBadRequest, object{"code": 21211, "message": "Invalid 'To' Phone Number", "status": 400})
		case text == "" || utf8.RuneCountInString(text) > 1600:
			reply(w, http.StatusBadRequest, object{"code": 21617, "message": "The concatenated message body exceeds the 1600 character limit", "status": 400})
		default:
			m.add("", text, "")
			reply(w, http.StatusCreated, object{"sid": "SM1", "status": "queued", "error_code": nil})
		}
	})
}
