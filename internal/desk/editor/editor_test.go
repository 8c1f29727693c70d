package editor

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/fstest"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var (
	ann = access.Person{Name: "ann", Role: access.Editor}
	web = access.Person{Name: "web", Role: access.Editor, Hosts: []string{"web*", "router"}}
)

// stage is an editor on a bus without probers, so no check ever runs.
type stage struct {
	*Editor
	t *testing.T
}

func newStage(t *testing.T, files map[string]string) *stage {
	t.Helper()
	s := &stage{New(Options{Bus: faketime.Member(t).Bus(0), Node: "a", Config: t.TempDir()}), t}
	s.files(files)
	return s
}

// files replaces the configuration folder of the node fra.
func (s *stage) files(files map[string]string) {
	s.t.Helper()
	dir := fstest.MapFS{}
	for name, text := range files {
		dir[name] = &fstest.MapFile{Data: []byte(text), ModTime: time.Unix(1, 0)}
	}
	read, problems := confdir.Read(dir, confdir.Defaults{})
	s.must(problems.Err())
	c := events.Contribution{Node: "fra", Time: time.Now(), Checks: read.Checks, Hosts: read.Hosts, Off: read.Off, Recipients: read.Recipients, Pages: read.Pages}
	c.Cluster = read.Cluster
	c.Lists = read.Lists()
	testkit.Eventually(s.t, "the files are published", func() bool { return s.o.Bus.PutContribution(s.t.Context(), c) == nil })
}

func (s *stage) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *stage) run() {
	var running sync.WaitGroup
	running.Go(func() { _ = s.Run(s.t.Context()) })
	s.t.Cleanup(running.Wait)
}

func request(who access.Person, check string) Request {
	host, test, _ := strings.Cut(check, "/")
	return Request{Who: who, Check: events.Check{Host: host, Test: test}}
}

func (s *stage) put(check, text string) Outcome {
	s.t.Helper()
	done, err := s.Put(s.t.Context(), request(ann, check), text)
	s.must(err)
	return done
}

// published returns what is in force: "HOST/TEST NODE PLUGIN ARGS" for each check.
func (s *stage) published() string {
	cat, err := s.o.Bus.Catalog(s.t.Context())
	s.must(err)
	var all []string
	for _, d := range cat.Sorted() {
		all = append(all, strings.TrimSpace(fmt.Sprint(d.Check, " ", d.From, " ", d.Plugin, " ", strings.Join(d.Args, " "))))
	}
	for _, p := range cat.Paused {
		all = append(all, p.Check.String()+" paused by "+p.By)
	}
	return strings.Join(all, "; ")
}

func (s *stage) await(want string) {
	s.t.Helper()
	testkit.Eventually(s.t, "in force: "+want, func() bool { return s.published() == want })
}

func (s *stage) audit() (all []string) {
	entries, err := store.NewAudit(s.o.Bus).List(s.t.Context(), store.AuditFilter{Kind: store.AuditCheck})
	s.must(err)
	for _, e := range slices.Backward(entries) {
		all = append(all, e.Who()+" "+e.What())
	}
	return all
}

func status(err error) int {
	if err == nil {
		return http.StatusOK
	}
	return access.Status(http.Header{}, err)
}

// The nodes learn the id of a job that is paused, by the form or by its file.
func TestAPausedJobKeepsItsID(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		const job = "expect: every 1h\nmethods: POST\nid: "
		s := newStage(t, map[string]string{"hosts.d/db/export": job + "export-0123\noff: true\n"})
		r := request(ann, "db/backup")
		r.Paused = new(true)
		for _, id := range []string{"first-01234", "backup-0123"} {
			_, err := s.Put(t.Context(), r, job+id)
			s.must(err)
		}
		cat, err := s.o.Bus.Catalog(t.Context())
		s.must(err)
		for _, test := range []string{"export", "backup"} {
			if got := cat.Stopped[events.Check{Host: "db", Test: test}]; got.ID != beat.HashID(test+"-0123") || got.Methods != "POST" {
				t.Errorf("%s: %+v", test, got)
			}
		}
	})
}

func TestLifeOfACheck(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, r := newStage(t, map[string]string{"hosts.d/DB1/_host": "address: 192.0.2.7"}), request(ann, "db1/ssh")
		const runs = "DB1/ssh dmonitor-api dmonitor-restricted ssh 192.0.2.7"
		dry := r
		dry.DryRun = true
		for _, step := range []struct {
			do           func(context.Context) (Outcome, error)
			action, want string
		}{
			{func(ctx context.Context) (Outcome, error) { return s.Put(ctx, dry, "") }, "added", ""},
			{func(ctx context.Context) (Outcome, error) { return s.Put(ctx, r, "") }, "added", runs},
			{func(ctx context.Context) (Outcome, error) { return s.Put(ctx, r, "") }, "", runs},
			{func(ctx context.Context) (Outcome, error) { return s.Pause(ctx, r, true) }, "paused", "DB1/ssh paused by ann"},
			{func(ctx context.Context) (Outcome, error) { return s.Put(ctx, r, "{\n\t\"interval\": \"5m\"\n}") }, "changed", "DB1/ssh paused by ann"},
			{func(ctx context.Context) (Outcome, error) { return s.Pause(ctx, r, false) }, "resumed", runs},
			{func(ctx context.Context) (Outcome, error) { return s.Delete(ctx, dry) }, "removed", runs},
			{func(ctx context.Context) (Outcome, error) { return s.Delete(ctx, r) }, "removed", ""},
			{func(ctx context.Context) (Outcome, error) { return s.Put(ctx, r, "") }, "added", runs},
		} {
			done, err := step.do(t.Context())
			if got := s.published(); err != nil || done.Action != step.action || got != step.want {
				t.Fatalf("%q, %v, in force: %q; want %q and %q", done.Action, err, got, step.action, step.want)
			}
		}
		got := slices.Sorted(slices.Values(s.audit()))
		want := []string{"ann added DB1/ssh", "ann added DB1/ssh", "ann changed DB1/ssh: interval 5m", "ann paused DB1/ssh", "ann removed DB1/ssh", "ann resumed DB1/ssh"}
		if !slices.Equal(got, want) {
			t.Errorf("audit: %q", got)
		}
	})
}

func TestFilesWinAndTheStoreIsTheTruth(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, nil)
		s.run()
		s.put("web1/ssh", "")
		const stored = "web1/ssh dmonitor-api dmonitor-restricted ssh"
		_, err := s.o.Bus.DropContribution(t.Context(), events.StoreName) // as a released node does for `nodes forget`
		s.must(err)
		s.await(stored)
		if _, err := s.o.Bus.Forget(t.Context(), events.StoreName); !errors.Is(err, bus.ErrNotFound) {
			t.Errorf("forget: %v", err)
		}
		for _, c := range []struct {
			files      map[string]string
			file, want string
		}{
			{map[string]string{"hosts.d/WEB1/ssh": ""}, "hosts.d/WEB1/ssh", "WEB1/ssh fra ssh"},
			{map[string]string{"groups.d/web/hosts": "web1", "groups.d/web/ssh": ""}, "groups.d/web/ssh", "web1/ssh fra ssh"},
			{map[string]string{"hosts.d/web1/ssh": "off: true"}, "hosts.d/web1/ssh", ""},
		} {
			s.files(c.files)
			s.await(c.want)
			_, err := s.Put(t.Context(), request(ann, "web1/ssh"), "interval: 5m")
			if file := FileIn(err); file == nil || status(err) != http.StatusConflict || file.Node != "fra" || file.Path != c.file {
				t.Errorf("%s: %v", c.file, err)
			}
			testkit.Eventually(t, "no conflict is reported", func() bool {
				cat, err := s.o.Bus.Catalog(t.Context())
				return err == nil && len(cat.Conflicts) == 0
			})
			s.files(nil)
			s.await(stored)
		}
		s.files(map[string]string{"hosts.d/web1/_host": "address: 192.0.2.9"})
		s.await(stored + " 192.0.2.9")
	})
}

// The writer got an error, or died, although the change was stored.
func TestAnotherNodeFinishesAChange(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, nil)
		c := s.put("web1/ssh", "").Check
		_, err := s.store.Update(t.Context(), c.Definition.Check, func(c *store.Check) (store.AuditEntry, error) {
			c.Deleted = true
			return store.AuditEntry{Time: time.Now().Add(time.Second), By: "bob", Action: "removed"}, nil
		})
		s.must(err)
		(&stage{New(s.o), t}).run()
		s.await("")
		testkit.Eventually(t, "the audit has it", func() bool { return slices.Equal(s.audit(), []string{"ann added web1/ssh", "bob removed web1/ssh"}) })
	})
}

// Each writer adds a line to what it has read.
func TestWritersAtOnceLoseNoEdit(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, nil)
		s.put("web1/ssh", "")
		var writers sync.WaitGroup
		for i := range 6 {
			writers.Go(func() {
				e, r := New(s.o), request(ann, "web1/ssh")
				_, err := e.Put(t.Context(), request(ann, fmt.Sprintf("own%d/ssh", i)), "")
				for first := true; first && err == nil || status(err) == http.StatusPreconditionFailed; first = false {
					c, _ := e.Get(t.Context(), ann, r.Check)
					r.Match = c.Revision
					_, err = e.Put(t.Context(), r, c.Text+"# line\n")
				}
				if err != nil {
					t.Error(err)
				}
			})
		}
		writers.Wait()
		s.run()
		if c, err := s.Get(t.Context(), ann, request(ann, "web1/ssh").Check); err != nil || strings.Count(c.Text, "# line") != 6 {
			t.Errorf("%q, %v", c.Text, err)
		}
		testkit.Eventually(t, "all are in force and in the audit", func() bool { return strings.Count(s.published(), "/ssh") == 7 && len(s.audit()) == 13 })
	})
}

func TestWhatAnEditorIsRefused(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		const id = "expect: every 5m\nid: 5bf66975-d4c7-4bf5-bcc8-b8d8a82ea278"
		s := newStage(t, map[string]string{
			"alert.d/ops@example.com": "", "hosts.d/db1/backup": id,
			"alert.d/news@example.com": "hosts: off", "status.d/shop/page": "components: {Backup: db1}\nrecipients: [news@example.com]",
		})
		cases := [][3]string{
			{"disk", "", `the plugin "disk" is not included`},
			{"x", "note: a\nplugin: sh\n", `:2: the plugin "sh" is not included`},
			{"x", "plugin: dmonitor-restricted\nargs: [--allow-option=ca-file, ssh]", ":1: the plugin name dmonitor-restricted is reserved"},
			{"dmonitor-beat", "args: [--expect=every 5s]", "are reserved"},
			{"http", "args: [--auth-file, /f]", ":1: the option auth-file is not allowed"},
			{"x", "url: /\nca-file: /f", ":2: the option ca-file is not allowed"},
			{"x", "url: /\nproxy: http://proxy.example.com", ":2: the option proxy is not allowed"},
			{"x", "url: /\nheaders: {A: \"{{secret.shop}}\"}", "the secret shop is not allowed"},
			{"ssh", "secrets: [shop]", ":1: the secret shop is not allowed"},
			{"redis", "args: [--login-secret=shop]", "the secret shop is not allowed"},
			{"mqtt", "args: [--login-secret=shop]", "the secret shop is not allowed"},
			{"grpc", "args: [--tls, --ca-file, /f]", ":1: the option ca-file is not allowed"},
			{"mqtt", "args: [--client-id, boiler]", ":1: the option client-id is not allowed"},
			{"websocket", "args: [localhost]", "the loopback address"},
			{"x", "url: http://127.0.0.1:1/", ":1: the loopback address 127.0.0.1 is not allowed"},
			{"ssh", "args: [localhost]", "the loopback address"},
			{"tcp", "", "the port is missing"},
			{"ssh", "recipients: [eve@example.com]", `:1: recipients: there is no recipient "eve@example.com"`},
			{"ssh", "recipients: [news@example.com]", ":1: recipients: customers read"},
			{"ssh", "interval: 100ms", ":1: interval: too short"},
			{"ssh", "off: true", ":1: off: only a file"},
			{"ssh", "\nintervall: 5m", ":2: unknown key"},
			{"x", "expect: every 5m", "would have no address"},
			{"x", id, ":2: id: another check has it"},
		}
		for _, c := range cases {
			if _, err := s.Put(t.Context(), request(ann, "web1/"+c[0]), c[1]); status(err) != http.StatusUnprocessableEntity || !strings.Contains(err.Error(), c[2]) {
				t.Errorf("%s %q: %v, want %s", c[0], c[1], err, c[2])
			}
		}
		if got := s.published(); strings.Contains(got, "web1") || len(s.audit()) > 0 {
			t.Errorf("in force: %s", got)
		}
		s.must(os.WriteFile(filepath.Join(s.o.Config, confdir.EditorsFile), []byte("networks: [127.0.0.1]\noptions: [ca-file]\nsecrets: [shop]\n"), 0o600))
		s.put("web1/x", "url: https://127.0.0.1:1/\nca-file: /f\nheaders: {A: \"{{secret.shop}}\"}\nrecipients: [OPS@example.com]")
		if got := s.published(); !strings.Contains(got, "web1/x dmonitor-api dmonitor-secrets dmonitor-restricted:shop dmonitor-web --url=") {
			t.Errorf("in force: %s", got)
		}
	})
}

func TestChecksThatCouldNeverBeDown(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"agree: 2": "", "nodes: [a, c]": "", "agree: 3": "agree: 3 sites have to agree, but 2 can",
		"nodes: [a, b]": "nodes: 2 sites have to agree, but 1 can", "nodes: [a, tokio]": `there is no node "tokio"; the nodes are a, b, c`,
	} {
		parsed, _ := confdir.ParseCheckText(events.Check{Host: "web1", Test: "ssh"}, []byte(text), confdir.Defaults{})
		v := vetting{CheckText: parsed, sites: map[string]string{"a": "fra", "b": "fra", "c": "nyc"}}
		if err := v.judge().Err(); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", text, err, want)
		}
	}
}

// The form's Try asks only the nodes in check_from, and it refuses a check that those could never declare down.
func TestTheFormObeysCheckFrom(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, map[string]string{"cluster.yaml": "check_from: [{hosts: '*.lan', nodes: home}]"})
		var present sync.WaitGroup
		t.Cleanup(present.Wait)
		present.Go(func() {
			for sleep.For(t.Context(), events.PresenceInterval/2) {
				for _, node := range []string{"home", "far"} {
					_ = s.o.Bus.Publish(&events.Presence{Node: node, Site: node, Instance: "i"})
				}
			}
		})
		for check, want := range map[string]string{"nas.lan/ssh": "[home]", "www/ssh": "[far home]"} {
			if tried, _ := s.TryText(t.Context(), ann, request(ann, check).Check, ""); fmt.Sprint(tried.Silent) != want {
				t.Errorf("%s was tried on %v, want %s", check, tried.Silent, want)
			}
		}
		if _, err := s.Put(t.Context(), request(ann, "nas.lan/ssh"), "agree: 2"); !strings.Contains(fmt.Sprint(err), "check_from") {
			t.Errorf("with agree 2: %v", err)
		}
		s.put("nas.lan/ssh", "")
	})
}

func TestALimitedEditorSuppressesNobodyElse(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, map[string]string{
			"hosts.d/db1/_host": "parents: [Router]", "hosts.d/db2/_host": "parents: [web1/ssh]", "hosts.d/web3/_host": "parents: [web2]",
		})
		s.put("router/ssh", "")
		for check, want := range map[string]int{"db1/ssh": 403, "router/ping": 403, "ROUTER/ssh": 403, "web1/ssh": 403, "web1/ping": 200, "web2/ping": 200} {
			r := request(web, check)
			_, put := s.Put(t.Context(), r, "")
			_, paused := s.Pause(t.Context(), r, true)
			_, deleted := s.Delete(t.Context(), r)
			if status(put) != want || status(paused) != want || status(deleted) != want {
				t.Errorf("%s: %v; %v; %v; want %d", check, put, paused, deleted, want)
			}
		}
	})
}

// An operator may try a check. Reading, trying or changing its text needs an editor. Both need the right to its host.
func TestWhoMayDoWhat(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		ctx, s := t.Context(), newStage(t, nil)
		s.put("db1/ssh", "")
		for _, c := range []struct {
			who     access.Person
			allowed []string
		}{
			{access.Person{Name: "viewer", Role: access.Viewer}, nil},
			{access.Person{Name: "operator", Role: access.Operator}, []string{"try"}},
			{web, nil},
			{access.Person{Name: "db", Role: access.Editor, Hosts: []string{"db*"}}, []string{"try", "get", "try a text", "put", "pause", "delete"}},
		} {
			r := request(c.who, "db1/ssh")
			errs := map[string]error{}
			_, errs["try"] = s.Try(ctx, c.who, r.Check)
			_, errs["get"] = s.Get(ctx, c.who, r.Check)
			_, errs["try a text"] = s.TryText(ctx, c.who, r.Check, "")
			_, errs["put"] = s.Put(ctx, r, "interval: 5m")
			_, errs["pause"] = s.Pause(ctx, r, true)
			_, errs["delete"] = s.Delete(ctx, r)
			for what, err := range errs {
				if allowed := status(err) != http.StatusForbidden; allowed != slices.Contains(c.allowed, what) {
					t.Errorf("%s, %s: %v", c.who.Name, what, err)
				}
			}
		}
	})
}
