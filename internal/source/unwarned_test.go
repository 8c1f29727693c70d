package source

import (
	"fmt"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/dmonitor/dmonitor/internal/confdir"
)

// A sender's warnings must reach somebody, unless one of their own recipients has refused them.
func TestUnwarnedSenders(t *testing.T) {
	t.Parallel()
	const (
		ops, web, ann = "alert.d/ops@example.com", "alert.d/rota/web", "alert.d/ann@example.com"
		off, daily    = "warnings: off", "hosts: off\nwarnings: daily"
		rule          = "rules:\n  - labels: {team: web}\n    recipients: rota/web\n"
	)
	for name, tc := range map[string]struct {
		files []string
		want  string
	}{
		"the operator takes them":     {[]string{ops, "", "inbound.d/am", rule}, ""},
		"the operator refuses":        {[]string{ops, off, "inbound.d/am", rule}, "inbound.d/am:2: nobody is notified of its warnings for rota/web"},
		"the team takes them":         {[]string{ops, off, web, daily, "inbound.d/am", rule}, ""},
		"a member takes them":         {[]string{ops, off, ann, daily, "inbound.d/am", rule}, ""},
		"the team refuses":            {[]string{ops, off, web, "hosts: off\n" + off, "inbound.d/am", rule}, ""},
		"the rule makes outages":      {[]string{ops, off, "inbound.d/am", rule + "    as: outage\n"}, ""},
		"nobody is wanted":            {[]string{web, "hosts: off", "inbound.d/am", "recipients: none"}, ""},
		"there is no operator":        {[]string{"inbound.d/am", "recipients: a@example.com"}, "inbound.d/am: nobody is notified of its warnings"},
		"only another team takes any": {[]string{web, daily, "inbound.d/am", "recipients: a@example.com"}, "into alert.d/a@example.com"},
		"alert.d decides":             {[]string{ann, `hosts: "*"`, "inbound.d/am", ""}, "into alert.d/ann@example.com"},
	} {
		dir := fstest.MapFS{"oncall.d/web": {Data: []byte("weekly from 2026-01-05 09:00 UTC  ann@example.com")}}
		for i := 0; i < len(tc.files); i += 2 {
			dir[tc.files[i]] = &fstest.MapFile{Data: []byte(tc.files[i+1])}
		}
		s, problems := confdir.Read(dir, confdir.Defaults{})
		got := UnwarnedSenders(s.Catalog("fra"))
		if len(problems) > 0 || len(got) != min(len(tc.want), 1) || !strings.Contains(fmt.Sprint(got), tc.want) {
			t.Errorf("%s: %v %v", name, problems, got)
		}
	}
}

func TestUnwarnedChecks(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct{ ops, web, want string }{
		"the operator takes them": {"", "", ""},
		"the operator refuses":    {"warnings: off", "", ""},
		"the team takes them":     {"hosts: off", "warnings: daily", ""},
		"the team refuses":        {"hosts: off", "warnings: off", ""},
		"there is no operator":    {"hosts: off", "", "hosts.d/shop/https: its warnings reach nobody"},
	} {
		s, problems := confdir.Read(fstest.MapFS{
			"hosts.d/shop/https":      {},
			"hosts.d/shop/ssh":        {},
			"alert.d/ops@example.com": {Data: []byte(tc.ops)},
			"alert.d/web@example.com": {Data: []byte("hosts: shop\n" + tc.web)},
		}, confdir.Defaults{})
		got := UnwarnedChecks(s.Catalog("fra"))
		if len(problems) > 0 || len(got) != min(len(tc.want), 1) || !strings.Contains(fmt.Sprint(got), tc.want) {
			t.Errorf("%s: %v %v", name, problems, got)
		}
	}
}
