package confdir

import (
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// told lists the checks of a snapshot as HOST/TEST:GROUP, those that are off as -HOST/TEST, and the hosts with settings.
func told(s Snapshot) string {
	var out []string
	for _, d := range s.Checks {
		out = append(out, strings.TrimSuffix(d.Check.String()+":"+d.Group, ":"))
	}
	for _, o := range s.Off {
		out = append(out, "-"+o.Check.String())
	}
	return strings.Join(out, " ")
}

// A group's tests run for every host in its list. What a host has in its own folder wins, and of several groups the first.
func TestGroups(t *testing.T) {
	t.Parallel()
	s, problems := Read(tree(map[string]string{
		"groups.d/web/hosts":             "www1.example.com\nWWW2.example.com # the second\n\nwww3.example.com\nshop\n",
		"groups.d/web/https":             "interval: 5m\n",
		"groups.d/web/ssh":               "",
		"groups.d/web/_host":             "note: web\nparents: [gw, shop]\n",
		"groups.d/all/hosts.json":        `[{"targets": ["gw:9100", "shop:9100"], "labels": {"env": "prod"}}]`,
		"groups.d/all/ssh":               "agree: 3\n",
		"groups.d/all/_maintenance":      "mon 02:00 for 1h\n",
		"hosts.d/Www1.example.com/https": "interval: 1m\n",
		"hosts.d/www3.example.com/ssh":   "off: true\ninterval: 5m\n",
		"hosts.d/www3.example.com/_host": "address: 192.0.2.3\n",
	}), Defaults{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	want := "Www1.example.com/https Www1.example.com/ssh:web gw/ssh:all shop/https:web shop/ssh:all www2.example.com/https:web " +
		"www2.example.com/ssh:web www3.example.com/https:web -www3.example.com/ssh"
	if diff := cmp.Diff(strings.Fields(want), strings.Fields(told(s))); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
	var hosts []string
	for _, h := range s.Hosts {
		hosts = append(hosts, strings.Join([]string{
			h.Host, strings.Join(h.Groups, ","), h.Address, h.Note, h.Group, strings.Join(h.Parents, ","), h.PlannedGroup,
		}, "|"))
	}
	wantHosts := []string{"Www1.example.com|web||web|web|gw,shop|", "gw|all|||||all", "shop|all,web||web|web|gw|all", "www2.example.com|web||web|web|gw,shop|", "www3.example.com|web|192.0.2.3||||"}
	if diff := cmp.Diff(wantHosts, hosts); diff != "" {
		t.Errorf("hosts: -want +got:\n%s", diff)
	}
	for _, d := range s.Checks {
		if err := d.Validate(); err != nil {
			t.Errorf("%s: %v", d.Check, err)
		}
	}
}

// Args can have the host's name and address. After a restart with a bad file, each host keeps its own.
func TestGroupArgs(t *testing.T) {
	t.Parallel()
	args := func(s Snapshot) string {
		var out []string
		for _, d := range s.Checks {
			out = append(out, d.Host+":"+strings.Join(d.Args, ","))
		}
		return strings.Join(out, " ")
	}
	files := map[string]string{"groups.d/web/hosts": "a\nb\n", "groups.d/web/nrpe": "args: [-H, $ADDRESS, -n, x.$HOST]\n", "hosts.d/b/_host": "address: 192.0.2.7\n"}
	old, problems := Read(tree(files), Defaults{})
	want := "a:-H,a,-n,x.a b:-H,192.0.2.7,-n,x.b"
	if got := args(old); got != want || len(problems) > 0 {
		t.Errorf("got %s, want %s; %v", got, want, problems)
	}
	files["groups.d/web/nrpe"], files["groups.d/web/hosts"] = "args: 1", "a\nb\nc\n"
	fresh, problems := Read(tree(files), Defaults{})
	if got := args(Keep(old, fresh, problems)); got != want+" c:-H,c,-n,x.c" {
		t.Errorf("with a bad file: %s", got)
	}
	stored := Stored(events.Contribution{Checks: old.Checks, Hosts: old.Hosts, Lists: old.Lists()})
	if got := args(Keep(stored, fresh, problems)); got != want {
		t.Errorf("and after a restart: %s, want %s", got, want)
	}
}

// A bad file of a group leaves in force what it said before, whether this process or the bus remembers that.
func TestKeepGroups(t *testing.T) {
	t.Parallel()
	before := map[string]string{
		"groups.d/web/hosts": "a\nb\nc\n", "groups.d/web/ssh": "", "groups.d/web/https": "", "groups.d/web/_host": "note: old\n", "hosts.d/b/https": "off: true\n",
	}
	for _, c := range []struct {
		name          string
		edits         map[string]string // "-": removed
		problem, want string
	}{
		{"nothing", nil, "", "a/https:web a/ssh:web b/ssh:web c/https:web c/ssh:web -b/https"},
		{"the list", map[string]string{"groups.d/web/hosts": "a\nhttp://b/\n"}, "groups.d/web/hosts", "a/https:web a/ssh:web b/ssh:web c/https:web c/ssh:web -b/https"},
		{"two lists", map[string]string{"groups.d/web/hosts.json": "[]"}, "groups.d/web/hosts.json", "a/https:web a/ssh:web b/ssh:web c/https:web c/ssh:web -b/https"},
		{
			"the list, and a test is new",
			map[string]string{"groups.d/web/hosts": "a b", "groups.d/web/smtp": "", "groups.d/web/ssh": "-"},
			"groups.d/web/hosts",
			"a/https:web a/smtp:web b/smtp:web c/https:web c/smtp:web -b/https",
		},
		{"a test, and a host is new", map[string]string{"groups.d/web/https": "intervall: 5m", "groups.d/web/hosts": "a\nd"}, "groups.d/web/https", "a/https:web a/ssh:web d/https:web d/ssh:web -b/https"},
		{"a bad file _host keeps no removed test", map[string]string{"groups.d/web/_host": "nope: 1", "groups.d/web/https": "-"}, "groups.d/web/_host", "a/ssh:web b/ssh:web c/ssh:web -b/https"},
		{"off is bad", map[string]string{"hosts.d/b/https": "off: maybe"}, "hosts.d/b/https", "a/https:web a/ssh:web b/ssh:web c/https:web c/ssh:web -b/https"},
		{"a host's own new file is bad", map[string]string{"hosts.d/a/ssh": "off: maybe"}, "hosts.d/a/ssh", "a/https:web a/ssh:web b/ssh:web c/https:web c/ssh:web -b/https"},
		{"a new host's address is unknown", map[string]string{"hosts.d/D/_host": "address: ?!", "groups.d/web/hosts": "a\nd"}, "hosts.d/D/_host", "a/https:web a/ssh:web -b/https"},
		{"the group is removed", map[string]string{"groups.d/web/hosts": "-", "groups.d/web/https": "-", "groups.d/web/ssh": "-", "groups.d/web/_host": "-"}, "", "-b/https"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			old, problems := Read(tree(before), Defaults{})
			if len(problems) > 0 {
				t.Fatal(problems)
			}
			after := maps.Clone(before)
			for name, text := range c.edits {
				if after[name] = text; text == "-" {
					delete(after, name)
				}
			}
			fresh, problems := Read(tree(after), Defaults{})
			if (len(problems) == 0) != (c.problem == "") || len(problems) > 0 && problems[0].File != c.problem {
				t.Errorf("problems %v, want one of %q", problems, c.problem)
			}
			kept := Keep(old, fresh, problems)
			if diff := cmp.Diff(strings.Fields(c.want), strings.Fields(told(kept))); diff != "" {
				t.Errorf("-want +got:\n%s", diff)
			}
			stored := Stored(events.Contribution{Checks: old.Checks, Hosts: old.Hosts, Off: old.Off, Lists: old.Lists()})
			if diff := cmp.Diff(kept, Keep(stored, fresh, problems)); diff != "" {
				t.Errorf("after a restart: -before +after:\n%s", diff)
			}
			if again := Keep(kept, fresh, problems); !reflect.DeepEqual(again, kept) {
				t.Errorf("the second time: %+v", again)
			}
		})
	}
}

type printed map[string]string

func (p printed) HostList(file string) ([]byte, bool, error) {
	text, ok := p[file]
	if message, bad := strings.CutPrefix(text, "error: "); bad {
		return nil, true, errors.New(message)
	}
	return []byte(text), ok, nil
}

// The list may be what a program prints. Until it has, or if it fails, the last list stays in force.
func TestGroupProgram(t *testing.T) {
	t.Parallel()
	files := fstest.MapFS{"groups.d/web/hosts": {Data: []byte("#!/bin/sh\necho a"), ModTime: edited}, "groups.d/web/ssh": {ModTime: edited}}
	old, _ := Read(tree(map[string]string{"groups.d/web/hosts": "old", "groups.d/web/ssh": ""}), Defaults{})
	for _, c := range []struct {
		programs      Programs
		want, problem string
	}{
		{nil, "old/ssh:web", ""},
		{printed{}, "old/ssh:web", ""},
		{printed{"groups.d/web/hosts": "b\na\n"}, "a/ssh:web b/ssh:web", ""},
		{printed{"groups.d/web/hosts": `[{"targets":["a"]}]`}, "a/ssh:web", ""},
		{printed{"groups.d/web/hosts": "error: exit code 1"}, "old/ssh:web", "groups.d/web/hosts: exit code 1; the last list stays in force"},
		{printed{"groups.d/web/hosts": "a\nb c\n"}, "old/ssh:web", `groups.d/web/hosts: line 2 of its output: "b c": want one host a line; write each host on a line of its own, and nothing else`},
	} {
		fresh, problems := Read(files, Defaults{Programs: c.programs})
		got := ""
		if err := problems.Err(); err != nil {
			got = err.Error()
		}
		kept := Keep(old, fresh, problems)
		if got != c.problem || told(kept) != c.want {
			t.Errorf("%v: %s, problems %q", c.programs, told(kept), got)
		}
		if i := slices.IndexFunc(kept.Lists(), func(l events.GroupList) bool { return l.Group == "web" && l.Runs && l.Source == "hosts" }); i < 0 {
			t.Errorf("lists %+v", kept.Lists())
		}
	}
}

// After a restart, a bad file of a test gives a new host nothing that was meant for another one.
func TestStoredArgsOfOneHost(t *testing.T) {
	t.Parallel()
	for _, args := range []string{"[-H, $HOST]", "[-u, \"http://$ADDRESS/\"]"} {
		old, _ := Read(tree(map[string]string{"groups.d/web/hosts": "a.example", "groups.d/web/http": "args: " + args, "hosts.d/a.example/_host": "address: 192.0.2.1"}), Defaults{})
		fresh, problems := Read(tree(map[string]string{"groups.d/web/hosts": "a.example\nb.example", "groups.d/web/http": "arg: ", "hosts.d/a.example/_host": "address: 192.0.2.1"}), Defaults{})
		kept := Keep(Stored(events.Contribution{Checks: old.Checks, Hosts: old.Hosts, Lists: old.Lists()}), fresh, problems)
		if len(kept.Checks) != 1 || !reflect.DeepEqual(kept.Checks[0], old.Checks[0]) {
			t.Errorf("%s: %+v, want %+v", args, kept.Checks, old.Checks)
		}
	}
}

// Other special files begin with _, but not a group's list.
func TestListWithTheWrongName(t *testing.T) {
	_, problems := Read(fstest.MapFS{"groups.d/web/_hosts": {Data: []byte("www\n")}}, Defaults{})
	if want := `groups.d/web/_hosts: "_hosts" is a reserved name; rename it to hosts: that is the group's list`; len(problems) != 1 || problems[0].String() != want {
		t.Errorf("got %v\nwant %s", problems, want)
	}
}

type printedAt struct{ printed }

func (printedAt) Answered(string) time.Time { return edited }

// A complete list never waits. One with a mistake isn't complete: as an empty list it would end all checks of its group.
func TestCompleteList(t *testing.T) {
	t.Parallel()
	files := fstest.MapFS{"groups.d/web/hosts": {Data: []byte("#!/bin/sh\n"), ModTime: edited}}
	old := []Group{{Name: "web", Known: true, Hosts: strings.Fields("a b c d e")}}
	for output, want := range map[string]string{
		"# complete\na\n": "[a] true", "# complete\r\n[{\"targets\":[\"a\"]}]": "[a] true", "# complete": "[] true",
		"a\n# complete\n": "[a b c d e] false", "# completely\na\n": "[a b c d e] false", "# complete\na b\n": "[] false",
	} {
		fresh, _ := Read(files, Defaults{Programs: printedAt{printed{"groups.d/web/hosts": output}}})
		fresh.Groups = HoldLists(old, fresh.Groups, func(string) bool { return false }, edited)
		if got := fmt.Sprint(fresh.Groups[0].Hosts, fresh.Lists()[0].Complete.Equal(edited)); got != want {
			t.Errorf("%q: got %s, want %s", output, got, want)
		}
	}
	stored := Stored(events.Contribution{Lists: []events.GroupList{{Group: "web", Source: "hosts", Runs: true, Complete: edited}}})
	fresh, problems := Read(files, Defaults{Programs: printedAt{printed{"groups.d/web/hosts": "error: exit code 1"}}})
	if l := Keep(stored, fresh, problems).Lists(); !l[0].Complete.Equal(edited) {
		t.Errorf("after a failure, the list is %+v", l)
	}
}
