package mailer

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/delivery"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone/twiliotest"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// wantRecorded fails unless the delivery of an outage's beginning has this outcome, and these words.
func (n *night) wantRecorded(o events.Outage, how events.Outcome, words string) {
	n.t.Helper()
	if d := n.recorded(o, events.Opened); d.Outcome != how || !strings.Contains(d.Answer, words) {
		n.t.Errorf("recorded %s: %s; want %s: %s", d.Outcome, d.Answer, how, words)
	}
}

// wantTook fails unless about so much time has passed. The mailer and the test both poll, so it may differ by a few seconds.
func wantTook(t *testing.T, since time.Time, want time.Duration) {
	t.Helper()
	if took := time.Since(since); (took - want).Abs() > 5*time.Second {
		t.Errorf("it took %v, want %v", took, want)
	}
}

func (n *night) acknowledge(o events.Outage) {
	n.t.Helper()
	answered(n.t, func() (bool, error) {
		_, err := n.bus.Answer(n.t.Context(), bus.Answer{Outage: o.Outage, By: "bob", Time: time.Now()})
		return true, err
	})
}

// TestMailbox: a call that is answered and not acknowledged is missed. A late OK still acknowledges.
func TestMailbox(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		n := newNight(t, "call/ann")
		n.start("mailer-1")
		o, _ := n.down("www.example.com", 0)
		n.answeredCalls(1)
		ended := time.Now()
		n.wantRecorded(o, events.Failed, "was answered, perhaps by a mailbox, but nobody acknowledged it")
		wantTook(t, ended, defaultTiming.phone.Reply)
		n.fallback.wait(t, 1)
		n.Receive(twiliotest.To, "OK", time.Now())
		n.acknowledged(o, "call/ann")
		n.wantCalls(1)
	})
}

// TestAnswerCountsWhereNobodyCanAcknowledge: the call counts as soon as it is answered. Only a mailer that has lost the majority
// waits for a reply first.
func TestAnswerCountsWhereNobodyCanAcknowledge(t *testing.T) {
	for name, change := range map[string]func(*night, *outbox.Send){
		"answers: no":          func(n *night, _ *outbox.Send) { n.settings = []string{"answers", "no"} },
		"no cluster key":       func(n *night, _ *outbox.Send) { n.ring = nil },
		"by turn":              func(_ *night, s *outbox.Send) { s.Turn = true },
		"the majority is lost": func(n *night, _ *outbox.Send) { n.cluster.Stop(0) },
		"a problem of dmonitor itself": func(_ *night, s *outbox.Send) {
			problem := &events.Trouble{Trouble: "t", Event: events.Began, Kind: events.TroubleMajority}
			s.Items[0].Outage, s.Items[0].Trouble = events.Outage{}, problem
		},
	} {
		t.Run(name, func(t *testing.T) {
			faketime.Test(t, func(t *testing.T) {
				n := newNight(t, "call/ann")
				m, _ := idle(t, n.bus, "127.0.0.1:1", n.options)
				message := &outbox.Send{Items: []letter.Item{{Notice: freshNotice("call/ann")}}}
				change(n, message)
				began := time.Now()
				answer, f := m.channels.send(t.Context(), message, m.letterOptions(), hold{still: func() bool { return time.Since(began) < patience }})
				if f != nil || !strings.Contains(answer.Text, "was answered") {
					t.Errorf("got %q, %+v", answer.Text, f)
				}
				if took := time.Since(began); name != "the majority is lost" && took >= defaultTiming.phone.Reply {
					t.Errorf("it has waited for %v", took)
				}
			})
		})
	}
}

// TestCallThatNeverRings: it is missed, and cancelled as soon as Twilio takes the request.
func TestCallThatNeverRings(t *testing.T) {
	for name, unavailable := range map[string]bool{"it stays queued": false, "Twilio doesn't say": true} {
		t.Run(name, func(t *testing.T) {
			faketime.Test(t, func(t *testing.T) {
				n := newNight(t, "call/ann", "answers", "no")
				n.With(func(s *twiliotest.State) { s.Outcome, s.Unavailable = "queued", unavailable })
				n.start("mailer-1")
				o, _ := n.down("www.example.com", 0)
				n.wantCalls(1)
				dialed := time.Now()
				n.wantRecorded(o, events.Failed, "it never rang")
				wantTook(t, dialed, defaultTiming.phone.Queued)
				n.fallback.wait(t, 1)
				n.With(func(s *twiliotest.State) { s.Unavailable = false })
				testkit.Eventually(t, "it is cancelled", func() bool { return n.wantCalls(1)[0].Status == "canceled" })
			})
		})
	}
}

// TestTries: two mailers and a storm share each try. The fallback waits for the last one.
func TestTries(t *testing.T) {
	for _, status := range []string{"no-answer", "completed"} {
		t.Run(status, func(t *testing.T) {
			faketime.Test(t, func(t *testing.T) {
				n := newNight(t, "call/ann", "tries", "3")
				n.With(func(s *twiliotest.State) { s.Outcome = "ringing" })
				n.start("mailer-1")
				n.start("mailer-2")
				first, _ := n.down("www.example.com", 0)
				second, _ := n.down("db.example.com", 0)
				n.wantCalls(1)
				n.With(func(s *twiliotest.State) { s.Outcome = status })
				waits := defaultTiming.phone
				testrun.Await(t, 3*waits.Reply+2*waits.Again, "the fallback is notified", func() bool { return len(n.fallback.all()) > 0 })
				if calls := len(n.Now().Calls); calls < 3 {
					t.Errorf("the fallback is notified after %d calls", calls)
				}
				n.wantRecorded(first, events.Failed, "try 3 of 3: ")
				n.wantRecorded(second, events.Failed, "try 3 of 3: ")
				n.wantCalls(3)
			})
		})
	}
}

// TestNoFurtherTry: the next try would come in half a minute, but the notification ends as soon as there is no reason to wake her.
func TestNoFurtherTry(t *testing.T) {
	for name, happen := range map[string]func(n *night, o events.Outage, end func()){
		"an acknowledgement": func(n *night, o events.Outage, _ func()) { n.acknowledge(o) },
		"the end":            func(_ *night, _ events.Outage, end func()) { end() },
		"a silence": func(n *night, o events.Outage, _ func()) {
			s := events.Silence{ID: "0123456789abcdef", Pattern: o.Host, By: "bob", From: time.Now(), Until: time.Now().Add(time.Hour)}
			if err := n.bus.PutSilence(n.t.Context(), s); err != nil {
				n.t.Fatal(err)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			faketime.Test(t, func(t *testing.T) {
				n := newNight(t, "call/ann", "tries", "2")
				n.With(func(s *twiliotest.State) { s.Outcome = "no-answer" })
				n.start("mailer-1")
				o, end := n.down("www.example.com", 0)
				n.wantCalls(1)
				dialed := time.Now()
				happen(n, o, end)
				n.wantRecorded(o, events.Failed, "nobody answered")
				if took := time.Since(dialed); took >= defaultTiming.phone.Again/2 {
					t.Errorf("it has ended after %v", took)
				}
				time.Sleep(2 * defaultTiming.phone.Again)
				n.wantCalls(1)
			})
		})
	}
}

// TestWaitingCallsHoldUpNoOther: more calls wait for their replies than a recipient may have messages under way.
func TestWaitingCallsHoldUpNoOther(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		n := newNight(t, "call/ann", "per_hour", "60")
		times := defaultTiming
		times.phone.Reply = time.Hour // Otherwise the first call would stop waiting before the last one begins.
		n.startIn(times, "mailer-1")
		for i := range 9 {
			began := time.Now()
			n.down(fmt.Sprintf("h%d.example.com", i), 2*(9-i))
			n.answeredCalls(i + 1)
			if took := time.Since(began); took > 2*defaultTiming.gather {
				t.Errorf("call %d took %v", i+1, took)
			}
		}
	})
}

// TestRepeatedRound: it rings although the phone has rung a moment ago, but only within half of the limit.
func TestRepeatedRound(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		n := newNight(t, "call/ann", "per_hour", "4")
		n.With(func(s *twiliotest.State) { s.Outcome = "no-answer" })
		m, _ := idle(t, n.bus, "127.0.0.1:1", n.options)
		item := letter.Item{Notice: freshNotice("call/ann")}
		for round, want := range []string{"nobody answered", "nobody answered", phone.NoRepetition} {
			item.Again, item.Due = round, time.Now()
			_, f := m.channels.send(t.Context(), &outbox.Send{Items: []letter.Item{item}}, m.letterOptions(), hold{still: func() bool { return true }})
			if f == nil || f.Fault != outbox.BadAddress || !strings.HasPrefix(f.Text, want) || f.InVain != phone.InVainByWords(f.Text) {
				t.Errorf("round %d: got %+v", round, f)
			}
		}
		n.wantCalls(2)
	})
}

// TestRoundsRingAMailboxAgain: she is the only person, so the fallback begins again twice.
func TestRoundsRingAMailboxAgain(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		n := newNight(t, "person/ann")
		edited := time.Now().Add(-time.Hour)
		ann := events.Person{Name: "ann", Role: events.Operator, Edited: edited, Steps: []events.PersonStep{{To: "call/ann"}}}
		if err := n.bus.PutContribution(t.Context(), events.Contribution{
			Node: "tokyo-1", Time: time.Now(), Logins: events.Logins{People: []events.Person{ann}},
			Recipients: []events.Recipient{{Address: "call/ann", Hosts: []string{"off"}, Edited: edited}},
		}); err != nil {
			t.Fatal(err)
		}
		n.start("mailer-1")
		n.down("www.example.com", 0)
		n.answeredCalls(1)
		for calls := 2; calls <= 3; calls++ {
			time.Sleep(defaultTiming.Round)
			n.wantCalls(calls - 1) // The pause has begun only when the time for her reply was over.
			n.answeredCalls(calls)
		}
	})
}

// TestRefusedNumber: the notification is given up at once, and the recipient is reported until a test has reached it.
func TestRefusedNumber(t *testing.T) {
	for recipient, code := range map[string]int{"twilio/ann": 21610, "twilio/bea": 21614, "call/ann": 21215} {
		t.Run(recipient, func(t *testing.T) {
			faketime.Test(t, func(t *testing.T) {
				n := newNight(t, recipient)
				n.With(func(s *twiliotest.State) { s.Refusal = code })
				m, _ := n.start("mailer-1")
				o, _ := n.down("www.example.com", 0)
				n.wantRecorded(o, events.Failed, "alert.d/"+recipient)
				n.fallback.wait(t, 1)
				if p := m.channels.problems(time.Now())["notify "+recipient]; !p.Urgent || !strings.Contains(p.Remedy, "dmonitor notify --test "+recipient) {
					t.Errorf("reported %+v", p)
				}
				n.With(func(s *twiliotest.State) { s.Refusal = 0 })
				if f, _ := newTrials(m).send(t.Context(), recipient, "root"); f != nil || len(m.channels.problems(time.Now())) > 0 {
					t.Errorf("after the test: %v, %+v", f, m.channels.problems(time.Now()))
				}
			})
		})
	}
}

// takenBack waits until the last delivery of each of so many notices to twilio/ann says that the SMS has failed.
func (n *night) takenBack(want int) {
	n.t.Helper()
	testkit.Eventually(n.t, "the SMS is recorded as failed", func() bool {
		last := map[string]bool{}
		for _, d := range deliveries(n.t, n.bus) {
			if d.Recipient == "twilio/ann" {
				last[d.Notice] = delivery.Undelivered(&d) && d.Code == "undelivered" && strings.Contains(d.Answer, "30034")
			}
		}
		for _, failed := range last {
			if !failed {
				return false
			}
		}
		return len(last) == want
	})
}

// TestUndeliveredSMS: while the status is sent, she counts as notified and gets further SMS. The verdict comes after the sender has gone.
func TestUndeliveredSMS(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		n := newNight(t, "twilio/ann")
		n.With(func(s *twiliotest.State) { s.Carrier = "sent" })
		_, stop := n.start("mailer-1")
		first, _ := n.down("www.example.com", 0)
		n.wantRecorded(first, events.Sent, "SM")
		for i := range 3 { // They share an SMS, or two.
			o, _ := n.down(fmt.Sprintf("h%d.example.com", i), 0)
			defer n.wantRecorded(o, events.Sent, "SM")
		}
		testkit.Eventually(t, "Twilio was asked often", func() bool { return n.Now().Asked > 10 && len(deliveries(t, n.bus)) == 4 })
		stop()
		if got := n.fallback.all(); len(got) > 0 {
			t.Fatalf("the fallback has got %+v", got)
		}
		n.With(func(s *twiliotest.State) { s.Carrier = "undelivered" })
		n.start("mailer-2")
		n.takenBack(4)
		n.fallback.wait(t, 1)
	})
}

// TestUndeliveredSMSByTurn: its delivery lacks Twilio's name for it, but its sender still knows that.
func TestUndeliveredSMSByTurn(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		n := newNight(t, "twilio/ann")
		n.With(func(s *twiliotest.State) { s.Carrier = "failed" })
		m, _ := n.start("mailer-1")
		notice := freshNotice("twilio/ann")
		message := &outbox.Send{Items: []letter.Item{{Notice: notice}}, Turn: true}
		if _, f := m.channels.send(t.Context(), message, m.letterOptions(), hold{still: func() bool { return true }}); f != nil {
			t.Fatal(f)
		}
		m.channels.learn(events.Delivery{
			Notice: notice.ID, Outage: notice.Outage.Outage, Event: events.Opened, Check: notice.Outage.Check, Recipient: "twilio/ann",
			Outcome: events.Sent, Time: time.Now(), Answer: "notified without a majority", By: "mailer-2",
		})
		n.takenBack(1)
	})
}

// TestOKForOneSMS: it acknowledges, and gets one confirmation however often it comes.
func TestOKForOneSMS(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		n := newNight(t, "twilio/ann", "answers", "sms")
		n.start("mailer-1")
		o, _ := n.down("www.example.com", 0)
		n.recorded(o, events.Opened)
		for range 3 {
			n.Receive(twiliotest.To, "OK", time.Now())
		}
		n.acknowledged(o, "twilio/ann")
		n.sentTexts(2)
		testkit.Eventually(t, "all replies are handled", func() bool { // An OK from the same second could mean the next SMS.
			replies, _, err := store.Replies(n.bus, "twilio/ann").Get(t.Context())
			return err == nil && len(replies.Handled) == 3
		})
		next, _ := n.down("db.example.com", 0)
		n.recorded(next, events.Opened)
		if texts := n.sentTexts(3); texts[1] != "Acknowledged ssh on www.example.com." {
			t.Errorf("we have sent %q", texts)
		}
	})
}

func (n *night) sentTexts(want int) []string {
	n.t.Helper()
	testkit.Eventually(n.t, "the SMS is sent", func() bool { return len(n.Texts()) >= want })
	texts := n.Texts()
	if len(texts) != want {
		n.t.Fatalf("%d SMS, want %d: %q", len(texts), want, texts)
	}
	return texts
}

// TestOKForTwoSMS: it acknowledges nothing, and gets the codes once, also from another node. A code then acknowledges its outage.
func TestOKForTwoSMS(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		n := newNight(t, "twilio/ann", "answers", "sms")
		_, stop := n.start("mailer-1")
		first, _ := n.down("www.example.com", 0)
		codes := []string{n.codeFor(first)}
		second, _ := n.down("db.example.com", 0)
		codes = append(codes, n.codeFor(second))
		n.Receive(twiliotest.To, "OK", time.Now())
		n.Receive(twiliotest.To, "ok", time.Now())
		n.open("there are two messages", first, second)
		want := fmt.Sprintf("Nothing is acknowledged, because 2 messages are open. Reply %s for ssh on db.example.com, %s for ssh on www.example.com.", codes[1], codes[0])
		if texts := n.sentTexts(3); texts[2] != want {
			t.Errorf("we have sent %q", texts)
		}
		stop()
		n.start("mailer-2")
		n.open("another node reads the replies again", first, second)
		n.Receive(twiliotest.To, codes[1], time.Now())
		n.acknowledged(second, "twilio/ann")
		n.open("she has sent the other code", first)
		if texts := n.sentTexts(4); texts[3] != "Acknowledged ssh on db.example.com." {
			t.Errorf("we have sent %q", texts)
		}
	})
}

// TestOKAfterACallAndAnSMS: an SMS about another outage has followed the call, so nobody knows which she means. The call gets a code, too.
func TestOKAfterACallAndAnSMS(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		n := newNight(t, "call/ann", "answers", "sms")
		edited := time.Now().Add(-time.Minute)
		if err := n.bus.PutContribution(t.Context(), events.Contribution{Node: "tokyo-1", Time: time.Now(), Recipients: []events.Recipient{
			{Address: "call/ann", Hosts: []string{"www.*"}, Edited: edited}, {Address: "twilio/ann", Hosts: []string{"db.*"}, Edited: edited},
		}}); err != nil {
			t.Fatal(err)
		}
		n.start("mailer-1")
		called, _ := n.down("www.example.com", 0)
		n.answeredCalls(1)
		texted, _ := n.down("db.example.com", 0)
		n.recorded(texted, events.Opened)
		n.Receive(twiliotest.To, "OK", time.Now())
		found := regexp.MustCompile(`(\d{6}) for ssh on www`).FindStringSubmatch(n.sentTexts(2)[1])
		n.open("a call and an SMS", called, texted)
		if found == nil {
			t.Fatalf("we have sent %q", n.Texts())
		}
		n.Receive(twiliotest.To, found[1], time.Now())
		n.acknowledged(called, "call/ann")
		n.open("the code of the call", texted)
		if !slices.Contains(n.Texts(), "Acknowledged ssh on www.example.com.") {
			t.Errorf("we have sent %q", n.Texts())
		}
	})
}

// TestSMSThatNeverLeavesTwilio: like a call that never rings, it counts as not sent. It may still arrive, so her OK gets its code.
func TestSMSThatNeverLeavesTwilio(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		n := newNight(t, "twilio/ann", "answers", "sms")
		n.With(func(s *twiliotest.State) { s.Carrier = "queued" })
		n.start("mailer-1")
		n.down("www.example.com", 0)
		n.fallback.wait(t, 1)
		n.Receive(twiliotest.To, "OK", time.Now())
		if texts := n.sentTexts(2); !strings.HasPrefix(texts[1], "Nothing is acknowledged, because you may not have seen") {
			t.Errorf("we have sent %q", texts)
		}
	})
}

// The sender of an SMS asks for its fate sooner than the other mailers do.
func TestMailerKnowsItsOwnSMS(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		m, _ := idle(t, faketime.Member(t).Bus(0), "")
		for by, want := range map[string]bool{m.node: true, "another": false} {
			d := events.Delivery{Notice: by, Recipient: "twilio/ann", Outcome: events.Sent, Time: time.Now(), By: by, Answer: "SM" + by}
			m.channels.learn(d)
			if got := m.channels.texts.all[d.Answer].own; got != want {
				t.Errorf("the SMS of %s is its own: %t", by, got)
			}
		}
	})
}
