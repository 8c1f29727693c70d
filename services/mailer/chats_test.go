package mailer

import (
	"fmt"
	"io"
	"net/http"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/faketime/memnet"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var chatPause = defaultTiming.chats

// chatRoom is a bus with one recipient, and a server that replies as Telegram does.
type chatRoom struct {
	t   *testing.T
	b   *bus.Bus
	url string
	mu  sync.Mutex
	got []string // method and body
}

// newChatRoom passes each request to refuse first, unless that is nil.
func newChatRoom(t *testing.T, recipient string, refuse func(w http.ResponseWriter, body string) bool) *chatRoom {
	t.Helper()
	c := &chatRoom{t: t, b: faketime.Member(t).Bus(0)}
	server := memnet.Server(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		if refuse != nil && refuse(w, string(body)) {
			return
		}
		c.mu.Lock()
		defer c.mu.Unlock()
		c.got = append(c.got, path.Base(r.URL.Path)+" "+string(body))
		fmt.Fprintf(w, `{"ok": true, "result": {"message_id": %d}}`, len(c.got))
	}))
	t.Cleanup(server.Close)
	c.url = server.URL
	addRecipients(t, c.b, recipient)
	return c
}

func (c *chatRoom) start(node string) (m *Mailer, stop func()) {
	ring := bustest.NewRing(c.t)
	m, stop = startMailer(c.t, defaultTiming, c.b, node, transportTo(c.t, "smtp://localhost", testkit.FreeAddr(c.t)), io.Discard, func(o *Options) {
		o.Page = "https://monitor.example.com"
		o.Key = func() *key.Ring { return ring }
		o.Settings = func(r events.Recipient) (events.ChannelSettings, error) {
			s := events.ChannelSettings{URL: c.url}
			if isChat(r.Address) {
				s.Values = map[string]string{"token": "1:secret", "chat": "-100"}
			}
			return s, nil
		}
	})
	testkit.Eventually(c.t, "the mailer runs", m.running.Load)
	return m, stop
}

// open commits the first outages, and waits until the chat has them.
func (c *chatRoom) open(all ...events.Outage) (seq uint64) {
	for _, o := range all {
		seq = commit(c.t, c.b, o, 0)
	}
	testkit.Eventually(c.t, "the chat has the outages", func() bool { return len(deliveries(c.t, c.b)) == len(all) })
	return seq
}

func (c *chatRoom) do(kind events.OrderKind, check events.Check) {
	c.t.Helper()
	order := events.Order{By: "annika", Kind: kind, Check: &check}
	if kind == events.OrderRemind {
		order.For = events.Millis(time.Hour)
	}
	if _, err := c.b.Do(c.t.Context(), order, nil); err != nil {
		c.t.Fatal(err)
	}
}

// with returns the requests that have all these words.
func (c *chatRoom) with(words ...string) []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(c.got), func(request string) bool {
		return slices.ContainsFunc(words, func(w string) bool { return !strings.Contains(request, w) })
	})
}

func (c *chatRoom) await(words ...string) {
	c.t.Helper()
	testkit.Eventually(c.t, fmt.Sprintf("a request has %q", words), func() bool { return len(c.with(words...)) > 0 })
}

// TestChatShowsWhoHasIt: each change shows once, whichever mailers run, and a new mailer repeats nothing.
func TestChatShowsWhoHasIt(t *testing.T) {
	for _, name := range []string{"check", "alert"} {
		t.Run(name, func(t *testing.T) {
			faketime.Test(t, func(t *testing.T) {
				o := map[string]events.Outage{"check": hostDown(1, time.Now()), "alert": alertOf(ssh)}[name]
				c := newChatRoom(t, "telegram/ops", nil)
				_, stop := c.start("first")
				c.open(o)
				c.do(events.OrderRemind, o.Check)
				c.await("editMessageText", "ACKNOWLEDGED", "Since", "annika", "until", "inline_keyboard", "/ack/", "?sent=")
				stop()
				for _, node := range []string{"fra", "nyc", "osa"} {
					c.start(node)
				}
				c.do(events.OrderUnacknowledge, o.Check)
				c.await("editMessageText", "🔴 DOWN", "inline_keyboard")
				c.await("sendMessage", "annika undid", "disable_notification")
				time.Sleep(chatPause)
				if got := c.with("Message"); len(got) != 4 {
					t.Errorf("want the outage, two edits and a line: %q", got)
				}
			})
		})
	}
}

func TestChatGetsOneLineForThirty(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c := newChatRoom(t, "telegram/ops", nil)
		for _, node := range []string{"fra", "nyc", "osa"} {
			c.start(node)
		}
		var all []events.Outage
		for i := range 30 {
			all = append(all, hostDown(i, time.Now()))
		}
		c.open(all...)
		var orders sync.WaitGroup
		for _, o := range all {
			orders.Go(func() { c.do(events.OrderAcknowledge, o.Check) })
		}
		orders.Wait()
		c.await("annika acknowledged 30 outages")
		time.Sleep(chatPause)
		if len(c.with("sendMessage", "annika")) != 1 || len(c.with("editMessageText")) > 3 {
			t.Errorf("got %q", c.with("annika"))
		}
	})
}

// Ann acknowledges a storm one by one, too slowly for one batch.
func TestChatIsNotFloodedOneByOne(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c := newChatRoom(t, "telegram/ops", func(w http.ResponseWriter, body string) bool {
			isEdit := strings.Contains(body, "ACKNOWLEDGED")
			if isEdit {
				w.WriteHeader(http.StatusForbidden)
			}
			return isEdit
		})
		c.start("fra")
		var all []events.Outage
		for i := range 12 {
			all = append(all, hostDown(i, time.Now()))
		}
		c.open(all...)
		for _, o := range all {
			c.do(events.OrderAcknowledge, o.Check)
			time.Sleep(chatPause * 6 / 5)
		}
		c.await("annika acknowledged", " outages: ")
		if lines := c.with("annika"); len(lines) > len(all)*2/3 {
			t.Errorf("got %q", lines)
		}
	})
}

// In a crash loop, the outage has usually ended when somebody acknowledges it. Its message still says UP.
func TestChatShowsWhoHasACrashLoop(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c := newChatRoom(t, "telegram/ops", nil)
		c.start("fra")
		opened := time.Now()
		seq := c.open(outageOf(ssh, "r1", events.Opened, opened, opened))
		commit(t, c.b, outageOf(ssh, "r1", events.Closed, opened, time.Now()), seq)
		c.await("sendMessage", "UP ssh")
		c.do(events.OrderAcknowledge, ssh)
		c.await("sendMessage", "annika acknowledged ssh")
		if got := c.with("ACKNOWLEDGED"); len(got) > 0 {
			t.Errorf("got %q", got)
		}
	})
}

// TestChatEditOvertakesTheEnd: the UP doesn't wait for an edit that hangs, and is the last word all the same.
func TestChatEditOvertakesTheEnd(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		var hangs atomic.Bool
		released := make(chan struct{})
		release := sync.OnceFunc(func() { close(released) })
		defer release()
		c := newChatRoom(t, "telegram/ops", func(_ http.ResponseWriter, body string) bool {
			if strings.Contains(body, "ACKNOWLEDGED") {
				hangs.Store(true)
				<-released
			}
			return false
		})
		c.start("fra")
		opened := time.Now()
		seq := c.open(outageOf(ssh, "r1", events.Opened, opened, opened))
		c.do(events.OrderAcknowledge, ssh)
		testkit.Eventually(t, "the edit hangs", hangs.Load)
		commit(t, c.b, outageOf(ssh, "r1", events.Closed, opened, time.Now()), seq)
		c.await("sendMessage", "UP ssh")
		release()
		testkit.Eventually(t, "the message is corrected", func() bool { return len(c.with("editMessageText")) == 3 })
		if last := c.with("editMessageText")[2]; !strings.Contains(last, "UP ssh") || strings.Contains(last, "inline_keyboard") {
			t.Errorf("the last word: %s", last)
		}
	})
}

// TestChatRefusesCourtesy: a line replaces an edit that fails, and waits for a rate limit. The chat doesn't count as failing.
func TestChatRefusesCourtesy(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		var limited atomic.Bool
		c := newChatRoom(t, "telegram/ops", func(w http.ResponseWriter, body string) bool {
			switch {
			case strings.Contains(body, "ACKNOWLEDGED"):
				w.WriteHeader(http.StatusForbidden)
			case strings.Contains(body, "annika") && !limited.Swap(true):
				w.Header().Set("Retry-After", "1")
				w.WriteHeader(http.StatusTooManyRequests)
			default:
				return false
			}
			return true
		})
		m, _ := c.start("fra")
		c.open(alertOf(ssh))
		c.do(events.OrderAcknowledge, ssh)
		c.await("annika acknowledged Disk is full on www.example.com")
		if found := m.channels.problems(m.now().Add(time.Hour)); len(found) > 0 {
			t.Errorf("problems: %v", found)
		}
	})
}

func TestChatlessClusterPaysNothing(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c := newChatRoom(t, "webhook/tickets", nil)
		c.start("fra")
		c.open(alertOf(ssh))
		c.do(events.OrderAcknowledge, ssh)
		time.Sleep(2 * chatPause)
		if _, seq, err := store.Shown(c.b).Get(t.Context()); err != nil || seq != 0 || len(c.with()) != 1 {
			t.Errorf("%v: record %d, requests %q", err, seq, c.with())
		}
	})
}

func TestChatEditKeepsTheTimeOfItsLink(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c := newChatRoom(t, "telegram/ops", nil)
		c.start("fra")
		from := time.Now().UnixMilli()
		c.open(alertOf(ssh))
		until := time.Now().UnixMilli()
		c.do(events.OrderAcknowledge, ssh)
		c.await("editMessageText")
		_, proof, _ := strings.Cut(c.with("editMessageText")[0], "?sent=")
		digits, _, _ := strings.Cut(proof, ".")
		if made, err := strconv.ParseInt(digits, 36, 64); err != nil || made < from || made > until {
			t.Errorf("got %d (%v), want %d to %d", made, err, from, until)
		}
	})
}

// A removal acknowledges the outage, at a time from the arbiter's clock. That may be ahead.
func TestChatShowsNobodyForARemovedOutage(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c := newChatRoom(t, "telegram/ops", nil)
		c.start("fra")
		opened := time.Now()
		seq := c.open(outageOf(ssh, "r1", events.Opened, opened, opened))
		end := outageOf(ssh, "r1", events.Removed, opened, opened.Add(time.Hour))
		end.Votes = nil
		end.Round = ""
		end.Reason = "it was removed"
		commit(t, c.b, end, seq)
		time.Sleep(time.Minute)
		commit(t, c.b, hostDown(1, time.Now()), 0) // It shows that the mailer still updates the chat.
		c.await("h001.example.com")
		c.do(events.OrderAcknowledge, hostDown(1, time.Now()).Check)
		c.await("annika")
		if got := c.with("dmonitor acknowledged"); len(got) > 0 {
			t.Errorf("got %q", got)
		}
	})
}
