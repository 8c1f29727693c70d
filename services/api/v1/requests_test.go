package v1

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/view"
)

func idOf(t *testing.T, body string) string {
	t.Helper()
	var s view.Silence
	if err := json.Unmarshal([]byte(body), &s); err != nil {
		t.Fatal(err)
	}
	return s.ID
}

// Each mistake gets its status code, and a text that says what to write. Nothing is stored.
func TestMistakes(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		for _, c := range []struct {
			request, body string
			code          int
			want          string
		}{
			{"GET /silence", "", 404, "openapi.yaml lists them"},
			{"PUT /silences", "", 405, "only GET, POST"},
			{"GET /checks?stat=down", "", 400, "want pattern, state, limit, after"},
			{"GET /checks?state=dwon", "", 400, "want one of [down "},
			{"GET /checks?pattern=", "", 400, "want HOST/TEST"},
			{"GET /checks?pattern=a&pattern=b", "", 400, "twice"},
			{"GET /checks?pattern=%zz", "", 400, "can't be read"},
			{"GET /checks?pattern=" + strings.Repeat("a", mostQuery), "", 414, "too long"},
			{"GET /silences?limit=1001", "", 400, "1 to 1000"},
			{"GET /silences?after=%21", "", 400, "of the page before"},
			{"GET /outages?since=lately", "", 400, "is not a time"},
			{"GET /oncall?turns=0", "", 400, "1 to 100"},
			{"POST /silences?dry_run=1", `{"pattern":"db1","for":"1h"}`, 400, "has none"},
			{"POST /silences", "", 400, "empty"},
			{"POST /silences", "[]", 400, "must be a JSON object"},
			{"POST /silences", "{\n\"pattern\":\"db1\",\n}", 400, `"line":2`},
			{"POST /silences", "{\n\"pattern\":\"db1\",\nfor}", 400, `"line":3`},
			{"POST /silences", "{\"pattern\":\"db1\",\n\"form\":\"2h\",\n\"for\":\"1h\"}", 400, `unknown field \"form\"","line":2`},
			{"POST /silences", "{\"pattern\":\"form\",\n\"form\":\"2h\"}", 400, `unknown field \"form\"","line":2`},
			{"POST /silences", `{"PATTERN":"db1","for":"1h","for":"soon"}`, 422, "is not a duration"},
			{"POST /silences", "{\"pattern\":\"db1\",\n\"for\":", 400, `unexpected EOF","line":2`},
			{"POST /silences", `{"pattern":"db1","for":20}`, 400, "for: a JSON number is wrong"},
			{"POST /silences", `{"pattern":"db1","for":"1h"}{}`, 400, "more text"},
			{"POST /silences", `{"for":"1h"}`, 422, "want HOST/TEST"},
			{"POST /silences", "{\"pattern\":\"db1\",\n\"for\":\"91d\"}", 422, `file","line":2`},
			{"POST /silences", `{"pattern":"db1"}`, 422, "is not a duration"},
			{"POST /silences", `{"pattern":"db1","for":"1h","from":"2020-01-01"}`, 422, "in the past"},
			{"POST /silences", `{"pattern":"db1","for":"1h","from":"181d"}`, 422, "180 days ahead"},
			{"POST /silences", `{"pattern":"db1","for":"1h","because":"` + strings.Repeat("x", 1025) + `"}`, 422, "at most 1024"},
			{"POST /silences", strings.Repeat(" ", defaultBody+1), 413, "too large"},
			{"DELETE /silences/nothing", "", 404, "no silence"},
			{"POST /ack", `{"pattern":"db1"}`, 404, "nothing is DOWN"},
			{"POST /ack", `{"pattern":"db1","for":"soon"}`, 422, "from 1m to 90d"},
			{"POST /unack", `{"pattern":"db1","for":"1h"}`, 422, "only an acknowledgement"},
			{"POST /ack", `{}`, 422, "want HOST/TEST"},
		} {
			s.expect("operator", c.request, c.body, c.code, c.want)
		}
		s.expect("viewer", "GET /silences?state=all", "", 200, `{"items":[],"total":0}`)
	})
}

// A planned silence covers nothing before its start. Removing a silence twice is no mistake, and a wildcard is no id.
func TestSilences(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		now := idOf(t, s.expect("operator", "POST /silences", `{"pattern":"db1","for":"20m"}`, 201, `"by":"operator"`, `"active":true`, `"checks":2`))
		later := idOf(t, s.expect("operator", "POST /silences", `{"pattern":"wbe1","for":"1h","from":"tomorrow 22:00 Asia/Tokyo"}`, 201, "T13:00:00Z", `"planned":true`, `"checks":0`))
		s.expect("operator", "DELETE /silences/*", "", 404)
		s.expect("viewer", "GET /silences", "", 200, `"total":2`)
		s.expect("viewer", "GET /silences?state=active", "", 200, now, `"total":1`)
		s.expect("viewer", "GET /silences?state=planned", "", 200, later, `"total":1`)
		s.expect("viewer", "GET /silences?pattern=DB1", "", 200, now, `"total":1`)
		for _, id := range []string{now, later, now, later} {
			s.expect("editor", "DELETE /silences/"+id, "", 204)
		}
		s.expect("viewer", "GET /silences", "", 200, `"total":0`)
		s.expect("viewer", "GET /silences?state=ended", "", 200, `"removed_by":"editor"`, `"total":2`)
	})
}

// The shop is behind web3, which is behind web1. Somebody who may change only web* can't keep the shop's outages quiet through them.
func TestLimitOfHosts(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		for _, c := range []string{"web1/ping", "web1/http", "web2/ping", "web3/ping", "db1/ssh"} {
			s.open(c, time.Now())
		}
		for pattern, refusal := range map[string]string{
			"web2": "", "web1/http": "", "web*/http": "",
			"*": "only web*", "*/ssh": "only web*", "db1": "not within", "w*": "not within",
			"web3": "shop is behind web3", "WEB1/ping": "shop is behind", "web*": "shop is behind", "web1/p*": "shop is behind",
		} {
			silence, ack := fmt.Sprintf(`{"pattern":%q,"for":"1h"}`, pattern), fmt.Sprintf(`{"pattern":%q}`, pattern)
			remove := "DELETE /silences/" + idOf(t, s.expect("operator", "POST /silences", silence, 201))
			for _, try := range []struct {
				request, body string
				code          int
			}{{"POST /silences", silence, 201}, {remove, "", 204}, {"POST /ack", ack, 200}, {"POST /unack", ack, 200}} {
				if refusal != "" {
					try.code = http.StatusForbidden
				}
				s.expect("web", try.request, try.body, try.code, refusal)
			}
		}
		s.expect("web", "POST /silences", `{"pattern":"web2","for":"1h","because":"public: new disks"}`, 403, "customers")
	})
}

// The lists show what is down and who has acknowledged it. A second acknowledgement leaves the first one alone.
func TestLists(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		s.open("db1/ssh", time.Now().AddDate(0, 0, -30))
		s.open("web2/ping", time.Now())
		s.expect("operator", "POST /ack", `{"pattern":"db1","for":"1h"}`, 200, `{"changed":[{"host":"db1","test":"ssh"}],"unchanged":[]}`)
		s.expect("viewer", "GET /status", "", 200, `"ends":"2`)
		s.expect("operator", "POST /ack", `{"pattern":"db1","because":"<on it>"}`, 200, `{"changed":[{"host":"db1","test":"ssh"}],"unchanged":[]}`)
		s.expect("editor", "POST /ack", `{"pattern":"db1"}`, 200, `{"changed":[],"unchanged":[{"host":"db1","test":"ssh"}]}`)
		var all sync.WaitGroup
		defer all.Wait()
		for target, parts := range map[string][]string{
			"/status":                     {`"checks":7`, `"outage":"db1-ssh"`, `"by":"operator"`, `"well":false`},
			"/checks?state=down":          {`[{"host":"db1","test":"ssh","state":"down"`, `"total":2`},
			"/checks?pattern=web1":        {`"recipients":["rota/ops"]`, `"total":2`},
			"/checks?pattern=nothing":     {`{"items":[],"total":0}`},
			"/outages":                    {`[{"id":"web2-ping"`, `"total":2`},
			"/outages?state=ended":        {`"total":0`},
			"/outages?pattern=db1":        {`"state":"open"`, `"by":"operator"`, `"total":1`},
			"/oncall?at=2020-01-14T00:00": {`"turns":[{"people":["bob@example.com"]`},
		} {
			all.Go(func() { s.expect("viewer", "GET "+target, "", 200, parts...) })
		}
		all.Go(func() { s.expect("viewer", "GET /outages?pattern=@wbe", "", 404, "no such group") })
	})
}

// Items that stay are on exactly one page, also if others come and go between two requests.
func TestPagesOfAChangingList(t *testing.T) {
	t.Parallel()
	items, c := []string{"f", "b", "d", "h", "j"}, &call{query: url.Values{"limit": {"2"}}}
	var seen []string
	for {
		p, err := pageOf(c, items, func(s string) string { return s })
		if err != nil || p.Total != len(items) {
			t.Fatal(p, err)
		}
		if seen = append(seen, p.Items...); p.Next == "" {
			break
		}
		c.query.Set("after", p.Next)
		items = append(slices.DeleteFunc(items, func(s string) bool { return slices.Contains(p.Items, s) }), "a")
	}
	if got := strings.Join(seen, ""); got != "bdfhj" {
		t.Error(got)
	}
}

// unread is a body that nobody may read.
type unread struct{ t *testing.T }

func (u unread) Read([]byte) (int, error) {
	u.t.Error("the body of a refused request was read")
	return 0, io.EOF
}

// A script in a loop is stopped, but it can still read, and others can write. Each refusal is counted.
func TestRateLimit(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, registry := newStage(t), prometheus.NewRegistry()
		s.options.Metrics = registry
		server := New(s.options)
		s.options.Metrics = nil
		var w *httptest.ResponseRecorder
		for n := 0; n == 0 || w.Code != http.StatusTooManyRequests; n++ {
			w = httptest.NewRecorder()
			if server.ServeHTTP(w, s.request("operator", "POST", "/ack", "{}")); n == 10_000 {
				t.Fatal("there is no limit")
			}
		}
		if w.Header().Get("Retry-After") == "" {
			t.Error("no Retry-After")
		}
		s.expect("operator", "GET /silences", "", 200)
		s.expect("editor", "POST /ack", "{}", 422)
		for _, person := range []string{"", "viewer"} {
			r := s.request(person, "POST", "/ack", "")
			r.Body, r.ContentLength = io.NopCloser(unread{t}), -1
			s.serve(r)
		}
		families, err := registry.Gather()
		if text := fmt.Sprint(families); err != nil || !regexp.MustCompile(`"429"} +counter:{value:1 `).MatchString(text) {
			t.Error(text, err)
		}
	})
}

// Without a bus, a change is refused with 503 and a hint, and is not reported as done.
func TestWithoutBus(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		s.expect("viewer", "GET /silences", "", 200)
		s.must(s.bus.Close(t.Context()))
		s.expect("operator", "POST /ack", `{"pattern":"db1"}`, 503, "more than half of the nodes")
	})
}

// Whatever body is accepted is an order that every node accepts. Every mistake has a line that the body has.
func FuzzSilenceRequest(f *testing.F) {
	f.Add([]byte(`{"pattern":"db1","for":"20m","from":"tue 22:00 Europe/Berlin","because":"a\u0000"}`))
	f.Add([]byte("{\n\"for\":1"))
	f.Fuzz(func(t *testing.T, body []byte) {
		r, err := decode[silenceRequest](body)
		if err != nil {
			if no := asFailure(err); no.code != http.StatusBadRequest || no.Line > 1+bytes.Count(body, []byte("\n")) {
				t.Fatalf("%+v", no)
			}
			return
		}
		o, err := view.SilenceOrder(r.Pattern, r.For, r.From, r.Because, time.Unix(2e9, 0).UTC())
		if o.By = "ann"; err == nil && o.Validate() != nil {
			t.Fatalf("%+v: %v", o, o.Validate())
		}
	})
}
