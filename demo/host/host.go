// Package host is the demo's monitored host: services that go down and up, and can be cut off from one node.
//
// Guarantees:
//
//   - A Host that is down refuses connections on all its ports and has reset those that were open; its ports stay its
//     own.
//   - Cut ends the requests of one node without an answer, and leaves the others alone: that is how one node's
//     view is broken while the host is up.
//   - Down, Up and Cut have taken effect when they return.
package host

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
)

// Options are the settings of a Host.
type Options struct {
	Name       string         // in the log and on the page; empty: "demo host"
	HTTPListen string         // host:port of a web page; the port may be 0; empty: none
	SSHListen  string         // host:port of a server that only sends the greeting of SSH; as HTTPListen
	UpFor      time.Duration  // of the cycle: how long it stays up; 0: no cycle, only Up and Down change it
	DownFor    time.Duration  // how long it stays down; must be set if UpFor is
	Log        zerolog.Logger // the zero value is silent
}

// Host is a demo host. It is up when New returns.
type Host struct {
	opts      Options
	http, ssh *door // nil if there is none
	page      *page

	mu      sync.Mutex
	up      bool
	since   time.Time
	cut     string        // the node that gets no answer
	changed chan struct{} // closed, and made anew, with every change
}

// New opens the ports. Call Run afterwards, if need be with a context that has ended, to close them.
func New(o Options) (*Host, error) {
	if o.HTTPListen == "" && o.SSHListen == "" {
		return nil, errors.New("demo host: no address to listen on")
	}
	if o.UpFor < 0 || o.DownFor < 0 || (o.UpFor > 0) != (o.DownFor > 0) {
		return nil, fmt.Errorf("demo host: up for %v and down for %v: want both, or neither", o.UpFor, o.DownFor)
	}
	if o.Name == "" {
		o.Name = "demo host"
	}
	h := &Host{opts: o, changed: make(chan struct{})}
	var err error
	if o.SSHListen != "" {
		if h.ssh, err = newDoor(o.SSHListen, greet); err != nil {
			return nil, fmt.Errorf("demo host: ssh: %w", err)
		}
	}
	if o.HTTPListen != "" {
		h.page = newPage(h)
		if h.http, err = newDoor(o.HTTPListen, h.page.handle); err != nil {
			h.close()
			return nil, fmt.Errorf("demo host: http: %w", err)
		}
	}
	if err := h.Up(); err != nil {
		h.close()
		return nil, err
	}
	return h, nil
}

// HTTPAddr is where the page is, host:port; empty if there is none.
func (h *Host) HTTPAddr() string { return addrOf(h.http) }

// SSHAddr is where SSH is spoken, host:port; empty if it isn't.
func (h *Host) SSHAddr() string { return addrOf(h.ssh) }

func addrOf(d *door) string {
	if d == nil {
		return ""
	}
	return d.addr
}

// IsUp reports whether the host is up, and since when.
func (h *Host) IsUp() (up bool, since time.Time) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.up, h.since
}

// Up makes the host answer again. If it can't open a port, it returns an error, and the host is down. The next step of the cycle
// changes the state again.
func (h *Host) Up() error {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.up {
		return nil
	}
	for _, d := range h.doors() {
		if err := d.open(); err != nil {
			h.shutAll()
			return fmt.Errorf("demo host: %w", err)
		}
	}
	h.change(true)
	return nil
}

// Down makes the host refuse everybody. As Up, it stands until the next step of the cycle.
func (h *Host) Down() {
	h.mu.Lock()
	defer h.mu.Unlock()
	if !h.up {
		return
	}
	h.shutAll()
	h.change(false)
}

// Cut makes the page hang up on a node, whose requests have its name in the query, as in /?from=nyc. An empty name ends that.
func (h *Host) Cut(node string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.cut = node
}

func (h *Host) isCut(node string) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return node != "" && node == h.cut
}

func (h *Host) change(up bool) {
	h.up, h.since = up, time.Now()
	close(h.changed)
	h.changed = make(chan struct{})
	h.opts.Log.Info().Str("host", h.opts.Name).Msg(map[bool]string{
		true: "the host is up: it answers", false: "the host is DOWN: it refuses connections",
	}[up])
}

func (h *Host) shutAll() {
	for _, d := range h.doors() {
		d.shut()
	}
}

func (h *Host) doors() []*door {
	var all []*door
	for _, d := range []*door{h.http, h.ssh} {
		if d != nil {
			all = append(all, d)
		}
	}
	return all
}

// Wait returns once the host is up, or down, as asked for. Its error is that of the context.
func (h *Host) Wait(ctx context.Context, up bool) error {
	for {
		h.mu.Lock()
		now, changed := h.up, h.changed
		h.mu.Unlock()
		if now == up {
			return nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return fmt.Errorf("wait for the demo host to change: %w", ctx.Err())
		}
	}
}

// Run lets the host come and go as the cycle says, until the context is done, which is no error. It gives back the ports
// before it returns.
func (h *Host) Run(ctx context.Context) error {
	defer h.close()
	h.opts.Log.Info().Str("host", h.opts.Name).Msg(h.describe())
	if h.opts.UpFor == 0 {
		<-ctx.Done()
		return nil
	}
	for {
		if !sleep.For(ctx, h.opts.UpFor) {
			return nil
		}
		h.Down()
		if !sleep.For(ctx, h.opts.DownFor) {
			return nil
		}
		if err := h.Up(); err != nil {
			return err
		}
	}
}

func (h *Host) describe() string {
	s := "the host answers"
	if h.http != nil {
		s += " on http://" + h.http.addr + "/"
	}
	if h.ssh != nil {
		s += " as SSH on " + h.ssh.addr
	}
	if h.opts.UpFor == 0 {
		return s + "; it stays up"
	}
	return s + fmt.Sprintf("; it is up for %v and down for %v in turns", h.opts.UpFor, h.opts.DownFor)
}

func (h *Host) close() {
	h.mu.Lock()
	h.up = false
	h.mu.Unlock()
	for _, d := range h.doors() {
		d.close()
	}
	if h.page != nil {
		h.page.close()
	}
}
