package feature

import (
	"strings"
	"testing"
	"testing/fstest"

	"github.com/dmonitor/dmonitor/pkg/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A page that begins to use something new stays as it was until the last node is upgraded. Other pages don't wait.
func TestStatusPagesWait(t *testing.T) {
	t.Parallel()
	const plain = "components:\n  Web: www\n"
	read := func(title, page, words string) confdir.Snapshot {
		s, problems := confdir.Read(fstest.MapFS{
			"status.d/shop/page": {Data: []byte("title: " + title + "\n" + page)}, "status.d/shop/words": {Data: []byte(words)},
			"status.d/staff/page": {Data: []byte("title: " + title + "\n" + plain)},
		}, confdir.Defaults{})
		if len(problems) > 0 {
			t.Fatal(problems.Err())
		}
		return s
	}
	for _, c := range [][3]string{
		{plain + "  Mail: {checks: mx}\nlanguage: en\n", "# none yet\n", ""},
		{plain + "language: de\n", "", "page: a status page's own language or words needs a newer dmonitor on fra"},
		{plain, "operational: Fine\n", "words: a status page's own language or words"},
		{plain + "subscribe: mailto:join@example.com\n", "", "page: a status page's subscribe link"},
		{plain + "  Phone: []\n", "", "page: a component with a name or without checks"},
		{plain + "  CI: {name: CI/CD, checks: ci}\n", "", "page: a component with a name or without checks"},
	} {
		fresh := read("New", c[0], c[1])
		next := &events.Contribution{Pages: fresh.Pages}
		problems, want := Refused(next, nil, []Node{{Name: "fra", Format: 3}}), "New"
		if c[2] != "" {
			if want = "Old"; len(problems) != 1 || !strings.HasPrefix(problems[0].String(), "status.d/shop/"+c[2]) {
				t.Errorf("got %v, want %s", problems.Err(), c[2])
			}
		}
		if kept := confdir.Keep(read("Old", plain, ""), fresh.Without(problems), problems).Pages; kept[0].Title != want || kept[1].Title != "New" {
			t.Errorf("%q: in force: %+v", c, kept)
		}
		if p := Refused(next, nil, []Node{{Name: "fra", Format: 4}, {Name: "office", Format: 3, Prober: true}}); len(p) > 0 {
			t.Errorf("an older prober blocks %v", p)
		}
	}
}

func TestSubscribingByMailWaits(t *testing.T) {
	t.Parallel()
	next := &events.Contribution{Pages: []events.StatusPage{{Name: "shop", Mail: &events.PageMail{}}, {Name: "staff"}}}
	got := Refused(next, nil, []Node{{Name: "ams", Format: 6}, {Name: "fra", Format: 5}, {Name: "office", Format: 5, Prober: true}})
	if len(got) != 1 || got[0].String() != "status.d/shop/page: subscribe: mail needs a newer dmonitor on fra; finish the upgrade" {
		t.Errorf("got %v", got)
	}
}
