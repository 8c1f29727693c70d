package alerts

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/internal/rules/inbound"
	"github.com/dmonitor/dmonitor/internal/rules/problem/problemtest"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	key, otherKey = "0123456789abcdef0123456789abcdef", "the-key-of-another-tool"
	plain         = `{"id":"a","title":"x"}`
)

// world is a Door's surroundings.
type world struct {
	*Door
	problems problemtest.List
	mu       sync.Mutex
	reports  []alert.Report
	known    alert.Known
	noAnswer error
	accept   func(context.Context, []alert.Report) error // nil: it always works
}

func (w *world) Accept(ctx context.Context, reports []alert.Report) error {
	if w.accept != nil {
		return w.accept(ctx, reports)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.reports = append(w.reports, reports...)
	return nil
}

func (w *world) Ask(context.Context, alert.Question) (alert.Known, error) { return w.known, w.noAnswer }

func files(more ...events.Inbound) events.Contribution {
	return events.Contribution{
		Node: "files", Time: time.Now(), Inbound: append(more, events.Inbound{Name: "tool", KeyHash: beat.HashID(key)}, events.Inbound{Name: "other", Secret: "other"}),
	}
}

func newWorld(o Options) *world {
	w := &world{}
	o.Node, o.Intake, o.Problems, o.Now, o.Entrance = "a", w, &w.problems, time.Now, func() beat.Entrance { return beat.Entrance{URL: "http://a"} }
	o.Secret = func(_ events.Catalog, name string) (events.SecretValue, error) {
		if name != "other" {
			return events.SecretValue{}, errors.New("it is missing")
		}
		return events.NewSecretValue(otherKey), nil
	}
	w.Door = New(o)
	return w
}

func configured(t *testing.T, more ...events.Inbound) *world {
	t.Helper()
	w := newWorld(Options{Data: t.TempDir()})
	w.configure(events.Merge([]events.Contribution{files(more...)}))
	return w
}

// send makes a request such as "POST /v2/alerts". Every request has the key for Opsgenie.
func (w *world) send(request string, body io.Reader) (int, string) {
	method, target, _ := strings.Cut(request, " ")
	r, reply := httptest.NewRequest(method, target, body), httptest.NewRecorder()
	r.Header.Set("Authorization", "GenieKey "+key)
	w.ServeHTTP(reply, r)
	return reply.Code, reply.Body.String()
}

func (w *world) post(key, body string) int {
	code, _ := w.send("POST /alerts/"+key, strings.NewReader(body))
	return code
}

func TestRequests(t *testing.T) {
	w := configured(t)
	for _, c := range []struct {
		request, body string
		code          int
		reply, report string
	}{
		{"POST /alerts/" + key, `{"id":"a","title":"curl /alerts/` + key + `"}`, 200, `"id":"a"`, "tool fire a curl /alerts/***"},
		{"PUT //alerts/" + otherKey + "/", plain, 200, "success", "other fire a x"},
		{"POST /alerts/" + key, `{"id":"a","title":"x","hots":"db"}`, 200, `"message":"ignored hots; the fields are`, "tool fire a x"},
		{"POST /v2/enqueue", `{"service_key":"` + key + `","event_type":"trigger"}`, 400, "Events API v1", ""},
		{"GET /alerts/" + key, "", 405, "use POST", ""},
		{"POST /alerts/", plain, 404, "no file in inbound.d", ""},
		{"POST /alerts/" + key, "{", 400, "not JSON", ""},
		{"POST /alerts/" + key, strings.Repeat(" ", maxGroup) + plain, 413, "larger than 8192 KiB", ""},
		{"POST /v2/enqueue", `{"routing_key":"` + otherKey + `","event_action":"trigger","dedup_key":"d","payload":{"summary":"x"}}`, 202, `"dedup_key":"d"`, "other fire d x"},
		{"POST /v2/enqueue", `{"routing_key":"` + key + `","event_action":"resolve","dedup_key":"d"}`, 202, `"status":"success"`, "tool resolve d "},
		{"POST /v2/enqueue", `{"routing_key":"wrong","event_action":"resolve","dedup_key":"d"}`, 400, `"errors":["no file`, ""},
		{"POST /v2/alerts/", `{"message":"x","alias":"a/b c"}`, 202, `"requestId":"YS9iIGM"`, "tool fire a/b c x"},
		{"GET /v2/alerts/requests/YS9iIGM", "", 200, `"success":true,"isSuccess":true,"status":"Processed","alertId":"a/b c"`, ""},
		{"PUT /v2/alerts/41/message?identifierType=alias", `{"message":"x"}`, 202, `"result"`, ""},
		{"POST /v2/alerts/41/acknowledge?identifierType=alias", `{"user":"Ann"}`, 202, `"result"`, "tool acknowledge 41 Ann"},
		{"POST /v2/alerts/a%2Fb%20c/close?identifierType=alias", "", 202, `"result"`, "tool resolve a/b c "},
		{"GET /v2/alerts/41/close", "", 405, "use POST", ""},
		{"POST /v2/alerts/41/close?identifierType=tiny", "", 400, "want alias or id", ""},
		{"POST /v2/alerts/41/snooze", "{}", 404, "no other part", ""},
	} {
		w.reports = nil
		code, reply := w.send(c.request, strings.NewReader(c.body))
		got := ""
		for _, r := range w.reports {
			got += r.Sender + " " + string(r.Action) + " " + r.Key + " " + r.Alert.Title + r.By
		}
		if code != c.code || !strings.Contains(reply, c.reply) || !json.Valid([]byte(reply)) || got != c.report {
			t.Errorf("%s: %d %s, reported %q", c.request, code, reply, got)
		}
	}
	for target, want := range map[string]bool{"/alerts": false, "/alertsx/a": false, "/v2/alertsx": false, "/": false, "/v2/enqueue/": true} {
		if Claims(httptest.NewRequest(http.MethodPost, target, nil)) != want {
			t.Errorf("claims %s: want %t", target, want)
		}
	}
}

func TestWrongKeyStoresNothing(t *testing.T) {
	w := configured(t)
	clear(w.heard) // It has the senders' own keys.
	w.unsaved = false
	if code, _ := w.send("POST /alerts/wrong", iotest.ErrReader(errors.New("the body was read"))); code != http.StatusNotFound {
		t.Errorf("got %d", code)
	}
	w.save()
	if stored, _ := os.ReadDir(w.o.Data); len(stored)+len(w.reports)+len(w.heard) > 0 || w.reception().Stranger.Reason == "" {
		t.Errorf("stored %v, %v, %v; remembered %v", stored, w.reports, w.heard, w.stranger)
	}
}

// Whatever may work later is 503, which all senders repeat.
func TestDoubtIsUnavailable(t *testing.T) {
	unsafe := configured(t)
	unsafe.accept = func(context.Context, []alert.Report) error { return alert.ErrUnsafe }
	for why, code := range map[string]int{
		"no configuration": newWorld(Options{Data: t.TempDir()}).post(key, plain),
		"a lacking secret": configured(t, events.Inbound{Name: "new", Secret: "new"}).post("perhaps-the-new-key", plain),
		"no second node":   unsafe.post(key, plain),
	} {
		if code != http.StatusServiceUnavailable {
			t.Errorf("%s: %d", why, code)
		}
	}
}

func TestFloodHarmsOnlyItsSource(t *testing.T) {
	group := `{"alerts":[` + strings.Repeat(`{"fingerprint":"f","status":"resolved"},`, inbound.MaxGroup-1) + `{"fingerprint":"f"}]}`
	for name, body := range map[string]string{"alerts": group, "bytes": plain + strings.Repeat(" ", maxGroup-len(plain))} {
		w := configured(t)
		w.keys.Load().limits["tool"].alerts.SetLimit(1) // However slow this machine is.
		w.keys.Load().limits["tool"].bytes.SetLimit(1)
		accepted := 0
		for accepted < 10 && w.post(key, body) == http.StatusOK {
			accepted++
			w.configure(events.Merge([]events.Contribution{files()})) // An edit gives no new allowance.
		}
		if accepted < 2 || accepted > 4 || w.post(key, body) != http.StatusServiceUnavailable || w.post(otherKey, plain) != http.StatusOK {
			t.Errorf("%s: %d requests were accepted, then %+v", name, accepted, w.heard)
		}
	}
	w, waiting, goOn := configured(t), make(chan bool), make(chan bool)
	w.accept = func(_ context.Context, r []alert.Report) error {
		if r[0].Sender == "tool" {
			waiting <- true
			<-goOn
		}
		return nil
	}
	var all sync.WaitGroup
	for range maxUnanswered {
		all.Go(func() { w.post(key, plain) })
		<-waiting
	}
	if own, other := w.post(key, plain), w.post(otherKey, plain); own != http.StatusServiceUnavailable || other != http.StatusOK {
		t.Errorf("beside many unanswered requests: %d, and %d for another sender", own, other)
	}
	close(goOn)
	all.Wait()
}

func TestAlertmanagerRepeatsInEveryFormat(t *testing.T) {
	for agent, want := range map[string]time.Duration{"Alertmanager/0.25.0": inbound.DefaultExpire, "Zabbix": 0} {
		w, r := configured(t), httptest.NewRequest(http.MethodPost, "/v2/alerts", strings.NewReader(`{"message":"x"}`))
		r.Header = http.Header{"Authorization": {"GenieKey " + key}, "User-Agent": {agent}}
		if w.ServeHTTP(httptest.NewRecorder(), r); len(w.reports) != 1 || w.reports[0].Expire != want {
			t.Errorf("%s: %+v", agent, w.reports)
		}
	}
}

// A refusal is a problem until the next good request, and can be asked for after a restart.
func TestRefusalIsShown(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		o := Options{Bus: faketime.Member(t).Bus(0), Data: t.TempDir()}
		c := files(events.Inbound{Name: "derived"}, events.Inbound{Name: "twin", KeyHash: beat.HashID(otherKey)})
		testkit.Eventually(t, "the configuration is stored", func() bool { return o.Bus.PutContribution(t.Context(), c) == nil })
		run := func(do func(*world)) {
			w, done := newWorld(o), make(chan error)
			ctx, stop := context.WithCancel(t.Context())
			go func() { done <- w.Run(ctx) }()
			testkit.Eventually(t, "files without a key of their own are reported", func() bool {
				_, derived := w.problems.Get("inbound key derived")
				_, twin := w.problems.Get("inbound key twin")
				return derived && twin
			})
			do(w)
			if stop(); <-done != nil {
				t.Error("it didn't stop without an error")
			}
		}
		run(func(w *world) { w.post(key, `{"id":"a","status":"ok"}`) })
		run(func(w *world) {
			testkit.Eventually(t, "the node answers with the reason", func() bool {
				all := store.AskReceptions(t.Context(), o.Bus)
				return len(all) == 1 && strings.HasPrefix(all[0].Senders["tool"].Refused.Reason, "status:")
			})
			_, before := w.problems.Get("inbound refused tool")
			w.post(key, plain)
			if _, after := w.report(nil)["refused tool"]; !before || after {
				t.Errorf("a problem before a good request: %t, after it: %t", before, after)
			}
		})
	})
}

// Maintenance, parents and the shared message look a host up as the configuration spells it.
func TestHostsAreSpelledAsConfigured(t *testing.T) {
	w, c := newWorld(Options{Data: t.TempDir()}), files()
	c.Checks = []events.Definition{{Host: "db1.test", Test: "ssh"}}
	c.Hosts = []events.HostFile{{Host: "NoChecks"}}
	w.configure(events.Merge([]events.Contribution{c}))
	for sent, want := range map[string]string{"DB1.Test:9182": "db1.test", "nochecks": "NoChecks", "OTHER": "other"} {
		w.reports = nil
		if w.post(key, `{"alerts":[{"labels":{"instance":"`+sent+`"}}]}`); len(w.reports) != 1 || w.reports[0].Host != want {
			t.Errorf("%s: %+v", sent, w.reports)
		}
	}
}

func TestKeyIsMaskedOnlyInTexts(t *testing.T) {
	w := configured(t, events.Inbound{Name: "chosen", KeyHash: beat.HashID("prometheus")})
	long := strings.Repeat("x", events.MaxAlertTitle-20) + key // It is cut within the key.
	w.send("POST /v2/alerts", strings.NewReader(strings.ReplaceAll(
		`{"alias":"a-KEY","message":"`+long+`","description":"KEY","priority":"KEY","details":{"KEY":"KEY","l-KEY":"https://x/KEY"}}`, "KEY", key)))
	w.send("POST /v2/alerts/a-"+key+"/acknowledge", strings.NewReader(`{"user":"`+key+`"}`))
	w.send("POST /v2/alerts/a-"+key+"/close", nil)
	if all, _ := json.Marshal(w.reports); len(w.reports) != 3 || w.reports[0].ID() != w.reports[2].ID() || strings.Contains(string(all), key[:10]) {
		t.Errorf("reported %s", all)
	}
	w.reports = nil
	w.post("prometheus", `{"id":"prometheus-1","host":"prometheus.test","title":"x"}`)
	if w.post("prometheus", `{"id":"***-1","title":"x"}`); w.reports[0].Host != "prometheus.test" || w.reports[0].ID() == w.reports[1].ID() {
		t.Errorf("with a word as the key: %+v", w.reports)
	}
}

// Once a sender has used up its allowance, it may bring 200 alerts and 1 MiB in each second.
func TestPaceOfASender(t *testing.T) {
	hundred := `{"alerts":[` + strings.Repeat(`{"fingerprint":"f","status":"resolved"},`, 99) + `{"fingerprint":"f"}]}`
	for name, body := range map[string]string{"100 alerts": hundred, "half a MiB": plain + strings.Repeat(" ", 512<<10-len(plain))} {
		synctest.Test(t, func(t *testing.T) {
			w := configured(t)
			accepted := func() (n int) {
				for n < 1000 && w.post(key, body) == http.StatusOK {
					n++
				}
				return n
			}
			accepted()
			time.Sleep(3 * time.Second)
			if n := accepted(); n != 6 {
				t.Errorf("%d requests with %s were accepted after 3 s, want 6", n, name)
			}
		})
	}
}
