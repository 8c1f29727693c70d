package dashboard

import (
	"html"
	"net/http"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// groupStage is filesStage with the group acme.
func groupStage(t *testing.T) (*stage, string, map[access.Role]*http.Cookie) {
	s, dir, sessions := filesStage(t)
	hosts := []events.HostFile{{Host: "www.acme.example", Groups: []string{"acme"}, Edited: time.Now()}}
	must(t, s.d.bus.PutContribution(t.Context(), events.Contribution{Node: "n2", Time: time.Now(), Hosts: hosts}))
	testkit.Eventually(t, "the form offers the group", func() bool {
		return strings.Contains(s.with(customerPagePath+"?group=acme", sessions[access.Admin]).body, `value="acme" selected`)
	})
	return s, dir, sessions
}

func acmeForm() url.Values {
	return url.Values{"group": {"acme"}, "title": {`Müller & Söhne: "#1"`}, "address": {" owner@acme.example, it@acme.example"}, "monthly": {"1"}}
}

func TestAnAdminMakesAGroupsPageOnce(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, dir, sessions := groupStage(t)
		for _, role := range []access.Role{access.Viewer, access.Operator, access.Editor} {
			if s.with(customerPagePath, sessions[role]).code != http.StatusForbidden || s.post(customerPagePath, acmeForm(), sessions[role]).code != http.StatusForbidden {
				t.Errorf("the role %s may use the form", role)
			}
		}
		for _, want := range []int{http.StatusSeeOther, http.StatusConflict} {
			if got := s.post(customerPagePath, acmeForm(), sessions[access.Admin]); got.code != want {
				t.Fatalf("got %d, want %d:\n%s", got.code, want, got.body)
			}
		}
		read, problems := confdir.Read(os.DirFS(dir), confdir.Defaults{})
		if len(problems) > 0 || len(read.Pages) != 1 {
			t.Fatalf("%d pages; %v", len(read.Pages), problems.Err())
		}
		p := read.Pages[0]
		if !regexp.MustCompile(`^acme-[a-z2-7]{12}$`).MatchString(p.Name) || p.Title != acmeForm().Get("title") || p.Report != events.ReportsMonthly ||
			!slices.Equal(p.Components[0].Checks, []string{"@acme"}) || !slices.Equal(p.Recipients, []string{"owner@acme.example", "it@acme.example"}) {
			t.Errorf("the page is %+v", p)
		}
	})
}

func TestAWrongFormMakesNoPage(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, dir, sessions := groupStage(t)
		for _, c := range []struct{ field, value, want string }{
			{"group", "acne", "No host is in the group"},
			{"address", "", "needs the customer's address"},
			{"address", "owner@acme.example acme.example", `"acme.example"`},
			{"address", "slack/team", "is no mail address"},
			{"title", "Acme\nlogin: true", "one line"},
		} {
			form := acmeForm()
			form.Set(c.field, c.value)
			got := s.post(customerPagePath, form, sessions[access.Admin])
			if got.code < http.StatusBadRequest || !strings.Contains(html.UnescapeString(got.body), c.want) || valuesOf(got.body, "address")[0] != form.Get("address") {
				t.Errorf("%s %q: %d, want %s:\n%s", c.field, c.value, got.code, c.want, got.body)
			}
		}
		if all, _ := os.ReadDir(dir); len(all) > 0 {
			t.Errorf("the folder has %v", all)
		}
	})
}

// With the package, dmonitor may not write to its folder.
func TestTheFormShowsTheFileToCopy(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, dir, sessions := groupStage(t)
		must(t, os.Remove(dir)) // Permissions wouldn't stop root.
		got := html.UnescapeString(s.post(customerPagePath, acmeForm(), sessions[access.Admin]).body)
		for _, want := range []string{"The page doesn’t exist yet", dir + "/status.d/acme-", `Websites: "@acme"`, "report: monthly"} {
			if !strings.Contains(got, want) {
				t.Errorf("the answer lacks %s:\n%s", want, got)
			}
		}
	})
}
