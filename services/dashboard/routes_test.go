package dashboard

import (
	"html"
	"io"
	"maps"
	"net/http"
	"net/http/cookiejar"
	"net/http/httputil"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/faketime/memnet"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// reader follows links and fills in forms as a browser does, cookies and redirects included.
type reader struct {
	t      *testing.T
	client *http.Client
	first  string // the address of the first page, with a slash at its end
}

func newReader(t *testing.T, first string) *reader {
	jar, err := cookiejar.New(nil)
	must(t, err)
	return &reader{t, &http.Client{Jar: jar, Timeout: testrun.Patience()}, first}
}

// open returns a page, its text, and its address after redirects.
func (r *reader) open(address string) (code int, at *url.URL, body string) {
	r.t.Helper()
	return r.read(r.client.Get(address))
}

func (r *reader) read(res *http.Response, err error) (int, *url.URL, string) {
	r.t.Helper()
	must(r.t, err)
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	must(r.t, err)
	return res.StatusCode, res.Request.URL, string(body)
}

// post sends a form from the page that contains it.
func (r *reader) post(to, from string, form url.Values) (int, *url.URL, string) {
	r.t.Helper()
	req, err := http.NewRequest(http.MethodPost, to, strings.NewReader(form.Encode()))
	must(r.t, err)
	u, err := url.Parse(from)
	must(r.t, err)
	req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	req.Header.Set("Origin", u.Scheme+"://"+u.Host)
	return r.read(r.client.Do(req))
}

// logIn follows the link on the first page to the login form, and sends it.
func (r *reader) logIn(token string) {
	r.t.Helper()
	_, at, body := r.open(r.first + "login?to=/nodes")
	_, at, body = r.post(resolve(r.t, at, formOf(r.t, body, "login")), at.String(), url.Values{"token": {token}, "to": {"/nodes"}})
	if at.String() != r.first+"nodes" || !strings.Contains(body, "Log out") {
		r.t.Fatalf("after logging in at %s:\n%s", at, body)
	}
}

var (
	links = regexp.MustCompile(`<(\w+)[^>]*? (?:href|src|action)="([^"]*)"[^>]*>`)
	forms = regexp.MustCompile(`(?s)<form method="post" action="([^"]*)"`)
)

func formOf(t *testing.T, body, action string) string {
	t.Helper()
	for _, m := range forms.FindAllStringSubmatch(body, -1) {
		if strings.HasSuffix(m[1], action) {
			return html.UnescapeString(m[1])
		}
	}
	t.Fatalf("no form for %s in\n%s", action, body)
	return ""
}

func resolve(t *testing.T, page *url.URL, link string) string {
	t.Helper()
	u, err := page.Parse(link)
	must(t, err)
	u.Fragment = ""
	return u.String()
}

// crawl follows all links from some pages, and returns the addresses of the pages that it found, relative to the first page. A broken
// link, or one to another site, fails the test.
func (r *reader) crawl(from ...string) []string {
	r.t.Helper()
	seen := map[string]bool{}
	for queue := from; len(queue) > 0; queue = queue[1:] {
		address := queue[0]
		if seen[address] || len(seen) > 400 {
			continue
		}
		seen[address] = true
		code, at, body := r.open(address)
		if code != http.StatusOK {
			r.t.Errorf("%s: %d\n%s", address, code, body)
			continue
		}
		if strings.HasPrefix(body, "<!doctype") && !strings.HasSuffix(strings.TrimSpace(body), "</html>") {
			r.t.Errorf("%s is half a page:\n%s", address, body)
		}
		for _, m := range links.FindAllStringSubmatch(body, -1) {
			to := resolve(r.t, at, html.UnescapeString(m[2]))
			switch {
			case strings.Contains(m[0], "noopener"), m[1] == "use", strings.Contains(m[0], "nofollow"): // a runbook, a sign, the endless calendar
			case !strings.HasPrefix(to, r.first):
				r.t.Errorf("%s links to %s, which is not below %s", address, to, r.first)
			case m[1] == "form" && strings.Contains(m[0], `method="post"`):
				if hasNoFields := strings.Contains(to, "/logout") || strings.HasSuffix(to, "/do/device"); hasNoFields || seen["form "+to] {
					continue
				}
				seen["form "+to] = true
				if code, _, body := r.post(to, to, nil); code != http.StatusBadRequest && code != http.StatusForbidden {
					r.t.Errorf("%s has a form for %s, where nobody misses its fields: %d %s", address, to, code, body)
				}
			default:
				queue = append(queue, to)
			}
		}
	}
	var pages []string
	for address := range seen {
		if path, ok := strings.CutPrefix(address, r.first); ok {
			pages = append(pages, "/"+path)
		}
	}
	slices.Sort(pages)
	return pages
}

// below serves a dashboard below /monitor/, as a web server in front does. Some web servers send the path that they removed.
func (s *stage) below(named bool) string {
	target, err := url.Parse(s.srv.URL)
	must(s.t, err)
	proxy := &httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
		r.SetURL(target)
		r.SetXForwarded()
		r.Out.Host = r.In.Host
		if named {
			r.Out.Header.Set(headerPrefix, "/monitor")
		}
	}}
	mux := http.NewServeMux()
	mux.Handle("/monitor/", http.StripPrefix("/monitor", proxy))
	srv := memnet.Server(s.t, mux)
	s.t.Cleanup(srv.Close)
	return srv.URL + "/monitor/"
}

// newFullStage is a stage that has all kinds of pages.
func newFullStage(t *testing.T) (*stage, *key.Ring) {
	t.Helper()
	ring := bustest.NewRing(t)
	return newStage(t, Options{Key: func() *key.Ring { return ring }, Public: []string{"shop.*", "mail.*"}, Manual: smallManual(t)}), ring
}

// After a bad night, every page works and no link is broken: for an operator, also behind a web server that
// serves dmonitor below a path. A stranger there finds the login and the public page.
func TestEveryLink(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, ring := newFullStage(t)
		open, over := s.night()
		token := token(t, ring, "ann", time.Now())

		asked := url.Values{"at": {time.Now().Add(-time.Minute).UTC().Format(time.RFC3339)}}.Encode()
		every := map[string]string{ // a page for each route
			"/{$}": "/", "/host/{host}": "/host/" + gateway.Host, "/check/{host}/{test}": "/check/shop.example.com/https", "/why/{host}/{test}": "/why/mail.example.com/smtp?" + asked,
			"/outage/{outage}": "/outage/" + open, "/nodes": "/nodes", "/notices": "/notices", "/notices/test": "/notices/test", "/add": "/add", "/status": "/status",
			"/outages": "/outages", "/silences": "/silences", "/oncall": "/oncall", "/reports": "/reports", "/audit": "/audit", "/login": "/login",
			"/expiring": "/expiring", "/incidents": "/incidents", "/alert": "/alert", mePath: mePath, turnPath: turnPath + "?rota=ops",
			manualPath: manualPath, manualPath + "/{file...}": manualPath + "/index.html",
		}
		noPages := []string{livePath, "/reports/download", "/reports/oncall", editPath, editPath + "/{host}/{test}", changePath, filesPath, filePath, customerPagePath} // for an operator
		for _, rt := range s.d.routes {
			isPage := rt.method == http.MethodGet && rt.who != anybody && !strings.HasPrefix(rt.pattern, "/api/") && !slices.Contains(noPages, rt.pattern)
			if isPage && every[rt.pattern] == "" {
				t.Errorf("no page of %s is tried", rt.pattern)
			}
		}
		for _, c := range []events.Check{shop, mail, db, www, gateway} {
			every["check "+c.String()], every["why "+c.String()] = "/check/"+c.String(), "/why/"+c.String()
		}
		every["over"], every["never configured"], every["behind a slash"] = "/outage/"+over, "/why/"+gone.String(), "/status/"

		for name, r := range map[string]*reader{
			"operator":              newReader(t, s.srv.URL+"/"),
			"operator below a path": newReader(t, s.below(false)), "operator below a path that is named": newReader(t, s.below(true)),
		} {
			t.Log(name)
			r.logIn(token)
			var from []string
			for _, page := range slices.Sorted(maps.Values(every)) {
				from = append(from, r.first+page[1:])
			}
			found := r.crawl(r.first)
			for _, page := range []string{"/nodes", "/notices", "/notices/test", "/outage/" + open, "/outage/" + over, "/check/" + db.String(), "/why/" + shop.String(), "/host/" + gateway.Host} {
				if !slices.Contains(found, page) {
					t.Errorf("no way leads from the overview to %s, of %q", page, found)
				}
			}
			r.crawl(from...)
		}
	})
}

func TestUrgentProblemsAreOnEveryPage(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, _ := newFullStage(t)
		s.night()
		for _, page := range []string{"/", "/nodes", "/check/" + www.String(), "/why/" + www.String(), "/nowhere"} {
			body := s.until(page, "535 5.7.8") // If the node answers late, its problems are missing until it is asked again.
			if _, main, _ := strings.Cut(body, "<main"); !strings.Contains(strings.SplitN(main, "<h1", 2)[0], "535 5.7.8") {
				t.Errorf("%s: the urgent problem is not at the top:\n%s", page, body)
			}
		}
		s.until("/", "hosts.d/www.example.com/http:3: unknown key", "Repair the file", "certificate expires in 9 days", `href="./nodes#node-sgp"`)
		if body := s.get("/status").body; strings.Contains(body, "Everything is OK") || strings.Contains(body, "535 5.7.8") || !strings.Contains(body, "Monitoring is limited") {
			t.Errorf("the page for everybody:\n%s", body)
		}
	})
}

func TestEveryLinkOfAStranger(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, _ := newFullStage(t)
		s.night()
		r := newReader(t, s.below(false))
		r.crawl(r.first, r.first+"status", r.first+"login")
		if _, at, _ := r.open(r.first + "check/shop.example.com/https"); at.String() != r.first+"login?to=%2Fcheck%2Fshop.example.com%2Fhttps" {
			t.Errorf("a stranger is led to %s", at)
		}
	})
}
