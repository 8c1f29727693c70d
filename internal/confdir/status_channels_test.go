package confdir

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// sourceWith returns a source with recipients, from the texts of their files.
func sourceWith(t *testing.T, node string, edited time.Time, files map[string]string) events.Contribution {
	t.Helper()
	c := events.Contribution{Node: node, Time: edited}
	for address, text := range files {
		r, problems := parseRecipient(address, []byte(text), address, "UTC", edited)
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		c.Recipients = append(c.Recipients, r)
	}
	return c
}

func pageFor(recipients ...string) events.Contribution {
	return events.Contribution{Node: "git", Pages: []events.StatusPage{{Name: "shop", Recipients: recipients}}}
}

// The channel of a status page gets no outages and is no operator, unless its file says so, or it is the only operator.
func TestPageChannels(t *testing.T) {
	t.Parallel()
	const ops, chat, list = "ops@example.com", "slack/customers", "list@example.com"
	for name, test := range map[string]struct {
		files               map[string]string
		notified, operators []string
		flaw                string
	}{
		"its file says nothing": {map[string]string{ops: "", chat: "after: 5m"}, []string{ops}, []string{ops}, ""},
		"it says operator":      {map[string]string{ops: "", chat: "operator: true"}, []string{ops, chat}, []string{ops, chat}, ""},
		"it says hosts":         {map[string]string{ops: "", chat: "hosts: db"}, []string{ops, chat}, []string{ops}, ""},
		"it says tests":         {map[string]string{ops: "", chat: "tests: ssh"}, []string{ops, chat}, []string{ops}, ""},
		"it is the team's own":  {map[string]string{ops: "hosts: www", chat: ""}, []string{chat}, []string{chat}, "counts as the team's own"},
		"no page names it":      {map[string]string{ops: "", "slack/ops": ""}, []string{ops, "slack/ops"}, []string{ops, "slack/ops"}, ""},
		"a mail address's file": {map[string]string{ops: "", list: ""}, []string{list, ops}, []string{list, ops}, "also gets all outages"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			page := pageFor(list)
			if _, has := test.files[chat]; has {
				page = pageFor(list, "slack/Customers")
			}
			c := events.Merge([]events.Contribution{sourceWith(t, "fra", time.Unix(1e9, 0), test.files), page})
			if got := c.RecipientsOf(events.Check{Host: "db", Test: "ssh"}); !slices.Equal(got, test.notified) || !slices.Equal(c.Operators(), test.operators) {
				t.Errorf("notified %v, operators %v", got, c.Operators())
			}
			flaws := Flaws(c, nil, 0)
			if test.flaw == "" && len(flaws) > 0 || test.flaw != "" && (len(flaws) != 1 || !strings.Contains(flaws[0].Message, test.flaw)) {
				t.Errorf("flaws: %v", flaws)
			}
		})
	}
}

// One channel takes the other's place on a page, and there is no third. Nothing tells which is the team's, and that must not lose its outages.
func TestPageChannelsChangePlaces(t *testing.T) {
	t.Parallel()
	own := sourceWith(t, "fra", time.Unix(1e9, 0), map[string]string{"slack/ops": "", "slack/customers": ""})
	own.PageChannels = []string{"slack/ops"}
	c := events.Merge([]events.Contribution{own, pageFor("slack/customers")})
	if got := c.RecipientsOf(events.Check{Host: "db", Test: "ssh"}); !slices.Equal(got, []string{"slack/customers", "slack/ops"}) {
		t.Errorf("notified %v", got)
	}
	if flaws := Flaws(c, nil, 0); len(flaws) != 2 {
		t.Errorf("flaws: %v", flaws)
	}
}

// A node before format 10 has the same files, and its copy is the newer one. That is no conflict, and changes nothing.
func TestPageChannelsBesideAnOlderNode(t *testing.T) {
	t.Parallel()
	for text, isOperator := range map[string]bool{"": false, "operator: true": true} {
		files := map[string]string{"ops@example.com": "", "slack/customers": text}
		own, older := sourceWith(t, "fra", time.Unix(1e9, 0), files), sourceWith(t, "nyc", time.Unix(2e9, 0), files)
		for i := range older.Recipients {
			older.Recipients[i].OperatorBy = ""
		}
		c := events.Merge([]events.Contribution{own, older, pageFor("slack/customers")})
		if c.Recipient("slack/customers").Operator != isOperator || len(c.FileConflicts) > 0 {
			t.Errorf("%q: operators %v, conflicts %v", text, c.Operators(), c.FileConflicts)
		}
		c = events.Merge([]events.Contribution{older, pageFor("slack/customers")})
		if flaws := Flaws(c, nil, 0); !c.Recipient("slack/customers").Operator || len(flaws) != 1 {
			t.Errorf("%q, only on the older node: operators %v, flaws %v", text, c.Operators(), flaws)
		}
	}
}
