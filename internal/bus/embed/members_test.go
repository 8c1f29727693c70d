package embed

import (
	"bufio"
	"context"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
)

// A new member in the list is dialled like any other.
func TestSetNodesDials(t *testing.T) {
	own, other := testkit.FreeAddr(t), testkit.FreeAddr(t)
	s, err := Start(within(t), Options{
		Name: "n0", Nodes: []string{own, other}, Listen: own, ClientListen: "127.0.0.1:0",
		Data: t.TempDir(), MaxPayload: 1 << 20, Log: zerolog.Nop(),
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Stop(context.Background()) })
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = ln.Close() })
	dialled := make(chan struct{}, 1)
	go func() {
		for {
			conn, err := ln.Accept()
			if err != nil {
				return
			}
			go func() {
				defer conn.Close()
				fmt.Fprintf(conn, "INFO {\"server_id\":\"X\",\"server_name\":\"new\",\"cluster\":%q,\"max_payload\":1048576}\r\n", Cluster)
				for lines := bufio.NewScanner(conn); lines.Scan(); {
					if strings.HasPrefix(lines.Text(), "CONNECT ") {
						select {
						case dialled <- struct{}{}:
						default:
						}
					}
				}
			}()
		}
	}()
	nodes := []string{own, other, ln.Addr().String()}
	if err := s.SetNodes(nodes); err != nil {
		t.Fatal(err)
	}
	select {
	case <-dialled:
	case <-within(t).Done():
		t.Error("the new member is not dialled")
	}
	if got := s.Nodes(); len(got) != 3 {
		t.Errorf("members %q", got)
	}
	if err := s.SetNodes([]string{own}); err == nil {
		t.Error("a member of a cluster was left alone while it runs")
	}
	if err := s.SetNodes([]string{own, "nonsense"}); err == nil || len(s.Nodes()) != 3 {
		t.Errorf("a list that is wrong: %v, members %q", err, s.Nodes())
	}
}

// Members of different versions have the same number of connections. Otherwise replies between them get lost.
func TestConnectionsAreThoseOfOlderMembers(t *testing.T) {
	conf, err := Options{Name: "a", Nodes: []string{"a:2929", "b:2929"}}.config(listener{}, listener{})
	if err != nil {
		t.Fatal(err)
	}
	if conf.Cluster.PoolSize != 3 {
		t.Errorf("%d connections, want 3 as in the first release", conf.Cluster.PoolSize)
	}
}

// TestNameLasts: a member is asked for its name less often while nobody comes or goes, and soon again when somebody does.
func TestNameLasts(t *testing.T) {
	t.Parallel()
	asked := time.Now()
	for _, c := range []struct{ changed, lasts time.Duration }{
		{-time.Second, nameLasts}, {-2 * time.Minute, 2 * time.Minute}, {-time.Hour, nameLastsMost}, {time.Second, nameLasts},
	} {
		a, changed, end := answered{"a", asked}, asked.Add(c.changed), asked.Add(c.lasts)
		if !a.lasts(changed, end.Add(-1)) || a.lasts(changed, end) {
			t.Errorf("with a change at %v the name doesn't last for %v", c.changed, c.lasts)
		}
	}
}
