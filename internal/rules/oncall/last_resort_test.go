package oncall_test

import (
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestLastResort(t *testing.T) {
	www := events.Check{Host: "www", Test: "ssh"}
	operator := events.Recipient{Address: "ops@example.com", Hosts: []string{"gw"}, Operator: true}
	team := events.Recipient{Address: "web@example.com", Hosts: []string{"www"}}
	const toOperators = "the operators (ops@example.com), because it has no recipients"
	for name, c := range map[string]struct {
		def      *events.Definition // nil: it is an alert of the sender
		sender   events.Inbound
		files    []events.Recipient
		audience string
		edit     string // the file that the remedy names; empty: it is no orphan
	}{
		"a pattern matches":   {def: &events.Definition{}, files: []events.Recipient{operator, team}, audience: "web@example.com"},
		"the check names one": {def: &events.Definition{Recipients: []string{"a@example.com"}}, files: []events.Recipient{operator}, audience: "a@example.com"},
		"nobody is wanted": {
			def: &events.Definition{NoRecipients: true}, files: []events.Recipient{operator, team}, audience: "nobody, on purpose (recipients: none)",
		},
		"an orphan":           {def: &events.Definition{}, files: []events.Recipient{operator}, audience: toOperators, edit: "hosts.d/www/ssh"},
		"one of a group":      {def: &events.Definition{Group: "web"}, files: []events.Recipient{operator}, audience: toOperators, edit: "groups.d/web/ssh"},
		"one from the page":   {def: &events.Definition{From: events.StoreName}, files: []events.Recipient{operator}, audience: toOperators, edit: "web page"},
		"without an operator": {def: &events.Definition{}, audience: "nobody: it has no recipients, and there is no operator", edit: "hosts.d/www/ssh"},
		"an alert":            {files: []events.Recipient{operator}, audience: toOperators, edit: "inbound.d/prometheus"},
		"its sender names an operator": {
			sender: events.Inbound{Recipients: []string{operator.Address}}, files: []events.Recipient{operator}, audience: operator.Address,
		},
	} {
		catalog := events.Catalog{Recipients: c.files, Inbound: map[string]events.Inbound{"prometheus": c.sender}}
		if c.def == nil {
			catalog.Alerts = map[events.Check]events.Reported{www: {By: "prometheus"}}
		} else {
			c.def.Check = www
			catalog.Checks = map[events.Check]events.Definition{www: *c.def}
		}
		if got := oncall.Audience(catalog, www); got != c.audience {
			t.Errorf("%s: it notifies %q, want %q", name, got, c.audience)
		}
		because := oncall.BecauseOrphan(catalog, www, "")
		if (because == "") != (c.edit == "") || !strings.Contains(because, c.edit) {
			t.Errorf("%s: the notification says %q, want the place %q", name, because, c.edit)
		}
		if c.def != nil && c.edit != "" && !strings.Contains(because, confdir.FileOf(*c.def)) {
			t.Errorf("%s: %q doesn't name the file that defines the check", name, because)
		}
	}
}

// An orphan goes to the operators only if its outage began after the last node's upgrade.
func TestTheNetBeginsWithItsFormat(t *testing.T) {
	www := events.Check{Host: "www", Test: "ssh"}
	c := events.Catalog{
		Checks:     map[events.Check]events.Definition{www: {}},
		Recipients: []events.Recipient{{Address: "ops@example.com", Hosts: []string{"gw"}, Operator: true}},
	}
	for format, want := range map[int]int{oncall.NetFormat - 1: 0, oncall.NetFormat: 1} {
		if got := oncall.RecipientsIf(oncall.InNet(&events.Outage{Format: format}), c, www); len(got) != want {
			t.Errorf("format %d: got %v, want %d", format, oncall.AsConfigured(got), want)
		}
	}
	if got := oncall.BecauseOrphan(c, www, "You are on call."); !strings.HasSuffix(got, "a file in alert.d. You are on call.") {
		t.Errorf("the usual reason doesn't follow: %q", got)
	}
	if got := oncall.BecauseOrphan(c, www, ""); !strings.HasSuffix(got, "a file in alert.d.") {
		t.Errorf("without a usual reason: %q", got)
	}
}

func TestAnAlertThatNamesItsRecipientsIsNoOrphan(t *testing.T) {
	www := events.Check{Host: "www", Test: "ssh"}
	alert := events.Reported{Manual: true, Recipients: []string{"ann@example.com"}}
	if oncall.Orphan(events.Catalog{Alerts: map[events.Check]events.Reported{www: alert}}, www) {
		t.Error("it is an orphan")
	}
}

func TestNotifiesAnybody(t *testing.T) {
	off, ann := []string{"off"}, []string{"ann@example.com"}
	for name, c := range map[string]struct {
		file          events.Recipient
		sender, check []string
		want          bool
	}{
		"a file that is only a step": {file: events.Recipient{Hosts: off}},
		"a file with hosts":          {file: events.Recipient{Hosts: []string{"www"}}, want: true},
		"an operator":                {file: events.Recipient{Hosts: off, Operator: true}, want: true},
		"a sender names somebody":    {file: events.Recipient{Hosts: off}, sender: ann, want: true},
		"a check names somebody":     {file: events.Recipient{Hosts: off}, check: ann, want: true},
	} {
		catalog := events.Catalog{
			Recipients: []events.Recipient{c.file},
			Inbound:    map[string]events.Inbound{"prometheus": {Recipients: c.sender}},
			Checks:     map[events.Check]events.Definition{{Host: "www", Test: "ssh"}: {Recipients: c.check}},
		}
		if oncall.NotifiesAnybody(catalog) != c.want {
			t.Errorf("%s: want %t", name, c.want)
		}
	}
}

func TestIsMachine(t *testing.T) {
	for address, want := range map[string]bool{"webhook/log": true, "mqtt/bus": true, "slack/ops": false, "ann@example.com": false} {
		if oncall.IsMachine(address) != want {
			t.Errorf("%s: want %t", address, want)
		}
	}
}

// The operators get neither a check for which nobody is wanted, nor one that is gone.
func TestWhatTheOperatorsDoNotGet(t *testing.T) {
	www, gone := events.Check{Host: "www", Test: "ssh"}, events.Check{Host: "gone", Test: "ssh"}
	c := events.Catalog{
		Checks:     map[events.Check]events.Definition{www: {NoRecipients: true}},
		Recipients: []events.Recipient{{Address: "ops@example.com", Hosts: []string{"gw"}, Operator: true}},
	}
	for _, check := range []events.Check{www, gone} {
		if got := oncall.Recipients(c, check); len(got) > 0 {
			t.Errorf("%s goes to %v", check, oncall.AsConfigured(got))
		}
	}
}
