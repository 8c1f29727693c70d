package filedesk

import (
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/trait"
)

var update = flag.Bool("update", false, "write the examples into the manual")

func allExamples() []Example { return slices.Concat(Examples(), ChannelExamples()) }

// Package channels tests the settings of the examples, which it reads in the manual.
func TestEachExampleCanBeSaved(t *testing.T) {
	for _, channel := range trait.Channels(func(trait.Set) bool { return true }) {
		if _, ok := ExampleOf(channel); !ok {
			t.Errorf("%s has no example", channel)
		}
	}
	withStage(t, map[string]string{"hosts.d/nas/ping": ""}, func(t *testing.T, s *stage) {
		for _, e := range allExamples() {
			f := e.For("nas", "Asia/Tokyo")
			if e.ID == checkFromID { // The mail server has that file already.
				s.save(s.edit(f.Name, s.onDisk(f.Name)+f.Text))
				continue
			}
			s.save(Change{Name: strings.Replace(f.Name, "people.d/ann", "people.d/bob", 1), Text: f.Text})
		}
		now, err := s.present(t.Context())
		must(t, err)
		if _, notes := now.about("status.d/shop/page"); len(notes) > 0 {
			t.Errorf("the status page doesn't show her host: %q", notes)
		}
		for host, want := range map[string]int{"nas": 0, "nass": 1} {
			if _, notes := now.about("hosts.d/" + host + "/_maintenance"); len(notes) != want {
				t.Errorf("the window of %s has the notes %q", host, notes)
			}
		}
		if zone := now.catalog.Recipient("telegram/ops").Zone; zone != "Asia/Tokyo" || len(now.catalog.Hosts["nas"].Windows) != 1 {
			t.Errorf("Telegram has the zone %q, and her host %+v", zone, now.catalog.Hosts)
		}
	})
}

func TestTheMailServerJoinsOtherSettings(t *testing.T) {
	t.Parallel()
	e, _ := ExampleOf("mail-server")
	example := e.For("", "UTC")
	joined := example.Beside(File{Text: "url: http://nas", Revision: "1"})
	if joined.Text != "url: http://nas\n\n"+example.Text || joined.Revision != "1" || example.Beside(joined).Text != joined.Text {
		t.Errorf("%+v", joined)
	}
}

func TestCheckFromJoinsTheMailServer(t *testing.T) {
	t.Parallel()
	mail, _ := ExampleOf("mail-server")
	private, _ := ExampleOf(checkFromID)
	example := private.For("", "UTC")
	joined := example.Beside(mail.For("", "UTC"))
	if joined.Text != mail.Text()+"\n"+private.Text() || example.Beside(joined).Text != joined.Text {
		t.Errorf("%+v", joined)
	}
	guide, err := os.ReadFile("../../../docs/guides/second-site.md")
	must(t, err)
	if !strings.Contains(string(guide), private.Text()) {
		t.Error("the guide has another example")
	}
}

// inManual matches an example in the manual: its beginning up to the line with its name, that name, and its end.
var inManual = regexp.MustCompile("(?s)(<!-- example -->\n```\\w*\n# (\\S+)\n).*?(```)")

func TestTheManualHasTheExamples(t *testing.T) {
	t.Parallel()
	pages, err := filepath.Glob("../../../docs/*/*.md")
	must(t, err)
	shown := map[string]bool{}
	for _, page := range pages {
		text, err := os.ReadFile(page)
		must(t, err)
		want := inManual.ReplaceAllStringFunc(string(text), func(block string) string {
			m := inManual.FindStringSubmatch(block)
			shown[m[2]] = true
			return m[1] + Example{Name: m[2]}.Text() + m[3]
		})
		if want != string(text) && *update {
			must(t, os.WriteFile(page, []byte(want), 0o644))
		} else if want != string(text) {
			t.Errorf("%s has other examples than the folder examples; edit them there, and run this test with -update", page)
		}
	}
	for _, e := range allExamples() {
		if !shown[e.Name] || !strings.HasSuffix(e.Text(), "\n") {
			t.Errorf("%s is missing in the manual, or in the folder examples", e.Name)
		}
	}
}
