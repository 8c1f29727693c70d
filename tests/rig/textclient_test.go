package rig

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"testing"
)

// A client that was too slow for the node subscribes again, also if a handshake fails. One that is refused for another reason doesn't.
func TestSubscriberComesBack(t *testing.T) {
	t.Parallel()
	reasons := []string{"Stale Connection", "", "Authentication Timeout", "Authorization Violation", "one connection too many"}
	dials := 0
	c := SubscribeVia(t, func() (net.Conn, error) {
		client, node := net.Pipe()
		go answerOnce(node, reasons[dials])
		dials++
		return client, nil
	}, "the node", "a")
	Until(t, "the connection ends", c.Ended)
	if c.Count() != 3 || c.Gaps() != 2 {
		t.Errorf("%d messages and %d gaps, want 3 and 2", c.Count(), c.Gaps())
	}
}

// answerOnce plays a node that sends one message to a subscriber, and hangs up. Without a reason it hangs up at once.
func answerOnce(conn io.ReadWriteCloser, reason string) {
	defer conn.Close()
	if reason == "" {
		return
	}
	fmt.Fprint(conn, "INFO {}\r\n")
	subscribed := false
	for in := bufio.NewScanner(conn); in.Scan() && in.Text() != "PING"; {
		subscribed = subscribed || in.Text() == "SUB a 1"
	}
	if subscribed {
		fmt.Fprintf(conn, "PONG\r\nMSG a 1 2\r\n{}\r\n-ERR '%s'\r\n", reason)
	}
}
