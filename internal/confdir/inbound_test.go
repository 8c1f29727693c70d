package confdir

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"reflect"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const senderKey = "R0UT1NGKEY0123456789abcdef012345"

func withSenders(mode fs.FileMode, files ...string) fstest.MapFS {
	dir := fstest.MapFS{}
	for i := 0; i < len(files); i += 2 {
		dir[files[i]] = &fstest.MapFile{Data: []byte(files[i+1]), Mode: mode}
	}
	return dir
}

func TestInbound(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]events.Inbound{
		"":                                   {},
		"recipients: [rota/ops]\nexpire: 2d": {Recipients: []string{"rota/ops"}, Expire: events.Millis(48 * time.Hour)},
		"expire: never":                      {Forever: true},
		`key: "{{secret.pagerduty}}"`:        {Secret: "pagerduty"},
		"key: " + senderKey:                  {KeyHash: beat.HashID(senderKey)},
	} {
		s, problems := Read(withSenders(0o640, "inbound.d/prom", text), Defaults{})
		if want.Name = "prom"; len(problems) > 0 || !reflect.DeepEqual(s.Inbound, []events.Inbound{want}) || s.Empty() {
			t.Errorf("%q: got %+v, %v", text, s.Inbound, problems)
		}
		if published, _ := json.Marshal(s.Catalog("a").Inbound); strings.Contains(string(published), senderKey) || len(published) < 10 {
			t.Errorf("%q is published as %s", text, published)
		}
	}
	if got := InboundKey(withSenders(0o640, "inbound.d/prom", "key: "+senderKey), "prom"); got.Reveal() != senderKey {
		t.Errorf("the key in the file is %q", got.Reveal())
	}
}

// A mistake is explained without the key, and the file's previous content stays in force.
func TestInboundWithMistake(t *testing.T) {
	t.Parallel()
	old, _ := Read(withSenders(0o644, "inbound.d/prom", "expire: 1h", "inbound.d/gone", ""), Defaults{})
	for text, want := range map[string]string{
		"key: " + senderKey:           "too open for a key",
		"key: GenieKey " + senderKey:  "without the word GenieKey",
		"key: " + senderKey + "=":     "want letters, digits",
		"key: short":                  "can be guessed",
		"key: {{secret.pd}}":          "in quotes",
		`key: "x{{secret.pd}}"`:       "doesn't work here",
		`key: "{{secret.ping}}"`:      "reserved",
		senderKey:                     "key: value",
		senderKey + ": 1":             "unknown key (not shown)",
		"expire: 24":                  "has no unit",
		"expire: []":                  "not a list",
		"recipient: ann@example.com":  "did you mean recipients?",
		"recipients: [@example.com ]": "quotes",
	} {
		fresh, problems := Read(withSenders(0o644, "inbound.d/prom", text), Defaults{})
		if got := fmt.Sprint(problems); !strings.Contains(got, want) || strings.Contains(got, senderKey) {
			t.Errorf("%q: got %s, want %s", text, got, want)
		}
		if kept := Keep(old, fresh, problems).Inbound; !reflect.DeepEqual(kept, old.Inbound[1:]) {
			t.Errorf("%q: in force is %+v", text, kept)
		}
	}
	blank, _ := Read(fstest.MapFS{InboundDir: {Mode: fs.ModeDir}}, Defaults{})
	if kept := Keep(old, blank, Vanished(old, blank)); len(kept.Inbound) != 2 {
		t.Errorf("after the folder was emptied: %+v", kept.Inbound)
	}
}

func TestFlawsOfInbound(t *testing.T) {
	t.Parallel()
	for want, files := range map[string][]string{
		"nobody is notified of its alerts": {"inbound.d/a", ""},
		"of its alerts about other hosts":  {"inbound.d/a", "", "alert.d/a@example.com", "hosts: db\nwarnings: now"},
		"there is no oncall.d/ops":         {"inbound.d/a", "recipients: rota/ops", "alert.d/a@example.com", ""},
		"the secret pd is missing":         {"inbound.d/a", `key: "{{secret.pd}}"`, "alert.d/a@example.com", ""},
		"inbound.d/a has the same key":     {"inbound.d/a", "key: " + senderKey, "inbound.d/b", "key: " + senderKey, "alert.d/a@example.com", ""},
		"": { // Only alerts reach the rota, ann and bob.
			"inbound.d/a", "recipients: [rota/ops, bob@example.com]", "inbound.d/b", "", "oncall.d/ops", "daily 00:00 to 24:00 a@example.com", "hosts.d/www.test/ssh", "",
			"alert.d/a@example.com", "", "alert.d/ann@example.com", `hosts: "db*"`, "alert.d/bob@example.com", "hosts: off",
		},
	} {
		s, problems := Read(withSenders(0o640, files...), Defaults{})
		flaws := append(Flaws(s.Catalog("a"), nil, 0), FlawsOnCall(s.Catalog("a"), time.Unix(1e9, 0))...)
		if len(problems) > 0 || len(flaws) != min(len(want), 1) || !strings.Contains(fmt.Sprint(flaws), want) {
			t.Errorf("want %q, got %v and %v", want, problems, flaws)
		}
	}
}

func TestCopiesOfInboundConflict(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]int{"recipients: [b@x.test, a@x.test]": 0, "recipients: [a@x.test]": 1} {
		a, _ := Read(withSenders(0o640, "inbound.d/prom", "recipients: [a@x.test, b@x.test]"), Defaults{})
		b, _ := Read(withSenders(0o640, "inbound.d/prom", text), Defaults{})
		if got := events.Merge([]events.Contribution{{Node: "a", Inbound: a.Inbound}, {Node: "b", Inbound: b.Inbound}}).FileConflicts; len(got) != want {
			t.Errorf("%q: %v", text, got)
		}
	}
}

// What is read without a problem can be published.
func FuzzInboundFile(f *testing.F) {
	f.Add("recipients: [rota/ops]\nkey: \"{{secret.pd}}\"\nexpire: never")
	f.Add("key: " + senderKey + "\nexpire: 1d")
	f.Add(threeRules)
	f.Fuzz(func(t *testing.T, text string) {
		in, key, problems := parseInbound([]byte(text), 0o640, "prom", time.Unix(1e9, 0))
		if err := in.Validate(); len(problems) == 0 && (err != nil || in.Secret != "" && in.KeyHash != "" || (key.Reveal() == "") != (in.KeyHash == "")) {
			t.Errorf("%+v: %v", in, err)
		}
	})
}

// Such a name was allowed before there were alerts.
func TestCheckNamedLikeAnAlert(t *testing.T) {
	t.Parallel()
	if s, problems := Read(withSenders(0o644, "hosts.d/db/backup-alert-202612290300", "plugin: ssh"), Defaults{}); len(problems) > 0 || len(s.Checks) != 1 {
		t.Errorf("%+v, %v", s.Checks, problems)
	}
}
