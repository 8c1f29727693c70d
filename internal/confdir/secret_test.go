package confdir

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// secretFolder returns a folder from pairs of name and content. All files have the mode of a secret.
func secretFolder(pairs ...string) fstest.MapFS {
	dir := fstest.MapFS{}
	for pair := range slices.Chunk(pairs, 2) {
		dir[pair[0]] = &fstest.MapFile{Data: []byte(pair[1]), Mode: 0o640, ModTime: time.Unix(1e9, 0)}
	}
	return dir
}

func TestSecretFile(t *testing.T) {
	for text, want := range map[string]string{
		"geheim": "geheim", "geheim\n": "geheim", "\ufeffgeheim \r\n\r\n": "geheim", "\xff\xfeg\x00e\x00\r\x00\n\x00": "ge",
		"# a: \"b\"\n": `# a: "b"`, "one\r\ntwo\r\n": "one\ntwo",
	} {
		if got, err := Secret(secretFolder("secrets.d/shop", text), "shop"); err != nil || got.Reveal() != want {
			t.Errorf("%q: %q, %v", text, got.Reveal(), err)
		}
	}
	if _, err := Secret(secretFolder("cluster.key", "geheim"), "shop"); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a missing file: %v", err)
	}
}

func TestMistakesWithSecrets(t *testing.T) {
	open := secretFolder("secrets.d/shop", "geheim")
	open["secrets.d/shop"].Mode = 0o644
	many := fstest.MapFS{}
	for i := range maxSecretsSize/events.MaxSecretLen + 1 {
		many[fmt.Sprint("secrets.d/s", i)] = &fstest.MapFile{Data: []byte(strings.Repeat("x", events.MaxSecretLen)), Mode: 0o600}
	}
	const check = "hosts.d/db/redis"
	for want, dir := range map[string]fstest.MapFS{
		"secrets.d/shop: mode 0644 is too open for a secret; chmod 0640": open,
		"secrets.d: has more than 4096 files or 1024 KiB":                many,
		"secrets.d/shop: is empty":                                       secretFolder("secrets.d/shop", " \n"),
		"secrets.d/shop: has 12000 bytes; at most 8192":                  secretFolder("secrets.d/shop", strings.Repeat("geheim", 2000)),
		"secrets.d/shop: is not text":                                    secretFolder("secrets.d/shop", "geheim\x00x"),
		"secrets.d/shop: is a directory":                                 secretFolder("secrets.d/shop/x", "geheim"),
		"rename it to shop":                                              secretFolder("secrets.d/Shop", "geheim"),
		"secret.d: not read; did you mean secrets.d?":                    secretFolder("secret.d/shop", "geheim"),
		"redis:2: no check may use the secret ping":                      secretFolder(check, "agree: 1\nsecrets: [ping]"),
		"redis:1: no check may use the secret ping":                      secretFolder(check, "args: [--login-secret=ping]"),
		"the secrets a-b and a_b would both be DMONITOR_SECRET_A_B":      secretFolder(check, "secrets: [a_b, a-b]"),
		"redis:1: want the name of a secret":                             secretFolder(check, "args: [--login-secret, 'ann:geheim']"),
		"redis:1: the plugin name dmonitor-secrets is reserved":          secretFolder(check, "plugin: dmonitor-secrets\nargs: ['x:ping']"),
		"with secrets at most 63 are allowed":                            secretFolder(check, "secrets: a\nargs: ["+strings.Repeat("x,", 64)+"]"),
	} {
		s, problems := Read(dir, Defaults{})
		if len(problems) != 1 || !strings.Contains(problems[0].String(), want) || strings.Contains(problems[0].String(), "geheim") || !s.Empty() {
			t.Errorf("want %q: %v", want, problems)
		}
	}
}

func TestChecksWithSecrets(t *testing.T) {
	s, problems := Read(secretFolder(
		"hosts.d/db/_host", "address: 10.0.0.1", "hosts.d/db/queue", "secrets: [shop, db]", "hosts.d/db/redis", "args: [--login-secret, db]",
		"hosts.d/db/own", "args: [--login-secret, db]", "groups.d/g/hosts", "db\n", "groups.d/g/lag", "secrets: shop\nargs: [-H, $ADDRESS]",
		"hosts.d/db/grpc", "args: [--login-secret=db]", "hosts.d/db/mqtt", "args: [--login-secret=db]",
		"hosts.d/db/websocket", "args: [--login-secret=db]",
	), Defaults{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	for test, want := range map[string]string{
		"queue": "dmonitor-secrets: queue [10.0.0.1] [db shop]", "redis": "dmonitor-secrets: redis [--login-secret db] [db]",
		"own": "own: own [--login-secret db] []", "lag": "dmonitor-secrets: lag [-H 10.0.0.1] [shop]",
		"grpc": "dmonitor-secrets: grpc [--login-secret=db] [db]", "mqtt": "dmonitor-secrets: mqtt [--login-secret=db] [db]",
		"websocket": "dmonitor-secrets: websocket [--login-secret=db] [db]",
	} {
		d := s.Catalog("a").Checks[events.Check{Host: "db", Test: test}]
		run, names := d.Unwrap()
		if got := fmt.Sprintf("%s: %s %v %v", d.Plugin, run.Plugin, run.Args, names); got != want {
			t.Errorf("%s, want %s", got, want)
		}
	}
}

// A file that has become bad, and a folder that is suddenly empty, leave the secrets in force. A removed file doesn't.
func TestKeepSecrets(t *testing.T) {
	old, _ := Read(secretFolder("secrets.d/a", "first", "secrets.d/b", "second"), Defaults{})
	for want, dir := range map[string]fstest.MapFS{
		"a=first": secretFolder("secrets.d/a", ""), "b=new": secretFolder("secrets.d/b", "new"),
		"a=first b=second": {"secrets.d": &fstest.MapFile{Mode: fs.ModeDir}},
	} {
		fresh, problems := Read(dir, Defaults{})
		kept := Keep(old, fresh, append(problems, Vanished(old, fresh)...))
		var got []string
		for _, s := range kept.Secrets {
			got = append(got, s.Name+"="+kept.Values[s.Name].Reveal())
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%q, want %s", got, want)
		}
	}
}

func TestFlawsOfSecrets(t *testing.T) {
	s, _ := Read(secretFolder("hosts.d/db/queue", "secrets: [shops]"), Defaults{})
	got := Flaws(events.Merge([]events.Contribution{
		{Node: "a", Checks: s.Checks, Secrets: []events.Secret{{Name: "shop", Sealed: "s.k.1"}}},
		{Node: "b", Secrets: []events.Secret{{Name: "shop", Sealed: "s.k.2"}}},
	}), nil, 0).Err()
	want := "hosts.d/db/queue: the secret shops is missing, so the check has no result; did you mean shop?\n" +
		"secrets.d/shop: the secret shop has another value on b; the newest file is in force, that on a; keep the right file and remove the others: one is enough"
	if fmt.Sprint(got) != want {
		t.Errorf("flaws:\n%v", got)
	}
}

// A value that is accepted fits into a variable, and has no white space at its ends.
func FuzzSecretFile(f *testing.F) {
	f.Add([]byte("ann:geheim\r\n"))
	f.Add([]byte("\xff\xfeg\x00e\x00"))
	f.Fuzz(func(t *testing.T, data []byte) {
		text, problem := parseSecret(data)
		if problem != nil {
			return
		}
		if text == "" || len(text) > events.MaxSecretLen || strings.ContainsAny(text, "\x00\r") || text != strings.TrimSpace(text) {
			t.Fatalf("accepted %q", text)
		}
	})
}
