package bus_test

import (
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A far arbiter sends only an offer. A command that has no near arbiter still gets the answer.
func TestAFarArbiterAnswersOnlyIfNeeded(t *testing.T) {
	t.Parallel()
	member := bustest.New(t, 1).Bus(0)
	far, c := bus.FarAway(member, "tokyo"), check("www.example.com")
	states, err := far.AnswerStates(func(_ events.StatesRequest, send func(*events.States, bool) error) error {
		return send(&events.States{Node: "tokyo"}, false)
	})
	must(t, err)
	defer states.Stop()
	hours, err := far.AnswerHours(func(events.Check) ([]events.Summary, bool) {
		return []events.Summary{{Period: events.Hour, Check: c, From: time.Now().UTC().Truncate(time.Hour), By: "tokyo"}}, false
	})
	must(t, err)
	defer hours.Stop()

	for subject, data := range map[string]string{events.SubjectStates: `{}`, events.SubjectHours: `{"host":"www.example.com","test":"ssh"}`} {
		question := &nats.Msg{Subject: subject, Data: []byte(data), Header: nats.Header{"Dmonitor-Asked-At": {"n0"}}}
		reply, err := member.Conn().RequestMsgWithContext(within(t), question)
		must(t, err)
		if reply.Header.Get("Dmonitor-Offer") != "tokyo" {
			t.Errorf("%s is answered with %s, want an offer", subject, reply.Data)
		}
	}
	eventually(t, "the states of the far arbiter", func() bool {
		s, err := member.AskStates(within(t), events.StatesRequest{})
		return err == nil && s.Node == "tokyo"
	})
	eventually(t, "the hour of the far arbiter", func() (got bool) {
		must(t, member.HoursNow(within(t), []events.Check{c}, func(s events.Summary) { got = s.By == "tokyo" }))
		return got
	})
}
