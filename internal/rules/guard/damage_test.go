package guard_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/guard"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestSummaryCountsTheOtherReasons(t *testing.T) {
	t.Parallel()
	all := []guard.Damage{{Text: "first"}, {Text: "second"}, {Text: "third"}}
	if one, three := guard.Summary(all[:1]), guard.Summary(all); one != "first" || three != "first (and 2 more reasons)" {
		t.Errorf("got %q and %q", one, three)
	}
}

func TestAFolderMayRemoveAQuarterOfItsChecks(t *testing.T) {
	t.Parallel()
	checks := func(hosts string) (all []events.Definition) {
		for host := range strings.FieldsSeq(hosts) {
			all = append(all, events.Definition{Host: host, Test: "ssh"})
		}
		return all
	}
	for _, c := range []struct {
		rule, next  string
		keepsNoFile bool
		want        []guard.Damage
	}{
		{"a quarter goes", "a b c", false, nil},
		{
			"more, and new ones don't count", "a b x y", false,
			[]guard.Damage{{Kind: guard.ManyChecks, Text: "this removes 2 of the 4 checks of git, which is more than a quarter"}},
		},
		{"all files have other names", "a b c d", true, []guard.Damage{{Kind: guard.EveryFile, Text: "this removes every file that git has now"}}},
	} {
		replaced := guard.Replaced{Source: "git", Checks: checks("a b c d"), Next: checks(c.next), KeepsNoFile: c.keepsNoFile}
		if got := guard.Judge(guard.Change{Replaced: &replaced}); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %+v", c.rule, got)
		}
	}
}

func TestTheLastFileInAlertDirGoesWhileACheckNamesSomebody(t *testing.T) {
	t.Parallel()
	named := files{"hosts.d/db/ssh": "recipients: [ann@example.com]"}
	wantDamage(t, named.with(files{"alert.d/ops@example.com": ""}), named, "last_recipient")
}

func TestSubscribersOfAStatusPageRelyOnTheCluster(t *testing.T) {
	t.Parallel()
	page := func(recipients ...string) []events.StatusPage {
		return []events.StatusPage{{Name: "shop", Recipients: recipients}}
	}
	subscribed := page("z@example.com", "a@example.com")
	wantJudged(t, events.Catalog{Pages: subscribed, Cluster: &events.Cluster{SMTPURL: "smtp://mail.example.com"}}, events.Catalog{Pages: subscribed},
		"mail_server: the mail server in cluster.yaml would be gone, and the mails to a@example.com, z@example.com need one")

	lacking := events.Logins{Provider: &events.Provider{Secrets: []string{"sso"}}}
	wantJudged(t, events.Catalog{}, events.Catalog{Pages: subscribed, Logins: lacking}, "secret: secrets.d/sso is in no source, and login.yaml")
	wantJudged(t, events.Catalog{}, events.Catalog{Pages: page(), Logins: lacking})
}

func TestTenMissingSecretsAreReportedOneByOne(t *testing.T) {
	t.Parallel()
	lacking := func(names string) events.Catalog {
		return events.Catalog{Cluster: &events.Cluster{Heartbeat: "a", HeartbeatNames: strings.Fields(names), Secrets: []string{"a"}}}
	}
	ten := slices.Repeat([]string{"secret: secrets.d/"}, 10)
	ten[0] += "a is in no source, and heartbeat_url in cluster.yaml, the mail server"
	wantJudged(t, events.Catalog{}, lacking("a b c d e f g h i j"), ten...)
	wantJudged(t, events.Catalog{}, lacking("a b c d e f g h i j k"), append(ten, "secret: further secrets would be missing: k")...)
	if got := guard.MissingSecrets(lacking("e d c b a")); !slices.Equal(got, strings.Fields("a b c d e")) {
		t.Errorf("the missing secrets are %q", got)
	}
}
