package letter

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// storm returns openings of this many checks, a tenth of a second apart.
func storm(n int) (items []Item) {
	for i := range n {
		o := opened(osakaDown, parisUp, tokyoDown)
		o.Check = events.Check{Host: fmt.Sprintf("h%03d.example.com", i), Test: "ssh"}
		o.Outage = events.OutageID(o.Check, "round-1")
		o.ID = events.EventID(o.Outage, o.Event)
		o.Time = decided.Add(time.Duration(i) * 100 * time.Millisecond)
		o.Opened = o.Time
		items = append(items, Item{Notice: noticeOf(o), Attempt: 1})
	}
	return items
}

func ends(items []Item, after time.Duration) (out []Item) {
	for _, i := range items {
		out = append(out, Item{Notice: noticeOf(closed(i.Outage, after, parisUp)), Attempt: 1})
	}
	return out
}

func goldenGroups() map[string]Letter {
	o := Options{From: "dmonitor@example.com", Now: decided.Add(5 * time.Second)}
	three := storm(3)
	evil := storm(2)
	bad := "x\r\nBcc: all@example.org\r\n\r\n  h001.example.com/ssh  UP<script>alert(1)</script>\x1b[31m\u202e\xff"
	evil[0].Outage.Votes = []events.NodeVote{vote("osaka-1", "osaka-1", events.Fail, "\n"+bad, 0), tokyoDown}
	evil[0].Outage.Host = bad
	late := storm(2)
	late[1].Attempt, late[1].Failure = 3, "451 later"
	late[0].Closed = decided.Add(10 * time.Minute)
	after := o
	after.Now = decided.Add(time.Hour)
	gap := ends(three[:2], 2*time.Hour)
	gap[0].Outage.Gap = &events.Gap{From: decided.Add(time.Minute), To: decided.Add(time.Hour)}
	after2 := o
	after2.Now = decided.Add(2 * time.Hour)
	gone := storm(3) // One is removed, one was opened and removed, one flaps and is up by now.
	gone = append(gone, Item{Notice: noticeOf(removed(gone[1].Outage, 2*time.Hour)), Attempt: 1})
	gone[0].Notice = noticeOf(removed(gone[0].Outage, 2*time.Hour))
	gone[2].Notice, gone[2].Closed = remarked(gone[2].Outage, events.Flapping, time.Second), decided.Add(10*time.Second)
	all := map[string]Letter{
		"trial":             WriteTrial(trial, o),
		"drill":             goldenDrill(o),
		"group-removed":     WriteGroup(gone, after2),
		"group-down":        WriteGroup(three, o),
		"group-up":          WriteGroup(ends(three, 12*time.Second), Options{From: o.From, Now: decided.Add(17 * time.Second)}),
		"group-mixed":       WriteGroup(slices.Concat(ends(three[:1], 12*time.Second), three, ends(storm(5)[4:], 4*time.Second)), o),
		"group-late":        WriteGroup(late, after),
		"group-gap":         WriteGroup(gap, after2),
		"group-injection":   WriteGroup(evil, o),
		"group-remarks":     WriteGroup(remarkedItems(), Options{From: o.From, Now: decided.Add(8 * time.Hour)}),
		"group-shortened":   WriteGroup(three, Options{From: o.From, Now: o.Now, Detail: WithoutOutput}),
		"group-bare":        WriteGroup(three, Options{From: o.From, Now: o.Now, Detail: Bare}),
		"group-uncommitted": WriteGroup(three, Options{From: o.From, Now: decided.Add(31 * time.Second), Uncommitted: "tokyo-1"}),
	}
	maps.Copy(all, goldenHosts())
	return all
}

// remarkedItems are an outage of which people are reminded, one that flaps, one that is steady, and one that is new.
func remarkedItems() []Item {
	items := storm(4)
	for i, k := range []events.RemarkKind{events.Reminded, events.Flapping, events.Steady} {
		items[i].Notice = remarked(items[i].Outage, k, 8*time.Hour)
	}
	return items
}

// TestGroupNamesEachOnce: however many, each outage has one line that begins with its check, and one header.
func TestGroupNamesEachOnce(t *testing.T) {
	items := storm(200)
	l := WriteGroup(items, Options{From: "a@example.com", Now: decided.Add(time.Minute)})
	checkSheet(t, l)
	if want := "DOWN 200 checks: h000.example.com/ssh and 199 more"; l.Subject != want {
		t.Errorf("subject %q, want %q", l.Subject, want)
	}
	for _, i := range items {
		check := i.Outage.Check.String()
		if strings.Count(l.Text, "\n  "+check+"  DOWN  ") != 1 || strings.Count(l.HTML, "<strong>"+check+"</strong> DOWN") != 1 {
			t.Errorf("%s isn't there exactly once", check)
		}
		if n := slices.Index(l.Extra, Header{headerCheck, check}); n < 0 {
			t.Errorf("no header for %s", check)
		}
	}
	if len(l.References) != maxReferences {
		t.Errorf("%d references", len(l.References))
	}
}

// TestGroupCountsChecks: a check that went down twice is one check, and its present state counts.
func TestGroupCountsChecks(t *testing.T) {
	items, o := storm(2), Options{From: "a@example.com", Now: decided.Add(time.Minute)}
	first := items[0]
	again := first
	again.Outage.Outage = events.OutageID(first.Outage.Check, "round-2")
	again.Outage.ID = events.EventID(again.Outage.Outage, events.Opened)
	again.Outage.Time = first.Outage.Time.Add(30 * time.Second)
	again.Outage.Opened = again.Outage.Time
	again.Notice = noticeOf(again.Outage)
	up := ends(items[:1], 10*time.Second)[0]
	upAgain := ends([]Item{again}, 10*time.Second)[0]
	for name, c := range map[string]struct {
		items       []Item
		title, news string
	}{
		"down again":            {[]Item{first, up, again}, "DOWN 1 check: h000.example.com/ssh", "DOWN: 1 of 1 check; "},
		"and another one":       {[]Item{first, up, again, items[1]}, "DOWN 2 checks: h001.example.com/ssh and 1 more", "DOWN: 2 of 2 checks; "},
		"both outages are over": {[]Item{first, up, again, upAgain}, "WAS DOWN 1 check: h000.example.com/ssh", "None of these checks is DOWN any more."},
	} {
		l := WriteGroup(c.items, o)
		if l.Subject != c.title || !strings.HasPrefix(l.Text, c.news) {
			t.Errorf("%s: subject %q, want %q; text begins %.60q, want %q", name, l.Subject, c.title, l.Text, c.news)
		}
	}
}

// TestGroupThread: the closing mail of one outage replies to a reference of the mail about many, and a group of one gives the
// ordinary letter.
func TestGroupThread(t *testing.T) {
	items, o := storm(3), Options{From: "a@example.com", Now: decided, Attempt: 1}
	group := WriteGroup(items, o)
	up := Write(ends(items[1:2], time.Minute)[0].Notice, o)
	if !slices.Contains(group.References, up.InReplyTo) || group.InReplyTo != "" {
		t.Errorf("the closing replies to %s; the group refers to %v", up.InReplyTo, group.References)
	}
	whole := append(slices.Clone(items[1:2]), ends(items[1:2], time.Minute)...)
	if late := WriteGroup(whole, o); late.InReplyTo != up.InReplyTo || late.MessageID != up.MessageID {
		t.Errorf("the mail about a whole outage is %s and replies to %s; want %s and %s", late.MessageID, late.InReplyTo, up.MessageID, up.InReplyTo)
	}
	slices.Reverse(items)
	if again := WriteGroup(items, o); again.MessageID != group.MessageID || again.Text != group.Text {
		t.Error("the order of the notices matters")
	}
	if other := WriteGroup(items[:2], o); other.MessageID == group.MessageID {
		t.Error("two groups have one Message-ID")
	}
	if one := WriteGroup(items[:1], o); one.Subject != Write(items[0].Notice, o).Subject || one.MessageID != messageID(items[0].ID) {
		t.Errorf("a group of one is %q, %s", one.Subject, one.MessageID)
	}
}

// TestGroupPromises: no input at all breaks a header, the encoding or the length of a line, or forges a line.
func TestGroupPromises(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var items []Item
		n := rapid.IntRange(2, 4).Draw(t, "notices")
		for range n {
			o := events.Outage{
				Outage: nasty(t, "outage"), Host: nasty(t, "host"), Test: nasty(t, "test"), Time: decided, Opened: decided,
				Event: rapid.SampledFrom([]events.Event{events.Opened, events.Closed, "x\ny"}).Draw(t, "event"),
				Votes: []events.NodeVote{{Node: nasty(t, "node"), Site: nasty(t, "site"), Output: nasty(t, "output"), Vote: events.Down}},
			}
			items = append(items, Item{ID: nasty(t, "id"), Recipient: nasty(t, "recipient"), Outage: o, Remark: anyRemark(t), Failure: nasty(t, "failure")})
		}
		l := WriteGroup(items, Options{From: nasty(t, "from"), Now: decided.Add(time.Hour), Uncommitted: nasty(t, "mailer")})
		checkSheet(t, l)
		if rows := strings.Count(l.Text, "\n  "); rows > 4*n+40 {
			t.Fatalf("%d lines that look like rows, of %d notices", rows, n)
		}
	})
}

// A letter about a whole outage doesn't hide that its end may have been missed.
func TestWholeOutageNamesTheGap(t *testing.T) {
	items := storm(1)
	end := ends(items, time.Hour)[0]
	end.Outage.Gap = &events.Gap{From: items[0].Outage.Time.Add(time.Minute), To: end.Outage.Time}
	l := writeEnded(items[0], end, optionsFor(end.Notice))
	if text := strings.Join(strings.Fields(l.Text), " "); !strings.Contains(text, "dmonitor did not run from") {
		t.Errorf("the letter says %s", text)
	}
}

// A clock that was set back can make an outage seem to have taken no time.
func TestLimitsOfAShortOutage(t *testing.T) {
	end := ends(storm(1), time.Hour)[0].Outage
	end.Opened, end.Gap = end.Time, &events.Gap{From: end.Time, To: end.Time}
	var v view
	v.describeRecovery(end, Options{})
	if text := strings.Join(v.Sentences, " "); v.InBrief != "down at most 1 s" || strings.Contains(text, "less than") {
		t.Errorf("%s: %s", v.InBrief, text)
	}
}
