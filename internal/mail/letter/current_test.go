package letter

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// linking returns options with tokens that name their outages.
func linking() Options {
	return Options{From: "dmonitor@example.com", Now: decided.Add(time.Second), Page: "https://monitor.example.com", Answer: func(all ...events.Notice) string {
		var ids []string
		for _, n := range all {
			ids = append(ids, n.Outage.Outage[:4])
		}
		return strings.Join(ids, "-")
	}}
}

var byAnn = &events.Remark{Kind: events.Acknowledged, By: "ann@example.com", Time: decided.Add(time.Minute), Reason: "on my way"}

func TestWithoutNobody(t *testing.T) {
	for text, want := range map[string]string{
		"it is still down, and nobody has acknowledged it":                                     "it is still down",
		"You are on call (ops). It is still DOWN after 5 min, and nobody has acknowledged it.": "You are on call (ops). It is still DOWN after 5 min.",
		"It is still DOWN, and nobody has acknowledged it within 1.5 h. You are next.":         "It is still DOWN. You are next.",
		"Nobody has acknowledged it for 10 min. You are next.":                                 "You are next.",
		"It has not been acknowledged.":                                                        "",
		"nobody was notified before: silenced":                                                 "nobody was notified before: silenced",
	} {
		if got := withoutNobody(text); got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

// TestAcknowledged: what was queued before somebody acknowledged the outage says so when it is sent.
func TestAcknowledged(t *testing.T) {
	down := storm(2)
	step := down[0]
	step.Because = "It is still DOWN after 5 min, and nobody has acknowledged it."
	reminder := Item{Notice: remarked(down[1].Outage, events.Reminded, time.Hour)}
	step.Acknowledged, reminder.Acknowledged = byAnn, byAnn
	for name, items := range map[string][]Item{"a step": {step}, "a reminder": {reminder}, "both": {step, reminder}} {
		o := linking()
		o.Host = &Host{Name: step.Outage.Host, Checks: 2}
		l, n := WriteGroup(items, o), Notify(items, o, nil)
		for _, text := range []string{l.Text, l.HTML, n.Text} {
			text = line(text)
			if strings.Contains(text, "obody has ack") || strings.Contains(text, "/ack/") || strings.Contains(text, "dmonitor ack") ||
				strings.Count(text, "acknowledged by ann@example.com at "+stamp(byAnn.Time)) != len(items) {
				t.Errorf("%s:\n%s", name, text)
			}
		}
		if s := n.Subjects[0]; !s.Acknowledged || s.Answer != "" || n.Answer != "" || s.Kind == "acknowledged" {
			t.Errorf("%s: got %+v", name, n)
		}
	}
	if !strings.Contains(reminder.Remark.Reason, "nobody has") {
		t.Error("the caller's remark was changed")
	}
}

// TestAcknowledgement: it is a kind of its own only if nothing else is said about the outage. Otherwise the incident has to be opened first.
func TestAcknowledgement(t *testing.T) {
	down := storm(2)
	ack := down[0]
	ack.ID, ack.Remark = "ack", byAnn
	for kind, items := range map[string][]Item{"acknowledged": {ack}, "opened": {down[0], ack}} {
		for _, items := range [][]Item{items, append(slices.Clone(items), down[1])} {
			if s := Notify(items, linking(), nil).Subjects[0]; s.Kind != kind || !s.Acknowledged || s.Ends {
				t.Errorf("want %s, got %+v", kind, s)
			}
		}
	}
}

// TestCorrection: it has a new id and the usual subject, says why it comes, and replies to the first letter.
func TestCorrection(t *testing.T) {
	began, _ := goldenTroubles()["trouble-node"]()
	for name, i := range map[string]Item{"DOWN": storm(1)[0], "UP": ends(storm(1), time.Minute)[0], "trouble": {Notice: began}} {
		o := linking()
		o.Now = decided.Add(time.Hour)
		usual := WriteGroup([]Item{i}, o)
		thread := usual.InReplyTo
		if thread == "" {
			thread = usual.MessageID
		}
		i.ID, i.Correction, i.Created = "abc123", true, o.Now
		l := WriteGroup([]Item{i}, o)
		if l.Subject != usual.Subject || l.InReplyTo != thread || l.MessageID == usual.MessageID || strings.Contains(l.Text, " late") ||
			!strings.Contains(line(l.Text), "repeats the current state") || !strings.Contains(l.HTML, "repeats the current state") {
			t.Errorf("%s: want a reply to %s, got %q in reply to %s\n%s", name, thread, l.Subject, l.InReplyTo, l.Text)
		}
		if !Notify([]Item{i}, o, nil).Correction {
			t.Errorf("%s: a channel isn't told", name)
		}
	}
}

// TestMergingLosesNothing: each note and runbook is there, and the first link acknowledges all outages that are open and not acknowledged.
func TestMergingLosesNothing(t *testing.T) {
	items := storm(200)
	for i := range items {
		items[i].Outage.Note, items[i].HostNote = fmt.Sprintf("restart pool%d.", i), fmt.Sprintf("rack%d.", i/2)
		items[i].Runbook = fmt.Sprintf("https://wiki.example.com/%d/", i)
	}
	items[0].Acknowledged, items[1].Closed = byAnn, decided.Add(time.Second)
	o, asked := linking(), 0
	o.Answer = func(all ...events.Notice) string {
		if len(all) > 1 {
			asked++
		}
		return fmt.Sprint("of-", len(all))
	}
	n := Notify(items, o, nil)
	if asked != 1 || n.Answer != "of-198" || n.Acknowledge != o.Page+"/ack/of-198" {
		t.Errorf("asked %d times, got %q and %q", asked, n.Answer, n.Acknowledge)
	}
	l := WriteGroup(items, o)
	for _, text := range []string{l.Text, l.HTML, n.Text} {
		if _, first, _ := strings.Cut(text, "https://"); !strings.HasPrefix(first, "monitor.example.com/ack/of-198") || strings.Count(text, "/ack/") != 1 {
			t.Errorf("the first link is %.60s", first)
		}
		for _, i := range items {
			if strings.Count(text, i.Outage.Note) != 1 || strings.Count(text, i.HostNote) != 1 || !strings.Contains(text, i.Runbook) {
				t.Fatalf("something about %s is missing, or there twice", i.Outage.Check)
			}
		}
	}
	for _, s := range n.Subjects {
		i := items[slices.IndexFunc(items, func(i Item) bool { return i.Outage.Outage == s.Outage })]
		if !strings.Contains(s.Text, i.Outage.Note) || !strings.Contains(s.Text, "Connection refused") || s.Links["runbook"] != i.Runbook {
			t.Fatalf("got %+v", s)
		}
	}
	o.Uncommitted = "fra"
	if text := WriteGroup(items, o).Text; strings.Count(text, "/ack/of-1\n") != maxAnswers {
		t.Errorf("without a majority:\n%.1500s", text)
	}
}

// TestIncidentKeys: a subject has its key, and further ones only if it ends.
func TestIncidentKeys(t *testing.T) {
	down, up := storm(1)[0], ends(storm(1), time.Minute)[0]
	keyed := func(i Item) Item { i.Incident, i.Closes = "k", []string{"old", "k"}; return i }
	over, _ := goldenTroubles()["trouble-node-ended"]()
	warning := func(ends bool) Item {
		b := digest
		b.Kind, b.Incident, b.Ends = events.BulletinWarning, "w", ends
		return Item{Notice: bulletinNotice(b)}
	}
	for _, c := range []struct {
		item Item
		want string
	}{
		{down, down.Outage.Outage + " false []"},
		{keyed(down), "k false []"},
		{keyed(up), "k true [old]"},
		{keyed(Item{Notice: over}), "k true [old]"},
		{warning(false), "w false []"},
		{warning(true), "w true []"},
	} {
		if s := Notify([]Item{c.item}, linking(), nil).Subjects[0]; fmt.Sprint(s.Incident, " ", s.Ends, " ", s.Closes) != c.want {
			t.Errorf("want %s, got %+v", c.want, s)
		}
	}
}
