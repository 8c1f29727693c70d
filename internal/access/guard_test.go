package access

import (
	"context"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// node is a running guard whose clock a test can advance.
type node struct {
	*Guard
	t     *testing.T
	ahead atomic.Int64
	log   testkit.Log
	stop  func()
}

func start(t *testing.T, b *bus.Bus, ring *key.Ring, data string) *node {
	n := &node{t: t}
	n.Guard = New(Options{
		Bus: b, Node: "n", Key: func() *key.Ring { return ring }, Data: data, Log: zerolog.New(&n.log),
		Now: func() time.Time { return time.Now().Add(time.Duration(n.ahead.Load())) },
	})
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { _ = n.Run(ctx) })
	n.stop = func() { cancel(); running.Wait() }
	t.Cleanup(n.stop)
	return n
}

func configure(t *testing.T, b *bus.Bus, people ...events.Person) {
	t.Helper()
	if err := b.PutContribution(t.Context(), events.Contribution{Node: "n0", Time: time.Now(), Logins: events.Logins{People: people}}); err != nil {
		t.Fatal(err)
	}
}

func request(target string, cookies ...*http.Cookie) *http.Request {
	r := httptest.NewRequest(http.MethodGet, target, nil)
	for _, c := range cookies {
		r.AddCookie(c)
	}
	return r
}

func cookieOf(w *httptest.ResponseRecorder, name string) *http.Cookie {
	all := w.Result().Cookies()
	if i := slices.IndexFunc(all, func(c *http.Cookie) bool { return c.Name == name }); i >= 0 {
		return all[i]
	}
	return nil
}

func (n *node) logIn(token string) *http.Cookie {
	n.t.Helper()
	w := httptest.NewRecorder()
	if err := n.LogIn(w, request("/"), token); err != nil {
		n.t.Fatal(err)
	}
	return cookieOf(w, SessionCookie)
}

func (n *node) role(c *http.Cookie) Role {
	p, _ := n.Person(request("/", c))
	return p.Role
}

func (n *node) useLink(link string) error {
	return n.LogInByLink(httptest.NewRecorder(), request("/"), link)
}

func newLink(ring *key.Ring, name string) string {
	return must(url.Parse(must(Link{Page: "http://localhost", Name: name, Life: time.Hour}.URL(ring, time.Now())))).Query().Get("link")
}

func tokenOf(ring *key.Ring, name string) string {
	return must(ring.PersonToken(name, time.Now(), time.Now().Add(key.TokenLife)))
}

func count(c prometheus.Counter) float64 {
	var m dto.Metric
	_ = c.Write(&m)
	return m.GetCounter().GetValue()
}

func logins(t *testing.T, b *bus.Bus) (all []string) {
	entries, _ := store.NewAudit(b).List(t.Context(), store.AuditFilter{Kind: store.AuditLogin})
	for _, e := range slices.Backward(entries) {
		all = append(all, e.Who()+" "+e.What())
	}
	return all
}

var ann = events.Person{Name: "ann", Role: Editor}

// A session is valid on every node for 30 days. It follows the person's file, and ends with a logout on any node.
func TestSession(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, ring := faketime.Member(t).Bus(0), bustest.NewRing(t)
		configure(t, b, ann)
		one, two := start(t, b, ring, ""), start(t, b, ring, "")
		first, second := one.logIn(tokenOf(ring, "ann")), one.logIn(tokenOf(ring, "ann"))
		for ahead, want := range map[time.Duration]Role{0: Editor, SessionLife - time.Hour: Editor, SessionLife: ""} {
			if two.ahead.Store(int64(ahead)); two.role(first) != want {
				t.Errorf("on another node after %v: role %q, want %q", ahead, two.role(first), want)
			}
		}
		two.ahead.Store(0)
		two.LogOut(httptest.NewRecorder(), request("/", first))
		testkit.Eventually(t, "the other node knows of the logout", func() bool { return one.role(first) == "" })
		if late := start(t, b, ring, ""); late.role(first) != "" || late.role(second) != Editor {
			t.Errorf("on a node that starts later, the ended session is %q and the other one %q", late.role(first), late.role(second))
		}
		if start(t, b, bustest.NewRing(t), "").role(second) != "" {
			t.Error("a session is valid without its key")
		}
		configure(t, b, events.Person{Name: "ann", Role: Viewer})
		testkit.Eventually(t, "the edit counts", func() bool { return one.role(second) == Viewer })
		configure(t, b)
		testkit.Eventually(t, "she is locked out", func() bool { return one.role(second) == "" })
		configure(t, b, ann)
		testkit.Eventually(t, "somebody has that name again", func() bool { _, _, err := one.token(t.Context(), tokenOf(ring, "ann")); return err == nil })
		testkit.Eventually(t, "her session stays ended on a new node", func() bool { return start(t, b, ring, "").role(second) == "" })
		if one.role(second) != "" {
			t.Error("the session of somebody who was removed has come back")
		}
		const in = "ann logged in: with a token, from 192.0.2.1"
		if got := logins(t, b); !slices.Equal(got, []string{in, in, "ann logged out"}) {
			t.Errorf("the audit has %q", got)
		}
	})
}

// Of many who use a link at once on several nodes, one gets in. Looking at it doesn't use it up.
func TestLinkWorksOnce(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, ring := faketime.Member(t).Bus(0), bustest.NewRing(t)
		configure(t, b, ann)
		nodes := []*node{start(t, b, ring, ""), start(t, b, ring, ""), start(t, b, ring, "")}
		for range 20 {
			link := newLink(ring, "ann")
			var in atomic.Int32
			var all sync.WaitGroup
			for _, n := range nodes {
				if p, err := n.LinkOwner(request("/"), link); err != nil || p.Name != "ann" {
					t.Fatalf("a look at the link: %v, %v", p, err)
				}
			}
			for i := range 6 {
				all.Go(func() {
					if nodes[i%3].useLink(link) == nil {
						in.Add(1)
					}
				})
			}
			if all.Wait(); in.Load() != 1 {
				t.Fatalf("%d got in with one link", in.Load())
			}
			if _, err := nodes[0].LinkOwner(request("/"), link); err == nil {
				t.Fatal("a look at the used link finds it valid")
			}
		}
		n := start(t, b, ring, "")
		session := n.logIn(tokenOf(ring, "ann")).Value
		for name, link := range map[string]string{
			"cut off": newLink(ring, "ann")[:90], "of another cluster": newLink(bustest.NewRing(t), "ann"), "without a file": newLink(ring, "bob"), "a session": session,
		} {
			if got := status(n.useLink(link)); got != http.StatusUnauthorized {
				t.Errorf("%s: %d", name, got)
			}
		}
		if n.role(&http.Cookie{Name: SessionCookie, Value: newLink(ring, "ann")}) != "" {
			t.Error("a link is a session")
		}
		if n.ahead.Store(int64(time.Hour)); n.useLink(newLink(ring, "ann")) == nil {
			t.Error("an expired link works")
		}
	})
}

// Failed logins are limited by address, and counted. They keep out nobody who has a valid token. Writes are limited by person.
func TestRateLimits(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, ring := faketime.Member(t).Bus(0), bustest.NewRing(t)
		configure(t, b, ann)
		n := start(t, b, ring, "")
		try := func(from, token string) int {
			r := request("/")
			r.RemoteAddr = from
			r.Header.Set("Authorization", "bearer "+token)
			r.Header.Set("X-Forwarded-For", time.Now().String())
			_, err := n.Bearer(r)
			return status(err)
		}
		for i := range failuresAtOnce {
			if got := try("[2001:db8::1]:1", "wrong"); got != http.StatusUnauthorized {
				t.Fatalf("attempt %d: %d", i, got)
			}
		}
		got := []int{try("[2001:db8::2]:2", "wrong"), try("[2001:db8::1]:1", tokenOf(ring, "ann")), try("192.0.2.9:1", "wrong")}
		if want := []int{http.StatusTooManyRequests, http.StatusOK, http.StatusUnauthorized}; !slices.Equal(got, want) {
			t.Errorf("the same network, a valid token, another address: %v, want %v", got, want)
		}
		if failed, logged := count(n.metrics.failed.WithLabelValues("bearer")), n.log.Count("could not log in"); failed != failuresAtOnce+2 || logged != failuresAtOnce+1 {
			t.Errorf("%v failures are counted, and %d logged", failed, logged)
		}
		for range writesAtOnce {
			if err := n.Write(Person{Name: "ann"}); err != nil {
				t.Fatal(err)
			}
		}
		if status(n.Write(Person{Name: "ann"})) != http.StatusTooManyRequests || n.Write(Person{Name: "bob"}) != nil {
			t.Error("want a limit of writes for each person")
		}
	})
}

// A person's token can't be made an operator's, and is worth nothing on the bus.
func TestTokenStaysLimited(t *testing.T) {
	ring := bustest.NewRing(t)
	token := tokenOf(ring, "ann")
	for _, text := range []string{token, strings.Replace(token, "-person-", "-token-", 1)} {
		if _, err := ring.CheckToken(text, time.Now()); err == nil {
			t.Errorf("%s is an operator's token", text)
		}
	}
	if _, err := key.ParseCreds("file", []byte(token)); err == nil {
		t.Error("it is read as credentials")
	}
	if _, err := ring.Verify(token, "", nil, time.Now()); err == nil {
		t.Error("the bus accepts it")
	}
}

// Only the texts that a key has made prove anything.
func FuzzCredentials(f *testing.F) {
	ring := bustest.NewRing(f)
	token, link := tokenOf(ring, "ann"), newLink(ring, "ann")
	f.Add(token)
	f.Add(link)
	f.Add(`{"unstored":[{"id":"a.>"}]}`)
	f.Fuzz(func(t *testing.T, text string) {
		if _, err := tokenClaim(ring, text, time.Now()); err == nil && strings.TrimSpace(text) != token {
			t.Errorf("%q is a token", text)
		}
		if c, err := open[claim](ring, forLink, text); err == nil && c.ID != must(open[claim](ring, forLink, link)).ID {
			t.Errorf("%q is a link", text)
		}
		if _, err := open[claim](ring, forSession, text); err == nil {
			t.Errorf("%q is a session", text)
		}
		state, _ := decodeLedger([]byte(text))
		if slices.ContainsFunc(state.Unstored, func(s store.Spent) bool { return strings.ContainsAny(s.ID, ".*> ") }) {
			t.Errorf("%q leads to another subject", text)
		}
	})
}
