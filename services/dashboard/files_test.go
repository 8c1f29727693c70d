package dashboard

import (
	"html"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/desk/apply"
	"github.com/dmonitor/dmonitor/internal/desk/filedesk"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// filesStage is the page of a node with --init. It returns its folder, and a session for each role.
func filesStage(t *testing.T) (*stage, string, map[access.Role]*http.Cookie) {
	b, ring, dir := faketime.Member(t).Bus(0), bustest.NewRing(t), t.TempDir()
	keys := func() *key.Ring { return ring }
	desk := &filedesk.Desk{Bus: b, Node: apply.Node{Name: "n0", Config: dir}, Key: keys, Now: time.Now}
	s := newStage(t, Options{Bus: b, Key: keys, Config: dir, Tests: []Test{{Name: "ping"}}, Files: desk, ForLAN: true})
	git := events.Contribution{Node: "n1", Time: time.Now()}
	for _, role := range []access.Role{access.Viewer, access.Operator, access.Editor, access.Admin} {
		git.Logins.People = append(git.Logins.People, events.Person{Name: string(role), Role: role, Edited: git.Time})
	}
	must(t, b.PutContribution(t.Context(), git))
	sessions := map[access.Role]*http.Cookie{}
	for _, p := range git.Logins.People {
		text, err := ring.PersonToken(p.Name, time.Now(), time.Now().Add(time.Hour))
		must(t, err)
		testkit.Eventually(t, "the page knows "+p.Name, func() bool { sessions[p.Role] = s.logIn(text); return sessions[p.Role] != nil })
	}
	return s, dir, sessions
}

// valuesOf returns the values of the fields with a name.
func valuesOf(body, name string) (all []string) {
	for _, m := range regexp.MustCompile(`<input[^>]* name="`+name+`"[^>]*? value="([^"]*)"`).FindAllStringSubmatch(body, -1) {
		all = append(all, html.UnescapeString(m[1]))
	}
	return all
}

func typedIn(body string) string {
	_, text, _ := strings.Cut(body, `<textarea class="code" id="text"`)
	_, text, _ = strings.Cut(text, ">\n")
	text, _, _ = strings.Cut(text, "</textarea>")
	return html.UnescapeString(text)
}

func TestFilesAreForAdmins(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, dir, sessions := filesStage(t)
		must(t, os.WriteFile(filepath.Join(dir, "cluster.yaml"), []byte("# s3cret\n"), 0o600))
		form := url.Values{"name": {"hosts.d/a/ping"}}
		for role, session := range sessions {
			isAdmin := role == access.Admin
			for _, path := range []string{filesPath, filePath, fileAddress("cluster.yaml"), filePath + "?example=mail-server"} {
				got := s.with(path, session)
				if (got.code == http.StatusOK) != isAdmin || !isAdmin && strings.Contains(got.body, "s3cret") {
					t.Errorf("%s at %s: %d", role, path, got.code)
				}
			}
			for _, path := range []string{"/", "/incidents", "/silences", "/oncall", "/notices", mePath} {
				if offers := strings.Contains(s.with(path, session).body, `files/edit?`); offers != isAdmin {
					t.Errorf("%s at %s: a file is offered: %t", role, path, offers)
				}
			}
			if !isAdmin && s.post(filePath, form, session).code != http.StatusForbidden {
				t.Errorf("%s may save", role)
			}
		}
		if got := s.visit(fileAddress("cluster.yaml")); !strings.HasPrefix(got.to, "/login") {
			t.Errorf("a stranger gets %d", got.code)
		}
		foreign := httptest.NewRequest(http.MethodPost, s.srv.URL+filePath, strings.NewReader(form.Encode()))
		foreign.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		foreign.Header.Set("Origin", "https://other.example.com")
		foreign.AddCookie(sessions[access.Admin])
		if got := s.ask(foreign); got.code != http.StatusForbidden || !strings.Contains(got.body, "$http_host") {
			t.Errorf("another site's form gets %d", got.code)
		}
		for _, size := range []int{confdir.MaxFile + 1, 7 * confdir.MaxFile} {
			form.Set("text", strings.Repeat("a", size))
			if got := s.post(filePath, form, sessions[access.Admin]); got.code != http.StatusRequestEntityTooLarge {
				t.Errorf("%d bytes get %d", size, got.code)
			}
		}
		if all, _ := os.ReadDir(dir); len(all) != 1 {
			t.Errorf("the folder has %v", all)
		}
	})
}

// After each refusal, the form has what she has typed, as text.
func TestTheEditorKeepsHerText(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, dir, sessions := filesStage(t)
		const name = "hosts.d/a/ping"
		admin, comment := sessions[access.Admin], "\n# </textarea> href=\"/a\" "+nasty+"\n"
		form := url.Values{"name": {name}}
		send := func(text string, code int, want string) answer {
			t.Helper()
			form.Set("text", text)
			got := s.post(filePath, form, admin)
			if got.code != code || !strings.Contains(got.body, want) || strings.Contains(got.body, "<script>") || got.to == "" && typedIn(got.body) != text {
				t.Fatalf("got %d, want %d with %q:\n%s", got.code, code, want, got.body)
			}
			return got
		}
		send(comment+"interval: <script>\n", http.StatusUnprocessableEntity, "<b>Line 3:</b>")
		opened := s.with(send(comment, http.StatusSeeOther, "").to, admin).body
		if typedIn(opened) != comment || !strings.Contains(opened, "Saved "+name) || strings.Contains(opened, "<script>") {
			t.Fatalf("after saving:\n%s", opened)
		}
		form["revision"] = valuesOf(opened, "revision")
		must(t, os.WriteFile(filepath.Join(dir, name), []byte("# theirs "+nasty), 0o600))
		form["revision"] = valuesOf(send("off: true\n", http.StatusPreconditionFailed, "# theirs").body, "revision")
		form["confirmed"] = valuesOf(send("off: true\n", http.StatusConflict, "Save anyway").body, "confirmed")
		send("off: true\n", http.StatusSeeOther, "")
	})
}

// The page's script puts the browser's zone into a field with data-zone. That must not move a window that she has written earlier.
func TestOnlyANewFileGetsHerZone(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, _, sessions := filesStage(t)
		example := func() string { return s.with(filePath+"?example=maintenance", sessions[access.Admin]).body }
		first := example()
		s.post(filePath, url.Values{"name": valuesOf(first, "name"), "text": {typedIn(first)}}, sessions[access.Admin])
		if again := example(); !strings.Contains(first, `data-zone="UTC"`) || strings.Contains(again, "data-zone") || typedIn(again) != typedIn(first) {
			t.Errorf("at first:\n%s\nand then:\n%s", first, again)
		}
	})
}

func TestAnotherDeviceLogsIn(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, _, sessions := filesStage(t)
		page := s.post("/do/device", nil, sessions[access.Viewer]).body
		link, err := url.Parse(html.UnescapeString(regexp.MustCompile(`id="device-link" value="([^"]*)"`).FindStringSubmatch(page)[1]))
		must(t, err)
		if !strings.Contains(page, `<path d="`+qrCodeOf(link.String()).Path+`"`) || qrCodeOf(link.String()).Size == 0 {
			t.Error("the page lacks the code of its link")
		}
		phone := s.post("/login", link.Query(), nil).cookies
		if len(phone) != 1 || !strings.Contains(s.with(mePath, phone[0]).body, "<span>viewer</span>") {
			t.Errorf("the phone has %v", phone)
		}
	})
}

func TestOnlyAnAdminLetsAColleagueIn(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, _, sessions := filesStage(t)
		linkFor := func(name string) url.Values { return url.Values{"person": {name}} }
		for _, role := range []access.Role{"", access.Viewer, access.Operator, access.Editor} {
			code := s.post("/do/link", linkFor("admin"), sessions[role]).code
			if code != http.StatusForbidden || role != "" && strings.Contains(s.with(mePath, sessions[role]).body, "do/link") {
				t.Errorf("%q gets %d, or the form", role, code)
			}
		}
		admin := sessions[access.Admin]
		for _, name := range []string{"admin", "stranger", ""} {
			if code := s.post("/do/link", linkFor(name), admin).code; code != http.StatusBadRequest {
				t.Errorf("a link for %q: %d", name, code)
			}
		}
		page := s.post("/do/link", linkFor("editor"), admin).body
		link, err := url.Parse(html.UnescapeString(regexp.MustCompile(`id="device-link" value="([^"]*)"`).FindStringSubmatch(page)[1]))
		must(t, err)
		colleague := s.post("/login", link.Query(), nil).cookies
		if len(colleague) != 1 || !strings.Contains(s.with(mePath, colleague[0]).body, "<span>editor</span>") {
			t.Errorf("the colleague has %v", colleague)
		}
		if audit := s.with("/audit", admin).body; strings.Count(audit, "made a login link for") != 1 {
			t.Errorf("the audit:\n%s", audit)
		}
	})
}

func TestFilesNamesOtherSources(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, dir, sessions := filesStage(t)
		must(t, os.Mkdir(filepath.Join(dir, "people.d"), 0o700))
		file, longAgo := filepath.Join(dir, "people.d/viewer"), time.Now().Add(-time.Hour)
		must(t, os.WriteFile(file, []byte("role: editor\n"), 0o600))
		must(t, os.Chtimes(file, longAgo, longAgo))
		for _, c := range []struct{ address, want string }{
			{filesPath, "More files are on <b>n1</b>"},
			{filesPath, "the copy on n1 is in force"},
			{fileAddress("people.d/viewer"), "the copy on n1 is newer"},
			{fileAddress("people.d/admin"), "people.d/admin is on n1"},
		} {
			if !strings.Contains(s.with(c.address, sessions[access.Admin]).body, c.want) {
				t.Errorf("%s doesn't say %q", c.address, c.want)
			}
		}
	})
}

func TestTheFormsOfOneMachine(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, dir, sessions := filesStage(t)
		admin := sessions[access.Admin]
		for _, c := range []struct{ url, to string }{
			{"http://nas:8096", "/check/nas/web"}, {"http://nas:8123", "/check/nas/web-8123"}, {"https://nas", "/check/nas/web-443"}, {"http://nas:8096", ""},
		} {
			if got := s.post(editPath, url.Values{"kind": {"url"}, "url": {c.url}, "do": {"save"}}, admin); got.to != c.to {
				t.Errorf("%s leads to %q, want %q (%d)", c.url, got.to, c.to, got.code)
			}
		}
		job := url.Values{"kind": {"heartbeat"}, "host": {"nas"}, "test": {"Backup"}, "expect": {"daily 03:00"}, "zone": {"Asia/Tokyo"}, "id": {"0123456789abcdef"}, "do": {"save"}}
		saved := s.with(s.post(editPath, job, admin).to, admin).body
		for _, want := range []string{"daily 03:00 Asia/Tokyo", `value="Asia/Tokyo"`, s.srv.URL + "/ping/0123456789abcdef", `id="guessed"`} {
			if !strings.Contains(saved, want) {
				t.Errorf("the job's page lacks %s", want)
			}
		}
		s.post("/do/recipient", url.Values{"address": {"ntfy/ann https://ntfy.example.com/a"}, "zone": {"Asia/Tokyo"}}, admin)
		if read, problems := confdir.Read(os.DirFS(dir), confdir.Defaults{}); len(read.Recipients) != 1 || read.Recipients[0].Zone != "Asia/Tokyo" {
			t.Errorf("the recipients are %+v (%v)", read.Recipients, problems.Err())
		}
	})
}
