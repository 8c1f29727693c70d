package rig

import (
	"context"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/demo/host"
	"github.com/dmonitor/dmonitor/demo/inbox"
)

// Stage has what the nodes check and whom they notify.
type Stage struct {
	Host  *host.Host
	Inbox *inbox.Inbox
	Nodes []*Node
}

// NewStage starts a host, an inbox, and n nodes that check the host once per interval.
func NewStage(t testing.TB, n int, interval time.Duration) *Stage {
	t.Helper()
	s := SetStage(t, n, interval)
	for _, n := range s.Nodes {
		n.Start()
	}
	return s
}

// SetStage is NewStage with further variables in the nodes' environment. It doesn't start the nodes.
func SetStage(t testing.TB, n int, interval time.Duration, env ...string) *Stage {
	t.Helper()
	s := &Stage{}
	var err error
	if s.Host, err = host.New(host.Options{HTTPListen: "127.0.0.1:0"}); err != nil {
		t.Fatal(err)
	}
	if s.Inbox, err = inbox.New(inbox.Options{SMTPListen: "127.0.0.1:0", HTTPListen: "127.0.0.1:0", MaxMails: 10_000}); err != nil {
		t.Fatal(err)
	}
	Background(t, s.Host.Run)
	Background(t, s.Inbox.Run)
	_, port, err := net.SplitHostPort(s.Host.HTTPAddr())
	if err != nil {
		t.Fatal(err)
	}
	s.Nodes = NewNodes(t, n, map[string]string{
		"hosts.d/127.0.0.1/tcp":   fmt.Sprintf("interval: %s\ntimeout: %[1]s\nargs: [-H, 127.0.0.1, -p, %[2]q]\n", interval, port),
		"alert.d/ops@example.com": "",
	}, append(env, "DMONITOR_SMTP_URL=smtp://"+s.Inbox.SMTPAddr(), "DMONITOR_MAIL_FROM=dmonitor@example.com")...)
	return s
}

// Up brings the host back.
func (s *Stage) Up(t testing.TB) {
	t.Helper()
	if err := s.Host.Up(); err != nil {
		t.Fatal(err)
	}
}

// Background runs a part until the test ends, and waits for it.
func Background(t testing.TB, run func(context.Context) error) {
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() { defer close(done); _ = run(ctx) }()
	t.Cleanup(func() { cancel(); <-done })
}

// WaitResults waits until new results of this many nodes have arrived.
func (s *Stage) WaitResults(t testing.TB, client *TextClient, nodes int) {
	t.Helper()
	seen := map[string]bool{}
	start := len(client.Events())
	Until(t, fmt.Sprintf("results of %d nodes", nodes), func() bool {
		for _, e := range client.Events()[start:] {
			seen[strings.Split(e.Subject, ".")[2]] = true
		}
		return len(seen) >= nodes // The last result of a node that has just ended may arrive late.
	})
}

// Settle waits until every node has run the check twice more. By then, a notification that is sent once too often has arrived.
func (s *Stage) Settle(t testing.TB, results *TextClient, nodes int) {
	t.Helper()
	for range 2 {
		s.WaitResults(t, results, nodes)
	}
}

// WaitClients waits until every node greets clients. An open port is not enough: a starting node opens it for a moment, to see whether it is free.
func WaitClients(t testing.TB, nodes []*Node) {
	t.Helper()
	for _, n := range nodes {
		Until(t, n.Addr+" takes clients", func() bool {
			conn, err := net.DialTimeout("tcp", n.Addr+":4222", time.Second)
			if err != nil {
				return false
			}
			defer conn.Close()
			_ = conn.SetReadDeadline(time.Now().Add(time.Second))
			_, err = conn.Read(make([]byte, 1))
			return err == nil
		})
	}
}
