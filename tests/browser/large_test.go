//go:build browser

package browser

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// fleet configures a group whose hosts have health and ssh. Health is down on one host for each output.
func (s *scene) fleet(group string, hosts int, outputs ...string) {
	s.t.Helper()
	began := time.Now().Add(-2 * time.Minute)
	c := events.Contribution{Node: group, Time: began, Recipients: []events.Recipient{{Address: "ann@example.com", Edited: began}}}
	failed := map[events.Check]string{}
	for i := range hosts {
		host := fmt.Sprintf("%s%02d.example.com", group, i+1)
		c.Hosts = append(c.Hosts, events.HostFile{Host: host, Groups: []string{group}})
		for test, plugin := range map[string]string{"health": "https", "ssh": "ssh"} {
			run := events.Run{Host: host, Test: test, Plugin: plugin, Timeout: events.Millis(time.Second)}
			c.Checks = append(c.Checks, events.Definition{Run: run, Interval: events.Millis(5 * time.Minute), Agree: s.agree(), Group: group, Edited: began})
		}
		if i < len(outputs) {
			failed[events.Check{Host: host, Test: "health"}] = outputs[i]
		}
	}
	s.must(c.Normalize())
	s.must(s.bus.PutContribution(s.t.Context(), c))
	for _, def := range c.Checks {
		output, down := failed[def.Check]
		if down {
			s.commit(def.Check, events.Opened, began, began, output)
		}
		for node := range s.nodes {
			r := s.result(def.Check, node)
			if down {
				r.Status = events.Fail
				r.Output = output
			}
			s.must(s.bus.Publish(&r))
		}
	}
}

// The overview of a large outage fits a phone and a wall screen, and one press acknowledges it.
func TestLooksOfLargeOutages(t *testing.T) {
	unavailable := []string{"HTTP 503 Service Unavailable"}
	night := func(s *scene, api int) {
		s.alert("db1.example.com", "connections-1a2b3c4d", "Too many connections")
		s.fleet("api", api, slices.Repeat(unavailable, api)...)
		s.fleet("web", 12, append(slices.Repeat([]string{"HTTP 502 Bad Gateway"}, 8), "connection refused")...)
		s.fleet("pay", 15, slices.Repeat(unavailable, 2)...)
		for i := range 3 {
			s.alert(fmt.Sprintf("queue%d.example.com", i+1), "backlog-3c4d5e6f", "The queue grows")
		}
	}
	for outages, play := range map[int]func(*scene){
		1:  func(s *scene) { s.fleet("api", 15, unavailable...) },
		30: func(s *scene) { night(s, 15) },
		2000: func(s *scene) {
			night(s, 1975)
			var outputs []string
			for i := range 10 {
				outputs = append(outputs, fmt.Sprint("the job ended with error ", i+1))
			}
			s.fleet("batch", 10, outputs...)
		},
	} {
		t.Run(fmt.Sprint(outages), func(t *testing.T) {
			b, s := newTab(t, 1920, 1080), newScene(t, "fra", "nyc", "sgp")
			play(s)
			b.enter(s)
			b.open(s.url + "/")
			b.until("all outages are shown", fmt.Sprintf(`document.querySelector("h1").textContent.startsWith("%d outage")`, outages))
			b.onPhoneAndWall("overview")
			if outages == 30 {
				b.handleNight(s)
			}
			b.wantNoErrors()
		})
	}
}

func (b *tab) handleNight(s *scene) {
	b.t.Helper()
	row := eval[string](b, `{ const row = document.querySelector(".members"); row.open = true; row.id }`)
	s.alert("cache.example.com", "memory-5e6f7a8b", "Memory is short")
	b.until("the page is refreshed", `document.querySelector("h1").textContent.startsWith("31 outages")`)
	if !eval[bool](b, fmt.Sprintf(`document.getElementById(%q).open`, row)) {
		b.t.Error("the refresh has closed the row")
	}
	b.onPhoneAndWall("opened")
	eval[bool](b, `document.getElementById("ack-all").click(), true`)
	b.until("all are acknowledged", `document.querySelectorAll(".outage-card.acked").length === 7`)
	b.open(s.url + "/?find=queue")
	b.onPhoneAndWall("search")
}

func (b *tab) onPhoneAndWall(name string) {
	b.t.Helper()
	for _, width := range []int{390, 1920} {
		b.resize(width, 900)
		if wide := eval[int](b, `document.documentElement.scrollWidth`); wide > width {
			b.t.Errorf("%s: %d pixels wide in a window of %d", name, wide, width)
		}
		b.picture(fmt.Sprint(name, "-", width))
	}
}
