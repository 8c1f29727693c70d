package editor

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/sitelist"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// list returns "CHECK FATE" for each item.
func (s *stage) list(r ListRequest) string {
	s.t.Helper()
	r.Form.Kind = KindURL
	l, err := s.AddList(s.t.Context(), r)
	s.must(err)
	var all []string
	for _, it := range l.Items() {
		all = append(all, fmt.Sprint(it.Check, " ", it.Fate))
	}
	return strings.Join(all, "; ")
}

func TestWhatAListWouldAdd(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, map[string]string{"hosts.d/file.test/site": "url: https://file.test", "hosts.d/file.test/web": "plugin: ping"})
		s.put("old.test/home", "url: https://OLD.test")
		_, err := s.Put(t.Context(), Request{Who: ann, Check: events.Check{Host: "rival.test", Test: "web"}, Group: new("rival")}, "url: https://rival.test/")
		s.must(err)
		for _, c := range []struct{ rule, text, want string }{
			{
				"each URL of a host gets a name", "a.test\nhttp://a.test\na.test/?x=1\na.test/a/b\na.test/a-b",
				"a.test/web new; a.test/web-80 new; a.test/web-2 new; a.test/a-b new; a.test/a-b-2 new",
			},
			{"a file has the URL, or only the name", "file.test\nfile.test/?x", "file.test/site exists; file.test/web-2 new"},
			{"a check joins, but not from another group", "old.test\nrival.test", "old.test/home joins; rival.test/web refused"},
			{"an editor's limits apply", "http://127.0.0.1/", "127.0.0.1/web refused"},
		} {
			if got := s.list(ListRequest{Who: ann, Form: Form{URL: c.text, Group: "acme"}, DryRun: true}); got != c.want {
				t.Errorf("%s: %s", c.rule, got)
			}
		}
		if got := s.list(ListRequest{Who: web, Form: Form{URL: "web1.test\nold.test"}, DryRun: true}); got != "web1.test/web new; old.test/home refused" {
			t.Errorf("a limited editor: %s", got)
		}
		for want, r := range map[int]ListRequest{
			http.StatusForbidden:           {Who: web, Form: Form{Kind: KindURL, URL: "web1.test", Group: "acme"}, DryRun: true},
			http.StatusUnprocessableEntity: {Who: ann, Form: Form{Kind: KindURL, URL: "a.test", Interval: "often"}, DryRun: true},
		} {
			if _, err := s.AddList(t.Context(), r); status(err) != want {
				t.Errorf("%v, want the status %d", err, want)
			}
		}
	})
}

func TestAddingAList(t *testing.T) {
	var requests atomic.Int32
	mux := http.NewServeMux()
	mux.HandleFunc("/", func(http.ResponseWriter, *http.Request) { requests.Add(1) })
	mux.HandleFunc("/login", func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusUnauthorized) })
	mux.HandleFunc("/dns.json", func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintf(w, `{"services":[[["test","example"],["http://%s/"]]]}`, r.Host)
	})
	mux.HandleFunc("/domain/{name}", func(w http.ResponseWriter, r *http.Request) {
		action := map[string]string{".test": "expiration", ".example": "registration"}[filepath.Ext(r.URL.Path)]
		fmt.Fprintf(w, `{"events":[{"eventAction":%q,"eventDate":"2100-01-01"}]}`, action)
	})
	server := httptest.NewServer(mux) // It has a real socket, so it runs outside the fake time.
	t.Cleanup(server.Close)
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, nil)
		s.o.Registries = server.URL + "/dns.json"
		s.must(os.WriteFile(filepath.Join(s.o.Config, "editors.yaml"), []byte("networks: [127.0.0.1]"), 0o600))

		r := ListRequest{Who: ann, Form: Form{URL: server.URL + "\n" + server.URL + "/login", Group: "acme", Interval: "5m"}, DryRun: true}
		if s.list(r); s.published() != "" || requests.Load() > 0 {
			t.Error("a dry run stores checks, or requests sites")
		}
		r.DryRun = false
		for _, want := range []string{"127.0.0.1/web new; 127.0.0.1/login new", "127.0.0.1/web exists; 127.0.0.1/login exists"} {
			if got := s.list(r); got != want || requests.Load() != 1 || s.groups() != "map[acme:map[127.0.0.1:true]]" {
				t.Errorf("%s after %d requests, with the groups %s", got, requests.Load(), s.groups())
			}
		}
		login, err := s.Get(t.Context(), ann, events.Check{Host: "127.0.0.1", Test: "login"})
		if err != nil || !strings.HasSuffix(login.Text, "  - status in [2xx, 401]\ninterval: 5m\n") {
			t.Errorf("%q, %v", login.Text, err)
		}

		hosts := []string{"www.a.test", "a.test", "shop.b.test", "shop.c.test", "www.c.test", "no-date.example", "no-registry.invalid"}
		for _, host := range hosts { // So they aren't new, and get no request.
			s.put(host+"/web", "url: https://"+host)
		}
		r = ListRequest{Who: ann, Form: Form{URL: strings.Join(hosts, "\n"), Group: "bob"}, Domains: true}
		for _, fate := range []Fate{FateNew, FateExists} {
			want := fmt.Sprintf("a.test/domain %s; b.test/domain %[1]s; www.c.test/domain %[1]s; ", fate) +
				"no-date.example/domain left out; no-registry.invalid/domain left out"
			if got := s.list(r); !strings.HasSuffix(got, want) || strings.Count(s.published(), "/domain ") != 3 {
				t.Errorf("%s; in force: %s", got, s.published())
			}
		}
	})
}

func TestThereIsRoomForTheLongestList(t *testing.T) {
	t.Parallel()
	r := newRoom(nil, events.Catalog{})
	for i := range 2 * sitelist.MaxSites { // Each site has a domain.
		f := Form{Kind: KindURL, URL: fmt.Sprintf("https://s%d.test/%s", i, strings.Repeat("x", sitelist.MaxBytes/sitelist.MaxSites))}
		parsed, _ := confdir.ParseCheckText(f.Check(), []byte(f.File()), confdir.Defaults{})
		if err := r.take(parsed, f.File()); err != nil {
			t.Fatal(err)
		}
	}
	if len(r.sizes) != 2*sitelist.MaxSites || r.total > store.RoomForChecks()/8 {
		t.Errorf("%d checks take %d bytes", len(r.sizes), r.total)
	}
}

func TestAURLWithWhiteSpaceIsRefused(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, nil)
		for text, isRefused := range map[string]bool{
			"url: https://a.test/ https://b.test/":            true,
			`url: "https://a.test/a\u00a0b"`:                  true,
			"url: https://a.test\nsteps:\n  - get: /?q=a b":   true,
			`url: " https://a.test/a%20b?node={{ node }}   "`: false,
		} {
			_, err := s.Put(t.Context(), request(ann, "a.test/web"), text)
			if isRefused != (err != nil) || isRefused && !strings.Contains(err.Error(), "white space") {
				t.Errorf("%s: %v", text, err)
			}
		}
	})
}

// Each request to a site that hangs takes 3 s, so these would take 15 s. The sockets are real, and so is the time.
func TestFirstRequestsEnd(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }))
	t.Cleanup(server.Close)
	b := &batch{Editor: &Editor{o: Options{Config: t.TempDir()}}}
	if err := os.WriteFile(filepath.Join(b.o.Config, "editors.yaml"), []byte("networks: [127.0.0.1]"), 0o600); err != nil {
		t.Fatal(err)
	}
	b.allowed = b.readEditors
	sites := slices.Repeat([]Item{{Fate: FateNew, form: Form{Kind: KindURL, URL: server.URL}}}, 5*requestsAtOnce)
	b.requestSites(t.Context(), sites)
	if last := sites[len(sites)-1]; last.Fate != FateNew || !strings.Contains(last.Note, "the time for first requests was over") {
		t.Errorf("the last site is %s: %s", last.Fate, last.Note)
	}
}

func TestAListTakesNoHostFromAnotherGroup(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, map[string]string{"groups.d/acme/hosts": "file.test\nboth.test", "groups.d/acme/ssh": ""})
		for host, group := range map[string]string{"both.test": "acme", "stored.test": "rival"} {
			_, err := s.Put(t.Context(), Request{Who: ann, Check: events.Check{Host: host, Test: "web"}, Group: &group}, "url: https://"+host)
			s.must(err)
		}
		for host, want := range map[string]string{
			"file.test":        "new: its host stays in the group acme until you remove it from groups.d/acme/hosts",
			"both.test":        "refused: its host is in the group acme; to move it",
			"stored.test":      "refused: its host is in the group rival; to move it",
			"stored.test/shop": "refused: its host is in the group rival; to move it",
			"new.test":         "new: ",
		} {
			l, err := s.AddList(t.Context(), ListRequest{Who: ann, Form: Form{Kind: KindURL, URL: host, Group: "bob"}, DryRun: true})
			s.must(err)
			if got := string(l.Items()[0].Fate) + ": " + l.Items()[0].Note; !strings.HasPrefix(got, want) {
				t.Errorf("%s: %q, want %q", host, got, want)
			}
		}
	})
}

func TestASharedDomainGetsNoRecipientsOfACustomer(t *testing.T) {
	t.Parallel()
	const owner = "owner@acme.example"
	for host, want := range map[string]string{"acme.test": owner, "www.acme.test": owner, "acme.agency.test": ""} {
		p := newPlanner(ListRequest{Who: ann, Form: Form{Recipients: owner}}, events.Catalog{}, nil)
		domain := p.domains([]Item{{Check: events.Check{Host: host, Test: "web"}}})[0]
		if domain.form.Recipients != want {
			t.Errorf("%s gives %s the recipients %q, want %q", host, domain.Check, domain.form.Recipients, want)
		}
	}
}
