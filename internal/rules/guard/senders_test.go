package guard_test

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/guard"
)

// sender returns the file of a sender with recipients and rules.
func sender(recipients string, rules ...string) files {
	text := "recipients: [" + recipients + "]\n"
	if len(rules) > 0 {
		text += "rules:\n"
	}
	for _, r := range rules {
		text += r
	}
	return files{"inbound.d/am": text}
}

func to(labels, recipient string) string {
	return fmt.Sprintf("- labels: {%s}\n  recipients: [%s]\n", labels, recipient)
}

func TestRulesAreJudgedByTheirAlerts(t *testing.T) {
	t.Parallel()
	const chat, rota = "slack/web", "rota/web"
	web, critical, lost := to("team: web", rota), to("severity: critical", chat), []string{"rota: 1 sender (inbound.d/am)"}
	for _, c := range []struct {
		rule          string
		before, after files
		want          []string
	}{
		{"a new rule takes alerts from the default", sender(rota), sender(rota, critical), lost},
		{"a new rule shadows the rota's", sender(chat, web), sender(chat, to("team: '*'", chat), web), lost},
		{"it takes some of its alerts", sender(chat, web), sender(chat, critical, web), lost},
		{"it comes after it", sender(chat, web), sender(chat, web, critical), nil},
		{"overlapping rules swap", sender(chat, web, critical), sender(chat, critical, web), lost},
		{"separate rules swap", sender(chat, web, to("team: db", chat)), sender(chat, to("team: db", chat), web), nil},
		{"a rule widens", sender(chat, web), sender(chat, to("team: 'web*'", rota)), nil},
		{"a rule narrows", sender(chat, to("team: 'web*'", rota)), sender(chat, web), lost},
		{"it takes only one character", sender(chat, to("team: 'web*'", rota)), sender(chat, to("team: 'web?'", rota)), lost},
		{"a wildcard becomes a character", sender(chat, to("team: 'web?'", rota)), sender(chat, to("team: 'web[?]'", rota)), lost},
		{"it gets a second label", sender(chat, web), sender(chat, to("team: web, env: prod", rota)), lost},
		{"a list loses a value", sender(chat, to("team: [web, shop]", rota)), sender(chat, web), lost},
		{"a class loses a value", sender(chat, to("team: 'db[1-3]'", rota)), sender(chat, to("team: 'db[12]'", rota)), lost},
		{"a rule with odd patterns goes", sender(chat, to(`disk: '/v?r/\[[^a-z]\]*'`, rota)), sender(chat), lost},
		{"a list is split", sender(chat, to("team: [web, shop]", rota)), sender(chat, to("Team: Shop", rota), web), nil},
		{"a rule goes that never counted", sender(chat, to("team: '*'", chat), web), sender(chat, to("team: '*'", chat)), nil},
		{"alerts are ignored on purpose", sender(chat, web), sender(chat, "- labels: {team: web}\n  as: ignored\n"), nil},
		{"a new sender has a dead rule", nil, sender(chat, to("team: db", "slack/db")), []string{"last_resort: 1 sender"}},
	} {
		t.Run(c.rule, func(t *testing.T) { wantDamage(t, team.with(c.before), team.with(c.after), c.want...) })
	}
}

func TestASenderThatAlertDirRoutes(t *testing.T) {
	t.Parallel()
	const k8s, turns = "hosts: ['*.k8s']", weekly + "kim@example.com"
	base := team.with(files{"inbound.d/am": "", "alert.d/rota/k8s": k8s, "oncall.d/k8s": turns})
	chat := files{"alert.d/chat@example.com": k8s}
	mx, mxChat := files{"hosts.d/mx/ssh": ""}, "alert.d/mx@example.com"
	unheard, lost := []string{"last_resort: 1 sender (inbound.d/am)"}, []string{"rota: 1 sender (inbound.d/am)"}
	for _, c := range []struct {
		rule         string
		before, edit files
		want         []string
	}{
		{"nothing changes", nil, nil, nil},
		{"the rota dies", nil, files{"oncall.d/k8s": gone}, unheard},
		{"both its files go", nil, files{"oncall.d/k8s": gone, "alert.d/rota/k8s": gone}, unheard},
		{"a chat remains", chat, files{"alert.d/rota/k8s": gone}, lost},
		{"the chat goes", chat, files{"alert.d/chat@example.com": gone}, nil},
		{"only a chat had them", chat.with(files{"alert.d/rota/k8s": "hosts: off"}), files{"alert.d/chat@example.com": gone}, unheard},
		{"the pattern is misspelt", nil, files{"alert.d/rota/k8s": "hosts: ['*.k9s']"}, unheard},
		{"the rota has tests", files{"alert.d/rota/k8s": "tests: [kube*]"}, files{"oncall.d/k8s": gone}, unheard},
		{"it has a group", files{"alert.d/rota/k8s": "hosts: ['@k8s']", "groups.d/k8s/hosts": "a\nb"}, files{"oncall.d/k8s": gone}, unheard},
		{"it goes with its checks", files{"hosts.d/a.k8s/ssh": ""}, files{"hosts.d/a.k8s/ssh": gone, "oncall.d/k8s": gone}, unheard},
		{"it is renamed", nil, files{"oncall.d/k8s": gone, "alert.d/rota/k8s": gone, "oncall.d/kube": turns, "alert.d/rota/kube": k8s}, nil},
		{"it was dead before", files{"oncall.d/k8s": gone}, files{"alert.d/rota/k8s": gone}, nil},
		{"its group gets other hosts", files{"alert.d/rota/k8s": "hosts: ['@k8s']", "groups.d/k8s/hosts": "a"}, files{"groups.d/k8s/hosts": "b"}, unheard},
		{"it goes with the host that it names", mx.with(files{"alert.d/rota/k8s": "hosts: [mx]"}), files{"hosts.d/mx/ssh": gone, "oncall.d/k8s": gone}, unheard},
		{"a chat goes with its hosts", mx.with(files{mxChat: "hosts: ['mx*']"}), files{"hosts.d/mx/ssh": gone, mxChat: gone}, nil},
		{"a chat goes that has only tests of alerts", mx.with(files{mxChat: "hosts: [mx]\ntests: [kube*]"}), files{mxChat: gone}, unheard},
		{"one of its patterns has checks", mx.with(files{mxChat: "hosts: ['mx*', 'pod*']"}), files{mxChat: "hosts: ['mx*']"}, unheard},
		{"no operator is left", nil, files{"alert.d/boss@example.com": "hosts: off\noperator: false"}, []string{"nobody: 1 sender (inbound.d/am)"}},
		{
			"off is no host", nil,
			files{"alert.d/boss@example.com": "hosts: [web1]\noperator: true", "alert.d/ntfy/ann": "hosts: [web1]\nurl: https://ntfy.example.com/ann"},
			nil,
		},
		{
			"a host goes with its pattern",
			files{"alert.d/rota/k8s": "hosts: ['*.k8s', mx]", "hosts.d/mx/ssh": ""},
			files{"alert.d/rota/k8s": k8s, "hosts.d/mx/ssh": gone},
			nil,
		},
		{"the sender now names a chat", nil, sender("slack/web"), lost},
		{"it does so where only patterns of checks had a rota", files{"alert.d/rota/k8s": "hosts: off"}, sender("slack/web"), lost},
		{
			"the pattern is misspelt, and its check has its own recipients",
			files{"hosts.d/a.k8s/ssh": "recipients: [person/ann]"},
			files{"alert.d/rota/k8s": "hosts: ['*.k9s']"},
			unheard,
		},
		{"it names a rota", nil, sender("rota/web"), nil},
		{"no sender goes by alert.d", sender("slack/web"), files{"oncall.d/k8s": gone}, nil},
	} {
		t.Run(c.rule, func(t *testing.T) {
			before := base.with(c.before)
			wantDamage(t, before, before.with(c.edit), c.want...)
		})
	}
}

// BenchmarkRules adds the last rule that a sender may have. Each has ten patterns.
func BenchmarkRules(b *testing.B) {
	var rules []string
	for i := range 100 {
		rules = append(rules, to(strings.ReplaceAll("team: [aN, bN, cN, dN, eN, fN, gN, hN, iN, 'jN-*']", "N", strconv.Itoa(i)), "rota/web"))
	}
	before, after := team.with(sender("slack/web", rules[1:]...)), team.with(sender("slack/web", rules...))
	change := guard.Change{Before: before.catalog(b), After: after.catalog(b)}
	for b.Loop() {
		guard.Judge(change)
	}
}
