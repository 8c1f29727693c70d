package mailer

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/faketime/memnet"
	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/rules/problem/problemtest"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
	"github.com/dmonitor/dmonitor/services/mailer/program"
)

// hook is a server for webhooks. It numbers the messages, from 1, and gives each number as its reference.
type hook struct {
	*httptest.Server
	mu     sync.Mutex
	got    []events.Notification
	refuse func(w http.ResponseWriter) bool // nil: it accepts everything
}

func newHook(t *testing.T) *hook {
	t.Helper()
	h := &hook{}
	h.Server = memnet.Server(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var n events.Notification
		if err := json.NewDecoder(r.Body).Decode(&n); err != nil {
			t.Error(err)
		}
		h.mu.Lock()
		defer h.mu.Unlock()
		if h.refuse != nil && h.refuse(w) {
			return
		}
		h.got = append(h.got, n)
		fmt.Fprintf(w, `{"reference": "#%d"}`, len(h.got))
	}))
	t.Cleanup(h.Close)
	return h
}

func (h *hook) all() []events.Notification {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Clone(h.got)
}

// wait returns the messages as "state previous", when there are so many.
func (h *hook) wait(t *testing.T, n int) (said []string) {
	t.Helper()
	testkit.Eventually(t, fmt.Sprintf("%d messages", n), func() bool { return len(h.all()) >= n })
	for _, m := range h.all() {
		said = append(said, strings.TrimSpace(m.State+" "+m.Previous))
	}
	return said
}

// to makes a mailer send all webhooks to a server, and gives it a folder with a program for each script, by channel.
func (h *hook) to(t *testing.T, programs map[string]string) func(*Options) {
	t.Helper()
	dir := t.TempDir()
	for channel, script := range programs {
		if err := os.WriteFile(filepath.Join(dir, program.Prefix+channel), []byte(script), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	return func(o *Options) {
		o.Programs = program.Options{Dirs: []string{dir}}
		o.Settings = func(r events.Recipient) (events.ChannelSettings, error) {
			if strings.HasPrefix(r.Address, "webhook/") {
				return events.ChannelSettings{URL: h.URL}, nil
			}
			return events.ChannelSettings{URL: dir}, nil
		}
	}
}

// TestEventReachesChannels: an outage is one message to each recipient, by mail, webhook and program, and its end refers to the first one.
func TestEventReachesChannels(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, in, h := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t), newHook(t)
		addRecipients(t, b, "ops@example.com", "webhook/tickets", "pager/ann")
		sent := filepath.Join(t.TempDir(), "sent")
		start(t, b, "mailer-1", transportTo(t, "smtp://localhost", in.Addr), io.Discard, h.to(t, map[string]string{
			"pager": "#!/bin/sh\necho \"$DMONITOR_RECIPIENT $DMONITOR_STATE $DMONITOR_TEST $DMONITOR_HOST\" >>" + sent + "\necho page-7\n",
		}))
		opened := time.Now()
		seq := commit(t, b, outageOf(ssh, "r1", events.Opened, opened, opened), 0)
		h.wait(t, 1)
		in.Wait(t, 1)
		testkit.Eventually(t, "the program has ended, too", func() bool { return len(deliveries(t, b)) == 3 })
		commit(t, b, outageOf(ssh, "r1", events.Closed, opened, opened.Add(250*time.Second)), seq)
		if got, want := h.wait(t, 2), []string{"DOWN", "UP #1"}; !slices.Equal(got, want) {
			t.Errorf("the webhook got %q, want %q", got, want)
		}
		in.Wait(t, 2)
		testkit.Eventually(t, "six deliveries are on record, and the queue is empty", func() bool { return len(deliveries(t, b)) == 6 && pending(t, b) == 0 })
		text, err := os.ReadFile(sent)
		if want := "pager/ann DOWN ssh www.example.com\npager/ann UP ssh www.example.com\n"; err != nil || string(text) != want {
			t.Errorf("%v: the program sent\n%swant\n%s", err, text, want)
		}
		for _, d := range deliveries(t, b) {
			if want := map[string]string{"webhook/tickets": "#", "pager/ann": "page-7"}[d.Recipient]; d.Outcome != events.Sent || !strings.HasPrefix(d.Answer, want) {
				t.Errorf("recorded %+v", d)
			}
		}
		if n, m := len(h.all()), len(in.All()); n != 2 || m != 2 {
			t.Errorf("%d messages and %d mails, want 2 each", n, m)
		}
	})
}

// TestBrokenChannelDelaysNobody: while a webhook fails, mails and other channels go out. It is reported, tried again, and the report ends
// with the first message that is accepted.
func TestBrokenChannelDelaysNobody(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, in, h, broken := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t), newHook(t), newHook(t)
		var mu sync.Mutex
		works := false
		broken.refuse = func(w http.ResponseWriter) bool {
			mu.Lock()
			defer mu.Unlock()
			if !works {
				http.Error(w, "no such token", http.StatusForbidden)
			}
			return !works
		}
		addRecipients(t, b, "ops@example.com", "webhook/good", "webhook/bad")
		found := &problemtest.List{}
		start(t, b, "mailer-1", transportTo(t, "smtp://localhost", in.Addr), io.Discard, func(o *Options) {
			o.Problems = found
			o.Settings = func(r events.Recipient) (events.ChannelSettings, error) {
				if r.Address == "webhook/bad" {
					return events.ChannelSettings{URL: broken.URL + "/s3cret"}, nil
				}
				return events.ChannelSettings{URL: h.URL}, nil
			}
		})
		now := time.Now()
		commit(t, b, outageOf(ssh, "r1", events.Opened, now, now), 0)
		h.wait(t, 1)
		in.Wait(t, 1)
		testkit.Eventually(t, "the broken one is reported", func() bool {
			p, ok := found.Get("notify webhook/bad")
			return ok && p.Urgent && strings.HasPrefix(p.Text, "webhook/bad can't be notified: ") && !strings.Contains(p.Text+p.Remedy, "s3cret")
		})
		if _, ok := found.Get("notify webhook/good"); ok {
			t.Error("the good one is reported, too")
		}
		mu.Lock()
		works = true
		mu.Unlock()
		broken.wait(t, 1)
		testkit.Eventually(t, "the report is gone", func() bool { _, ok := found.Get("notify webhook/bad"); return !ok })
	})
}

// TestHangingServiceDelaysNobody: a service that hangs has a hundred recipients. Mails and other channels go out all the same.
func TestHangingServiceDelaysNobody(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, in := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t)
		var hanging atomic.Int32
		release := make(chan struct{})
		service := memnet.Server(t, http.HandlerFunc(func(http.ResponseWriter, *http.Request) { hanging.Add(1); <-release }))
		t.Cleanup(service.Close)
		defer close(release)
		c := events.Contribution{Node: "osaka-1", Time: time.Now(), Recipients: []events.Recipient{
			{Address: "ops@example.com", Hosts: []string{"other.*"}, Edited: time.Now()},
			{Address: "pager/ann", Hosts: []string{"other.*"}, Edited: time.Now()},
		}}
		for i := range 100 {
			c.Recipients = append(c.Recipients, events.Recipient{Address: fmt.Sprintf("webhook/%d", i), Hosts: []string{"www.*"}, Edited: time.Now()})
		}
		if err := b.PutContribution(t.Context(), c); err != nil {
			t.Fatal(err)
		}
		sent := filepath.Join(t.TempDir(), "sent")
		programs := newHook(t).to(t, map[string]string{"pager": "#!/bin/sh\n>" + sent + "\n"})
		start(t, b, "mailer-1", transportTo(t, "smtp://localhost", in.Addr), io.Discard, programs, func(o *Options) {
			o.Settings = func(events.Recipient) (events.ChannelSettings, error) {
				return events.ChannelSettings{URL: service.URL}, nil
			}
		})
		now := time.Now()
		commit(t, b, outageOf(ssh, "r1", events.Opened, now, now), 0)
		testkit.Eventually(t, "all wait, and the service hangs", func() bool { return pending(t, b) == 100 && hanging.Load() >= 8 })
		before := hanging.Load() // More begin every second, so a slow machine has more by now.
		commit(t, b, outageOf(events.Check{Host: "other.example.com", Test: "ssh"}, "r2", events.Opened, now, now), 0)
		in.Wait(t, 1)
		testkit.Eventually(t, "the program has run", func() bool { _, err := os.Stat(sent); return err == nil })
		if n := hanging.Load() - before; n > 50 {
			t.Errorf("the others waited until %d more messages were under way", n)
		}
	})
}

// TestOnlyOneNodeCanSend: if only one node has the program of a channel, its mailer sends the notification, whichever mailer takes it out of
// the queue. The others report what they lack before there is an outage.
func TestOnlyOneNodeCanSend(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, h := faketime.Member(t).Bus(0), newHook(t)
		addRecipients(t, b, "pager/ann")
		found := &problemtest.List{}
		sent := filepath.Join(t.TempDir(), "sent")
		start(t, b, "without", transportTo(t, "smtp://localhost", "127.0.0.1:1"), io.Discard, func(o *Options) { o.Problems = found })
		testkit.Eventually(t, "the node without the program reports that", func() bool {
			p, ok := found.Get("notify pager/ann")
			return ok && !p.Urgent && strings.Contains(p.Text, `This node can't notify pager/ann: there is no channel "pager"`)
		})
		now := time.Now()
		commit(t, b, outageOf(ssh, "r1", events.Opened, now, now), 0)
		start(t, b, "with", transportTo(t, "smtp://localhost", "127.0.0.1:1"), io.Discard, h.to(t, map[string]string{"pager": "#!/bin/sh\necho x >>" + sent + "\n"}))
		testkit.Eventually(t, "it is on record", func() bool {
			all := deliveries(t, b)
			return len(all) == 1 && all[0].By == "with" && all[0].Outcome == events.Sent && pending(t, b) == 0
		})
		if text, err := os.ReadFile(sent); err != nil || string(text) != "x\n" {
			t.Errorf("%v: sent %q", err, text)
		}
	})
}

// TestNobodyCanSend: that a node lacks the program of a channel is urgent only once a notification has failed because of that: until then,
// another node may have it.
func TestNobodyCanSend(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		m, _ := idle(t, faketime.Member(t).Bus(0), "127.0.0.1:1")
		catalog := catalogOf(events.Recipient{Address: "pager/ann"})
		m.catalog.Store(&catalog)
		urgent := func() bool {
			p, found := m.channels.problems(time.Now())["notify pager/ann"]
			if !found {
				t.Error("not reported")
			}
			return p.Urgent
		}
		if urgent() {
			t.Error("urgent before there is anything to send")
		}
		m.send(t.Context(), 1, outbox.Send{Items: []letter.Item{{Notice: freshNotice("pager/ann")}}}, nil)
		if !urgent() {
			t.Error("not urgent although somebody wasn't notified")
		}
		m.channels.delivered("pager/ann", time.Now().Add(-time.Hour))
		if !urgent() {
			t.Error("not urgent after the news of an earlier delivery")
		}
		m.channels.delivered("pager/ann", time.Now())
		if urgent() {
			t.Error("urgent although another node has sent it")
		}
	})
}

// TestSpelledTwice: a recipient that a check spells in another way than its file is one problem.
func TestSpelledTwice(t *testing.T) {
	t.Parallel()
	m, _ := idle(t, nil, "127.0.0.1:1")
	catalog := catalogOf(events.Recipient{Address: "pager/Ann"})
	catalog.Checks = map[events.Check]events.Definition{ssh: {Recipients: []string{"pager/ann"}}}
	m.catalog.Store(&catalog)
	if all := m.channels.problems(time.Now()); len(all) != 1 {
		t.Errorf("%d problems: %+v", len(all), all)
	}
}
