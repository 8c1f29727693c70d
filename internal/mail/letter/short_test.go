package letter

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// group returns outages of all hosts of @api, whose recipient is in Berlin.
func group(hosts int) (*events.Catalog, []Item, []Open) {
	c := &events.Catalog{
		Checks: map[events.Check]events.Definition{}, Hosts: map[string]events.HostFile{}, Groups: events.Groups{"api": {}},
		Recipients: []events.Recipient{{Address: "ops@example.com", Zone: "Europe/Berlin"}},
	}
	items := storm(hosts)
	var open []Open
	for i := range items {
		o := &items[i].Outage
		o.Host = strings.TrimSuffix(o.Host, ".example.com")
		o.Votes[0].Output = "refused"
		o.Note = "Restart it.\n\nThen tell support."
		c.Checks[o.Check] = events.Definition{Group: "api"}
		c.Hosts[o.Host] = events.HostFile{Groups: []string{"api"}}
		c.Groups["api"][o.Host] = true
		open = append(open, Open{Check: o.Check, Outage: o.Outage, Opened: o.Opened})
	}
	return c, items, open
}

func TestShort(t *testing.T) {
	const note = "\nRestart it.\nThen tell support."
	c, all, open := group(15)
	alert := Item{Notice: noticeOf(alerted("disk-1a2b", "Disk is full"))}
	for name, x := range map[string]struct {
		items []Item
		open  []Open
		want  string
	}{
		"one outage":          {all[:1], open[:1], "DOWN ssh on h000: refused\nSince 13:00 CET, 2 of 3 nodes." + note},
		"the last of a group": {all[14:], open, "DOWN ssh on h014: refused\nSince 13:00 CET, 2 of 3 nodes.\nssh is DOWN on all 15 hosts of @api." + note},
		"equal outages": {
			all[1:], open,
			"DOWN ssh on 14 hosts of @api\nssh is DOWN on all 15 hosts of @api.\nh001, h002, h003 and 11 more: refused\nSince 13:00 CET." + note,
		},
		"an alert has no extent": {
			[]Item{alert}, open, "DOWN Disk is full on www.example.com\nSince 13:00 CET, reported by prometheus.\nOnly 2 % of /var are free.",
		},
		"an end":  {ends(all[:1], time.Hour), nil, "UP ssh on h000 (down 1 h)\nIt was DOWN from 13:00 CET to 14:00 CET."},
		"all end": {ends(all, time.Hour), nil, "UP ssh on 15 hosts of @api\nh000, h001, h002 and 12 more"},
		"over before it was sent": {
			slices.Concat(all[:1], ends(all[:1], time.Hour)), nil, "WAS DOWN ssh on h000: refused\nIt was DOWN from 13:00 CET to 14:00 CET.",
		},
	} {
		o := linking()
		o.Extent = ExtentOf(c, x.items, x.open).Sentence(c, nil, o.Now)
		n := Short(Notify(x.items, o, nil), x.items, c, o)
		if got := n.Title + "\n" + n.Text; got != x.want {
			t.Errorf("%s: got\n%s\nwant\n%s", name, got, x.want)
		}
	}
}

func TestShortHidesNothingThatDiffers(t *testing.T) {
	c, items, _ := group(200)
	items = append(items, Item{Notice: noticeOf(alerted("disk-1a2b", "Disk is full"))})
	items[199].Outage.Votes[0].Output = "timeout"
	n := Short(Notify(items, linking(), nil), items, c, linking())
	for _, want := range []string{"DOWN ssh on 199 hosts of @api: refused", "DOWN ssh on h199: timeout", "DOWN Disk is full on www.example.com"} {
		if !strings.Contains(n.Text, want) || strings.Count(n.Text, "\n") > 6 {
			t.Errorf("want %q in a few lines, got\n%s", want, n.Text)
		}
	}
}

// Whatever a mail can be about, its short message has a text, no empty line, and one zone.
func TestShortOfEveryKind(t *testing.T) {
	c, _, _ := group(1)
	for _, kinds := range []map[string]func() (events.Notice, Options){golden(), goldenRemarks()} {
		for name, kind := range kinds {
			notice, o := kind()
			if notice.Trouble != nil || notice.Bulletin != nil {
				continue
			}
			notice.Recipient = "ops@example.com"
			items := []Item{{Notice: notice, Closed: o.Closed, Removed: o.Removed}}
			n := Short(Notify(items, o, nil), items, c, o)
			if all := n.Title + "\n" + n.Text; !strings.Contains(all, "CET") || strings.Contains(all, "UTC") || strings.Contains(all, "\n\n") {
				t.Errorf("%s: got\n%s", name, all)
			}
		}
	}
}

func TestAMailOnlyGainsTheExtent(t *testing.T) {
	c, all, open := group(15)
	for _, items := range [][]Item{all[14:], all[1:]} {
		o := linking()
		before := WriteGroup(items, o)
		o.Extent = ExtentOf(c, items, open).Sentence(c, nil, o.Now)
		got := WriteGroup(items, o)
		above, below, found := strings.Cut(got.Text, "Extent: ssh is DOWN on all 15 hosts of @api.\n")
		if !found || above+below != before.Text || got.Subject != before.Subject || !strings.Contains(got.HTML, o.Extent) {
			t.Errorf("got %s\n%s", got.Subject, got.Text)
		}
	}
}

// A button that opens no page also takes the recipient's earlier outages, but not another team's.
func TestButtonTakesEarlierOutages(t *testing.T) {
	c, all, open := group(4)
	open = append(open, Open{Outage: "held back", Escalates: true, SamePeople: true, Held: true})
	open[0].Escalates = true
	open[0].SamePeople = true
	open[1].Escalates = true
	open[2].SamePeople = true
	o := linking()
	o.Earlier = open
	n := Short(Notify(all[3:], o, nil), all[3:], c, o)
	if n.Answer != open[3].Outage[:4]+"-"+open[0].Outage[:4] || !strings.Contains(n.Text, "Also not acknowledged: h000/ssh.\n") {
		t.Errorf("got %s\n%s", n.Answer, n.Text)
	}
}

func TestARecoverySaysWhatIsStillDown(t *testing.T) {
	c, all, open := group(3)
	open[2].Hers = true
	for ended, want := range map[int]string{1: "on h002 and 1 other host.", 2: "ssh is still DOWN on h002.", 3: "ssh is no longer DOWN on any host of @api."} {
		items, o := ends(all[:ended], time.Hour), linking()
		o.Extent = Remaining(c, items, open)
		for _, text := range []string{WriteGroup(items, o).Text, Short(Notify(items, o, nil), items, c, o).Text} {
			if !strings.Contains(text, want) {
				t.Errorf("want %q in\n%s", want, text)
			}
		}
	}
}

func TestShortSaysWhySheGetsIt(t *testing.T) {
	c, items, _ := group(1)
	n := &items[0].Notice
	n.Outage.Where = &events.Where{Text: "The certificate expired at 2026-03-01 11:59 UTC."}
	now := Due(*n)
	turn := events.Turn{People: []string{n.Recipient, "bob@example.com"}, Days: 1, First: "2026-02-27", At: "11:30"}
	c.Rotas = map[string]events.Rota{"ops": {Name: "ops", Turns: []events.Turn{turn}}}
	for lasted, unusual := range map[time.Duration]bool{0: false, time.Hour: true} {
		n.Because = oncall.Because(*c, []events.Recipient{{Address: "rota/ops"}}, n.Recipient, true, now.Add(-lasted), now)
		o := Options{Now: now}
		text := Short(Notify(items, o, nil), items, c, o).Text
		saysWhy := strings.Contains(text, "until Mon 12:30 CET. It began before your turn.")
		if saysWhy != unusual || strings.Contains(text, "on call") != unusual || !strings.Contains(text, "expired at 2026-03-01 12:59 CET") {
			t.Errorf("for %q, got\n%s", n.Because, text)
		}
	}
}

func TestShortSaysHowLateItsOldestNoticeIs(t *testing.T) {
	c, items, _ := group(2)
	oldest := Due(items[1].Notice)
	items[0].Due = oldest.Add(LateAfter)
	for age, want := range map[time.Duration]string{LateAfter: "", 2 * time.Hour: "This message is 2 h late."} {
		o := linking()
		o.Now = oldest.Add(age)
		text := Short(Notify(items, o, nil), items, c, o).Text
		saysLate := strings.Contains(text, " late.")
		if saysLate != (want != "") || !strings.Contains(text, want) {
			t.Errorf("after %v: got %q, want the aside %q", age, text, want)
		}
	}
}
