package channels

import (
	"io"
	"net/http"
	"strings"
	"testing"
)

// TestReplies: errors as the services send them, and what people read about them.
func TestReplies(t *testing.T) {
	for _, c := range []struct {
		channel string
		status  int
		reply   string
		want    Fault
		text    string
	}{
		{"discord", 404, `{"message": "Unknown Webhook", "code": 10015}`, Misconfigured, "the webhook was deleted"},
		{"discord", 401, `{"message": "Invalid Webhook Token", "code": 50027}`, Misconfigured, "correct url in alert.d/discord/ops"},
		{"discord", 429, `<html>error 1015</html>`, Temporary, "HTTP 429"},
		{"goalert", 401, "Unauthorized\n", Misconfigured, "correct url in alert.d/goalert/ops"},
		{"googlechat", 404, `{"error": {"code": 404, "message": "Requested entity was not found.", "status": "NOT_FOUND"}}`, Misconfigured, "correct url"},
		{"gotify", 401, `{"error":"Unauthorized","errorCode":401,"errorDescription":"you need to provide a valid access token or user credentials to access this api"}`, Misconfigured, "correct token"},
		{"matrix", 403, `{"errcode":"M_FORBIDDEN","error":"User @dm:example.com not in room"}`, Misconfigured, "invite the account to the room"},
		{"matrix", 413, `{"errcode":"M_TOO_LARGE","error":"event too large"}`, Refused, "event too large"},
		{"mattermost", 400, `{"id":"web.incoming_webhook.invalid.app_error","message":"Invalid webhook.","status_code":400}`, Misconfigured, "the webhook was deleted"},
		{"ntfy", 403, `{"code":40301,"http":403,"error":"forbidden","link":"https://ntfy.sh/docs/publish/#authentication"}`, Misconfigured, "forbidden; correct token"},
		{"ntfy", 403, `{"code":40301,"http":403,"error":"forbidden"}`, Misconfigured, "ntfy access"},
		{"mattermost", 400, `{"id":"web.incoming_webhook.general.app_error","message":"Failed."}`, Misconfigured, "the webhook still exists"},
		{"discord", 400, `{"message": "No thread", "code": 220001}`, Misconfigured, "thread_id"},
		{"matrix", 401, `{"errcode":"M_UNKNOWN_TOKEN","error":"expired"}`, Misconfigured, "a token that lasts"},
		{"signal", 201, `[{"timestamp":"1","errors":{"recipients":[{"reason":"UNREGISTERED_FAILURE"}]}}]`, Misconfigured, "a number in to has no Signal"},
		{"ntfy", 507, `{"code":50701,"http":507,"error":"cannot publish"}`, Temporary, "cannot publish"},
		{"pagerduty", 400, `{"status":"invalid event","message":"Event object is invalid","errors":["Invalid routing key"]}`, Misconfigured, "correct key"},
		{"pushbullet", 401, `{"error":{"code":"invalid_access_token","type":"invalid_request","message":"Access token is missing or invalid."}}`, Misconfigured, "correct token"},
		{"pushover", 400, `{"user":"invalid","errors":["user identifier is not a valid user, group, or subscribed user key"],"status":0}`, Misconfigured, "correct the key in user"},
		{"rocketchat", 400, `{"success":false,"error":"Invalid integration id or token provided."}`, Misconfigured, "Invalid integration id"},
		{"signal", 400, `{"error":"Failed to send message: Unregistered user +4915187654321"}`, Misconfigured, "a number in to has no Signal"},
		{"teams", 400, `{"error":{"code":"WorkflowTriggerIsNotEnabled","message":"Could not execute workflow"}}`, Misconfigured, "turn it on"},
		{"telegram", 400, `{"ok":false,"error_code":400,"description":"Bad Request: chat not found"}`, Misconfigured, "add the bot to the chat"},
		{"telegram", 403, `{"ok":false,"error_code":403,"description":"Forbidden: bot was blocked by the user"}`, Misconfigured, "unblock the bot"},
		{"telegram", 404, `{"ok":false,"error_code":404,"description":"Not Found"}`, Misconfigured, "correct token"},
		{"twilio", 400, `{"code": 21610, "message": "Attempt to send to unsubscribed recipient", "status": 400}`, Misconfigured, "send START"},
		{"twilio", 400, `{"code": 572006, "status": 400}`, Misconfigured, "upgrade the account"},
		{"twilio", 429, `{"code": 20429, "message": "Too Many Requests", "status": 429}`, Temporary, "Too Many Requests"},
		{"zulip", 400, `{"result":"error","msg":"Channel 'ops' does not exist","code":"STREAM_DOES_NOT_EXIST"}`, Misconfigured, "correct channel"},
	} {
		t.Run(c.channel+" "+c.text, func(t *testing.T) {
			m, s := start(t, c.channel)
			m.trouble = func(w http.ResponseWriter, _ *http.Request) bool {
				w.WriteHeader(c.status)
				io.WriteString(w, c.reply)
				return true
			}
			_, f := Send(t.Context(), c.channel, s, opened(c.channel))
			if f == nil || f.Fault != c.want || !strings.Contains(f.Text, c.text) {
				t.Fatalf("got %+v", f)
			}
			t.Log(f.Text)
		})
	}
}
