package api

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/rules/problem/problemtest"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	secret = "0123456789abcdef"
	uuid   = "5bf66975-d4c7-4bf5-bcc8-b8d8a82ea278"
)

var backup = events.Check{Host: "db", Test: "backup"}

// configure publishes heartbeat checks of the host db, with their ids by test.
func configure(t *testing.T, b *bus.Bus, ids map[string]string) {
	t.Helper()
	expect, err := beat.ParseSchedule("every 1h", "")
	if err != nil {
		t.Fatal(err)
	}
	c := events.Contribution{Node: "files", Time: time.Now()}
	for test, id := range ids {
		spec := beat.Spec{Expect: expect}.Filled()
		if id != "" {
			spec.ID = beat.HashID(id)
		}
		if test == "posted" {
			spec.Methods = "POST"
		}
		if test == "often" {
			spec.Expect, _ = beat.ParseSchedule("every 5s", "")
			spec.Grace, spec.Runtime = time.Second, time.Second
		}
		run := events.Run{Host: "db", Test: test, Plugin: events.BeatPlugin, Args: spec.Args(), Timeout: events.Millis(time.Minute)}
		c.Checks = append(c.Checks, events.Definition{Run: run, Interval: events.Millis(time.Minute), Agree: 1, Edited: c.Time})
	}
	testkit.Eventually(t, "the configuration is stored", func() bool { return b.PutContribution(t.Context(), c) == nil })
}

// start runs a keeper until the test ends or stop is called, and waits until it knows the checks.
func start(t *testing.T, b *bus.Bus, node, data string) (k *Keeper, stop func()) {
	t.Helper()
	k = New(Options{
		Bus: b, Node: node, Data: data, Now: time.Now, Problems: &problemtest.List{}, Reachable: func() bool { return b.Alone() || len(b.Members()) > 0 },
		Secret: func(events.Catalog) (events.SecretValue, error) { return events.NewSecretValue(secret), nil },
	})
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- k.Run(ctx) }()
	stop = sync.OnceFunc(func() {
		cancel()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
	t.Cleanup(stop)
	<-k.ready
	return k, stop
}

func request(k *Keeper, method, target string, body io.Reader) *httptest.ResponseRecorder {
	w := httptest.NewRecorder()
	k.ServeHTTP(w, httptest.NewRequest(method, target, body))
	return w
}

func verdict(k *Keeper, c events.Check) string {
	r := k.Judge(context.Background(), events.Run{Check: c, Timeout: events.Millis(time.Minute)})
	return string(r.Status) + " " + r.Output
}

// The hint names a check for which the command creates the secret: one without an id.
func TestTheHintForAMissingPingNamesACommand(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, reported := faketime.Member(t).Bus(0), &problemtest.List{}
		configure(t, b, map[string]string{"archive": uuid, "backup": "", "export": ""})
		k := New(Options{
			Bus: b, Node: "fra", Data: t.TempDir(), Now: time.Now, Problems: reported, Reachable: func() bool { return true },
			Secret: func(events.Catalog) (events.SecretValue, error) { return events.SecretValue{}, io.EOF },
		})
		c, err := b.Catalog(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		k.read(c)
		if p, _ := reported.Get(problem.KindBeats + " secret"); !strings.Contains(fmt.Sprint(p), "dmonitor checks db/backup") {
			t.Errorf("reported: %v", p)
		}
	})
}

// A job that reports to the common name may reach any node next time, like one that has several addresses.
func TestAJobWithTheCommonNameRoams(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		configure(t, b, map[string]string{"backup": ""})
		now := time.Now()
		file := events.Contribution{Node: "git", Time: now, Cluster: &events.Cluster{URL: "https://monitor.example.com", Edited: now}}
		if err := b.PutContribution(t.Context(), file); err != nil {
			t.Fatal(err)
		}
		k, _ := start(t, b, "fra", t.TempDir())
		for host, want := range map[string]bool{"Monitor.example.com:8081": true, "fra.example.com": false} {
			if w := request(k, http.MethodGet, "http://"+host+beat.Path([]byte(secret), backup), nil); w.Code != http.StatusOK {
				t.Fatalf("%s: %d", host, w.Code)
			}
			if got := lastBeat(k).Roams; got != want {
				t.Errorf("a beat to %s roams: %v", host, got)
			}
		}
		for _, host := range []string{"fra.example.com", "192.0.2.1:8080"} {
			if isCommonName(&events.Cluster{URL: "http://" + host}, host, "fra") {
				t.Errorf("%s counts as the name of all nodes", host)
			}
		}
	})
}

func TestRequests(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		configure(t, b, map[string]string{"backup": uuid, "start": "", "slug": "projectkey/nightly", "one": "same-id-twice", "two": "same-id-twice"})
		k, _ := start(t, b, "a", t.TempDir())
		path, key := beat.Path([]byte(secret), backup), beat.Key([]byte(secret), "db")
		for _, c := range []struct {
			method, target, body string
			code                 int
			verdict              string // a part of it, afterwards
		}{
			{"GET", path + "/fail", "", 200, "fail the run of"},
			{"HEAD", path + "/", "", 200, "ok next due"},
			{"POST", "/ping/" + uuid + "/7", "a\n\x1b[1m<b>\x1b[0m\x00\n", 200, "failed with exit code 7: a | <b>\ufffd"},
			{"POST", path + "/1", strings.Repeat("x\n", 400_000) + "+ curl " + path, 200, "x | + curl /ping/***/backup"},
			{"GET", "/ping/" + strings.ToUpper(uuid) + "/0?elapsed_ms=61000", "", 200, "took 1 min 1 s"},
			{"GET", path + "/start?rid=" + uuid, "", 200, "ok running since"},
			{"POST", path + "/log", "half way", 200, "ok running since"},
			{"POST", path + "/result", `{"status":"warning","output":"DISK 91 %","perf":[{"label":"/","value":91}]}`, 200, "warning DISK 91 %; next due"},
			{"GET", path + "?status=down&msg=broken", "", 200, "failed: broken"},
			{"GET", path + "?status=up", "", 200, "ok"},
			{"PUT", "/api/push/" + uuid + "?status=down&msg=no+route", "", 200, "failed: no route"},
			{"GET", "/api/push/" + uuid + "?status=up&msg=start", "", 200, "failed: no route"},
			{"GET", "/api/push/" + key + "/backup?msg=17+files&ping=", "", 200, "ok 17 files; next due"},
			{"POST", path, `{"receiver":"x","status":"resolved","alerts":[{"status":"resolved"}]}`, 200, "Prometheus no longer sends it"},
			{"POST", path, `{"receiver":"x","status":"firing","alerts":[{"status":"resolved"},{}]}`, 200, "ok next due"},
			{"GET", "/ping/" + key + "/start", "", 200, "ok next due"}, // a test with that name
			{"GET", "/ping/projectkey/nightly/fail", "", 200, "ok next due"},
			{"GET", path + "/256", "", 400, "ok"},
			{"GET", path + "/fail?rid=<x>", "", 400, "ok"},
			{"GET", path + "/fail?elapsed_ms=-1", "", 400, "ok"},
			{"POST", path + "/result", `{"status":"bad"}`, 400, "ok"},
			{"GET", path + "/failed", "", 404, "ok"},
			{"GET", "/ping/" + beat.Key([]byte(secret), "web") + "/backup/fail", "", 404, "ok"},
			{"GET", "/api/push/nothing?status=down", "", 404, "ok"},
			{"DELETE", path + "/fail", "", 405, "ok"},
			{"GET", "/ping/same-id-twice", "", 409, "ok"},
			{"POST", path + "/9", strings.Repeat("x\n", 2<<20) + "the end", 200, "x | the end"},
			{"GET", "/" + uuid, "", 200, "ok next due"},
			{"GET", "/" + path + "//2", "", 200, "exit code 2"},
			{"POST", path + "/result", `{"status":"warning","output":"full","detail":"` + strings.Repeat("x", 1<<20) + `"}`, 200, "warning full"},
			{"POST", path, `{"status":"resolved","alerts":[` + strings.Repeat(`{"status":"resolved"},`, 9000) + `{}]}`, 200, "no longer sends it"},
			{"GET", "/api/push/" + uuid + "?status=down&msg=97%+full;%20a%2Bb%", "", 200, ": 97% full; a+b%"},
			{"GET", "/ping", "", 404, "fail"},
		} {
			w := request(k, c.method, c.target, io.MultiReader(strings.NewReader(c.body))) // without a length
			want := map[bool]string{false: "OK", true: `{"ok":true}`}[strings.HasPrefix(c.target, beat.PushPath)]
			if got := verdict(k, backup); w.Code != c.code || (w.Body.String() == want) != (c.code == 200) || !strings.Contains(got, c.verdict) {
				t.Errorf("%s %s: %d %s, then %s\nwant %d, then %s", c.method, c.target, w.Code, w.Body, got, c.code, c.verdict)
			}
		}
		if got := verdict(k, events.Check{Host: "db", Test: "one"}); !strings.HasPrefix(got, "unknown db/two has the same id") {
			t.Error(got)
		}
	})
}

// unread is a body that nobody may read.
type unread struct{ t *testing.T }

func (u unread) Read([]byte) (int, error) {
	u.t.Error("the body of a refused request was read")
	return 0, errors.New("unread")
}

func TestFloodsStoreNothingAndDelayNoOtherCheck(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		configure(t, b, map[string]string{"backup": uuid, "other": "another-long-id"})
		k, _ := start(t, b, "a", t.TempDir())
		stored := func() (n uint64) { k.locked(func() { n = k.backlog.seq }); return n }
		d, _ := k.setup.Load().find(uuid)
		now, admitted := time.Now(), 0
		for range 1000 {
			if d.admits(now) {
				admitted++
			}
		}
		if admitted != beatBurst || !d.admits(now.Add(beatEvery)) {
			t.Errorf("%d beats were admitted at once", admitted)
		}
		before := stored()
		for target, code := range map[string]int{"/ping/" + uuid: http.StatusTooManyRequests, "/ping/unknown": http.StatusNotFound} {
			d.busy.Store(time.Now().Add(2 * beatBurst * beatEvery).UnixNano())
			if w := request(k, "POST", target, unread{t}); w.Code != code || stored() != before {
				t.Errorf("%s: %d, and %d notes were stored", target, w.Code, stored()-before)
			}
		}
		if w := request(k, "GET", "/ping/another-long-id", nil); w.Code != http.StatusOK {
			t.Error(w.Code)
		}
	})
}

// A node that is cut off takes a beat. A copy of its folder at the moment of the reply has it, even with half a line after it. Afterwards it
// reaches the other nodes, which missed it, and the history.
func TestBeatNeedsNoMajority(t *testing.T) {
	c := bustest.New(t, 3)
	configure(t, c.Bus(0), map[string]string{"backup": uuid})
	data, copied := t.TempDir(), t.TempDir()
	a, stop := start(t, c.Bus(0), "a", data)
	other, _ := start(t, c.Bus(1), "b", t.TempDir())
	c.Cut(0)
	testkit.Eventually(t, "the node is alone", func() bool { return len(c.Bus(0).Members()) == 0 && !a.listens.Load() })
	if w := request(a, "POST", "/ping/"+uuid+"/3", strings.NewReader("no space left")); w.Code != http.StatusOK || w.Header().Get(beat.AloneHeader) == "" {
		t.Fatal(w.Code, w.Header())
	}
	journal, err := os.ReadFile(filepath.Join(data, "beats.jsonl"))
	if err = errors.Join(err, os.WriteFile(filepath.Join(copied, "beats.jsonl"), append(journal, `{"note":{"ho`...), 0o600)); err != nil {
		t.Fatal(err)
	}
	stop()
	c.Heal(0)
	a, _ = start(t, c.Bus(0), "a", copied)
	testkit.Eventually(t, "both nodes know the failure", func() bool {
		return strings.HasSuffix(verdict(a, backup), "no space left") && strings.HasSuffix(verdict(other, backup), "no space left")
	})
	testkit.Eventually(t, "the history has it", func() (found bool) {
		_ = store.NewBeats(c.Bus(2)).History(t.Context(), backup, func(n beat.Note) { found = found || n.Text == "no space left" })
		return found
	})
}

func TestNodeThatCannotStoreIsNotListening(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		configure(t, b, map[string]string{"backup": uuid})
		data := t.TempDir()
		obstacle := filepath.Join(data, "beats.jsonl.new")
		if err := os.MkdirAll(obstacle+"/x", 0o700); err != nil {
			t.Fatal(err)
		}
		k, _ := start(t, b, "a", data)
		reported := func() bool { _, ok := k.o.Problems.(*problemtest.List).Get("beats journal"); return ok }
		if w := request(k, "GET", "/ping/"+uuid, nil); w.Code != http.StatusServiceUnavailable {
			t.Error(w.Code)
		}
		testkit.Eventually(t, "it is a problem", func() bool { return reported() && !k.answer(backup).Listening.Now })
		if err := os.RemoveAll(obstacle); err != nil {
			t.Fatal(err)
		}
		testkit.Eventually(t, "it listens again", func() bool { return !reported() && k.answer(backup).Listening.Now })
	})
}

// Other nodes and the journal accept whatever this node has accepted.
func FuzzRequest(f *testing.F) {
	f.Add(false, "result", "rid=a&elapsed_ms=1.5", []byte(`{"status":"ok","output":"a\u0000","perf":[{"label":"x","value":1}]}`))
	f.Add(true, "", "status=down&msg=%ff%0a&ping=NaN", []byte(`{"status":"resolved","alerts":[{}]}`))
	f.Add(false, "255", "", []byte("\xff\x1b[31m\r"))
	f.Fuzz(func(t *testing.T, kuma bool, action, query string, body []byte) {
		b, text, no := parse(kuma, action, parseQuery(query), body)
		if no != nil {
			return
		}
		n := beat.NewBook("a", false).Receive(backup, b, time.Unix(1e9, 0))
		if n.Text = text; n.Validate() != nil {
			t.Fatalf("%+v: %v", n, n.Validate())
		}
	})
}

// While the history can't be stored, the notes that wait for it are bounded, and successes don't displace a failure.
func TestBacklogKeepsFailures(t *testing.T) {
	k := &Keeper{o: Options{Now: time.Now}}
	note := func(kind beat.Kind) beat.Note {
		return beat.Note{Beats: []beat.Beat{{Kind: kind}}, Text: strings.Repeat("x", beat.MaxText)}
	}
	k.keep(note(beat.Failed), true)
	for range 2000 {
		k.keep(note(beat.Succeeded), true)
	}
	if k.backlog.lines[0].Seq != 1 {
		t.Error("the failure is gone")
	}
	for range 2000 {
		k.keep(note(beat.Failed), true)
	}
	if k.backlog.bytes > backlogBytes || k.backlog.lines[0].Note.Beats[0].Kind != beat.Failed {
		t.Errorf("%d bytes wait", k.backlog.bytes)
	}
}

// lastBeat returns the newest beat of a keeper that has one check.
func lastBeat(k *Keeper) (last beat.Beat) {
	k.locked(func() {
		beats := k.book.Notes()[0].Beats
		last = beats[len(beats)-1]
	})
	return last
}

// Once a check has got 50 beats at once, it takes 10 a second.
func TestPaceOfBeats(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		configure(t, b, map[string]string{"backup": uuid})
		k, _ := start(t, b, "a", t.TempDir())
		d, _ := k.setup.Load().find(uuid)
		admitted := func() (n int) {
			for n < 1000 && d.admits(time.Now()) {
				n++
			}
			return n
		}
		first := admitted()
		time.Sleep(time.Second)
		if later := admitted(); first != 50 || later != 10 {
			t.Errorf("%d beats were admitted at once, and %d a second later", first, later)
		}
	})
}

// A job is repaired and run during a pause. Its beat is stored at each address, so the old failure doesn't come back with the check.
func TestAPausedJobsBeatsAreStored(t *testing.T) {
	jobs := []events.OffCheck{{Check: backup, Edited: time.Now(), ID: beat.HashID(uuid), Methods: "POST"}}
	pauses := map[string]events.Contribution{
		"paused": {Paused: []events.Pause{{Check: backup, By: "ann", Since: time.Now()}}, PausedJobs: jobs},
		"off":    {Off: jobs},
	}
	for how, pause := range pauses {
		for by, address := range map[string]string{"id": beat.PingPath + uuid, "name": beat.Path([]byte(secret), backup)} {
			t.Run(how+" by "+by, func(t *testing.T) {
				faketime.Test(t, func(t *testing.T) { repairDuring(t, pause, address) })
			})
		}
	}
}

func repairDuring(t *testing.T, pause events.Contribution, address string) {
	b := faketime.Member(t).Bus(0)
	configure(t, b, map[string]string{"backup": uuid})
	k, _ := start(t, b, "fra", t.TempDir())
	sends := func(method, action, body string, want int) {
		t.Helper()
		time.Sleep(time.Second)
		if got := request(k, method, address+action, strings.NewReader(body)); got.Code != want {
			t.Fatalf("%s %s: %d, want %d", method, action, got.Code, want)
		}
	}
	sends(http.MethodPost, "/fail", "", http.StatusOK)
	pause.Node, pause.Time = "files", time.Now()
	if err := b.PutContribution(t.Context(), pause); err != nil {
		t.Fatal(err)
	}
	sends(http.MethodGet, "", "", http.StatusMethodNotAllowed)
	sends(http.MethodPost, "", `{"status": "firing", "alerts": [{"labels": {"alertname": "Disk"}}]}`, http.StatusOK)
	configure(t, b, map[string]string{"backup": uuid})
	time.Sleep(time.Second)
	if got := verdict(k, backup); !strings.HasPrefix(got, "ok") {
		t.Errorf("after the pause: %s", got)
	}
}

func TestARunningCheckTakesTheIDOfAPausedOne(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		configure(t, b, map[string]string{"export": uuid})
		off := events.OffCheck{Check: backup, Edited: time.Now(), ID: beat.HashID(uuid)}
		if err := b.PutContribution(t.Context(), events.Contribution{Node: "git", Time: time.Now(), Off: []events.OffCheck{off}}); err != nil {
			t.Fatal(err)
		}
		k, _ := start(t, b, "fra", t.TempDir())
		if d, _ := k.setup.Load().find(uuid); d.check.Test != "export" || d.shared {
			t.Errorf("the id leads to %s", d.check)
		}
	})
}
