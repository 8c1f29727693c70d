package editor

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/desk/publish"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/plugins"
)

func TestFormsAndTheirFiles(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		form        Form
		check, file string
	}{
		{Form{Kind: KindURL, URL: "shop.example.com/v1/Health"}, "shop.example.com/v1-health", "url: https://shop.example.com/v1/Health\n"},
		{Form{Kind: KindHost, Host: "http://a.example"}, "a.example/web", "url: http://a.example\n"},
		{Form{Kind: KindHost, Host: "bücher.example", Plugin: "ssh"}, "xn--bcher-kva.example/ssh", ""},
		{Form{Kind: KindHost, Host: "db1:5432", Plugin: "tcp", Interval: "30s"}, "db1/tcp-5432", "plugin: tcp\nargs: [--port, 5432]\ninterval: 30s\n"},
		{Form{Kind: KindHost, Host: "db1", Plugin: "ping", Note: "a\nagree: 1"}, "db1/ping", "note: \"a\\nagree: 1\"\n"},
		{Form{Kind: KindHost, Host: "db1", Plugin: "ping", Recipients: " none"}, "db1/ping", "recipients: none\n"},
		{Form{Kind: KindHost, Host: "db1", Plugin: "ping", For: "2m"}, "db1/ping", "for: 2m\n"},
		{Form{Kind: KindHost, Host: "db1", Plugin: "ping", Retries: "0"}, "db1/ping", "retries: 0\n"},
		{Form{Kind: KindURL, URL: "https://a.example", For: "90s"}, "a.example/web", "url: https://a.example\nfor: 90s\n"},
		{Form{Kind: KindHeartbeat, Host: "db1", Test: "backup", Expect: "daily 03:00", Grace: "2h"}, "db1/backup", "expect: daily 03:00\ngrace: 2h\n"},
		{Form{Kind: KindHeartbeat, Host: "My NAS", Test: "Nightly Backup", Expect: "daily 03:00", Zone: "Asia/Tokyo"}, "my-nas/nightly-backup", "expect: daily 03:00 Asia/Tokyo\n"},
		{Form{Kind: KindHeartbeat, Host: "a", Test: "b", Expect: "daily 03:00 UTC", Zone: "Asia/Tokyo"}, "a/b", "expect: daily 03:00 UTC\n"},
		{Form{Kind: KindHeartbeat, Host: "a", Test: "b", Expect: "cron 0 3 * * mon", Zone: "Asia/Tokyo"}, "a/b", "expect: cron 0 3 * * mon Asia/Tokyo\n"},
		{Form{Kind: KindHeartbeat, Host: "a", Test: "b", Expect: "0 3 * * *", Zone: "Asia/Tokyo"}, "a/b", "expect: 0 3 * * * Asia/Tokyo\n"},
		{Form{Kind: KindHeartbeat, Host: "a", Test: "b", Expect: "every 5m", Zone: "Asia/Tokyo"}, "a/b", "expect: every 5m\n"},
		{Form{Kind: KindURL, URL: "https://a.example/Übersicht", Insecure: true}, "a.example/ubersicht", "url: \"https://a.example/Übersicht\"\ninsecure: true\n"},
		{Form{Kind: KindURL, URL: "https://a.example", Test: "Große Übersicht"}, "a.example/grosse-ubersicht", "url: https://a.example\n"},
		{
			Form{Kind: KindURL, URL: "https://a.example", Headers: "X-Key: a: b\n", Rules: []Rule{
				{"$.status", "==", "UP", false},
				{"$.queue", "<", "100", true},
				{"", "==", "", false},
				{"$.a[?@.b == 1]", "exists", "x", false},
				{"body", "not contains", "500", false},
			}},
			"a.example/web",
			"url: https://a.example\nheaders:\n  X-Key: \"a: b\"\nassert:\n  - $.status == \"UP\"\n  - $.a[?@.b == 1] exists\n  - body not contains \"500\"\nwarn:\n  - $.queue < 100\n",
		},
	} {
		f := c.form.Pasted()
		if f.Check().String() != c.check || f.File() != c.file {
			t.Errorf("%s:\n%swant %s:\n%s", f.Check(), f.File(), c.check, c.file)
		}
		if again := FormOf(f.Check(), f.File()); again.Kind != f.Kind || again.File() != c.file {
			t.Errorf("%s is read as %+v", c.check, again)
		}
	}
	for _, text := range []string{"url: /\nmethod: HEAD", "# why\nurl: /", "args: [-p, 22]", "remind: 4h", "url: /\nsteps:\n  - get: /a"} {
		if f := FormOf(events.Check{Host: "db1", Test: "ssh"}, text); f.Kind != KindText || f.File() != text {
			t.Errorf("%q would lose something in %+v", text, f)
		}
	}
}

// Nobody but an editor of the check sees what it sends: neither of a stored check, nor in the editor's view of a file.
func TestWhatIsSentStaysHidden(t *testing.T) {
	t.Parallel()
	for _, text := range []string{
		"url: https://a.example/?token=geheim\nheaders: {X-Shop: geheim}\nbody: geheim\nassert: [status == 200]",
		"url: https://a.example\nsteps:\n  - post: /a\n    json: {a: geheim}",
		`args: [-u/work, -k, "X-Shop: geheim", "-SkA: geheim", --header, "B: geheim", "--header=C: geheim", -P, geheim, --post=geheim]`,
		"plugin: grpc\nargs: [-k, 'A: geheim']", "plugin: websocket\nargs: [-u/ws, -k, 'A: geheim', -4s, geheim]",
		"plugin: tcp\nargs: [-p, 1, -s, geheim]", "expect: every 5m\nid: geheim-geheim-geheim",
	} {
		parsed, problems := confdir.ParseCheckText(events.Check{Host: "db1", Test: "http"}, []byte(text), confdir.Defaults{})
		if len(problems) > 0 {
			t.Errorf("%s: %v", text, problems)
		}
		shown, _, _ := publish.Restricted(parsed.Definition, events.Catalog{}).Shown()
		if all := strings.Join(shown.Args, " ") + (&File{Definition: &parsed.Definition}).Settings(); strings.Contains(all, "geheim") || shown.Plugin != parsed.Plugin {
			t.Errorf("%s is shown as %s %s", text, shown.Plugin, all)
		}
	}
}

// Short options may stand together, so masking must know every letter that takes no value, and every letter that sends something.
func TestMaskingKnowsThePluginsLetters(t *testing.T) {
	t.Parallel()
	option := regexp.MustCompile(`(?m)^ *-(\w), --([\w-]+)( \w+ )?`) // An optional value is followed by [=.
	tried := 0
	for _, name := range plugins.Names() {
		var help strings.Builder
		plugins.Run(t.Context(), name, []string{"--help"}, func(string) string { return "" }, &help)
		switches, senders := "", ""
		for _, m := range option.FindAllStringSubmatch(help.String(), -1) {
			if m[3] == "" {
				switches += m[1]
			} else if slices.Contains([]string{"header", "body", "json", "post", "send"}, m[2]) {
				senders += m[1]
			}
		}
		for _, letter := range senders {
			tried += len(switches)
			run := events.Run{Plugin: strings.TrimPrefix(name, "check_"), Args: []string{"-" + switches + string(letter), "A: geheim"}}
			if shown, _, _ := run.Restricted().Shown(); strings.Contains(shown.Args[1], "geheim") {
				t.Errorf("%s shows %q", name, shown.Args)
			}
		}
	}
	if tried == 0 {
		t.Error("found no short options in the plugins' help")
	}
}

// No field adds a key to the file, and reading a file into a form never changes what it means.
func FuzzForm(f *testing.F) {
	f.Add("https://a.example/", "A: b", `$.a == "b"`, "note")
	f.Add("/\nca-file: /f", "a\nproxy: b", "x\nplugin: sh", "null")
	f.Add("url: /\nassert: [status == 200]", "", "", "\u2028")
	f.Fuzz(func(t *testing.T, url, headers, condition, note string) {
		c := events.Check{Host: "db1", Test: "ssh"}
		file := Form{Kind: KindURL, URL: url, Headers: headers, Rules: []Rule{ruleOf(condition, false)}, Note: note, Recipients: note}.File()
		parsed, _ := confdir.ParseCheckText(c, []byte(file), confdir.Defaults{})
		for key := range parsed.Lines {
			if !slices.Contains([]string{"url", "headers", "assert", "note", "recipients"}, key) {
				t.Fatalf("the key %s is in\n%s", key, file)
			}
		}
		for _, text := range []string{file, url} {
			before, problems := confdir.ParseCheckText(c, []byte(text), confdir.Defaults{})
			after, _ := confdir.ParseCheckText(c, []byte(FormOf(c, text).File()), confdir.Defaults{})
			if len(problems) == 0 && !before.Equal(&after.Definition) {
				t.Fatalf("%q becomes %q", text, FormOf(c, text).File())
			}
		}
	})
}

// The editor shows every setting of a file, and the audit names each one that an editor has changed.
func TestEverySettingIsShownAndAudited(t *testing.T) {
	t.Parallel()
	const text = "plugin: ssh\ninterval: 30s\ntimeout: 5s\nagree: 1\nnodes: [b, a]\nsites: 2\nrecipients: [ann@example.com]\nremind: off\ntarget: 99.9%\nnote: n\n"
	c := events.Check{Host: "db1", Test: "ssh"}
	empty, _ := confdir.ParseCheckText(c, nil, confdir.Defaults{})
	full, problems := confdir.ParseCheckText(c, []byte(text), confdir.Defaults{})
	if got := (&File{Definition: &full.Definition}).Settings(); got != text || len(problems) > 0 {
		t.Errorf("%v; shown as\n%s", problems, got)
	}
	if got := differences(empty.Definition, full.Definition); got != "interval 30s, timeout 5s, agree, nodes, sites, recipients, remind, target, note" {
		t.Errorf("the audit says %q", got)
	}
}

// A title whose letters no name can have stays as it is, so that the form refuses it.
func TestATitleLosesNoLetter(t *testing.T) {
	t.Parallel()
	if f := (Form{Kind: KindURL, Test: "Сайт shop"}).Pasted(); f.Test != "Сайт shop" {
		t.Errorf("the name is %q", f.Test)
	}
}
