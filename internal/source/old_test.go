package source

import (
	"io/fs"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/store/files"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var monday = time.Date(2026, 1, 5, 9, 0, 0, 0, time.UTC)

// everyKind has a file of each kind that a source can have.
var everyKind = map[string]string{
	"hosts.d/www/ssh": "", "hosts.d/www/_host": "note: x", "hosts.d/www/_maintenance": "2026-12-24 22:00 to 02:00", "hosts.d/db/ping": "off: true",
	"groups.d/web/hosts": "www\ndb", "groups.d/web/ping": "", "alert.d/ops@example.com": "", "alert.d/slack/ops": "url: https://example.com/hook",
	"alert.d/rota/ops": "", "oncall.d/ops": "weekly from 2026-01-05 09:00 UTC ann@example.com", "revoked.d/prober.x": "", "secrets.d/shop": "x",
	"people.d/ann": "", "login.yaml": "issuer: https://id.example.com\nclient_id: x", "cluster.yaml": "mail_from: a@example.com",
	"status.d/shop/page": "components:\n  Shop: www/ssh", "inbound.d/prometheus": "",
}

func folderOf(texts map[string]string, edited time.Time) fstest.MapFS {
	fsys := fstest.MapFS{}
	for name, text := range texts {
		if dir, ok := strings.CutSuffix(name, "/"); ok {
			fsys[dir] = &fstest.MapFile{Mode: fs.ModeDir}
		} else {
			fsys[name] = &fstest.MapFile{Data: []byte(text), Mode: 0o600, ModTime: edited}
		}
	}
	return fsys
}

var testKey = key.New()

func compiled(t *testing.T, name string, fsys fs.FS) events.Contribution {
	t.Helper()
	s, problems := confdir.Read(fsys, confdir.Defaults{})
	ring := bustest.NewRing(t, testKey)
	c, err := Compile(Folder{Name: name, Snapshot: s}, nil, Secrets{name, func() *key.Ring { return ring }}, monday.AddDate(1, 0, 0))
	if err != nil || len(problems) > 0 {
		t.Fatal(err, problems)
	}
	return c
}

// An old source stays as long as any one of its files is missing, whatever its kind.
func TestEachKindOfFileKeepsAnOldSource(t *testing.T) {
	old := compiled(t, "tokyo", folderOf(everyKind, monday))
	for field, value := range reflect.ValueOf(old).Fields() {
		if value.IsZero() && !slices.Contains([]string{"Source", "Paused", "PausedJobs", "Pieces", "Swaps", "Absences", "Known", "PageChannels"}, field.Name) {
			t.Errorf("everyKind has no file for %s: does Paths know it?", field.Name)
		}
	}
	if Needed(old, compiled(t, "tokyo", folderOf(everyKind, monday))) {
		t.Error("it is needed beside the same files")
	}
	for name := range everyKind {
		if _, known := indexOf(old).edited(strings.TrimSuffix(name, "/page")); !known {
			t.Errorf("Paths lacks %s", name)
		}
		fsys := folderOf(everyKind, monday)
		if delete(fsys, name); name == "groups.d/web/hosts" {
			delete(fsys, "groups.d/web/ping")
		}
		if !Needed(old, compiled(t, "tokyo", fsys)) {
			t.Errorf("%s would be lost", name)
		}
	}
}

func TestSuperseded(t *testing.T) {
	rota := func(node, who string, edited time.Time) events.Contribution {
		c := compiled(t, node, folderOf(map[string]string{"oncall.d/ops": "weekly from 2026-01-05 09:00 UTC " + who + "@example.com"}, edited))
		c.Time = c.Time.Add(time.Hour)
		return c
	}
	original := rota("tokyo", "ann", monday)
	original.Time = monday.Add(time.Hour)
	old := SetAside(original, nil, monday)
	for name, c := range map[string]struct {
		other events.Contribution
		gone  bool
	}{
		"its files are back":                            {rota("tokyo", "ann", monday), true},
		"its node hasn't replaced the original yet":     {original, false},
		"another node has an older copy that is equal":  {rota("paris", "ann", monday.Add(-time.Hour)), true},
		"another node has an older copy without a swap": {rota("paris", "bob", monday.Add(-time.Hour)), false},
		"only a node that is down has the files":        {rota("oslo", "ann", monday), false},
		"somebody has written the file anew":            {rota("tokyo", "bob", monday.Add(time.Hour)), true},
		"only another old source has the files":         {SetAside(rota("paris", "ann", monday), nil, monday), false},
	} {
		if _, needed, _ := handOver(old, []events.Contribution{old, c.other}, []string{"paris", "tokyo"}); needed == c.gone {
			t.Errorf("%s: needed is %v", name, needed)
		}
	}
}

func TestAShorterListKeepsAnOldSource(t *testing.T) {
	list := func(hosts string) events.Contribution {
		return compiled(t, "tokyo", folderOf(map[string]string{"groups.d/web/hosts": hosts, "groups.d/web/ping": ""}, monday))
	}
	if !Needed(list("a\nb"), list("a")) || Needed(list("a"), list("a\nb")) {
		t.Error("it is needed exactly if a host would be lost")
	}
}

// Whoever removes a person from the live folder locks her out, although the old source had her, too.
func TestAnOldSourceGivesUpWhatIsBack(t *testing.T) {
	old := SetAside(compiled(t, "tokyo", folderOf(map[string]string{"people.d/ann": "role: editor", "people.d/bob": "", "hosts.d/a/ssh": ""}, monday)), nil, monday)
	live := compiled(t, "paris", folderOf(map[string]string{"people.d/ann": "role: viewer", "hosts.d/a/ssh": ""}, monday.Add(time.Hour)))
	rest, needed, due := handOver(old, []events.Contribution{old, live}, []string{"paris"})
	if people := rest.Logins.People; !needed || !due || len(people) != 1 || people[0].Name != "bob" || len(rest.Checks) > 0 {
		t.Errorf("needed %v, due %v: %+v", needed, due, rest)
	}
	if _, _, due := handOver(rest, []events.Contribution{rest, live}, []string{"paris"}); due {
		t.Error("it would be written again and again")
	}
}

func TestSetAside(t *testing.T) {
	c := compiled(t, strings.Repeat("n", events.MaxNodeLen), folderOf(everyKind, monday))
	first, again := SetAside(c, nil, monday), SetAside(c, []string{c.Node + ".old"}, monday.Add(time.Hour))
	if err := first.Normalize(); err != nil || first.Node != again.Node || first.Name() != c.Node+".old" || again.Name() != c.Node+".old2" {
		t.Errorf("%s as %s, then %s as %s: %v", first.Name(), first.Node, again.Name(), again.Node, err)
	}
	if from := events.Merge([]events.Contribution{first}).Rotas["ops"].From; from != first.Name() {
		t.Errorf("people see it as %s", from)
	}
}

func TestLost(t *testing.T) {
	const team = "hosts.d/a/ssh alert.d/ops@example.com"
	for name, c := range map[string]struct {
		before, now string
		lost        bool
	}{
		"everything is gone":                       {team, "nodes.txt", true},
		"the package's empty folders are left":     {team + " hosts.d/b/ssh", "hosts.d/ alert.d/", true},
		"each folder was emptied":                  {team + " people.d/ann", "hosts.d/ alert.d/ people.d/", true},
		"the last host and recipient were removed": {team, "hosts.d/ alert.d/", false},
		"it was emptied, and has got a check":      {team, "hosts.d/b/ssh alert.d/", true},
		"it was emptied on purpose":                {team, ".empty", false},
		"the single files were removed":            {team, "hosts.d/a/ alert.d/", false},
		"one file is left":                         {team, "alert.d/ops@example.com", false},
		"its only file has a mistake":              {team, "hosts.d/a/ssh/", false},
		"the last person was removed":              {"people.d/ann", "nodes.txt", false},
		"the last people were removed":             {"people.d/ann people.d/bob", "people.d/", false},
		"its only host was renamed":                {"hosts.d/a/ssh hosts.d/a/ping", "hosts.d/b/ssh hosts.d/b/ping", false},
		"its only host was removed":                {"hosts.d/a/ssh hosts.d/a/ping", "hosts.d/", false},
		"all it had was hosts, and they are gone":  {"hosts.d/a/ssh hosts.d/b/ssh", "hosts.d/", true},
	} {
		read := func(names string) (confdir.Snapshot, confdir.Problems, fs.FS) {
			texts := map[string]string{}
			for name := range strings.FieldsSeq(names) {
				texts[name] = ""
			}
			s, problems := confdir.Read(folderOf(texts, monday), confdir.Defaults{})
			return s, problems, folderOf(texts, monday)
		}
		before, _, _ := read(c.before)
		now, problems, fsys := read(c.now)
		if lost := Lost(before, now, problems, func(name string) bool { _, err := fs.Stat(fsys, name); return err == nil }); lost != c.lost {
			t.Errorf("%s: lost is %v", name, lost)
		}
	}
}

// A node may die between publishing an edit and storing its files. A restore must say so.
func TestGaps(t *testing.T) {
	fsys := folderOf(everyKind, monday)
	r, err := files.NewReader(fsys, true)
	if err != nil {
		t.Fatal(err)
	}
	var stored []files.File
	for slot := range files.Slots {
		stored = append(stored, r.Slot(slot)...)
	}
	if c := compiled(t, "tokyo", fsys); len(Gaps(&c, stored)) > 0 {
		t.Errorf("with all files: %q", Gaps(&c, stored))
	}
	fsys["oncall.d/ops"].ModTime, fsys["hosts.d/new/ssh"] = monday.Add(time.Second), &fstest.MapFile{ModTime: monday}
	if c := compiled(t, "tokyo", fsys); !slices.Equal(Gaps(&c, stored), []string{"hosts.d/new/ssh", "oncall.d/ops"}) {
		t.Errorf("after two edits: %q", Gaps(&c, stored))
	}
}

// The two halves of cluster.yaml are merged by themselves, so a newer file with the other half replaces nothing.
func TestHalfOfTheClusterFileKeepsAnOldSource(t *testing.T) {
	const mail, from = "mail_from: a@example.com\n", "check_from: [{hosts: '*.lan', nodes: home}]\n"
	for _, c := range []struct {
		old, newer string
		needed     bool
	}{{mail, from, true}, {from, mail, true}, {mail, "mail_from: b@example.com", false}, {from, mail + from, false}} {
		old := compiled(t, "home", folderOf(map[string]string{"cluster.yaml": c.old}, monday))
		git := compiled(t, "git", folderOf(map[string]string{"cluster.yaml": c.newer}, monday.Add(time.Minute)))
		if Needed(old, git) != c.needed {
			t.Errorf("%q beside %q: want %v", c.old, c.newer, c.needed)
		}
	}
}
