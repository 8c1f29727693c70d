package editor

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func (s *stage) groups() string {
	cat, err := s.o.Bus.Catalog(s.t.Context())
	s.must(err)
	return fmt.Sprint(cat.Groups)
}

func ping(host string) events.Check { return events.Check{Host: host, Test: "ping"} }

// A check that is refused stops no other one.
func TestMany(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, map[string]string{"hosts.d/file/ping": ""})
		s.put("old/ping", "")
		s.put("quiet/ping", "")
		changes := []Change{
			{Check: ping("new"), Text: new(""), Group: new("acme")},
			{Check: ping("file"), Paused: new(true)},
			{Check: ping("old"), Delete: true},
			{Check: ping("quiet"), Paused: new(true), Group: new("acme")},
			{Check: ping("missing"), Group: new("acme")},
		}
		before := s.published()
		for _, dryRun := range []bool{true, false} {
			if s.published() != before {
				t.Error("a dry run has changed something")
			}
			results, err := s.Many(t.Context(), ann, changes, dryRun)
			s.must(err)
			var got []string
			for _, r := range results {
				got = append(got, fmt.Sprint(r.Name.Host, " ", r.Action, " ", r.Refused != nil))
			}
			if want := []string{"new added false", "file  true", "old removed false", "quiet changed false", "missing  true"}; !slices.Equal(got, want) {
				t.Errorf("got %q", got)
			}
		}
		if got := s.published(); got != "file/ping fra ping; new/ping dmonitor-api dmonitor-restricted ping; quiet/ping paused by ann" {
			t.Errorf("in force: %s", got)
		}
		if !slices.Contains(s.audit(), "ann changed quiet/ping: group acme, paused") {
			t.Errorf("the audit has %q", s.audit())
		}
	})
}

func TestTheGroupOfAStoredCheck(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, map[string]string{"groups.d/acme/hosts": "web0", "groups.d/acme/ssh": ""})
		const joined, left = "map[acme:map[web0:true web1:true]]", "map[acme:map[web0:true]]"
		for _, c := range []struct {
			rule   string
			r      Request
			status int
			groups string
		}{
			{"a limited editor joins no group", Request{Who: web, Group: new("acme")}, http.StatusForbidden, left},
			{"a name must be valid", Request{Who: ann, Group: new("A B")}, http.StatusUnprocessableEntity, left},
			{"the host joins", Request{Who: ann, Group: new("acme")}, 0, joined},
			{"an edit and a pause keep it there", Request{Who: web, Paused: new(true)}, 0, joined},
			{"she may send the same group back", Request{Who: web, Group: new("acme")}, 0, joined},
			{"she takes no host out", Request{Who: web, Group: new("")}, http.StatusForbidden, joined},
			{"the host leaves", Request{Who: ann, Group: new("")}, 0, left},
			{"it joins again", Request{Who: ann, Group: new("acme")}, 0, joined},
		} {
			c.r.Check = ping("web1")
			_, err := s.Put(t.Context(), c.r, "")
			if (err == nil) != (c.status == 0) || err != nil && status(err) != c.status || s.groups() != c.groups {
				t.Errorf("%s: %v, %s", c.rule, err, s.groups())
			}
		}
		if got := s.published(); got != "web0/ssh fra ssh; web1/ping paused by web" {
			t.Errorf("the group's files add checks: %s", got)
		}
		_, err := s.Delete(t.Context(), request(ann, "web1/ping"))
		s.must(err)
		if s.put("web1/ping", ""); s.groups() != left {
			t.Error("a new check has the group of a deleted one")
		}
	})
}

// Checks that are saved side by side share the room that is left.
func TestTheLastRoom(t *testing.T) {
	t.Parallel()
	all := make([]store.Check, MaxChecks-1)
	for i := range all {
		all[i].Definition.Check = ping(fmt.Sprint("web", i))
	}
	r := newRoom(all, events.Catalog{})
	for _, c := range []struct {
		host string
		fits bool
	}{{"last", true}, {"more", false}, {"LAST", true}} {
		if err := r.take(confdir.CheckText{Check: ping(c.host)}, ""); (err == nil) != c.fits {
			t.Errorf("%s: %v", c.host, err)
		}
	}
}

// A host has two checks that name its group. Whichever way one of them gets another group, the host leaves the old one.
func TestAHostMovesWithAllItsChecks(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, nil)
		site := events.Check{Host: "web.test", Test: "web"}
		put := func(c events.Check, group string, dryRun bool) {
			_, err := s.Put(t.Context(), Request{Who: ann, Check: c, Group: &group, DryRun: dryRun}, "url: https://web.test/")
			s.must(err)
		}
		want := func(rule, groups string) {
			if got := s.groups(); got != groups {
				t.Errorf("%s: %s", rule, got)
			}
		}
		put(events.Check{Host: "WEB.test", Test: "shop"}, "acme", false)
		put(site, "acme", false)
		put(site, "beta", true)
		put(events.Check{Host: "web.test", Test: "new"}, "", false)
		want("a dry run, and a new check without a group", "map[acme:map[web.test:true]]")
		put(site, "beta", false)
		want("one check", "map[beta:map[web.test:true]]")
		_, err := s.Many(t.Context(), ann, []Change{{Check: site, Group: new("bolt")}}, false)
		s.must(err)
		want("many at once", "map[bolt:map[web.test:true]]")
		s.list(ListRequest{Who: ann, Form: Form{URL: "web.test", Group: "acme"}})
		want("a list moves nothing", "map[bolt:map[web.test:true]]")
		put(site, "", false)
		want("no group", "map[]")
	})
}

func TestAHostLeavesItsGroupAfterAnExport(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, nil)
		_, err := s.Put(t.Context(), Request{Who: ann, Check: ping("web1"), Group: new("acme")}, "")
		s.must(err)
		s.files(map[string]string{"hosts.d/web1/ping": "", "hosts.d/web2/ping": ""})
		found, err := s.Select(t.Context(), ann, SetGroup, []events.Check{ping("web1"), ping("web2")})
		if err != nil || len(found.Checks) != 1 || len(found.Files) != 1 {
			t.Fatalf("%+v, %v", found, err)
		}
		_, refused, err := s.Apply(t.Context(), ann, SetGroup, "", []Confirmed{{ping("web1"), found.Checks[0].Revision}})
		if err != nil || len(refused) > 0 || s.groups() != "map[]" {
			t.Errorf("%s: %v, %v", s.groups(), refused, err)
		}
	})
}

func TestARenamedGroupKeepsItsPage(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, map[string]string{"status.d/acme/page": "components: {Websites: '@acme'}\n"})
		for _, host := range []string{"web1", "web2", "web3"} {
			_, err := s.Put(t.Context(), Request{Who: ann, Check: ping(host), Group: new("acme")}, "")
			s.must(err)
		}
		move := func(group string, checks ...events.Check) (refused []Result) {
			found, err := s.Select(t.Context(), ann, SetGroup, checks)
			s.must(err)
			var ticked []Confirmed
			for _, c := range found.Checks {
				ticked = append(ticked, Confirmed{c.Definition.Check, c.Revision})
			}
			_, refused, err = s.Apply(t.Context(), ann, SetGroup, group, ticked)
			s.must(err)
			return refused
		}
		if refused := move("bolt", ping("web3")); len(refused) > 0 {
			t.Errorf("one of three hosts can't move: %v", refused)
		}
		if refused := move("acme-ltd", ping("web1"), ping("web2")); len(refused) != 1 || !strings.Contains(refused[0].Refused.Error(), "status.d/acme/page") {
			t.Errorf("the last hosts leave the page: %v", refused)
		}
		s.files(map[string]string{"status.d/acme/page": "components: {Websites: ['@acme', '@acme-ltd']}\n"})
		if refused := move("acme-ltd", ping("web1"), ping("web2")); len(refused) > 0 {
			t.Errorf("they can't move to a group that the page shows: %v", refused)
		}
	})
}
