package channels

import (
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"unicode/utf8"
)

// FuzzReply: whatever a service replies, only a 2xx counts as delivered, and the failure is one short line without secrets. Only a
// service that names the text as the reason makes a notification be given up.
func FuzzReply(f *testing.F) {
	const token = "xoxb-S3cretT0ken"
	f.Add(200, "", `{"ok":false,"error":"not_in_channel"}`)
	f.Add(200, "", "<html>"+token)
	f.Add(429, "Sun, 01 Mar 2026 12:01:00 GMT", `{"retry_after": 1e300}`)
	f.Add(400, "-1", `{"message": "bad \u0078oxb-S3cretT0ken", "errors": [["`+token+`\n"]]}`)
	f.Add(500, "99999999999999999999", "\x1b[2J\u202e"+strings.Repeat("\xff", 5000))
	all := services()
	f.Fuzz(func(t *testing.T, status int, after, text string) {
		a := answer{status: status, header: http.Header{"Retry-After": {after}}, body: []byte(text)}
		for name, v := range all {
			c := newCall(&v, Settings{URL: "https://example.com/S3cretT0ken", Values: map[string]string{"token": token}}, opened(name))
			means, todo := v.judge(a)
			if means == accepted {
				if status/100 != 2 {
					t.Errorf("%s: %d counts as delivered", name, status)
				}
				continue
			}
			got := c.failure(means, todo, a)
			if strings.Contains(got.Text, "S3cretT0ken") || len(got.Text) > 2*maxExcerpt+100 || !utf8.ValidString(got.Text) || strings.ContainsAny(got.Text, "\r\n\x1b\u202e") {
				t.Errorf("%s: %q became %q", name, text, got.Text)
			}
			if got.After < 0 || got.After > maxWait || got.Fault == Refused && means != unreadable {
				t.Errorf("%s: got %+v", name, got)
			}
		}
	})
}

// scripted is a connection to a broker that sends some bytes, whatever it gets.
type scripted struct {
	net.Conn
	from io.Reader
}

func (s scripted) Read(p []byte) (int, error) { return s.from.Read(p) }
func (scripted) Write(p []byte) (int, error)  { return len(p), nil }

// FuzzBroker: whatever a broker sends, a message counts as delivered only after a welcome and a confirmation.
func FuzzBroker(f *testing.F) {
	for _, s := range []string{"\x20\x03\x00\x00\x00\x40\x02\x00\x01", "\x20\x03\x00\x00\x00\xe0\x00", "\x20\x03\x00\x00\x00\x40\x01\x00", "\x20\xff\xff\xff\x7f"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, sent string) {
		c := newCall(&mqtt, trials["mqtt"].settings, opened("mqtt"))
		refused, err := c.publish5(scripted{from: strings.NewReader(sent)}, []byte("{}"))
		if refused == nil && err == nil && (sent[0] != mqttConnack || !strings.Contains(sent, "\x40") || !strings.Contains(sent, "\x00\x01")) {
			t.Errorf("%q counts as delivered", sent)
		}
	})
}
