package embed

import (
	"errors"
	"sync/atomic"
	"testing"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
)

// receives reports whether a client with these rights gets a message to a.b.c if it subscribes to a.>.
func receives(t *testing.T, rights *server.Permissions) bool {
	t.Helper()
	rights.Publish = nil // It sends the message itself.
	ns, err := server.NewServer(&server.Options{DontListen: true, NoSigs: true, Users: []*server.User{{Username: "u", Password: "p", Permissions: rights}}})
	if err != nil {
		t.Fatal(err)
	}
	ns.Start()
	defer ns.Shutdown()
	testkit.Eventually(t, "the server runs", func() bool { return ns.ReadyForConnections(startTry) })
	quietly := nats.ErrorHandler(func(*nats.Conn, *nats.Subscription, error) {})
	nc, err := nats.Connect("", nats.InProcessServer(ns), nats.UserInfo("u", "p"), nats.Timeout(patience), quietly)
	if err != nil {
		t.Fatal(err)
	}
	defer nc.Close()
	got := make(chan *nats.Msg, 1)
	_, err = nc.ChanSubscribe("a.>", got)
	if err := errors.Join(err, nc.Publish("a.b.c", nil), nc.FlushWithContext(within(t))); err != nil {
		t.Fatal(err)
	}
	return len(got) > 0
}

func TestRightsAllowNoMoreThanTheyList(t *testing.T) {
	t.Parallel()
	for _, allowed := range [][]string{{}, {"a.*"}} {
		if receives(t, permissions(nil, allowed)) {
			t.Errorf("a client with the rights %q gets a.b.c", allowed)
		}
	}
	if !receives(t, &server.Permissions{Subscribe: &server.SubjectPermission{Allow: []string{}}}) {
		t.Error("the server itself keeps a.b.c from a client without rights: delete the denial in only (gate.go)")
	}
}

func TestRoutesOfARemovedKeyAreClosed(t *testing.T) {
	t.Parallel()
	newRing := func() *key.Ring {
		ring, err := key.Parse("cluster.key", []byte(key.New()))
		if err != nil {
			t.Fatal(err)
		}
		return ring
	}
	old, nodes := newRing(), []string{testkit.FreeAddr(t), testkit.FreeAddr(t)}
	var ring atomic.Pointer[key.Ring]
	ring.Store(old)
	dials, isDialled := memberOf(t, nodes, 0), memberOf(t, []string{testkit.FreeAddr(t), nodes[1]}, 1)
	dials.Key = ring.Load
	isDialled.Key = func() *key.Ring { return old }
	run(t, isDialled)
	s := run(t, dials)
	testkit.Eventually(t, "all connections exist", func() bool { return s.ns.NumRoutes() == routePool+1 })
	ring.Store(newRing())
	s.KeyChanged()
	testkit.Eventually(t, "closeRoutes has closed them", func() bool { return s.ns.NumRoutes() == 0 })
}
