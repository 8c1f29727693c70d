//go:build day

package day

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// ownFiles is what the team has added to the example.
var ownFiles = map[string]string{
	"hosts.d/shop.example.com/https":      "url: https://shop.example.com/\ninterval: 30s\nfor: 2m\n",
	"hosts.d/db.example.com/tcp":          "args: [-H, db.example.com, -p, '5432']\nnodes: [fra, nyc]\n",
	"hosts.d/db.example.com/_maintenance": "daily 02:00 for 1h UTC\n",
	"groups.d/web/hosts":                  webHosts(0, 2),
	"groups.d/web/ping":                   "",
}

func webHosts(first, end int) string {
	var list strings.Builder
	for i := first; i < end; i++ {
		fmt.Fprintf(&list, "web%d.example.com\n", i)
	}
	return list.String()
}

// liveThrough plays a day from midnight to midnight, in UTC. The digest would be due in its morning. Each harmless event has once woken
// somebody, or is of a kind that could.
func liveThrough(c *cluster, afternoon func()) {
	c.at("01:00") // A deploy restarts the shop.
	c.reports("shop.example.com", events.Fail, 50*time.Second)
	c.at("02:05") // In its maintenance, the database first refuses the nodes' login, and is then restarted.
	c.reports("db.example.com", events.Unknown, 20*time.Minute)
	c.reports("db.example.com", events.Fail, 10*time.Minute)
	c.at("04:00") // One of the two nodes that reach the database gets a new kernel.
	c.reboots("nyc", 6*time.Minute)
	c.at("06:00")
	c.reports("shop.example.com", events.Fail, 90*time.Second)
	c.at("08:30")
	c.edit("groups.d/web/hosts", webHosts(0, 8))
	c.at("11:00") // Bots flood the shop, so Ann silences it and turns on a challenge.
	c.order(events.Order{Kind: events.OrderSilence, Pattern: "shop.example.com", For: events.Millis(time.Hour), By: "ann"})
	c.reports("shop.example.com", events.Unknown, 55*time.Minute)
	c.at("14:00")
	afternoon()
	c.at("19:00") // The group scales in, and its oldest hosts are switched off.
	c.edit("groups.d/web/hosts", webHosts(5, 8))
	for i := range 5 {
		c.set(fmt.Sprintf("web%d.example.com", i), events.Fail)
	}
	c.at("23:59")
}

func TestAHealthyDayWakesNobody(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c := start(t, ownFiles)
		liveThrough(c, func() {})
		if got := c.messages(); len(got) > 0 {
			t.Errorf("people got %q", got)
		}
		// Everything is alive, and a silence only puts the news off.
		c.order(events.Order{Kind: events.OrderSilence, Pattern: "shop.example.com", For: events.Millis(10 * time.Minute), By: "ann"})
		c.set("shop.example.com", events.Unknown)
		time.Sleep(14 * time.Minute)
		if got := c.messages(); len(got) > 0 {
			t.Errorf("four minutes after the silence, people have %q", got)
		}
		time.Sleep(2 * time.Minute)
		who := c.onCall()
		if got := c.messages(); !slices.Equal(got, []string{"ntfy/" + who + ": BLIND on 1 check", who + "@example.com: BLIND on 1 check"}) {
			t.Errorf("the shop has stayed blind after its silence, and people got %q", got)
		}
	})
}

func TestTheSameDayWithAnOutage(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c := start(t, ownFiles)
		liveThrough(c, func() { c.reports("shop.example.com", events.Fail, 8*time.Minute) })
		who := c.onCall()
		want := []string{
			"ntfy/" + who + ": DOWN https on shop.example.com: status is 503, want 2xx",
			who + "@example.com: DOWN https on shop.example.com",
			"ntfy/" + who + ": UP https on shop.example.com",
			who + "@example.com: UP https on shop.example.com",
		}
		got := c.messages()
		slices.Sort(want)
		slices.Sort(got)
		if !slices.Equal(got, want) {
			t.Errorf("people got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
		}
	})
}
