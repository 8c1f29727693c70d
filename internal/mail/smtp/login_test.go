package smtp

import (
	"crypto/hmac"
	"crypto/pbkdf2"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
)

// authServer is a mail server that offers these mechanisms, of which not all work.
type authServer struct {
	offers string
	works  string // the mechanism that accepts the password s3cret; with SCRAM-SHA-256 the server proves itself
	drops  bool   // the server hangs up after a refused login

	mu    sync.Mutex
	tried []string
}

func (a *authServer) attempts() string {
	a.mu.Lock()
	defer a.mu.Unlock()
	return strings.Join(a.tried, " ")
}

func (a *authServer) serve(t *testing.T) (addr string) {
	return smtptest.Script(t, func(say func(string), hear func() string, _ net.Conn) {
		say("220 hi")
		for line := hear(); line != ""; line = hear() {
			name, rest, _ := strings.Cut(line, " ")
			switch name {
			case "EHLO":
				say("250-hi")
				say("250 AUTH " + a.offers)
			case "AUTH":
				mechanism, _, _ := strings.Cut(rest, " ")
				a.mu.Lock()
				a.tried = append(a.tried, mechanism)
				a.mu.Unlock()
				if a.accepts(mechanism, rest, say, hear) {
					say("235 welcome")
					continue
				}
				say("535 5.7.8 no")
				if a.drops {
					return
				}
			case "DATA":
				say("354 go")
				for hear() != "." {
				}
				say("250 taken")
			case "QUIT":
				say("221 bye")
				return
			default:
				say("250 ok")
			}
		}
	})
}

func (a *authServer) accepts(mechanism, line string, say func(string), hear func() string) bool {
	switch mechanism {
	case "PLAIN":
		return a.works == mechanism && strings.HasSuffix(line, b64("\x00ops\x00s3cret"))
	case "LOGIN":
		say("334 " + b64("Username:"))
		hear()
		say("334 " + b64("Password:"))
		return hear() == b64("s3cret") && a.works == mechanism
	case "SCRAM-SHA-256":
		say("334 ")
		first, _ := base64.StdEncoding.DecodeString(hear())
		bare := strings.TrimPrefix(string(first), "n,,")
		_, nonce, _ := strings.Cut(bare, "r=")
		challenge := "r=" + nonce + "more,s=" + b64("salt") + ",i=4096"
		say("334 " + b64(challenge))
		final, _ := base64.StdEncoding.DecodeString(hear())
		if a.works != mechanism {
			return false
		}
		unproved, _, _ := strings.Cut(string(final), ",p=")
		salted, _ := pbkdf2.Key(sha256.New, "s3cret", []byte("salt"), 4096, sha256.Size)
		say("334 " + b64("v="+b64(string(sum(sum(salted, "Server Key"), bare+","+challenge+","+unproved)))))
		return hear() == ""
	}
	return false
}

func sum(key []byte, text string) []byte {
	h := hmac.New(sha256.New, key)
	h.Write([]byte(text))
	return h.Sum(nil)
}

// TestNextMechanism: if a mechanism that the server offers doesn't work, the client tries the next one, even if the server
// hangs up in between. The next connection begins with the one that works, because servers count failed logins.
func TestNextMechanism(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		offers, works string
		first, next   string // the logins of the first two connections
	}{
		{"SCRAM-SHA-256 PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-256", "SCRAM-SHA-256"},
		{"SCRAM-SHA-256 PLAIN", "PLAIN", "SCRAM-SHA-256 PLAIN", "PLAIN"},
		{"LOGIN PLAIN SCRAM-SHA-256 SCRAM-SHA-1", "PLAIN", "SCRAM-SHA-256 SCRAM-SHA-1 PLAIN", "PLAIN"},
		{"PLAIN LOGIN", "LOGIN", "PLAIN LOGIN", "LOGIN"},
	} {
		for _, drops := range []bool{false, true} {
			t.Run(fmt.Sprint(c.offers, ", ", c.works, " works, drops: ", drops), func(t *testing.T) {
				t.Parallel()
				a := &authServer{offers: c.offers, works: c.works, drops: drops}
				client := clientTo(t, "smtp://ops:s3cret@localhost", a.serve(t))
				for i, want := range []string{c.first, c.first + " " + c.next} {
					if _, f := client.Send(t.Context(), hello); f != nil {
						t.Fatal(f)
					}
					if got := a.attempts(); got != want {
						t.Errorf("after %d mails: logins by %s, want %s", i+1, got, want)
					}
					client.Close()
				}
			})
		}
	}
}

// TestRefusedLoginIsNotRepeated: a hundred waiting mails don't cause a hundred failed logins, after which the server might lock
// us out. A new password is tried at once.
func TestRefusedLoginIsNotRepeated(t *testing.T) {
	t.Parallel()
	a := &authServer{offers: "PLAIN", works: "PLAIN"}
	client := clientTo(t, "smtp://ops:wr0ng@localhost", a.serve(t))
	for range 100 {
		if _, f := client.Send(t.Context(), hello); f == nil || f.Error() != "AUTH: 535 5.7.8 no" || f.Fault() != Settings {
			t.Fatalf("got %v", f)
		}
	}
	if got := a.attempts(); strings.Count(got, "PLAIN") > 3 {
		t.Errorf("logins: %s", got)
	}
	client.server.password = "s3cret"
	if _, f := client.Send(t.Context(), hello); f != nil {
		t.Error(f)
	}
}

// TestPauseAfterLogins: the pause grows while the login is refused, and ends after one that is accepted.
func TestPauseAfterLogins(t *testing.T) {
	now := time.Unix(1_800_000_000, 0)
	no := &Failure{Step: Login, Code: 535, Text: "no"}
	var l logins
	for _, seconds := range []int{4, 8, 16, 32, 64, 128, 256, 300, 300} {
		want := time.Duration(seconds) * time.Second
		l.exhausted("a", no, now)
		if l.refused("a", now.Add(want-1)) == nil || l.refused("a", now.Add(want)) != nil || l.refused("b", now) != nil {
			t.Errorf("the pause is %v, want %v, and none for another password", l.pause, want)
		}
	}
	l.accepted()
	if l.refused("a", now) != nil {
		t.Error("the login was accepted, and is still paused")
	}
	if l.exhausted("a", &Failure{Step: Login, Code: 454}, now); l.refused("a", now) != nil {
		t.Error("a temporary failure costs a pause")
	}
}
