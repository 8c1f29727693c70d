package mailer

import (
	"fmt"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/faketime/memnet"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/delivery"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone/twiliotest"
	"github.com/dmonitor/dmonitor/internal/rules/problem/problemtest"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// night is a person with a phone. Her fallback is a webhook.
type night struct {
	*twiliotest.Server
	t          *testing.T
	cluster    *bustest.Cluster
	bus        *bus.Bus
	ring       *key.Ring
	fallback   *hook
	found      *problemtest.List
	settings   []string
	settingsOf map[string][]string // of the recipients that have others
}

func newNight(t *testing.T, recipient string, settings ...string) *night {
	t.Helper()
	n := &night{Server: twiliotest.New(t), t: t, cluster: faketime.Member(t), ring: bustest.NewRing(t), fallback: newHook(t), settings: settings}
	n.bus, n.found = n.cluster.Bus(0), &problemtest.List{}
	edited := time.Now().Add(-time.Hour)
	c := events.Contribution{Node: "osaka-1", Time: time.Now(), Recipients: []events.Recipient{{Address: recipient, Else: []string{"webhook/bob"}, Edited: edited}}}
	for _, host := range []string{"db.example.com", "www.example.com"} {
		run := events.Run{Host: host, Test: "ssh", Plugin: "ssh", Timeout: events.Millis(time.Second)}
		c.Checks = append(c.Checks, events.Definition{Run: run, Interval: events.Millis(time.Minute), Agree: 2, Edited: edited})
	}
	if err := n.bus.PutContribution(t.Context(), c); err != nil {
		t.Fatal(err)
	}
	return n
}

func (n *night) options(o *Options) {
	o.Key, o.Problems = func() *key.Ring { return n.ring }, n.found
	o.Settings = func(r events.Recipient) (events.ChannelSettings, error) {
		if channelOf(r.Address) == "webhook" {
			return events.ChannelSettings{URL: n.fallback.URL}, nil
		}
		if own, has := n.settingsOf[r.Address]; has {
			return n.Settings(own...), nil
		}
		return n.Settings(n.settings...), nil
	}
}

func (n *night) start(name string) (m *Mailer, stop func()) {
	return n.startIn(defaultTiming, name)
}

// startIn is start with durations of its own.
func (n *night) startIn(in timing, name string) (m *Mailer, stop func()) {
	return startMailer(n.t, in, n.bus, name, transportTo(n.t, "smtp://localhost", "127.0.0.1:1"), io.Discard, n.options)
}

// down commits an outage that began some minutes ago, and returns it with a function that ends it.
func (n *night) down(host string, minutes int) (o events.Outage, end func()) {
	c, since := events.Check{Host: host, Test: "ssh"}, time.Now().Add(-time.Duration(minutes)*time.Minute)
	last, _ := n.bus.LastOutage(n.t.Context(), c)
	round := fmt.Sprint("r", last.Seq)
	o = outageOf(c, round, events.Opened, since, time.Now())
	seq := commit(n.t, n.bus, o, last.Seq)
	return o, func() { commit(n.t, n.bus, outageOf(c, round, events.Closed, since, time.Now()), seq) }
}

// recorded returns the delivery of an event to a channel of Twilio.
func (n *night) recorded(o events.Outage, e events.Event) (d events.Delivery) {
	n.t.Helper()
	testkit.Eventually(n.t, fmt.Sprintf("the delivery of %s %s", o.Check, e), func() bool {
		all := deliveries(n.t, n.bus)
		i := slices.IndexFunc(all, func(d events.Delivery) bool {
			return d.Outage == o.Outage && d.Event == e && d.Recipient != "webhook/bob"
		})
		if i >= 0 {
			d = all[i]
		}
		return i >= 0
	})
	return d
}

// answeredCalls waits until the log has so many calls that were answered, and have ended.
func (n *night) answeredCalls(want int) {
	n.t.Helper()
	n.endedCalls(want, "completed")
}

// endedCalls waits until the log has so many calls, and the last one has ended in this way.
func (n *night) endedCalls(want int, how phone.Status) {
	n.t.Helper()
	testkit.Eventually(n.t, "the call is over", func() bool {
		log, _, _ := store.Calls(n.bus, "call/ann").Get(n.t.Context())
		return len(log.Calls) == want && log.Calls[want-1].Status == how
	})
}

func (n *night) wantCalls(want int) []twiliotest.Resource {
	n.t.Helper()
	testkit.Eventually(n.t, "the phone rings", func() bool { return len(n.Now().Calls) >= want })
	calls := n.Now().Calls
	if len(calls) != want {
		n.t.Fatalf("%d calls, want %d: %+v", len(calls), want, calls)
	}
	return calls
}

// read waits until the mailer has handled the replies so far. They can matter as long as any outage isn't acknowledged.
func (n *night) read() {
	n.t.Helper()
	before := n.Now().Polls
	testkit.Eventually(n.t, "the replies are read", func() bool { return n.Now().Polls > before+1 })
}

func (n *night) acknowledged(o events.Outage, by string) {
	n.t.Helper()
	testkit.Eventually(n.t, "it is acknowledged by "+by, func() bool { return acknowledgedBy(n.t, n.bus, o) == by })
}

func (n *night) open(why string, all ...events.Outage) {
	n.t.Helper()
	n.read()
	for _, o := range all {
		if by := acknowledgedBy(n.t, n.bus, o); by != "" {
			n.t.Fatalf("%s: %s is acknowledged by %s", why, o.Check, by)
		}
	}
}

// TestCallAndReply: an answered call acknowledges nothing. OK from the person's number acknowledges what the last call named. An end doesn't ring.
func TestCallAndReply(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		n := newNight(t, "call/ann")
		m, _ := n.start("mailer-1")
		first, endFirst := n.down("www.example.com", 5)
		n.answeredCalls(1)
		const says = "S S H on W W W dot example dot com is down. To acknowledge, send the text message O K"
		if twiml := n.wantCalls(1)[0].TwiML; strings.Count(twiml, says) != 2 || strings.Contains(twiml, "Gather") {
			t.Errorf("got %s", twiml)
		}
		early := time.Now().Add(-2 * time.Second)
		later, _ := n.down("db.example.com", 0)
		n.answeredCalls(2)
		n.Receive("+4915100000000", "OK", time.Now())
		n.Receive(twiliotest.To, "not ok", time.Now())
		n.Receive(twiliotest.To, "OK", early.Add(-2*time.Minute))
		n.open("a stranger, another text, and a reply from before the calls", first, later)
		n.Receive(twiliotest.To, " Ok. ", time.Now())
		n.acknowledged(later, "call/ann")
		n.open("an earlier call", first)
		if d := n.recorded(later, events.Opened); d.Outcome != events.Sent || !strings.Contains(d.Answer, "was answered, and the outage was acknowledged") {
			t.Errorf("recorded %+v", d)
		}

		endFirst()
		if d := n.recorded(first, events.Closed); d.Outcome != events.Sent || d.Code != "no_call" || d.Answer != phone.NoCall {
			t.Errorf("recorded %+v", d)
		}
		n.wantCalls(2)
		if texts := n.Texts(); !slices.Equal(texts, []string{"Acknowledged ssh on db.example.com."}) || len(n.fallback.all()) > 0 {
			t.Errorf("we have sent %q, and the fallback has %+v", texts, n.fallback.all())
		}
		if _, err := n.bus.Do(t.Context(), events.Order{By: "bob", Kind: events.OrderAcknowledge, Check: &first.Check}, nil); err != nil {
			t.Fatal(err)
		}
		testkit.Eventually(t, "no replies are read any more", func() bool { return len(newAnswers(m).sources()) == 0 })
	})
}

// TestStormIsTwoCalls: two mailers and many hosts. The outages come before the call, while the phone rings, while she listens, and after
// that. One more call names all that the first didn't, except what is acknowledged by then.
func TestStormIsTwoCalls(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		n := newNight(t, "call/ann", "answers", "no")
		n.With(func(s *twiliotest.State) { s.Outcome = "ringing" })
		n.start("mailer-1")
		n.start("mailer-2")
		var all []events.Outage
		for i := range 30 {
			switch i {
			case 15:
				n.wantCalls(1)
			case 20:
				n.With(func(s *twiliotest.State) { s.Outcome = "in-progress" })
				testkit.Eventually(t, "she listens", func() bool { return len(deliveries(t, n.bus)) > 0 })
			case 25:
				n.With(func(s *twiliotest.State) { s.Outcome = "completed" })
			}
			o, _ := n.down(fmt.Sprintf("h%d.example.com", i), 0)
			all = append(all, o)
		}
		for _, o := range all {
			if d := n.recorded(o, events.Opened); d.Outcome != events.Sent || !strings.Contains(d.Answer, "was answered") {
				t.Errorf("recorded %+v", d)
			}
		}
		n.wantCalls(2)
		log, _, err := store.Calls(n.bus, "call/ann").Get(t.Context())
		if err != nil || len(log.Calls) != 2 || log.Calls[0].Named+log.Calls[1].Named != len(all) {
			t.Errorf("%v: %+v", err, log)
		}
	})
}

// TestNoSecondCallForWhatIsAcknowledged: she has heard of the rest of the storm in another way, and has asked for a reminder.
func TestNoSecondCallForWhatIsAcknowledged(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		n := newNight(t, "call/ann")
		n.With(func(s *twiliotest.State) { s.Outcome = "in-progress" })
		n.start("mailer-1")
		n.down("www.example.com", 0)
		testkit.Eventually(t, "she listens", func() bool { c := n.Now().Calls; return len(c) > 0 && c[0].Status == "in-progress" })
		rest, _ := n.down("db.example.com", 0)
		testkit.Eventually(t, "a key would offer it", func() bool {
			log, _, _ := store.Calls(n.bus, "call/ann").Get(t.Context())
			return len(log.Calls) == 1 && len(log.Calls[0].Outages) == 2
		})
		answered(t, func() (bool, error) {
			_, err := n.bus.Answer(t.Context(), bus.Answer{Outage: rest.Outage, By: "ann", Time: time.Now(), For: time.Hour})
			return true, err
		})
		if d := n.recorded(rest, events.Opened); delivery.Reached(&d) {
			t.Errorf("recorded %+v", d)
		}
		time.Sleep(aWhile)
		n.wantCalls(1)
	})
}

// TestRemindMeStartsNoSiren: the message waits for Pushover while she asks for a reminder.
func TestRemindMeStartsNoSiren(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		got := make(chan string, 1)
		pushover := memnet.Server(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			got <- r.FormValue("priority")
			_, _ = io.WriteString(w, `{"status": 1}`)
		}))
		defer pushover.Close()
		m, _ := idle(t, faketime.Member(t).Bus(0), "127.0.0.1:1", func(o *Options) {
			o.Settings = func(events.Recipient) (events.ChannelSettings, error) {
				return events.ChannelSettings{URL: pushover.URL, Values: map[string]string{"token": "a", "user": "u", "priority": "2"}}, nil
			}
		})
		item := letter.Item{Notice: freshNotice("pushover/ann"), Acknowledged: &events.Remark{Kind: events.Acknowledged, By: "ann", Ends: time.Now().Add(time.Hour)}}
		if _, f := m.channels.send(t.Context(), &outbox.Send{Items: []letter.Item{item}}, m.letterOptions(), hold{still: func() bool { return true }}); f != nil {
			t.Fatal(f)
		}
		if priority := <-got; priority != "1" {
			t.Errorf("the priority is %s", priority)
		}
	})
}

// TestMissedCall: the fallback is notified at once, and the phone doesn't ring again.
func TestMissedCall(t *testing.T) {
	for status, want := range map[string]string{"no-answer": "nobody answered", "busy": "line was busy", "failed": "did not get through"} {
		t.Run(status, func(t *testing.T) {
			faketime.Test(t, func(t *testing.T) {
				n := newNight(t, "call/ann")
				n.With(func(s *twiliotest.State) { s.Outcome = status })
				n.start("mailer-1")
				o, end := n.down("www.example.com", 0)
				if d := n.recorded(o, events.Opened); d.Outcome != events.Failed || !strings.Contains(d.Answer, want) {
					t.Errorf("recorded %+v", d)
				}
				n.fallback.wait(t, 1)
				end()
				n.fallback.wait(t, 2)
				time.Sleep(aWhile)
				n.wantCalls(1)
			})
		})
	}
}

// TestMissedCallStartsTheNextStep: a person's next step doesn't wait for its time.
func TestMissedCallStartsTheNextStep(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		n := newNight(t, "person/ann")
		n.With(func(s *twiliotest.State) { s.Outcome = "no-answer" })
		off, edited := []string{"off"}, time.Now().Add(-time.Hour)
		ann := events.Person{Name: "ann", Role: events.Operator, Edited: edited, Steps: []events.PersonStep{{To: "call/ann"}, {To: "webhook/ann", After: events.Millis(time.Hour)}}}
		if err := n.bus.PutContribution(t.Context(), events.Contribution{
			Node: "tokyo-1", Time: time.Now(), Logins: events.Logins{People: []events.Person{ann}},
			Recipients: []events.Recipient{{Address: "call/ann", Hosts: off, Edited: edited}, {Address: "webhook/ann", Hosts: off, Edited: edited}},
		}); err != nil {
			t.Fatal(err)
		}
		n.start("mailer-1")
		n.down("www.example.com", 0)
		if n.fallback.wait(t, 1); n.fallback.all()[0].Recipient != "webhook/ann" {
			t.Errorf("got %+v", n.fallback.all())
		}
		n.wantCalls(1)
	})
}

// TestCallIsPlacedOnce: Twilio's reply is lost, and the mailer stops while the phone rings.
func TestCallIsPlacedOnce(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		n := newNight(t, "call/ann", "answers", "no")
		n.With(func(s *twiliotest.State) { s.Outcome, s.LoseReply = "ringing", true })
		_, stop := n.start("mailer-1")
		o, _ := n.down("www.example.com", 0)
		testkit.Eventually(t, "the mailer has found its call", func() bool { c := n.Now().Calls; return len(c) > 0 && c[0].Status == "ringing" })
		stop()
		n.With(func(s *twiliotest.State) { s.Outcome = "completed" })
		n.start("mailer-2")
		if d := n.recorded(o, events.Opened); d.Outcome != events.Sent || d.By != "mailer-2" {
			t.Errorf("recorded %+v", d)
		}
		n.wantCalls(1)
	})
}

// TestCallLimit: the limit holds on another node, which reports it, and notifies the fallback. A test still rings.
func TestCallLimit(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		n := newNight(t, "call/ann", "per_hour", "1", "answers", "no")
		_, stop := n.start("mailer-1")
		first, _ := n.down("www.example.com", 5)
		n.recorded(first, events.Opened)
		stop()
		m, _ := n.start("mailer-2")
		testkit.Eventually(t, "the limit is reported", func() bool {
			m.channels.logs.refresh(t.Context())
			p := m.channels.problems(time.Now())["notify call/ann"]
			return p.Urgent && strings.Contains(p.Text, "the limit of 1 call in an hour") && strings.Contains(p.Remedy, "per_hour")
		})
		second, _ := n.down("db.example.com", 0)
		if d := n.recorded(second, events.Opened); d.Outcome != events.Failed || !strings.Contains(d.Answer, "limit") {
			t.Errorf("recorded %+v", d)
		}
		n.fallback.wait(t, 1)
		n.wantCalls(1)
		if p, ok := m.channels.problems(time.Now().Add(time.Hour))["notify call/ann"]; ok {
			t.Errorf("an hour later: %+v", p)
		}
		if f, _ := newTrials(m).send(t.Context(), "call/ann", "root"); f != nil || !strings.Contains(n.wantCalls(2)[1].TwiML, "This is a test") {
			t.Errorf("the test: %v", f)
		}
	})
}

// TestCallWithoutTheBus: the phone rings, the limit holds, and the cluster counts the call afterwards.
func TestCallWithoutTheBus(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		n := newNight(t, "call/ann", "per_hour", "1")
		ring := func(m *Mailer, since time.Time) *outbox.Failure {
			need := phone.Need{Outages: []phone.Outage{{ID: since.String(), Check: ssh, Since: since}}}
			_, f := m.channels.ring(t.Context(), "call/ann", route{channel: "call", settings: n.Settings(n.settings...)}, need, hold{still: func() bool { return true }})
			return f
		}
		m, _ := idle(t, n.bus, "127.0.0.1:1", n.options)
		n.cluster.Stop(0)
		if f := ring(m, time.Now()); f != nil {
			t.Fatal(f)
		}
		if f := ring(m, time.Now().Add(time.Hour)); f == nil || !strings.Contains(f.Text, "limit") {
			t.Fatalf("the second call: %v", f)
		}
		n.cluster.Start(0)
		n.bus, m.bus = n.cluster.Bus(0), n.cluster.Bus(0)
		testkit.Eventually(t, "the cluster has the call", func() bool {
			log := m.channels.logs.open("call/ann", true)
			log.change(t.Context(), func(l phone.Log) phone.Log { return l })
			return !log.alone
		})
		other, _ := idle(t, n.bus, "127.0.0.1:1", n.options)
		if f := ring(other, time.Now().Add(time.Hour)); f == nil || !strings.Contains(f.Text, "limit") {
			t.Fatalf("on another node: %v", f)
		}
		n.wantCalls(1)
	})
}

// TestRefusedCall: wrong settings are reported with the remedy, and an end, which needs no call, doesn't hide that.
func TestRefusedCall(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		n := newNight(t, "call/ann", "from", "+15005550001")
		m, _ := n.start("mailer-1")
		o, end := n.down("www.example.com", 0)
		reported := func() bool {
			return strings.Contains(m.channels.problems(time.Now())["notify call/ann"].Text, "the number in from is not one of this account")
		}
		testkit.Eventually(t, "it is reported", reported)
		end()
		if d := n.recorded(o, events.Opened); d.Answer != phone.NoCall || !reported() {
			t.Errorf("recorded %+v; reported: %v", d, reported())
		}
	})
}

func TestWhatRings(t *testing.T) {
	t.Parallel()
	down := letter.Item{Notice: freshNotice("call/ann")}
	alert, acknowledged, over, warning := down, down, down, down
	alert.Outage.ReportedBy, alert.Outage.Alert = "prometheus", &events.Alert{Title: "Disk full"}
	acknowledged.Acknowledged, over.Closed = &events.Remark{Kind: events.Acknowledged, By: "bob"}, time.Now()
	warning.Outage, warning.Bulletin = events.Outage{}, &events.Bulletin{Kind: events.BulletinWarning, Key: "k"}
	snoozed := down
	snoozed.Acknowledged = &events.Remark{Kind: events.Acknowledged, By: "bob", Ends: time.Now().Add(time.Hour)}
	for i, want := range []string{"is down.", ": Disk full.", "", "", "", ""} {
		items := []letter.Item{[]letter.Item{down, alert, acknowledged, over, warning, snoozed}[i]}
		if got := phone.Summary(ringsFor(items, letter.Notify(items, letter.Options{Now: time.Now()}, nil))); !strings.HasSuffix(got, want) || want == "" && got != "" {
			t.Errorf("%d: got %q, want %q", i, got, want)
		}
	}
}

// TestOwnProgramCalls: a team's own program keeps its channel, and gets the end, too.
func TestOwnProgramCalls(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		n := newNight(t, "call/ann")
		start(t, n.bus, "mailer-1", transportTo(t, "smtp://localhost", "127.0.0.1:1"), io.Discard, n.fallback.to(t, map[string]string{"call": "#!/bin/sh\necho own\n"}), n.options)
		o, end := n.down("www.example.com", 0)
		first := n.recorded(o, events.Opened)
		end()
		if second := n.recorded(o, events.Closed); first.Answer != "own" || second.Answer != "own" || len(n.Now().Calls) > 0 {
			t.Errorf("recorded %+v and %+v", first, second)
		}
	})
}

// codeFor returns the code in the last SMS about an outage.
func (n *night) codeFor(o events.Outage) (code string) {
	n.t.Helper()
	n.recorded(o, events.Opened)
	for _, m := range n.Now().Messages {
		if found := regexp.MustCompile(`^DOWN ssh on ` + o.Host + `.*\. Reply (\d{6}) to acknowledge$`).FindStringSubmatch(m.Body); found != nil {
			code = found[1]
		}
	}
	return code
}

// TestCodeOfAnSMS: another node checks it. It counts only from the person's number, not for a later outage, and not again after an undo.
func TestCodeOfAnSMS(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		n := newNight(t, "twilio/ann", "answers", "sms")
		_, stop := n.start("mailer-1")
		other, _ := n.down("db.example.com", 0)
		n.recorded(other, events.Opened)
		o, end := n.down("www.example.com", 0)
		code := n.codeFor(o)
		stop()
		_, stop = n.start("mailer-2")
		n.Receive("+4915100000000", code, time.Now())
		n.Receive(twiliotest.To, "OK", time.Now())
		n.open("a stranger, and no code", o, other)
		n.Receive(twiliotest.To, "ack "+code, time.Now())
		n.acknowledged(o, "twilio/ann")
		if _, err := n.bus.Do(t.Context(), events.Order{By: "bob", Kind: events.OrderUnacknowledge, Check: &o.Check}, nil); err != nil {
			t.Fatal(err)
		}
		stop()
		n.start("mailer-3")
		n.open("the same reply, after the undo", o, other)
		end()
		n.recorded(o, events.Closed)
		next, _ := n.down("www.example.com", 0)
		if again := n.codeFor(next); again == code || again == "" {
			t.Fatalf("the codes are %q and %q", code, again)
		}
		n.Receive(twiliotest.To, code, time.Now())
		n.open("the code of an earlier outage", next, other)

		n.With(func(s *twiliotest.State) { s.Unreadable = true })
		testkit.Eventually(t, "the failure is reported", func() bool {
			p, _ := n.found.Get("answers twilio/ann")
			return strings.HasPrefix(p.Text, "Replies by SMS from twilio/ann have no effect")
		})
	})
}

// TestSMSOfAPerson: a step has a code without any setting.
func TestSMSOfAPerson(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		n := newNight(t, "twilio/ann")
		ann := events.Person{Name: "ann", Role: events.Operator, Edited: time.Now().Add(-time.Hour), Steps: []events.PersonStep{{To: "twilio/ann"}}}
		if err := n.bus.PutContribution(t.Context(), events.Contribution{Node: "people", Time: time.Now(), Logins: events.Logins{People: []events.Person{ann}}}); err != nil {
			t.Fatal(err)
		}
		n.start("mailer-1")
		o, _ := n.down("www.example.com", 0)
		n.Receive(twiliotest.To, n.codeFor(o), time.Now())
		n.acknowledged(o, "twilio/ann")
	})
}

// TestCodeForSeveral: the code of an SMS about several outages acknowledges exactly these.
func TestCodeForSeveral(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		n := newNight(t, "twilio/ann", "answers", "sms")
		m, _ := idle(t, n.bus, "127.0.0.1:1", n.options)
		var all []events.Notice
		for i := range 3 {
			o, _ := n.down(fmt.Sprintf("h%d.example.com", i), 0)
			all = append(all, events.Notice{Recipient: "twilio/ann", Outage: o})
		}
		codes, _ := phone.ReadReply(m.withCode(events.Notification{Recipient: "twilio/ann", Answer: m.answerToken(all[:2]...)}).Title)
		answered(t, func() (bool, error) {
			_, err := m.acknowledgeCodes(t.Context(), "twilio/ann", codes, nil, time.Now())
			return true, err
		})
		for i, want := range []string{"twilio/ann", "twilio/ann", ""} {
			if by := acknowledgedBy(t, n.bus, all[i].Outage); by != want {
				t.Errorf("outage %d is acknowledged by %q", i, by)
			}
		}
	})
}

// TestSMSThatNobodyCanAnswer: it is sent as it always was, and no replies are read.
func TestSMSThatNobodyCanAnswer(t *testing.T) {
	for _, setting := range [][]string{{"from", "Monitor", "answers", "sms"}, {"answers", "no"}, nil} {
		t.Run(strings.Join(setting, " "), func(t *testing.T) {
			faketime.Test(t, func(t *testing.T) {
				n := newNight(t, "twilio/ann", setting...)
				m, _ := n.start("mailer-1")
				o, _ := n.down("www.example.com", 0)
				n.recorded(o, events.Opened)
				time.Sleep(aWhile)
				if sent := n.Now().Messages; len(sent) != 1 || sent[0].Body != "DOWN ssh on www.example.com (2 of 3 nodes)" || len(newAnswers(m).sources()) > 0 {
					t.Errorf("got %+v", sent)
				}
			})
		})
	}
}
