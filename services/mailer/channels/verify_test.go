package channels

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

// Each service is asked for what its documentation names, and nobody gets a message. Refused settings are the recipient's fault; a service
// that is down says nothing about them.
func TestVerify(t *testing.T) {
	t.Parallel()
	for channel, c := range map[string]struct {
		path     string
		values   map[string]string
		want     string // the request
		yes, no  string
		noStatus int
	}{
		"discord":    {"/api/webhooks/1/s3cret?thread_id=5", nil, "GET /api/v10/webhooks/1/s3cret", `{"id":"1"}`, `{"message":"Unknown Webhook","code":10015}`, 404},
		"matrix":     {"", map[string]string{"token": "s3cret", "room": "!a:b"}, "GET /_matrix/client/v3/account/whoami Bearer s3cret", `{"user_id":"@a:b"}`, `{"errcode":"M_UNKNOWN_TOKEN"}`, 401},
		"ntfy":       {"/sub/topic", map[string]string{"token": "s3cret"}, "GET /sub/v1/account Bearer s3cret", `{"username":"a"}`, `{"code":40101,"error":"unauthorized"}`, 401},
		"pushbullet": {"", map[string]string{"token": "s3cret"}, "GET /v2/users/me s3cret", `{"iden":"a"}`, `{"error":{"message":"Access token is missing or invalid."}}`, 401},
		"pushover":   {"", map[string]string{"token": "s3cret", "user": "u"}, "POST /1/users/validate.json token=s3cret&user=u", `{"status":1}`, `{"user":"invalid","errors":["user identifier is not valid"],"status":0}`, 400},
		"slack":      {"", map[string]string{"token": "s3cret", "channel": "C1"}, "POST /auth.test Bearer s3cret", `{"ok":true}`, `{"ok":false,"error":"invalid_auth"}`, 200},
		"telegram":   {"", map[string]string{"token": "1:s3cret", "chat": "5"}, "GET /bot1:s3cret/getMe", `{"ok":true}`, `{"ok":false,"error_code":401,"description":"Unauthorized"}`, 401},
		"twilio": {
			"",
			map[string]string{"account": "AC1", "token": "s3cret", "from": "+15005550006", "to": "+49151"},
			"GET /2010-04-01/Accounts/AC1.json Basic QUMxOnMzY3JldA==", `{"sid":"AC1"}`, `{"code":20003,"message":"Authenticate"}`, 401,
		},
	} {
		t.Run(channel, func(t *testing.T) {
			t.Parallel()
			status, reply := 200, c.yes
			srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				body, _ := io.ReadAll(r.Body)
				got := strings.Join(strings.Fields(fmt.Sprint(r.Method, " ", r.URL, " ", r.Header.Get("Authorization"), r.Header.Get("Access-Token"), " ", string(body))), " ")
				if got != c.want {
					t.Errorf("asked for %q, want %q", got, c.want)
				}
				w.WriteHeader(status)
				fmt.Fprint(w, reply)
			}))
			defer srv.Close()
			s := Settings{URL: srv.URL + c.path, Values: c.values}
			if !CanVerify(channel, s) {
				t.Fatal("it can't be verified")
			}
			verify := func() *Failure { return Verify(t.Context(), channel, channel+"/ops", s) }
			if f := verify(); f != nil {
				t.Errorf("accepted settings: %v", f)
			}
			status, reply = c.noStatus, c.no
			if f := verify(); f == nil || f.Fault != Misconfigured || strings.Contains(f.Text, "s3cret") {
				t.Errorf("refused settings: %v", f)
			}
			status, reply = 503, ""
			if f := verify(); f == nil || f.Fault != Temporary {
				t.Errorf("the service is down: %v", f)
			}
		})
	}
	for channel, s := range map[string]Settings{
		"slack": {URL: "https://hooks.slack.com/services/a"}, "ntfy": {URL: "https://ntfy.sh/topic"}, "webhook": {URL: "https://example.com"},
	} {
		if CanVerify(channel, s) || Verify(t.Context(), channel, channel+"/ops", s) != nil {
			t.Errorf("%s has no login", channel)
		}
	}
}
