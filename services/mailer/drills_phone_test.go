package mailer

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/drill"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone/twiliotest"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A drill's SMS may have reached her phone. Then a real call goes to her mailbox, and she replies OK.
func TestOKAfterADrillAndAMailboxAsks(t *testing.T) {
	for name, since := range map[string]func(drill.Record) drill.Record{
		"the drill runs": func(r drill.Record) drill.Record { return r },
		"its SMS seemed to fail": func(r drill.Record) drill.Record {
			r.Drill.Steps[0].State = drill.Failed
			return r
		},
		"the next drill has begun": func(r drill.Record) drill.Record {
			r, _ = r.AcknowledgeAs("root", time.Now())
			r.Drill.Began = r.Drill.Began.Add(-drill.Pause)
			later := drill.Drill{Person: "ann", Steps: []drill.Step{{To: "twilio/ann", After: events.Millis(20 * time.Minute), State: drill.Waiting}}}
			r, _, _ = r.Start(later, drill.NewID([3]byte{4}), "root", time.Now())
			return r
		},
	} {
		t.Run(name, func(t *testing.T) {
			faketime.Test(t, func(t *testing.T) {
				n := newNight(t, "call/ann")
				annsSteps(t, n.bus, "twilio/ann")
				n.start("fra")
				startDrill(t, n.bus, 0)
				awaitDrill(t, n.bus, "the SMS is sent", allSent)
				changeDrill(t, n.bus, since)
				o, _ := n.down("www.example.com", 0)
				n.answeredCalls(1)
				n.Receive(twiliotest.To, "OK", time.Now().Add(time.Second))
				if text := n.sentTexts(2)[1]; !strings.HasPrefix(text, "Nothing is acknowledged, because you have had a drill and a real outage.") {
					t.Errorf("we have sent %q", text)
				}
				n.open("the OK may be about the drill", o)
			})
		})
	}
}

func TestOKCountsForTheStepThatTakesReplies(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		n := newNight(t, "person/ann")
		n.settingsOf = map[string][]string{"call/ann": {"answers", "no"}}
		annsSteps(t, n.bus, "call/ann", "twilio/ann")
		n.start("fra")
		startDrill(t, n.bus, 0)
		awaitDrill(t, n.bus, "both are sent", allSent)
		n.Receive(twiliotest.To, "OK", time.Now())
		if a := awaitDrill(t, n.bus, "it ends", isDone).Answered; a.Step != "twilio/ann" {
			t.Errorf("got %+v", a)
		}
	})
}

func TestADrillDoesNotDialDuringAnOutage(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		n := newNight(t, "twilio/ann", "answers", "sms")
		annsSteps(t, n.bus, "call/ann") // It has the same number.
		n.start("fra")
		o, _ := n.down("www.example.com", 0)
		n.recorded(o, events.Opened)
		startDrill(t, n.bus, 0)
		r := awaitDrill(t, n.bus, "the step is due", func(r drill.Record) bool { return r.Drill.Steps[0].Detail != "" })
		if got := r.Drill.Steps[0].Result(); !strings.HasPrefix(got, "waiting, because this phone has an outage") {
			t.Fatalf("got %q", got)
		}
		time.Sleep(aWhile)
		n.wantCalls(0)
		n.Receive(twiliotest.To, "OK", time.Now())
		n.acknowledged(o, "twilio/ann")
		n.wantCalls(1)
	})
}

// The wait must not use up the time for the drill's own call, so the mailer gives the step back.
func TestADrillWaitsForTheLineWithoutAClaim(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		n := newNight(t, "person/ann")
		annsSteps(t, n.bus, "call/ann")
		n.With(func(s *twiliotest.State) { s.Outcome = "in-progress" })
		n.start("fra")
		o, end := n.down("www.example.com", 0)
		n.endedCalls(1, "in-progress")
		end()
		n.recorded(o, events.Closed)
		startDrill(t, n.bus, 0)
		awaitDrill(t, n.bus, "the step is given back", func(r drill.Record) bool {
			return r.Drill.Steps[0].Result() == "waiting, because another call to this phone is under way"
		})
		n.With(func(s *twiliotest.State) { s.Outcome = "completed" })
		awaitDrill(t, n.bus, "the phone is answered", allSent)
		n.wantCalls(2)
	})
}

// The drill's call would never end by itself.
func TestAnOutageTakesTheLineFromADrill(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		n := newNight(t, "person/ann")
		n.drillsCallIs("ringing")
		n.down("www.example.com", 0)
		n.wantDrillHungUp()
		r := awaitDrill(t, n.bus, "the step is given back", func(r drill.Record) bool { return r.Drill.Steps[0].State != drill.Sending })
		if got := r.Drill.Steps[0].Result(); got != "waiting, because an outage took the line" || !r.Drill.Awaits("call/ann") {
			t.Errorf("got %q in %+v", got, r.Drill)
		}
	})
}

// Her mailbox has answered the drill, so no node watches that call any more.
func TestAnOutageHangsUpOnADrillsMailbox(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		n := newNight(t, "person/ann")
		n.drillsCallIs("in-progress")
		awaitDrill(t, n.bus, "the phone is answered", allSent)
		n.down("www.example.com", 0)
		n.wantDrillHungUp()
	})
}

// The outage's call would find the line busy, and count as missed.
func TestAnOutageWaitsForADrillThatCannotBeHungUp(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		n := newNight(t, "person/ann")
		n.With(func(s *twiliotest.State) { s.KeepsCalls = true })
		n.drillsCallIs("in-progress")
		awaitDrill(t, n.bus, "the phone is answered", allSent)
		n.down("www.example.com", 0)
		testkit.Eventually(t, "the mailer tries again", func() bool { return n.Now().Kept > 1 })
		n.wantCalls(1)
		n.With(func(s *twiliotest.State) { s.Outcome = "completed" })
		n.wantCalls(2)
	})
}

// drillsCallIs starts a mailer and a drill, and waits until its call has a status.
func (n *night) drillsCallIs(status phone.Status) {
	n.t.Helper()
	annsSteps(n.t, n.bus, "call/ann")
	n.With(func(s *twiliotest.State) { s.Outcome = string(status) })
	n.start("fra")
	startDrill(n.t, n.bus, 0)
	n.endedCalls(1, status)
}

func (n *night) wantDrillHungUp() {
	n.t.Helper()
	if calls := n.wantCalls(2); !calls[0].HungUp || !strings.Contains(calls[1].TwiML, "is down") {
		n.t.Errorf("got %+v", calls)
	}
}

func TestADrillHasHerTimeZone(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		n := newNight(t, "person/ann")
		ann := events.Person{Name: "ann", Role: events.Operator, Zone: "Asia/Tokyo", Steps: []events.PersonStep{{To: "webhook/ann"}}, Edited: time.Now()}
		c := events.Contribution{Node: "osaka-2", Time: time.Now(), Logins: events.Logins{People: []events.Person{ann}}}
		c.Recipients = []events.Recipient{{Address: "webhook/ann", Hosts: []string{"off"}, Edited: time.Now()}}
		if err := n.bus.PutContribution(t.Context(), c); err != nil {
			t.Fatal(err)
		}
		n.start("fra")
		startDrill(t, n.bus, 0)
		d := awaitDrill(t, n.bus, "it is sent", allSent).Drill
		text := n.fallback.all()[0].Text
		for _, at := range []time.Time{d.Began, d.Deadline()} {
			if want := at.UTC().Add(9*time.Hour).Format("Mon 2 Jan 15:04") + " (Asia/Tokyo)"; !strings.Contains(text, want) {
				t.Errorf("%q lacks %q", text, want)
			}
		}
	})
}

func TestADrillRingsAsOftenAsAnOutage(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		n := newNight(t, "person/ann", "tries", "2")
		annsSteps(t, n.bus, "call/ann")
		n.With(func(s *twiliotest.State) { s.Outcome = "no-answer" })
		n.start("fra")
		startDrill(t, n.bus, 0)
		testkit.Eventually(t, "both calls are missed", func() bool {
			log, _, _ := store.Calls(n.bus, "call/ann").Get(t.Context())
			return len(log.Calls) == 2 && log.Calls[1].Status == "no-answer"
		})
		n.read()
		time.Sleep(aWhile)
		n.wantCalls(2)
	})
}
