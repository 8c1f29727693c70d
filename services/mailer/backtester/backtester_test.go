package backtester

import (
	"errors"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/history/backtest"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// Jumps of the clock are no pauses of the mailer: each message is on time.
func TestDelaysAndReminders(t *testing.T) {
	p := newPast(to(ann), after(10*minute, bob))
	p.def(www).Remind = events.Millis(hour)
	p.down(db, 0, minute)
	p.down(www, 24*hour, 25*hour+30*minute)
	p.want(t, "db/ssh 0s down ann, 1m0s end ann",
		"www/ssh 24h0m0s down ann, 24h10m0s down bob, 25h0m0s reminder ann, 25h0m0s reminder bob, 25h30m0s end ann, 25h30m0s end bob")
}

func TestWhyNobodyIsNotified(t *testing.T) {
	p := newPast(after(10*minute, ann))
	p.addChecks("lab/ssh")
	p.def("lab/ssh").NoRecipients = true
	p.files.Hosts = []events.HostFile{{Host: "db", Planned: noon, Windows: []events.Window{{From: noon, Until: noon.Add(2 * hour)}}}}
	p.Silences = []events.Silence{{ID: "s", Pattern: "www", From: noon.Add(hour), Until: noon.Add(2 * hour)}}
	p.down(www, hour-5*second, hour) // The silence wasn't there yet.
	p.down(www, hour+minute, hour+30*minute)
	p.down(db, hour+2*minute, 2*hour+minute)
	p.down("lab/ssh", 3*hour, 4*hour)
	p.down("old/ssh", 4*hour, 5*hour)
	p.want(t, "www/ssh [not_due]", "www/ssh [silence]", "db/ssh [maintenance not_due]", "lab/ssh [unwanted]", "old/ssh [gone]")
}

// The parent's outage is committed a little after the child's, or was before the history began.
func TestParents(t *testing.T) {
	p := newPast(to(ann))
	p.files.Hosts = []events.HostFile{{Host: "www", Parents: []string{gw}, Edited: noon}}
	p.down(gw, -10*second, 5*minute)
	p.down(www, 0, 5*minute)
	p.down(www, hour, hour+5*minute)
	p.down(gw, hour+8*second, hour+5*minute)
	p.down(www, 2*hour, open)
	p.want(t, "gw/ping -10s down ann, 5m0s end ann", "www/ssh [parent]", "www/ssh [parent]", "gw/ping 1h0m8s down ann, 1h5m0s end ann",
		"www/ssh 2h0m0s down ann")
}

func TestFlapping(t *testing.T) {
	p := newPast(to(ann))
	for i := range 5 {
		from := time.Duration(5*(i-2)) * minute
		p.down(www, from, from+minute)
	}
	p.want(t, "www/ssh 0s down ann, 1m0s end ann", "www/ssh 5m0s down ann", "www/ssh [flapping] 41m0s end ann")
}

func TestCrashLoop(t *testing.T) {
	p := newPast(after(5*minute, bob))
	first := p.down(www, 0, 3*minute)
	p.down(www, 5*minute, 8*minute)
	if got := p.run(t)[1].Messages; len(got) == 0 || got[0].Time.Sub(noon).Round(minute) != 7*minute {
		t.Errorf("got %v, want a message after 7 minutes", got)
	}
	p.remark(first, events.Acknowledged, 4*minute)
	if got := p.run(t)[1].Messages; len(got) > 0 {
		t.Errorf("after an acknowledgement in the pause: %v", got)
	}
}

// In the history, ann was notified at once, and acknowledged after 3 minutes.
func TestAcknowledgements(t *testing.T) {
	const late = 20 * minute
	for name, c := range map[string]struct {
		recipients []events.Recipient
		more       func(p *past, outage string)
		want       string
	}{
		"it moves with the first notification": {
			[]events.Recipient{after(late, ann), after(late+2*minute, bob), after(late+4*minute, cat)}, nil, "www/ssh 20m0s down ann, 22m0s down bob",
		},
		"a webhook is no person": {
			[]events.Recipient{to("webhook/log"), after(late, ann), after(late+4*minute, cat)}, nil, "www/ssh 0s down webhook/log, 20m0s down ann",
		},
		"one from before the first notification stays": {
			[]events.Recipient{after(late, ann)}, func(p *past, o string) { p.Notified[o] = noon.Add(4 * minute) }, "www/ssh [acknowledged]",
		},
		"one without any notification stays": {
			[]events.Recipient{after(late, ann)}, func(p *past, o string) { delete(p.Notified, o) }, "www/ssh [acknowledged]",
		},
		"its undoing moves, too": {
			[]events.Recipient{after(late, ann), after(late+4*minute, cat)},
			func(p *past, o string) { p.remark(o, events.Unacknowledged, 9*minute) }, "www/ssh 20m0s down ann, 29m0s down cat",
		},
		"and its end": {
			[]events.Recipient{after(late, ann)},
			func(p *past, o string) {
				p.Remarks[0].Ends = noon.Add(63 * minute)
				p.remark(o, events.Unacknowledged, 63*minute).Ends = noon.Add(63 * minute)
			}, "www/ssh 20m0s down ann, 1h23m0s reminder ann",
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPast(c.recipients...)
			outage := p.down(www, 0, open)
			p.Notified[outage] = noon
			p.remark(outage, events.Acknowledged, 3*minute)
			if c.more != nil {
				c.more(p, outage)
			}
			p.want(t, c.want)
		})
	}
}

// When a check is removed, a mailer acknowledges its outage. No person has done that.
func TestAnAcknowledgementAtTheEndDoesNotMove(t *testing.T) {
	p := newPast(to(ann), after(20*minute, bob))
	outage := p.down(www, 0, 30*minute)
	p.Outages[1].Event = events.Removed
	p.Notified[outage] = noon.Add(25 * minute)
	p.remark(outage, events.Acknowledged, 30*minute)
	p.want(t, "www/ssh 0s down ann, 20m0s down bob, 30m0s end ann, 30m0s end bob")
}

// withRota adds a rota in which ann and bob take turns of a day, with a call after five minutes.
func (p *past) withRota(first string) *past {
	p.files.Recipients = append(p.files.Recipients, to("rota/ops"))
	turn := events.Turn{Days: 1, First: first, At: "09:00", People: []string{"person/ann", "person/bob"}}
	p.files.Rotas = []events.Rota{{Name: "ops", Turns: []events.Turn{turn}}}
	for _, name := range []string{"ann", "bob"} {
		steps := []events.PersonStep{{To: name + "@example.com"}, {To: "call/" + name, After: events.Millis(5 * minute)}}
		p.files.Logins.People = append(p.files.Logins.People, events.Person{Name: name, Steps: steps})
	}
	return p
}

// It is ann's turn on 1 March, whenever the turns begin. No phone rings for an end.
func TestRotaHasAlwaysBeenInForce(t *testing.T) {
	for _, first := range []string{"2026-02-01", "2026-03-01", "2026-03-03", "2026-03-21", "2036-03-02"} {
		p := newPast().withRota(first)
		p.files.Swaps = []events.Swap{{Rota: "ops", Person: "bob", From: noon.Add(48 * hour), Until: noon.Add(49 * hour)}}
		p.down(www, 0, 6*minute)
		p.down(www, 24*hour, 24*hour+minute)
		p.down(www, 48*hour, 48*hour+minute)
		p.want(t, "www/ssh 0s down ann, 5m0s down call/ann, 6m0s end ann", "www/ssh 24h0m0s down bob, 24h1m0s end bob",
			"www/ssh 48h0m0s down bob, 48h1m0s end bob")
	}
}

// Turns of 10 hours repeat their times of day only every five days.
func TestTurnsOfSomeHours(t *testing.T) {
	for _, first := range []string{"2026-02-24", "2026-03-06", "2026-04-05"} {
		p := newPast().withRota(first)
		p.files.Rotas[0].Turns[0].Hours = 10
		p.down(www, 6*hour+58*minute, 6*hour+59*minute)
		p.down(www, 7*hour, 7*hour+minute)
		p.want(t, "www/ssh 6h58m0s down ann, 6h59m0s end ann", "www/ssh 7h0m0s down bob, 7h1m0s end bob")
	}
}

// Ann is away, and bob is on call in the backup, which is new. So cat stands in.
func TestStandInsAvoidARotaThatBeginsLater(t *testing.T) {
	p := newPast(after(hour, "rota/backup")).withRota("2026-03-01")
	p.files.Rotas[0].Turns[0].People = []string{"person/ann", "person/bob", cat}
	backup := events.Turn{Days: 1, First: "2026-03-21", At: "09:00", People: []string{"person/bob", cat}}
	p.files.Rotas = append(p.files.Rotas, events.Rota{Name: "backup", Turns: []events.Turn{backup}})
	p.files.Absences = []events.Absence{{Person: "ann", From: noon, Until: noon.Add(day)}}
	p.down(www, hour, hour+minute)
	p.want(t, "www/ssh 1h0m0s down cat, 1h1m0s end cat")
}

// The last outage outlasts for, but not bob's delay after it.
func TestFor(t *testing.T) {
	p := newPast(after(minute, bob))
	p.def(www).For = events.Millis(2 * minute)
	p.down(www, 0, 2*minute-second)
	p.down(www, hour, hour+5*minute)
	p.down(www, 2*hour, 2*hour+150*second)
	p.want(t, "www/ssh [for]", "www/ssh [for] 1h3m0s down bob, 1h5m0s end bob", "www/ssh [for not_due]")
}

// A real mailer doesn't notify somebody of an old outage because her file is new, if somebody else has heard of it.
func TestEditsDoNotCount(t *testing.T) {
	p := newPast(to(bob), events.Recipient{Address: ann, When: []events.Window{{From: noon.Add(5 * day), Until: noon.Add(20 * day)}}})
	edited := noon.Add(3 * day)
	p.files.Recipients[1].Edited = edited
	p.files.Inbound[0].Edited = edited
	p.def(db).Edited = edited
	p.def(db).Recipients = []string{ann, bob}
	p.files.Inbound[0].Recipients = []string{ann, bob}
	p.down(www, 0, open)
	p.down(db, second, open)
	p.fires("app/slow", "critical", 2*second, open)
	for _, s := range p.run(t) {
		isHers := func(m backtest.Message) bool { return m.To == ann && m.Time.Sub(noon).Round(minute) == 5*day }
		if !slices.ContainsFunc(s.Messages, isHers) {
			t.Errorf("%s: got %v, want a message when her hours begin", s.Check, s.Messages)
		}
	}
}

func TestInWhoseName(t *testing.T) {
	p := newPast(events.Recipient{Address: cat, Operator: true, Hosts: []string{"off"}}).withRota("2026-03-01")
	p.files.Recipients[1].Hosts = []string{"www"}
	p.down(www, 0, minute)
	p.down(db, hour, hour+minute) // It is from before the safety net.
	for i, want := range []backtest.Message{{To: ann, Person: "ann", Recipient: "rota/ops"}, {To: cat, Recipient: cat, LastResort: true}} {
		messages := p.run(t)[i].Messages
		for _, got := range messages {
			want.Time, want.Parcel, want.Kind = got.Time, got.Parcel, got.Kind
			if got != want {
				t.Errorf("got %+v, want %+v", got, want)
			}
		}
		if len(messages) != 2 {
			t.Errorf("got %v, want a beginning and an end", messages)
		}
	}
}

func TestOneMessageAboutSeveralOutages(t *testing.T) {
	p := newPast(after(minute, ann))
	p.addChecks("www/http")
	p.down(www, 0, open)
	p.down("www/http", 0, open)
	p.down(db, hour, open)
	all := p.run(t)
	if a, b, c := all[0].Messages[0].Parcel, all[1].Messages[0].Parcel, all[2].Messages[0].Parcel; a != b || b == c {
		t.Errorf("parcels %d, %d and %d: want the same for one host", a, b, c)
	}
}

func TestAnAcknowledgementIsNoMessageToAnIncidentManager(t *testing.T) {
	p := newPast(to("pagerduty/ops"))
	p.remark(p.down(www, 0, hour), events.Acknowledged, minute)
	m := Mailer{Traits: func(string) outbox.Traits { return outbox.Traits{Apart: true, Incidents: true} }}
	if r, err := m.Run(&p.History, p.catalog(), always); err != nil || len(r.Stories[0].Messages) != 2 {
		t.Errorf("got %+v, %v; want a beginning and an end", r, err)
	}
}

// The second outage seems to begin before the first one, and to end before it begins.
func TestWrongClocksKeepTheOrderOfTheLog(t *testing.T) {
	p := newPast(to(ann))
	p.down(www, hour, 2*hour)
	p.down(www, minute, 0)
	p.down(www, 3*hour, 4*hour)
	all := p.run(t)
	if s := all[1]; len(all) != 3 || !s.Opened.Equal(noon.Add(2*hour)) || !s.Closed.Equal(s.Opened) || len(all[2].Messages) != 2 {
		t.Errorf("got %+v", all)
	}
}

// A run works on a copy: the mailer goes on with the same catalog.
func TestRunChangesNothing(t *testing.T) {
	build := func() (*past, events.Catalog) {
		p := newPast(to(cat)).withRota("2026-04-01")
		outage := p.down(www, 0, hour)
		p.Notified[outage] = noon
		p.remark(outage, events.Acknowledged, minute)
		return p, p.catalog()
	}
	p, c := build()
	if _, err := usual.Try(&p.History, c, c, always); err != nil {
		t.Fatal(err)
	}
	fresh, want := build()
	if !reflect.DeepEqual(c.Definitions(), want.Definitions()) || !reflect.DeepEqual(c, want) || !reflect.DeepEqual(p, fresh) {
		t.Error("the trial has changed its catalog or its history")
	}
}

func TestGivingUp(t *testing.T) {
	p := newPast(to(ann))
	errLate := errors.New("too late")
	total := 0
	_, _ = usual.Try(&p.History, p.catalog(), p.catalog(), func() error { total++; return nil }) // It never fails.
	for _, last := range []int{1, total} {
		calls := 0
		_, err := usual.Try(&p.History, p.catalog(), p.catalog(), func() error {
			if calls++; calls == last {
				return errLate
			}
			return nil
		})
		if !errors.Is(err, errLate) || calls != last {
			t.Errorf("got %v after %d calls, want %v after %d", err, calls, errLate, last)
		}
	}
}

func TestTooManyMessages(t *testing.T) {
	p := newPast(to(ann))
	p.down(www, 0, minute)
	for already, want := range map[int]error{MostMessages - 2: nil, MostMessages - 1: ErrTooMany} {
		w := newWorld(usual, &p.History, timeless(p.catalog(), noon, p.Until))
		w.messages = already
		if err := w.play(always); !errors.Is(err, want) {
			t.Errorf("two messages after %d: got %v, want %v", already, err, want)
		}
	}
}

// The outbox only logs that it can't write a notice. A backtest must not take that for silence.
func TestANoticeThatCannotBeWritten(t *testing.T) {
	p := newPast(to("no address"))
	p.down(www, 0, minute)
	if r, err := usual.Run(&p.History, p.catalog(), always); err == nil {
		t.Errorf("got %+v, want an error", r)
	}
}
