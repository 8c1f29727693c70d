package confdir

import (
	"encoding/base64"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// A folder in alert.d is a channel. Its files say what those of addresses say, and how to reach the recipient.
func TestReadChannels(t *testing.T) {
	t.Parallel()
	got, problems := Read(tree(map[string]string{
		"alert.d/ann@example.com": "",
		"alert.d/ntfy/on-call":    "",
		"alert.d/pager/.git":      "",
		"alert.d/slack/Ops":       "\xef\xbb\xbfurl: https://hooks.example.com/a#b\r\nhosts: www.*\r\n",
		"alert.d/slack/Ops~":      "url: old",
		"alert.d/webhook/tickets": "url: 'https://example.com'\nsettings:\n  token: 0x10\n  priority: 4\n  urgent: yes\n  key: |\n    a\n    b\noperator: false\n",
		"hosts.d/www/ssh":         "recipients: [slack/Ops, ann@example.com]\n",
	}), Defaults{})
	if err := problems.Err(); err != nil {
		t.Fatal(err)
	}
	ssh := check("www", "ssh")
	ssh.Recipients = []string{"slack/Ops", "ann@example.com"}
	want := Snapshot{
		Checks: []events.Definition{ssh},
		Recipients: []events.Recipient{
			{Address: "ann@example.com", Operator: true, Edited: edited},
			{Address: "ntfy/on-call", Operator: true, OperatorBy: events.OperatorByDefault, Edited: edited},
			{Address: "slack/Ops", Hosts: []string{"www.*"}, Edited: edited},
			{Address: "webhook/tickets", Edited: edited},
		},
		Settings: map[string]events.ChannelSettings{
			"slack/Ops": {URL: "https://hooks.example.com/a#b"},
			"webhook/tickets": {URL: "https://example.com", Values: map[string]string{
				"token": "0x10", "priority": "4", "urgent": "yes", "key": "a\nb\n",
			}},
		},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

// A file that only says how to reach the recipient is as an empty one: the recipient gets everything, also about dmonitor itself.
func TestSettingsAloneMeanEverything(t *testing.T) {
	t.Parallel()
	got, problems := Read(tree(map[string]string{"alert.d/slack/ops": "url: https://example.com"}), Defaults{})
	if len(problems) > 0 || len(got.Recipients) != 1 || !got.Recipients[0].Operator {
		t.Errorf("%+v, %v", got.Recipients, problems)
	}
}

func TestChannelFolders(t *testing.T) {
	t.Parallel()
	letters := "; use letters, digits and - _; want CHANNEL/NAME, such as slack/ops"
	for file, want := range map[string]string{
		"alert.d/slack/ops@example.com": `alert.d/slack/ops@example.com: recipient "slack/ops@example.com": want a bare address, such as ops@example.com; ` +
			`the file of a mail address belongs into alert.d itself`,
		"alert.d/slack/ops.yaml":    `alert.d/slack/ops.yaml: recipient "slack/ops.yaml": '.' is not allowed in the name` + letters + `; the file has no extension; rename or remove it`,
		"alert.d/slack/ops.bak":     `alert.d/slack/ops.bak: recipient "slack/ops.bak": '.' is not allowed in the name` + letters + `; the file has no extension; rename or remove it`,
		"alert.d/slack/ops copy":    `alert.d/slack/ops copy: recipient "slack/ops copy": ' ' is not allowed in the name` + letters,
		"alert.d/Slack/ops":         `alert.d/Slack: channel "Slack": 'S' is not allowed; use lower-case letters, digits and - _; rename it to slack`,
		"alert.d/my slack/ops":      `alert.d/my slack: channel "my slack": ' ' is not allowed; use lower-case letters, digits and - _; want the name of a notification channel, such as alert.d/slack`,
		"alert.d/slack/more/ops":    `alert.d/slack/more: is a directory; want a regular file here`,
		"alert.d/ann@example.com/a": `alert.d/ann@example.com: is a directory; want a regular file here`,
		"alert.d/slack/":            "",
		"alert.d/slack/.empty":      "",
		"alert.d/.git/config":       "",
	} {
		m := tree(map[string]string{file: ""})
		if dir, isDir := strings.CutSuffix(file, "/"); isDir {
			m = fstest.MapFS{dir: &fstest.MapFile{Mode: fs.ModeDir | 0o755}}
		}
		got := ""
		if _, problems := Read(m, Defaults{}); len(problems) > 0 {
			got = problems.Err().Error()
		}
		if got != want {
			t.Errorf("%s:\n%s\nwant:\n%s", file, got, want)
		}
	}
	_, problems := Read(tree(map[string]string{"alert.d/slack/ops": "", "alert.d/slack/Ops": ""}), Defaults{})
	if err := problems.Err(); err == nil || err.Error() != "alert.d/slack/ops: the same recipient as slack/Ops; keep one of the two" {
		t.Errorf("twice: %v", err)
	}
}

// A file with a secret is refused if everybody on the machine may read it, or others may change it.
func TestModeOfSecrets(t *testing.T) {
	t.Parallel()
	for mode := range fs.FileMode(0o1000) {
		for content, secret := range map[string]bool{"url: https://example.com/geheim": true, "operator: true\nsettings: {token: geheim}": true, "operator: true": false} {
			m := fstest.MapFS{"alert.d/slack/ops": &fstest.MapFile{Data: []byte(content), Mode: mode}}
			_, problems := Read(m, Defaults{})
			if refused := len(problems) > 0; refused != (secret && mode&0o037 != 0) || refused && !strings.Contains(problems[0].Remedy, "chmod 0640") {
				t.Fatalf("mode %o of %q: %v", mode, content, problems)
			}
		}
	}
}

// A recipient that was removed is gone, also the last one of its channel. The settings of a bad file stay in force.
func TestKeepChannels(t *testing.T) {
	t.Parallel()
	old, _ := Read(tree(map[string]string{"alert.d/slack/a": "url: b", "alert.d/slack/b": "", "alert.d/ntfy/a": "url: c"}), Defaults{})
	empty := &fstest.MapFile{Mode: fs.ModeDir | 0o755}
	for name, tc := range map[string]struct {
		now  fstest.MapFS
		want string
	}{
		"one is removed":          {tree(map[string]string{"alert.d/slack/b": "", "alert.d/ntfy/a": "url: c"}), "ntfy/a slack/b"},
		"the only one is removed": {fstest.MapFS{"alert.d/slack/a": {}, "alert.d/slack/b": {}, "alert.d/ntfy": empty}, "slack/a slack/b"},
		"a folder is emptied":     {fstest.MapFS{"alert.d/slack": empty, "alert.d/ntfy/a": {}}, "ntfy/a"},
		"a file is bad":           {tree(map[string]string{"alert.d/slack/a": "ulr: b", "alert.d/ntfy/a": "url: c"}), "ntfy/a slack/a"},
	} {
		fresh, problems := Read(tc.now, Defaults{})
		kept := Keep(old, fresh, append(problems, Vanished(old, fresh)...))
		var got []string
		for _, r := range kept.Recipients {
			got = append(got, r.Address)
		}
		if strings.Join(got, " ") != tc.want {
			t.Errorf("%s: in force are %q, want %s", name, got, tc.want)
		}
		if has := kept.Settings["slack/a"].URL == "b"; has != (name == "a file is bad") {
			t.Errorf("%s: settings %v", name, slices.Collect(maps.Keys(kept.Settings)))
		}
	}
}

// The kernel reports changes in a channel's folder, also in a new one.
func TestWatchChannels(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "dmonitor")
	mkdir(t, filepath.Join(dir, AlertDir))
	f := follow(t, dir, WatchOptions{Reread: never})
	f.wants("")
	f.write("alert.d/slack/ops", "")
	f.wants("slack/ops")
	f.write("alert.d/slack/more", "")
	f.wants("slack/more slack/ops")
	f.write("alert.d/slack/more", "hots: a")
	f.wants("slack/more slack/ops !alert.d/slack/more")
	f.remove("alert.d/slack/more")
	f.wants("slack/ops")
}

// One file can be read by itself, by a node that didn't publish its secrets.
func TestChannelSettings(t *testing.T) {
	t.Parallel()
	m := tree(map[string]string{"alert.d/slack/ops": "url: a", "alert.d/slack/bad": "ulr: a", "alert.d/ann@example.com": ""})
	if s, problems := ChannelSettings(m, "slack/ops"); s.URL != "a" || len(problems) > 0 {
		t.Errorf("%s, %v", s.Reveal(), problems)
	}
	for _, r := range []string{"slack/bad", "slack/none", "ann@example.com", "slack/../../a"} {
		if s, problems := ChannelSettings(m, r); !s.Empty() || len(problems) == 0 {
			t.Errorf("%s: %s, %v", r, s.Reveal(), problems)
		}
	}
}

// Whatever is wrong with a file, and wherever in it, no problem quotes a secret.
func TestProblemsQuoteNoSecret(t *testing.T) {
	t.Parallel()
	const secret = "xoxb-2718281828-geheim"
	pieces := []string{"url", "settings", "token", ":", " ", "\n", "  ", "[", "]", "{", "}", "- ", "\"", "'", "#", "&", "*", "!", "|", ">", "%YAML ", "---\n", "\t", ",", "? ", "<<", secret}
	rapid.Check(t, func(t *rapid.T) {
		text := strings.Join(rapid.SliceOfN(rapid.SampledFrom(pieces), 1, 20).Draw(t, "text"), "")
		_, _, problems := parseChannelRecipient("f", []byte(text), 0o644, "slack/ops", "", edited)
		if len(problems) > 0 && strings.Contains(problems.Err().Error(), "geheim") {
			t.Errorf("%q: %v", text, problems)
		}
	})
}

// All settings that are accepted fit the message to the other nodes. Otherwise a long one would keep this node's checks from them, too.
func TestLongSettingsCanBePublished(t *testing.T) {
	t.Parallel()
	for n, accepted := range map[int]bool{4: true, 6: false} {
		file := "settings:\n"
		for i := range n {
			file += "  key-" + string(rune('a'+i)) + ": '" + strings.Repeat("x", 8<<10) + "'\n"
		}
		got, problems := Read(tree(map[string]string{"alert.d/webhook/tickets": file}), Defaults{})
		if (len(problems) == 0) != accepted {
			t.Errorf("%d long settings: %v", n, problems)
		}
		for _, r := range got.Recipients {
			r.Sealed = strings.Repeat("x", 200+base64.StdEncoding.EncodedLen(len(got.Settings[r.Address].Reveal()))) // as long as internal/key makes it
			if err := r.Validate(); err != nil {
				t.Errorf("%d long settings: %v", n, err)
			}
		}
	}
}
