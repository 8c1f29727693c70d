package bus_test

import (
	"bufio"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A clusterTest is a test that shares a cluster with others. It has to mend what it breaks.
type clusterTest struct {
	name string
	run  func(*testing.T, *bustest.Cluster)
}

// runOnCluster runs tests one after the other on one cluster of three members, because forming one takes seconds.
func runOnCluster(t *testing.T, tests []clusterTest) {
	t.Helper()
	c := bustest.New(t, 3)
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			// A pull of the test before outlives it for a moment. A message that it takes reaches nobody, and comes again much later.
			awaitPulls(t, c, events.StreamNotices, events.ConsumerSend, 0)
			awaitPulls(t, c, events.StreamOutages, events.ConsumerFanOut, 0)
			test.run(t, c)
		})
	}
}

// These tests lose no member, so the cluster elects its leaders only once. See TestClusterElections for the others.
func TestCluster(t *testing.T) {
	runOnCluster(t, []clusterTest{
		{"exactly one proposal wins", oneWins},
		{"any NATS client reads the events", plainTCP},
		{"messages that break the contract go no further", badMessages},
		{"the last result of every node and check", lastResults},
		{"notices are queued once", noticesOnce},
		{"a notice that waits is queued once when it is due", waitingOnce},
		{"a task comes again until it is done", tasks},
		{"who puts notices back comes last", turns},
		{"committed events are handled until it works", fanOut},
		{"slow events hold up no others", slowEvents},
		{"a name is taken once", nameTaken},
		{"members answer who they are", membersAnswer},
		{"a question waits for those who can answer, and no longer", questionsWait},
		{"nobody from outside uses the system account", systemAccount},
		{"what a node's directory said can be dropped", dropped},
		{"the catalog follows changes", catalog},
		{"a lease is given up when its work is over", leaseReturned},
	})
}

// All members propose the first event of one check at the same time. One proposal succeeds, the others get an error. A plain
// subscriber receives that one, and no trace of the others.
func oneWins(t *testing.T, c *bustest.Cluster) {
	host := check("race.example.com")
	var seen lockedList[bus.Committed]
	sub, err := c.Client(t).SubscribeOutages(func(e bus.Committed) { seen.add(e) })
	must(t, err)
	defer sub.Stop()
	warmUp(t, c, "race", func() bool { return len(seen.all()) > 0 })

	var winners lockedList[bus.Committed]
	var wg sync.WaitGroup
	for i := range 24 {
		wg.Go(func() {
			o := opened(host, fmt.Sprintf("proposer-%d", i))
			seq, err := c.Bus(i%3).Propose(within(t), o, 0)
			switch {
			case err == nil:
				winners.add(bus.Committed{Outage: o, Seq: seq})
			case !errors.Is(err, bus.ErrConflict):
				t.Errorf("proposer %d: %v, want ErrConflict", i, err)
			}
		})
	}
	wg.Wait()
	if len(winners.all()) != 1 {
		t.Fatalf("%d proposals won, want one", len(winners.all()))
	}
	won := winners.all()[0]

	// The closing is the last event: a subscriber that has it has everything before it.
	end := closed(won.Outage)
	last := propose(t, c.Bus(1), end, won.Seq)
	eventually(t, "the closing event", func() bool { s := seen.all(); return len(s) > 0 && s[len(s)-1].Seq == last })
	s := slices.DeleteFunc(seen.all(), func(e bus.Committed) bool { return e.Check != host })
	if len(s) != 2 || s[0].By != won.By || s[0].Seq != won.Seq || s[0].Stored.IsZero() || s[1].Event != events.Closed {
		t.Errorf("seen: %+v; want the opening by %s and the closing", s, won.By)
	}
	if _, err := c.Bus(2).Propose(within(t), opened(host, "late"), won.Seq); !errors.Is(err, bus.ErrConflict) {
		t.Errorf("a proposal on an outdated view: %v, want ErrConflict", err)
	}
	if seq, err := c.Bus(0).Propose(within(t), end, won.Seq); err != nil || seq != last {
		t.Errorf("the winner, asking again: %d, %v; want %d as before", seq, err, last)
	}
	for i := range 3 {
		eventually(t, fmt.Sprintf("member %d has the closing as the last event", i), func() bool {
			got, err := c.Bus(i).LastOutage(within(t), host)
			return err == nil && got.Seq == last
		})
	}
}

// warmUp commits events until the subscriber under test receives one. Members exchange their subscriptions in the background,
// and a subscriber misses what is committed before that.
func warmUp(t *testing.T, c *bustest.Cluster, name string, seen func() bool) {
	t.Helper()
	i := 0
	eventually(t, "an event, after the subscription", func() bool {
		propose(t, c.Bus(0), opened(check(fmt.Sprintf("%s-%d.example.com", name, i)), "n0"), 0)
		i++
		return seen()
	})
}

// A client in any language needs thirty lines: connect, subscribe, read. The event has its CloudEvents headers.
func plainTCP(t *testing.T, c *bustest.Cluster) {
	if c.Options(2).Key != nil {
		t.Skip("with a key nobody does without TLS and a credential; see TestCredentials")
	}
	conn, err := net.Dial("tcp", strings.TrimPrefix(c.Bus(2).ClientURL(), "nats://"))
	must(t, err)
	defer conn.Close()
	must(t, conn.SetDeadline(time.Now().Add(testrun.Patience())))
	in := bufio.NewReader(conn)
	line := func() string {
		s, err := in.ReadString('\n')
		if err != nil {
			t.Errorf("read: %v", err)
		}
		return strings.TrimRight(s, "\r\n")
	}
	if info := line(); !strings.HasPrefix(info, "INFO ") {
		t.Fatalf("greeted with %q", info)
	}
	_, err = fmt.Fprint(conn, `CONNECT {"verbose":false,"headers":true,"no_responders":true}`+"\r\nSUB dmonitor.outages.opened.ssh.> 1\r\nPING\r\n")
	must(t, err)
	for s := line(); s != "PONG"; s = line() {
		if t.Failed() {
			return
		}
	}
	heard := make(chan struct{})
	var head []string
	var body string
	go func() {
		defer close(heard)
		for s := line(); s != ""; s = line() {
			if s == "PING" {
				fmt.Fprint(conn, "PONG\r\n")
				continue
			}
			head = append(head, s)
		}
		body = line()
	}()
	warmUp(t, c, "tcp", func() bool {
		select {
		case <-heard:
			return true
		default:
			return false
		}
	})
	if t.Failed() {
		t.FailNow()
	}
	_, host, _ := strings.Cut(strings.Fields(head[0])[1], ".ssh.")
	o := opened(check(host), "n0")
	text := strings.Join(head, "\n")
	for _, want := range []string{
		"HMSG dmonitor.outages.opened.ssh.tcp-", "NATS/1.0", "ce-id: " + o.ID, "ce-type: org.dmonitor.outage.opened",
		"ce-source: dmonitor/n0", "ce-specversion: 1.0", "ce-time: 2026-11-22T12:00:00Z",
		"content-type: application/json", "ce-datacontenttype: application/json", "Nats-Sequence: ",
	} {
		if !strings.Contains(strings.ToLower(text), strings.ToLower(want)) {
			t.Errorf("no %q in\n%s", want, text)
		}
	}
	if !strings.Contains(body, `"outage":"`+o.Outage+`"`) {
		t.Errorf("body: %s", body)
	}
}

func badMessages(t *testing.T, c *bustest.Cluster) {
	b, from := c.Bus(0), c.Bus(1)
	got := make(chan events.Result, 10)
	sub, err := bus.Subscribe(b, events.NodeResults("bad"), func(r events.Result) { got <- r })
	must(t, err)
	r := result("bad", check("a.example.com"), "good")
	raw, err := events.Encode(&r)
	must(t, err)
	send := func() {
		for subject, body := range map[string]string{
			r.Subject():                              `{"v":1}`,
			"dmonitor.results.bad.ssh.b.example.com": string(raw), // the content is about another check
			"dmonitor.results.bad.SSH.x":             "\xff\xfe",
		} {
			must(t, from.Conn().Publish(subject, []byte(body)))
		}
		must(t, from.Publish(&r))
		must(t, from.Flush(within(t)))
	}
	// Before a good result has arrived, the subscription may not have reached the other member, or only in part. So only what
	// is sent after that is counted.
	eventually(t, "a good result, after bad ones", func() bool {
		send()
		select {
		case r := <-got:
			return r.ID == "good"
		case <-time.After(100 * time.Millisecond):
			return false
		}
	})
	send()
	eventually(t, "the bad ones to be counted", func() bool { return bus.Refused(sub) >= 3 })
	sub.Stop()
	for len(got) > 0 {
		if r := <-got; r.ID != "good" {
			t.Errorf("handed on: %+v", r)
		}
	}
}

func lastResults(t *testing.T, c *bustest.Cluster) {
	ctx := within(t)
	want := map[string]string{}
	for i := range 3 {
		for _, host := range []string{"a.example.com", "b.example.com"} {
			for k := range 5 {
				r := result(c.Name(i), check(host), fmt.Sprintf("%s-%s-%d", c.Name(i), host, k))
				must(t, c.Bus(i).Publish(&r))
				want[r.Node+host] = r.ID
			}
		}
	}
	eventually(t, "the last result of three nodes and two checks", func() bool {
		all, err := c.Client(t).LastResults(ctx)
		n := 0
		for _, r := range all {
			if r.Node != "bad" && want[r.Node+r.Host] == r.ID && !r.Time.IsZero() {
				n++
			}
		}
		return err == nil && n == len(want)
	})
}

// A member whose name is in use is refused before it does any harm. The error says where the other one is.
func nameTaken(t *testing.T, c *bustest.Cluster) {
	at := c.Bus(1).ClusterAddr()
	_, err := bus.Open(within(t), bus.Options{
		Node: c.Name(1), Nodes: []string{c.Bus(0).ClusterAddr(), at, "127.0.0.1:1"},
		Listen: "127.0.0.1:0", ClientListen: "127.0.0.1:0", Data: t.TempDir(), Key: c.Options(1).Key, Log: zerolog.Nop(),
	})
	want := fmt.Sprintf(`join the bus as "n1": the node at %s has this name already; every node needs its own (DMONITOR_NODE)`, at)
	if err == nil || err.Error() != want {
		t.Errorf("got  %v\nwant %s", err, want)
	}
}
