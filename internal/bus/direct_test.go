package bus_test

import (
	"bufio"
	"bytes"
	"context"
	"io"
	"net"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
)

// lossyLine is between a client and its member. It loses one message, as a connection does that breaks and is made again, or
// changes one.
type lossyLine struct {
	lose   atomic.Pointer[string]    // the next message with this text is lost; nil: none
	change atomic.Pointer[[2]string] // the first text is replaced once by the second, which is as long; nil: none
}

// connectLossy returns a client of a member, and the line between them.
func connectLossy(t *testing.T, member *bus.Bus) (*bus.Bus, *lossyLine) {
	t.Helper()
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	t.Cleanup(func() { _ = ln.Close() })
	line, addr := &lossyLine{}, strings.TrimPrefix(member.ClientURL(), "nats://")
	go func() {
		for near, err := ln.Accept(); err == nil; near, err = ln.Accept() {
			go line.serve(near, addr)
		}
	}()
	client := openReady(t, bus.Options{Node: "client", URL: "nats://" + ln.Addr().String()})
	t.Cleanup(func() { _ = client.Close(context.WithoutCancel(t.Context())) })
	return client, line
}

func (l *lossyLine) serve(near net.Conn, addr string) {
	defer near.Close()
	far, err := net.Dial("tcp", addr)
	if err != nil {
		return
	}
	go func() {
		defer far.Close()
		_, _ = io.Copy(far, near)
	}()
	from := bufio.NewReader(far)
	for frame, err := readFrame(from); err == nil; frame, err = readFrame(from) {
		if text := l.lose.Load(); text != nil && bytes.Contains(frame, []byte(*text)) {
			l.lose.Store(nil)
			continue
		}
		if c := l.change.Load(); c != nil && bytes.Contains(frame, []byte(c[0])) {
			l.change.Store(nil)
			frame = bytes.Replace(frame, []byte(c[0]), []byte(c[1]), 1)
		}
		_, _ = near.Write(frame)
	}
}

// readFrame reads a line of NATS' protocol, and the message that belongs to it.
func readFrame(r *bufio.Reader) ([]byte, error) {
	line, err := r.ReadBytes('\n')
	words := strings.Fields(string(line))
	if err != nil || len(words) == 0 || !strings.HasSuffix(words[0], "MSG") {
		return line, err
	}
	size, _ := strconv.Atoi(words[len(words)-1])
	message := make([]byte, size+len("\r\n"))
	_, err = io.ReadFull(r, message)
	return append(line, message...), err
}

// memberWithOutages returns a lone member whose log has an outage for each of n hosts.
func memberWithOutages(t *testing.T, n int) *bus.Bus {
	t.Helper()
	b := bustest.New(t, 1).Bus(0)
	for i := range n {
		propose(t, b, opened(check(hostN(i)), "n0"), 0)
	}
	return b
}

// readsDespiteLosses checks that a client gets all events of a log, although the one about a host is lost on the way.
func readsDespiteLosses(t *testing.T, member *bus.Bus, checks, events int, hosts ...int) {
	t.Helper()
	client, line := connectLossy(t, member)
	for _, i := range hosts {
		host := hostN(i)
		line.lose.Store(&host)
		last, err := client.LastOutages(within(t))
		if err != nil || len(last) != checks || line.lose.Load() != nil {
			t.Errorf("%s is lost: the last events of %d checks (%v), want %d", host, len(last), err, checks)
		}
		line.lose.Store(&host)
		read := 0
		err = client.Outages(within(t), time.Time{}, func(c bus.Committed) error {
			if read++; c.Seq != uint64(read) {
				t.Fatalf("%s is lost: event %d has sequence %d", host, read, c.Seq)
			}
			return nil
		})
		if err != nil || read != events || line.lose.Load() != nil {
			t.Errorf("%s is lost: %d events (%v), want %d", host, read, err, events)
		}
	}
}

// A read notices that it has lost the first message, one in the middle or the last, and gets it again. TestLongHistory does the same
// with more subjects than one direct read covers.
func TestReadLosesAMessage(t *testing.T) {
	t.Parallel()
	const n = 5
	readsDespiteLosses(t, memberWithOutages(t, n), n, n, 0, 2, n-1)
}

// The first page of a read comes from a copy that has one event more, or far fewer, than the copy that answers next.
func TestReadContinuesAtAnotherCopy(t *testing.T) {
	t.Parallel()
	const n = 300
	client, line := connectLossy(t, memberWithOutages(t, n))
	for _, end := range []string{"301", "260"} {
		line.change.Store(&[2]string{"Nats-UpTo-Sequence: 300", "Nats-UpTo-Sequence: " + end})
		if last, err := client.LastOutages(within(t)); err != nil || len(last) != n {
			t.Errorf("the last events of %d checks (%v), want %d", len(last), err, n)
		}
		if line.change.Load() != nil {
			t.Error("no page was changed, so nothing was tested")
		}
	}
}
