package access

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A removed file ends tokens of both kinds and links: also on a new node, months later, and if somebody else gets that name.
func TestRemovalEndsTokens(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, ring, data := faketime.Member(t).Bus(0), bustest.NewRing(t), t.TempDir()
		viewer, ops := events.Person{Name: "ann", Role: Viewer, Login: "ann@example.com"}, events.Person{Name: "ops", Role: Operator, Group: "ops"}
		configure(t, b, viewer, ops)
		one, year := start(t, b, ring, data), time.Now().Add(key.MaxTokenLife-time.Hour)
		classic, personal, link := must(ring.Token("ann", time.Now(), year)), must(ring.PersonToken("ann", time.Now(), year)), newLink(ring, "ann")
		role := func(n *node, token string) Role { _, p, _ := n.token(t.Context(), token); return p.Role }
		if role(one, classic) != Viewer {
			t.Fatal("the file doesn't limit the token")
		}
		configure(t, b, ops)
		testkit.Eventually(t, "she is locked out", func() bool { return role(one, personal) == "" })
		if got := role(one, classic); got != "" {
			t.Errorf("without the file, her token has the role %s", got)
		}
		left := events.Logins{People: []events.Person{ops}, Provider: &events.Provider{}}
		testkit.Eventually(t, "there is a warning about the group", func() bool {
			return strings.Contains(strings.Join(StillAdmitted(data, left, time.Now()), ""), "a group may still admit ann@example.com: ops (operator)")
		})
		if got := StillAdmitted(data, left, time.Now().Add(SessionLife)); len(got) > 0 {
			t.Errorf("after 30 days: %q", got)
		}
		viewer.Edited = time.Now()
		configure(t, b, viewer, ops)
		testkit.Eventually(t, "a new token works", func() bool { return role(one, tokenOf(ring, "ann")) == Viewer })
		if one.useLink(link) == nil || role(one, tokenOf(ring, "ops")) != Operator {
			t.Error("her link works, or another person's token doesn't")
		}
		fresh := start(t, b, ring, "")
		fresh.ahead.Store(int64(300 * 24 * time.Hour))
		testkit.Eventually(t, "a new node refuses her tokens", func() bool { return role(fresh, personal)+role(fresh, classic) == "" })
		if fresh.ledger.save(); role(fresh, personal) != "" {
			t.Error("the removal is forgotten while the token is valid")
		}
	})
}

// A file that moves or is restored ends no token. Each story has the people in force, minute after minute.
func TestMoveIsNoRemoval(t *testing.T) {
	began := time.Now()
	file := func(source string, edited int, role Role) []events.Person {
		return []events.Person{{Name: "ann", Login: "Ann@example.com", Role: role, From: source, Edited: began.Add(time.Duration(edited) * time.Minute)}}
	}
	type story = [][]events.Person
	first := file("tokyo", -9, Admin)
	for name, tc := range map[string]struct {
		story
		ended bool
	}{
		"a node is replaced":     {story{file("tokyo.old", -9, Admin), first}, false},
		"copied, then removed":   {story{file("git", 1, Admin)}, false},
		"removed, then applied":  {story{nil, file("git", 2, Admin)}, false},
		"dropped, then restored": {story{nil, first, file("tokyo", 3, Viewer)}, false},
		"removed":                {story{nil}, true},
		"written anew":           {story{nil, file("tokyo", 2, Admin)}, true},
		"another file elsewhere": {story{nil, file("git", 2, Viewer)}, true},
		"restored much later":    {append(make(story, 70), first), true},
		"restored and removed":   {story{nil, first, nil}, true},
		"the next Ann moves":     {story{nil, file("tokyo", 2, Admin), nil, file("git", 4, Admin)}, true},
	} {
		var all removals
		before, now := first, began
		for _, next := range tc.story {
			since := now
			now = now.Add(time.Minute)
			all = append(all, all.news(events.Logins{People: before}, events.Logins{People: next}, since, now)...)
			before = next
		}
		for _, c := range []claim{{Name: "ann", Issued: began}, {Name: "ann-at-example-com", Address: "ann@example.com", Issued: began}} {
			if all.ends(c) != tc.ended {
				t.Errorf("%s: the access of %s has ended: %t", name, c.Name, !tc.ended)
			}
		}
		// A node that was away all the time must not end the tokens that were made since.
		late := all.news(events.Logins{People: first}, events.Logins{People: before}, began, now.Add(time.Minute))
		if slices.Concat(all, late).ends(claim{Name: "ann", Issued: now.Add(time.Second)}) {
			t.Errorf("%s: a late node ends a later token", name)
		}
	}
}
