package embed

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
)

// alias is an address that leads to another one, as a name in DNS does.
type alias struct {
	addr  string
	to    atomic.Pointer[string]
	ended atomic.Int32 // calls in which the caller has sent something, and then hung up
}

func newAlias(t *testing.T, to string) *alias {
	t.Helper()
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = ln.Close() })
	a := &alias{addr: ln.Addr().String()}
	a.to.Store(&to)
	go func() {
		for {
			caller, err := ln.Accept()
			if err != nil {
				return
			}
			go a.forward(caller)
		}
	}()
	return a
}

func (a *alias) forward(caller net.Conn) {
	defer caller.Close()
	called, err := net.Dial("tcp", *a.to.Load())
	if err != nil {
		return
	}
	defer called.Close()
	go func() { _, _ = io.Copy(caller, called) }()
	if sent, _ := io.Copy(called, caller); sent > 0 {
		a.ended.Add(1)
	}
}

func TestAnAddressThatLedToTheMemberItselfIsDialledAgain(t *testing.T) {
	t.Parallel()
	own, other := testkit.FreeAddr(t), testkit.FreeAddr(t)
	line := newAlias(t, own)
	s := run(t, memberOf(t, []string{own, line.addr}, 0))
	run(t, memberOf(t, []string{testkit.FreeAddr(t), other}, 1)) // It doesn't know where the first one is.
	const calls = 2                                              // the first of the pool, and that for the server's own messages
	testkit.Eventually(t, "the server has called itself", func() bool { return line.ended.Load() >= calls })

	line.to.Store(&other)
	testkit.Eventually(t, "Listed has had the server dial again", func() bool {
		s.Listed(t.Context())
		return slices.Contains(s.Here(), "n1")
	})
	if s.dialled[line.addr] == 0 {
		t.Error("the server itself dials an address again that has led to itself: delete redial.go")
	}
}

// Whether real calls cross is a matter of chance, so the test makes the call that must wait.
func TestAMemberThatKeepsCallingIsAnsweredLate(t *testing.T) {
	t.Parallel()
	nodes := []string{testkit.FreeAddr(t), testkit.FreeAddr(t)}
	lesser, greater := run(t, memberOf(t, nodes, 0)), run(t, memberOf(t, nodes, 1))
	if lesser.ns.ID() > greater.ns.ID() {
		lesser, greater = greater, lesser
	}
	testkit.Eventually(t, "the server shows a call to crossing, with the caller's id", func() bool {
		greater.crossing.mu.Lock()
		defer greater.crossing.mu.Unlock()
		_, seen := greater.crossing.calls[lesser.ns.ID()]
		return seen
	})

	const caller = "0" // less than any real id
	testkit.Eventually(t, "the server answers only after crossing has returned", func() bool {
		greater.crossing.delay(caller, time.Now().Add(-crossingAfter))
		return timeOfCall(t, greater.ClusterAddr(), caller) >= giveWay
	})
}

// timeOfCall calls as a member with an id, and returns how long it takes until the server answers a ping or hangs up.
func timeOfCall(t *testing.T, addr, id string) time.Duration {
	t.Helper()
	conn, err := net.Dial("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	began := time.Now()
	_ = conn.SetDeadline(began.Add(patience))
	fmt.Fprintf(conn, "CONNECT {\"name\":%q,\"cluster\":%q}\r\nPING\r\n", id, Cluster)
	for lines := bufio.NewScanner(conn); lines.Scan(); {
		if lines.Text() == "PONG" {
			break
		}
	}
	return time.Since(began)
}
