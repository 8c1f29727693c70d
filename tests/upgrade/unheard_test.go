//go:build upgrade

package upgrade

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone/twiliotest"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// While a node of format 5 is left, nobody can begin to use "recipients: none", heartbeat_url, public_url or tries. An outage without
// recipients that begins meanwhile notifies nobody, also not after the upgrade. Then the files come into force by themselves, and the next
// such outage goes to the operator.
func TestSafetyNetWaitsForTheLastNode(t *testing.T) {
	t.Parallel()
	const (
		named    = "named.example"      // the only host with recipients
		before   = "all-before.example" // goes down while the old node runs
		during   = "during.example"     // goes down while the old node is stopped, so one of today's opens the outage
		after    = "after.example"
		unwanted = "unwanted.example"
	)
	day, operator := recipients[0], recipients[1]
	c := quick(t, format5)
	c.keyed = true
	s := c.start(t, named, before, during, after)
	s.replace(0, "")
	s.replace(1, "")
	files := s.nodes[0]

	write(t, files, "alert.d/"+day, "operator: false\nhosts: ["+named+"]\n", 0o644)
	write(t, files, "alert.d/"+operator, "operator: true\nhosts: ["+named+"]\n", 0o644)
	rig.Until(t, before+" has no recipients", func() bool {
		_, code := s.nodes[2].Run("whom", before+"/tcp")
		return code == 1
	})

	var heartbeats atomic.Int32
	outside := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { heartbeats.Add(1) }))
	t.Cleanup(outside.Close)
	twilio := twiliotest.New(t)
	phone := fmt.Sprintf("{account: %s, token: %s, from: %q, to: %q, tries: 2}", twiliotest.Account, twiliotest.Token, twiliotest.From, twiliotest.To)
	write(t, files, "hosts.d/"+unwanted+"/tcp", s.addHost(unwanted, c.interval, 2)+"recipients: none\n", 0o644)
	write(t, files, "secrets.d/heartbeat", outside.URL+"\n", 0o600)
	write(t, files, "cluster.yaml", "heartbeat_url: \"{{secret.heartbeat}}\"\npublic_url: https://jobs.example.com\n", 0o644)
	write(t, files, "alert.d/call/kim", "hosts: off\noperator: false\nurl: "+twilio.URL+"\nsettings: "+phone+"\n", 0o600)
	const waits = " needs a newer dmonitor on node-3"
	says(t, files, "status", "recipients: none"+waits, "heartbeat_url"+waits, "public_url"+waits, "tries"+waits)

	s.downUnnoticed(before)
	s.down(named, 1)
	says(t, files, "alert shop.example Broken --to call/kim", `no recipient "call/kim"`)
	if n := heartbeats.Load(); n > 0 {
		t.Errorf("%d heartbeats beside a node of format 5", n)
	}

	s.nodes[2].Stop()
	s.downUnnoticed(during)
	s.replace(2, "") // It waits until all nodes run the check with "recipients: none".
	rig.Until(t, "the nodes send heartbeats", func() bool { return int(heartbeats.Load()) >= len(s.nodes) })
	s.up(named, 1)
	s.downUnnoticed(unwanted)
	s.hosts[after].Down()
	rig.Until(t, "the operator is notified of "+after, func() bool { return s.mentions(after, operator) > 0 })

	must(t, s.hosts[before].Up())
	s.awaitEvent(before, events.Closed)
	prints(t, files, "alert shop.example Broken --to call/kim")
	rig.Until(t, "the phone rings", func() bool { return len(twilio.Now().Calls) > 0 })
	prints(t, files, "resolve shop.example")
	s.down(named, 2)
	s.finished(0)
	s.wantMails(before, nil)
	s.wantMails(during, nil)
	s.wantMails(unwanted, nil)
	if toOperator, toOther := s.mentions(after, operator), s.mentions(after, day); toOperator != 1 || toOther != 0 {
		t.Errorf("of %s, the operator got %d mails and %s got %d, want 1 and 0", after, toOperator, day, toOther)
	}
}

// downUnnoticed takes a host down, and waits only until its outage is in the log.
func (s *stage) downUnnoticed(name string) {
	s.t.Helper()
	s.hosts[name].Down()
	s.awaitEvent(name, events.Opened)
}

func (s *stage) awaitEvent(name string, event events.Event) {
	s.t.Helper()
	rig.Until(s.t, fmt.Sprintf("the log says that the outage of %s was %s", name, event), func() bool {
		return slices.ContainsFunc(s.history(0), func(o events.Outage) bool { return o.Host == name && o.Event == event })
	})
}
