//go:build day

package day

import (
	"context"
	"encoding/json"
	"io/fs"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/fstest"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/faketime/memnet"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter"
	"github.com/dmonitor/dmonitor/services/mailer"
)

var nodes = []string{"fra", "nyc", "tokyo"}

// cluster is the team's cluster, its hosts, and everything that people get.
type cluster struct {
	t        *testing.T
	bus      *bus.Bus
	key      key.Source
	inbox    *smtptest.Inbox
	midnight time.Time
	files    fstest.MapFS

	mu      sync.Mutex // guards the rest
	inForce events.Contribution
	status  map[string]events.Status // by host; OK if it is missing
	stopped string                   // a node
	pushes  []string
}

// start runs the example with some more files from midnight on, until the test ends.
func start(t *testing.T, more map[string]string) *cluster {
	midnight := ordinaryDay(time.Now())
	time.Sleep(time.Until(midnight))
	return startOn(t, midnight, more)
}

// startOn is start from now on, on the day that began at midnight.
func startOn(t *testing.T, midnight time.Time, more map[string]string) *cluster {
	ring := bustest.NewRing(t)
	c := &cluster{
		t: t, bus: faketime.Member(t).Bus(0), key: func() *key.Ring { return ring }, inbox: (&smtptest.Inbox{}).Serve(t), midnight: midnight,
		files: fstest.MapFS{}, status: map[string]events.Status{},
	}
	c.copyExample()
	for name, text := range more {
		c.write(name, text)
	}
	c.publish()
	ntfy := memnet.Server(t, http.HandlerFunc(c.receivePush))
	t.Cleanup(ntfy.Close)
	a, err := arbiter.New(arbiter.Options{Bus: c.bus, Node: "fra"})
	must(t, err)
	m, err := mailer.New(mailer.Options{
		Bus: c.bus, Node: "fra", Key: c.key, SMTPURL: "smtp://" + c.inbox.Addr, Dial: memnet.Dial, Flapping: 4,
		Settings: func(r events.Recipient) (events.ChannelSettings, error) {
			return events.ChannelSettings{URL: ntfy.URL + strings.TrimPrefix(r.Address, "ntfy")}, nil
		},
	})
	must(t, err)
	_, err = bus.Subscribe(c.bus, events.AllConfirm, c.confirm)
	must(t, err)
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	for _, run := range []func(context.Context) error{a.Run, m.Run, c.probe} {
		running.Go(func() { _ = run(t.Context()) }) // If one fails, the expected messages don't come.
	}
	return c
}

// ordinaryDay returns the next Wednesday in the middle of a month: it has no hand-over, and no monthly report.
func ordinaryDay(now time.Time) time.Time {
	day := now.UTC().Truncate(24*time.Hour).AddDate(0, 0, 1)
	for day.Weekday() != time.Wednesday || day.Day() < 10 || day.Day() > 20 {
		day = day.AddDate(0, 0, 1)
	}
	return day
}

func (c *cluster) copyExample() {
	example := os.DirFS("../../docs/examples/team")
	must(c.t, fs.WalkDir(example, ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		text, err := fs.ReadFile(example, name)
		c.write(name, string(text))
		return err
	}))
	for _, secret := range []string{"ntfy", "smtp", "ping"} {
		c.write("secrets.d/"+secret, "nobody-guesses-this-"+secret)
	}
	c.write("secrets.d/heartbeat", "https://heartbeat.example.com/team")
}

func (c *cluster) write(name, text string) {
	c.files[name] = &fstest.MapFile{Data: []byte(text), Mode: 0o600, ModTime: time.Now()}
}

// edit changes a file, and puts it in force as a scheduler would.
func (c *cluster) edit(name, text string) {
	c.write(name, text)
	c.publish()
}

func (c *cluster) publish() {
	read, problems := confdir.Read(c.files, confdir.Defaults{Zone: "UTC"})
	if len(problems) > 0 {
		c.t.Fatal(problems)
	}
	folder := source.Folder{Name: "fra", Snapshot: read, Before: confdir.Stored(c.inForce)}
	next, err := source.Compile(folder, source.Spelling{}, source.Secrets{Node: "fra", Key: c.key}, time.Now())
	must(c.t, err)
	must(c.t, c.bus.PutContribution(c.t.Context(), next))
	c.locked(func() { c.inForce = next })
}

func (c *cluster) locked(do func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	do()
}

// probe announces the nodes that are up, and runs each check on each of them in its interval.
func (c *cluster) probe(ctx context.Context) error {
	const step = events.PresenceInterval
	for passed := time.Duration(0); sleep.For(ctx, step); passed += step {
		var checks []events.Definition
		c.locked(func() { checks = c.inForce.Checks })
		for i, node := range nodes {
			if !c.isUp(node) {
				continue
			}
			c.announce(node, false)
			for _, d := range checks {
				if passed%d.Interval.Duration() == time.Duration(i)*10*step && d.LooksFrom(node) {
					c.report(node, d.Check, "")
				}
			}
		}
	}
	return nil
}

func (c *cluster) isUp(node string) (up bool) {
	c.locked(func() { up = c.stopped != node })
	return up
}

func (c *cluster) announce(node string, leaving bool) {
	plugins := []string{events.BeatPlugin, "ping", "tcp", events.WebPlugin}
	slices.Sort(plugins)
	_ = c.bus.Publish(&events.Presence{Node: node, Site: node, Instance: "1", Format: events.Format, Plugins: plugins, Leaving: leaving}) // The next one follows.
}

func (c *cluster) confirm(asked events.Confirmation) {
	time.Sleep(50 * time.Millisecond)
	for _, node := range asked.Nodes {
		if c.isUp(node) {
			c.report(node, asked.Check, asked.ID)
		}
	}
}

func (c *cluster) report(node string, check events.Check, confirms string) {
	now := time.Now()
	r := events.Result{ID: events.JobID(check, node, now), Confirms: confirms, Node: node, Site: node, Check: check, Status: events.OK, Started: now}
	c.locked(func() {
		if status, known := c.status[check.Host]; known {
			r.Status = status
		}
	})
	if r.Status == events.Fail {
		r.Output = "FAIL status is 503, want 2xx"
	}
	_ = c.bus.Publish(&r) // likewise
}

// at waits until a time of the day.
func (c *cluster) at(clock string) {
	since, err := time.ParseDuration(strings.Replace(clock, ":", "h", 1) + "m")
	must(c.t, err)
	time.Sleep(time.Until(c.midnight.Add(since)))
}

func (c *cluster) set(host string, s events.Status) { c.locked(func() { c.status[host] = s }) }

// reports gives all checks of a host a status for a while.
func (c *cluster) reports(host string, s events.Status, lasts time.Duration) {
	c.set(host, s)
	time.Sleep(lasts)
	c.set(host, events.OK)
}

// reboots stops a node properly, and starts it again.
func (c *cluster) reboots(node string, takes time.Duration) {
	time.Sleep(events.PresenceInterval / 2) // between two announcements
	c.locked(func() { c.stopped = node })
	c.announce(node, true)
	time.Sleep(takes)
	c.locked(func() { c.stopped = "" })
}

func (c *cluster) order(o events.Order) {
	_, err := c.bus.Do(c.t.Context(), o, nil)
	must(c.t, err)
}

// onCall returns who is on call today.
func (c *cluster) onCall() string {
	return events.PersonName(c.inForce.Rotas[0].On(c.midnight.Add(12 * time.Hour)).People[0])
}

func (c *cluster) receivePush(w http.ResponseWriter, r *http.Request) {
	var push struct{ Topic, Title string }
	if json.NewDecoder(r.Body).Decode(&push) == nil && push.Title != "" {
		c.locked(func() { c.pushes = append(c.pushes, "ntfy/"+push.Topic+": "+push.Title) })
	}
	_, _ = w.Write([]byte(`{"id": "a1", "event": "message"}`))
}

// messages returns the recipient and the title of all pushes and mails so far, without the titles' brackets.
func (c *cluster) messages() (all []string) {
	c.locked(func() { all = slices.Clone(c.pushes) })
	for _, m := range c.inbox.All() {
		mail := smtptest.Parse(c.t, m.Data)
		all = append(all, strings.Trim(mail.Get(c.t, "To"), "<>")+": "+mail.Get(c.t, "Subject"))
	}
	for i := range all {
		all[i], _, _ = strings.Cut(all[i], " (")
	}
	return all
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
