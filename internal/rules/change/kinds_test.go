package change

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// A file without the keys of later releases has the settings that older nodes compute, and so their fingerprint. Later
// settings are added at the end, so the last name says which ones are there.
func TestLaterSettingsAreListedOnlyIfAFileHasThem(t *testing.T) {
	person := func(p events.Person) events.Catalog {
		p.Name = "ann"
		return events.Catalog{Logins: events.Logins{People: []events.Person{p}}}
	}
	for name, c := range map[string]struct {
		catalog events.Catalog
		kind    Kind
		last    string // setting
	}{
		"a person":                {person(events.Person{}), Person, "group"},
		"with a zone":             {person(events.Person{Zone: "Asia/Tokyo"}), Person, "zone"},
		"with steps and absences": {person(events.Person{Steps: make([]events.PersonStep, 1), Away: make([]events.Absence, 1)}), Person, "zone"},
		"cluster.yaml":            {events.Catalog{Cluster: &events.Cluster{}}, Cluster, "https_port"},
		"with a heartbeat":        {events.Catalog{Cluster: &events.Cluster{Heartbeat: "hc"}}, Cluster, "the secrets in heartbeat_url"},
		"with a public address":   {events.Catalog{Cluster: &events.Cluster{PublicListen: ":8081"}}, Cluster, "public_url"},
		"a sender":                {events.Catalog{Inbound: map[string]events.Inbound{"prom": {}}}, Sender, "expire"},
		"with labels and rules": {
			events.Catalog{Inbound: map[string]events.Inbound{"prom": {HostLabels: []string{"node"}, Rules: make([]events.AlertRule, 1)}}}, Sender, "rules",
		},
	} {
		files := slices.Collect(maps.Values(Files(c.catalog, c.kind)))
		if len(files) != 1 || files[0].Settings[len(files[0].Settings)-1].Name != c.last {
			t.Errorf("%s: %+v, want %s at the end", name, files, c.last)
		}
	}
}

func TestSomeEditsAreSeenWithoutAValue(t *testing.T) {
	wantLines(t, map[string]effectCase{
		"settings that stay on their node": {
			asItIs, func(c *events.Contribution) { c.Recipients[0].Holder = "tokyo" }, "alert.d/ops@example.com: changed; the channel's settings",
		},
		"a group without hosts": {
			asItIs, func(c *events.Contribution) {
				c.Lists = append(c.Lists, events.GroupList{Group: "new", Source: "hosts"})
			}, "groups.d/new: added",
		},
	})
}

func TestAHostInAGroupHasNoFileOfItsOwn(t *testing.T) {
	c := events.Catalog{Hosts: map[string]events.HostFile{"www": {Host: "www", Groups: []string{"web"}}}}
	if files := Files(c, Host); len(files) > 0 {
		t.Errorf("got %+v", files)
	}
}

// Sources with different lists of hosts each have their copy of a group's file in force. The hosts are in a map, so each run has its order.
func TestTheNewestCopyStandsForTheFileOfAGroup(t *testing.T) {
	c := events.Catalog{Hosts: map[string]events.HostFile{}}
	for source, at := range map[string]time.Time{"ams": edited, "fra": now, "nyc": now, "wien": edited} {
		c.Hosts[source] = events.HostFile{Host: source, From: source, Group: "web", Edited: at, PlannedGroup: "web", Planned: at}
	}
	for range 20 {
		host, planned := Files(c, Host)["groups.d/web/_host"], Files(c, Maintenance)["groups.d/web/_maintenance"]
		if host.Source != "fra" || !planned.Edited.Equal(now) {
			t.Fatalf("_host is that of %s, and _maintenance that of %v", host.Source, planned.Edited)
		}
	}
}

// The note is long or secret, and a check without recipients has those in alert.d.
func TestWhatTheAuditShowsOfACheck(t *testing.T) {
	_, got := Compare(OfCheck(&events.Definition{}, ""), OfCheck(&events.Definition{Agree: 3, NoRecipients: true, Note: "hush"}, ""))
	if want := []string{"agree from 0 to 3", "recipients from those in alert.d to none", "note"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
