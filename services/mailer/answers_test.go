package mailer

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/faketime/memnet"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/problem/problemtest"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/channels"
)

// ntfyServer accepts any message, and streams those to the topic "answers" to whoever reads it.
type ntfyServer struct {
	*httptest.Server
	mu      sync.Mutex
	buttons []string // the bodies that the buttons of each message send
	answers []string
	readers int
	streams int // all that were ever opened
	broken  bool
}

func newNtfyServer(t *testing.T) *ntfyServer {
	s := &ntfyServer{}
	mux := http.NewServeMux()
	mux.HandleFunc("POST /{$}", func(w http.ResponseWriter, r *http.Request) {
		var in struct{ Actions []struct{ URL, Body string } }
		if err := json.NewDecoder(r.Body).Decode(&in); err != nil {
			t.Error(err)
		}
		s.mu.Lock()
		defer s.mu.Unlock()
		for _, a := range in.Actions {
			s.buttons = append(s.buttons, a.Body)
		}
		io.WriteString(w, `{"id":"x"}`)
	})
	mux.HandleFunc("GET /answers/json", func(w http.ResponseWriter, r *http.Request) {
		s.mu.Lock()
		s.readers++
		s.streams++
		broken := s.broken
		s.mu.Unlock()
		defer func() { s.mu.Lock(); defer s.mu.Unlock(); s.readers-- }()
		if broken {
			http.Error(w, `{"code":40301,"http":403,"error":"forbidden"}`, http.StatusForbidden)
			return
		}
		io.WriteString(w, `{"id":"o","event":"open"}`+"\n")
		for sent := 0; r.Context().Err() == nil; time.Sleep(5 * time.Millisecond) {
			s.mu.Lock()
			for ; sent < len(s.answers); sent++ {
				fmt.Fprintf(w, `{"id":"m%d","event":"message","time":%d,"message":%q}`+"\n", sent, time.Now().Unix()+1, s.answers[sent])
			}
			s.mu.Unlock()
			w.(http.Flusher).Flush()
		}
	})
	s.Server = memnet.Server(t, mux)
	t.Cleanup(s.Close)
	return s
}

// with calls f while nothing changes.
func (s *ntfyServer) with(f func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f()
}

// wantStreams checks that so many streams were opened, and that one stays. A server may see a new one before the end of the last.
func (s *ntfyServer) wantStreams(t *testing.T, opened int) {
	t.Helper()
	var streams, readers int
	testkit.Eventually(t, "one mailer reads the answers", func() bool {
		s.with(func() { streams, readers = s.streams, s.readers })
		return readers == 1
	})
	if streams != opened {
		t.Errorf("%d streams of answers were opened, want %d", streams, opened)
	}
}

// read makes a mailer read the answers of ntfy/oncall.
func (s *ntfyServer) read(ring *key.Ring, found *problemtest.List) func(*Options) {
	return func(o *Options) {
		o.Key, o.Problems = func() *key.Ring { return ring }, found
		o.Settings = func(r events.Recipient) (events.ChannelSettings, error) {
			if r.Address != "ntfy/oncall" {
				return events.ChannelSettings{URL: s.URL + "/others"}, nil
			}
			return events.ChannelSettings{URL: s.URL + "/oncall", Values: map[string]string{"answers": "answers"}}, nil
		}
	}
}

func acknowledgedBy(t *testing.T, b *bus.Bus, o events.Outage) string {
	t.Helper()
	is := answered(t, func() (bus.Answered, error) { return b.FindOutage(t.Context(), o.Outage) })
	if is.By == nil {
		return ""
	}
	return is.By.By
}

// TestButtonAcknowledges: the button of a message acknowledges the outage in the name of its recipient, although no port is open. What was
// made for somebody else has no effect. One mailer reads, and another one takes over.
func TestButtonAcknowledges(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, s, ring := faketime.Member(t).Bus(0), newNtfyServer(t), bustest.NewRing(t)
		addRecipients(t, b, "ntfy/oncall", "ntfy/others")
		found := &problemtest.List{}
		stop := map[string]func(){}
		for _, name := range []string{"mailer-1", "mailer-2"} {
			stop[name] = start(t, b, name, transportTo(t, "smtp://localhost", "127.0.0.1:1"), io.Discard, s.read(ring, found))
		}
		now := time.Now()
		outages := []events.Outage{outageOf(ssh, "r1", events.Opened, now, now), outageOf(events.Check{Host: "db.example.com", Test: "ssh"}, "r2", events.Opened, now, now)}
		for i, o := range outages {
			commit(t, b, o, 0)
			var button string
			testkit.Eventually(t, "the message has a button", func() bool {
				s.with(func() {
					for _, text := range s.buttons {
						if strings.HasPrefix(text, o.Outage) {
							button = text
						}
					}
				})
				return button != ""
			})
			foreign := ring.AnswerToken(key.Answer{Recipient: "ntfy/others", Outage: o.Outage, Expires: now.Add(time.Hour)})
			s.with(func() { s.answers = append(s.answers, "nonsense", foreign, button) })
			testkit.Eventually(t, "it is acknowledged", func() bool { return acknowledgedBy(t, b, o) != "" })
			if by := acknowledgedBy(t, b, o); by != "ntfy/oncall" {
				t.Errorf("acknowledged by %s", by)
			}
			if i == 0 {
				holder, err := b.LeaseHolder(t.Context(), events.LeaseAnswers)
				if err != nil || stop[holder] == nil {
					t.Fatalf("%q reads the answers: %v", holder, err)
				}
				s.wantStreams(t, 1)
				stop[holder]()
			}
		}
		s.wantStreams(t, 2)
	})
}

// TestUnreadableAnswers: if the buttons of a recipient have no effect, the node reports that.
func TestUnreadableAnswers(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, s := faketime.Member(t).Bus(0), newNtfyServer(t)
		s.broken = true
		addRecipients(t, b, "ntfy/oncall")
		found, keyless := &problemtest.List{}, &problemtest.List{}
		start(t, b, "mailer-1", transportTo(t, "smtp://localhost", "127.0.0.1:1"), io.Discard, s.read(bustest.NewRing(t), found))
		start(t, b, "mailer-2", transportTo(t, "smtp://localhost", "127.0.0.1:1"), io.Discard, s.read(nil, keyless))
		testkit.Eventually(t, "the failure is reported", func() bool {
			p, ok := found.Get("answers ntfy/oncall")
			return ok && strings.Contains(p.Text, "have no effect, because the answers can't be read: HTTP 403") && strings.Contains(p.Remedy, "alert.d/ntfy/oncall")
		})
		s.with(func() { s.broken = false })
		testrun.Await(t, refusedPause*defaultTiming.answers, "the report is gone", func() bool { _, ok := found.Get("answers ntfy/oncall"); return !ok })
		testkit.Eventually(t, "the other one lacks a key", func() bool {
			p, ok := keyless.Get("notify ntfy/oncall")
			return ok && strings.Contains(p.Text, "there is no cluster key")
		})
	})
}

// TestOneButtonForAll: the button of a message about 200 outages fits Telegram, and acknowledges exactly these.
func TestOneButtonForAll(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, ring := faketime.Member(t).Bus(0), bustest.NewRing(t)
		m, _ := idle(t, b, "127.0.0.1:1", func(o *Options) { o.Key = func() *key.Ring { return ring } })
		var notices []events.Notice
		now := time.Now()
		for i := range 201 {
			o := outageOf(events.Check{Host: fmt.Sprintf("h%d.example.com", i/3), Test: fmt.Sprint("t", i%3)}, "r1", events.Opened, now, now)
			commit(t, b, o, 0)
			notices = append(notices, events.Notice{Recipient: "telegram/ops", Outage: o})
		}
		token := m.answerToken(notices[:200]...)
		reply := answered(t, func() (string, error) {
			return newAnswers(m).handle(t.Context(), []string{"telegram/ops"}, channels.Answer{Token: token, Time: time.Now()})
		})
		if len(token) > key.MaxAnswer || !strings.HasPrefix(reply, "Acknowledged 200 outages") {
			t.Fatalf("%q: got %q", token, reply)
		}
		for i, want := range map[int]string{0: "telegram/ops", 199: "telegram/ops", 200: ""} {
			if by := acknowledgedBy(t, b, notices[i].Outage); by != want {
				t.Errorf("outage %d is acknowledged by %q", i, by)
			}
		}
	})
}

// TestRefusedReadersWait: ntfy locks out an address after some failed logins, also for notifications. So recipients with the same login
// share a stream, and those that are refused take turns, seldom.
func TestRefusedReadersWait(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		var mu sync.Mutex
		var failed []time.Time
		streams := map[string]bool{}
		server := memnet.Server(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			mu.Lock()
			status := http.StatusOK
			switch {
			case strings.HasSuffix(r.URL.Path, "/account"):
			case !strings.HasPrefix(r.Header.Get("Authorization"), "Bearer good"):
				status, failed = http.StatusUnauthorized, append(failed, time.Now())
			case strings.Contains(r.URL.Path, "g-answers"):
				status = http.StatusForbidden
			default:
				streams[r.URL.Path] = true
			}
			mu.Unlock()
			w.WriteHeader(status)
			if status == http.StatusOK && strings.HasSuffix(r.URL.Path, "/json") {
				io.WriteString(w, `{"id":"o","event":"open"}`+"\n")
				w.(http.Flusher).Flush()
				<-r.Context().Done()
			}
		}))
		t.Cleanup(server.Close)
		tokens := map[string]string{"a": "dead1", "b": "dead1", "c": "dead2", "d": "good1", "e": "good1", "f": "good2", "g": "good2"}
		b, ring := faketime.Member(t).Bus(0), bustest.NewRing(t)
		addRecipients(t, b, "ntfy/a", "ntfy/b", "ntfy/c", "ntfy/d", "ntfy/e", "ntfy/f", "ntfy/g")
		found := &problemtest.List{}
		start(t, b, "mailer-1", transportTo(t, "smtp://localhost", "127.0.0.1:1"), io.Discard, func(o *Options) {
			o.Key, o.Problems = func() *key.Ring { return ring }, found
			o.Settings = func(r events.Recipient) (events.ChannelSettings, error) {
				name := strings.TrimPrefix(r.Address, "ntfy/")
				return events.ChannelSettings{URL: server.URL + "/" + name, Values: map[string]string{"token": tokens[name], "answers": name + "-answers"}}, nil
			}
		})
		testrun.Await(t, 2*refusedPause*defaultTiming.answers, "a refused reader tries again, and the others read", func() bool {
			mu.Lock()
			defer mu.Unlock()
			return len(failed) > 2 && len(streams) >= 2
		})
		mu.Lock()
		defer mu.Unlock()
		if fmt.Sprint(streams) != "map[/d-answers,e-answers/json:true /f-answers/json:true]" || failed[2].Sub(failed[0]) < refusedPause*defaultTiming.answers {
			t.Errorf("the streams are %v, and logins failed at %v", streams, failed)
		}
		if p, _ := found.Get("answers ntfy/a"); !strings.Contains(p.Text, "ntfy/a, ntfy/b") || !strings.Contains(p.Remedy, "token") {
			t.Errorf("got %+v", p)
		}
	})
}
