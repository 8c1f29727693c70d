package channels

import (
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/channels"
)

func down(recipient string) events.Notification {
	return events.Notification{V: 1, ID: "a6469c670d57f90f", Kind: "opened", Title: "DOWN ssh on www.example.com", Text: "Zürich <down>", Recipient: recipient}
}

// TestStandardWebhooks: the convention's own library accepts the signature, and only with the right secret.
func TestStandardWebhooks(t *testing.T) {
	const encoded, plain = "whsec_MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3", "any words"
	ofEncoded, err := standardwebhooks.NewWebhook(encoded)
	if err != nil {
		t.Fatal(err)
	}
	ofPlain, err := standardwebhooks.NewWebhookRaw([]byte(plain))
	if err != nil {
		t.Fatal(err)
	}
	for receiver, right := range map[*standardwebhooks.Webhook]string{ofEncoded: encoded, ofPlain: plain} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			if err := receiver.Verify(body, r.Header); err != nil {
				http.Error(w, err.Error(), http.StatusUnauthorized)
			}
		}))
		defer server.Close()
		for _, secret := range []string{encoded, plain} {
			s := channels.Settings{URL: server.URL, Values: map[string]string{"secret": secret}}
			if _, f := channels.Send(t.Context(), "webhook", s, down("webhook/tickets")); (f == nil) != (secret == right) {
				t.Errorf("signed with %q, verified with %q: got %v", secret, right, f)
			}
		}
	}
}
