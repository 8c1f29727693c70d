package smtp

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// service is a mail server with simulated time. It replies to each command after a delay, through a function that may refuse it.
type service struct {
	delay func(line string) time.Duration
	to    func(line string) string             // the reply to a recipient; empty: fine
	reply func(command string, nth int) string // nth of the connections that are open, from 1; empty: fine; "drop": hang up

	running sync.WaitGroup

	mu   sync.Mutex
	open int

	opened, refused, mails atomic.Int32
}

// client makes a client of the service with the limits that users have.
func (s *service) client(t *testing.T) *Client {
	t.Helper()
	c, err := New(Options{URL: "smtp://mail.example.com", Hostname: "mailer-1.example.com", Dial: func(context.Context, string, string) (net.Conn, error) {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.opened.Add(1)
		s.open++
		if s.reply != nil && s.reply("connect", s.open) != "" {
			s.open--
			s.refused.Add(1)
			return nil, errors.New("connection refused")
		}
		ours, theirs := net.Pipe()
		nth := s.open
		s.running.Go(func() { s.serve(theirs, nth) })
		return ours, nil
	}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.running.Wait)
	return c
}

func (s *service) serve(conn net.Conn, nth int) {
	defer func() {
		conn.Close()
		s.mu.Lock()
		s.open--
		s.mu.Unlock()
	}()
	in := bufio.NewReader(conn)
	line := "greeting"
	for command := line; ; {
		if s.delay != nil {
			time.Sleep(s.delay(line))
		}
		answer := map[string]string{"greeting": "220 hi", "EHLO": "250 hi", "DATA": "354 go", "QUIT": "221 bye"}[command]
		if s.reply != nil {
			if no := s.reply(command, nth); no != "" {
				s.refused.Add(1)
				if no == "drop" {
					return
				}
				answer = no
			}
		}
		if s.to != nil && command == "RCPT" {
			answer = s.to(line)
		}
		if answer == "" {
			answer = "250 ok"
		}
		if command == "." && strings.HasPrefix(answer, "250") {
			s.mails.Add(1)
		}
		if _, err := fmt.Fprintf(conn, "%s\r\n", answer); err != nil || command == "QUIT" || strings.HasPrefix(answer, "421") {
			return
		}
		if command == "DATA" {
			command = "."
			for line != ".\r\n" {
				var err error
				if line, err = in.ReadString('\n'); err != nil {
					return
				}
			}
			continue
		}
		var err error
		if line, err = in.ReadString('\n'); err != nil {
			return
		}
		command, _, _ = strings.Cut(strings.TrimSpace(line), " ")
	}
}

// sendAll sends so many mails at once, and returns how long that took and how many failed.
func sendAll(t *testing.T, c *Client, mails int) (took time.Duration, failed int) {
	t.Helper()
	began := time.Now()
	var all sync.WaitGroup
	var bad atomic.Int32
	for range mails {
		all.Go(func() {
			if _, f := c.Send(t.Context(), hello); f != nil {
				bad.Add(1)
				t.Log(f)
			}
		})
	}
	all.Wait()
	took = time.Since(began)
	c.Close()
	return took, int(bad.Load())
}

// TestConnectionLimit: however a mail service refuses a fourth connection, thirty people are notified over the three that it
// allows, as fast as these permit.
func TestConnectionLimit(t *testing.T) {
	for _, c := range []struct{ name, at, reply string }{
		{"no connection", "connect", "no"},
		{"hangs up", "greeting", "drop"},
		{"421 in the greeting", "greeting", "421 4.7.0 too many connections"},
		{"450 in the greeting", "greeting", "450 4.3.2 too many connections"},
		{"554 in the greeting", "greeting", "554 too many connections"},
		{"421 to EHLO", "EHLO", "421 too many connections"},
		{"432 to MAIL", "MAIL", "432 4.3.2 too many connections"},
		{"421 to MAIL", "MAIL", "421 4.7.0 too many connections"},
		{"451 to MAIL", "MAIL", "451 4.7.652 too many connections"},
		{"421 to RCPT", "RCPT", "421 too many connections"},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := &service{
					delay: func(line string) time.Duration {
						if line == ".\r\n" {
							return 500 * time.Millisecond
						}
						return time.Millisecond
					},
					reply: func(command string, nth int) string {
						if command == c.at && nth > 3 {
							return c.reply
						}
						return ""
					},
				}
				took, failed := sendAll(t, s.client(t), 30)
				if failed > 0 || s.mails.Load() != 30 || took > 7*time.Second {
					t.Errorf("%d mails in %v, %d failed", s.mails.Load(), took, failed)
				}
				if s.refused.Load() > 3 {
					t.Errorf("%d connections were refused: it isn't learned", s.refused.Load())
				}
			})
		})
	}
}

// TestOthersHoldTheConnections: if other nodes use all connections that the service allows, a mail waits for some seconds
// instead of failing.
func TestOthersHoldTheConnections(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		free := time.Now().Add(6 * time.Second)
		s := &service{reply: func(command string, _ int) string {
			if command == "greeting" && time.Now().Before(free) {
				return "421 too many connections"
			}
			return ""
		}}
		if took, failed := sendAll(t, s.client(t), 3); failed > 0 || took > 10*time.Second {
			t.Errorf("%d failed in %v", failed, took)
		}
	})
}

// TestConnectionsAreUsedUp: if a service ends a connection after some mails, in whatever way, the others go through new ones.
func TestConnectionsAreUsedUp(t *testing.T) {
	for _, reply := range []string{"421 enough", "450 4.7.1 too many mails in this connection", "drop"} {
		t.Run(reply, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var mails atomic.Int32
				s := &service{reply: func(command string, _ int) string {
					if command == "MAIL" && mails.Add(1)%3 == 0 {
						return reply
					}
					return ""
				}}
				c := s.client(t)
				for i := range 10 {
					if _, f := c.Send(t.Context(), hello); f != nil {
						t.Errorf("mail %d: %v", i+1, f)
					}
				}
				c.Close()
			})
		})
	}
}

// TestSlowServer: a server may be slow with each reply, and one slow recipient doesn't delay the others.
func TestSlowServer(t *testing.T) {
	t.Run("40 s for each reply", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			s := &service{delay: func(string) time.Duration { return 40 * time.Second }}
			if took, failed := sendAll(t, s.client(t), 12); failed > 0 || took > 10*time.Minute {
				t.Errorf("%d failed in %v", failed, took)
			}
		})
	})
	t.Run("a few slow recipients", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			far := hello
			far.To = "<far@example.com>"
			s := &service{delay: func(line string) time.Duration {
				if strings.Contains(line, far.To) {
					return 4 * time.Minute
				}
				return 0
			}}
			c := s.client(t)
			var slow sync.WaitGroup
			for range 2 * UsualConnections {
				slow.Go(func() { _, _ = c.Send(t.Context(), far) })
			}
			synctest.Wait()
			time.Sleep(time.Second)
			began := time.Now()
			if _, f := c.Send(t.Context(), hello); f != nil || time.Since(began) > 30*time.Second {
				t.Errorf("%v after %v", f, time.Since(began))
			}
			slow.Wait()
			c.Close()
		})
	})
	t.Run("many slow recipients", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			s := &service{delay: func(line string) time.Duration {
				if strings.Contains(line, "<far") {
					return 4 * time.Minute
				}
				return 0
			}}
			c := s.client(t)
			var slow sync.WaitGroup
			for i := range MostConnections * 4 / 5 { // as fast as they begin
				far := hello
				far.To = fmt.Sprintf("<far%d@example.com>", i)
				slow.Go(func() { _, _ = c.Send(t.Context(), far) })
				time.Sleep(Slow / UsualConnections)
				if i%10 > 0 {
					continue
				}
				began := time.Now()
				// It may wait for a few mails in turn until they count as slow, but never for their end.
				if _, f := c.Send(t.Context(), hello); f != nil || time.Since(began) > 5*Slow {
					t.Errorf("with %d slow mails under way: %v after %v", i+1, f, time.Since(began))
				}
			}
			slow.Wait()
			c.Close()
		})
	})
	t.Run("no reply at all", func(t *testing.T) { // Another mailer gets the notification soon.
		synctest.Test(t, func(t *testing.T) {
			s := &service{delay: func(string) time.Duration { return time.Hour }}
			took, failed := sendAll(t, s.client(t), 1)
			if failed != 1 || took > time.Minute {
				t.Errorf("%d failed in %v", failed, took)
			}
		})
	})
	t.Run("4 minutes for a reply", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			s := &service{delay: func(line string) time.Duration {
				if strings.HasPrefix(line, "RCPT") {
					return 4 * time.Minute
				}
				return 0
			}}
			c := s.client(t)
			if _, f := c.Send(t.Context(), hello); f == nil || !f.timedOut {
				t.Errorf("first: %v", f)
			}
			if _, f := c.Send(t.Context(), hello); f != nil {
				t.Errorf("then: %v", f)
			}
			c.Close()
		})
	})
}

// TestServerIsDown: if the server refuses every connection, the client learns no limit from that, and doesn't wait.
func TestServerIsDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		down := true
		s := &service{reply: func(command string, _ int) string {
			if down && command == "connect" {
				return "no"
			}
			return ""
		}, delay: func(line string) time.Duration {
			if line == ".\r\n" {
				return 500 * time.Millisecond
			}
			return 0
		}}
		c := s.client(t)
		if took, failed := sendAll(t, c, 20); failed != 20 || took > time.Second {
			t.Errorf("%d failed in %v", failed, took)
		}
		down = false
		c.pool.closed = false
		if took, failed := sendAll(t, c, 20); failed > 0 || took > 3*time.Second {
			t.Errorf("then %d failed in %v", failed, took)
		}
	})
}
