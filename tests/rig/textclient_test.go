package rig

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"testing"
)

// A client that was too slow for the node subscribes again. One that is refused for another reason doesn't.
func TestSubscriberComesBack(t *testing.T) {
	t.Parallel()
	reasons := []string{"Stale Connection", "Authorization Violation", "one connection too many"}
	dials := 0
	c := SubscribeVia(t, func() (net.Conn, error) {
		client, node := net.Pipe()
		go answerOnce(node, reasons[dials])
		dials++
		return client, nil
	}, "the node", "a")
	Until(t, "the connection ends", c.Ended)
	if c.Count() != 2 || c.Gaps() != 1 {
		t.Errorf("%d messages and %d gaps, want 2 and 1", c.Count(), c.Gaps())
	}
}

// answerOnce plays a node that sends one message to a subscriber, and hangs up.
func answerOnce(conn io.ReadWriteCloser, reason string) {
	defer conn.Close()
	fmt.Fprint(conn, "INFO {}\r\n")
	subscribed := false
	for in := bufio.NewScanner(conn); in.Scan() && in.Text() != "PING"; {
		subscribed = subscribed || in.Text() == "SUB a 1"
	}
	if subscribed {
		fmt.Fprintf(conn, "PONG\r\nMSG a 1 2\r\n{}\r\n-ERR '%s'\r\n", reason)
	}
}
