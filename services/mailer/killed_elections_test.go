//go:build elections

package mailer

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/mail/smtp"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// executioner is a proxy between a mailer and the bus. It kills the mailer at one of its writes: right before the write reaches
// the bus, or right after, when the mailer doesn't know yet.
type executioner struct {
	addr  string
	nth   int
	after bool

	mu     sync.Mutex
	writes []string // their subjects
	conns  []net.Conn
	dead   chan struct{}
}

func newExecutioner(t *testing.T, target string, nth int, after bool) *executioner {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	x := &executioner{addr: l.Addr().String(), nth: nth, after: after, dead: make(chan struct{})}
	t.Cleanup(func() { l.Close(); x.kill() })
	go func() {
		for {
			near, err := l.Accept()
			if err != nil {
				return
			}
			far, err := net.Dial("tcp", target)
			if err != nil || !x.keep(near, far) {
				near.Close()
				continue
			}
			go func() { _, _ = io.Copy(near, far); near.Close() }()
			go func() { x.forward(near, far); far.Close() }()
		}
	}()
	return x
}

// keep registers connections that end with the mailer. It returns false if the mailer is dead.
func (x *executioner) keep(conns ...net.Conn) bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	select {
	case <-x.dead:
		for _, c := range conns {
			c.Close()
		}
		return false
	default:
		x.conns = append(x.conns, conns...)
		return true
	}
}

func (x *executioner) kill() {
	x.mu.Lock()
	defer x.mu.Unlock()
	select {
	case <-x.dead:
		return
	default:
	}
	close(x.dead)
	for _, c := range x.conns {
		c.Close()
	}
}

// forward passes on the commands of a NATS client, one at a time.
func (x *executioner) forward(from io.Reader, to io.Writer) {
	r := bufio.NewReader(from)
	for {
		line, err := r.ReadString('\n')
		if err != nil {
			return
		}
		command := []byte(line)
		words := strings.Fields(line)
		if len(words) > 2 && (words[0] == "PUB" || words[0] == "HPUB") {
			n, err := strconv.Atoi(words[len(words)-1])
			if err != nil {
				return
			}
			body := make([]byte, n+2)
			if _, err := io.ReadFull(r, body); err != nil {
				return
			}
			command = append(command, body...)
			if isWrite(words[1], string(body)) && x.isLast(words[1]) {
				if x.after {
					_, _ = to.Write(command)
					time.Sleep(50 * time.Millisecond) // The server reads it before it notices that the connection is closed.
				}
				x.kill()
				return
			}
		}
		if _, err := to.Write(command); err != nil {
			return
		}
	}
}

// isWrite reports whether a message changes a stream or a queue. A message that only extends the time for a notice doesn't.
func isWrite(subject, body string) bool {
	if strings.HasPrefix(subject, "$JS.ACK.") {
		return !strings.HasPrefix(body, "+WPI")
	}
	for _, prefix := range []string{events.SubjectNotices, events.SubjectRecords, events.SubjectDeliveries, "$JS.API.STREAM.MSG.DELETE."} {
		if strings.HasPrefix(subject, prefix) {
			return true
		}
	}
	return false
}

func (x *executioner) isLast(subject string) bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.writes = append(x.writes, subject)
	return len(x.writes) == x.nth
}

// TestKilled kills a mailer at each of its writes, while one notice is refused at first, waits and is then sent, and so is the
// next. Another mailer takes over: people are notified of everything, and get a mail twice only if the server had accepted it
// when the mailer died.
func TestKilled(t *testing.T) {
	t.Parallel()
	var all sync.WaitGroup
	defer all.Wait()
	const most = 16 // more than there are
	for nth := 1; nth <= most; nth++ {
		for _, after := range []bool{false, true} {
			b, in := bustest.New(t, 1).Bus(0), inboxThatRefusesOnce(t)
			x := newExecutioner(t, strings.TrimPrefix(b.ClientURL(), "nats://"), nth, after)
			all.Go(func() {
				if err := liveAndDie(t, b, in, x); err != nil {
					t.Errorf("killed at write %d (after: %v) of %q: %v", nth, after, x.writes, err)
				}
			})
		}
	}
}

func inboxThatRefusesOnce(t *testing.T) *smtptest.Inbox {
	var once sync.Once
	return (&smtptest.Inbox{OnRcpt: func(string) (err error) {
		once.Do(func() { err = smtptest.Says(451, "greylisted") })
		return err
	}}).Serve(t)
}

// liveAndDie plays TestKilled for one point of death.
func liveAndDie(t *testing.T, b *bus.Bus, in *smtptest.Inbox, x *executioner) error {
	err := b.PutContribution(t.Context(), events.Contribution{
		Node: "osaka-1", Time: time.Now(), Recipients: []events.Recipient{{Address: "ops@example.com", Edited: time.Now()}},
	})
	if err != nil {
		return err
	}
	victim, err := bus.Open(t.Context(), bus.Options{URL: "nats://" + x.addr, Node: "victim", Log: zerolog.Nop()})
	if err != nil {
		return err
	}
	post := transportTo(t, "smtp://localhost", in.Addr, func(o *smtp.Options) {
		o.Hostname = victimHost
		o.Dial = func(ctx context.Context, network, _ string) (net.Conn, error) {
			c, err := new(net.Dialer).DialContext(ctx, network, in.Addr)
			if err == nil && !x.keep(c) {
				err = errors.New("this mailer is dead")
			}
			return c, err
		}
	})
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan struct{})
	times := quick()
	times.grace = time.Millisecond
	go func() {
		defer close(ended)
		_ = newMailer(victim, Options{Node: "victim", From: "dmonitor@example.com", Log: zerolog.Nop()}, post, times).Run(ctx)
	}()
	defer func() { cancel(); _ = victim.Close(t.Context()); <-ended }()

	now := time.Now()
	seq := commitSoon(t, b, outageOf(ssh, "r1", events.Opened, now, now), 0)
	told := func(n int) func() bool { return func() bool { return len(in.All()) >= n || isClosed(x.dead) } }
	if !soon(told(1)) {
		return errors.New("no mail arrived, and the mailer is alive")
	}
	commitSoon(t, b, outageOf(ssh, "r1", events.Closed, now, now.Add(time.Minute)), seq)
	soon(func() bool { return isClosed(x.dead) || done(t, b, 2) })
	x.kill()

	next := newMailer(b, Options{Node: "next", From: "dmonitor@example.com", Log: zerolog.Nop()}, transportTo(t, "smtp://localhost", in.Addr), times)
	nextCtx, stop := context.WithCancel(t.Context())
	over := make(chan struct{})
	go func() { defer close(over); _ = next.Run(nextCtx) }()
	defer func() { stop(); <-over }()
	if !soon(func() bool { return done(t, b, 1) && judge(t, in.All()) == nil }) {
		n, _ := b.PendingNotices(t.Context())
		return fmt.Errorf("%d notices still wait: %w", n, judge(t, in.All()))
	}
	return judge(t, in.All())
}

// victimHost is the name with which the mailer that dies introduces itself to the mail server.
const victimHost = "victim.example.com"

// judge checks that people were notified that it was down and is up, perhaps in one mail, and that a mail came twice only if the
// dead mailer had sent it, too. The server may accept that one after the death: it has read it, but not yet replied.
func judge(t *testing.T, mails []smtptest.Received) error {
	type copyOf struct{ id, helo string }
	copies := map[copyOf]int{}
	up := false
	for _, got := range mails {
		p := smtptest.Parse(t, got.Data)
		subject, id := p.Get(t, "Subject"), p.Get(t, "Message-ID")
		up = up || strings.HasPrefix(subject, "UP") || strings.HasPrefix(subject, "WAS DOWN")
		if copies[copyOf{id, got.Helo}]++; copies[copyOf{id, got.Helo}] > 1 {
			return fmt.Errorf("%s sent %q twice", got.Helo, subject)
		}
	}
	if !up || len(mails) > 3 {
		return fmt.Errorf("%d mails; one says that it is up: %v", len(mails), up)
	}
	return nil
}

// done reports whether nothing waits and so many deliveries are recorded. One record may be missing.
func done(t *testing.T, b *bus.Bus, least int) bool {
	n, err := b.PendingNotices(t.Context())
	count := 0
	_ = b.Deliveries(t.Context(), time.Time{}, func(events.Delivery) error { count++; return nil })
	return err == nil && n == 0 && count >= least
}

func isClosed(c chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// soon polls until a condition holds, and reports whether it did in time. It polls less and less often: 32 tests do so at once.
func soon(holds func() bool) bool {
	for began := time.Now(); !holds(); time.Sleep(min(max(50*time.Millisecond, time.Since(began)/10), time.Second)) {
		if time.Since(began) > patience {
			return false
		}
	}
	return true
}
