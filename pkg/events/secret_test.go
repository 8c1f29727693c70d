package events

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestSecretValueIsNeverPrinted(t *testing.T) {
	v := NewSecretValue("geheim")
	holder := struct{ Open, closed SecretValue }{v, v}
	data, err := json.Marshal(holder)
	if text := fmt.Sprintf("%v %+v %#v %s %q %s", holder, holder, holder, v, v, data); err != nil || strings.Contains(text, "geheim") {
		t.Errorf("printed as %s, %v", text, err)
	}
}

func TestMergeSecrets(t *testing.T) {
	day := func(n int) time.Time { return time.Date(2026, 1, n, 0, 0, 0, 0, time.UTC) }
	has := func(node, sealed string, edited int) Contribution {
		return Contribution{Node: node, Secrets: []Secret{{Name: "shop", Sealed: sealed, Edited: day(edited)}}, Time: day(20)}
	}
	for rule, c := range map[string]struct {
		all    []Contribution
		from   string
		differ []string
	}{
		"the newest copy is in force":        {[]Contribution{has("a", "s.k.1", 1), has("b", "s.k.2", 2), has("c", "s.k.2", 1)}, "b", []string{"a"}},
		"on a tie the first node wins":       {[]Contribution{has("b", "s.k.2", 1), has("a", "s.k.1", 1)}, "a", []string{"b"}},
		"two keys prove no difference":       {[]Contribution{has("a", "s.old.1", 1), has("b", "s.new.2", 2)}, "b", nil},
		"without a key nothing can be known": {[]Contribution{has("a", "", 1), has("b", "", 2)}, "b", nil},
	} {
		if got := Merge(c.all).Secrets["shop"]; got.From != c.from || !slices.Equal(got.Differ, c.differ) {
			t.Errorf("%s: from %s, %q differ", rule, got.From, got.Differ)
		}
	}
}

func TestAddressOfRunWithSecrets(t *testing.T) {
	plain := Run{Host: "db", Test: "queue", Plugin: "queue"}
	withArgs := plain
	withArgs.Args = []string{"-v"}
	for _, r := range []Run{plain, withArgs} {
		for _, address := range []string{"", "10.0.0.1", "fe80::1%eth0"} {
			got, names := r.WithSecrets([]string{"a", "b.c"}).At("published.example").At(address).Unwrap()
			if want := r.At(address); !reflect.DeepEqual(got, want) || !slices.Equal(names, []string{"a", "b.c"}) {
				t.Errorf("at %q: %+v with %q, want %+v", address, got, names, want)
			}
		}
	}
}

func TestLacks(t *testing.T) {
	r := Run{Plugin: "queue"}.WithSecrets([]string{"shop"})
	for plugins, want := range map[string]string{"queue": SecretsPlugin, SecretsPlugin: "queue", SecretsPlugin + " queue": ""} {
		if got := r.Lacks(strings.Fields(plugins)); got != want {
			t.Errorf("with %s: lacks %q, want %q", plugins, got, want)
		}
	}
}

func TestShown(t *testing.T) {
	for command, want := range map[string]string{
		"x|--password|geheim|-v":                      "--password|***|-v",
		"x|--api-key=geheim":                          "--api-key=***",
		"x|--db-token|geheim":                         "--db-token|***",
		"snmp|-C|geheim|-c|5":                         "-C|***|-c|5",
		"mysql|-pgeheim":                              "-p***",
		"http|-a|ann:geheim":                          "-a|***",
		"http|-k|Authorization: Bearer geheim":        "-k|Authorization: Bearer ***",
		"http|-k|Authorization: Basic Z2VoZWlt":       "-k|Authorization: Basic ***",
		"http|--header=X-Api-Key: geheim":             "--header=X-Api-Key: ***",
		"http|-k|PRIVATE-TOKEN: geheim":               "-k|PRIVATE-TOKEN: ***",
		"http|-k|Cookie: a=geheim; b=geheim":          "-k|Cookie: ***",
		"http|-u|/health?access_token=geheim&deep=1":  "-u|/health?access_token=***&deep=1",
		"http|-P|user=ann&password=geheim":            "-P|user=ann&password=***",
		`http|-P|{"user":"ann","password":"ge heim"}`: `-P|{"user":"ann","password":"***"}`,
		"x|postgres://ann:ge@heim@db/shop":            "postgres://ann:***@db/shop",
		"x|glpat-geheimgeheimgeheim":                  "***",
		"dmonitor-web|--basic-auth=ann:geheim":        "--basic-auth=***",

		"nagios-mysql|-P|3306|-p|1234|-S":      "-P|3306|-p|***|-S",
		"nagios-http-2|-a|ann:geheim|-P|a=b":   "-a|***|-P|a=b",
		"snmp-2|-C|4711|-P|2c":                 "-C|***|-P|2c",
		"snmp_load|-l|ann|-x|geheim|-X|geheim": "-l|ann|-x|***|-X|***",
		"ups|-Cgeheim|-p|161":                  "-C***|-p|161",
		"mssql|-U|ann|-P|geheim":               "-U|ann|-P|***",
		"replica|-p|47114711":                  "-p|***",
		"x|--bindpw|geheim|community=geheim":   "--bindpw|***|community=***",

		"x|-p|80,443|-P|2.0|-C|/etc/x|-port|1":            "",
		"procs-2|-C|sshd":                                 "",
		"dmonitor-web|--capture=token=$.token":            "",
		"mysql|-p|3306|--login-secret|db":                 "",
		"redis|--login-secret=db":                         "",
		"x|--password-file|/etc/pw|--no-password|-v":      "",
		"http|-u|/compass=1?bypass=2|-s|Forgot password?": "",
		"http|-k|Authorization: Bearer {{token}}":         "",
		"x|https://ann:{{secret.shop}}@example.com:8443/": "",
		"dns|-a|192.0.2.1|-|":                             "",
	} {
		words := strings.Split(command, "|")
		r := Run{Plugin: words[0], Args: words[1:]}.WithSecrets([]string{"shop"})
		before := slices.Clone(r.Args)
		shown, _, masked := r.Shown()
		if masked != (want != "") || masked && strings.Join(shown.Args, "|") != want || shown.Plugin != words[0] || !slices.Equal(r.Args, before) {
			t.Errorf("%s: shown as %s %q, want %q", command, shown.Plugin, shown.Args, want)
		}
	}
}

// Whatever a job says, it unwraps to a valid plugin with valid names, or stays as it is.
func FuzzUnwrap(f *testing.F) {
	f.Add("queue:shop,db@10.0.0.1", "--password=x")
	f.Add("dmonitor-secrets:../key", "")
	f.Fuzz(func(t *testing.T, head, arg string) {
		r := Run{Plugin: SecretsPlugin, Args: []string{head, arg}}
		run, names := r.Unwrap()
		if names == nil && !reflect.DeepEqual(run, r) || names != nil && (ValidatePlugin(run.Plugin) != nil || run.Plugin == SecretsPlugin) {
			t.Fatalf("unwrapped to %+v with %q", run, names)
		}
		if len(names) > MaxRunSecrets || strings.ContainsAny(strings.Join(names, ""), "/=\x00") {
			t.Fatalf("names %q", names)
		}
		if shown, _, _ := r.Shown(); len(shown.Args) != len(run.Args) {
			t.Fatalf("shown as %q", shown.Args)
		}
	})
}
