package site

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Headline, badge, JSON and feed say the same, and so do the tag, the row and the badge of a component.
func TestOneStateForAllReaders(t *testing.T) {
	t.Parallel()
	s := newStory(t, "", nil)
	want := func(headline, badge, indicator string) {
		t.Helper()
		s.want(Index, "<h1>"+headline+"</h1>")
		s.want("badge.svg", ">"+badge+"<", `!fill=""`)
		if got, subtitle := *s.api("status").Status, s.feed().Subtitle; got != (apiStatus{indicator, headline}) || subtitle != headline {
			t.Errorf("%s: JSON has %v, and the feed %q", headline, got, subtitle)
		}
	}
	want("All services are operational", "operational", "none")
	s.write(customer.Request{Title: "5"})
	want("We are working on an incident", "open incident", "minor")
	s.write(customer.Request{Title: "6", Components: []string{"1"}, Impact: customer.Partial})
	s.write(customer.Request{Title: "7", Components: []string{"1"}, Impact: customer.Major})
	want("Some services are down", "partial outage", "major")
	s.want(Index, `class="tag down"`, `!class="tag warn"`, `class="current down"`)
	s.want("badge/1.svg", ">major outage<")
}

func changes(i apiIncident) (all []string) {
	for _, u := range i.Updates {
		one := u.Status
		for _, c := range u.Affected {
			one += fmt.Sprintf(" %s:%s>%s", c.Name, c.Old, c.New)
		}
		all = append(all, one)
	}
	return all
}

// An incident that was closed or withdrawn stays visible, and claims no recovery.
func TestEndings(t *testing.T) {
	t.Parallel()
	s := newStory(t, "", nil)
	id := s.fail("1")
	s.recover(time.Hour)
	s.write(customer.Request{Incident: id, Stage: customer.Withdraw, Text: "5"})
	s.fail("2")
	s.page.Components[1].Checks = nil
	s.after(time.Hour)
	for _, file := range []string{Index, "history/" + Index} {
		s.want(file, `ending">Closed<`, `ending">Withdrawn<`, "!esolved after")
	}
	s.want("feed.atom", "Closed: Problem with 2", "Withdrawn: Problem with 1", "!Resolved: Problem with 2")
	all := s.api("incidents").Incidents
	if i := all[0]; i.Status+i.Impact+i.Ending != "resolvedmajorclosed" || !slices.Equal(changes(i), []string{"resolved", "investigating 2:operational>major_outage"}) {
		t.Errorf("closed: %+v", i)
	}
	if i := all[1]; i.Status+i.Impact+i.Ending != "resolvednonewithdrawn" || i.Updates[0].Body != "Withdrawn: 5" ||
		changes(i)[1] != "resolved 1:major_outage>operational" || i.Updates[0].Affected[0].Code != i.Components[0].ID {
		t.Errorf("withdrawn: %+v", i)
	}
	s.want("api/v2/incidents.json", `"affected_components":null`)
}

// A bar links only to what the history has, also while this node lacks a person's update.
func TestBarsLeadToAnchors(t *testing.T) {
	t.Parallel()
	s := newStory(t, "", nil)
	id := s.write(customer.Request{Title: "5", Components: []string{"1"}}).Incident
	s.want(Index, `href="history/#`+id+`"`)
	s.want("history/"+Index, `id="`+id+`"`)
	s.Updates = nil
	s.want(Index, "!"+id)
}

// A component keeps its id, its dates and the address of its badge. Without checks it has no percentage.
func TestRenamedComponent(t *testing.T) {
	t.Parallel()
	s := newStory(t, "", nil)
	s.Summaries[checkOf("1")] = []events.Summary{{From: now.Add(-day).Truncate(day), Up: events.Millis(day)}}
	before := s.api("components").Components[0]
	s.page.Components[0].Name, s.page.Components[0].Title = "5", "CI/CD"
	after := s.after(time.Hour).api("components").Components[0]
	if after.ID != customer.ID("shop", "component", "1") || after.Name != "CI/CD" || after.Created != before.Created || after.Updated != before.Updated {
		t.Errorf("%+v has become %+v", before, after)
	}
	s.fail("1")
	if c := s.api("components").Components[0]; c.Updated <= before.Updated || c.Created != before.Created {
		t.Errorf("after an outage: %+v", c)
	}
	s.want("badge/5.svg", "CI/CD: major outage")
	s.want("badge/1.svg", "CI/CD: major outage")
	s.page.Components = append(s.page.Components, events.Component{Name: "6", Title: "7"})
	s.after(time.Minute).page.Components[4].Name = "1."
	s.after(time.Minute).want("badge/1.svg", "7: operational")
	s.want(Index, "100\u2009%")
	s.page.Components[0].Checks = nil
	s.after(time.Minute).want(Index, "!\u2009%")
}

// The first page has each night, up to a limit that doesn't hide other maintenance.
func TestNights(t *testing.T) {
	t.Parallel()
	s := newStory(t, "", nil)
	s.plan("1", day, "5")
	s.plan("1", 2*day, "5")
	s.want(Index, "Wed 16 Dec, 03:14 to 04:14 UTC", "Thu 17 Dec", "!More planned")
	for n := range nextNights {
		s.plan("1", time.Duration(n+3)*day, "5")
	}
	s.plan("2", 13*day, "6 https://example.com/6.")
	s.want(Index, "Tue 22 Dec", "!Wed 23 Dec", "More planned maintenance: 2", `Upcoming maintenance: 6 <a href="https://example.com/6"`)
}

// Each step of maintenance is news once, and earlier entries stay as they are.
func TestStepsOfMaintenance(t *testing.T) {
	t.Parallel()
	s := newStory(t, "", nil)
	s.plan("1", day, "5")
	first, id := s.feed().Entries[0], s.Pages()[0].Maintenance[0].ID
	if first.ID != "urn:dmonitor:status:shop:"+id || first.Published != stamp(now) || first.Title != "Maintenance: 5" || !strings.HasSuffix(first.Content, "Affects 1.") {
		t.Errorf("announced: %+v", first)
	}
	s.want("maintenance.ics", "!SEQUENCE", "!STATUS")
	s.Silences[0].Until, s.page.Components[0].Title = s.Silences[0].Until.Add(time.Hour), "6"
	s.after(time.Minute).want("maintenance.ics", "SEQUENCE:1")
	s.Silences = nil
	s.after(time.Hour).want("maintenance.ics", "SEQUENCE:2", "STATUS:CANCELLED")
	s.want(Index, "!Upcoming")
	s.want("history/"+Index, `ending">Cancelled<`)
	s.want("api/v2/scheduled-maintenances/upcoming.json", `"scheduled_maintenances":[]`)
	f := s.feed()
	if e := f.Entries; len(e) != 3 || e[2] != first || e[0].Title != "Maintenance cancelled: 5" || !strings.HasPrefix(e[1].ID, first.ID+":") || f.Updated != e[0].Updated {
		t.Errorf("the feed: %+v", f)
	}
	if m := s.api("scheduled-maintenances").Maintenance[0]; m.Status != "completed" || *m.Resolved != f.Updated || m.Updates[1].Status != "scheduled" {
		t.Errorf("cancelled: %+v", m)
	}

	s.plan("2", 0, "7") // Its announcement is no news.
	s.Silences[0].Until = s.Silences[0].Until.Add(time.Hour)
	m := s.after(3 * time.Hour).api("scheduled-maintenances").Maintenance[1]
	if e := s.feed().Entries; len(e) != 6 || e[2].ID != "urn:dmonitor:status:shop:"+m.ID || e[2].Title != "Maintenance in progress: 7" {
		t.Errorf("the feed: %+v", e)
	}
	if got := changes(m); !slices.Equal(got, []string{
		"completed 2:under_maintenance>operational", "in_progress 2:under_maintenance>under_maintenance", "in_progress 2:operational>under_maintenance",
		"scheduled 2:operational>operational",
	}) {
		t.Errorf("its updates: %q", got)
	}
}

// A full feed drops only its oldest entries. It is the same under Statuspage's addresses.
func TestFullFeed(t *testing.T) {
	t.Parallel()
	s := newStory(t, "", nil)
	old := s.write(customer.Request{Title: "5"}).Incident
	s.plan("1", day, "6")
	for range maxEntries / 2 {
		s.write(customer.Request{Incident: s.write(customer.Request{Title: "7"}).Incident, Stage: customer.Resolved})
	}
	s.write(customer.Request{Incident: old, Title: "8", Text: "9"})
	e, files := s.feed().Entries, s.files()
	if len(e) != maxEntries || e[0].Title != "Investigating: 8" || e[maxEntries-1].Title != "Resolved: 7" {
		t.Errorf("%d entries, from %v to %v", len(e), e[0], e[len(e)-1])
	}
	if !bytes.Equal(files["history.atom"], files["feed.atom"]) || bytes.Count(files["history.rss"], []byte("<item>")) != maxEntries {
		t.Errorf("the other feeds differ:\n%s", files["history.rss"])
	}
}

// "Get updates" is a page. The link to subscribe comes first, and the addresses are text.
func TestWaysToFollow(t *testing.T) {
	t.Parallel()
	s := newStory(t, "", nil)
	s.want(Index, `class="btn" href="updates/"`)
	s.want("updates/"+Index, "!Subscribe<", "…/feed.atom", "Replace the dots")
	s.page.URL, s.page.Subscribe = "https://status.example.com", "https://lists.example.com/shop"
	s.want("updates/"+Index, "ways\">\n<li id=\"subscribe\"", `<a href="https://lists.example.com/shop"`, "<code>https://status.example.com/feed.atom</code>",
		"<code>https://status.example.com/badge/1.svg</code>", "!Replace the dots", `!<a href="../feed.atom"`)
}
