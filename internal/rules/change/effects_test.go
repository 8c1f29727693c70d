package change

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// An edit changes the files of folder.
type edit = func(*events.Contribution)

func asItIs(*events.Contribution) {}

// effectCase is a line that an edit causes. First prepares both configurations.
type effectCase struct {
	first, then edit
	want        string
}

func wantLines(t *testing.T, cases map[string]effectCase) {
	t.Helper()
	for rule, c := range cases {
		before, after := folder(), folder()
		c.first(&before)
		c.first(&after)
		c.then(&after)
		if got := Between(merged(before), merged(after), now).Lines(); !slices.Contains(got, c.want) {
			t.Errorf("%s: got\n%s\nwant the line\n%s", rule, strings.Join(got, "\n"), c.want)
		}
	}
}

func TestAnAddedFileSaysWhatItAllows(t *testing.T) {
	after := folder()
	after.Logins.People = append(after.Logins.People, events.Person{Name: "ops", Role: events.Admin, Group: "it"})
	after.Secrets = append(after.Secrets, events.Secret{Name: events.BeatSecret})
	got := Between(merged(), merged(after), now).Lines()
	for _, want := range []string{
		"people.d/ann: added; ann can log in as operator",
		"people.d/ops: added; everybody in the group it can log in as admin",
		"inbound.d/prom: added; prom can send alerts",
		"secrets.d/db: added",
		"secrets.d/ping: added; the addresses of heartbeat checks change",
		"hosts.d/mail/_maintenance: added; mail is in maintenance now, until 2026-11-03 13:00 UTC",
		"hosts.d/www/ping: added; www/ping is switched off",
	} {
		if !slices.Contains(got, want) {
			t.Errorf("got\n%s\nwant the line\n%s", strings.Join(got, "\n"), want)
		}
	}
}

func TestARemovedRecipientIsStillNotifiedWhereAFileNamesIt(t *testing.T) {
	const address = "eve@example.com"
	eve := []string{address}
	for file, names := range map[string]edit{
		"a check":           func(c *events.Contribution) { c.Checks[0].Recipients = eve },
		"a sender":          func(c *events.Contribution) { c.Inbound[0].Recipients = eve },
		"a person":          func(c *events.Contribution) { c.Logins.People[0].Steps = []events.PersonStep{{To: address}} },
		"a rota":            func(c *events.Contribution) { c.Rotas[0].Turns[0].People = eve },
		"another recipient": func(c *events.Contribution) { c.Recipients[0].Else = eve },
		"a status page":     func(c *events.Contribution) { c.Pages[0].Recipients = eve },
	} {
		wantLines(t, map[string]effectCase{file: {
			first: func(c *events.Contribution) {
				names(c)
				c.Recipients = append(c.Recipients, events.Recipient{Address: address, Hosts: []string{"other"}, Edited: edited})
			},
			then: func(c *events.Contribution) { c.Recipients = c.Recipients[:3] },
			want: "alert.d/eve@example.com: removed; eve@example.com is notified only where another file names it",
		}})
	}
}

func TestAPersonWhoIsStillNamedLosesHerSteps(t *testing.T) {
	const lost, warning = "people.d/ann: changed; notify from ntfy/ann to none", "; ann can't be notified any more, although other files name her"
	byCheck := func(c *events.Contribution) { c.Checks[0].Recipients = []string{"person/ann"} }
	byFile := func(c *events.Contribution) {
		c.Recipients = append(c.Recipients, events.Recipient{Address: "person/ann", Edited: edited})
	}
	withStep := func(names edit) edit {
		return func(c *events.Contribution) {
			c.Logins.People[0].Steps = []events.PersonStep{{To: "ntfy/ann"}}
			names(c)
		}
	}
	noStep := func(c *events.Contribution) { c.Logins.People[0].Steps = nil }
	promoted := func(c *events.Contribution) { c.Logins.People[0].Role = events.Editor }
	wantLines(t, map[string]effectCase{
		"a check names her":         {withStep(byCheck), noStep, lost + warning},
		"she has a file in alert.d": {withStep(byFile), noStep, lost + warning},
		"nobody names her":          {withStep(asItIs), noStep, lost},
		"she keeps her steps":       {withStep(byCheck), promoted, "people.d/ann: changed; role from operator to editor"},
		"she never had any":         {byCheck, promoted, "people.d/ann: changed; role from operator to editor"},
	})
}

func TestAGroupAdmitsOnlyThroughAProvider(t *testing.T) {
	ops := events.Person{Name: "ops", Role: events.Admin, Group: "it"}
	withGroup := func(c *events.Contribution) { c.Logins.People = append(c.Logins.People, ops) }
	wantLines(t, map[string]effectCase{
		"the group's file is removed": {
			withGroup, func(c *events.Contribution) { c.Logins.People = c.Logins.People[:1] },
			"people.d/ops: removed; the group it doesn't give the role admin any more",
		},
		"there is no group": {asItIs, func(c *events.Contribution) { c.Logins.People = nil }, "people.d/ann: removed; ann can't log in any more"},
		"there is no provider": {
			withGroup, func(c *events.Contribution) { c.Logins = events.Logins{People: []events.Person{ops}} }, "people.d/ann: removed; ann can't log in any more",
		},
	})
}

func TestASecretNamesItsUsers(t *testing.T) {
	db := []string{"db"}
	newValue := func(c *events.Contribution) { c.Secrets[0].Sealed += "2" }
	const usedBy = "secrets.d/db: changed; value; it is used by "
	isPing := func(c *events.Contribution) { c.Secrets[0].Name = events.BeatSecret }
	derived := func(c *events.Contribution) {
		isPing(c)
		c.Inbound = append(c.Inbound, events.Inbound{Name: "b"}, events.Inbound{Name: "a"}, events.Inbound{Name: "c"}, events.Inbound{Name: "d", Secret: "db"})
	}
	wantLines(t, map[string]effectCase{
		"a recipient":   {func(c *events.Contribution) { c.Recipients[1].Secrets = db }, newValue, usedBy + "1 check, slack/ops"},
		"the provider":  {func(c *events.Contribution) { c.Logins.Provider.Secrets = db }, newValue, usedBy + "1 check, login.yaml"},
		"the heartbeat": {func(c *events.Contribution) { c.Cluster.HeartbeatNames = db }, newValue, usedBy + "1 check, cluster.yaml"},
		"a sender":      {func(c *events.Contribution) { c.Inbound[0].Secret, c.Inbound[0].KeyHash = "db", "" }, newValue, usedBy + "inbound.d/prom, 1 check"},
		"ping, with senders whose key is derived": {
			derived, newValue,
			"secrets.d/ping: changed; value; the addresses of heartbeat checks change; the key changes for inbound.d/a, inbound.d/b, inbound.d/c",
		},
		"ping is removed": {
			isPing, func(c *events.Contribution) { c.Secrets = c.Secrets[1:] },
			"secrets.d/ping: removed; the addresses of heartbeat checks and the keys of senders that are derived from it stop working",
		},
	})
}

func TestASenderSaysWhatBecomesOfItsAlerts(t *testing.T) {
	rule := func(team string, to ...string) events.AlertRule {
		return events.AlertRule{Labels: []events.LabelMatch{{Name: "team", Patterns: []string{team}}}, Recipients: to}
	}
	rules := func(all ...events.AlertRule) edit { return func(c *events.Contribution) { c.Inbound[0].Rules = all } }
	db, web := rule("db", "slack/b", "slack/a"), rule("web", "slack/web")
	const changed, refused = "inbound.d/prom: changed; ", "key; alerts with another key than the new one are refused"
	wantLines(t, map[string]effectCase{
		"a new rule":    {rules(web), rules(web, db), changed + "rules; new rule: alerts with team=db to slack/a, slack/b"},
		"a rule less":   {rules(web, db), rules(db), changed + "rules; no longer: alerts with team=web to slack/web"},
		"another order": {rules(web, db), rules(db, web), changed + "rules; the rules have another order, and the first that matches counts"},
		"another key":   {asItIs, func(c *events.Contribution) { c.Inbound[0].KeyHash += "2" }, changed + refused},
		"or secret":     {asItIs, func(c *events.Contribution) { c.Inbound[0].Secret = "db" }, changed + refused},
		"an expiry":     {rules(db), func(c *events.Contribution) { c.Inbound[0].Expire = events.Millis(time.Hour) }, changed + "expire from none to 1h"},
	})
}

func TestARotaNamesTheFirstMomentAtWhichOthersAreOnCall(t *testing.T) {
	people := func(names ...string) edit { return func(c *events.Contribution) { c.Rotas[0].Turns[0].People = names } }
	empty := func(c *events.Contribution) { c.Rotas[0].Turns = nil }
	inAnHour := swap(now.Add(time.Hour))
	const changed = "oncall.d/ops: changed; on call "
	wantLines(t, map[string]effectCase{
		"somebody leaves": {
			asItIs, people("ann@example.com"),
			changed + "from 2026-11-09 09:00 UTC: ann@example.com instead of bob@example.com; not in the rota any more: bob@example.com",
		},
		"an empty rota gets a turn": {empty, inAnHour, changed + "from 2026-11-03 13:00 UTC: eve@example.com instead of nobody"},
		"the only turn is removed": {
			func(c *events.Contribution) { empty(c); inAnHour(c) }, empty,
			changed + "from 2026-11-03 13:00 UTC: nobody instead of eve@example.com; not in the rota any more: eve@example.com",
		},
	})
}

func TestOnlyMaintenanceThatBeginsOrEndsNowIsAnEffect(t *testing.T) {
	from := func(d time.Duration) edit {
		return func(c *events.Contribution) {
			c.Hosts[0].Windows[0] = events.Window{From: now.Add(d), Until: now.Add(d + time.Hour)}
		}
	}
	const changed = "hosts.d/mail/_maintenance: changed; windows"
	wantLines(t, map[string]effectCase{
		"it goes on":       {asItIs, from(-time.Minute), changed},
		"it is still due":  {from(time.Hour), from(2 * time.Hour), changed},
		"it is put off":    {asItIs, from(time.Hour), changed + "; the present maintenance of mail ends"},
		"it is brought on": {from(time.Hour), from(0), changed + "; mail is in maintenance now, until 2026-11-03 13:00 UTC"},
	})
}
