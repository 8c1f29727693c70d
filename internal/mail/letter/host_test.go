package letter

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// web1 returns openings of these tests of one host, a second apart, and how that host is then.
func web1(tests ...string) (items []Item, h *Host) {
	h = &Host{Name: "www.example.com", Checks: 7}
	for i, test := range tests {
		o := opened(osakaDown, parisUp, tokyoDown)
		o.Check = events.Check{Host: h.Name, Test: test}
		o.Outage = events.OutageID(o.Check, "round-1")
		o.ID, o.Time = events.EventID(o.Outage, o.Event), decided.Add(time.Duration(i)*time.Second)
		o.Opened = o.Time
		items = append(items, Item{Notice: noticeOf(o), Attempt: 1})
		h.Down = append(h.Down, HostOutage{Test: test, Outage: o.Outage, Opened: o.Opened})
	}
	return items, h
}

// goldenHosts are letters about several checks of one host.
func goldenHosts() map[string]Letter {
	o := Options{From: "dmonitor@example.com", Now: decided.Add(15 * time.Second)}
	five, down := web1("http", "db", "imap", "smtp", "ssh")
	write := func(items []Item, h Host, after time.Duration) Letter {
		o := o
		o.Host, o.Now = &h, decided.Add(after)
		return WriteGroup(items, o)
	}
	one := Host{Name: down.Name, Checks: 7, Down: down.Down[1:2]}
	sites, _ := web1("http", "https", "imap")
	server := Host{Name: "192.0.2.7", IsServer: true}
	for i, host := range []string{"shop.example.com", "www.example.org", "mail.example.net"} {
		o := &sites[i].Outage
		o.Host = host
		server.Down = append(server.Down, HostOutage{Host: host, Test: o.Test, Outage: o.Outage, Opened: o.Opened})
	}
	return map[string]Letter{
		"group-server-down":  write(sites[1:], server, 20*time.Second),
		"group-host-down":    write(five[1:], *down, 15*time.Second),
		"group-host-up":      write(ends(five, 12*time.Minute), Host{Name: down.Name, Checks: 7}, 13*time.Minute),
		"group-host-up-some": write(ends(slices.Concat(five[:1], five[2:]), 12*time.Minute), one, 13*time.Minute),
	}
}

// TestAboutOneCheck: a letter about one check says how the others of the host are, and is in the thread of the first one.
func TestAboutOneCheck(t *testing.T) {
	t.Parallel()
	items, both := web1("http", "ssh")
	first := messageID(events.NoticeID(items[0].Outage.Outage, events.Opened, items[0].Recipient))
	with := func(h Host, change func(*Host)) *Host { change(&h); return &h }
	running := with(*both, func(h *Host) { h.Down, h.Running = h.Down[:1], true })
	closing := ends(items, time.Hour)
	for _, c := range []struct {
		name  string
		item  Item
		host  *Host
		want  string // in the text; empty: nothing about other checks
		reply string
	}{
		{"the first outage", items[0], running, "6 more checks of www.example.com are running now.", ""},
		{"one other check", items[0], with(*running, func(h *Host) { h.Checks = 2 }), "1 more check of www.example.com is running now.", ""},
		{"an only check", items[0], with(*running, func(h *Host) { h.Checks = 1 }), "", ""},
		{"the second outage", items[1], both, "Also DOWN on www.example.com: http.", first},
		{"both at once", items[1], with(*both, func(h *Host) { h.Running = true }), "Also DOWN on www.example.com: http. 5 more checks of", first},
		{"one has recovered", closing[0], with(*both, func(h *Host) { h.Down = h.Down[1:] }), "Still DOWN on www.example.com: ssh.", first},
		{"both have", closing[0], with(*both, func(h *Host) { h.Down = nil }), "", first},
		{"the second has recovered", closing[1], running, "Still DOWN on www.example.com: http.", messageID(events.NoticeID(items[1].Outage.Outage, events.Opened, items[1].Recipient))},
		{"nothing is known", items[1], nil, "", ""},
	} {
		o := optionsFor(c.item.Notice)
		o.Host = c.host
		l := WriteGroup([]Item{c.item}, o)
		text := strings.Join(strings.Fields(l.Text), " ")
		if !strings.Contains(text, c.want) || c.want == "" && (strings.Contains(text, "more check") || strings.Contains(text, "DOWN on")) {
			t.Errorf("%s: no %q in:\n%s", c.name, c.want, l.Text)
		}
		if l.InReplyTo != c.reply {
			t.Errorf("%s: replies to %q, want %q", c.name, l.InReplyTo, c.reply)
		}
		if subject := WriteGroup([]Item{c.item}, optionsFor(c.item.Notice)).Subject; l.Subject != subject {
			t.Errorf("%s: %s, want %s", c.name, l.Subject, subject)
		}
	}
}

// TestDownAgain: a check that is DOWN again isn't called UP in the news about the host, also if the letter says nothing of its new outage.
func TestDownAgain(t *testing.T) {
	t.Parallel()
	items, _ := web1("http", "ssh")
	o := optionsFor(items[0].Notice)
	o.Host = &Host{Name: "www.example.com", Checks: 7, Down: []HostOutage{{Test: "http", Outage: "a newer one", Opened: decided.Add(time.Hour)}}}
	l := WriteGroup(ends(items, time.Hour), o)
	if !strings.HasSuffix(l.Subject, ", 1 still DOWN") || !strings.Contains(l.Text, "1 of 7 checks is still DOWN (http).") {
		t.Errorf("%s\n%s", l.Subject, l.Text)
	}
}

func TestEqualTitlesAreListedOnce(t *testing.T) {
	h := Host{Name: "mq", Down: []HostOutage{{Test: "a", Title: "QueueFull"}, {Test: "b", Title: "Slow"}, {Test: "c", Title: "QueueFull"}}}
	if got, want := h.news(nil), `mq: 3 alerts are still DOWN ("QueueFull", "Slow").`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
