package backtester

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// gapsOf returns the gaps of an edit, each with its file. The sender ignores the lab, and makes warnings of dev.
func gapsOf(edit func(*past)) (lines []string) {
	p := newPast(to(ann))
	p.files.Inbound[0].Rules = []events.AlertRule{rule("env=lab", events.AsIgnored), rule("env=dev", events.AsWarning)}
	p.fires("a/slow", "critical", 0, minute, "team=db")
	p.fires("b/slow", "critical", 0, minute)
	before := p.catalog()
	p.files.Inbound[0].Rules = slices.Clone(p.files.Inbound[0].Rules)
	edit(p)
	for _, g := range gaps(&p.History, &before, new(p.catalog())) {
		lines = append(lines, g.File+" "+g.Text)
	}
	return lines
}

func TestGaps(t *testing.T) {
	const condition, sender = "hosts.d/www/ssh another condition may have had other outages; the stored ones were used: www/ssh ", "inbound.d/prometheus "
	const ignored, warnings, labels = sender + "alerts that a rule has ignored", sender + "warnings may become", sender + "a rule names a label"
	rules := func(change func([]events.AlertRule) []events.AlertRule) func(*past) {
		return func(p *past) { p.files.Inbound[0].Rules = change(p.files.Inbound[0].Rules) }
	}
	insert := func(at int, r events.AlertRule) func(*past) {
		return rules(func(all []events.AlertRule) []events.AlertRule { return slices.Insert(all, at, r) })
	}
	for name, c := range map[string]struct {
		edit func(*past)
		want []string // how the lines begin
	}{
		"nothing":     {func(*past) {}, nil},
		"who hears":   {func(p *past) { p.def(www).Recipients, p.def(www).For = []string{bob}, events.Millis(minute) }, nil},
		"other order": {func(p *past) { p.def(www).Nodes = []string{"b", "a"} }, nil},
		"arguments":   {func(p *past) { p.def(www).Args = []string{"--password", "hunter2"} }, []string{condition + "(what it checks)"}},
		"plugin":      {func(p *past) { p.def(www).Plugin = "tcp" }, []string{condition + "(what it checks)"}},
		"times":       {func(p *past) { p.def(www).Interval, p.def(www).Timeout = 5, 5 }, []string{condition + "(interval, timeout)"}},
		"witnesses": {
			func(p *past) { p.def(www).Agree, p.def(www).Nodes, p.def(www).Sites = 3, nil, 3 }, []string{condition + "(agree, nodes, sites)"},
		},
		"many new checks": {func(p *past) {
			for i := range 1000 {
				p.addChecks(fmt.Sprintf("h%03d/ssh", i))
				p.files.Checks[len(p.files.Checks)-1].Group = "web"
			}
		}, []string{"groups.d/web/ssh the outages of a new check are unknown: h000/ssh, h001/ssh, h002/ssh and 997 more"}},
		"a new sender": {func(p *past) {
			added := events.Inbound{Name: "x", HostLabels: []string{"a"}, Rules: []events.AlertRule{rule("a=b", events.AsOutage)}}
			p.files.Inbound = append(p.files.Inbound, added)
		}, []string{"inbound.d/x the alerts of a new sender"}},
		"no longer ignored":    {rules(func(all []events.AlertRule) []events.AlertRule { return all[1:] }), []string{ignored}},
		"no longer a warning":  {rules(func(all []events.AlertRule) []events.AlertRule { return all[:1] }), []string{warnings}},
		"raised first":         {insert(0, rule("team=db", events.AsOutage)), []string{ignored, warnings}},
		"raised last":          {insert(2, rule("team=db", events.AsOutage)), []string{warnings}},
		"more is ignored":      {insert(0, rule("team=db", events.AsIgnored)), nil},
		"a label that is none": {insert(0, rule("runbook=*", "", bob)), []string{labels}},
		"a full list": {func(p *past) {
			insert(0, rule("team=db", "", bob))(p)
			p.fires("c/slow", "critical", 0, minute, slices.Repeat([]string{"a=b"}, events.MaxAlertLabels)...)
		}, []string{labels}},
		"host_labels": {func(p *past) { p.files.Inbound[0].HostLabels = []string{"node"} }, []string{sender + "with other host_labels"}},
		"expire":      {func(p *past) { p.files.Inbound[0].Forever = true }, []string{sender + "with another expire"}},
		"pruned":      {func(p *past) { p.Pruned = true }, []string{" some alerts of that time are no longer stored"}},
	} {
		got := gapsOf(c.edit)
		if !slices.EqualFunc(got, c.want, strings.HasPrefix) || strings.Contains(fmt.Sprint(got), "hunter2") {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
