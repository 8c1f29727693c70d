//go:build browser

package browser

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// want fails the test unless a script's expression is true.
func (b *tab) want(what, script string) {
	b.t.Helper()
	if !eval[bool](b, "Boolean("+script+")") {
		b.t.Errorf("not true: %s", what)
	}
}

// refreshed waits until the page has fetched itself again.
func (b *tab) refreshed() {
	b.t.Helper()
	before := eval[string](b, `look(), document.body.dataset.asked`)
	b.until("the page is refreshed", `document.body.dataset.asked > `+before)
}

// wallOf configures hosts with one check each. The last one has a warning.
func (s *scene) wallOf(hosts int) {
	c := events.Contribution{Node: s.nodes[0], Time: time.Now(), Logins: people(), Recipients: []events.Recipient{{Address: "ann@example.com", Edited: time.Now()}}}
	for i := range hosts {
		run := events.Run{Check: named(fmt.Sprint("app", i+1, "/https")), Plugin: "https", Timeout: events.Millis(time.Second)}
		if i == hosts-1 {
			run.Check = named("db2/disk")
		}
		c.Hosts = append(c.Hosts, events.HostFile{Host: run.Host, Groups: []string{"app"}, Edited: c.Time})
		c.Checks = append(c.Checks, events.Definition{Run: run, Interval: events.Millis(time.Minute), Agree: s.agree(), Edited: c.Time})
	}
	s.must(c.Normalize())
	s.must(s.bus.PutContribution(s.t.Context(), c))
	s.every(sceneInterval, func() {
		for _, def := range c.Checks {
			for node := range s.nodes {
				_ = s.bus.Publish(new(s.result(def.Check, node))) // fails only at the end of the test
			}
		}
	})
}

// behindSwitch puts a web server in front of the scene. The function that it returns cuts that off from the node, or connects it again.
func (s *scene) behindSwitch() func(connected bool) {
	to, err := url.Parse(s.url)
	s.must(err)
	proxy := httputil.NewSingleHostReverseProxy(to)
	var cut atomic.Bool
	front := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case !cut.Load():
			proxy.ServeHTTP(w, r)
		case r.URL.Path == "/live":
			w.WriteHeader(http.StatusBadGateway)
		default:
			fmt.Fprint(w, "We'll be back soon.")
		}
	}))
	s.t.Cleanup(func() { front.CloseClientConnections(); front.Close() })
	s.url = front.URL
	return func(connected bool) {
		cut.Store(!connected)
		front.CloseClientConnections()
	}
}

// A screen on the wall shows 150 checks. It never keeps "No outages": not without its node, and not with selected text.
func TestWall(t *testing.T) {
	s := newScene(t, "fra", "nyc")
	s.wallOf(150)
	connect := s.behindSwitch()
	b := newTab(t, 1920, 1080)
	b.enter(s)
	b.open(s.url + "/?by=host")
	b.until("all checks have results", `document.querySelectorAll(".wall [data-state=ok]").length === 149 && document.querySelector(".wall [data-state=warning]") !== null`)
	b.onPhoneAndWall("by-host")
	b.resize(1920, 1080)
	b.want("the warning is first", `document.querySelector(".wall li").innerText.includes("91 % full")`)
	b.want("all checks are on the screen", `document.getElementById("matrix").getBoundingClientRect().bottom <= 1080`)

	connect(false)
	b.says("h1", "Not live since")
	b.want("nothing says that all is well", `!document.body.innerText.includes("No outages") && document.title.startsWith("Not live")`)
	b.want("the page is grey", `getComputedStyle(document.getElementById("checks")).filter === "grayscale(1)"`)
	b.onPhoneAndWall("lost")
	connect(true)
	b.says("h1", "No outages")
	b.until("the stream is back", `stream.readyState === EventSource.OPEN`)

	eval[bool](b, `getSelection().selectAllChildren(document.querySelector('.wall [data-host="app70.example.com"] a span')), true`)
	s.commit(named("app9/https"), events.Opened, time.Now(), time.Now(), "connection refused")
	b.says("#wall-wrong", "app9.example.com")
	b.want("the selection is kept", `String(getSelection()) === "app70.example.com"`)
	b.until("a screen reader hears of it", `document.getElementById("announced").textContent.includes("1 new outage: app9.example.com https")`)

	eval[bool](b, `getSelection().selectAllChildren(document.querySelector("main")), true`)
	s.commit(named("app3/https"), events.Opened, time.Now(), time.Now(), "connection refused")
	b.says("h1", "2 outages")
	b.want("each check is listed once", `document.querySelectorAll(".wall li").length === 150`)
	b.until("only the second one is new", `document.getElementById("announced").textContent.includes("1 new outage: app3.example.com https")`)

	s.commit(named("app4/https"), events.Opened, time.Now(), time.Now(), "connection refused")
	b.says("h1", "3 outages")
	eval[bool](b, `document.querySelector("#open .members").open = true`)
	b.refreshed()
	eval[bool](b, `getSelection().removeAllRanges(), true`)
	s.commit(named("app5/https"), events.Opened, time.Now(), time.Now(), "connection refused")
	b.says("h1", "4 outages")
	b.want("the folded row stays open while it grows", `document.querySelectorAll("#open .members[open] a").length === 4`)
	b.picture("outages")
	b.wantNoErrors()
}
