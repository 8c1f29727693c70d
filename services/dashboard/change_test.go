package dashboard

import (
	"fmt"
	"html"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/desk/editor"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// estate has stored checks in the groups acme and other, a group acme of files, and a session for each role and for "limited".
type estate struct {
	*stage
	dir string
	as  map[access.Role]*http.Cookie
}

const limited access.Role = "limited" // an editor of the host a.example

func newEstate(t *testing.T) *estate {
	s, dir, sessions := filesStage(t)
	e := &estate{s, dir, sessions}
	for name, text := range map[string]string{
		"groups.d/acme/hosts": "f1.example\nf2.example\n", "groups.d/acme/web": "url: https://$HOST/shop\n", "alert.d/ops@example.com": "",
		"people.d/limited": "role: editor\nhosts: a.example\n",
	} {
		must(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o755))
		must(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))
	}
	read, problems := confdir.Read(os.DirFS(dir), confdir.Defaults{})
	must(t, problems.Err())
	files := events.Contribution{Node: "n0", Time: time.Now(), Checks: read.Checks, Hosts: read.Hosts, Recipients: read.Recipients, Logins: read.Logins}
	must(t, s.bus.PutContribution(t.Context(), files))
	text, err := s.d.ring().PersonToken(string(limited), time.Now(), time.Now().Add(time.Hour))
	must(t, err)
	testkit.Eventually(t, "she logs in", func() bool { e.as[limited] = s.logIn(text); return e.as[limited] != nil })
	e.store("a.example/web", "acme", "# ours\nurl: /\n")
	e.store("b.example/web", "acme", "url: /\ntimeout: 20s\n")
	e.store("b.example/domain", "acme", "")
	e.store("z.example/web", "other", "url: /\n")
	return e
}

func (e *estate) store(name, group, text string) {
	e.t.Helper()
	c, err := events.ParseCheck(name)
	must(e.t, err)
	_, err = e.d.o.Editor.Put(e.t.Context(), editor.Request{Who: access.Person{Name: "bob", Role: access.Editor}, Check: c, Group: &group}, text)
	must(e.t, err)
	e.until("/?find=@"+group, fmt.Sprintf("data-host=%q data-test=%q", c.Host, c.Test))
}

var ticks = regexp.MustCompile(`name="check" value="([^"]*)" checked`)

// confirmation returns the page for an action on @acme, and its form as a browser would send it.
func (e *estate) confirmation(role access.Role, do, value string) (string, url.Values) {
	body := e.with(changePath+"?find=@acme&do="+do, e.as[role]).body
	form := url.Values{"do": {do}, "find": {"@acme"}, "value": {value}}
	for _, m := range ticks.FindAllStringSubmatch(body, -1) {
		form.Add("check", html.UnescapeString(m[1]))
	}
	return body, form
}

func (e *estate) press(role access.Role, form url.Values, code int, want ...string) {
	e.t.Helper()
	got := e.post(changePath, form, e.as[role])
	if got.code != code {
		e.t.Fatalf("%s gets %d, want %d:\n%s", role, got.code, code, got.body)
	}
	if got.to != "" {
		got = e.with(got.to, e.as[role])
	}
	inOrder(e.t, got.body, want...)
}

// want compares the stored checks with "NAME GROUP INTERVAL RECIPIENTS PAUSED; …".
func (e *estate) want(want string) {
	e.t.Helper()
	all, err := e.d.o.Editor.List(e.t.Context())
	must(e.t, err)
	var got []string
	for _, c := range all {
		d := c.Definition
		got = append(got, fmt.Sprint(d.Check, " ", c.Group, " ", confdir.Duration(d.Interval.Duration()), " ", d.Recipients, " ", c.Pause != nil))
	}
	if strings.Join(got, "; ") != want {
		e.t.Errorf("stored are %s\nwant       %s", strings.Join(got, "; "), want)
	}
}

// Each action changes the stored checks of a group, names those from files, and is in the audit.
func TestChangeManyChecks(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		e := newEstate(t)
		do := func(action, value, done string) {
			t.Helper()
			page, form := e.confirmation(access.Editor, action, value)
			inOrder(t, page, "2 checks from files are left alone", "f1.example", "groups.d/acme/web on n0", "f2.example")
			e.press(access.Editor, form, http.StatusSeeOther, done)
		}
		do("pause", "", "Paused 3 checks.")
		do("interval", "5m", "Set the interval of 2 checks.")
		do("recipients", "ops@example.com", "Set the recipients of 3 checks.")
		e.want("a.example/web acme 5m [ops@example.com] true; b.example/domain acme 12h [ops@example.com] true; " +
			"b.example/web acme 5m [ops@example.com] true; z.example/web other 1m [] false")
		do("resume", "", "Resumed 3 checks.")
		do("recipients", "", "Set the recipients of 3 checks.")
		inOrder(t, e.with("/edit/a.example/web", e.as[access.Editor]).body, "# ours\nurl: /\ninterval: 5m\n</textarea>")

		_, form := e.confirmation(access.Editor, "group", "@new")
		form["check"] = form["check"][:1]
		e.press(access.Editor, form, http.StatusSeeOther, "Set the group of 1 check.")
		e.until("/?find=@new", `data-host="a.example"`)
		do("delete", "", "Deleted 2 checks.")
		e.want("a.example/web new 5m [] false; z.example/web other 1m [] false")
		e.until("/audit", "paused", "resumed", "interval 5m", "group new", "removed", "b.example/domain")
	})
}

// A press changes what the page has shown, and nothing else. If one check can't be changed as it was shown, none is.
func TestChangeIsExact(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		e := newEstate(t)
		_, short := e.confirmation(access.Editor, "interval", "10s")
		e.press(access.Editor, short, http.StatusUnprocessableEntity, "Nothing was changed", "is longer than the interval", "(b.example/web)", `value="10s"`)
		_, strange := e.confirmation(access.Editor, "recipients", "stranger@example.com")
		e.press(access.Editor, strange, http.StatusUnprocessableEntity, "there is no recipient")
		_, marked := e.confirmation(access.Editor, "group", "<script>")
		e.press(access.Editor, marked, http.StatusUnprocessableEntity, "Nothing was changed", `value="&lt;script&gt;"`)
		_, outdated := e.confirmation(access.Editor, "delete", "")
		e.store("b.example/web", "acme", "url: /new\n")
		e.press(access.Editor, outdated, http.StatusPreconditionFailed, "Nothing was changed", "changed b.example/web")
		outdated.Del("check")
		e.press(access.Editor, outdated, http.StatusBadRequest, "Tick at least one check")
		e.want("a.example/web acme 1m [] false; b.example/domain acme 12h [] false; b.example/web acme 1m [] false; z.example/web other 1m [] false")

		_, form := e.confirmation(access.Editor, "delete", "")
		e.store("c.example/web", "acme", "url: /\n")
		e.press(access.Editor, form, http.StatusSeeOther, "Deleted 3 checks.")
		e.want("c.example/web acme 1m [] false; z.example/web other 1m [] false")
	})
}

// The overview offers admins a status page for each group.
func TestGroupsOfferAPage(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		e := newEstate(t)
		for role, session := range e.as {
			if offers := strings.Contains(e.with("/", session).body, "customer-page?group=acme"); offers != (role == access.Admin) {
				t.Errorf("%s is offered a page: %t", role, offers)
			}
		}
	})
}

func TestChangeNeedsRights(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		e := newEstate(t)
		_, all := e.confirmation(access.Editor, "pause", "")
		for role, want := range map[access.Role]int{access.Viewer: 0, access.Operator: 0, limited: 5, access.Editor: 6} {
			if got := strings.Count(e.with("/?find=@acme", e.as[role]).body, "change?do="); got != want {
				t.Errorf("%s is offered %d actions: want %d", role, got, want)
			}
			if got := e.with(changePath+"?do=pause&find=@acme", e.as[role]).code; (got == http.StatusForbidden) != (want == 0) {
				t.Errorf("%s gets the confirmation with %d", role, got)
			}
			if role != access.Editor {
				e.press(role, all, http.StatusForbidden)
			}
		}
		page, hers := e.confirmation(limited, "pause", "")
		inOrder(t, page, "Pause 1 check?", "You may not change 2 checks", "b.example")
		e.press(limited, url.Values{"do": {"group"}, "find": {"@acme"}, "value": {"other"}, "check": hers["check"]}, http.StatusForbidden, "Groups carry rights")
		e.press(limited, hers, http.StatusSeeOther, "Paused 1 check.")
		e.want("a.example/web acme 1m [] true; b.example/domain acme 12h [] false; b.example/web acme 1m [] false; z.example/web other 1m [] false")
	})
}

// Whoever opens a check from a group's file learns that it is shared, and how to change one host.
func TestThisHostOnly(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		e := newEstate(t)
		const check, own, shared = "/edit/f2.example/web", "hosts.d/f2.example/web", "An edit changes the check on all 2 hosts."
		admin := e.as[access.Admin]
		inOrder(t, e.with(check, e.as[access.Editor]).body, shared, "copy the file to <code>"+own)
		inOrder(t, e.with(e.with(check, admin).to, admin).body, shared, "files/edit?name=hosts.d%2ff2.example%2fweb", "Change f2.example only")
		text := typedIn(e.with(fileAddress(own), admin).body)
		if text != "url: https://f2.example/shop\n" {
			t.Errorf("the copy is %q", text)
		}
		if got := e.post(filePath, url.Values{"name": {own}, "text": {text}}, admin); got.code != http.StatusSeeOther {
			t.Errorf("saving gets %d:\n%s", got.code, got.body)
		}
	})
}
