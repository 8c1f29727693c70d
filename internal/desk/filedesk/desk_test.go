package filedesk

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/desk/apply"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// stage is a node whose folder is in force, and its admin.
type stage struct {
	*Desk
	t   *testing.T
	ann access.Person
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// withStage runs a test with a folder that has these files, and people.d/ann.
func withStage(t *testing.T, files map[string]string, test func(*testing.T, *stage)) {
	faketime.Test(t, func(t *testing.T) {
		b, ring := faketime.Member(t).Bus(0), bustest.NewRing(t)
		keys := func() *key.Ring { return ring }
		s := &stage{Desk: &Desk{Bus: b, Node: apply.Node{Name: "home", Config: t.TempDir()}, Key: keys, Now: time.Now}, t: t}
		s.put("people.d/ann", "role: admin\n")
		for name, text := range files {
			s.put(name, text)
		}
		now, err := s.present(t.Context())
		must(t, err)
		must(t, b.PutContribution(t.Context(), now.own))

		guard := access.New(access.Options{Bus: b, Key: keys})
		ctx, stop := context.WithCancel(t.Context())
		var running sync.WaitGroup
		running.Go(func() { _ = guard.Run(ctx) })
		defer running.Wait()
		defer stop()
		token, err := ring.PersonToken("ann", time.Now(), time.Now().Add(time.Hour))
		must(t, err)
		r := httptest.NewRequest(http.MethodGet, "/", nil)
		r.Header.Set("Authorization", "Bearer "+token)
		s.ann, err = guard.Bearer(r)
		must(t, err)
		test(t, s)
	})
}

func (s *stage) path(name string) string { return filepath.Join(s.Node.Config, name) }

// put writes a file as somebody with a shell does.
func (s *stage) put(name, text string) {
	must(s.t, os.MkdirAll(filepath.Dir(s.path(name)), 0o755))
	must(s.t, os.WriteFile(s.path(name), []byte(text), 0o600))
	must(s.t, os.Chtimes(s.path(name), time.Now(), time.Now()))
}

// onDisk returns a file's content, or "missing".
func (s *stage) onDisk(name string) string {
	text, err := os.ReadFile(s.path(name))
	if err != nil {
		return "missing"
	}
	return string(text)
}

// edit opens a file, if it exists, and returns a change to it.
func (s *stage) edit(name, text string) Change {
	f, _ := s.Open(s.t.Context(), s.ann, name)
	return Change{Name: name, Revision: f.Revision, Text: text}
}

func (s *stage) remove(name string) Change {
	c := s.edit(name, "")
	c.Delete = true
	return c
}

func (s *stage) save(c Change) {
	s.t.Helper()
	must(s.t, s.Save(s.t.Context(), s.ann, c))
}

// refuses tests that a change is refused, and leaves its file as it was.
func (s *stage) refuses(c Change, reason refusal.Reason) error {
	s.t.Helper()
	before := s.onDisk(c.Name)
	err := s.Save(s.t.Context(), s.ann, c)
	if !refusal.Is(err, reason) || s.onDisk(c.Name) != before {
		s.t.Errorf("%q: got %v, want %s; the file has %.40q", c.Name, err, reason, s.onDisk(c.Name))
	}
	return err
}

// confirms tests that a change needs a confirmation, and is carried out with it.
func (s *stage) confirms(c Change, warning string) {
	s.t.Helper()
	c.Confirmed = []string{"something else"}
	refused, _ := refusal.As(s.refuses(c, refusal.Unconfirmed))
	if refused == nil || !strings.Contains(fmt.Sprint(refused.Warnings), warning) {
		s.t.Fatalf("%s: %+v, want %q", c.Name, refused, warning)
	}
	c.Confirmed = refused.Warnings
	s.save(c)
}

func TestCreateChangeAndDelete(t *testing.T) {
	withStage(t, nil, func(t *testing.T, s *stage) {
		const name = "status.d/shop/page"
		s.save(s.edit(name, "title: A\r\ncomponents:\r\n  Phone: []"))
		if got := s.onDisk(name); got != "title: A\ncomponents:\n  Phone: []\n" {
			t.Errorf("the file has %q", got)
		}
		s.refuses(Change{Name: name, Text: "title: B"}, refusal.Conflict)
		s.save(s.remove(name))
		if exists(s.path("status.d")) {
			t.Error("an empty folder stays, which the node would take for a lost disk")
		}
	})
}

func TestAFileWithASecretIsClosedToOthers(t *testing.T) {
	withStage(t, map[string]string{"cluster.yaml": ""}, func(t *testing.T, s *stage) {
		must(t, os.Chmod(s.path("cluster.yaml"), 0o644))
		for name, text := range map[string]string{
			"cluster.yaml": "smtp_url: smtp://a@mx:587\nsmtp_password: b\n", "alert.d/ntfy/a": "url: https://ntfy.example.com/a", "secrets.d/a": "b",
			"hosts.d/a.example.com/api": "url: /\nheaders: {X-Tenant: b}\n",
		} {
			s.save(s.edit(name, text))
			if info, err := os.Stat(s.path(name)); err != nil || info.Mode().Perm()&0o037 != 0 {
				t.Errorf("%s: %v, %v", name, info.Mode(), err)
			}
		}
	})
}

func TestAChangeMayAddNoMistake(t *testing.T) {
	files := map[string]string{
		"hosts.d/a/ping": "recipients: [ntfy/a]\n", "hosts.d/b/ping": "interval: 5\nagre: 1\n", "alert.d/ntfy/a": "url: https://ntfy.example.com/a\n",
	}
	withStage(t, files, func(t *testing.T, s *stage) {
		wrong := MistakesIn(s.refuses(s.edit("hosts.d/a/ping", "# often\ninterval: soon\n"), refusal.Invalid))
		if len(wrong) != 1 || wrong[0].Line != 2 {
			t.Errorf("in the same file: %v", wrong)
		}
		if wrong = MistakesIn(s.refuses(s.remove("alert.d/ntfy/a"), refusal.Invalid)); len(wrong) != 1 || wrong[0].File != "hosts.d/a/ping" {
			t.Errorf("in another file: %v", wrong)
		}
		s.save(s.edit("hosts.d/c/ping", "")) // The mistakes of b don't stand in the way.
		s.save(s.edit("hosts.d/b/ping", "agre: 1\n"))
		f, err := s.Open(t.Context(), s.ann, "hosts.d/b/ping")
		if err != nil || len(f.Mistakes) != 1 {
			t.Errorf("one mistake is left, but the file has %v (%v)", f.Mistakes, err)
		}
		if l, err := s.List(t.Context(), s.ann, "PING"); err != nil || len(l.Files) != 3 || l.Files[0].Name != f.Name || len(l.Files[0].Mistakes) != 1 {
			t.Errorf("the list is %+v (%v)", l, err)
		}
	})
}

func TestDamageNeedsAConfirmation(t *testing.T) {
	withStage(t, map[string]string{"hosts.d/a/ping": "", "alert.d/a@example.com": ""}, func(t *testing.T, s *stage) {
		s.confirms(s.remove("alert.d/a@example.com"), "no recipient would be left")
		s.confirms(s.edit("hosts.d/a/ping", "off: true"), "no check would be left")

		git := events.Contribution{Node: "git", Time: time.Now(), Cluster: &events.Cluster{URL: "http://nas", Edited: time.Now().Add(-time.Hour)}}
		must(t, s.Bus.PutContribution(t.Context(), git))
		s.confirms(s.edit("cluster.yaml", "url: http://nas\nmail_from: a@example.com"), "only that of home counts")
		s.confirms(s.edit("cluster.yaml", "url: https://nas"), "can lock you out")
	})
}

func TestSomebodyElseWasFirst(t *testing.T) {
	withStage(t, map[string]string{"hosts.d/a/ping": ""}, func(t *testing.T, s *stage) {
		mine := s.edit("hosts.d/a/ping", "interval: 5m")
		s.put(mine.Name, "interval: 2m\n")
		s.refuses(mine, refusal.Outdated)
		must(t, os.Remove(s.path(mine.Name)))
		s.refuses(mine, refusal.Outdated)
	})
}

func TestTheLastAdminStaysIn(t *testing.T) {
	withStage(t, map[string]string{"people.d/eve": "role: editor\n"}, func(t *testing.T, s *stage) {
		for _, c := range []Change{
			s.remove("people.d/ann"), s.edit("people.d/ann", "role: editor"), s.edit("people.d/ann", ""), s.edit("revoked.d/operator.ann", ""),
		} {
			s.refuses(c, refusal.Conflict)
		}
		s.save(s.edit("people.d/eve", "role: admin"))
		s.refuses(s.remove("people.d/ann"), refusal.Conflict) // Eve may have no login yet.
		s.save(s.remove("people.d/eve"))
	})
}

func TestOnlyFilesThatAnApplyWouldSend(t *testing.T) {
	const program = "#!/bin/sh\ntouch \"$0.ran\"; echo a\n"
	files := map[string]string{
		"cluster.key": key.New(), "editors.yaml": "", "nodes.txt": "", "plugins/check_a": program, "groups.d/a/hosts": program, "notes.txt": "",
		"hosts.d/a/.hidden": "", "secrets.d/copy": key.New(), "status.d/a/logo.png": "\x89PNG\x00", "groups.d/b/hosts": strings.Repeat("host\n", confdir.MaxFile),
	}
	withStage(t, files, func(t *testing.T, s *stage) {
		outside := t.TempDir()
		must(t, os.WriteFile(filepath.Join(outside, "ping"), nil, 0o600))
		must(t, os.Chmod(s.path("groups.d/a/hosts"), 0o700))
		must(t, os.Symlink(outside, s.path("hosts.d/linked")))
		must(t, os.Symlink("../../people.d/ann", s.path("hosts.d/a/ssh")))
		names := []string{
			"", ".", "..", "../a", "hosts.d/../cluster.key", "hosts.d/a/../b/ping", s.path("people.d/ann"), "hosts.d", "hosts.d/a/", "hosts.d//a", "hosts.d/a/b\n",
			`hosts.d\a`, "hosts.d/linked/ping", "hosts.d/linked/new", "hosts.d/a/ssh", "people.d/ann/a", "hosts.d/a/" + strings.Repeat("a", 300), "plugins/new",
		}
		for name := range files {
			names = append(names, name)
		}
		for _, name := range names {
			f, err := s.Open(t.Context(), s.ann, name)
			refused, _ := refusal.As(err)
			if refused == nil || refused.Reason == refusal.NotFound || f.Text != "" {
				t.Errorf("%q is opened: %+v, %v", name, f, err)
				continue
			}
			s.refuses(Change{Name: name}, refused.Reason)
			s.refuses(Change{Name: name, Delete: true}, refused.Reason)
		}
		s.refuses(Change{Name: "groups.d/new/hosts", Text: program}, refusal.Forbidden)
		s.refuses(Change{Name: "secrets.d/new", Text: key.New()}, refusal.Forbidden)
		s.refuses(Change{Name: "hosts.d/a/ping", Text: strings.Repeat("#\n", confdir.MaxFile)}, refusal.TooLarge)
		s.save(s.edit("groups.d/a/ping", ""))
		l, err := s.List(t.Context(), s.ann, "")
		if err != nil || len(l.Files) != 2 || exists(s.path("groups.d/a/hosts.ran")) {
			t.Errorf("the list is %+v (%v), or the program has run", l, err)
		}
	})
}

func TestASecretCanOnlyBeReplaced(t *testing.T) {
	withStage(t, map[string]string{"secrets.d/shop": "s3cret"}, func(t *testing.T, s *stage) {
		if f, err := s.Open(t.Context(), s.ann, "secrets.d/shop"); err != nil || strings.Contains(fmt.Sprint(f), "s3cret") {
			t.Errorf("%+v, %v", f, err)
		}
		s.refuses(s.edit("secrets.d/shop", ""), refusal.Invalid) // She has pressed Save on the empty form.
		s.save(s.edit("secrets.d/shop", "another"))
		if got := s.onDisk("secrets.d/shop"); got != "another\n" {
			t.Errorf("the file has %q", got)
		}
	})
}

func TestEachChangeIsInTheAudit(t *testing.T) {
	withStage(t, nil, func(t *testing.T, s *stage) {
		s.save(s.edit("hosts.d/a/_maintenance", "sun 02:00 for 1h s3cret"))
		s.save(s.edit("secrets.d/shop", "s3cret"))
		s.save(s.edit("secrets.d/shop", "s3cret too"))
		s.refuses(s.edit("cluster.yaml", "s3cret"), refusal.Invalid)
		s.save(s.remove("secrets.d/shop"))
		entries, err := store.NewAudit(s.Bus).List(t.Context(), store.AuditFilter{By: "ann"})
		must(t, err)
		var got []string
		for _, e := range slices.Backward(entries) {
			got = append(got, fmt.Sprint(e.Kind, " ", strings.TrimSuffix(e.What(), ": as a file")))
		}
		want := []string{"check added a/_maintenance", "secret added secrets.d/shop", "secret changed secrets.d/shop", "secret removed secrets.d/shop"}
		if !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}

func TestOnlyAdminsUseTheDesk(t *testing.T) {
	t.Parallel()
	d := &Desk{Node: apply.Node{Config: t.TempDir()}}
	for _, role := range []events.PersonRole{access.Viewer, access.Operator, access.Editor} {
		who := access.Person{Name: "eve", Role: role}
		_, listing := d.List(t.Context(), who, "")
		_, opening := d.Open(t.Context(), who, "cluster.yaml")
		for _, err := range []error{listing, opening, d.Save(t.Context(), who, Change{Name: "cluster.yaml"})} {
			if !refusal.Is(err, refusal.Forbidden) {
				t.Errorf("%s: %v", role, err)
			}
		}
	}
}

// publish puts the folder in force as the source with a name.
func (s *stage) publish(name string) {
	now, err := s.present(s.t.Context())
	must(s.t, err)
	now.own.Node = name
	must(s.t, s.Bus.PutContribution(s.t.Context(), now.own))
}

// lastEntry returns what the audit says about ann's last change.
func (s *stage) lastEntry() string {
	entries, err := store.NewAudit(s.Bus).List(s.t.Context(), store.AuditFilter{By: "ann"})
	must(s.t, err)
	return entries[0].What()
}

func TestDeletingOneOfSeveralCopies(t *testing.T) {
	files := map[string]string{
		"people.d/bob": "role: admin\n", "hosts.d/a/ssh": "", "hosts.d/a/_maintenance": "sun 02:00 for 1h", "groups.d/web/ping": "",
		"status.d/shop/page": "title: A\ncomponents:\n  Phone: []\n", "alert.d/a@example.com": "", "secrets.d/shop": "s3cret",
	}
	for name := range files {
		t.Run(name, func(t *testing.T) {
			withStage(t, files, func(t *testing.T, s *stage) {
				s.put("groups.d/web/hosts", "b\n")
				s.put("groups.d/web/ssh", "")
				s.publish("fra")
				s.publish("nyc")
				s.confirms(s.remove(name), "also on fra and nyc")
				if got := s.lastEntry(); strings.Contains(got, "removed") || !strings.Contains(got, "still on fra and nyc") {
					t.Errorf("the audit says: %s", got)
				}
			})
		})
	}
}

func TestTheAuditHasTheDetails(t *testing.T) {
	files := map[string]string{"people.d/bob": "role: viewer\n", "hosts.d/a/ssh": "", "alert.d/a@example.com": ""}
	withStage(t, files, func(t *testing.T, s *stage) {
		for _, c := range []struct{ name, text, want string }{
			{"people.d/bob", "role: admin", "changed people.d/bob: role from viewer to admin"},
			{"people.d/eve", "role: editor", "added people.d/eve: role editor"},
			{"hosts.d/a/ssh", "interval: 5m", "changed a/ssh: interval from 1m to 5m"},
			{"alert.d/a@example.com", "operator: true\nwarnings: now", "changed alert.d/a@example.com: warnings"},
		} {
			s.save(s.edit(c.name, c.text))
			if got := s.lastEntry(); !strings.HasPrefix(got, c.want) {
				t.Errorf("got %q, want %q", got, c.want)
			}
			s.publish("home")
			time.Sleep(time.Second)
		}
		all, err := store.NewAudit(s.Bus).List(t.Context(), store.AuditFilter{})
		must(t, err)
		for _, e := range all {
			if e.By == "" && e.Action == "changed" {
				t.Errorf("an edit is listed twice: %s", e.What())
			}
		}
	})
}

func TestAStatusPageMayNotTakeTheAdminsName(t *testing.T) {
	withStage(t, nil, func(t *testing.T, s *stage) {
		from := func(host string, c Change) Change { c.Host = host; return c }
		page := func(url string) Change {
			return s.edit("status.d/home/page", "title: A\nurl: "+url+"\ncomponents:\n  Phone: []\n")
		}
		s.refuses(from("nas:8080", page("http://nas:8080")), refusal.Conflict)
		s.refuses(from("NAS.:8080", page("https://nas/")), refusal.Conflict)
		s.save(from("nas:8080", page("http://nas:8080/status/home")))
		s.save(from("nas:8080", page("http://status.example.com")))
		s.save(from("192.0.2.1:8080", page("http://192.0.2.1:8080"))) // No status page takes an IP address, or the name in cluster.yaml.
		s.save(s.edit("cluster.yaml", "url: http://nas:8080"))
		s.save(from("nas:8080", page("http://nas:8080")))
		s.refuses(from("nas:8080", s.remove("cluster.yaml")), refusal.Conflict)
	})
}

func TestARevocationStays(t *testing.T) {
	withStage(t, nil, func(t *testing.T, s *stage) {
		const name = "revoked.d/operator.bob"
		s.save(s.edit(name, ""))
		s.refuses(s.edit(name, "before: 2020-01-01T00:00:00Z"), refusal.Forbidden)
		s.refuses(s.remove(name), refusal.Forbidden)
	})
}
