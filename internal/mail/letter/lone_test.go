package letter

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/troublecode"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestASingleNodeBlamesItsDisk(t *testing.T) {
	trouble := func(e events.TroubleEvent, step int) []Item {
		one := troubleOf(events.TroubleKey{Kind: events.TroubleMajority}, e, step, "")
		one.Code = string(troublecode.Lone)
		return []Item{{Notice: troubleNotice(one)}}
	}
	for name, c := range map[string]struct {
		items       []Item
		uncommitted string
	}{
		"an outage":            {storm(1), "fra"},
		"several":              {storm(3), "fra"},
		"it can't commit":      {trouble(events.Began, 1), "fra"},
		"it can commit, again": {trouble(events.Ended, 2), ""},
	} {
		o := Options{From: "a@example.com", Now: decided.Add(time.Hour), Lone: true, Uncommitted: c.uncommitted}
		mail := WriteGroup(c.items, o)
		chat := Notify(c.items, o, nil)
		push := Short(chat, c.items, &events.Catalog{}, o)
		for _, text := range []string{mail.Subject + mail.Text, mail.HTML, chat.Title + chat.Text} {
			if !strings.Contains(strings.ToLower(text), "disk") {
				t.Errorf("%s: the disk isn't named:\n%s", name, text)
			}
		}
		if all := mail.Subject + mail.Text + mail.HTML + chat.Title + chat.Text + push.Title + push.Text; strings.Contains(strings.ToLower(all), "majority") {
			t.Errorf("%s: it speaks of a majority:\n%s", name, all)
		}
	}
}

func TestANodeSaysThatItHasDecidedWithoutItsProber(t *testing.T) {
	for _, items := range [][]Item{storm(1), storm(3)} {
		for i := range items {
			o := opened(osakaDown)
			o.Check = items[i].Outage.Check
			o.Agree = 1
			o.Able = 1
			o.Alone = true
			items[i].Notice = noticeOf(o)
		}
		o := Options{From: "a@example.com", Now: decided, Lone: true, HasProber: true}
		for _, text := range []string{WriteGroup(items, o).Text, Notify(items, o, nil).Text} {
			if !strings.Contains(strings.Join(strings.Fields(text), " "), "alone, as no prober votes") {
				t.Errorf("%d outages:\n%s", len(items), text)
			}
		}
	}
}
