package confdir

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// New checks have files that everybody can read, in a folder like hosts.d, and files that exist stay as they are.
func TestAdd(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	hosts := filepath.Join(dir, HostsDir)
	write := func(name, text string) {
		t.Helper()
		if err := os.WriteFile(filepath.Join(hosts, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.MkdirAll(filepath.Join(hosts, "DB1"), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.Chmod(hosts, 0o775); err != nil {
		t.Fatal(err)
	}
	write("DB1/ssh", "interval: 5m\n")

	got, problems, err := Add(dir, "db1", []string{"ssh", "ping", "ping"}, []byte("interval: 30s\n"))
	if err != nil || len(problems) > 0 {
		t.Fatal(err, problems)
	}
	want := Addition{Created: []events.Check{{Host: "DB1", Test: "ping"}}, Existing: []ExistingCheck{{events.Check{Host: "DB1", Test: "ssh"}, "hosts.d/DB1/ssh"}}}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
	if _, _, err := Add(dir, "münchen.example", []string{"https"}, nil); err != nil {
		t.Fatal(err)
	}
	s, problems := Read(os.DirFS(dir), Defaults{})
	var checks []string
	for _, d := range s.Checks {
		checks = append(checks, d.Check.String()+" "+Duration(d.Interval.Duration()))
	}
	if diff := cmp.Diff([]string{"DB1/ping 30s", "DB1/ssh 5m", "xn--mnchen-3ya.example/https 1m"}, checks); diff != "" || len(problems) > 0 {
		t.Errorf("%v; -want +got:\n%s", problems, diff)
	}
	for name, mode := range map[string]fs.FileMode{"xn--mnchen-3ya.example": 0o775, "xn--mnchen-3ya.example/https": 0o644, "DB1/ping": 0o644} {
		if info, err := os.Stat(filepath.Join(hosts, name)); err != nil || info.Mode().Perm() != mode {
			t.Errorf("%s: %v, %v, want %v", name, info.Mode(), err, mode)
		}
	}
}

// A check that a host has from its group isn't replaced by an empty file, but it may get settings of its own.
func TestAddToGroup(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if err := os.MkdirAll(filepath.Join(dir, GroupsDir, "web"), 0o755); err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{"hosts": "www1\nwww2\n", "https": "interval: 5m\n"} {
		if err := os.WriteFile(filepath.Join(dir, GroupsDir, "web", name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	got, problems, err := Add(dir, "WWW1", []string{"https", "ping"}, nil)
	want := Addition{
		Created: []events.Check{{Host: "WWW1", Test: "ping"}}, Existing: []ExistingCheck{{events.Check{Host: "WWW1", Test: "https"}, "groups.d/web/https"}},
	}
	if diff := cmp.Diff(want, got); diff != "" || len(problems) > 0 || err != nil {
		t.Errorf("%v, %v, -want +got:\n%s", problems, err, diff)
	}
	if got, _, _ := Add(dir, "www2", []string{"https"}, []byte("interval: 1m\n")); len(got.Created) != 1 || len(got.Replaced) != 1 || got.Replaced[0].File != "groups.d/web/https" {
		t.Errorf("with settings of its own: %+v", got)
	}
}

// Add refuses exactly what Read would refuse, in the same words, and then creates nothing.
func TestAddRefusesWhatReadRefuses(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ host, test, content string }{
		{"www", "http", ""},
		{"www", "http", "interval: 5\n"},
		{"www", "http", "intervall: 5m\n"},
		{"a b", "http", ""},
		{"-www", "http", ""},
		{"www", "http.txt", ""},
		{"www", "_hosts", ""},
		{"www", "HTTP", ""},
		{"2001:db8::5", "ssh", "note: x\n"},
		{strings.Repeat("a", 254), "ssh", ""},
	} {
		files := tree(map[string]string{HostsDir + "/" + c.host + "/" + c.test: c.content})
		_, want := Read(files, Defaults{})
		dir := t.TempDir()
		got, problems, err := Add(dir, c.host, []string{c.test}, []byte(c.content))
		if diff := cmp.Diff(want, problems); diff != "" || err != nil {
			t.Errorf("%s/%s: %v; Read -, Add +:\n%s", c.host, c.test, err, diff)
		}
		entries, err := os.ReadDir(dir)
		if (len(want) == 0) != (len(got.Created) == 1) || len(want) > 0 && len(entries) > 0 || err != nil {
			t.Errorf("%s/%s: created %v, %v, %v", c.host, c.test, got.Created, entries, err)
		}
	}
	for _, outside := range []string{"..", "../../etc", "a/b", ""} {
		if _, problems, err := Add(t.TempDir(), outside, []string{"ssh"}, nil); len(problems) != 1 || err != nil {
			t.Errorf("host %q: %v, %v", outside, problems, err)
		}
		if _, problems, err := Add(t.TempDir(), "www", []string{outside}, nil); len(problems) != 1 || err != nil {
			t.Errorf("test %q: %v, %v", outside, problems, err)
		}
	}
}

// Others can't read the file of a check that may have a token.
func TestAddClosesWhatACheckSends(t *testing.T) {
	t.Parallel()
	for content, want := range map[string]os.FileMode{
		"":                                   0o644,
		"url: /health\n":                     0o644,
		"url: /health?t=1\n":                 0o640,
		"url: /\nheaders: {X-Tenant: a}\n":   0o640,
		"url: /\njson: {id: a}\n":            0o640,
		"args: [www, -k, \"X-Tenant: a\"]\n": 0o640,
	} {
		dir := t.TempDir()
		if _, problems, err := Add(dir, "www.example.com", []string{"http"}, []byte(content)); err != nil || len(problems) > 0 {
			t.Fatal(problems, err)
		}
		if info, err := os.Stat(filepath.Join(dir, "hosts.d/www.example.com/http")); err != nil || info.Mode() != want {
			t.Errorf("%q: %v, %v; want %v", content, info.Mode(), err, want)
		}
	}
}

func TestModeForKeepsOtherFiles(t *testing.T) {
	t.Parallel()
	for name, text := range map[string]string{
		"hosts.d/www/_host": "address: 192.0.2.1\n", "groups.d/web/" + HostListFile: "www\n", "people.d/ann": "role: admin\n",
		"groups.d/web/health": "url: https://" + hostPlaceholder + "/health\n", "hosts.d/www/ssh": "off: true\n",
	} {
		if mode := ModeFor(name, []byte(text), 0o644); mode != 0o644 {
			t.Errorf("%s: %v", name, mode)
		}
	}
}
