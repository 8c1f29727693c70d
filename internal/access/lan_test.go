package access

import (
	"crypto/tls"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Without TLS, links, tokens and sessions count only from private addresses. A link that was refused isn't used up.
func TestLAN(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		ring := bustest.NewRing(t)
		configure(t, b, events.Person{Name: "ann", Role: Admin})
		n := start(t, b, ring, "")
		session := n.logIn(tokenOf(ring, "ann"))
		n.stop() // It keeps its configuration.
		n.o.LAN = true
		for name, c := range map[string]struct {
			from, forwarded, proto string
			tls, want              bool
		}{
			"a tunnel":              {from: "127.0.0.1", want: true},
			"the LAN":               {from: "192.168.1.7", want: true},
			"a mapped address":      {from: "[::ffff:172.17.0.1]", want: true},
			"a VPN":                 {from: "100.101.1.2", want: true},
			"private IPv6":          {from: "[fd00::7]", want: true},
			"the internet":          {from: "203.0.113.7"},
			"public IPv6":           {from: "[2001:db8::7]"},
			"the internet with TLS": {from: "203.0.113.7", tls: true, want: true},
			"a stranger's headers":  {from: "203.0.113.7", forwarded: "10.0.0.1", proto: "https"},
			"a proxy without TLS":   {from: "10.0.0.1", forwarded: "203.0.113.7"},
			"a proxy with TLS":      {from: "10.0.0.1", forwarded: "203.0.113.7", proto: "https", want: true},
		} {
			r := request("/", session)
			r.RemoteAddr = c.from + ":1234"
			r.Header.Set("X-Forwarded-For", c.forwarded)
			r.Header.Set("X-Forwarded-Proto", c.proto)
			if c.tls {
				r.TLS = &tls.ConnectionState{}
			}
			link := newLink(ring, "ann")
			errs := map[string]error{
				"link":  n.LogInByLink(httptest.NewRecorder(), r, link),
				"token": n.LogIn(httptest.NewRecorder(), r, tokenOf(ring, "ann")),
			}
			_, errs["session"] = n.Person(r)
			r.Header.Set("Authorization", "Bearer "+tokenOf(ring, "ann"))
			_, errs["bearer"] = n.Person(r)
			for way, err := range errs {
				if (err == nil) != c.want {
					t.Errorf("%s, by %s: %v; want it accepted: %v", name, way, err, c.want)
				}
			}
			r.TLS = &tls.ConnectionState{}
			if _, err := n.LinkOwner(r, link); err != nil && !c.want {
				t.Errorf("%s: the refused link is lost: %v", name, err)
			}
		}
	})
}

// Each start leaves a link in the log. The first login ends them all, also after a restart.
func TestFirstLinks(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		ring := bustest.NewRing(t)
		configure(t, b, events.Person{Name: "ann", Role: Admin})
		first := func() string {
			return must(url.Parse(must(Link{Name: "ann", First: true, Life: time.Hour}.URL(ring, time.Now())))).Query().Get("link")
		}
		data := t.TempDir()
		n := start(t, b, ring, data)
		if err := n.useLink(first()); err != nil {
			t.Fatal(err)
		}
		n.stop()
		n = start(t, b, ring, data)
		if err := n.useLink(first()); err == nil || !strings.Contains(err.Error(), "dmonitor login ann") {
			t.Errorf("a second link from the log: %v; want a refusal with its remedy", err)
		}
	})
}
