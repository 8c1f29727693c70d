package customer_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func outlookHour(n int) time.Time { return time.Date(2026, 12, 15, n, 0, 0, 0, time.UTC) }

func outlookSilence(pattern string, from, until int, because string) events.Silence {
	return events.Silence{ID: fmt.Sprint(pattern, from, because), Pattern: pattern, From: outlookHour(from), Until: outlookHour(until), Because: because}
}

// outlookFacts has www behind gw, which is behind edge, and pay behind both a and b.
func outlookFacts(silences ...events.Silence) *customer.Facts {
	f := &customer.Facts{Now: outlookHour(0), Silences: silences, Catalog: events.Catalog{
		Checks: map[events.Check]events.Definition{{Host: "gw", Test: "ssh"}: {}},
		Hosts:  map[string]events.HostFile{"www": {Parents: []string{"gw"}}, "gw": {Parents: []string{"edge"}}, "pay": {Parents: []string{"a", "b"}}},
		Pages: []events.StatusPage{{Name: "shop", After: events.Millis(2 * time.Minute), Recipients: []string{"list@example.com"}, Components: []events.Component{
			{Name: "Web", Checks: []string{"www*"}}, {Name: "Pay/Cards", Title: "Visa", Checks: []string{"pay"}}, {Name: "Phone"},
		}}},
	}}
	for _, host := range []string{"www", "www2", "pay", "gw", "edge", "a", "b", "db"} {
		f.Catalog.Checks[events.Check{Host: host, Test: "ping"}] = events.Definition{}
	}
	return f
}

func foreseen(all []customer.Outlook) (sights, text string) {
	for _, o := range all {
		sights, text = sights+fmt.Sprint(o.Sees, o.Components), text+o.Text()
	}
	return sights, text
}

func TestForesee(t *testing.T) {
	t.Parallel()
	s := outlookSilence
	const web, cards = "maintenance[Web]", "maintenance[Pay/Cards]"
	for name, c := range map[string]struct {
		silence    events.Silence
		other      events.Silence
		want, says string
	}{
		"a private reason hides nothing": {silence: s("www", 0, 1, "deploy"), want: "incident[Web]", says: "lasts for 2 min opens one. The page's recipients are"},
		"a public reason":                {silence: s("www", 0, 1, "Public: Disks"), want: web, says: `"Disks" for Web on the status page shop. The page's recipients`},
		"without a text":                 {silence: s("pay", 0, 1, "public:"), want: cards, says: `"Planned maintenance" for Pay/Cards (Visa)`},
		"far ahead":                      {silence: s("www", 400, 401, "public: x"), want: web, says: "14 days before it begins"},
		"several components":             {silence: s("*", 0, 1, ""), want: "incident[Web Pay/Cards]"},
		"on no page":                     {silence: s("db", 0, 1, ""), want: "nothing[]", says: "nothing: no status page shows"},
		"public, but on no page":         {silence: s("db", 0, 1, "public: x"), want: "nothing[]", says: "although the reason is public"},
		"a parent":                       {silence: s("gw", 0, 1, ""), want: "incident[Web]"},
		"a parent's parent":              {silence: s("edge", 0, 1, "public: x"), want: web},
		"not the parent's ping":          {silence: s("gw/ssh", 0, 1, "public: x"), want: "nothing[]"},
		"one of two parents":             {silence: s("b", 0, 1, "public: x"), want: "nothing[Pay/Cards]", says: "also behind a parent"},
		"both parents":                   {silence: s("?", 0, 1, "public: x"), want: cards},
		"the second parent follows":      {s("b", 0, 1, "public: x"), s("a", 0, 1, "public: y"), cards, `"y"`},
		"the parents overlap":            {s("a", 0, 3, "public: x"), s("b", 1, 2, "public: y"), cards, "only while the other parents"},
		"inside other maintenance":       {s("www", 1, 2, ""), s("gw", 0, 2, "public: x"), "nothing[Web]", "planned for all that time"},
		"at the times of another one":    {s("www", 0, 2, ""), s("www", 0, 2, "public:"), "nothing[Web]", "planned for all that time"},
		"both parents have it already":   {s("b", 0, 1, ""), s("?", 0, 1, "public: x"), "nothing[Pay/Cards]", "planned for all that time"},
		"partly inside":                  {s("www", 1, 3, ""), s("www", 0, 2, "public: x"), "incident[Web]", ""},
		"only one check is inside":       {s("www*", 1, 2, ""), s("www", 0, 2, "public: x"), "incident[Web]", ""},
		"inside a private silence":       {s("www", 1, 2, ""), s("www", 0, 2, "x"), "incident[Web]", ""},
		"public inside other":            {s("www", 1, 2, "public: x"), s("www", 0, 2, "public: y"), web, `"x"`},
		"it is stored already":           {s("www", 0, 1, "public: x"), s("www", 0, 1, "public: x"), web, ""},
	} {
		f := outlookFacts(c.other)
		got, text := foreseen(f.Foresee(c.silence, true))
		if got != c.want || !strings.Contains(text, c.says) || strings.Contains(text, "list@") || strings.Contains(text, "www") {
			t.Errorf("%s: %s, want %s and %q: %s", name, got, c.want, c.says, text)
		}
		// The page does what was foreseen.
		f.Now = c.silence.From
		before := len(f.Pages()[0].Maintenance)
		f.Silences = append(f.Silences, c.silence)
		if announced := len(f.Pages()[0].Maintenance) > before; announced != strings.HasPrefix(got, "maintenance") && c.other.ID != c.silence.ID {
			t.Errorf("%s: %s, but the page has %+v", name, got, f.Pages()[0].Maintenance)
		}
	}
}

func TestForeseeFollowsThePage(t *testing.T) {
	t.Parallel()
	f := outlookFacts()
	p := &f.Catalog.Pages[0]
	p.Login, p.After, p.Recipients = true, 0, nil
	_, text := foreseen(f.Foresee(outlookSilence("www", 0, 1, ""), false))
	if !strings.Contains(text, "private status page") || !strings.Contains(text, "Every outage opens one. To announce maintenance instead, ask an operator") {
		t.Error(text)
	}
	f.Catalog.Pages = nil
	if all := f.Foresee(outlookSilence("www", 0, 1, ""), true); all != nil {
		t.Errorf("without a page: %v", all)
	}
	if _, text = foreseen(f.Foresee(outlookSilence("www", 0, 1, "public: x"), true)); !strings.Contains(text, "there is no status page") {
		t.Errorf("public, without a page: %q", text)
	}
}
