package subscriber

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// office sends the updates of a page, as a node does. Each subscriber's id is a letter.
type office struct {
	Mailing
	list    List
	updates []Update
	now     time.Time
	atOnce  int
	server  map[ID]Outcome
	givenUp int
	pause   time.Duration
}

func newOffice(people string) *office {
	o := &office{now: start, atOnce: 1, server: map[ID]Outcome{}}
	for _, id := range people {
		o.join(ID(id))
	}
	return o
}

func (o *office) join(id ID) { o.list = o.list.With(Edits{subscribed(id, "x@example.com", o.now)}) }

func (o *office) leave(id ID) { o.list = o.list.With(o.list.Remove(id)) }

func (o *office) after(d time.Duration) { o.now = o.now.Add(d) }

func (o *office) say(topic string, number int, rank Rank) {
	o.updates = slices.DeleteFunc(o.updates, func(u Update) bool { return u.Topic == topic })
	o.updates = append(o.updates, Update{events.Bulletin{Key: fmt.Sprint(topic, number), Time: o.now}, topic, number, rank, false})
}

func (o *office) answers(outcome Outcome, people string) {
	for _, id := range people {
		o.server[ID(id)] = outcome
	}
}

const all = 1000

// send sends so many batches at most, and returns the attempts: "X1a X1b".
func (o *office) send(batches int) string {
	var tried []string
	for range batches {
		o.givenUp += o.Advance(o.updates, o.list, o.now)
		b, ok := o.Next(o.updates, o.list, o.atOnce, o.now)
		if !ok {
			break
		}
		var results []Result
		for _, to := range b.To {
			tried = append(tried, b.Update.Key+string(to.ID))
			results = append(results, Result{Outcome: o.server[to.ID], Text: "no"})
		}
		s := o.Settle(b, results, o.now)
		o.pause = s.Pause
		o.givenUp += s.GivenUp
		for id, reply := range s.Aside {
			o.list = o.list.With(o.list.SetAside(id, reply, o.now))
		}
	}
	return strings.Join(tried, " ")
}

func TestANewerUpdateGoesOnAndWrapsAround(t *testing.T) {
	t.Parallel()
	o := newOffice("abcde")
	o.say("X", 1, OpenIncident)
	equal(t, "the first", o.send(2), "X1a X1b")
	equal(t, "waiting", o.Waiting(o.list, o.now), 3)
	equal(t, "busy meanwhile", o.Busy(o.list, o.now), true)
	o.say("X", 2, OpenIncident)
	o.Advance(o.updates, o.list, o.now)
	o.say("X", 3, OpenIncident)
	equal(t, "the third", o.send(4), "X3c X3d X3e X3a")
	o.say("X", 2, OpenIncident)
	equal(t, "a node that lags", o.send(all), "")
	o.say("X", 3, OpenIncident)
	o.updates[0].Number++ // An earlier update has arrived late.
	equal(t, "the rest", o.send(all), "X3b")
	equal(t, "busy", o.Busy(o.list, o.now), false)
}

func TestOpenIncidentsGoFirstAndTakeTurns(t *testing.T) {
	t.Parallel()
	o := newOffice("ab")
	o.say("M", 1, Maintenance)
	equal(t, "maintenance", o.send(1), "M1a")
	o.say("E", 1, EndedIncident)
	o.say("X", 1, OpenIncident)
	o.say("Y", 1, OpenIncident)
	equal(t, "an incident", o.send(1), "X1a")
	o.say("X", 2, OpenIncident)
	equal(t, "the rest", o.send(all), "Y1a Y1b X2b X2a E1a E1b M1b")
}

func TestNobodyGetsThePast(t *testing.T) {
	t.Parallel()
	o := newOffice("")
	o.say("X", 1, OpenIncident)
	o.after(time.Minute)
	o.join("a")
	equal(t, "before she came", o.send(all), "")
	equal(t, "stored positions", len(o.Positions), 0)
	o.say("X", 2, OpenIncident)
	o.after(clockSlack)
	o.join("b")
	o.after(365 * day)
	o.join("c")
	o.after(-365 * day)
	o.list = o.list.With(Edits{{ID: "d", Address: "unconfirmed@example.com"}})
	equal(t, "with wrong clocks", o.send(all), "X2a X2b X2c")
	o.say("X", 3, EndedIncident)
	o.say("Y", 1, EndedIncident)
	o.after(BeginWithin)
	equal(t, "only an end is sent late", o.send(all), "X3a X3b X3c")
}

func TestWhatWasSaidWhileMailWasOffIsNotSent(t *testing.T) {
	t.Parallel()
	o := newOffice("ab")
	o.say("X", 1, OpenIncident)
	o.say("Z", 1, OpenIncident)
	o.send(1)
	o.say("X", 2, OpenIncident)
	o.say("Y", 1, OpenIncident)
	for i := range o.updates {
		o.updates[i].WhileOff = true
	}
	equal(t, "mails", o.send(all), "")
	equal(t, "busy", o.Busy(o.list, o.now), false)
}

func TestOldPositionsAreForgottenButNothingIsRepeated(t *testing.T) {
	t.Parallel()
	o := newOffice("a")
	for i := range keptPositions + 5 {
		o.say(fmt.Sprint(i, "-"), 1, EndedIncident)
	}
	equal(t, "mails", len(strings.Fields(o.send(all))), keptPositions+5)
	o.after(day)
	o.say("X", 1, OpenIncident)
	equal(t, "the next day", o.send(all), "X1a")
	for _, jump := range []time.Duration{365 * day, -365 * day} {
		o.after(jump)
		equal(t, "after a jump", o.send(all), "")
	}
	equal(t, "positions", len(o.Positions), keptPositions)
}

// Whatever happens meanwhile, whoever stays on the list gets the last update, and gets none twice or after a newer one.
func TestEverybodyGetsTheLastWordOnce(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		const stay, others = "bdfh", "acegi"
		o, latest, got := newOffice(stay), map[string]int{}, map[string]int{}
		o.atOnce = rapid.IntRange(1, MostAtOnce).Draw(t, "at once")
		one := func(of string) string { return rapid.SampledFrom(strings.Split(of, "")).Draw(t, "one") }
		send := func(batches int) {
			o.after(time.Minute)
			for mail := range strings.FieldsSeq(o.send(batches)) {
				topic, to := mail[:1], mail[len(mail)-1:]
				if o.server[ID(to)] != Accepted {
					continue
				}
				if got[topic+to] == latest[topic] || mail != fmt.Sprint(topic, latest[topic], to) {
					t.Fatalf("%s is doubled or outdated", mail)
				}
				got[topic+to] = latest[topic]
			}
		}
		t.Repeat(map[string]func(*rapid.T){
			"send":  func(*rapid.T) { send(1) },
			"join":  func(*rapid.T) { o.join(ID(one(others))) },
			"leave": func(*rapid.T) { o.leave(ID(one(others))) },
			"server": func(t *rapid.T) {
				o.answers(rapid.SampledFrom([]Outcome{Accepted, PutOff, Denied, Unreachable}).Draw(t, "outcome"), one(stay+others))
			},
			"say": func(*rapid.T) {
				topic := one("XY")
				latest[topic]++
				o.say(topic, latest[topic], OpenIncident)
			},
		})
		clear(o.server)
		o.after(longestPause)
		send(all)
		for topic, number := range latest {
			for _, to := range stay {
				if got[topic+string(to)] != number {
					t.Fatalf("%c lacks %s%d", to, topic, number)
				}
			}
		}
	})
}
