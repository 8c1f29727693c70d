package twiliotest

import (
	"crypto/hmac"
	"crypto/sha1" //nolint:gosec // Twilio signs with it.
	"encoding/base64"
	"encoding/xml"
	"io"
	"net/http"
	"net/url"
	"strings"
	"testing"
)

// Action returns the address to which TwiML wants a key; empty if it wants none.
func Action(t *testing.T, twiml string) string {
	t.Helper()
	var response struct {
		Gather struct {
			Action string `xml:"action,attr"`
		}
	}
	if err := xml.Unmarshal([]byte(twiml), &response); err != nil {
		t.Fatalf("%v: %s", err, twiml)
	}
	return response.Gather.Action
}

// Press sends a key to an address, signed with a token for the address that Twilio knows. It returns the reply.
func Press(t *testing.T, to, signed, token, digit string) (status int, twiml string) {
	t.Helper()
	mac := hmac.New(sha1.New, []byte(token))
	mac.Write([]byte(signed + "AccountSid" + Account + "Digits" + digit + "From" + From + "To" + To))
	form := url.Values{"AccountSid": {Account}, "Digits": {digit}, "From": {From}, "To": {To}}
	r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, to, strings.NewReader(form.Encode()))
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	r.Header.Set("X-Twilio-Signature", base64.StdEncoding.EncodeToString(mac.Sum(nil)))
	res, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	if err != nil {
		t.Fatal(err)
	}
	return res.StatusCode, string(body)
}
