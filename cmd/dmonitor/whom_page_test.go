package main

import (
	"flag"
	"net"
	"os"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var updatePage = flag.Bool("update", false, "write the output of whom in docs/guides/oncall.md anew, and add to testdata/shapes")

// fileOnPage finds the name and the content of a file that a page of the manual shows.
var fileOnPage = regexp.MustCompile("(?s)<!-- config: (\\S+) -->\n```\\w*\n(.*?)```\n")

// validate accepts the folder that the page about rotas builds, and its people may swap. It notes a typing error in a person's name.
func TestValidateFolderOfPageAboutRotas(t *testing.T) {
	text, err := os.ReadFile("../../docs/guides/oncall.md")
	noError(t, err)
	files := map[string]string{"hosts.d/db.example.com/ssh": "agree: 1", "hosts.d/shop.example.com/ssh": "agree: 1"}
	for _, m := range fileOnPage.FindAllStringSubmatch(string(text), -1) {
		files[m[1]] = m[2]
		if strings.HasPrefix(m[1], confdir.PeopleDir) && !strings.Contains(m[2], "role: operator") {
			t.Errorf("%s may not swap", m[1])
		}
	}
	validates := func(want string) {
		t.Helper()
		out, dir := &strings.Builder{}, folderWith(t, time.Hour, files)
		a := &app{ctx: t.Context(), host: "fra", stdout: out, stderr: out, environ: []string{
			"DMONITOR_CONFIG=" + dir, "DMONITOR_DATA=" + t.TempDir(), "DMONITOR_BUS_URL=nats://" + closedPort(t),
		}}
		if got := a.main([]string{"validate"}); got != 0 || !strings.Contains(out.String(), want) || strings.Contains(out.String(), "no channel") {
			t.Errorf("exit code %d, want 0 and %q:\n%s", got, want, out)
		}
	}
	validates("oncall.d/ops, times in Europe/Berlin")
	files["alert.d/person/anne"] = ""
	validates("alert.d/person/anne: there is no people.d/anne; did you mean ann?")
}

// closedPort returns an address at which nobody listens.
func closedPort(t *testing.T) string {
	t.Helper()
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	noError(t, err)
	noError(t, l.Close())
	return l.Addr().String()
}

// The files on the page about rotas are valid and without a flaw, and whom prints what the page shows. The test is not parallel, because it
// may write the page.
func TestPageAboutRotas(t *testing.T) {
	const page = "../../docs/guides/oncall.md"
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	dir := fstest.MapFS{"hosts.d/db.example.com/postgres": &fstest.MapFile{}, "hosts.d/shop.example.com/https": &fstest.MapFile{}}
	for _, m := range fileOnPage.FindAllStringSubmatch(string(text), -1) {
		dir[m[1]] = &fstest.MapFile{Data: []byte(m[2]), Mode: 0o640}
	}
	s, problems := confdir.Read(dir, confdir.Defaults{})
	catalog := events.Merge([]events.Contribution{{Checks: s.Checks, Recipients: s.Recipients, Rotas: s.Rotas, Logins: s.Logins}})
	berlin, err := time.LoadLocation("Europe/Berlin")
	if err != nil {
		t.Fatal(err)
	}
	problems = append(problems, confdir.Flaws(catalog, nil, 3)...)
	problems = append(problems, confdir.FlawsOnCall(catalog, time.Date(2026, 11, 3, 0, 0, 0, 0, berlin))...)
	if len(problems) > 0 || len(s.Rotas) != 1 || len(s.Recipients) != 5 {
		t.Errorf("%d rotas and %d recipients: %v", len(s.Rotas), len(s.Recipients), problems)
	}
	shown := regexp.MustCompile("(?s)(<!-- whom: (\\S+) at ([^\n]*) -->\n```\n)(.*?)```\n")
	fresh := shown.ReplaceAllStringFunc(string(text), func(block string) string {
		m := shown.FindStringSubmatch(block)
		at, err := view.ParseAhead(m[3], time.Date(2026, 11, 10, 12, 0, 0, 0, berlin))
		if err != nil {
			t.Fatal(err)
		}
		check, err := events.ParseCheck(m[2])
		if err != nil {
			t.Fatal(err)
		}
		out := &strings.Builder{}
		out.WriteString("$ dmonitor whom " + m[2] + " --at \"" + m[3] + "\"\n")
		printWhom(out, []view.Escalation{view.Whom(catalog, nil, check, at)})
		return m[1] + out.String() + "```\n"
	})
	switch {
	case fresh == string(text):
	case *updatePage:
		if err := os.WriteFile(page, []byte(fresh), 0o644); err != nil {
			t.Fatal(err)
		}
	default:
		t.Errorf("the page shows another output (go test -update); want\n%s", fresh)
	}
	if !shown.MatchString(fresh) {
		t.Error("the page shows no output")
	}
}
