package monthly_test

import (
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/shifts"
	"github.com/dmonitor/dmonitor/internal/view/monthly"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestTheHintFitsTheSource(t *testing.T) {
	t.Parallel()
	c := events.Catalog{
		Sources: []events.Source{{Kind: events.SourceApplied, Name: "git"}, {Kind: events.SourceOld, Name: "fra.old"}},
		Checks:  map[events.Check]events.Definition{}, Inbound: map[string]events.Inbound{"prom": {From: "git"}},
	}
	const validate, apply = "dmonitor validate DIR --since 30d", "dmonitor apply DIR --dry-run --since 30d"
	for _, x := range []struct {
		from, sender    string
		validate, apply bool
	}{{"fra", "", true, false}, {"fra.old", "", true, false}, {"git", "", false, true}, {"fra", "prom", false, true}, {events.StoreName, "", false, false}} {
		check := events.Check{Host: "www", Test: "ssh"}
		c.Checks[check] = events.Definition{Check: check, From: x.from}
		r := monthly.WithAdvice(shifts.Report{Checks: []shifts.Loud{{Check: check, Sender: x.sender, For: 1}}}, c)
		if hint := r.BacktestHint(); strings.Contains(hint, validate) != x.validate || strings.Contains(hint, apply) != x.apply {
			t.Errorf("%+v: got %q", x, hint)
		}
	}
}

func TestAdviceNamesTodaysFile(t *testing.T) {
	t.Parallel()
	dir := fstest.MapFS{}
	for name, text := range map[string]string{
		"hosts.d/www/ssh": "for: 1m", "hosts.d/www/ping": "for: 5m", "hosts.d/www/backup": "expect: every 1h",
		"groups.d/web/hosts": "www", "groups.d/web/https": "", "inbound.d/prom": "",
		"hosts.d/www/vpn": "", "hosts.d/db/_host": "parents: [www/vpn]", "hosts.d/db/ssh": "",
	} {
		dir[name] = &fstest.MapFile{Data: []byte(text), Mode: 0o644, ModTime: time.Unix(1, 0)}
	}
	s, problems := confdir.Read(dir, confdir.Defaults{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	for _, c := range []struct{ test, sender, want string }{
		{"ssh", "", `"for: 2m" in hosts.d/www/ssh would have spared 3`},
		{"vpn", "", `"for: 2m" in hosts.d/www/vpn, and in the checks behind it, would have spared 3`},
		{"https", "", `"for: 2m" in groups.d/web/https would have spared 3`},
		{"disk", "prom", `"for: 2m" in inbound.d/prom would have spared 3`},
		{"ping", "", `hosts.d/www/ping has "for: 5m" by now`},
		{"backup", "", ""},
		{"removed", "", ""},
		{"ssh", "removed", ""},
	} {
		loud := shifts.Loud{Host: "www", Test: c.test, Sender: c.sender, For: events.Millis(2 * time.Minute), Spared: 3}
		stored := shifts.Report{Checks: []shifts.Loud{loud}}
		got := monthly.WithAdvice(stored, s.Catalog("fra")).Checks[0]
		if got.Advice() != c.want || c.want == "" && got.Spared > 0 {
			t.Errorf("%s from %q: got %q, %+v", c.test, c.sender, got.Advice(), got)
		}
		if stored.Checks[0] != loud {
			t.Errorf("%s: the page's cached report has changed", c.test)
		}
	}
}
