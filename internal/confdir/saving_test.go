package confdir

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
)

const webStart = "url: https://a.test/\n"

func TestTabsAreKept(t *testing.T) {
	t.Parallel()
	for text, want := range map[string][]string{
		"args: [a\tb, 'c\t d', \"e \t\tf\\t\", \"\tg\t\"]":  {"a\tb", "c\t d", "e \t\tf\t", "\tg\t"},
		"args:\t[a,\tb\t]\t# why\n":                         {"a", "b"},
		"args:\t\n  -\ta,\tb  c\t\n\t\n\t# why\n  - 1\t2\n": {"a,\tb  c", "1\t2"},
		"args:\n  - |\n    a\tb\n    \tc\n  - d":            {"a\tb\n\tc\n", "d"},
		"args: [\n\ta,\n\tb\n]\n":                           {"a", "b"},
		"agree\t: 1\n  \t\nargs: [a]\n":                     {"a"},
	} {
		s, problems := Read(tree(map[string]string{"hosts.d/a/ssh": text}), Defaults{})
		if len(problems) > 0 || !slices.Equal(s.Checks[0].Args, want) {
			t.Errorf("%q: %v, %+v", text, problems, s.Checks)
		}
	}
}

// What people can't see, or take for something else, is named in every kind of file.
func TestWhatCannotBeSeenIsNamed(t *testing.T) {
	t.Parallel()
	const tab, unseen, quotes = ": not YAML; the line begins with a tab", "(U+200B)", "typographic quotes"
	for _, c := range [][3]string{
		{"hosts.d/a/web", webStart + "assert:\n\t- status == 200\n", ":3" + tab},
		{"hosts.d/a/web", webStart + "headers:\n\tA: b\n", ":3" + tab},
		{"hosts.d/a/web", webStart + "steps:\n  - get: /\n  \tassert: status == 200\n", ":4" + tab},
		{"hosts.d/a/web", webStart + "assert:\n  - status == 200\n  \t- time < 1s\n", ":4" + tab},
		{"hosts.d/a/web", webStart + "body: |\n\ttext\n", ":3" + tab},
		{"hosts.d/a/ssh", "note: a\n\tagree: 1\n", ":2" + tab},
		{"hosts.d/a/ssh", "args:\n  - a\n  \t- b\n", ":3" + tab},
		{"status.d/a/page", "components:\n\tWeb: a\n", ":2" + tab},
		{"cluster.yaml", "url: https://a.test\n\tmail_from: a@a.test\n", ":2" + tab},
		{"cluster.yaml", "```yaml\nurl: https://a.test\n```\n", "Markdown"},
		{"status.d/a/page", "title: a\tb\n", "line 1 has a tab"},
		{"hosts.d/a/ssh", "interval: 3\t0s\n", `"3\t0s"`},
		{"cluster.yaml", "smtp_url: smtp://a@a.test\nsmtp_password: a\tb\n", "tab"},
		{"hosts.d/a/web", webStart + "assert: $.error\u200b absent\n", unseen},
		{"hosts.d/a/web", webStart + "assert: $.error\ufe0f absent\n", "(U+FE0F)"},
		{"hosts.d/a/web", webStart + "assert: $.error\u3164 absent\n", "(U+3164)"},
		{"hosts.d/a/web", webStart + "assert: $.café\u200b absent\n", unseen},
		{"hosts.d/a/web", webStart + "warn: body not contains 'fatal\u00a0error'\n", "(U+00A0)"},
		{"hosts.d/a/web", webStart + "headers: {A: \"b\u200b\"}\n", unseen},
		{"hosts.d/a/ssh", "args: [-e, a\u200b]\n", unseen},
		{"hosts.d/a/_maintenance", "sun 02:00 for 1h \u200bUTC\n", unseen},
		{"people.d/ann", "hosts: [a\u200b]\n", unseen},
		{"people.d/ann", "group: ops\u200b\n", unseen},
		{"cluster.yaml", "smtp_url: smtp://a@a.test\nsmtp_password: a\u200b\n", unseen},
		{"secrets.d/a", "token\u200b\n", unseen},
		{"people.d/ann", "hosts: [“*.a.test”]\n", quotes},
		{"people.d/ann", "group: ‘ops’\n", quotes},
		{"hosts.d/a/ssh", "args: [-e, «a, b»]\n", quotes},
		{"hosts.d/a/web", webStart + "body: „a=b“\n", quotes},
		{"cluster.yaml", "smtp_url: smtp://a@a.test\nsmtp_password: “{{secret.a}}\"\n", quotes},
	} {
		if _, problems := Read(tree(map[string]string{c[0]: c[1]}), Defaults{}); !strings.Contains(fmt.Sprint(problems), c[2]) {
			t.Errorf("%s %q: %v; want %s", c[0], c[1], problems, c[2])
		}
	}
}

func TestUnusualCharactersThatAreMeant(t *testing.T) {
	t.Parallel()
	for _, text := range []string{
		"note: “5\u00a0km”\n", "agree: 1 # a\u200b\n", `args: ["1\u00a0000", "“a”"]`, webStart + `assert: body contains "1\u00a0000"`,
		"args: [\"می\u200cرود\", \u2764\ufe0f\u200d\U0001F525]", webStart + "json: {text: 5\u00a0km}",
	} {
		if _, problems := Read(tree(map[string]string{"hosts.d/a/web": text}), Defaults{}); len(problems) > 0 {
			t.Errorf("%q: %v", text, problems)
		}
	}
}

func TestTrueInCapitals(t *testing.T) {
	t.Parallel()
	read := func(yes, no, off string) Snapshot {
		s, problems := Read(tree(map[string]string{
			"hosts.d/a/web": webStart + "insecure: " + yes + "\nredirects: " + no + "\nremind: " + off, "hosts.d/a/ssh": "off: " + yes,
			"alert.d/a@a.test": "operator: " + no, "status.d/a/page": "components: {Web: a}\nlogin: " + yes,
		}), Defaults{})
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		return s
	}
	if want := read("true", "false", "off"); !reflect.DeepEqual(read("True", "False", "Off"), want) || !reflect.DeepEqual(read("TRUE", "FALSE", "OFF"), want) {
		t.Error("capitals mean something else")
	}
}

// A stray file is reported, and the edit beside it is in force.
func TestStrayFileBlocksNoEdit(t *testing.T) {
	t.Parallel()
	files := func(word string) map[string]string {
		return map[string]string{
			"status.d/a/page": "components: {Web: a}\ntitle: " + word, "hosts.d/a/ssh": "note: " + word, "hosts.d/a/_host": "note: " + word,
			"groups.d/g/hosts": word, "groups.d/g/ping": "note: " + word, "people.d/ann": "hosts: " + word, "cluster.yaml": "url: https://" + word,
			"alert.d/slack/ops": "hosts: " + word, "oncall.d/ops": "daily 09:00 for 1h a@" + word,
		}
	}
	old, _ := Read(tree(files("old.test")), Defaults{})
	want, _ := Read(tree(files("new.test")), Defaults{})
	for file, text := range files("old.test") {
		for _, stray := range []string{file + ".bak", file + " (copy)", file + ".d/x"} {
			dir := files("new.test")
			dir[stray] = text
			fresh, problems := Read(tree(dir), Defaults{})
			if got := Keep(old, fresh, problems); !reflect.DeepEqual(got, Keep(old, want, nil)) {
				t.Errorf("%s changes what is in force: %v", stray, problems)
			}
		}
	}
}

// A value keeps its tabs and spaces, with or without quotes, whatever white space is around it.
func FuzzTabs(f *testing.F) {
	f.Add("a\tb", "\t", " \t")
	f.Fuzz(func(t *testing.T, value, before, after string) {
		if strings.Trim(before+after, " \t") != "" || before == "" || strings.Trim(value, "abc \t") != "" || len(value+before+after) > 200 {
			return
		}
		value = "a" + value + "b"
		s, problems := Read(tree(map[string]string{"hosts.d/a/ssh": fmt.Sprintf("args:%s[%s%s,'%[2]s',\"%[2]s\"]%[3]s", before, value, after)}), Defaults{})
		if len(problems) > 0 || !slices.Equal(s.Checks[0].Args, []string{value, value, value}) {
			t.Errorf("%v, %+v", problems, s.Checks)
		}
	})
}
