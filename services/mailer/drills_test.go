package mailer

import (
	"encoding/json"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/faketime/memnet"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/drill"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone/twiliotest"
	"github.com/dmonitor/dmonitor/internal/rules/problem/problemtest"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// annsSteps gives ann these steps, all at once. Outages go to her.
func annsSteps(t *testing.T, b *bus.Bus, steps ...string) {
	t.Helper()
	ann := events.Person{Name: "ann", Role: events.Operator, Edited: time.Now()}
	for _, to := range steps {
		ann.Steps = append(ann.Steps, events.PersonStep{To: to})
	}
	c := events.Contribution{Node: "osaka-2", Time: time.Now(), Logins: events.Logins{People: []events.Person{ann}}}
	for _, to := range slices.DeleteFunc(steps, func(to string) bool { return !isChannel(to) }) {
		c.Recipients = append(c.Recipients, events.Recipient{Address: to, Hosts: []string{"off"}, Edited: time.Now()})
	}
	if err := b.PutContribution(t.Context(), c); err != nil {
		t.Fatal(err)
	}
}

// startDrill starts a drill of ann that began some time ago.
func startDrill(t *testing.T, b *bus.Bus, ago time.Duration) {
	t.Helper()
	planned, err := drill.Plan(answered(t, func() (events.Catalog, error) { return b.Catalog(t.Context()) }), "ann")
	if err != nil {
		t.Fatal(err)
	}
	changeDrill(t, b, func(r drill.Record) drill.Record {
		r.Person = "ann"
		r.Drill = planned
		r.Drill.ID = drill.NewID([3]byte{1, 2, 3})
		r.Drill.By = "root"
		r.Drill.Began = time.Now().Add(-ago)
		return r
	})
}

func changeDrill(t *testing.T, b *bus.Bus, change func(drill.Record) drill.Record) {
	t.Helper()
	if _, err := store.NewDrills(b).Change(t.Context(), "ann", func(r drill.Record) (drill.Record, error) { return change(r), nil }); err != nil {
		t.Fatal(err)
	}
}

func awaitDrill(t *testing.T, b *bus.Bus, what string, holds func(drill.Record) bool) (r drill.Record) {
	t.Helper()
	testkit.Eventually(t, what, func() bool {
		var err error
		r, err = store.NewDrills(b).Newest(t.Context(), "ann")
		return err == nil && holds(r)
	})
	return r
}

func allSent(r drill.Record) bool {
	return !slices.ContainsFunc(r.Drill.Steps, func(s drill.Step) bool { return s.State != drill.Sent })
}

func isDone(r drill.Record) bool { return !r.Busy() }

// Two mailers send each step once, as loud as an outage. When the time is over, they end the incident and the siren.
func TestDrillIsLoudAndGetsAnEnd(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		var mu sync.Mutex
		var got []string
		services := memnet.Server(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			var event struct {
				Action  string `json:"event_action"`
				Key     string `json:"dedup_key"`
				Payload struct{ Severity string }
			}
			said := []string{r.URL.Path, r.PostFormValue("priority"), r.PostFormValue("tags")}
			if json.NewDecoder(r.Body).Decode(&event) == nil {
				said = []string{event.Action, event.Key, event.Payload.Severity}
			}
			mu.Lock()
			defer mu.Unlock()
			got = append(got, strings.TrimSpace(strings.Join(said, " ")))
			if event.Action != "" {
				io.WriteString(w, `{"status":"success"}`)
			} else {
				io.WriteString(w, `{"status":1}`)
			}
		}))
		defer services.Close()
		b, in := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t)
		annsSteps(t, b, "ann@example.com", "pagerduty/ann", "pushover/ann")
		startDrill(t, b, 0) // before any mailer listens
		for _, name := range []string{"fra", "nyc"} {
			start(t, b, name, transportTo(t, "smtp://localhost?tls=off", in.Addr), io.Discard, func(o *Options) {
				o.Settings = func(r events.Recipient) (events.ChannelSettings, error) {
					values := map[string]map[string]string{"pagerduty/ann": {"key": "k"}, "pushover/ann": {"token": "t", "user": "u", "priority": "2"}}
					return events.ChannelSettings{URL: services.URL, Values: values[r.Address]}, nil
				}
			})
		}
		id := awaitDrill(t, b, "all steps are sent", allSent).Drill.ID
		changeDrill(t, b, func(r drill.Record) drill.Record { r.Drill.Began = r.Drill.Began.Add(-drill.Lasts); return r })
		if r := awaitDrill(t, b, "the ends are sent", isDone); r.Drill.Outcome != drill.Unanswered {
			t.Errorf("got %+v", r)
		}
		mu.Lock()
		defer mu.Unlock()
		got = slices.DeleteFunc(got, func(s string) bool { return strings.Contains(s, "validate") })
		slices.Sort(got)
		want := []string{"/1/messages.json 0", "/1/messages.json 2 " + id, "/1/receipts/cancel_by_tag/" + id + ".json", "resolve " + id, "trigger " + id + " critical"}
		if !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
		if mails := in.All(); len(mails) != 1 || !strings.HasPrefix(smtptest.Parse(t, mails[0].Data).Get(t, "Subject"), "DRILL for ann") {
			t.Errorf("mails: %v", mails)
		}
		if all := deliveries(t, b); len(all) > 0 {
			t.Errorf("a drill has deliveries: %+v", all)
		}
	})
}

func TestDrillIsAcknowledgedByAButton(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, ntfy := faketime.Member(t).Bus(0), newNtfyServer(t)
		annsSteps(t, b, "ntfy/oncall")
		start(t, b, "fra", transportTo(t, "smtp://localhost", "127.0.0.1:1"), io.Discard, ntfy.read(bustest.NewRing(t), &problemtest.List{}))
		startDrill(t, b, 0)
		awaitDrill(t, b, "the step is sent", allSent)
		ntfy.with(func() { ntfy.answers = ntfy.buttons })
		if a := awaitDrill(t, b, "it ends", isDone).Answered; a.To != drill.ToDrill || a.Step != "ntfy/oncall" || a.Way != drill.ByButton {
			t.Errorf("got %+v", a)
		}
	})
}

// The limit allows one call. OK acknowledges the drill, and an outage still gets its call.
func TestDrillByCallLeavesTheCallsForOutages(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		n := newNight(t, "person/ann", "per_hour", "1", "tries", "3")
		annsSteps(t, n.bus, "call/ann")
		n.Receive(twiliotest.To, "OK", time.Now().Add(-time.Minute))
		n.start("fra")
		startDrill(t, n.bus, 0)
		awaitDrill(t, n.bus, "the phone is answered", allSent)
		if twiml := n.wantCalls(1)[0].TwiML; !strings.Contains(twiml, "This is a drill. Nothing is down. To acknowledge, send the text message O K") {
			t.Errorf("got %s", twiml)
		}
		n.read()
		awaitDrill(t, n.bus, "neither the answered call nor an earlier OK ends it", func(r drill.Record) bool { return r.Drill.Runs() })
		n.Receive(twiliotest.To, "OK", time.Now())
		if a := awaitDrill(t, n.bus, "it ends", isDone).Answered; a.Step != "call/ann" || a.Way != drill.BySMS {
			t.Errorf("got %+v", a)
		}
		o, _ := n.down("www.example.com", 0)
		n.answeredCalls(2)
		n.Receive(twiliotest.To, "OK", time.Now().Add(time.Second))
		n.acknowledged(o, "ann")
		awaitDrill(t, n.bus, "her answer is stored", func(r drill.Record) bool { return r.Answered.To == drill.ToOutage && r.Answered.Way == drill.BySMS })
	})
}

func TestAMissedCallOfADrillHasNoFallback(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		n := newNight(t, "person/ann")
		annsSteps(t, n.bus, "call/ann")
		n.With(func(s *twiliotest.State) { s.Outcome = "no-answer" })
		n.start("fra")
		startDrill(t, n.bus, 0)
		r := awaitDrill(t, n.bus, "the call is missed", func(r drill.Record) bool { return r.Drill.Steps[0].State == drill.Missed })
		time.Sleep(aWhile)
		n.wantCalls(1)
		if !r.Drill.Runs() || len(n.fallback.all()) > 0 {
			t.Errorf("got %+v, and the fallback has %+v", r, n.fallback.all())
		}
	})
}

// Her phone has an outage, and then a drill. OK acknowledges neither, and each code only its own.
func TestOKToADrillLeavesAnOutageAlone(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		n := newNight(t, "person/ann")
		annsSteps(t, n.bus, "twilio/ann")
		n.With(func(s *twiliotest.State) { s.Carrier = "delivered" })
		m, _ := n.start("fra")
		o, _ := n.down("www.example.com", 5)
		n.recorded(o, events.Opened)
		startDrill(t, n.bus, 0)
		awaitDrill(t, n.bus, "the SMS is sent", allSent)
		n.Receive(twiliotest.To, "OK", time.Now())
		n.open("an OK after the drill", o)
		texts := n.sentTexts(3)
		codes := regexp.MustCompile(`Reply (\d{6}) for ssh on www.example.com, (\d{6}) for the drill`).FindStringSubmatch(texts[2])
		if codes == nil || texts[1] != "DRILL for ann: nothing is down, please acknowledge. Reply "+codes[2]+" to acknowledge" {
			t.Fatalf("we have sent %q", texts)
		}
		n.Receive(twiliotest.To, codes[2], time.Now())
		awaitDrill(t, n.bus, "it ends", isDone)
		n.open("the code of the drill", o)
		n.Receive(twiliotest.To, m.code(key.Answer{Recipient: "twilio/ann", Outage: o.Outage}), time.Now())
		n.acknowledged(o, "ann")
		if texts := n.sentTexts(5); texts[3] != drillAcknowledged || texts[4] != "Acknowledged ssh on www.example.com." {
			t.Errorf("we have sent %q", texts)
		}
	})
}

func TestAnAcknowledgementUnderHerNameIsAnAnswer(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		n := newNight(t, "person/ann")
		annsSteps(t, n.bus, "webhook/ann")
		n.start("fra")
		o, _ := n.down("www.example.com", 0)
		n.recorded(o, events.Opened)
		if _, err := n.bus.Do(t.Context(), events.Order{By: "ann", Kind: events.OrderAcknowledge, Check: &o.Check}, nil); err != nil {
			t.Fatal(err)
		}
		awaitDrill(t, n.bus, "her answer is stored", func(r drill.Record) bool { return r.Answered.Step == "webhook/ann" && r.Answered.Way == drill.ByName })
	})
}

func TestReminderSuggestsADrill(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, in, h := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t), newHook(t)
		annsSteps(t, b, "ann@example.com")
		now := time.Now()
		turn := events.Turn{Window: events.Window{From: now.Add(time.Hour), Until: now.Add(2 * time.Hour)}, People: []string{"person/ann"}}
		err := b.PutContribution(t.Context(), events.Contribution{
			Node: "osaka-1", Time: now, Rotas: []events.Rota{{Name: "ops", Turns: []events.Turn{turn}}},
			Recipients: []events.Recipient{{Address: "person/ann", Hosts: []string{"off"}, TurnReminder: events.Millis(24 * time.Hour)}},
		})
		if err != nil {
			t.Fatal(err)
		}
		m := runWith(t, b, "fra", in, h, func(m *Mailer) map[string]bulletinSource { return m.bulletinSources() })
		text := smtptest.Parse(t, in.Wait(t, 1)[0].Data).Text
		if !strings.Contains(text, "No answer of yours to a drill or an outage is recorded.") || !strings.Contains(text, "dmonitor notify --drill person/ann") {
			t.Errorf("got\n%s", text)
		}
		m.drills.noteAnswer(t.Context(), "ann@example.com", drill.ByLink, now)
		for days, want := range map[int]bool{89: false, 91: true} {
			if got := m.suggestDrill(t.Context(), m.drills.catalog(), "ann", now.Add(time.Duration(days)*24*time.Hour)); (got != "") != want {
				t.Errorf("after %d days: %q", days, got)
			}
		}
	})
}

// The mailer hasn't heard the offer of ann's drill, and the stream stores it only after the mailer's first look.
func TestDrillThatIsStoredDuringTheStartIsFound(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		annsSteps(t, b, "ann@example.com")
		m, _ := idle(t, b, "127.0.0.1:1")
		startDrill(t, b, 0)
		changeDrill(t, b, func(r drill.Record) drill.Record { r.Person = "earlier"; return r })
		var looking sync.WaitGroup
		t.Cleanup(looking.Wait)
		looking.Go(func() { m.drills.catchUp(t.Context()) })
		testkit.Eventually(t, "the first look is over", func() bool { return len(m.drills.people()) > 0 })
		startDrill(t, b, 0)
		testkit.Eventually(t, "her drill is watched", func() bool { return slices.Contains(m.drills.people(), "ann") })
	})
}
