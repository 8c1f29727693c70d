package confdir

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// Add creates nothing that would never run.
func TestAddRefusesWhatNeverRuns(t *testing.T) {
	t.Parallel()
	for host, want := range map[string]string{
		"mirror.dpkg-repo.test": "dmonitor ignores", "www.swp": "dmonitor ignores", "db1:0": "is not a port", "db1:65536": "is not a port",
		"db1:http": "is not a port", "db1:": "is not a port", "[2001:db8::5]:8080": "args: [-p, 8080]", "192.0.2.300": "neither a name nor an address",
		"a:b:c": "neither a name nor an address", "broken": "hosts.d/broken/_host:1",
	} {
		dir := t.TempDir()
		write(t, filepath.Join(dir, "hosts.d/broken/_host"), "adr: 192.0.2.1\n")
		done, problems, err := Add(dir, host, []string{"http"}, nil)
		if err != nil || len(done.Created) > 0 || !strings.Contains(fmt.Sprint(problems), want) {
			t.Errorf("%s: created %v, %v, %v; want %q", host, done.Created, problems, err, want)
		}
	}
}

// What Add creates is read, and has no flaw.
func TestAddUnderstandsAddresses(t *testing.T) {
	t.Parallel()
	for host, want := range map[string]string{
		"www.example.com:8443": "www.example.com:8443", "192.0.2.1:81": "192.0.2.1:81", "münchen.example:81": "xn--mnchen-3ya.example:81",
		"[2001:db8::5]": "2001:db8::5", "2001:db8::5": "2001:db8::5", "42": "42",
	} {
		dir := t.TempDir()
		write(t, filepath.Join(dir, "hosts.d/42/_host"), "address: 192.0.2.1\n")
		_, refused, err := Add(dir, host, []string{"http"}, nil)
		s, problems := Read(os.DirFS(dir), Defaults{})
		if flaws := Flaws(s.Catalog("n"), nil, 0); err != nil || len(problems)+len(flaws) > 0 || len(s.Checks) != 1 || s.Checks[0].Host != want {
			t.Errorf("%s: %v, %v, %v, %v, %v; want %s", host, refused, err, problems, flaws, s.Checks, want)
		}
	}
}

func TestLinesThatOthersHide(t *testing.T) {
	t.Parallel()
	const fortnight, weekly = "2026-11-02 09:00 to 2026-11-16 09:00 bob@b.test\n", "weekly from 2026-01-05 09:00 ann@a.test, bob@b.test\n"
	const whole = "[oncall.d/ops:%d: has no effect, because line 1 applies first; move it above that line]"
	for text, want := range map[string]string{
		fortnight + "2026-11-05 18:00 to 23:00 carol@c.test\n":                                                 fmt.Sprintf(whole, 2),
		"daily 18:00 to 08:00 bob@b.test\n2026-11-05 19:00 to 23:00 carol@c.test\n":                            fmt.Sprintf(whole, 2),
		"mon-fri 08:00 to 18:00 bob@b.test\nwed 09:00 to 12:00 carol@c.test\n":                                 fmt.Sprintf(whole, 2),
		"thu 08:00 to 20:00 ann@a.test\nthu 20:00 to 23:00 bob@b.test\n2026-11-05 18:00 for 4h carol@c.test\n": fmt.Sprintf(whole, 3),
		fortnight + "2026-11-15 18:00 to 2026-11-16 18:00 carol@c.test\n":                                      "[oncall.d/ops:2: applies only in part, because line 1 applies first; move it above that line]",
		"2026-11-05 18:00 to 23:00 carol@c.test\n" + fortnight:                                                 "[]",
		"2026-11-04 09:00 to 2026-11-05 09:00 carol@c.test\n2026-11-01 09:00 to 2026-11-05 09:00 bob@b.test\n": "[]",
		fortnight + "wed 09:00 to 12:00 carol@c.test\n":                                                        "[]",
		fortnight + "2026-11-03 18:00 to 23:00 carol@c.test\n":                                                 "[]", // It is over.
	} {
		rota, problems := parseRota("ops", []byte(text+weekly), "ops", "", edited)
		if got := fmt.Sprint(hidden(&rota, time.Date(2026, 11, 4, 12, 0, 0, 0, time.UTC))); got != want || len(problems) > 0 {
			t.Errorf("%s%v\ngot  %s\nwant %s", text, problems, got, want)
		}
	}
}

// Copies that people and tools leave beside a file are pointed out.
func TestCopiesAreFlaws(t *testing.T) {
	t.Parallel()
	for file, isCopy := range map[string]bool{
		"alert.d/ops@example.com.bak": true, "alert.d/ops@example.com.orig": true, "alert.d/ann@example.com.TXT": true, "alert.d/ann@example.com.bak2": true,
		"alert.d/ops@example.com.2026-12-01": true, "alert.d/ops@example.com-old": true, "hosts.d/www.example.com.bak/ssh": true,
		"alert.d/ops@example.com.au": false, "alert.d/ann@mail.internal": false, "alert.d/root@backup": false, "hosts.d/db.backup/ssh": false,
	} {
		s, problems := Read(tree(map[string]string{"hosts.d/www.example.com/ssh": "", "alert.d/ops@example.com": "", file: ""}), Defaults{})
		flaws := Flaws(s.Catalog("n"), nil, 0)
		if len(problems) > 0 || isCopy != (len(flaws) == 1 && flaws[0].File == file) || !isCopy && len(flaws) > 0 {
			t.Errorf("%s: %v, %v", file, problems, flaws)
		}
	}
}

func TestZoneZ(t *testing.T) {
	t.Parallel()
	for rest, want := range map[string]string{
		"Z": "UTC ", "z": "UTC ", "Z new kernel": "UTC new kernel", "(Z) kernel": "UTC kernel", "UTC: kernel": "UTC kernel",
		"Asia/Tokyo: kernel": "Asia/Tokyo kernel", "z. B. Kernel": "Europe/Berlin z. B. Kernel", "# Z": "Europe/Berlin Z",
	} {
		windows, problems := parseMaintenance("f", []byte("sun 02:00 to 04:00 "+rest), "Europe/Berlin")
		if len(windows) != 1 || windows[0].Zone+" "+windows[0].Because != want {
			t.Errorf("%s: %+v, %v; want %q", rest, windows, problems, want)
		}
	}
}

func TestInvisibleCharactersAreNamed(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ file, text, want string }{
		{"hosts.d/a/ssh", "interval:\u00a030s\ntimeout: 5s\n", "line 1 has a no-break space (U+00A0)"},
		{"hosts.d/a/ssh", "timeout: 5s\ninterval:\u202f30s\n", "line 2 has a no-break space (U+202F)"},
		{"hosts.d/a/ssh", "interval: 30s\u200b\n", ":1: interval: has an invisible character (U+200B)"},
		{"hosts.d/a/ssh", "args:\n\u00a0\u00a0- -p\n", ":2: args: has a no-break space"},
		{"hosts.d/a/_host", "address:\u2003192.0.2.1\n", "line 1 has an unusual space (U+2003)"},
		{"hosts.d/a/_maintenance", "sun\u200b 02:00 for 1h\n", "line 1 has an invisible character"},
		{"alert.d/slack/ops", "url:\u00a0https://example.com/x\n", "line 1 has a no-break space"},
		{"alert.d/ops@example.com", "hosts: [a,\u00a0b]\n", "has a no-break space"},
		{"oncall.d/ops", "daily 09:00 for 1h ann@example.com\u2060\n", "line 1 has an invisible character"},
		{"groups.d/web/hosts", "a\nb\u00a0c\n", "line 2 has a no-break space"},
		{"nodes.txt", "a\u00adb\n", "line 1 has an invisible character"},
	} {
		s, problems := Read(tree(map[string]string{"hosts.d/a/ping": "", c.file: c.text}), Defaults{})
		if got := fmt.Sprint(problems, Flaws(s.Catalog("n"), nil, 0)); !strings.Contains(got, c.want) {
			t.Errorf("%s %q: %s; want %s", c.file, c.text, got, c.want)
		}
	}
	if _, problems := Read(tree(map[string]string{"hosts.d/a/ssh": "note: 5\u00a0km\nagree: x\n"}), Defaults{}); strings.Contains(fmt.Sprint(problems), "U+") {
		t.Errorf("the note is blamed: %v", problems)
	}
}

func TestDaysInFiles(t *testing.T) {
	t.Parallel()
	s, problems := Read(tree(map[string]string{
		"hosts.d/a/ssh": "interval: 1d\nremind: 1.5d\n", "hosts.d/a/_maintenance": "sat 00:00 for 1d12h\n", "alert.d/ops@example.com": "turn_reminder: 1d\n",
	}), Defaults{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	got := fmt.Sprint(s.Checks[0].Interval.Duration(), s.Checks[0].Remind.Duration(), s.Hosts[0].Windows[0].For.Duration(), s.Recipients[0].TurnReminder.Duration())
	if want := "24h0m0s 36h0m0s 36h0m0s 24h0m0s"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// Kubernetes updates a ConfigMap by replacing the hidden link through which all its files lead.
func TestWatchConfigMap(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ mount, entry, file string }{
		{"groups.d/web", "ssh", "ssh"}, {"hosts.d/a", "ssh", "ssh"}, {"hosts.d", "a", "a/ssh"},
	} {
		dir := t.TempDir()
		mount := filepath.Join(dir, c.mount)
		link := func(to, name string) {
			if err := os.Symlink(to, filepath.Join(mount, name)); err != nil {
				t.Fatal(err)
			}
		}
		write(t, filepath.Join(dir, "groups.d/web/hosts"), "a\n")
		write(t, filepath.Join(mount, "..v1", c.file), "interval: 1m\n")
		write(t, filepath.Join(mount, "..v2", c.file), "interval: 2m\n")
		link("..v1", "..data")
		link("..data/"+c.entry, c.entry)
		f := follow(t, dir, WatchOptions{Reread: never})
		f.wants("a/ssh=1m")
		link("..v2", "..data_tmp")
		f.rename(c.mount+"/..data_tmp", c.mount+"/..data")
		f.wants("a/ssh=2m")
	}
}
