package channels

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// These tests hold channels to rules of their services that a message alone doesn't show.

// says makes a mock give the same reply to everything.
func says(m *inbox, status int, text string) {
	m.trouble = func(w http.ResponseWriter, _ *http.Request) bool {
		w.WriteHeader(status)
		io.WriteString(w, text)
		return true
	}
}

// TestSignalTargets: a request is for numbers or for one group. Whoever has the message doesn't get it again because another one failed.
func TestSignalTargets(t *testing.T) {
	m, s := start(t, "signal")
	s.Values = map[string]string{"from": "+4915112345678", "to": "+491, group.a, +492, group.b"}
	got, away := map[string]int{}, true
	m.trouble = func(w http.ResponseWriter, r *http.Request) bool {
		to := body[struct{ Recipients []string }](t, r).Recipients
		m.mu.Lock()
		defer m.mu.Unlock()
		lost := []object{{"timestamp": "1", "errors": object{"recipients": []object{{"number": "+492", "reason": "NETWORK_FAILURE"}}}}}
		switch {
		case len(to) > 1 && strings.Contains(fmt.Sprint(to), "group."):
			reply(w, http.StatusBadRequest, object{"error": "numbers, or one group"})
		case to[0] == "+492" && away:
			away = false
			reply(w, http.StatusCreated, lost)
		case to[0] == "group.b": // The other members have it.
			got[to[0]]++
			reply(w, http.StatusCreated, lost)
		default:
			got[to[0]]++
			reply(w, http.StatusCreated, []object{{"timestamp": "1"}})
		}
		return true
	}
	if _, f := Send(t.Context(), "signal", s, opened("signal")); f == nil || f.Fault != Temporary || !strings.Contains(f.Text, "NETWORK_FAILURE") {
		t.Errorf("got %+v", f)
	}
	if _, f := Send(t.Context(), "signal", s, opened("signal")); f != nil || fmt.Sprint(got) != "map[+491:1 +492:1 group.a:1 group.b:1]" {
		t.Errorf("got %v and %v", f, got)
	}
}

func TestSignalReplyIsAList(t *testing.T) {
	m, s := start(t, "signal")
	says(m, http.StatusCreated, `[{"timestamp":"1772366405000"}]`)
	if _, f := Send(t.Context(), "signal", s, opened("signal")); f != nil {
		t.Error(f)
	}
}

// TestDiscordVersion: before version 8, which is what an address without one gets, a pause is in milliseconds.
func TestDiscordVersion(t *testing.T) {
	for _, api := range []string{"/api/", "/api/v6/", "/api/v10/"} {
		m, s := start(t, "discord")
		s.URL = strings.Replace(s.URL, "/api/", api, 1)
		m.trouble = func(w http.ResponseWriter, r *http.Request) bool {
			wait := 1800.0
			if strings.HasPrefix(r.URL.Path, "/api/v10/webhooks/42/") && strings.HasPrefix(r.UserAgent(), "DiscordBot (") {
				wait = 1.8
			}
			reply(w, http.StatusTooManyRequests, object{"retry_after": wait})
			return true
		}
		if _, f := Send(t.Context(), "discord", s, opened("discord")); f == nil || f.After != 1800*time.Millisecond {
			t.Errorf("%s: got %+v", api, f)
		}
	}
}

// TestWebhookComesAgain: whatever the status, a program gets the whole notification again, and none without its text.
func TestWebhookComesAgain(t *testing.T) {
	for _, status := range []int{http.StatusBadRequest, http.StatusRequestEntityTooLarge, http.StatusUnprocessableEntity} {
		m, s := start(t, "webhook")
		m.trouble = func(w http.ResponseWriter, r *http.Request) bool {
			if body[events.Notification](t, r).Text == "" {
				t.Errorf("%d: the notification came without its text", status)
			}
			w.WriteHeader(status)
			return true
		}
		if _, f := Send(t.Context(), "webhook", s, opened("webhook")); f == nil || f.Fault == Refused {
			t.Errorf("%d: got %+v", status, f)
		}
	}
}

// TestTeamsSaysFailed: connectors report errors with the status 200.
func TestTeamsSaysFailed(t *testing.T) {
	for text, delivered := range map[string]bool{
		"": true, "1": true, `{"error":null}`: true, "Webhook message delivery failed (HTTP error 429)": false, "Summary or Text is required.": false,
	} {
		m, s := start(t, "teams")
		says(m, http.StatusOK, text)
		if _, f := Send(t.Context(), "teams", s, opened("teams")); (f == nil) != delivered || f != nil && f.Fault != Temporary {
			t.Errorf("%q: got %+v", text, f)
		}
	}
}

// TestTwilioTrial: a test waits for what became of the SMS. Twilio accepts one that it can't deliver, too.
func TestTwilioTrial(t *testing.T) {
	for status, want := range map[string]string{"delivered": "", "sent": "", "undelivered": "error 30003", "queued": "still queued"} {
		m, s := start(t, "twilio")
		m.HandleFunc("GET /2010-04-01/Accounts/AC0123/Messages/SM1.json", func(w http.ResponseWriter, _ *http.Request) {
			reply(w, http.StatusOK, object{"sid": "SM1", "status": status, "error_code": 30003})
		})
		n := opened("twilio")
		n.Kind = "test"
		ctx, cancel := context.WithTimeout(t.Context(), 500*time.Millisecond)
		_, f := Send(ctx, "twilio", s, n)
		cancel()
		if (f == nil) != (want == "") || f != nil && !strings.Contains(f.Text, want) || len(m.all()) != 1 {
			t.Errorf("%s: got %+v and %d messages", status, f, len(m.all()))
		}
	}
}

func TestPasswordInURL(t *testing.T) {
	for _, password := range []string{"two#words", "100%sure", "either/or", "why?not", "123#456"} {
		err := Validate("ntfy", Settings{URL: "http://ann:" + password + "@127.0.0.1:9/topic"})
		if err == nil || !strings.Contains(err.Error(), "password") || !strings.Contains(err.Error(), "%23") || strings.Contains(err.Error(), password) {
			t.Errorf("%s: got %v", password, err)
		}
	}
}

// TestProxyRefuses: the failure names the proxy, not the service.
func TestProxyRefuses(t *testing.T) {
	for _, c := range []struct {
		scheme string
		status int
	}{{"https", http.StatusUnauthorized}, {"https", http.StatusProxyAuthRequired}, {"http", http.StatusProxyAuthRequired}} {
		proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(c.status) }))
		defer proxy.Close()
		through, _ := url.Parse(proxy.URL)
		call := newCall(&webhook, Settings{URL: c.scheme + "://" + through.Host + "/hook"}, opened("webhook"))
		call.client.Transport.(*http.Transport).Proxy = http.ProxyURL(through)
		if _, f := sendWebhook(t.Context(), call); f == nil || !strings.Contains(f.Text, "the proxy") || !strings.Contains(f.Text, "_PROXY") {
			t.Errorf("%v: got %+v", c, f)
		}
	}
}
