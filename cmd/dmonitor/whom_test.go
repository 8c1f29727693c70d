package main

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// What whom prints for one check, or for several with the same answer.
func TestWhom(t *testing.T) {
	t.Parallel()
	at := time.Date(2026, 11, 7, 3, 0, 0, 0, time.UTC) // a Saturday
	office := events.Window{Days: []string{"mon", "tue", "wed", "thu", "fri"}, At: "08:00", For: events.Millis(10 * time.Hour)}
	swap := events.Turn{Window: events.Window{From: at.Add(-time.Hour), Until: at.Add(time.Hour)}, People: []string{"dave@x.example"}, Because: "swapped with ann", Line: 1}
	week := events.Turn{Days: 7, First: "2026-11-02", At: "09:00", People: []string{"ntfy/ann", "bob@x.example"}, Line: 2}
	ssh := events.Check{Host: "www", Test: "ssh"}
	define := func(c events.Check, recipients ...string) events.Definition {
		return events.Definition{Check: c, Recipients: recipients}
	}
	root := events.Recipient{Address: "root@x.example", Operator: true, Hosts: []string{"off"}}
	for name, c := range map[string]struct {
		folder   events.Contribution
		silences []events.Silence
		want     string
	}{
		"on call, an escalation and working hours": {events.Contribution{
			Checks: []events.Definition{define(ssh), define(events.Check{Host: "www", Test: "http"})},
			Recipients: []events.Recipient{
				root,
				{Address: "rota/ops"},
				{Address: "boss@x.example", After: events.Millis(15 * time.Minute), Else: []string{"rota/ops"}},
				{Address: "desk@x.example", When: []events.Window{office}},
				{Address: "old@x.example", When: []events.Window{{From: at.Add(-2 * time.Hour), Until: at}}},
			},
			Rotas: []events.Rota{{Name: "ops", Turns: []events.Turn{week}}},
		}, nil, `www/http, www/ssh, if down from Sat 2026-11-07 03:00 UTC:
  03:00      ntfy/ann        on call (ops) until Mon 09:00                          oncall.d/ops:2
  03:15      boss@x.example  after 15 min, unless somebody acknowledges the outage  alert.d/boss@x.example
  Mon 08:00  desk@x.example  when the hours in its file begin                       alert.d/desk@x.example
  if ntfy/ann can't be reached: root@x.example
  if boss@x.example can't be reached: ntfy/ann
  if desk@x.example can't be reached: root@x.example
  never: old@x.example, whose hours are over
  delays count from the first notification, or from its first failed attempt
  if it keeps crashing, delays add up until it has been up for 5 min
  before a later notification the check is run once more; checks of one host share a message
  whoever comes on call is notified, too, until somebody acknowledges the outage
  no file in alert.d takes the warnings for boss@x.example, desk@x.example, old@x.example, rota/ops, so they go to the operators
`},
		"a swap, in a check's recipients, while it is silenced and planned": {
			events.Contribution{
				Checks:     []events.Definition{define(ssh, "rota/ops")},
				Hosts:      []events.HostFile{{Host: "www", Parents: []string{"gw"}, Windows: []events.Window{{From: at, Until: at.Add(2 * time.Hour), Because: "new kernel"}}}},
				Recipients: []events.Recipient{{Address: "root@x.example", Hosts: []string{"db"}}},
				Rotas:      []events.Rota{{Name: "ops", Turns: []events.Turn{swap, week}}},
			},
			[]events.Silence{{Pattern: "w*", From: at.Add(-time.Hour), Until: at.Add(48 * time.Hour), By: "ann"}, {Pattern: "www", From: at.Add(-time.Hour), Until: at, By: "bob"}},
			`www/ssh, if down from Sat 2026-11-07 03:00 UTC:
  Mon 03:00  ntfy/ann  on call (ops) until Mon 09:00  oncall.d/ops:2
  but not before 05:00: planned maintenance: new kernel
  but not before Mon 03:00: silenced by ann
  unless gw is down, too: then only of that
  if ntfy/ann can't be reached: bob@x.example
  whoever comes on call is notified, too, until somebody acknowledges the outage
`,
		},
		"along the rota, with a swap that ends": {events.Contribution{
			Checks: []events.Definition{define(ssh)}, Recipients: []events.Recipient{{Address: "rota/ops", Next: events.Millis(40 * time.Minute), Else: []string{"root@x.example"}}},
			Rotas: []events.Rota{{Name: "ops", Turns: []events.Turn{swap, week}}},
		}, nil, `www/ssh, if down from Sat 2026-11-07 03:00 UTC:
  03:00  dave@x.example  on call (ops) until 04:00: swapped with ann                                    oncall.d/ops:1
  03:40  bob@x.example   next in the rota (ops); after 40 min, unless somebody acknowledges the outage  alert.d/rota/ops
  04:00  ntfy/ann        comes on call (ops) until Mon 09:00                                            oncall.d/ops:2
  if dave@x.example can't be reached: root@x.example
  if bob@x.example can't be reached: root@x.example
  if ntfy/ann can't be reached: root@x.example
  delays count from the first notification, or from its first failed attempt
  if it keeps crashing, delays add up until it has been up for 5 min
  before a later notification the check is run once more; checks of one host share a message
  whoever comes on call is notified, too, until somebody acknowledges the outage
`},
		"a missed call": {events.Contribution{
			Checks: []events.Definition{define(ssh)}, Recipients: []events.Recipient{root, {Address: "rota/ops", Else: []string{"slack/ops"}}},
			Rotas:    []events.Rota{{Name: "ops", Turns: []events.Turn{{Days: 7, First: "2026-11-02", At: "09:00", People: []string{"person/ann", "person/bob", "person/cy"}, Line: 1}}}},
			Absences: []events.Absence{{Person: "bob", From: at, Until: at.Add(time.Hour)}},
			Logins: events.Logins{People: []events.Person{
				{Name: "ann", Steps: []events.PersonStep{{To: "call/ann"}, {To: "ann@x.example"}}},
				{Name: "bob", Steps: []events.PersonStep{{To: "call/bob"}}},
				{Name: "cy", Steps: []events.PersonStep{{To: "call/cy"}}},
			}},
		}, nil, `www/ssh, if down from Sat 2026-11-07 03:00 UTC:
  03:00  call/ann (ann, step 1)       on call (ops) until Mon 09:00  oncall.d/ops:1
  03:00  ann@x.example (ann, step 2)  on call (ops) until Mon 09:00  oncall.d/ops:1
  if call/ann can't be reached: call/cy, root@x.example, slack/ops
  the fallback list of call/ann, which is followed until somebody's steps begin:
    1.  slack/ops       else of rota/ops
    2.  root@x.example  operator
    3.  person/bob      next in the rota (ops); away, so skipped unless nobody else can be reached
    4.  person/cy       next in the rota (ops)
  if ann@x.example can't be reached: slack/ops
  whoever comes on call is notified, too, until somebody acknowledges the outage
  if everybody misses a call or an SMS, dmonitor begins again after 15 min, twice at most
  no file in alert.d takes the warnings for rota/ops, so they go to the operators
`},
		"all hours are over": {events.Contribution{
			Checks: []events.Definition{define(ssh)}, Recipients: []events.Recipient{{Address: "old@x.example", When: []events.Window{{From: at.Add(-2 * time.Hour), Until: at}}}},
		}, nil, `www/ssh, if down from Sat 2026-11-07 03:00 UTC:
  03:00  old@x.example  the hours of all recipients are over, so they don't count  alert.d/old@x.example
`},
		"nobody is on call": {events.Contribution{
			Checks: []events.Definition{define(ssh)}, Recipients: []events.Recipient{{Address: "rota/ops"}}, Rotas: []events.Rota{{Name: "ops", Turns: []events.Turn{{Window: office, People: []string{"ann@x.example", "bob@x.example"}}}}},
		}, nil, `www/ssh, if down from Sat 2026-11-07 03:00 UTC:
  03:00  ann@x.example  nobody is on call (ops), so everybody in the rota is notified  oncall.d/ops
  03:00  bob@x.example  nobody is on call (ops), so everybody in the rota is notified  oncall.d/ops
  if ann@x.example can't be reached: bob@x.example
  if bob@x.example can't be reached: ann@x.example
  whoever comes on call is notified, too, until somebody acknowledges the outage
`},
		"several parents": {events.Contribution{
			Checks: []events.Definition{define(ssh)}, Hosts: []events.HostFile{{Host: "www", Parents: []string{"gw1", "gw2"}}}, Recipients: []events.Recipient{{Address: "root@x.example"}},
		}, nil, `www/ssh, if down from Sat 2026-11-07 03:00 UTC:
  03:00  root@x.example  at once  alert.d/root@x.example
  unless all of gw1, gw2 are down, too: then only of those
`},
		"the last resort": {events.Contribution{Checks: []events.Definition{define(ssh)}, Recipients: []events.Recipient{root}}, nil, `www/ssh, if down from Sat 2026-11-07 03:00 UTC:
  03:00  root@x.example  at once  alert.d/root@x.example
  these are the operators, because no file names a recipient for it
`},
		"nobody at all": {events.Contribution{Checks: []events.Definition{define(ssh)}}, nil, `www/ssh, if down from Sat 2026-11-07 03:00 UTC:
  NOBODY is notified
`},
	} {
		c.folder.Node = "fra"
		catalog := events.Merge([]events.Contribution{c.folder})
		var answers []view.Escalation
		for _, check := range catalog.Matching("www") {
			answers = append(answers, view.Whom(catalog, c.silences, check, at))
		}
		var b strings.Builder
		printWhom(&b, answers)
		if b.String() != c.want {
			t.Errorf("%s: got\n%s\nwant\n%s", name, &b, c.want)
		}
	}
}
