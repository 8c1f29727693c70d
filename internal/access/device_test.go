package access

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func (n *node) sessionBy(link string) (*http.Cookie, error) {
	w := httptest.NewRecorder()
	err := n.LogInByLink(w, request("https://nas/"), link)
	return cookieOf(w, SessionCookie), err
}

func TestDeviceLink(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, ring := faketime.Member(t).Bus(0), bustest.NewRing(t)
		configure(t, b, events.Person{Name: "ann", Role: Editor})
		n := start(t, b, ring, "")
		laptop := n.logIn(must(ring.PersonToken("ann", time.Now(), time.Now().Add(time.Hour))))
		link := func() string {
			return must(url.Parse(must(n.DeviceLink(request("/", laptop), "https://a.example")))).Query().Get("link")
		}
		refused := func(link, why string) {
			t.Helper()
			if _, err := n.sessionBy(link); err == nil || !strings.Contains(err.Error(), why) {
				t.Errorf("got %v, want %q", err, why)
			}
		}
		first, late := link(), link()
		n.ahead.Store(int64(DeviceLinkLife - time.Minute))
		phone := must(n.sessionBy(first))
		if n.role(phone) != Editor || !phone.Expires.Equal(laptop.Expires) {
			t.Errorf("the phone is %q until %v, and the laptop expires at %v", n.role(phone), phone.Expires, laptop.Expires)
		}
		refused(first, "used already")
		n.ahead.Store(int64(DeviceLinkLife))
		refused(late, "expired")

		unused := link()
		n.LogOut(httptest.NewRecorder(), request("/", laptop))
		refused(unused, "has ended")
		if _, err := n.DeviceLink(request("/", laptop), ""); err == nil || n.role(phone) != Editor {
			t.Errorf("after the laptop's logout, it gets a link (%v), or the phone is logged out", err)
		}
		script := request("/")
		script.Header.Set("Authorization", "Bearer "+tokenOf(ring, "ann"))
		if _, err := n.DeviceLink(script, ""); err == nil {
			t.Error("a token gets a link")
		}
	})
}

func TestALongSessionLastsAYear(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, ring := faketime.Member(t).Bus(0), bustest.NewRing(t)
		configure(t, b, events.Person{Name: "ann", Role: Admin})
		n := start(t, b, ring, "")
		usual := must(n.sessionBy(newLink(ring, "ann")))
		n.o.LAN = true
		long := must(n.sessionBy(newLink(ring, "ann")))
		n.o.LAN = false // The test's other requests come from a public address.
		byToken := n.logIn(tokenOf(ring, "ann"))
		n.ahead.Store(int64(LongSessionLife - time.Hour))
		if n.role(long) != Admin || n.role(usual) != "" || n.role(byToken) != "" {
			t.Errorf("after almost a year: long %q, usual %q, by a token %q", n.role(long), n.role(usual), n.role(byToken))
		}
		n.ahead.Store(int64(LongSessionLife))
		if n.role(long) != "" {
			t.Error("it lasts longer")
		}
	})
}

func TestLogOutOthers(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, ring, data := faketime.Member(t).Bus(0), bustest.NewRing(t), t.TempDir()
		configure(t, b, events.Person{Name: "ann", Role: Admin}, events.Person{Name: "bob", Role: Viewer})
		n, other := start(t, b, ring, data), start(t, b, ring, "")
		token := tokenOf(ring, "ann")
		n.o.LAN = true // These sessions last a year.
		laptop, phone, bob := must(n.sessionBy(newLink(ring, "ann"))), must(n.sessionBy(newLink(ring, "ann"))), must(n.sessionBy(newLink(ring, "bob")))
		n.o.LAN = false
		thiefs := must(url.Parse(must(n.DeviceLink(request("/", phone), "https://a.example")))).Query().Get("link")
		time.Sleep(time.Second)

		w, r := httptest.NewRecorder(), request("/", laptop)
		must(n.LogOutOthers(w, r, must(n.Person(r))))
		renewed := cookieOf(w, SessionCookie)
		if !renewed.Expires.Equal(laptop.Expires) {
			t.Errorf("the laptop's session ends %v instead of %v", renewed.Expires, laptop.Expires)
		}
		if _, err := n.sessionBy(thiefs); err == nil {
			t.Error("a link from the phone still works")
		}
		time.Sleep(time.Second)
		n.stop()
		restarted := start(t, b, ring, data)
		restarted.ahead.Store(int64(LongSessionLife - 24*time.Hour))
		restarted.ledger.save() // That drops what has expired.
		for name, at := range map[string]*node{"another node": other, "months later": restarted} {
			if at.role(phone) != "" || at.role(renewed) != Admin || at.role(bob) != Viewer {
				t.Errorf("%s: the phone is %q, the laptop %q, and bob %q", name, at.role(phone), at.role(renewed), at.role(bob))
			}
		}
		if other.role(other.logIn(token)) != Admin {
			t.Error("her token has ended")
		}
	})
}

func TestAColleaguesLinkEndsWithItsMaker(t *testing.T) {
	ann, bob := events.Person{Name: "ann", Role: Admin}, events.Person{Name: "bob", Role: Admin}
	for name, end := range map[string]func(n *node, phone *http.Request){
		"she logs out": func(n *node, phone *http.Request) { n.LogOut(httptest.NewRecorder(), phone) },
		"she logs out her other devices": func(n *node, _ *http.Request) {
			laptop := request("/", n.logIn(tokenOf(n.o.Key(), "ann")))
			must(n.LogOutOthers(httptest.NewRecorder(), laptop, must(n.Person(laptop))))
		},
		"she is no admin any more": func(n *node, _ *http.Request) { configure(n.t, n.o.Bus, events.Person{Name: "ann", Role: Editor}, bob) },
	} {
		t.Run(name, func(t *testing.T) {
			faketime.Test(t, func(t *testing.T) {
				b, ring := faketime.Member(t).Bus(0), bustest.NewRing(t)
				configure(t, b, ann, bob)
				n, other := start(t, b, ring, ""), start(t, b, ring, "")
				phone, script := request("/", n.logIn(tokenOf(ring, "ann"))), request("/")
				script.Header.Set("Authorization", "Bearer "+tokenOf(ring, "ann"))
				link := func(r *http.Request) string {
					return must(url.Parse(must(n.LinkFor(must(n.Person(r)), "bob", "https://a.example")))).Query().Get("link")
				}
				bobs, unused, scripts := must(other.sessionBy(link(phone))), link(phone), link(script)
				time.Sleep(time.Second)
				end(n, phone)
				time.Sleep(time.Second)
				if err := other.useLink(unused); err == nil || other.role(bobs) != Admin {
					t.Errorf("the unused link: %v; bob, who has used his, is %q", err, other.role(bobs))
				}
				_, err := n.Person(script)
				if isAdmin := err == nil && must(n.Person(script)).Is(Admin); (other.useLink(scripts) == nil) != isAdmin {
					t.Errorf("the link that her token has made works: %t", !isAdmin)
				}
			})
		})
	}
}

// Whoever can read the key is an admin, with people and without. A file with the same name isn't hers.
func TestKeyHolder(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, ring := faketime.Member(t).Bus(0), bustest.NewRing(t)
		configure(t, b)
		n := start(t, b, ring, "")
		cookie := must(n.sessionBy(newLink(ring, "")))
		if n.role(cookie) != Admin {
			t.Errorf("without people she is %q", n.role(cookie))
		}
		configure(t, b, events.Person{Name: KeyHolder, Role: Viewer})
		time.Sleep(time.Second)
		p := must(n.Person(request("/", cookie)))
		if _, hasFile := p.File(); hasFile || !p.Can(Admin, Everything) {
			t.Errorf("she is taken for the person: %+v", p)
		}
		if role := n.role(must(n.sessionBy(newLink(ring, KeyHolder)))); role != Viewer {
			t.Errorf("the person of that name is %q", role)
		}
	})
}

// A calendar that somebody has subscribed to ends when she becomes a customer.
func TestACustomerHasNoFeed(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, ring := faketime.Member(t).Bus(0), bustest.NewRing(t)
		configure(t, b, events.Person{Name: "carla", Role: Viewer})
		n := start(t, b, ring, "")
		if err := n.SetFeed(t.Context(), must(n.Person(request("/", n.logIn(tokenOf(ring, "carla"))))), 0, true); err != nil {
			t.Fatal(err)
		}
		secret := must(n.Feed(t.Context(), "carla")).Secret
		must(n.OpenFeed(t.Context(), "carla", secret))
		configure(t, b, events.Person{Name: "carla", Role: Viewer, Hosts: []string{"www"}})
		time.Sleep(time.Second)
		if _, err := n.OpenFeed(t.Context(), "carla", secret); err == nil {
			t.Error("she still gets the calendar")
		}
	})
}
