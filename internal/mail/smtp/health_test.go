package smtp

import (
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/problem/problemtest"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
)

// TestHealth: which problems are reported after which results. A step is "WHEN WHAT", where WHAT is a mail that was sent ("ok
// TO"), one that failed, or a login.
func TestHealth(t *testing.T) {
	type step struct {
		at    time.Duration
		to    string // empty: a login
		f     *Failure
		heard bool // the mail was begun and taken back
	}
	const ann, bob = "ann@example.com", "bob@example.com"
	reply := func(at Step, code int, text string) *Failure { return &Failure{Step: at, Code: code, Text: text} }
	gone, away := reply(RcptTo, 550, "5.1.1 no such user"), &Failure{Step: Connect, Text: "connection refused"}
	sender, grey := reply(EndOfData, 550, "5.7.60 not your address"), reply(RcptTo, 450, "greylisted")
	for _, c := range []struct {
		name  string
		steps []step
		at    time.Duration
		want  string // the problem: "urgent TEXT" or "later TEXT"; empty: none
	}{
		{"nothing happened", nil, time.Hour, ""},
		{"all went well", []step{{0, ann, nil, false}}, time.Hour, ""},
		{"a refusal counts at once", []step{{0, ann, sender, false}}, 0, "urgent The mail server mx refuses notifications. Its reply to end of DATA: 550 5.7.60"},
		{"until a mail goes through", []step{{0, ann, sender, false}, {time.Minute, bob, nil, false}}, time.Minute, ""},
		{"a login is no proof of that", []step{{0, ann, sender, false}, {time.Minute, "", nil, false}}, time.Minute, "urgent The mail server mx refuses"},
		{"no mail waits any more", []step{{0, ann, sender, false}}, 2 * time.Hour, "later The mail server mx refuses"},
		{"a refused sender", []step{{0, ann, reply(MailFrom, 553, "no"), false}, {time.Minute, "", nil, false}}, 9 * time.Hour, "urgent The mail server mx refuses notifications. Its reply to MAIL FROM: 553 no"},
		{"who is accepted by now", []step{{0, ann, reply(MailFrom, 553, "no"), false}, {time.Minute, ann, nil, true}}, time.Minute, ""},
		{"a refused login", []step{{0, "", reply(Login, 535, "no"), false}}, 0, "urgent The mail server mx refuses notifications. Its reply to AUTH: 535"},
		{"that works now", []step{{0, "", reply(Login, 535, "no"), false}, {time.Minute, "", nil, false}}, time.Minute, ""},
		{"no connection, for a moment", []step{{0, "", away, false}}, 29 * time.Second, ""},
		{"no connection", []step{{0, "", away, false}}, 30 * time.Second, "later No notification can be sent: the mail server mx can't be reached: connection refused"},
		{"no connection for minutes", []step{{0, "", away, false}, {time.Minute, ann, away, false}}, 2 * time.Minute, "urgent No notification can be sent"},
		{"every login works, and no mail", []step{{0, ann, away, false}, {10 * time.Second, "", nil, false}, {30 * time.Second, ann, away, false}}, 30 * time.Second, "later No notification can be sent"},
		{"no connection, a login, and then no mail", []step{{0, ann, away, false}, {10 * time.Second, "", nil, false}, {30 * time.Second, ann, grey, false}}, 30 * time.Second, "later The mail server mx puts off"},
		{"that was long ago", []step{{0, ann, away, false}, {10 * time.Second, "", nil, false}, {time.Hour, ann, grey, false}}, time.Hour, ""},
		{"only 4xx for minutes", []step{{0, ann, reply(MailFrom, 451, "later"), false}, {time.Minute, bob, reply(Greeting, 421, "busy"), false}}, 2 * time.Minute, "urgent The mail server mx puts off all notifications. Its greeting: 421 busy"},
		{"a refusal explains more than what follows", []step{{0, ann, sender, false}, {time.Minute, ann, away, false}}, 5 * time.Minute, "urgent The mail server mx refuses"},
		{"greylisting", []step{{0, ann, grey, false}}, 5 * time.Minute, "later The mail server mx puts off notifications. Its reply to RCPT TO: 450 greylisted"},
		{"greylisting without end", []step{{0, ann, grey, false}}, 10 * time.Minute, "urgent The mail server mx puts off"},
		{"one recipient of two is put off", []step{{0, ann, grey, false}, {1, bob, nil, false}, {11 * time.Minute, ann, grey, false}, {11*time.Minute + 1, bob, nil, false}}, 12 * time.Minute, "later ann@example.com can't be notified. The mail server's reply to RCPT TO: 450 greylisted"},
		{"one recipient of two is unknown", []step{{0, ann, gone, false}}, 0, "later ann@example.com can't be notified. The mail server's reply to RCPT TO: 550 5.1.1 no such user"},
		{"both are unknown", []step{{0, ann, gone, false}, {0, bob, gone, false}}, 0, "urgent ann@example.com can't be notified"},
		{"the address works again", []step{{0, ann, gone, false}, {time.Hour, ann, nil, false}}, time.Hour, ""},
		{"the address is accepted by now", []step{{0, ann, gone, false}, {0, bob, gone, false}, {time.Minute, ann, nil, true}}, time.Minute, ""},
		{"one of two mailboxes is full, and nobody else has mail", []step{{0, bob, nil, false}, {0, ann, grey, false}, {9 * time.Minute, bob, nil, true}, {11 * time.Minute, ann, grey, true}}, 12 * time.Minute, "later ann@example.com can't be notified."},
		{"relaying is refused to one of two", []step{{0, ann, reply(RcptTo, 554, "5.7.1 relay access denied"), false}, {1, bob, nil, true}}, 2, "later ann@example.com can't be notified."},
		{"a rejected text, while the shorter one is on its way", []step{{0, ann, reply(EndOfData, 554, "spam"), false}}, time.Second, ""},
		{"and while the shorter one is put off again and again", []step{
			{0, ann, reply(EndOfData, 554, "spam"), false},
			{0, ann, reply(EndOfData, 451, "later"), false},
			{39 * time.Second, ann, reply(EndOfData, 554, "spam"), false},
			{39 * time.Second, ann, reply(EndOfData, 451, "later"), false},
		}, 40 * time.Second, "urgent The mail server mx refuses notifications. Its reply to end of DATA: 554 spam"},
		{"no sender is accepted, and then no mail", []step{
			{0, ann, reply(MailFrom, 421, "4.7.0 too many"), false}, {20 * time.Second, ann, reply(EndOfData, 451, "4.7.1 too many"), false},
		}, 30 * time.Second, "later The mail server mx puts off notifications. Its reply to end of DATA: 451 4.7.1 too many"},
		{"and when it is rejected too", []step{{0, ann, reply(EndOfData, 554, "spam"), false}}, 10 * time.Second, "urgent The mail server mx refuses notifications. Its reply to end of DATA: 554 spam"},
	} {
		t.Run(c.name, func(t *testing.T) {
			var h Health
			began := time.Unix(1_800_000_000, 0)
			for _, s := range c.steps {
				if m := (Message{From: "<dmonitor@example.com>", To: "<" + s.to + ">"}); s.heard {
					h.RecordDryRun(m, s.f, began.Add(s.at))
				} else if s.to == "" {
					h.Login(s.f, began.Add(s.at))
				} else {
					h.Mail(m, s.f, began.Add(s.at))
				}
			}
			if p := h.Problems("mx", nil, began.Add(c.at)); len(p) > 0 {
				t.Errorf("nobody is to be notified, and yet: %v", p)
			}
			got := h.Problems("mx", []string{ann, bob}, began.Add(c.at))
			text := ""
			for _, key := range []string{"mail", "mail to " + ann} {
				if p, ok := got[key]; ok {
					text = map[bool]string{true: "urgent ", false: "later "}[p.Urgent] + p.Text
					if p.Remedy == "" || p.Kind != "mail" || p.Since.IsZero() {
						t.Errorf("incomplete: %+v", p)
					}
					break
				}
			}
			if (c.want == "") != (text == "") || !strings.HasPrefix(text, c.want) {
				t.Errorf("reported %q, want %q", text, c.want)
			}
		})
	}
}

// TestWatch: Watch notices at the start that a server refuses logins, before anybody has to be notified, and later that it
// accepts them again. It sends no mail for that. Without recipients it needs no mail server.
func TestWatch(t *testing.T) {
	for name, refuses := range map[string]string{"connect": "no", "greeting": "554 no service", "EHLO": "421 later"} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var fine, wanted atomic.Bool
				var mails atomic.Int32
				s := &service{reply: func(command string, _ int) string {
					if command == "MAIL" {
						mails.Add(1)
					}
					if command == name && !fine.Load() {
						return refuses
					}
					return ""
				}}
				c, b := s.client(t), &problemtest.List{}
				c.problems = b
				var watching sync.WaitGroup
				t.Cleanup(watching.Wait)
				watching.Go(func() {
					c.Watch(t.Context(), "dmonitor@example.com", func() []string {
						if wanted.Load() {
							return []string{"ops@example.com"}
						}
						return nil
					}, func(string) {})
					c.Close()
				})
				time.Sleep(time.Hour)
				if text := b.At("mail").Text; text != "" || s.opened.Load() > 0 {
					t.Errorf("without recipients: %q, %d connections", text, s.opened.Load())
				}
				wanted.Store(true)
				time.Sleep(3 * time.Minute)
				if text, urgent := b.At("mail").Text, b.At("mail").Urgent; !urgent {
					t.Errorf("after 3 minutes: %q, urgent: %v", text, urgent)
				}
				fine.Store(true)
				time.Sleep(time.Minute)
				if text := b.At("mail").Text; text != "" {
					t.Errorf("it works again, and yet: %q", text)
				}
				before := s.opened.Load()
				time.Sleep(time.Hour)
				if n := s.opened.Load() - before; n < 10 || n > 13 {
					t.Errorf("%d logins in a quiet hour", n)
				}
				if mails.Load() > 0 {
					t.Errorf("%d mails were begun", mails.Load())
				}
			})
		})
	}
}

// TestRefusedRecipient: Watch notices without a mail that the address of the only recipient works again. A full mailbox doesn't
// count as a fault of a server that accepts mails for others.
func TestRefusedRecipient(t *testing.T) {
	for name, c := range map[string]struct {
		reply      string
		recipients []string
		urgent     bool
	}{
		"the only one":  {"550 5.1.1 no such user", []string{"ops@example.com"}, true},
		"a full one":    {"452 4.2.2 mailbox full", []string{"ann@example.com", "ops@example.com"}, false},
		"the only full": {"452 4.2.2 mailbox full", []string{"ops@example.com"}, true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var repaired atomic.Bool
				s := &service{to: func(line string) string {
					if strings.Contains(line, "<ops@") && !repaired.Load() {
						return c.reply
					}
					return ""
				}}
				client, b := s.client(t), &problemtest.List{}
				client.problems = b
				var watching sync.WaitGroup
				t.Cleanup(watching.Wait)
				watching.Go(func() {
					client.Watch(t.Context(), "dmonitor@example.com", func() []string { return c.recipients }, func(string) {})
					client.Close()
				})
				m := hello
				m.To = "<ops@example.com>"
				if _, f := client.Send(t.Context(), m); f == nil {
					t.Fatal("the mail was accepted")
				}
				time.Sleep(time.Duration(testkit.Volume(26, 2)) * time.Hour)
				if all := b.All(); len(all) != 1 || all[0].Urgent != c.urgent {
					t.Errorf("while it is refused: %+v", all)
				}
				repaired.Store(true)
				time.Sleep(6 * time.Minute)
				if all := b.All(); len(all) > 0 {
					t.Errorf("it works again, and yet: %+v", all)
				}
				if n := s.mails.Load(); n > 0 {
					t.Errorf("%d mails were sent for that", n)
				}
			})
		})
	}
}

// TestBadSender: a sender without a domain is a problem if anybody has to be notified elsewhere.
func TestBadSender(t *testing.T) {
	for _, c := range []struct {
		from, to string
		want     bool
	}{
		{"dmonitor@mon1", "ops@example.com", true},
		{"dmonitor <dmonitor@mon1>", "ops@example.com", true},
		{"dmonitor@mon1", "root@localhost", false},
		{"dmonitor@mon1.example.com", "ops@example.com", false},
	} {
		p, got := badSender(c.from, []string{c.to})
		if got != c.want || got && (p.Urgent || !strings.Contains(p.Text, "dmonitor@mon1")) {
			t.Errorf("%s to %s: %+v", c.from, c.to, p)
		}
	}
}

// TestRecovered: notices that wait for a server or a recipient are released when a test without a mail succeeds, and only then.
func TestRecovered(t *testing.T) {
	t.Parallel()
	ann := Message{From: "<dmonitor@example.com>", To: "<ann@example.com>"}
	sender, gone := &Failure{Step: MailFrom, Code: 553, Text: "5.7.1 not yours"}, &Failure{Step: RcptTo, Code: 550, Text: "5.1.1 no such user"}
	now := time.Unix(1_800_000_000, 0)
	var h Health
	if h.Login(nil, now) || h.RecordDryRun(ann, nil, now) {
		t.Error("nothing had failed")
	}
	h.Mail(ann, sender, now)
	if h.Login(nil, now) {
		t.Error("a login says nothing about a sender")
	}
	if h.RecordDryRun(ann, sender, now) || !h.RecordDryRun(ann, nil, now) || h.RecordDryRun(ann, nil, now) {
		t.Error("the sender is accepted with the second try")
	}
	h.Mail(ann, gone, now)
	if h.RecordDryRun(ann, gone, now) || !h.RecordDryRun(ann, nil, now) {
		t.Error("the recipient is accepted with the second try")
	}
	h.Login(&Failure{Step: Connect, Text: "refused"}, now)
	if !h.Login(nil, now) {
		t.Error("the server is back")
	}
}
