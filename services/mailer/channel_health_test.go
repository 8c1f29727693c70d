package mailer

import (
	"context"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/rules/problem/problemtest"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// Recipients that lack the same program share a line.
func TestChannelProblemsAreGroupedByCause(t *testing.T) {
	t.Parallel()
	m, _ := idle(t, nil, "127.0.0.1:1")
	var recipients []events.Recipient
	for _, address := range []string{"pager/ann", "pager/bob", "horn/ann", "person/ann", "person/bob"} {
		recipients = append(recipients, events.Recipient{Address: address})
	}
	catalog := catalogOf(recipients...)
	m.catalog.Store(&catalog)
	all := m.channels.problems(time.Now())
	group := func(recipient string) problem.Group {
		p := all["notify "+recipient]
		if p.Subject != recipient {
			t.Errorf("%s: %+v", recipient, p)
		}
		return problem.GroupOf(p)
	}
	if group("pager/ann") != group("pager/bob") || group("pager/ann") == group("horn/ann") {
		t.Errorf("want one line for each program: %+v", all)
	}
	if group("person/ann") == group("person/bob") {
		t.Errorf("each person has her own file to correct: %+v", all)
	}
}

func TestWrongSettingsOutweighAFailureThatMayPass(t *testing.T) {
	t.Parallel()
	c := channelSender{states: map[string]*channelState{}}
	now := time.Now()
	for _, step := range []struct {
		fault      outbox.Fault
		text, want string
	}{
		{outbox.Temporary, "timeout", "timeout"},
		{outbox.Temporary, "busy", "busy"},
		{outbox.BadSettings, "wrong token", "wrong token"},
		{outbox.Temporary, "timeout", "wrong token"},
		{outbox.BadSettings, "wrong room", "wrong room"},
	} {
		c.failed("slack/ops", &outbox.Failure{Fault: step.fault, Text: step.text}, now)
		if got := c.lastFailure("slack/ops", now).why.Text; got != step.want {
			t.Errorf("after %q, the reason is %q, want %q", step.text, got, step.want)
		}
	}
}

func TestChannelThatCannotWorkIsReportedAtTheFirstLook(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		found := &problemtest.List{}
		m, log := idle(t, faketime.Member(t).Bus(0), "", func(o *Options) { o.Problems = found })
		m.catalog.Store(new(catalogOf(events.Recipient{Address: "slack/ops"})))
		once, stop := context.WithCancel(t.Context())
		stop()
		m.channels.watch(once)
		if _, reported := found.Get("notify slack/ops"); !reported || log.Count("slack/ops") == 0 {
			t.Errorf("it is reported: %t, and the log has:\n%s", reported, log)
		}
	})
}
