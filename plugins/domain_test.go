package plugins

import (
	"encoding/pem"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// rdapServer is a registry for .com, .uk and .io, and the list that names it. The first label of a domain selects the answer.
func rdapServer(t *testing.T) string {
	t.Helper()
	in := func(days float64) string {
		return time.Now().Add(time.Duration(days * 24 * float64(time.Hour))).Format(time.RFC3339)
	}
	event := func(action, date string) string {
		return fmt.Sprintf(`{"eventAction":%q,"eventDate":%q}`, action, date)
	}
	object := func(status string, events ...string) string {
		return fmt.Sprintf(`{"objectClassName":"domain","status":[%q],"events":[%s]}`, status, strings.Join(events, ","))
	}
	bodies := map[string]string{
		"example":   object("active", event("registration", in(-900)), event("expiration", in(200.5))),
		"github":    object("active", event("expiration", in(100.5))),
		"soon":      object("active", event("expiration", in(20.5))),
		"urgent":    object("active", event("expiration", in(3.5))),
		"expired":   object("active", event("expiration", in(-3.5))),
		"held":      object("client hold", event("expiration", in(360))),
		"registrar": object("active", event("expiration", in(370)), event("Registrar Expiration", in(5.5))),
		"dayonly":   object("active", event("Record expires", in(200)[:10])),
		"nodate":    object("active", event("registration", in(-900))),
		"zero":      object("active", event("expiration", "0001-01-01T00:00:00Z")),
		"page":      "<html>Welcome",
		"error":     `{"errorCode":500}`,
		"huge":      object(strings.Repeat("x", maxRDAP)),
		"deep":      strings.Repeat("[", 100_000),
	}
	mux := http.NewServeMux()
	mux.HandleFunc("/dns.json", func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintf(w, `{"services":[[["net"],["http://%s/wrong/"]],[["com","uk","io"],["http://%[1]s/v1/"]]]}`, r.Host)
	})
	mux.HandleFunc("/v1/domain/{name}", func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/rdap+json")
		switch word, _, _ := strings.Cut(r.PathValue("name"), "."); word {
		case "limited":
			w.WriteHeader(http.StatusTooManyRequests)
		case "broken":
			w.WriteHeader(http.StatusServiceUnavailable)
		case "lost":
			w.Header().Set("Content-Type", "text/html")
			w.WriteHeader(http.StatusNotFound)
		case "moved":
			http.Redirect(w, r, "/v1/domain/example.com", http.StatusFound)
		case "loop":
			http.Redirect(w, r, r.URL.Path, http.StatusFound)
		case "mute":
			<-r.Context().Done()
		default:
			if bodies[word] == "" {
				w.WriteHeader(http.StatusNotFound)
			}
			_, _ = io.WriteString(w, bodies[word])
		}
	})
	s := httptest.NewServer(mux)
	t.Cleanup(s.Close)
	return s.URL
}

func TestDomain(t *testing.T) {
	t.Parallel()
	server := rdapServer(t)
	for _, c := range []struct {
		args string
		exit int
		want string
	}{
		{"www.example.com", exitOK, "domain example.com expires in 200 days"},
		{"Example.COM.", exitOK, "| domain_days=200.5;30:;7: time="},
		{"a.b.example.co.uk:8443", exitOK, "domain example.co.uk expires"},
		{"ann.github.io", exitOK, "domain github.io expires"},
		{"192.0.2.7 -d example.uk.com", exitOK, "domain example.uk.com expires"},
		{"soon.com", exitWarning, "expires in 20 days"},
		{"soon.com -w 10", exitOK, ";10:;7:"},
		{"soon.com -c 60", exitFail, ";60:;60:"},
		{"urgent.com", exitFail, "expires in 3 days"},
		{"urgent.com -w 5", exitWarning, ";5: "},
		{"expired.com -c 0", exitFail, "expired 3 days ago"},
		{"held.com", exitFail, `its status is "client hold"`},
		{"registrar.com", exitFail, "expires in 5 days"},
		{"dayonly.com", exitOK, "expires in"},
		{"moved.com", exitOK, "domain moved.com expires in 200 days"},
		{"free.com", exitFail, "free.com is not registered"},
		{"lost.com", exitUnknown, `answered "404 Not Found"`},
		{"limited.com", exitUnknown, "limits the rate of requests"},
		{"broken.com", exitUnknown, "503"},
		{"mute.com -t 0.3", exitUnknown, "didn't answer within 300 ms"},
		{"loop.com", exitUnknown, "more than 5 redirects"},
		{"nodate.com", exitUnknown, "publishes no expiry date"},
		{"zero.com", exitUnknown, "makes no sense"},
		{"page.com", exitUnknown, "sent no domain's data"},
		{"error.com", exitUnknown, "sent no domain's data"},
		{"deep.com", exitUnknown, "sent no domain's data"},
		{"huge.com", exitUnknown, "more than 1024 KiB"},
		{"example.de", exitUnknown, "no RDAP server for .de"},
		{"example.telecom", exitUnknown, "no RDAP server for .telecom"},
		{"192.0.2.7", exitUnknown, "name the domain with --domain"},
		{"db1", exitUnknown, "want a domain such as example.com"},
		{"co.uk", exitUnknown, "is a registry's suffix"},
		{"example.com -d a/../b.com", exitUnknown, "want a domain"},
		{"example.com -w 5 -c 9", exitUnknown, "at least as many days"},
		{"example.com -w soon", exitUnknown, "--warning: days"},
		{"example.com --each-address", exitUnknown, "asks the registry"},
	} {
		t.Run(c.args, func(t *testing.T) {
			t.Parallel()
			expectRun(t, nil, "domain", append(strings.Fields(c.args), "--bootstrap", server+"/dns.json"), c.exit, c.want)
		})
	}
}

func TestDomainServers(t *testing.T) {
	t.Parallel()
	plain := rdapServer(t)
	secure := httptest.NewUnstartedServer(http.RedirectHandler(plain+"/v1/domain/example.com", http.StatusFound))
	secure.Config.ErrorLog = quiet
	secure.StartTLS()
	defer secure.Close()
	ca := filepath.Join(t.TempDir(), "ca.pem")
	if err := os.WriteFile(ca, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: secure.Certificate().Raw}), 0o600); err != nil {
		t.Fatal(err)
	}
	expectRun(t, nil, "domain", []string{"example.de", "--server", plain + "/v1"}, exitOK, "expires in 200 days")
	for want, args := range map[string][]string{
		"connection refused":          {"--server", "http://127.0.0.1:" + closedPort(t)},
		"certificate":                 {"--server", secure.URL},
		"a server without TLS":        {"--server", secure.URL, "--ca-file", ca},
		"want a URL":                  {"--server", "127.0.0.1"},
		"read the list of registries": {"--bootstrap", plain + "/v1/domain/free.com"},
		"no RDAP bootstrap file":      {"--bootstrap", plain + "/v1/domain/page.com"},
	} {
		expectRun(t, nil, "domain", append(args, "example.com"), exitUnknown, want)
	}
}

func TestServerFor(t *testing.T) {
	const list = `{"services":[[["uk"],["http://a/","https://b/"]],[["co.uk"],["ftp://c/","https://d/"]],[["org.uk"]],[["me.uk"],[]]]}`
	for name, want := range map[string]string{"x.uk": "https://b/", "x.co.uk": "https://d/", "x.eco.uk": "https://b/", "x.me.uk": "https://b/"} {
		if got, err := serverFor([]byte(list), name); got != want {
			t.Errorf("%s: %q, %v; want %q", name, got, err, want)
		}
	}
}

// Whatever a server sends, only a web server is asked next, and OK needs a date in the future.
func FuzzRDAP(f *testing.F) {
	f.Add([]byte(`{"services":[[["com"],["https://rdap.example/"]]]}`))
	f.Add([]byte(`{"objectClassName":"domain","status":["active"],"events":[{"eventAction":"expiration","eventDate":"2030-01-01T00:00:00Z"}]}`))
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	f.Fuzz(func(t *testing.T, body []byte) {
		if server, err := serverFor(body, "example.com"); err == nil && !isWebURL(server) {
			t.Errorf("server %q", server)
		}
		r, err := parseRegistration(body)
		if err != nil {
			return
		}
		o := r.judge("example.com", dayBounds{}, now)
		checkForm(t, o.exit, o.String())
		if o.exit == exitOK && r.expires.Before(now) {
			t.Errorf("OK, but it expired at %v", r.expires)
		}
	})
}
