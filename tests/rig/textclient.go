package rig

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/key"
)

// TextClient is a plain client that knows just enough of the NATS text protocol to subscribe, like a tool in any language. With
// a cluster key it uses TLS and a credential that allows everything.
type TextClient struct {
	mu    sync.Mutex
	seen  []TextEvent
	ended atomic.Bool
	gaps  atomic.Int64
	fault atomic.Pointer[string] // the node's last -ERR
}

// TextEvent is one message: when it arrived, its subject, and its headers and body as received.
type TextEvent struct {
	At               time.Time
	Subject, Headers string
	Body             struct{ Outage, Event, Host, Test string }
	Data             []byte // the body as received
}

// Subscribe connects to a node and subscribes.
func Subscribe(t testing.TB, addr, subject string) *TextClient {
	t.Helper()
	return SubscribeVia(t, func() (net.Conn, error) { return net.Dial("tcp", addr) }, addr, subject)
}

// SubscribeVia is Subscribe for a node that dial reaches. A node hangs up on a client that doesn't answer for two seconds, and on a
// busy machine a test can stand still for that long. Then the client subscribes again, as NATS libraries do.
func SubscribeVia(t testing.TB, dial func() (net.Conn, error), node, subject string) *TextClient {
	t.Helper()
	ctx, hangUp := context.WithCancel(context.Background())
	t.Cleanup(hangUp)
	var conn net.Conn
	var in *bufio.Reader
	listens := false // at the last attempt
	subscribe := func() bool {
		raw, err := dial()
		if listens = err == nil; !listens {
			return false
		}
		context.AfterFunc(ctx, func() { raw.Close() })
		var connect string
		if conn, in, connect, err = open(raw, nil); err != nil {
			raw.Close()
			return false
		}
		fmt.Fprintf(conn, "%sSUB %s 1\r\nPING\r\n", connect, subject)
		return true
	}
	Until(t, node+" greets", subscribe) // A node that has just opened its port may still hang up.
	again := func() bool {
		for !subscribe() { // The node also hangs up if the handshake is slow.
			if !listens || ctx.Err() != nil {
				return false
			}
			time.Sleep(50 * time.Millisecond)
		}
		return true
	}

	c := &TextClient{}
	ready, done := make(chan struct{}), make(chan struct{})
	opened := sync.OnceFunc(func() { close(ready) })
	go func() {
		defer close(done)
		defer opened()
		defer c.ended.Store(true)
		for c.read(t, conn, in, opened) && again() {
			c.gaps.Add(1)
		}
	}()
	t.Cleanup(func() {
		hangUp()
		<-done
		if fault := c.fault.Load(); fault != nil && t.Failed() {
			t.Logf("the subscriber of %s at %s got %s", subject, node, *fault)
		}
	})
	<-ready
	return c
}

// open reads the node's greeting. It returns the connection, with TLS or without, and the line that answers the greeting. The
// node's next lines are read from in.
func open(c net.Conn, as *key.Creds) (conn net.Conn, in *bufio.Reader, connect string, err error) {
	var info []byte
	for one := make([]byte, 1); !bytes.HasSuffix(info, []byte("\n")); info = append(info, one...) { // what follows may be TLS
		if _, err := c.Read(one); err != nil {
			return nil, nil, "", err
		}
	}
	conn, connect, err = greet(c, string(info), as)
	if err != nil {
		return nil, nil, "", err
	}
	return conn, bufio.NewReader(conn), connect, nil
}

// read reads until the connection ends, and reports whether the node ended it because this client didn't answer.
func (c *TextClient) read(t testing.TB, conn net.Conn, in *bufio.Reader, opened func()) (stale bool) {
	for {
		line, err := in.ReadString('\n')
		if err != nil {
			return stale // the node or the test has ended
		}
		switch words := strings.Fields(line); words[0] {
		case "PING":
			fmt.Fprint(conn, "PONG\r\n")
		case "PONG":
			opened()
		case "-ERR":
			stale = strings.Contains(line, "Stale Connection") || strings.Contains(line, "Authentication Timeout")
			c.fault.Store(new(strings.TrimSpace(line) + " at " + time.Now().UTC().Format(time.TimeOnly)))
		case "MSG", "HMSG":
			c.message(t, in, words)
		}
	}
}

func (c *TextClient) message(t testing.TB, in *bufio.Reader, words []string) {
	head, total := 0, number(t, words[len(words)-1])
	if words[0] == "HMSG" {
		head = number(t, words[len(words)-2])
	}
	data := make([]byte, total+2)
	if _, err := io.ReadFull(in, data); err != nil {
		return
	}
	e := TextEvent{At: time.Now(), Subject: words[1], Headers: string(data[:head]), Data: data[head:total]}
	other := new(json.UnmarshalTypeError) // In a notification, the event is an object.
	if err := json.Unmarshal(data[head:total], &e.Body); err != nil && !errors.As(err, &other) {
		t.Errorf("body on %s: %v", e.Subject, err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.seen = append(c.seen, e)
}

func number(t testing.TB, word string) int {
	n, err := strconv.Atoi(word)
	if err != nil {
		t.Errorf("the server said %q where a number belongs", word)
	}
	return n
}

// Ended reports whether the connection has ended for good.
func (c *TextClient) Ended() bool { return c.ended.Load() }

// Gaps returns how often the client had to subscribe again. It may have missed messages each time.
func (c *TextClient) Gaps() int { return int(c.gaps.Load()) }

// Events returns the messages that have arrived so far.
func (c *TextClient) Events() []TextEvent {
	c.mu.Lock()
	defer c.mu.Unlock()
	return append([]TextEvent(nil), c.seen...)
}

// Since returns the messages after the first n.
func (c *TextClient) Since(n int) []TextEvent {
	c.mu.Lock()
	defer c.mu.Unlock()
	return append([]TextEvent(nil), c.seen[n:]...)
}

// Count returns how many messages have arrived so far.
func (c *TextClient) Count() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.seen)
}

// Publish connects to a node, publishes messages, and returns when the node has received them all.
func Publish(t testing.TB, addr string, messages map[string][]byte, times int) {
	t.Helper()
	raw, err := net.Dial("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	defer raw.Close()
	conn, in, connect, err := open(raw, nil)
	if err != nil {
		t.Fatal(err)
	}
	out := bufio.NewWriter(conn)
	fmt.Fprint(out, connect)
	for range times {
		for subject, body := range messages {
			fmt.Fprintf(out, "PUB %s %d\r\n%s\r\n", subject, len(body), body)
		}
	}
	fmt.Fprint(out, "PING\r\n")
	if err := out.Flush(); err != nil {
		t.Fatal(err)
	}
	for {
		line, err := in.ReadString('\n')
		if err != nil || strings.HasPrefix(line, "-ERR") {
			t.Fatalf("publish: the node says %q (%v)", line, err)
		}
		if strings.HasPrefix(line, "PONG") {
			return
		}
	}
}
