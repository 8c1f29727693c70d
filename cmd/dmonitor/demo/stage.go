package demo

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/demo/host"
	"github.com/dmonitor/dmonitor/demo/inbox"
	"github.com/dmonitor/dmonitor/demo/shop"
	"github.com/dmonitor/dmonitor/internal/base/port"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/key"
)

// The configuration. The interval is short, so that the story is short, too.
const (
	hostName  = "demo-host"
	testName  = "http"
	recipient = "you@example.com"
	interval  = 2 * time.Second
)

var nodeNames = []string{"tokyo", "fra", "nyc"}

// Options configure the demo.
type Options struct {
	Binary    string // the dmonitor binary for the nodes
	Out       *Timeline
	InboxHTTP string // address of the inbox page; empty: any free port
	Keep      bool   // don't delete the folder with the nodes' logs
}

// stage has the nodes, the host and the inbox.
type stage struct {
	dir   string
	host  *host.Host
	group *host.Host
	inbox *inbox.Inbox
	nodes []*node
	bus   *bus.Bus
	watch *watcher
	stops []func() // in the order of setUp; run in reverse

	shop shop.Place
	page string // the address of tokyo's page; the story never kills that node
	ring *key.Ring

	nycIsCut bool // by the user
}

// setUp starts inbox, host and nodes. If it fails, it stops those that it has started.
func setUp(ctx context.Context, o Options) (s *stage, err error) {
	s = &stage{watch: newWatcher()}
	defer func() {
		if err != nil {
			s.tearDown()
		}
	}()
	if s.dir, err = os.MkdirTemp("", "dmonitor-demo-"); err != nil {
		return s, fmt.Errorf("make a folder for the demo: %w", err)
	}
	s.onStop(func() {
		if o.Keep {
			o.Out.plain("\nThe logs and data of the nodes are in %s", s.dir)
			return
		}
		os.RemoveAll(s.dir)
	})
	if err := s.startInbox(o.InboxHTTP); err != nil {
		return s, err
	}
	if err := s.startHost(); err != nil {
		return s, err
	}
	if err := s.startShop(); err != nil {
		return s, err
	}
	if err := s.startGroup(); err != nil {
		return s, err
	}
	if err := s.startNodes(o.Binary); err != nil {
		return s, err
	}
	s.background(s.runJob)
	return s, s.connect(ctx)
}

func (s *stage) onStop(f func()) { s.stops = append(s.stops, f) }

func (s *stage) tearDown() {
	for _, v := range slices.Backward(s.stops) {
		v()
	}
}

// background runs a part of the stage until tearDown, which waits for its end.
func (s *stage) background(run func(context.Context) error) {
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		if err := run(ctx); err != nil && !errors.Is(err, context.Canceled) {
			s.watch.fail(err)
		}
	}()
	s.onStop(func() { cancel(); <-done })
}

func (s *stage) startInbox(httpListen string) (err error) {
	if httpListen == "" {
		httpListen = "127.0.0.1:0"
	}
	s.inbox, err = inbox.New(inbox.Options{SMTPListen: "127.0.0.1:0", HTTPListen: httpListen})
	if err != nil {
		return fmt.Errorf("start the inbox: %w", err)
	}
	s.background(s.inbox.Run)
	s.background(func(ctx context.Context) error { return s.watch.followInbox(ctx, s.inbox) })
	return nil
}

func (s *stage) startHost() (err error) {
	s.host, err = host.New(host.Options{HTTPListen: "127.0.0.1:0"})
	if err != nil {
		return fmt.Errorf("start the demo host: %w", err)
	}
	s.background(s.host.Run)
	return nil
}

func (s *stage) startNodes(binary string) error {
	const each = 3
	ports, err := s.reservePorts(each * len(nodeNames))
	if err != nil {
		return err
	}
	var members []string
	for i := range nodeNames {
		members = append(members, ports[each*i])
	}
	clusterKey := key.New()
	if s.ring, err = key.Parse("the demo's key", []byte(clusterKey)); err != nil {
		return err
	}
	s.page = "http://" + ports[2]
	files := shop.Files(s.shop)
	maps.Copy(files, s.groupFiles())
	s.onStop(s.stopNodes)
	for i, name := range nodeNames {
		n := &node{
			name: name, dir: filepath.Join(s.dir, name), binary: binary,
			listen: ports[each*i], client: ports[each*i+1], http: ports[each*i+2],
			members: strings.Join(members, ","), smtp: s.inbox.SMTPAddr(), page: s.page,
		}
		if err := n.configure(clusterKey, s.host.HTTPAddr(), files); err != nil {
			return err
		}
		if err := n.start(); err != nil {
			return err
		}
		s.nodes = append(s.nodes, n)
	}
	return nil
}

// stopNodes stops all nodes at once. If it stopped them one by one, the last ones would wait for a majority.
func (s *stage) stopNodes() {
	var all sync.WaitGroup
	for _, n := range s.nodes {
		all.Go(n.stop)
	}
	all.Wait()
}

// connect opens a client connection to the nodes' bus, like any other tool.
func (s *stage) connect(ctx context.Context) error {
	var urls []string
	for _, n := range s.nodes {
		urls = append(urls, "nats://"+n.client)
	}
	b, err := bus.Open(ctx, bus.Options{URL: strings.Join(urls, ","), Node: "demo", Key: func() *key.Ring { return s.ring }, Log: zerolog.Nop()})
	if err != nil {
		return fmt.Errorf("connect to the nodes: %w", err)
	}
	s.bus = b
	s.onStop(func() {
		ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
		defer cancel()
		_ = b.Close(ctx) // The demo is over; the nodes go away next.
	})
	return s.watch.follow(b)
}

func (s *stage) node(name string) *node {
	for _, n := range s.nodes {
		if n.name == name {
			return n
		}
	}
	return nil
}

// reservePorts returns loopback addresses that stay reserved until tearDown: before their node listens, and while it is dead.
func (s *stage) reservePorts(n int) ([]string, error) {
	var addrs []string
	for range n {
		addr, release, err := port.Reserve()
		if err != nil {
			return nil, err
		}
		s.onStop(release)
		addrs = append(addrs, addr)
	}
	return addrs, nil
}
