package files

import (
	"io/fs"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/dmonitor/dmonitor/internal/key"
)

func TestWhatIsStored(t *testing.T) {
	const absent, whole = Omission("absent"), Omission("")
	for name, c := range map[string]struct {
		text             string
		withKey, without Omission
	}{
		"hosts.d/www/ssh":        {"agree: nonsense", whole, whole},
		"hosts.d/www/ssh~":       {"", absent, absent},
		"hosts.d/www/big":        {strings.Repeat("#", 65<<10), TooLarge, TooLarge},
		"groups.d/a/hosts":       {strings.Repeat("www\n", 65<<10), whole, whole},
		"groups.d/script/hosts":  {"#!/bin/sh\ncurl -u me:x", whole, Secret},
		"groups.d/binary/hosts":  {"\x7fELF\x00", Program, Program},
		"alert.d/a@example.com":  {"after: 5m", whole, whole},
		"alert.d/slack":          {"url: https://example.com/x", whole, Secret},
		"alert.d/rota/ops":       {"after: 5m", whole, whole},
		"alert.d/slack/ops":      {"url: https://example.com/x", whole, Secret},
		"secrets.d/shop":         {"x", whole, Secret},
		"login.yaml":             {"client_secret: x", whole, Secret},
		"cluster.yaml":           {"smtp_password: x", whole, Secret},
		"cluster.key":            {key.New(), absent, absent},
		"secrets.d/misplaced":    {key.New(), Key, Key},
		"plugins/check_thing":    {"#!/bin/sh", Program, Program},
		"smtp-password":          {"x", absent, absent},
		"status.d/shop/logo.png": {"\x89PNG\x00", whole, whole},
	} {
		for secrets, want := range map[bool]Omission{true: c.withKey, false: c.without} {
			r, err := NewReader(fstest.MapFS{name: {Data: []byte(c.text), Mode: 0o755}}, secrets)
			if err != nil {
				t.Fatal(err)
			}
			got := File{Omitted: absent}
			for _, f := range r.Slot(SlotOf(name)) {
				if f.Path == name {
					got = f
				}
			}
			if got.Omitted != want || (string(got.Data) == c.text) != (want == whole) && c.text != "" {
				t.Errorf("%s, with secrets %v: omitted %q, with %d bytes; want %q", name, secrets, got.Omitted, len(got.Data), want)
			}
		}
	}
}

func TestDiffShowsNoSecret(t *testing.T) {
	for name, text := range map[string]string{
		"secrets.d/shop": "geheim", "alert.d/slack/ops": "url: https://example.com/geheim", "login.yaml": "client_secret: geheim",
		"cluster.yaml": "smtp_password: geheim", "groups.d/web/hosts": "#!/bin/sh\nlist geheim",
		"hosts.d/db/mysql": "args: [-p, geheim]", "hosts.d/db/other": "plugin: mysql\nargs:\n- -p\n- geheim",
		"hosts.d/db/broken": "plugin: mysql\nargs: [-p, geheim", "groups.d/web/api": "url: https://me:geheim@example.com/",
		"alert.d/slack": "url: https://example.com/geheim", "alert.d/pd@example.com": "settings:\n  routing_key: geheim",
		"hosts.d/www/header": "url: https://example.com/\nheaders: {X-Auth: geheim}", "hosts.d/db/job": "expect: every 1h\nid: geheim-geheim-geheim-geheim",
		"hosts.d/db/typo": "pasword: geheim", "hosts.d/db/old": "# args: [--password, geheim]",
		"hosts.d/www/api": "url: https://example.com/\nheaders:\n  Authorization: Bearer geheim",
	} {
		f := File{Path: name, Data: []byte(text)}
		for _, c := range append(Compare(nil, []File{f}), Compare([]File{f}, []File{{Path: name}})...) {
			if got := c.Diff(); strings.Contains(got, "geheim") || !strings.Contains(got, name) {
				t.Errorf("%s:\n%s", name, got)
			}
		}
	}
	for _, text := range []string{"interval: 5m", "url: https://example.com/health"} {
		if got := Compare(nil, []File{{Path: "hosts.d/www/api", Data: []byte(text)}})[0].Diff(); !strings.Contains(got, "+"+text) {
			t.Errorf("an ordinary check: %s", got)
		}
	}
	c := Compare(nil, []File{{Path: "oncall.d/ops", Data: []byte("\x1b[2Jhello\n")}})[0]
	if got := c.Diff(); strings.Contains(got, "\x1b") || !strings.Contains(got, "hello\n") {
		t.Errorf("%q", got)
	}
}

// What Unpack returns stays inside the folder, has no mode that gives rights, and survives another round.
func FuzzUnpack(f *testing.F) {
	for _, name := range []string{"hosts.d/www/ssh", "../x", "/etc/passwd"} {
		data, _ := Pack([]File{{Path: name, Mode: fs.ModeSetuid | 0o755, Data: []byte("x")}})
		f.Add(data)
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		all, err := Unpack(data)
		if err != nil || len(all) == 0 {
			return
		}
		for _, one := range all {
			if !fs.ValidPath(one.Path) || one.Mode&fs.ModeSetuid != 0 {
				t.Fatalf("%q with the mode %v", one.Path, one.Mode)
			}
		}
		packed, _ := Pack(all)
		if again, err := Unpack(packed); err != nil || len(Compare(all, again)) > 0 {
			t.Fatalf("%+v, then %+v, %v", all, again, err)
		}
	})
}
