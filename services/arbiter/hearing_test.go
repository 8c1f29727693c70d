package arbiter

import (
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/problem/problemtest"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/unheard"
)

// hearingLab has the logs of a real bus, and a clock of its own.
type hearingLab struct {
	*hearing
	t        *testing.T
	bus      *bus.Bus
	clock    time.Time
	outage   events.Outage
	problems *problemtest.List
}

func newHearingLab(t *testing.T) *hearingLab {
	l := &hearingLab{t: t, bus: faketime.Member(t).Bus(0), clock: time.Now()}
	l.outage = events.Outage{Outage: "0a1b", Event: events.Opened, Host: "www", Test: "ssh", Opened: l.clock, Format: events.Format}
	l.start()
	return l
}

// start replaces the hearing by one that knows only the configuration and the outage.
func (l *hearingLab) start() {
	l.problems = &problemtest.List{}
	l.hearing = newHearing(Options{Bus: l.bus, Log: zerolog.Nop(), Problems: l.problems})
	l.now = func() time.Time { return l.clock }
	l.configure(events.Catalog{Checks: map[events.Check]events.Definition{l.outage.Check: {}}, Recipients: []events.Recipient{{Address: "twilio/ann"}}})
	l.read(map[events.Check]bus.Committed{l.outage.Check: {Outage: l.outage, Seq: 1}})
}

// after lets time pass, and wants so many problems then.
func (l *hearingLab) after(d time.Duration, what string, problems int) {
	l.t.Helper()
	l.judge(l.t.Context(), true)
	l.clock = l.clock.Add(d)
	l.judge(l.t.Context(), true)
	if len(l.problems.All()) != problems {
		l.t.Fatalf("%s: the problems are %+v, want %d", what, l.problems, problems)
	}
}

func (l *hearingLab) must(err error) {
	l.t.Helper()
	if err != nil {
		l.t.Fatal(err)
	}
}

func (l *hearingLab) deliver(how events.Outcome) {
	l.must(l.bus.PutDelivery(l.t.Context(), events.Delivery{
		Notice: "n1", Outcome: how, Outage: l.outage.Outage, Event: events.Opened, Check: l.outage.Check, Recipient: "twilio/ann", Time: l.clock,
	}))
}

func (l *hearingLab) stream(name string) jetstream.Stream {
	s, err := l.bus.JetStream().Stream(l.t.Context(), name)
	l.must(err)
	return s
}

func TestHearingFollowsTheLogs(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		l := newHearingLab(t)
		l.after(unheard.Patience, "nothing was sent", 1)
		l.deliver(events.Sent)
		l.after(time.Minute, "the SMS is accepted", 0)
		l.deliver(events.Failed)
		l.after(time.Minute, "the carrier has refused it", 1)
		l.must(l.bus.PutSilence(t.Context(), events.Silence{ID: "s1", Pattern: "www", From: l.clock, Until: l.clock.Add(time.Hour), By: "ann"}))
		l.after(time.Minute, "it is silenced", 0)
		l.after(time.Hour, "the silence is over", 1)
		l.must(l.bus.PutRemark(t.Context(), events.Remark{
			ID: events.RemarkID(l.outage.Outage, events.Acknowledged, 1), Outage: l.outage.Outage, Check: l.outage.Check, Kind: events.Acknowledged, Step: 1, Time: l.clock,
		}))
		l.after(time.Minute, "it is acknowledged", 0)
	})
}

// A node that starts when the delivery has expired still knows that the outage is heard. The record goes with the outage.
func TestHeardOutlastsItsDelivery(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		l := newHearingLab(t)
		l.deliver(events.Sent)
		l.after(2*time.Hour, "it is heard", 0)
		l.must(l.stream(events.StreamDeliveries).Purge(t.Context()))
		l.start()
		l.after(time.Hour, "the delivery has expired", 0)
		if n := l.stream(events.StreamRecords).CachedInfo().State.Msgs; n != 1 {
			t.Errorf("%d records while the outage lasts", n)
		}
		l.outage.Event, l.outage.Time = events.Closed, l.clock
		l.committed(bus.Committed{Outage: l.outage, Seq: 2})
		l.after(time.Minute, "it is over", 0)
		if n := l.stream(events.StreamRecords).CachedInfo().State.Msgs; n != 0 {
			t.Errorf("%d records are left", n)
		}
	})
}

// A node that was cut off for hours may read an acknowledgement before it knows the outage.
func TestOutageBecomesKnownLate(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		l := newHearingLab(t)
		late := l.outage
		late.Outage = "2c3d"
		l.must(l.bus.PutRemark(t.Context(), events.Remark{
			ID: events.RemarkID(late.Outage, events.Acknowledged, 1), Outage: late.Outage, Check: late.Check, Kind: events.Acknowledged, Step: 1, Time: l.clock,
		}))
		l.clock = l.clock.Add(3 * time.Hour)
		l.after(unheard.Patience, "the earlier outage seems to last", 1)
		l.committed(bus.Committed{Outage: late, Seq: 3})
		l.after(time.Hour, "the later one is acknowledged", 0)
	})
}

func TestReadableLogsAreNoComplaint(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		l := newHearingLab(t)
		log := &testkit.Log{}
		l.log = zerolog.New(log)
		l.after(time.Minute, "it has just begun", 0)
		l.after(unheard.Patience, "nothing was sent", 1)
		if log.Count("can't read") > 0 {
			t.Errorf("the log has:\n%s", log)
		}
	})
}

// Each judgement sets the metric.
func TestRunningArbiterKeepsJudgingWhatIsUnheard(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		registry := prometheus.NewRegistry()
		a := startWith(t, Options{Bus: faketime.Member(t).Bus(0), Node: "n0", Metrics: registry}, func(a *Arbiter) { a.hearing.gauge.Set(1) })
		judged := func() bool { return gauge(t, registry, "dmonitor_outages_unheard") == 0 }
		testkit.Eventually(t, "it has judged", judged)
		a.hearing.gauge.Set(1)
		testkit.Eventually(t, "it has judged again", judged)
	})
}
