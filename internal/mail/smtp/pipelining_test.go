package smtp

import (
	"net"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
)

// TestPipelining: a server that allows it gets sender, recipient and DATA at once. If it refuses one of them, the failure is
// about that one, and no mail is sent, even if the server would take the content.
func TestPipelining(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name    string
		replies []string // to MAIL, RCPT and DATA
		want    string   // in the failure; empty: sent
		fault   Fault
		next    string // what the server gets then
	}{
		{"accepted", []string{"250 ok", "250 ok", "354 go"}, "", 0, "Subject: x"},
		{"no such recipient", []string{"250 ok", "550 who?", "554 nobody"}, "RCPT TO: 550 who?", Recipient, "QUIT"},
		{"no such recipient, but go on", []string{"250 ok", "550 who?", "354 go"}, "RCPT TO: 550 who?", Recipient, ""},
		{"a bad sender", []string{"553 not you", "503 no sender", "503 no sender"}, "MAIL FROM: 553 not you", Settings, "QUIT"},
		{"no content now", []string{"250 ok", "250 ok", "451 later"}, "DATA: 451 later", Temporary, "QUIT"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			next := make(chan string, 1)
			addr := smtptest.Script(t, func(say func(string), hear func() string, _ net.Conn) {
				say("220 hi")
				hear()
				say("250-hi\r\n250 PIPELINING")
				var got []string
				for range c.replies { // No reply until all have come.
					command, _, _ := strings.Cut(hear(), " ")
					got = append(got, command)
				}
				if strings.Join(got, " ") != "MAIL RCPT DATA" {
					t.Errorf("got %q", got)
				}
				for _, r := range c.replies {
					say(r)
				}
				line := hear()
				next <- line
				for c.want == "" && line != "." {
					line = hear()
				}
				say("250 taken")
			})
			_, f := clientTo(t, "smtp://localhost", addr).Send(t.Context(), hello)
			if c.want == "" && f != nil || c.want != "" && (f == nil || !strings.Contains(f.Error(), c.want) || f.Fault() != c.fault) {
				t.Errorf("got %v, want %q", f, c.want)
			}
			if got := <-next; got != c.next {
				t.Errorf("then the server got %q, want %q", got, c.next)
			}
		})
	}
}
