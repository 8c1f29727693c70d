package docs

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/plugins"
	"github.com/dmonitor/dmonitor/plugins/webcheck"
)

const webPage, shopSecret = "../../docs/guides/web-checks.md", "open-Sesame-7"

// shop is the server that the page describes. One of its parts is down.
func shop(w http.ResponseWriter, r *http.Request) {
	var login struct{ User, Password string }
	_ = json.NewDecoder(r.Body).Decode(&login) // Only one request has a body.
	w.Header().Set("Content-Type", "application/json")
	switch request := r.Method + " " + r.URL.Path; {
	case request == "GET /health" && r.Header.Get("X-Api-Key") == shopSecret:
		fmt.Fprintf(w, `{"checks":[{"status":"UP"},{"status":"UP"},{"status":"DOWN"}],"queue":12,"last_import":%d}`, time.Now().Unix()-242)
	case request == "POST /login" && login.User == "monitor-tokyo" && login.Password == shopSecret:
		_, _ = io.WriteString(w, `{"token":"abcdef"}`)
	case request == "GET /orders" && r.Header.Get("Authorization") == "Bearer abcdef":
		_, _ = io.WriteString(w, `{"orders":[1]}`)
	case request == "GET /" && strings.HasPrefix(r.Host, "www.example.com:"): // The origin is asked for the site's name.
		_, _ = io.WriteString(w, "welcome\n")
	case request == "POST /exports":
		w.Header().Set("Location", "/exports/7")
	case request == "GET /exports/7/state", request == "GET /ready", request == "POST /logout":
		_, _ = io.WriteString(w, "ready\n")
	default:
		w.WriteHeader(http.StatusBadRequest)
	}
}

// varying finds what differs from run to run: performance data, addresses and times.
var varying = regexp.MustCompile(` \| time=.*|address: .*|https://[^/]+|\b(\d+m)?[\d.]+ ?m?s[,)\n]`)

// The examples of web checks run against a server. Each is OK, unless the page shows its result.
func TestWebExamples(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile(webPage)
	if err != nil {
		t.Fatal(err)
	}
	server := httptest.NewTLSServer(http.HandlerFunc(shop))
	defer server.Close()
	dir, results := folder(string(text), "config"), folder(string(text), "result")
	local := strings.NewReplacer(
		"https://shop.example.com", server.URL,
		"https://www.example.com", strings.Replace(server.URL, "127.0.0.1", "www.example.com", 1),
		"address: 192.0.2.7", "address: 127.0.0.1",
	)
	for _, f := range dir {
		f.Data = []byte("insecure: true\n" + local.Replace(string(f.Data)))
	}
	examples := len(dir)
	dir["groups.d/shops/hosts"] = &fstest.MapFile{Data: []byte("127.0.0.1"), ModTime: time.Unix(1, 0)}
	dir["hosts.d/127.0.0.1/_host"] = &fstest.MapFile{Data: []byte("address: " + server.Listener.Addr().String()), ModTime: time.Unix(1, 0)}
	s, problems := confdir.Read(dir, confdir.Defaults{})
	if len(problems) > 0 || len(s.Checks) != examples || len(results) == 0 {
		t.Fatalf("%d checks of %d examples, %d results: %v", len(s.Checks), examples, len(results), problems.Err())
	}
	env := map[string]string{"DMONITOR_NODE": "tokyo", "DMONITOR_SECRET_SHOP": shopSecret, "DMONITOR_TIMEOUT": "60"}
	for _, d := range s.Checks {
		run, _ := d.Unwrap()
		var out strings.Builder
		exit := plugins.Run(t.Context(), run.Plugin, run.Args, func(name string) string { return env[name] }, &out)
		same := func(s string) string { return varying.ReplaceAllString(s, "") }
		if want := results[d.Check.String()]; want == nil && exit != 0 || want != nil && same(out.String()) != same(string(want.Data)) {
			t.Errorf("%s: exit code %d:\n%s", d.Check, exit, &out)
		}
	}
}

// Each example in the table of subjects is a condition.
func TestWebConditions(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile(webPage)
	if err != nil {
		t.Fatal(err)
	}
	_, table, _ := strings.Cut(string(text), "| subject |")
	table, _, _ = strings.Cut(table, "\n\n")
	examples := regexp.MustCompile("(?m)`([^`]+)` \\|$").FindAllStringSubmatch(table, -1)
	if len(examples) < 10 {
		t.Errorf("%d examples", len(examples))
	}
	for _, m := range examples {
		if _, err := webcheck.ParseCondition(m[1]); err != nil {
			t.Errorf("%s: %v", m[1], err)
		}
	}
}
