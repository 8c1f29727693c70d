// Package telling measures how long it takes until people are notified: three real nodes on loopback, a host that really stops
// answering, a mail server and a webhook.
//
// One iteration is one outage, opened and closed. Run with -benchtime 100x for a hundred of them. To compare with the last release, build
// 8dd1abea and add -beside with its path, and -clusters 8: two clusters of one program differ, because their leaders do. The clusters run
// one after the other, and the programs take turns. TestBuildFormats in tests/upgrade builds that release into .cache/releases.
package telling

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"text/tabwriter"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// interval is how often each node looks.
const interval = 2 * time.Second

// Goals, from the design: the 99th percentile from the last needed FAIL to the mail server's 250, and from the host's
// going down to the same, as a share of the interval.
const (
	goalAgreed = 50 * time.Millisecond
	goalDown   = 0.6
)

func TestMain(m *testing.M) { rig.Main(m) }

var (
	beside   = flag.String("beside", "", "other builds of dmonitor, separated by commas")
	clusters = flag.Int("clusters", 1, "how many new clusters each program gets")
)

func BenchmarkTelling(b *testing.B) {
	names := append([]string{"this tree"}, strings.FieldsFunc(*beside, func(r rune) bool { return r == ',' })...)
	var programs []string
	for _, path := range append([]string{rig.Binary(b)}, names[1:]...) {
		programs = append(programs, rig.CopyOf(b, path))
	}
	all := make([][]outage, len(programs))
	for range *clusters {
		for _, i := range rand.Perm(len(programs)) {
			b.Run(filepath.Base(names[i]), func(b *testing.B) {
				c := newCluster(b, programs[i])
				for b.Loop() {
					c.play(b)
				}
				reportMetrics(b, c.all)
				all[i] = append(all[i], c.all...)
			})
		}
	}
	if b.Failed() {
		return
	}
	for i, name := range names {
		report(name, all[i])
	}
	for i, name := range names[1:] {
		ratio := func(took func(outage) time.Duration) float64 { return median(all[0], took) / median(all[i+1], took) }
		fmt.Printf("in the median, a mail takes %.2f times as long as with %s, and a webhook %.2f times\n", ratio(outage.agreed), name, ratio(outage.hooked))
	}
}

// cluster is three nodes of one program, with their host and their recipients' servers.
type cluster struct {
	*rig.Stage
	post                      *rig.Post
	hooks                     *hooks
	results, outages, notices *rig.TextClient
	all                       []outage
}

func newCluster(b *testing.B, program string) *cluster {
	c := &cluster{Stage: rig.SetStage(b, 3, interval), post: rig.NewPost(b, 1), hooks: newHooks(b)}
	for _, n := range c.Nodes {
		n.Use(program)
		n.Set("DMONITOR_SMTP_URL", c.post.URL(0))
		n.Start()
	}
	rig.WaitClients(b, c.Nodes)
	subscribe := func(subject string) *rig.TextClient { return rig.Subscribe(b, c.Nodes[0].Addr+":4222", subject) }
	c.results, c.outages, c.notices = subscribe(events.AllResults), subscribe(events.AllOutages), subscribe(events.AllNotices)
	c.WaitResults(b, c.results, 3)
	return c
}

// play measures one outage.
func (c *cluster) play(b *testing.B) {
	to := newRecipients(b, c.Nodes[0], len(c.all), c.hooks.URL)
	// The host goes down at a random moment of the interval, independent of the last outage.
	time.Sleep(rand.N(interval))
	o := outage{down: time.Now()}
	c.Host.Down()
	mail := nextMail(b, c.post, to, "DOWN")
	o.fail, o.committed = lastNeeded(b, c.outages, c.results)
	o.queued, o.begun, o.taken, o.called = firstNotice(b, c.notices, to), mail.Began, mail.Taken, c.hooks.await(b, to, "DOWN")
	c.all = append(c.all, o)
	c.Up(b)
	nextMail(b, c.post, to, "UP")
	c.hooks.await(b, to, "UP")
}

func median(all []outage, took func(outage) time.Duration) float64 {
	return float64(rig.Percentile(durations(all, took), 50))
}

func durations(all []outage, took func(outage) time.Duration) (ds []time.Duration) {
	for _, o := range all {
		ds = append(ds, took(o))
	}
	return ds
}

// outage has the moments of one outage, in their order. All clocks are this machine's.
type outage struct {
	down      time.Time // the host stops answering
	fail      time.Time // the plugin ends whose FAIL completes the agreement
	committed time.Time // a plain subscriber receives the committed event
	queued    time.Time // a mailer puts the notification into the queue
	begun     time.Time // the mail server receives MAIL FROM
	taken     time.Time // the mail server sends its 250
	called    time.Time // the webhook receives its request
}

// steps are the parts of the way from the FAIL to the 250.
var steps = []struct {
	name string
	took func(outage) time.Duration
}{
	{"FAIL → committed", func(o outage) time.Duration { return o.committed.Sub(o.fail) }},
	{"→ notification on its way to the queue", func(o outage) time.Duration { return o.queued.Sub(o.committed) }},
	{"→ MAIL FROM", func(o outage) time.Duration { return o.begun.Sub(o.queued) }},
	{"→ 250", func(o outage) time.Duration { return o.taken.Sub(o.begun) }},
}

func (o outage) agreed() time.Duration    { return o.taken.Sub(o.fail) }
func (o outage) hooked() time.Duration    { return o.called.Sub(o.fail) }
func (o outage) sinceDown() time.Duration { return o.taken.Sub(o.down) }

// hooks is a service that receives webhooks, and remembers when.
type hooks struct {
	*httptest.Server
	mu sync.Mutex
	at map[string]time.Time // by path and state
}

func newHooks(b *testing.B) *hooks {
	h := &hooks{at: map[string]time.Time{}}
	h.Server = httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		now := time.Now()
		var n events.Notification
		if err := json.NewDecoder(r.Body).Decode(&n); err != nil {
			b.Errorf("webhook: %v", err)
		}
		h.mu.Lock()
		defer h.mu.Unlock()
		h.at[r.URL.Path+" "+n.State] = now
	}))
	b.Cleanup(h.Close)
	return h
}

// await waits for the request about a state, and returns when it arrived.
func (h *hooks) await(b *testing.B, to, state string) (at time.Time) {
	b.Helper()
	rig.Until(b, state+" webhook for "+to, func() bool {
		h.mu.Lock()
		defer h.mu.Unlock()
		at = h.at["/"+to+" "+state]
		return !at.IsZero()
	})
	return at
}

// newRecipients adds a mail address and a webhook that have had no notification yet. Notifications to people who had one a moment
// ago would wait to be combined.
func newRecipients(b *testing.B, n *rig.Node, i int, hook string) string {
	b.Helper()
	published := func() int { return strings.Count(n.Log(), "published this node's configuration") }
	name := func(i int) string { return fmt.Sprintf("ops-%d@example.com", i) }
	files := func(i int) []string {
		return []string{filepath.Join(n.Etc(), "alert.d", name(i)), filepath.Join(n.Etc(), "alert.d", "webhook", strings.TrimSuffix(name(i), "@example.com"))}
	}
	for k, file := range files(i) {
		before := published()
		rig.Write(b, file, "operator: false\nhosts: ['*']\n"+[]string{"", "url: " + hook + "/" + name(i) + "\n"}[k])
		if err := os.Chmod(file, 0o640); err != nil { // The webhook's address is secret.
			b.Fatal(err)
		}
		rig.Until(b, "the recipient is known", func() bool { return published() > before })
		if i > 0 {
			before = published()
			if err := os.Remove(files(i - 1)[k]); err != nil {
				b.Fatal(err)
			}
			rig.Until(b, "the one before is forgotten", func() bool { return published() > before })
		}
	}
	return name(i)
}

// nextMail waits for a mail to a recipient.
func nextMail(b *testing.B, post *rig.Post, to, subject string) (mail rig.Letter) {
	b.Helper()
	rig.Until(b, subject+" mail to "+to, func() bool {
		for _, m := range post.Letters() {
			if slices.Contains(m.To, to) && strings.HasPrefix(m.Subject, subject+" ") {
				mail = m
				return true
			}
		}
		return false
	})
	return mail
}

// firstNotice returns when the first notification to a recipient was published.
func firstNotice(b *testing.B, notices *rig.TextClient, to string) (at time.Time) {
	b.Helper()
	rig.Until(b, "the notification to "+to, func() bool {
		for _, e := range notices.Events() {
			if n, err := events.Decode[events.Notice](e.Subject, e.Data); err == nil && n.Recipient == to {
				at = e.At
				return true
			}
		}
		return false
	})
	return at
}

// lastNeeded is the moment at which the plugin of the node that completed the agreement had answered, and the one at which a
// plain subscriber heard of the outage, which is when it was committed. All clocks are this machine's.
func lastNeeded(b *testing.B, outages, results *rig.TextClient) (fail, committed time.Time) {
	b.Helper()
	var last events.Outage
	rig.Until(b, "the opened event", func() bool {
		seen := outages.Events()
		if len(seen) == 0 {
			return false
		}
		o, err := events.Decode[events.Outage](seen[len(seen)-1].Subject, seen[len(seen)-1].Data)
		last, committed = o, seen[len(seen)-1].At
		return err == nil && o.Event == events.Opened
	})
	var ends []time.Time
	for _, v := range last.Votes {
		if v.Vote == events.Down {
			ends = append(ends, finished(b, results, v.Result))
		}
	}
	slices.SortFunc(ends, time.Time.Compare)
	return ends[last.Agree-1], committed
}

func finished(b *testing.B, results *rig.TextClient, id string) (end time.Time) {
	b.Helper()
	rig.Until(b, "result "+id, func() bool {
		for _, e := range slices.Backward(results.Events()) {
			if r, err := events.Decode[events.Result](e.Subject, e.Data); err == nil && r.ID == id {
				end = r.Started.Add(r.Elapsed.Duration())
				return true
			}
		}
		return false
	})
	return end
}

// share returns a time as a share of the interval.
func share(d time.Duration) float64 { return float64(d) / float64(interval) }

func reportMetrics(b *testing.B, all []outage) {
	b.ReportMetric(median(all, outage.agreed)/float64(time.Millisecond), "agreed-p50-ms")
	b.ReportMetric(float64(rig.Percentile(durations(all, outage.agreed), 99).Microseconds())/1000, "agreed-p99-ms")
	b.ReportMetric(share(rig.Percentile(durations(all, outage.sinceDown), 99)), "down-p99-intervals")
	b.ReportMetric(median(all, outage.hooked)/median(all, outage.agreed), "webhook/mail")
}

func report(program string, all []outage) {
	times := func(took func(outage) time.Duration) []time.Duration { return durations(all, took) }
	agreed, down, called := times(outage.agreed), times(outage.sinceDown), times(outage.hooked)
	slowest := slices.MaxFunc(all, func(a, b outage) int { return cmp.Compare(a.agreed(), b.agreed()) })
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintf(w, "\n%s: three nodes, interval %v, %d outages\tp50\tp99\tmax\tthe slowest\tgoal\n", program, interval, len(all))
	row := func(what string, ds []time.Duration, write func(time.Duration) string, slow time.Duration, goal string) {
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\t%s\n",
			what, write(rig.Percentile(ds, 50)), write(rig.Percentile(ds, 99)), write(slices.Max(ds)), write(slow), goal)
	}
	ms := func(d time.Duration) string { return fmt.Sprintf("%.1f ms", float64(d.Microseconds())/1000) }
	row("second FAIL → mail server's 250", agreed, ms, slowest.agreed(),
		fmt.Sprintf("p99 ≤ %v: %s", goalAgreed, rig.Reached(rig.Percentile(agreed, 99) <= goalAgreed)))
	for _, s := range steps {
		row("  "+s.name, times(s.took), ms, s.took(slowest), "")
	}
	row("second FAIL → webhook", called, ms, slowest.hooked(), "as for mail")
	row("host down → mail server's 250", down, func(d time.Duration) string { return fmt.Sprintf("%.2f intervals", share(d)) },
		slowest.sinceDown(), fmt.Sprintf("p99 ≤ %.1f: %s", goalDown, rig.Reached(share(rig.Percentile(down, 99)) <= goalDown)))
	w.Flush()
}
