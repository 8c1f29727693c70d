package plugins

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"time"
)

// awaited is the wait for a message with a text, among any number of others.
type awaited struct {
	text string // empty: any message

	others int
	last   string // the beginning of the last other one
}

// isIn reports whether a message has the text. It reads no more of the message than it needs for that.
func (a *awaited) isIn(message io.Reader) (bool, error) {
	got, err := readUntil(message, []byte(a.text), maxHeard)
	if err == nil {
		return true, nil
	}
	if len(got) > 0 || errors.Is(err, io.EOF) {
		a.others, a.last = a.others+1, string(got)
	}
	if errors.Is(err, io.EOF) {
		return false, nil
	}
	return false, err
}

// what names the message.
func (a *awaited) what() string {
	if a.text == "" {
		return "message"
	}
	return "message with " + quote(a.text)
}

// seen describes the other messages.
func (a *awaited) seen() string {
	switch a.others {
	case 0:
		return ""
	case 1:
		return "; the only one was " + quote(a.last)
	}
	return fmt.Sprintf("; the last of %d was %s", a.others, quote(a.last))
}

// missed returns the outcome of a wait that an error has ended. State says how far the conversation got.
func (a *awaited) missed(ctx context.Context, c *call, conn *talk, pings *pinged, protocol, state string, err error) outcome {
	var o outcome
	switch {
	case errors.Is(err, errTooMuch): // The limit is ours, and the message may still come.
		return unknown("%s, but its first %d KiB have no %s%s", state, maxHeard>>10, a.what(), a.seen())
	case timedOut(err) && !errors.Is(ctx.Err(), context.Canceled):
		o = fail("%s, but no %s came within %s%s", state, a.what(), fineSpan(c.budget), a.seen())
		if pings.answered(time.Now()) {
			c.course.noteNoMessage()
		} else {
			c.course.note(err)
			o.text += "; a ping got no answer"
		}
	default:
		o = c.lost(ctx, conn, protocol, "before a "+a.what()+" came", err)
		o.text += a.seen()
	}
	if a.others > 0 { // It did answer.
		c.course.note(errStrange)
	}
	return o
}

// maxPingPause is shorter than the time after which usual proxies end an idle connection.
const maxPingPause = 20 * time.Second

// pinged is a connection that sends pings while somebody waits for data.
type pinged struct {
	net.Conn
	talk  *talk
	ctx   context.Context
	ping  func()
	pause time.Duration
	next  time.Time
	asked time.Time // when the first ping since the last data was sent; zero if there is none
}

// keepOpen makes a connection send a ping after each pause, until stop is called. The first one leaves at least half of the remaining time
// for its answer. The caller must be the only one who reads.
func keepOpen(ctx context.Context, conn *talk, pause time.Duration, ping func()) *pinged {
	if end, ok := ctx.Deadline(); ok {
		pause = min(pause, time.Until(end)/2)
	}
	p := &pinged{Conn: conn.Conn, talk: conn, ctx: ctx, ping: ping, pause: pause, next: time.Now().Add(pause)}
	conn.via = p
	return p
}

func (p *pinged) stop() { p.talk.via = nil }

// answered reports whether data has followed each ping. The answer to a recent one may still be on its way.
func (p *pinged) answered(now time.Time) bool {
	return p.asked.IsZero() || now.Sub(p.asked) < p.pause/4
}

// Read implements io.Reader.
func (p *pinged) Read(b []byte) (int, error) {
	for {
		_ = p.SetReadDeadline(sooner(p.ctx, time.Until(p.next))) // fails only on a closed connection, and then reading says so
		if p.ctx.Err() != nil {                                  // The new deadline may have replaced the one that ends the run.
			return 0, os.ErrDeadlineExceeded
		}
		n, err := p.Conn.Read(b)
		if n > 0 {
			p.asked = time.Time{}
		}
		if n > 0 || !timedOut(err) || time.Now().Before(p.next) {
			return n, err
		}
		p.ping()
		if p.asked.IsZero() {
			p.asked = time.Now()
		}
		p.next = time.Now().Add(p.pause)
	}
}

// part reads the next n bytes of a connection. It returns io.EOF only after all of them.
type part struct {
	r io.Reader
	n int64
}

// Read implements io.Reader.
func (p *part) Read(b []byte) (int, error) {
	if p.n == 0 {
		return 0, io.EOF
	}
	n, err := p.r.Read(b[:min(int64(len(b)), p.n)])
	p.n -= int64(n)
	return n, noEOF(err)
}

// noEOF converts the end of a connection, so that nobody takes it for the end of a message.
func noEOF(err error) error {
	if errors.Is(err, io.EOF) {
		return io.ErrUnexpectedEOF
	}
	return err
}

// goodbyeTime is how long a server gets to end a connection in order. Otherwise it would log an error for every check.
const goodbyeTime = 250 * time.Millisecond

// beginGoodbye stops the clock, and limits the rest of the conversation.
func (c *call) beginGoodbye(ctx context.Context, conn *talk) {
	c.stopClock()
	_ = conn.SetDeadline(sooner(ctx, goodbyeTime)) // fails only on a closed connection, and then the next write says so
}
