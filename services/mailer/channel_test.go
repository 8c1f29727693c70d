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

	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/bus/bustest"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/testkit"
	"github.com/dmonitor/dmonitor/services/mailer/letter"
	"github.com/dmonitor/dmonitor/services/mailer/program"
	"github.com/dmonitor/dmonitor/services/mailer/smtp/smtptest"
	"github.com/dmonitor/dmonitor/services/mailer/told"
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
	h.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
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
	t.Parallel()
	b, in, h := bustest.New(t, 1).Bus(0), (&smtptest.Inbox{}).Serve(t), newHook(t)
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
}

// TestBrokenChannelDelaysNobody: while a webhook fails, mails and other channels go out. It is reported, tried again, and the report ends
// with the first message that is accepted.
func TestBrokenChannelDelaysNobody(t *testing.T) {
	t.Parallel()
	b, in, h, broken := bustest.New(t, 1).Bus(0), (&smtptest.Inbox{}).Serve(t), newHook(t), newHook(t)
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
	found := &list{all: map[string]events.Problem{}}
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
		p, ok := found.get("notify webhook/bad")
		return ok && p.Urgent && strings.HasPrefix(p.Text, "webhook/bad can't be notified: ") && !strings.Contains(p.Text+p.Remedy, "s3cret")
	})
	if _, ok := found.get("notify webhook/good"); ok {
		t.Error("the good one is reported, too")
	}
	mu.Lock()
	works = true
	mu.Unlock()
	broken.wait(t, 1)
	testkit.Eventually(t, "the report is gone", func() bool { _, ok := found.get("notify webhook/bad"); return !ok })
}

// TestHangingServiceDelaysNobody: a service that hangs has a hundred recipients. Mails and other channels go out all the same.
func TestHangingServiceDelaysNobody(t *testing.T) {
	t.Parallel()
	b, in := bustest.New(t, 1).Bus(0), (&smtptest.Inbox{}).Serve(t)
	var hanging atomic.Int32
	release := make(chan struct{})
	service := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { hanging.Add(1); <-release }))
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
}

// list is a list of problems.
type list struct {
	mu  sync.Mutex
	all map[string]events.Problem
}

func (l *list) Report(key string, p events.Problem) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.all[key] = p
}

func (l *list) Resolve(key string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.all, key)
}

func (l *list) get(key string) (events.Problem, bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	p, ok := l.all[key]
	return p, ok
}

// TestOnlyOneNodeCanSend: if only one node has the program of a channel, its mailer sends the notification, whichever mailer takes it out of
// the queue. The others report what they lack before there is an outage.
func TestOnlyOneNodeCanSend(t *testing.T) {
	t.Parallel()
	b, h := bustest.New(t, 1).Bus(0), newHook(t)
	addRecipients(t, b, "pager/ann")
	found := &list{all: map[string]events.Problem{}}
	sent := filepath.Join(t.TempDir(), "sent")
	start(t, b, "without", transportTo(t, "smtp://localhost", "127.0.0.1:1"), io.Discard, func(o *Options) { o.Problems = found })
	testkit.Eventually(t, "the node without the program reports that", func() bool {
		p, ok := found.get("notify pager/ann")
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
}

// flappingOutages are four outages within minutes, the last of which is open.
func flappingOutages(now time.Time) (all []events.Outage) {
	for i := range 4 {
		opened := now.Add(time.Duration(i-4) * time.Minute)
		all = append(all, outageOf(ssh, fmt.Sprint("r", i), events.Opened, opened, opened))
		if i < 3 {
			all = append(all, outageOf(ssh, fmt.Sprint("r", i), events.Closed, opened, opened.Add(time.Second)))
		}
	}
	return all
}

// TestBothAudiencesAreNotified: mail addresses and channels have consumers of their own, and each judges. Whichever is first, everybody is
// notified of the same, also if the second one already knows the first one's remark.
func TestBothAudiencesAreNotified(t *testing.T) {
	now := time.Now()
	opened, closed := outageOf(ssh, "r1", events.Opened, now, now), outageOf(ssh, "r1", events.Closed, now.Add(-time.Minute), now)
	silence := events.Silence{ID: "s1", By: "ann", Pattern: "*", From: now.Add(-time.Minute), Until: now.Add(time.Hour)}
	both := []string{"ops@example.com", "slack/ops"}
	for name, c := range map[string]struct {
		past   []events.Outage
		silent bool
		event  events.Outage
		want   []string
		remark events.RemarkKind
	}{
		"an outage":          {event: opened, want: both},
		"its end":            {event: closed, want: both},
		"a silenced outage":  {silent: true, event: opened, remark: events.Suppressed},
		"one outage of many": {past: flappingOutages(now), event: flappingOutages(now)[6], want: both, remark: events.Flapping},
	} {
		for _, channelsFirst := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s, channels first: %v", name, channelsFirst), func(t *testing.T) {
				t.Parallel()
				b := newBench(t, "127.0.0.1:1", func(o *Options) { o.Flapping = 4 })
				b.bus.catalog = events.Merge([]events.Contribution{{
					Node: "osaka-1", Time: now, Recipients: []events.Recipient{{Address: both[0], Edited: now}, {Address: both[1], Edited: now}},
				}})
				b.minority.catalog.Store(&b.bus.catalog)
				b.ledger.markRead()
				if c.silent {
					b.ledger.silence(silence)
				}
				for _, o := range c.past {
					b.ledger.outage(o)
				}
				order := []func() error{
					func() error { return b.fanOut(t.Context(), bus.Committed{Outage: c.event, Seq: 7}) },
					func() error { return b.fanOutToChannels(t.Context(), bus.Committed{Outage: c.event, Seq: 7}) },
				}
				if channelsFirst {
					slices.Reverse(order)
				}
				for _, f := range order {
					if err := f(); err != nil {
						t.Fatal(err)
					}
				}
				got := slices.Compact(slices.Sorted(slices.Values(b.bus.put)))
				if !slices.Equal(got, c.want) {
					t.Errorf("notified %q, want %q", got, c.want)
				}
				if (len(b.bus.remarks) == 1) != (c.remark != "") || c.remark != "" && b.bus.remarks[0].Kind != c.remark {
					t.Errorf("remarks %+v, want one that is %q", b.bus.remarks, c.remark)
				}
			})
		}
	}
}

// TestRemarkOfOlderMailer: a mailer of the first release reminds only mail addresses. When the others receive its remark they remind the
// channels.
func TestRemarkOfOlderMailer(t *testing.T) {
	t.Parallel()
	b := newBench(t, "127.0.0.1:1")
	now := time.Now()
	o := outageOf(ssh, "r1", events.Opened, now.Add(-4*time.Hour), now.Add(-4*time.Hour))
	b.bus.last, b.bus.failLast = bus.Committed{Outage: o, Seq: 1}, nil
	catalog := events.Merge([]events.Contribution{{
		Node: "osaka-1", Time: now, Recipients: []events.Recipient{{Address: "ops@example.com", Edited: now}, {Address: "slack/ops", Edited: now}},
	}})
	b.minority.catalog.Store(&catalog)
	r := events.Remark{
		V: 1, ID: events.RemarkID(o.Outage, events.Reminded, 1), Outage: o.Outage, Check: ssh, Kind: events.Reminded, Step: 1, Time: now, By: "old-1", Reason: "still down",
	}
	if err := b.followRemark(t.Context(), r); err != nil || !slices.Equal(b.bus.put, []string{"slack/ops"}) {
		t.Errorf("%v: notified %q", err, b.bus.put)
	}
	b.offerRemark(r)
	r.By = "mailer-1"
	b.offerRemark(r)
	r.By, r.Kind = "old-1", events.Suppressed
	b.offerRemark(r)
	if n := len(b.remarks); n != 1 {
		t.Errorf("%d remarks are followed, want the one of another mailer that has notified people", n)
	}
}

// TestReferenceOfFirstMessage: only what a channel has said about the first message is a reference.
func TestReferenceOfFirstMessage(t *testing.T) {
	t.Parallel()
	now := time.Now()
	opened, to := outageOf(ssh, "r1", events.Opened, now.Add(-time.Hour), now.Add(-time.Hour)), "slack/ops"
	closed := noticeFor(outageOf(ssh, "r1", events.Closed, now.Add(-time.Hour), now.Add(-time.Minute)), to)
	first := events.NoticeID(opened.Outage, events.Opened, to)
	flapped := events.RemarkNoticeID(events.RemarkID(opened.Outage, events.Flapping, 1), to)
	sent := func(answer string) bus.Found {
		return bus.Found{Delivered: &events.Delivery{Outcome: events.Sent, Answer: answer}}
	}
	for name, c := range map[string]struct {
		found map[string]bus.Found
		want  string
	}{
		"the opening":               {map[string]bus.Found{first: sent("17")}, "17"},
		"flapping instead":          {map[string]bus.Found{flapped: sent("18")}, "18"},
		"none":                      {nil, ""},
		"sent without a majority":   {map[string]bus.Found{first: sent("notified without a majority by n1 at 12:00")}, ""},
		"it was given up":           {map[string]bus.Found{first: {Delivered: &events.Delivery{Outcome: events.Failed, Answer: "gone"}}}, ""},
		"it hangs in the queue yet": {map[string]bus.Found{first: {Queued: 3}}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := newBench(t, "127.0.0.1:1")
			b.timing.courtesy = 300 * time.Millisecond
			b.bus.found = c.found
			if got := b.references(t.Context(), []letter.Item{{Notice: closed}})[opened.Outage]; got != c.want {
				t.Errorf("reference %q, want %q", got, c.want)
			}
		})
	}
}

// TestReferenceWhileElecting: a message about the end follows the first one although the log has no leader, because its node has just died.
func TestReferenceWhileElecting(t *testing.T) {
	t.Parallel()
	now := time.Now()
	opened, to := outageOf(ssh, "r1", events.Opened, now, now), "slack/ops"
	b := newBench(t, "127.0.0.1:1")
	b.timing.courtesy = 300 * time.Millisecond
	b.bus.silent = true
	b.replies.put(events.NoticeID(opened.Outage, events.Opened, to), "17")
	closed := noticeFor(outageOf(ssh, "r1", events.Closed, now, now), to)
	if got := b.references(t.Context(), []letter.Item{{Notice: closed}})[opened.Outage]; got != "17" || b.bus.unanswered > 0 {
		t.Errorf("reference %q after %d questions", got, b.bus.unanswered)
	}
}

// TestOlderMailersCanReadClaims: a mailer of the first release must know that this one notifies people without a majority, and which mail
// addresses were notified. It can't read a message with any other recipient.
func TestOlderMailersCanReadClaims(t *testing.T) {
	t.Parallel()
	now := time.Now()
	o := outageOf(ssh, "r1", events.Opened, now, now)
	both := []string{"ops@example.com", "slack/ops"}
	b := newBench(t, "127.0.0.1:1")
	order := told.Order{Uncommitted: events.Uncommitted{By: "n1", Since: now, Outage: &o}, Recipients: both, Claim: true}
	if claim := b.minority.toldOf(order, both, now); !slices.Equal(claim.Recipients, both[:1]) {
		t.Errorf("the claim names %q", claim.Recipients)
	}
	order.Claim = false
	all := apart(*b.minority.toldOf(order, both, now))
	if len(all) != 2 || !slices.Equal(all[0].Recipients, both[:1]) || !slices.Equal(all[1].Recipients, both[1:]) {
		t.Errorf("published %+v", all)
	}
	b.minority.note(false, all...)
	for _, r := range b.minority.book.Records() {
		if len(r.Recipients) != 1 {
			t.Errorf("one record has %q", r.Recipients)
		}
	}
	left, err := b.minority.leaveOutNotified(t.Context(), announcement{outage: &o, seq: 1}, both, byChannels)
	if err != nil || len(left) > 0 {
		t.Errorf("%v: %q are notified again", err, left)
	}
	if len(b.bus.deliveries) != 1 || b.bus.deliveries[0].Recipient != "slack/ops" {
		t.Errorf("recorded %+v, want the one for slack/ops", b.bus.deliveries)
	}
}
