package access

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/pkg/bus/bustest"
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
		clear(other.ledger.LoggedOut)
		if other.role(phone) != "" || other.role(renewed) != Admin {
			t.Error("a node of format 8 would let the phone in, or the laptop not")
		}
	})
}
