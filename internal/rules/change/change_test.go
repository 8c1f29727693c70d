package change

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

var (
	now    = time.Date(2026, 11, 3, 12, 0, 0, 0, time.UTC)
	edited = now.Add(-time.Hour)
)

func check(host, test string) events.Definition {
	return events.Definition{Host: host, Test: test, Plugin: test, Edited: edited}
}

// folder has a file of every kind.
func folder() events.Contribution {
	withSecret := check("db", "mysql")
	withSecret.Run = withSecret.WithSecrets([]string{"db"})
	return events.Contribution{
		Node: "tokyo", Time: now, Checks: []events.Definition{withSecret, check("www", "ssh")},
		Recipients: []events.Recipient{
			{Address: "ops@example.com", Operator: true, Edited: edited},
			{Address: "slack/ops", Sealed: "sealed.key1.hush", Edited: edited},
			{Address: "ann@example.com", Hosts: []string{"db", "mail"}, Edited: edited},
		},
		Rotas: []events.Rota{{Name: "ops", Edited: edited, Turns: []events.Turn{
			{Days: 7, First: "2026-11-02", At: "09:00", People: []string{"ann@example.com", "bob@example.com"}, Line: 1},
		}}},
		Logins: events.Logins{
			People:   []events.Person{{Name: "ann", Role: events.Operator, Edited: edited}},
			Provider: &events.Provider{Issuer: "https://id.example.com", HasSecret: true, Edited: edited},
		},
		Secrets: []events.Secret{
			{Name: "db", Sealed: "sealed.key1.hush", Edited: edited},
			{Name: events.ProviderSecret, Sealed: "sealed.key1.hush", Edited: edited},
			{Name: events.ClusterSecret, Sealed: "sealed.key1.hush", Edited: edited},
			{Name: events.HeartbeatSecret, Sealed: "sealed.key1.hush", Edited: edited},
		},
		Cluster: &events.Cluster{
			SMTPURL: "smtp://hush@mail.example.com", Password: events.ClusterSecret, Heartbeat: events.HeartbeatSecret, HTTPS: &events.HTTPS{}, Edited: edited,
			OAuth: &events.MailOAuth{},
		},
		Pages:   []events.StatusPage{{Name: "shop", Title: "Shop", Components: []events.Component{{Name: "Web", Checks: []string{"www"}}}, Edited: edited}},
		Inbound: []events.Inbound{{Name: "prom", KeyHash: "hush", Edited: edited}},
		Revoked: []events.Revocation{{Kind: events.CredentialOperator, Name: "bob", Before: edited}},
		Hosts: []events.HostFile{
			{Host: "mail", Address: "192.0.2.7", Edited: edited, Planned: edited, Windows: []events.Window{{From: edited, Until: now.Add(time.Hour)}}},
			{Host: "www", Groups: []string{"web"}, Group: "web", Parents: []string{"router"}, Edited: edited},
		},
		Off:   []events.OffCheck{{Host: "www", Test: "ping", Edited: edited}},
		Lists: []events.GroupList{{Group: "web", Source: "hosts", Hosts: 1}},
	}
}

func merged(all ...events.Contribution) events.Catalog { return events.Merge(all) }

func swap(from time.Time) func(*events.Contribution) {
	return func(c *events.Contribution) {
		turn := events.Turn{Window: events.Window{From: from, Until: from.Add(5 * time.Hour)}, People: []string{"eve@example.com"}}
		c.Rotas[0].Turns = slices.Insert(c.Rotas[0].Turns, 0, turn)
	}
}

func TestGroupMayStillAdmit(t *testing.T) {
	with := func(people ...events.Person) events.Catalog {
		return merged(events.Contribution{Node: "fra", Logins: events.Logins{Provider: &events.Provider{}, People: people}})
	}
	ann, ops := events.Person{Name: "ann", Login: "ann@example.com"}, events.Person{Name: "ops", Role: events.Admin, Group: "it"}
	got := strings.Join(Between(with(ann, ops), with(ops), now).FileLines(), "\n")
	if !strings.Contains(got, "a group may still admit ann@example.com: it (admin)") {
		t.Errorf("the lines are %q", got)
	}
}

func TestLines(t *testing.T) {
	for want, edit := range map[string]func(*events.Contribution){
		"oncall.d/ops: changed; on call today: eve@example.com instead of ann@example.com":                     swap(edited),
		"oncall.d/ops: changed; on call from 2026-11-10 12:00 UTC: eve@example.com instead of bob@example.com": swap(now.AddDate(0, 0, 7)),
		"oncall.d/ops: changed; turns":                         swap(now.AddDate(0, 0, -1)),
		"people.d/ann: changed; role from operator to editor":  func(c *events.Contribution) { c.Logins.People[0].Role = events.Editor },
		"login.yaml: changed; trust_claim from none to email":  func(c *events.Contribution) { c.Logins.Provider.TrustClaim = "email" },
		"login.yaml: changed; client_secret":                   func(c *events.Contribution) { c.Secrets[1].Sealed += "2" },
		"secrets.d/db: changed; value; it is used by 1 check":  func(c *events.Contribution) { c.Secrets[0].Sealed += "2" },
		"secrets.d/db: removed; 1 check can't work without it": func(c *events.Contribution) { c.Secrets = c.Secrets[1:] },
		"alert.d/slack/ops: changed; the channel's settings":   func(c *events.Contribution) { c.Recipients[1].Sealed += "2" },
		"status.d/shop: changed; components; 1 new component (API); 1 component removed (Web); past incidents stay as they are": func(c *events.Contribution) {
			c.Pages[0].Components[0] = events.Component{Name: "API", Checks: []string{"db"}}
		},
		"status.d/shop: changed; components; 1 component renamed (Web to API); past incidents stay as they are": func(c *events.Contribution) {
			c.Pages[0].Components[0].Name = "API"
		},
		"status.d/shop: changed; language from en to de, words, subscribe from none to mailto:a@example.com": func(c *events.Contribution) {
			c.Pages[0].Language, c.Pages[0].Words, c.Pages[0].Subscribe = "de", map[string]string{"and": "hush"}, "mailto:a@example.com"
		},
		"alert.d/ann@example.com: removed; ann@example.com is notified only where another file names it; 1 check loses it": func(c *events.Contribution) {
			c.Recipients = c.Recipients[:2]
		},
		"alert.d/ann@example.com: changed; hosts from db mail to none; ann@example.com is notified of 2 checks instead of 1": func(c *events.Contribution) {
			c.Recipients[2].Hosts = nil
		},
		"alert.d/ops@example.com: changed; operator from true to false\nnobody is notified of problems of dmonitor itself any more": func(c *events.Contribution) {
			c.Recipients[0].Operator = false
		},
		"cluster.yaml: changed; smtp_url, smtp_password": func(c *events.Contribution) { c.Cluster.SMTPURL += ":587"; c.Secrets[2].Sealed += "2" },
		"cluster.yaml: changed; heartbeat_url":           func(c *events.Contribution) { c.Secrets[3].Sealed += "2" },
		"cluster.yaml: changed; heartbeat_url; nodes without DMONITOR_HEARTBEAT_URL stop their outgoing heartbeat": func(c *events.Contribution) {
			c.Cluster.Heartbeat, c.Secrets = "", c.Secrets[:3]
		},
		"inbound.d/prom: changed; recipients from those in alert.d to none": func(c *events.Contribution) { c.Inbound[0].NoRecipients = true },
		"groups.d/web: changed; 1 new host (router)": func(c *events.Contribution) { // which isn't behind itself
			c.Hosts = append(c.Hosts, events.HostFile{Host: "router", Groups: []string{"web"}, Group: "web", Edited: edited})
		},
		"": func(c *events.Contribution) { // Nothing of this changes a meaning.
			c.Node, c.Rotas[0].Edited, c.Rotas[0].Zone, c.Rotas[0].Turns[0].Line, c.Rotas[0].Turns[0].Zone = "fra", now, "Asia/Tokyo", 7, "UTC"
			c.Recipients[0].Zone, c.Recipients[0].Address, c.Recipients[2].Hosts = "Asia/Tokyo", "Ops@example.com", []string{"mail", "db"}
			c.Recipients[1].Sealed, c.Secrets[0].Sealed, c.Secrets[1].Sealed = "sealed.key2.other", "sealed.key2.other", ""
		},
	} {
		after := folder()
		edit(&after)
		c := Between(merged(folder()), merged(after), now)
		if got := strings.Join(c.Lines(), "\n"); got != want || c.Empty() != (want == "") {
			t.Errorf("got\n%s\nwant\n%s", got, want)
		}
		if data, err := json.Marshal(c); err != nil || strings.Contains(string(data), "hush") || strings.Contains(string(data), "null") {
			t.Errorf("as JSON: %s, %v", data, err)
		}
	}
}

func TestRecipientsLoseAPage(t *testing.T) {
	with := func(recipients ...string) events.Catalog {
		return merged(events.Contribution{Node: "fra", Pages: []events.StatusPage{{Name: "shop", Recipients: recipients}}})
	}
	for gone, after := range map[string]events.Catalog{"a@example.com, slack/news": merged(), "slack/news": with("A@example.com", "b@example.com")} {
		got := strings.Join(Between(with("slack/news", "a@example.com"), after, now).Lines(), "\n")
		if want := "; no more updates reach " + gone + ", not even the end of an open incident"; !strings.HasSuffix(got, want) {
			t.Errorf("got %q, want %q at its end", got, want)
		}
	}
}

func TestEverythingIsRemoved(t *testing.T) {
	want := `2 checks: 2 removed (db/mysql, www/ssh)
alert.d/ann@example.com: removed; ann@example.com is not notified any more
alert.d/ops@example.com: removed; ops@example.com is not notified any more
alert.d/slack/ops: removed; slack/ops is not notified any more
oncall.d/ops: removed; rota/ops notifies nobody any more; on call today was ann@example.com
login.yaml: removed; nobody can log in by single sign-on any more
people.d/ann: removed; ann can't log in any more
inbound.d/prom: removed; the alerts of prom are refused, and its open ones end
secrets.d/db: removed
status.d/shop: removed; the status page shop is not served any more
cluster.yaml: removed; nodes without DMONITOR_SMTP_URL lose their mail server; nodes without DMONITOR_HEARTBEAT_URL stop their outgoing heartbeat
revoked.d/operator.bob: removed; credentials of operator bob that were issued up to 2026-11-03 11:00 UTC are valid again
groups.d/web: removed; 1 host removed (www)
groups.d/web/_host: removed
hosts.d/mail/_host: removed; mail loses its address 192.0.2.7, so plugins get its name
hosts.d/mail/_maintenance: removed; the present maintenance of mail ends
hosts.d/www/ping: removed; www/ping is not switched off any more
no recipient is left in alert.d`
	if got := strings.Join(Between(merged(folder()), merged(), now).Lines(), "\n"); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
	found := map[Kind]bool{}
	for _, e := range Between(merged(), merged(folder()), now).Files {
		found[e.Kind] = e.Action == Added
	}
	for _, k := range kinds {
		if !found[k.kind] {
			t.Errorf("no file of the kind %s was added", k.kind)
		}
	}
}

// A new field of the merged configuration needs a row in kinds, or a reason here.
func TestTheTableKnowsEveryField(t *testing.T) {
	known := []string{
		"Checks",                     // counted, not listed
		"Stopped",                    // Off and Paused together
		"Paused",                     // no file; the check is removed
		"Conflicts", "FileConflicts", // about copies that aren't in force
		"Alerts",            // from events, not from files
		"Swaps", "Absences", // stored in the cluster, or part of a person's file
		"Sources",      // where the files are
		"Joined",       // a part of Groups
		"Known",        // no file; the checks have what follows from it
		"PageChannels", // no file; the recipients have what follows from it
	}
	for _, k := range kinds {
		known = append(known, k.fields...)
	}
	for _, f := range reflect.VisibleFields(reflect.TypeFor[events.Catalog]()) {
		if f.IsExported() && !slices.Contains(known, f.Name) {
			t.Errorf("events.Catalog has the field %s, which no row of kinds knows", f.Name)
		}
	}
}

// large has so many hosts with a check and a file _host each, and a recipient for every hundred.
func large(hosts int) events.Catalog {
	c := events.Contribution{Node: "tokyo", Time: now}
	for i := range hosts {
		host := fmt.Sprintf("h%06d", i)
		c.Checks, c.Hosts = append(c.Checks, check(host, "ssh")), append(c.Hosts, events.HostFile{Host: host, Note: "n", Edited: edited})
		if i%100 == 0 {
			c.Recipients = append(c.Recipients, events.Recipient{Address: host + "@example.com", Hosts: []string{host[:5] + "*"}})
		}
	}
	return merged(c)
}

func TestLongListsAreCut(t *testing.T) {
	c := Between(merged(), large(100), now)
	lines := c.Lines()
	if len(c.Files) != 101 || len(lines) != 13 || lines[0] != "100 checks: 100 new (h000000/ssh, h000001/ssh, h000002/ssh, ...)" ||
		lines[12] != "and 90 more files of this kind: 90 added" {
		t.Errorf("%d files:\n%s", len(c.Files), strings.Join(lines, "\n"))
	}
}

func BenchmarkBetween(b *testing.B) {
	all := large(100_000)
	for name, before := range map[string]events.Catalog{"same": all, "new": merged()} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				Between(before, all, now).Lines()
			}
		})
	}
}

// A check loses a recipient whether it names it, matches its file, or reaches it through a rota and a person.
func TestARemovedRecipientCountsItsChecks(t *testing.T) {
	named, byRota, silent := check("a", "ssh"), check("b", "ssh"), check("c", "ssh")
	named.Recipients = []string{"ntfy/ann"}
	byRota.Recipients = []string{"rota/ops"}
	silent.NoRecipients = true
	c := events.Contribution{
		Node: "fra", Checks: []events.Definition{named, byRota, silent, check("d", "ssh"), check("e", "ssh")},
		Rotas:  []events.Rota{{Name: "ops", Turns: []events.Turn{{People: []string{"person/ann"}}}}},
		Logins: events.Logins{People: []events.Person{{Name: "ann", Steps: []events.PersonStep{{To: "ntfy/ann"}}}}},
	}
	after := merged(c)
	c.Recipients = []events.Recipient{{Address: "ntfy/ann", Hosts: []string{"c", "d"}, Edited: edited}}
	got := Between(merged(c), after, now).Lines()[0]
	if want := "alert.d/ntfy/ann: removed; ntfy/ann is not notified any more; 3 checks lose it"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestCheckFromIsAChange(t *testing.T) {
	t.Parallel()
	next := folder()
	next.Cluster.CheckFrom = []events.CheckFrom{{Hosts: []string{"*"}, Nodes: []string{"tokyo"}}}
	c := Between(merged(folder()), merged(next), now)
	if len(c.Files) != 1 || !strings.Contains(fmt.Sprint(c.Files[0].Settings), "check_from") || len(c.Changed) == 0 {
		t.Errorf("%+v", c)
	}
}
