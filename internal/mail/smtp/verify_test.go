package smtp

import (
	"net"
	"testing"

	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
)

func TestVerifyJudgesOnlyTheSender(t *testing.T) {
	t.Parallel()
	for reply, fails := range map[string]bool{
		"450 4.7.1 Client host rejected: greylisted":           false,
		"554 5.7.1 <a@example.com>: Relay access denied":       false,
		"553 5.7.1 Sender address rejected: not owned by user": true,
		"": true,
	} {
		addr := smtptest.Script(t, func(say func(string), hear func() string, conn net.Conn) {
			defer conn.Close()
			for _, line := range []string{"220 ready", "250 hello", "250 ok"} {
				say(line)
				hear()
			}
			if reply != "" {
				say(reply)
			}
		})
		if f := clientTo(t, "smtp://localhost", addr).Verify(t.Context(), "a@example.com"); (f != nil) != fails {
			t.Errorf("after %q: got %v", reply, f)
		}
	}
}
