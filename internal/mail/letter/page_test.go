package letter

import (
	"regexp"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// TestPage: a letter has one line that leads to what it is about on the page, in both parts; without a page it has none.
func TestPage(t *testing.T) {
	const page = "https://monitor.example.com/dmonitor"
	outage := noticeOf(opened(osakaDown, tokyoDown))
	other, elsewhere := outage, outage
	other.Outage.Test, other.Outage.Outage, other.ID = "http", "other", "other"
	elsewhere.Outage.Host, elsewhere.Outage.Outage, elsewhere.ID = "db.example.com", "elsewhere", "elsewhere"
	odd := outage
	odd.Outage.Host = `"><script>`
	trouble, _ := goldenTroubles()["trouble-node"]()
	for _, c := range []struct {
		name    string
		notices []events.Notice
		detail  Detail
		want    string // empty: no link
	}{
		{"an outage", []events.Notice{outage}, Full, page + "/check/www.example.com/ssh"},
		{"without output", []events.Notice{outage}, WithoutOutput, page + "/check/www.example.com/ssh"},
		{"the bare news, because the server may dislike the link", []events.Notice{outage}, Bare, ""},
		{"an odd name", []events.Notice{odd}, Full, ""},
		{"many of one host", []events.Notice{outage, other}, Full, page + "/host/www.example.com"},
		{"many hosts", []events.Notice{outage, elsewhere}, Full, page + "/"},
		{"dmonitor itself", []events.Notice{trouble}, Full, page + "/"},
	} {
		t.Run(c.name, func(t *testing.T) {
			write := func(page string) Letter {
				var items []Item
				for _, n := range c.notices {
					items = append(items, Item{Notice: n, Attempt: 1})
				}
				o := optionsFor(outage)
				o.Detail, o.Page = c.detail, page
				return WriteGroup(items, o)
			}
			with, without := write(page+"/"), write("")
			line, link := "    "+c.want+"\n", regexp.MustCompile(`\n.*<a href="`+regexp.QuoteMeta(c.want)+`".*`).FindString(with.HTML)
			if c.want != "" && (strings.Count(with.Text, line) != 1 || link == "") {
				t.Fatalf("no link to %s in\n%s\n%s", c.want, with.Text, with.HTML)
			}
			if c.want != "" {
				with.Text, with.HTML = strings.Replace(with.Text, line, "", 1), strings.Replace(with.HTML, link, "", 1)
			}
			if with.Text != without.Text || with.HTML != without.HTML {
				t.Errorf("the letter differs by more than one line:\n%s\n%s", with.Text, without.Text)
			}
		})
	}
}
