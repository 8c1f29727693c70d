package bus_test

import (
	"bufio"
	"errors"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const toolGet = "_dmonitor.read.tickets.DIRECT.GET.OUTAGES"

// A reader uses the package jetstream, and gets past an event that has expired.
func TestAToolReadsWithAStockClient(t *testing.T) {
	t.Parallel()
	ring := bustest.NewRing(t)
	b := aloneWithKey(t, ring)
	openOutages(t, b, 0, 3)
	log, err := b.JetStream().Stream(within(t), events.StreamOutages)
	must(t, err)
	must(t, log.DeleteMsg(within(t), 2))

	js, err := jetstream.NewWithAPIPrefix(connectCreds(t, b, mint(t, ring, events.CredentialReader, "tickets")), "_dmonitor.read.tickets")
	must(t, err)
	log, err = js.Stream(within(t), events.StreamOutages)
	must(t, err)
	msg, err := log.GetMsg(within(t), 2, jetstream.WithGetMsgSubject(events.AllPropose))
	must(t, err)
	if msg.Sequence != 3 || msg.Header.Get(events.HeaderID) == "" {
		t.Errorf("got event %d with %v, want 3 with its headers", msg.Sequence, msg.Header)
	}
	if _, err := log.GetMsg(within(t), 4, jetstream.WithGetMsgSubject(events.AllPropose)); !errors.Is(err, jetstream.ErrMsgNotFound) {
		t.Errorf("after the last event: %v", err)
	}
}

// Without a key the same subject works. Each answer ends with a status where clients in other languages look for it, and no page is long.
func TestAToolGetsAStatusLine(t *testing.T) {
	t.Parallel()
	b := bustest.New(t, 1).Bus(0)
	openOutages(t, b, 0, 200)
	for body, want := range map[string]string{
		`{"seq":201}`:           "404 Message Not Found",
		`{"seq":1,"batch":999}`: "204 EOB",
		`{"seq":1,"batch":999,"max_bytes":99999999,"no_hdr":true}`: "204 EOB",
		`{"multi_last":[">"]}`:    "204 EOB",
		`{"seq":-1}`:              "408 Malformed Request",
		`{}`:                      "408 Empty Request",
		strings.Repeat(" ", 5000): "408 Request Too Large",
	} {
		conn, err := net.Dial("tcp", strings.TrimPrefix(b.ClientURL(), "nats://"))
		must(t, err)
		must(t, conn.SetDeadline(time.Now().Add(testrun.Patience())))
		fmt.Fprintf(conn, "CONNECT {\"headers\":true}\r\nSUB in 1\r\nPUB %s in %d\r\n%s\r\n", toolGet, len(body), body)
		got := 0
		in := bufio.NewScanner(conn)
		for in.Scan() && !strings.HasPrefix(in.Text(), "NATS/1.0 ") {
			if in.Text() == "PING" {
				fmt.Fprint(conn, "PONG\r\n")
			} else if strings.HasPrefix(in.Text(), "{") {
				got += len(in.Text())
			}
		}
		if in.Text() != "NATS/1.0 "+want || got > 65<<10 || (got > 0) != (want == "204 EOB") {
			t.Errorf("%.60s: %d bytes of events, and then %q; want %s", body, got, in.Text(), want)
		}
		conn.Close()
	}
}

// A node that is cut off gives what it has, but doesn't claim that nothing follows.
func TestAToolLearnsThatItsNodeIsCutOff(t *testing.T) {
	t.Parallel()
	c := bustest.New(t, 3)
	openOutages(t, c.Bus(0), 0, 1)
	tool := clientOf(t, c.Bus(2)).Conn()
	awaitStatus := func(seq int, want string) {
		t.Helper()
		const notices = 15 * time.Second // that it is cut off
		testrun.Await(t, notices, fmt.Sprintf("status %q for event %d", want, seq), func() bool {
			msg, err := tool.Request(toolGet, fmt.Appendf(nil, `{"seq":%d}`, seq), 5*time.Second)
			return err == nil && msg.Header.Get("Status") == want
		})
	}
	awaitStatus(1, "")
	awaitStatus(2, "404")
	c.Cut(2)
	awaitStatus(2, "504")
	awaitStatus(1, "")
	awaitStatus(2, "504") // Now the node knows that it is alone.
}

// Whatever reply subject an operator or a reader names, the reply reaches no other client and no node.
func TestRepliesReachNobodyElse(t *testing.T) {
	t.Parallel()
	ring := bustest.NewRing(t)
	b := aloneWithKey(t, ring)
	openOutages(t, b, 0, 1)
	gets := map[events.CredentialKind]string{events.CredentialReader: toolGet, events.CredentialOperator: "_dmonitor.api.DIRECT.GET.OUTAGES"}
	const live = "dmonitor.outages.opened.ssh.www.example.com"
	listeners := map[*nats.Conn]string{b.Conn(): events.SubjectAudience + "bob"}
	for kind := range gets {
		listeners[connectCreds(t, b, mint(t, ring, kind, "bob"))] = events.InboxPrefix(kind, "bob") + ".x"
	}
	heard := make(chan *nats.Msg, 100)
	for nc, own := range listeners {
		for _, subject := range []string{own, live} {
			_, err := nc.ChanSubscribe(subject, heard)
			must(t, err)
		}
		must(t, nc.Flush())
	}
	for kind, get := range gets {
		nc := connectCreds(t, b, mint(t, ring, kind, "tickets"))
		echo, err := nc.SubscribeSync(live)
		must(t, err)
		for _, reply := range listeners {
			must(t, nc.PublishRequest(get, reply, []byte(`{"seq":1}`)))
			must(t, nc.PublishRequest(get, live, []byte(`{"seq":1}`)))
			_, err = echo.NextMsg(testrun.Patience())
			must(t, err)
		}
	}
	for nc := range listeners {
		must(t, nc.Flush())
	}
	for len(heard) > 0 {
		t.Errorf("somebody else got a reply on %s", (<-heard).Subject)
	}
}

// Other members never hear of a reader's account. It gets their events all the same, also in a queue group and after a reload.
func TestAccountsStayLocal(t *testing.T) {
	t.Parallel()
	ring := bustest.NewRing(t)
	c := bustest.Keyed(t, fixed(ring), fixed(ring), fixed(ring))
	tool := connectCreds(t, c.Bus(1), mint(t, ring, events.CredentialReader, "tickets"), nats.NoReconnect())
	live, err := tool.QueueSubscribeSync(events.AllOutages, "workers")
	must(t, err)
	must(t, tool.Flush())
	_, err = tool.Request(toolGet, nil, testrun.Patience()) // Its inbox is older than the reload, too.
	must(t, err)
	nodes := c.Options(1).Nodes
	must(t, c.Bus(1).SetNodes(append([]string{"127.0.0.1:1"}, nodes...)))
	must(t, c.Bus(1).SetNodes(nodes))
	eventually(t, "an event from another member", func() bool {
		must(t, c.Bus(0).Conn().Publish(events.SubjectOutages+"x", nil))
		_, err := live.NextMsg(time.Second)
		return err == nil
	})
	_, err = tool.Request(toolGet, nil, testrun.Patience())
	must(t, err)
	if strings.Contains(c.Log(), "Unknown account") {
		t.Error("a member has heard of the account")
	}
}
