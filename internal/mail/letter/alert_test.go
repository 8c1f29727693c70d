package letter

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func alerted(test, title string) events.Outage {
	o := opened(osakaDown)
	o.Test, o.Agree, o.Able, o.ReportedBy = test, 1, 1, "prometheus"
	o.Outage = events.OutageID(o.Check, "round-1")
	o.Alert = &events.Alert{
		Title: title, Description: "Only 2 % of /var are free.", Severity: "critical", Labels: []events.AlertLabel{{Name: "job", Value: "node"}},
		Links: []events.AlertLink{{Text: "Graph", URL: "https://graphs.example.com/?a=1&b=2"}, {Text: "Runbook", URL: "https://wiki.example.com/disk"}},
	}
	return o
}

func goldenAlerts() map[string]Letter {
	alert, ssh, ping := alerted("disk-1a2b", "Disk is full"), opened(osakaDown, tokyoDown), opened(osakaDown, tokyoDown)
	alert.Host, ssh.Host, ping.Host, ping.Test, ping.Outage = "db1", "db1", "db1", "ping", "0123456789abcdef"
	ended := removed(alert, time.Hour)
	ended.Reason = "closed by ann"
	one, end := noticeOf(alert), noticeOf(ended)
	o := optionsFor(one)
	o.Host = &Host{Name: "db1", Checks: 7}
	return map[string]Letter{
		"alert": Write(one, optionsFor(one)), "alert-removed": Write(end, optionsFor(end)),
		"alert-host": WriteGroup([]Item{{Notice: one}, {Notice: noticeOf(ssh)}, {Notice: noticeOf(ping)}}, o),
	}
}

func TestAlert(t *testing.T) {
	o := alerted("disk-1a2b", "Disk is full")
	expired := removed(o, time.Hour)
	expired.Reason = "closed by ann: a test"
	item := func(o events.Outage) Item { return Item{Notice: noticeOf(o)} }
	details := []string{"Only 2 % of /var are free.", "job = node", "severity = critical", "https://wiki.example.com/disk"}
	for subject, c := range map[string]struct {
		items []Item
		says  []string
	}{
		"DOWN Disk is full on www.example.com (reported by prometheus)":   {[]Item{item(o)}, details},
		"UP Disk is full on www.example.com (down 1 h)":                   {[]Item{item(closed(o, time.Hour, parisUp))}, []string{"reported by prometheus"}},
		"REMOVED Disk is full on www.example.com (closed by ann: a test)": {[]Item{item(expired)}, []string{"has ended: closed by ann", "may still exist"}},
		"WAS DOWN Disk is full on www.example.com (removed)":              {[]Item{item(o), item(expired)}, []string{"has ended: closed by ann"}},
		"DOWN 2 alerts: www.example.com: Disk is full and 1 more":         {[]Item{item(o), item(alerted("load-3c4d", "Load"))}, append(details, "reported by prometheus")},
	} {
		l := WriteGroup(c.items, optionsFor(c.items[0].Notice))
		if l.Subject != subject {
			t.Errorf("subject %q, want %q", l.Subject, subject)
		}
		for _, part := range []string{l.Text, l.HTML} {
			part = strings.Join(strings.Fields(part), " ")
			for _, want := range c.says {
				if !strings.Contains(part, want) {
					t.Errorf("%s lacks %q:\n%s", subject, want, part)
				}
			}
			for _, wrong := range []string{"1 of 1", "each node", "configuration", "Connection refused"} {
				if strings.Contains(part, wrong) {
					t.Errorf("%s says %q:\n%s", subject, wrong, part)
				}
			}
		}
	}
	n := Notify([]Item{item(o)}, optionsFor(noticeOf(o)), nil)
	if n.ReportedBy != "prometheus" || n.Alert != o.Alert || n.Subjects[0].Alert != o.Alert ||
		n.Links["graph"] != o.Alert.Links[0].URL || n.Links["runbook"] != o.Alert.Links[1].URL {
		t.Errorf("a channel gets %+v", n)
	}
}

func TestAlertStaysText(t *testing.T) {
	odd := "<b>x</b>\r\nBcc: eve@example.com\x1b[2J\u202e"
	o := alerted("disk-1a2b", odd)
	o.ReportedBy, o.Alert.Description, o.Alert.Labels[0] = odd, odd, events.AlertLabel{Name: odd, Value: odd}
	o.Alert.Links[0] = events.AlertLink{Text: odd, URL: `https://example.com/"><b>` + strings.Repeat("x", 1500)}
	one := Item{Notice: noticeOf(o)}
	for _, items := range [][]Item{{one}, {one, {Notice: noticeOf(opened(osakaDown, tokyoDown))}}} {
		l := WriteGroup(items, optionsFor(one.Notice))
		headers := l.Subject
		for _, h := range l.Extra {
			headers += h.Value
		}
		if strings.ContainsAny(headers, "\r\n") || strings.ContainsAny(headers+l.Text+l.HTML, "\x1b\u202e") || strings.Contains(l.HTML, "<b>x") || l.HTML == "" {
			t.Errorf("%q\n%s\n%s", headers, l.Text, l.HTML)
		}
		for line := range strings.Lines(l.Text) {
			if len(line) > 998 {
				t.Errorf("a line has %d bytes", len(line))
			}
		}
	}
}

func TestEveryMessageHasTheCaveatOfAnEnd(t *testing.T) {
	vote := parisUp
	vote.Status = events.Warning
	vote.Output = "its series is missing"
	disk := alerted("disk-1a2b", "Disk is full")
	began := Item{Notice: noticeOf(disk)}
	end := Item{Notice: noticeOf(closed(disk, time.Hour, vote))}
	other := Item{Notice: noticeOf(alerted("load-3c4d", "Load"))}
	o := optionsFor(end.Notice)
	if text := Short(Notify([]Item{end}, o, nil), []Item{end}, &events.Catalog{}, o).Text; !strings.Contains(text, "may still exist") {
		t.Error(text)
	}
	for _, items := range [][]Item{{end}, {began, end}, {end, other}, {began, end, other}} {
		l := WriteGroup(items, o)
		for _, text := range []string{l.Text, l.HTML, Short(Notify(items, o, nil), items, &events.Catalog{}, o).Text} {
			if !strings.Contains(strings.Join(strings.Fields(text), " "), vote.Output) {
				t.Error(text)
			}
		}
	}
}

func TestAnEndSaysWhetherTheProblemMayStillExist(t *testing.T) {
	for reason, isTest := range map[string]bool{"grafana has paused its rule": false, "it was only a test": true} {
		ev := closed(alerted("disk-1a2b", "Disk is full"), time.Hour)
		ev.Event = events.Removed
		ev.Reason = reason
		if isTest {
			ev.Alert.Fields = []events.AlertLabel{{Name: "dmonitor_test", Value: "true"}}
		}
		items := []Item{{Notice: noticeOf(ev)}, {Notice: noticeOf(alerted("load-3c4d", "Load"))}}
		o := optionsFor(items[0].Notice)
		chat := func(items []Item) string { return Short(Notify(items, o, nil), items, &events.Catalog{}, o).Text }
		for _, text := range []string{WriteGroup(items[:1], o).HTML, chat(items[:1])} {
			if strings.Contains(text, "may still exist") == isTest {
				t.Error(text)
			}
		}
		if text := chat(items); !strings.Contains(text, reason) {
			t.Errorf("among others: %s", text)
		}
	}
}
