package main

import (
	"io"
	"io/fs"
	"maps"
	"net/http"
	"net/http/cookiejar"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/testrun"
)

// door is an address of a node, and the status that a stranger, a customer and an admin get there. Strangers are led to the login with 303.
type door struct {
	path                      string
	stranger, customer, admin int
}

// doors has addresses for each call that adds routes to a process. The web page and the API walk their own tables.
var doors = map[string][]door{
	`mux.Handle(metricsPage`:      {{"/metrics", 403, 403, 200}, {"/metrics?values=*", 403, 403, 200}},
	`mux.Handle(readyPage`:        nil, // It is public: see TestWhoMayScrape in internal/proc for its reasons.
	`p.HTTP.Handle("/"`:           {{"/", 303, 200, 200}, {"/nodes", 303, 403, 200}, {"/api/overview", 401, 403, 200}, {"/status", 200, 200, 200}},
	`p.HTTP.Handle(v1.Prefix+"/"`: {{"/api/v1/checks", 401, 403, 200}},
	`p.HTTP.Handle(Path+"{page}"`: {{"/status/acme", 303, 302, 302}, {"/status/rival", 303, 404, 302}},
	`p.HTTP.Handle(Path+"{page}/"`: {
		{"/status/shop/", 200, 200, 200},
		{"/status/acme/", 303, 200, 200},
		{"/status/acme/feed.atom", 303, 200, 200},
		{"/status/rival/", 303, 404, 200},
		{"/status/rival/feed.atom", 303, 404, 200},
	},
	// These are public: beats and alerts, which have secret addresses, and the status pages that need no login.
	`p.ServeBeats(func`: nil, `p.ServePublic(s.isPublic`: nil, `p.ServeSites(func`: nil, `p.Public.Handle("/"`: nil,
}

func TestNoRouteOfAProcessIsLeftOut(t *testing.T) {
	t.Parallel()
	adds := regexp.MustCompile(`\w+\.((HTTP|Public)\.Handle(Func)?|ServeBeats|ServePublic|ServeSites)\([^,(]*`)
	addsToOwnMux := regexp.MustCompile(adds.String() + `|mux\.Handle(Func)?\([^,(]*`)
	var found []string
	root := os.DirFS("../..")
	for _, top := range []string{"cmd", "internal", "pkg", "services"} {
		succeeds(t, fs.WalkDir(root, top, func(name string, _ fs.DirEntry, err error) error {
			if err != nil || !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") {
				return err
			}
			call := adds
			if strings.HasPrefix(name, "internal/proc/") {
				call = addsToOwnMux
			}
			text, err := fs.ReadFile(root, name)
			found = append(found, call.FindAllString(string(text), -1)...)
			return err
		}))
	}
	slices.Sort(found)
	if listed := slices.Sorted(maps.Keys(doors)); !slices.Equal(found, listed) {
		t.Errorf("the code adds routes with\n%q, and the table doors has\n%q", found, listed)
	}
}

// All requests come from loopback, as those of a proxy do.
func TestDoorsOfANode(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.write("people.d/carla", "role: operator")
	o.must("creds operator carla -o " + o.dir + "/carla.creds")
	o.await("carla.creds", "outages", "db.test")
	o.write("hosts.d/a.test/flag", "")
	o.write("status.d/acme/page", "title: Acme\nlogin: true\ncomponents:\n  Web: [a.test]\n")
	o.write("status.d/rival/page", "title: Rival\nlogin: true\ncomponents:\n  Database: [db.test]\n")
	o.write("people.d/carla", "role: viewer\nhosts: [\"@web\"]")
	o.write("people.d/boss", "role: admin")
	customer, admin := o.await("", "creds token carla", `dmonitor-\S+`), o.await("", "creds token boss", `dmonitor-\S+`)
	testrun.Await(t, 0, "the new files", func() bool {
		own, _ := o.send(customer, http.MethodGet, "/status/acme/", "")
		other, _ := o.send(admin, http.MethodGet, "/status/rival/", "")
		nodes, _ := o.send(customer, http.MethodGet, "/nodes", "")
		return own == http.StatusOK && other == http.StatusOK && nodes != http.StatusOK
	})
	for _, d := range slices.Concat(slices.Collect(maps.Values(doors))...) {
		for token, want := range map[string]int{"": d.stranger, customer: d.customer, admin: d.admin} {
			if got := o.status(token, d.path); got != want {
				t.Errorf("%s with %.25q: %d, want %d", d.path, token, got, want)
			}
		}
	}

	t.Log("A customer can't use the bus, and gets no new credentials for it.")
	if code, output := o.run("carla.creds", "outages"); code == 0 || strings.Contains(output, "db.test") {
		t.Errorf("her old credentials: %d %s", code, output)
	}
	if code, output := o.run("", "creds operator carla"); code != 2 || !strings.Contains(output, "customer") {
		t.Errorf("new credentials: %d %.200s", code, output)
	}

	t.Log("Whoever can read the key logs in as an admin.")
	jar, _ := cookiejar.New(nil)
	browser := &http.Client{Jar: jar, Transport: &http.Transport{DisableKeepAlives: true}}
	address, form, _ := strings.Cut(o.await("", "login", `http://\S+`), "?")
	reply, err := browser.Post(address, "application/x-www-form-urlencoded", strings.NewReader(form+"&to=/files"))
	succeeds(t, err)
	defer reply.Body.Close()
	if body, _ := io.ReadAll(reply.Body); reply.StatusCode != http.StatusOK || !strings.Contains(string(body), "people.d") {
		t.Errorf("the files: %s\n%s", reply.Status, body)
	}
}

// status returns the status of a GET. Without a token, it sends no Authorization header.
func (o *office) status(token, path string) int {
	r, err := http.NewRequestWithContext(o.t.Context(), http.MethodGet, "http://"+o.page+path, nil)
	succeeds(o.t, err)
	if token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	r.Close = true
	reply, err := new(http.Transport).RoundTrip(r)
	succeeds(o.t, err)
	defer reply.Body.Close()
	return reply.StatusCode
}
