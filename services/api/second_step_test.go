package api

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/internal/rules/problem/problemtest"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestWhatIsMeantAsABeat(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		configure(t, b, map[string]string{"slug": "projectKey/nightly", "word": "notifications"})
		k, _ := start(t, b, "a", t.TempDir())
		for path, want := range map[string]bool{
			"/ping": true, "//ping/x": true, "/ping/../x": true, "/api//push/x": true, "/" + uuid + "/fail": true, "/projectKey/nightly/1": true,
			"/": false, "/pings": false, "/api/v1/checks": false, "/notifications": false, "/projectKey/other": false,
		} {
			if k.claims(httptest.NewRequest(http.MethodGet, path, nil)) != want {
				t.Errorf("%s: want %v", path, want)
			}
		}
	})
}

func TestLinkPreviewEndsNoOutage(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		configure(t, b, map[string]string{"posted": uuid})
		k, _ := start(t, b, "a", t.TempDir())
		request(k, "POST", "/ping/"+uuid+"/fail", nil)
		for _, r := range [][2]string{{"GET", beat.PingPath}, {"HEAD", beat.PingPath}, {"GET", beat.PushPath}} {
			w := request(k, r[0], r[1]+uuid, nil)
			if got := verdict(k, events.Check{Host: "db", Test: "posted"}); w.Code != http.StatusMethodNotAllowed || !strings.HasPrefix(got, "fail") {
				t.Errorf("%s: %d, then %s", r, w.Code, got)
			}
		}
	})
}

func TestOrdinaryAlertIsAProblem(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		configure(t, b, map[string]string{"backup": uuid})
		k, _ := start(t, b, "a", t.TempDir())
		const key, disk = "beats alerts db/backup", `{"labels":{"alertname":"DiskFull","severity":"critical","instance":"db1"}}`
		reported := func() bool { _, ok := k.o.Problems.(*problemtest.List).Get(key); return ok }
		for _, c := range []struct {
			status, alerts string
			problem        bool
			verdict        string
		}{
			{"firing", `{"labels":{"alertname":"Alive","severity":"critical","cluster":"eu"}}`, false, "ok"},
			{"firing", `{"labels":{"alertname":"Alive","severity":"none","job":"prometheus"}}`, false, "ok"},
			{"firing", `{"labels":{"alertname":"DeadMansSwitch","severity":"page","job":"prometheus"}}`, false, "ok"},
			{"resolved", `{"labels":{"alertname":"Alive"}}`, false, "fail"},
			{"firing", `{"labels":{"alertname":"Watchdog"}},{"labels":{"alertname":"Slow","severity":"warning"}}`, true, "ok"},
			{"resolved", disk, true, "ok"},
			{"firing", disk, true, "ok"},
		} {
			k.o.Problems.Resolve(key)
			w := request(k, "POST", "/ping/"+uuid, strings.NewReader(`{"alerts":[`+c.alerts+`],"status":"`+c.status+`"}`))
			if got := verdict(k, backup); w.Code != http.StatusOK || reported() != c.problem || !strings.HasPrefix(got, c.verdict) {
				t.Errorf("%s %s: %d, a problem: %v, %s", c.status, c.alerts, w.Code, reported(), got)
			}
		}
		configure(t, b, map[string]string{"other": ""})
		testkit.Eventually(t, "the problem ends with its check", func() bool { return !reported() })
	})
}

// The node knows silences from before its start, and those that come later.
func TestKeeperKnowsExcuses(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		configure(t, b, map[string]string{"backup": uuid, "other": ""})
		now := time.Now()
		silence := func(test string) {
			s := events.Silence{ID: test, Pattern: "db/" + test, From: now.Add(-time.Hour), Until: now.Add(time.Hour), By: "ann"}
			testkit.Eventually(t, "the silence is stored", func() bool { return b.PutSilence(t.Context(), s) == nil })
		}
		silence("backup")
		k, _ := start(t, b, "a", t.TempDir())
		silence("other")
		for _, test := range []string{"backup", "other"} {
			testkit.Eventually(t, test+" is excused", func() (ok bool) {
				k.locked(func() {
					_, ok = k.excuses.Find(events.Check{Host: "db", Test: test}, beat.Span{From: now.Add(-time.Minute), To: now}, time.Time{}, now)
				})
				return ok
			})
		}
	})
}

func TestHungRunReachesTheOtherNodes(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		configure(t, b, map[string]string{"often": uuid})
		a, _ := start(t, b, "a", t.TempDir())
		other, _ := start(t, b, "b", t.TempDir())
		often := events.Check{Host: "db", Test: "often"}
		testkit.Eventually(t, "the node listens", a.listens.Load)
		request(a, "GET", "/ping/"+uuid+"/start?rid=hung", nil)
		for _, rid := range []string{"1", "2", "3"} {
			request(a, "GET", "/ping/"+uuid+"?rid="+rid, nil)
		}
		testkit.Eventually(t, "both nodes report it", func() bool {
			return strings.Contains(verdict(a, often), "but no end") && strings.Contains(verdict(other, often), "but no end")
		})
	})
}

// A node can be forgotten before it is reported as gone.
func TestKeeperLearnsOfAForgottenNode(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		configure(t, b, map[string]string{"backup": uuid})
		k, _ := start(t, b, "a", t.TempDir())
		for _, node := range []string{"gone", "down"} {
			if err := b.PutContribution(t.Context(), events.Contribution{Node: node, Time: time.Now()}); err != nil {
				t.Fatal(err)
			}
			k.merge(beat.Note{Check: backup, Beats: []beat.Beat{{Time: time.Now(), Node: node, Kind: beat.Succeeded}}})
		}
		if _, err := b.Forget(t.Context(), "gone"); err != nil {
			t.Fatal(err)
		}
		testkit.Eventually(t, "only the other node is missing", func() (ok bool) {
			k.locked(func() { ok = strings.Join(k.book.Missing(k.now()), " ") == "down" })
			return ok
		})
		if got := store.Forgotten(t.Context(), b, []string{"unknown"}); len(got) > 0 {
			t.Error(got)
		}
	})
}
