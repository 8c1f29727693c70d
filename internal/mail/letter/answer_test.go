package letter

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// TestAnswer: while an outage lasts, its letter has an address that acknowledges it, made for this recipient. Nothing else has one.
func TestAnswer(t *testing.T) {
	down := storm(12)
	reminded := []Item{{Notice: remarked(down[0].Outage, events.Reminded, time.Hour)}}
	ended := storm(1)
	ended[0].Closed = decided.Add(time.Minute)
	odd := storm(1)
	odd[0].Outage.Host = `"><script>`
	trouble, _ := goldenTroubles()["trouble-node"]()
	for _, c := range []struct {
		name   string
		items  []Item
		detail Detail
		want   int // addresses
	}{
		{"an outage", down[:1], Full, 1},
		{"without output", down[:1], WithoutOutput, 1},
		{"the bare news, because the server may dislike the address", down[:1], Bare, 0},
		{"a reminder", reminded, Full, 1},
		{"three", down[:3], Full, 3},
		{"many", down, Full, maxAnswers},
		{"one of two has ended", append(ends(down[:1], time.Minute), down[1]), Full, 1},
		{"the end", ends(down[:1], time.Minute), Full, 0},
		{"it ended meanwhile", ended, Full, 0},
		{"an odd name", odd, Full, 0},
		{"dmonitor itself", []Item{{Notice: trouble}}, Full, 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			o := Options{From: "dmonitor@example.com", Now: decided.Add(time.Second), Detail: c.detail, Page: "https://monitor.example.com/"}
			o.Answer = func(n ...events.Notice) string {
				if len(n) > 1 { // Their list can't be stored.
					return ""
				}
				return n[0].Outage.Outage + "-for-" + n[0].Recipient
			}
			const address = "https://monitor.example.com/ack/"
			l := WriteGroup(c.items, o)
			if strings.Count(l.Text, "    "+address) != c.want || strings.Count(l.HTML, `<a href="`+address) != c.want || strings.Count(l.Text, "-for-ops@example.com\n") != c.want {
				t.Errorf("want %d addresses in\n%s\n%s", c.want, l.Text, l.HTML)
			}
			if c.detail == Full {
				n := 0
				for _, s := range Notify(c.items, o, nil).Subjects {
					if s.Answer != "" && s.Acknowledge == address+s.Answer && s.Answer == s.Outage+"-for-ops@example.com" {
						n++
					}
				}
				if n != c.want && c.want != maxAnswers {
					t.Errorf("a channel gets %d addresses, want %d", n, c.want)
				}
			}
			o.Page = ""
			if l := WriteGroup(c.items, o); strings.Contains(l.Text+l.HTML, "/ack/") || strings.Contains(l.Text+l.HTML, "-for-") {
				t.Errorf("an address without a page:\n%s", l.Text)
			}
		})
	}
}

// TestAnswerForTheHost: a letter about one check that names others has the action for all, unless that would delay the first news.
func TestAnswerForTheHost(t *testing.T) {
	items, host := web1("http", "db", "ssh")
	reminder, escalation, substitute := Item{Notice: remarked(items[1].Outage, events.Reminded, time.Hour)}, items[0], items[0]
	escalation.Due, substitute.Instead = decided.Add(time.Minute), "ann@example.com"
	for _, c := range []struct {
		name    string
		item    Item
		refused bool
		want    int // outages
	}{
		{name: "a later letter", item: items[1], want: 3},
		{name: "the first news", item: items[0], want: 1},
		{name: "its escalation", item: escalation, want: 3},
		{name: "to a substitute", item: substitute, want: 3},
		{name: "a reminder names no others", item: reminder, want: 1},
		{name: "the list can't be stored", item: items[1], refused: true, want: 1},
	} {
		lists := 0
		o := Options{Now: decided.Add(time.Minute), Host: host, Page: "https://monitor.example.com", Answer: func(all ...events.Notice) string {
			if len(all) > 1 {
				if lists++; c.refused {
					return ""
				}
			}
			return "for-" + strconv.Itoa(len(all))
		}}
		n := Notify([]Item{c.item}, o, nil)
		if several := c.want > 1; (n.Acknowledge != "") != several || several && n.Answered != c.want || n.Subjects[0].Answer != "for-1" {
			t.Errorf("%s: a channel gets %+v", c.name, n)
		}
		if (lists == 1) != (c.want > 1 || c.refused) {
			t.Errorf("%s: %d lists were stored", c.name, lists)
		}
		button, command := ">Acknowledge<", "dmonitor ack "+c.item.Outage.Check.String()+"\n"
		if c.want > 1 {
			button, command = ">Acknowledge all 3<", "To acknowledge only this outage:\n    "+command
		}
		l := WriteGroup([]Item{c.item}, o)
		if !strings.Contains(l.Text, "/ack/for-"+strconv.Itoa(c.want)+"\n") || !strings.Contains(l.Text, command) || !strings.Contains(l.HTML, button) {
			t.Errorf("%s: want %s and %q in\n%s\n%s", c.name, button, command, l.Text, l.HTML)
		}
	}
}
