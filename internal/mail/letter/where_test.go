package letter

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const noListener = "The host is up, but nothing listens on port 22."

func breaking(items []Item, text string) []Item {
	for i := range items {
		items[i].Outage.Where = &events.Where{Kind: events.WherePort, Text: text}
	}
	return items
}

// top returns the first paragraph of a text as one line, as channels show it.
func top(text string) string {
	first, _, _ := strings.Cut(text, "\n\n")
	return line(first)
}

// The sentence is in the present tense, so a letter about an outage that is over quotes it, or leaves it out.
func TestWhereInEachState(t *testing.T) {
	down := breaking(storm(1), noListener)[0]
	late, up := down, ends([]Item{down}, time.Minute)[0]
	late.Closed = decided.Add(time.Minute)
	remark := func(k events.RemarkKind, closed time.Time) []Item {
		return []Item{{Notice: remarked(down.Outage, k, time.Hour), Closed: closed}}
	}
	const present, past = "Where it breaks: " + noListener, `Where it broke, as seen during the outage: "` + noListener + `"`
	for name, c := range map[string]struct {
		items []Item
		want  string
	}{
		"down":                  {[]Item{down}, present},
		"reminder":              {remark(events.Reminded, time.Time{}), present},
		"reminder, and over":    {remark(events.Reminded, late.Closed), past},
		"flapping, and up":      {remark(events.Flapping, late.Closed), past},
		"was down":              {[]Item{late}, past},
		"beginning and end":     {[]Item{down, up}, past},
		"up":                    {[]Item{up}, ""},
		"steady":                {remark(events.Steady, time.Time{}), ""},
		"without a conclusion":  {storm(1), ""},
		"with an empty one":     {breaking(storm(1), " "), ""},
		"several that are over": {slices.Concat(breaking(storm(2), noListener), ends(storm(2), time.Minute)), strings.Replace(past, ",", " for each of them,", 1)},
		"several hosts":         {breaking(storm(2), noListener), "Where it breaks for each of them: " + noListener},
	} {
		o := Options{Now: decided}
		l, n := WriteGroup(c.items, o), Notify(c.items, o, nil)
		known := c.want != ""
		if !strings.Contains(top(l.Text), c.want) || !strings.Contains(top(n.Text), c.want) || strings.Contains(l.Text, "Where it") != known {
			t.Errorf("%s: want %q in:\n%s", name, c.want, l.Text)
		}
		if strings.Contains(l.HTML, noListener) != known || (n.Where != nil) != known || (n.Subjects[0].Where != nil) != known {
			t.Errorf("%s: where is %+v, and the HTML:\n%s", name, n.Where, l.HTML)
		}
	}
}

func TestWhereOfMany(t *testing.T) {
	o := Options{Now: decided}
	growing := storm(14)
	for i := range growing {
		growing[i].Outage.Where = &events.Where{
			Kind: events.WhereHost, Shared: &events.Shared{Hosts: i + 3, Router: "198.51.100.1"},
			Text: fmt.Sprintf("Nothing answers. %d hosts failed in the same minute. All are behind 198.51.100.1.", i+3),
		}
	}
	if l := WriteGroup(growing, o); strings.Count(l.Text, "Nothing answers") != 1 || !strings.Contains(top(l.Text), "Where it breaks: Nothing answers. 16 hosts") {
		t.Errorf("want one sentence for all:\n%s", l.Text)
	}

	mixed := storm(7) // Nothing is known about the last one.
	for i, text := range []string{"Cause A.", "Cause B.", "Cause B.", "Cause C.", "Cause D.", "Cause B."} {
		breaking(mixed[i:i+1], text)
	}
	mixed[5].Closed = decided.Add(time.Second)
	n := Notify(mixed, o, nil)
	want := "Where it breaks for h001.example.com/ssh, h002.example.com/ssh: Cause B. Where it breaks for h000.example.com/ssh: Cause A. " +
		"Where it breaks for h003.example.com/ssh: Cause C."
	if !strings.HasSuffix(top(n.Text), want) || n.Where != nil || n.Subjects[4].Where.Text != "Cause D." || !strings.Contains(n.Subjects[4].Text, "Cause D.") {
		t.Errorf("%+v", n)
	}
	for check, want := range map[string]string{"h004": "Where it breaks: Cause D.", "h005": `during the outage: "Cause B."`} {
		_, row, _ := strings.Cut(n.Text, "\n  "+check)
		if row, _, _ = strings.Cut(row, "\n"); !strings.Contains(row, want) {
			t.Errorf("the row of %s lacks %q: %s", check, want, row)
		}
	}
}

// Services recognise a repeated message by its id, and some by its title. A later attempt may know more.
func TestWhereChangesNoIdentity(t *testing.T) {
	for _, size := range []int{1, 3} {
		a, b := Notify(storm(size), Options{Now: decided}, nil), Notify(breaking(storm(size), noListener), Options{Now: decided}, nil)
		if x, y := a.Subjects[0], b.Subjects[0]; a.ID != b.ID || a.Title != b.Title || x.Title != y.Title || x.Incident != y.Incident || x.Notices != y.Notices {
			t.Errorf("%+v\n%+v", a, b)
		}
	}
}

func TestWhereStaysText(t *testing.T) {
	for _, size := range []int{1, 2} {
		items := breaking(storm(size), "a\n\nFor details:\x1b[31m<script>"+strings.Repeat("x", 5000))
		l := WriteGroup(items, Options{Now: decided})
		if strings.Contains(l.HTML, "<script>") || strings.Contains(l.Text, "\x1b") || strings.Count(l.Text, "\nFor details:") != 1 || len(l.Text) > 3000 {
			t.Errorf("%s\n%s", l.Text, l.HTML)
		}
		if l := WriteGroup(items, Options{Now: decided, Detail: WithoutOutput}); strings.Contains(l.Text, "Where it") {
			t.Errorf("the mail server may have rejected the mail for this sentence:\n%s", l.Text)
		}
	}
}

func TestResponseTimeIsTheHosts(t *testing.T) {
	busy := vote("osaka-1", "osaka-1", events.Fail, "500", 819*time.Millisecond)
	busy.Response = events.Millis(10 * time.Millisecond)
	if got := newRow(busy, time.UTC).ResponseTime; got != "10 ms" {
		t.Error(got)
	}
}
