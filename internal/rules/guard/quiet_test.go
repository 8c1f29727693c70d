package guard_test

import (
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/guard"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestOnlyASenderThatHasReportedIsMissed(t *testing.T) {
	t.Parallel()
	before := files{"inbound.d/prom": "", "inbound.d/stays": ""}
	after := files{"inbound.d/prom-prod": "", "inbound.d/stays": ""}
	c := guard.Change{Before: before.catalog(t), After: after.catalog(t), Reported: guard.Reported{Senders: []string{"stays", "gone-long-ago"}}}
	if got := guard.Judge(c); len(got) > 0 {
		t.Errorf("it never reported: %v", got)
	}
	c.Reported.Senders = []string{"prom"}
	if got := guard.Judge(c); len(got) != 1 || got[0].Kind != guard.Sender {
		t.Errorf("it has reported: %v", got)
	}
}

func TestRulesThatIgnoreAllAlerts(t *testing.T) {
	t.Parallel()
	const all = `{labels: {alertname: "*"}, as: ignored}`
	for rules, want := range map[string][]string{
		all: {"all_ignored: the rules of 1 sender (inbound.d/prom)"},
		`{labels: {severity: [critical, warning]}, as: ignored}`: {"all_ignored"},
		all + `, {labels: {team: db}, as: outage}`:               {"all_ignored"},
		`{labels: {team: db}, as: outage}, ` + all:               nil,
		`{labels: {severity: warning}, as: ignored}`:             nil,
		`{labels: {alertname: Watchdog}, as: ignored}`:           nil,
		`{labels: {muted: "*"}, as: ignored}`:                    nil,
	} {
		t.Run(rules, func(t *testing.T) {
			t.Parallel()
			after := files{"inbound.d/prom": "rules: [" + rules + "]"}
			wantDamage(t, files{"inbound.d/prom": ""}, after, want...)
			wantDamage(t, after, after)
		})
	}
}

func TestSomebodyMustWatchDmonitorItself(t *testing.T) {
	t.Parallel()
	others := files{"alert.d/bob@example.com": "operator: false"}
	ann := others.with(files{"alert.d/ann@example.com": "operator: true"})
	wantDamage(t, ann, others, "last_operator")
	wantDamage(t, ann, files{"alert.d/bob@example.com": "operator: true"})
	wantDamage(t, others, others)

	beats := func(address string) events.Catalog {
		return events.Catalog{Cluster: &events.Cluster{Heartbeat: address}}
	}
	wantJudged(t, beats("a"), beats(""), "heartbeat")
	wantJudged(t, beats("a"), events.Catalog{}, "heartbeat")
	wantJudged(t, beats("a"), beats("b"))
}
