package subscriber

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

func TestOneAddressHoldsUpNobody(t *testing.T) {
	t.Parallel()
	o := newOffice("abcdefg")
	o.server = map[ID]Outcome{"a": Refused, "b": NoMailbox, "d": Unclear, "e": PutOff, "g": PutOff}
	o.say("X", 1, OpenIncident)
	equal(t, "first attempts", o.send(all), "X1a X1b X1c X1d X1e X1f X1g")
	equal(t, "set aside at once", o.list.Counts().Aside, 1)
	equal(t, "waiting", o.Waiting(o.list, o.now), 4)
	o.leave("g")
	o.after(firstPause)
	equal(t, "second attempts", o.send(all), "X1a X1d X1e")
	equal(t, "refused twice", o.list.Find("a").Aside, Aside{o.now, "no"})
	o.after(firstPause)
	equal(t, "in the longer pause", o.send(all), "")
	for range mostTries - 2 {
		o.after(longestPause)
		equal(t, "further attempts", o.send(all), "X1e")
		equal(t, "the account's failure", o.Failure, Failure{})
		equal(t, "its pause", o.pause, 0)
	}
	equal(t, "given up", o.givenUp, 1)
	equal(t, "the loss", o.Loss, Loss{1, o.now, "no"})
	equal(t, "busy", o.Busy(o.list, o.now), false)
}

func TestAServerThatRefusesEverybodySetsNobodyAside(t *testing.T) {
	t.Parallel()
	for people, refused := range map[string]string{"ab": "ab", "abcdefghijk": "bcdefghijk"} {
		o := newOffice(people)
		o.answers(Refused, refused)
		o.say("X", 1, OpenIncident)
		o.send(all)
		equal(t, "a pause after a long row", o.pause > 0, len(refused) == longRow)
		o.after(problemAfter)
		o.send(all)
		equal(t, "set aside", o.list.Counts().Aside, 0)
		equal(t, "a problem", o.Failure.IsProblem(o.now), true)
		clear(o.server)
		o.after(time.Minute)
		o.send(1)
		equal(t, "a problem after a mail was accepted", o.Failure.IsProblem(o.now), false)
		equal(t, "the others", len(strings.Fields(o.send(all))), len(refused)-1)
	}
}

func TestAServerThatKnowsNoMailboxIsAProblem(t *testing.T) {
	t.Parallel()
	for _, people := range []string{"ab", "abcdef"} {
		o := newOffice(people)
		o.answers(NoMailbox, people)
		o.say("X", 1, OpenIncident)
		o.send(all)
		o.after(problemAfter)
		o.send(all)
		o.say("X", 2, OpenIncident)
		o.send(all)
		equal(t, "set aside", o.list.Counts().Aside, min(len(people), shortRow))
		equal(t, "a problem", o.Failure.IsProblem(o.now), true)
	}
}

func TestScatteredDeadMailboxesAreSetAsideAtOnce(t *testing.T) {
	t.Parallel()
	o := newOffice("abcdefg")
	o.answers(NoMailbox, "abcefg")
	o.say("X", 1, OpenIncident)
	o.send(all)
	equal(t, "set aside", o.list.Counts().Aside, 6)
}

func TestARefusedTextHoldsUpNoOtherUpdate(t *testing.T) {
	t.Parallel()
	o := newOffice("abcdefghijk")
	o.answers(Denied, "abcdefghijk")
	o.say("X", 1, OpenIncident)
	o.say("Y", 1, OpenIncident)
	o.send(longRow)
	equal(t, "next", o.send(1), "Y1a")
}

func TestScatteredFailuresAreNotTheAccounts(t *testing.T) {
	t.Parallel()
	for refused, want := range map[string]int{"bcdefghijlm": 11, "bcdefghijlmnopqrst": 0} {
		o := newOffice("abcdefghijklmnopqrstu")
		o.answers(Refused, refused)
		o.say("X", 1, OpenIncident)
		for range o.list {
			o.send(1)
			o.after(firstPause)
		}
		equal(t, "set aside during the round", o.list.Counts().Aside, 0)
		o.send(all)
		equal(t, "afterwards", o.list.Counts().Aside, want)
		equal(t, "the account fails", o.Failure.Text != "", want == 0)
	}
}

func TestRetriesTakeTurnsWithTheRound(t *testing.T) {
	t.Parallel()
	o := newOffice("abcde")
	o.answers(PutOff, "ab")
	o.say("X", 1, OpenIncident)
	o.send(2)
	o.after(firstPause)
	equal(t, "attempts", o.send(all), "X1a X1c X1b X1d X1e")
	o.after(time.Minute)
	o.say("M", 1, Maintenance)
	equal(t, "after the round", o.send(1), "M1a")
}

func TestARoundWaitsForRoomAmongItsRetries(t *testing.T) {
	b := newBook(t)
	b.apply(b.Add(secret, many(mostRetries+10), start))
	o := newOffice("")
	o.list = b.List
	o.say("X", 1, OpenIncident)
	o.Advance(o.updates, o.list, o.now)
	for i, e := range o.list {
		o.server[e.ID] = PutOff
		if i < mostRetries-MostAtOnce {
			o.Settle(Batch{o.updates[0], []Entry{e}}, []Result{{Outcome: PutOff}}, o.now)
		}
	}
	equal(t, "further attempts", len(strings.Fields(o.send(all))), 1)
	equal(t, "waiting", o.Waiting(o.list, o.now), len(o.list))
}

func TestAFailingAccountKeepsThePositionForAWeek(t *testing.T) {
	t.Parallel()
	o := newOffice("abc")
	o.atOnce = 2
	o.answers(Unreachable, "abc")
	o.say("X", 1, OpenIncident)
	equal(t, "attempts", o.send(3), "X1a X1b X1a X1a")
	equal(t, "the first pause", o.pause, shortestBreak)
	equal(t, "a problem at once", o.Failure.IsProblem(o.now), false)
	o.after(EndWithin)
	equal(t, "the last attempt", o.send(1), "X1a")
	equal(t, "the last pause", o.pause, longestBreak)
	o.after(time.Second)
	equal(t, "after a week", o.send(2), "")
	equal(t, "given up", o.Loss, Loss{Mails: 3, Time: o.now})
	o.after(lossShownFor)
	o.send(1)
	equal(t, "the loss after some days", o.Loss, Loss{})
	equal(t, "the account is still a problem", o.Failure.IsProblem(o.now), true)
	before := Audience{Counts: new(TallyOf(o.list, o.Mailing, o.now))}.Text()
	equal(t, "whoever writes an update is told", strings.Contains(before, "account fails"), true)
	o.Advance(nil, nil, o.now)
	equal(t, "a failing login without subscribers", o.LoginFails(), true)
	o.Note("a", Result{Outcome: PutOff, BlamesSender: true}, o.now)
	o.Advance(nil, nil, o.now)
	equal(t, "a quota without subscribers", o.Failure, Failure{})
	equal(t, "busy", o.Busy(o.list, o.now), false)
}

func TestOnlyTheAccountPausesAfterALink(t *testing.T) {
	t.Parallel()
	for outcome, want := range map[Outcome]string{
		PutOff: "0s false false", Refused: "0s false false", Denied: "0s false true", Unreachable: "2s false true", Unusable: "2m0s true true",
	} {
		var m Mailing
		m.Note("b", Result{Outcome: outcome}, start)
		pause := m.Note("a", Result{Outcome: outcome}, start)
		m.Advance(nil, List{{ID: "a", Address: ann, Request: Request{Time: start}}}, start)
		equal(t, "pause, problem now and later", fmt.Sprint(pause, m.Failure.IsProblem(start), m.Failure.IsProblem(start.Add(time.Minute))), want)
		m.Note("a", Result{}, start)
		equal(t, "after an accepted mail", m.Failure, Failure{})
	}
}

func TestTheOldestRetriesMakeRoom(t *testing.T) {
	b := newBook(t)
	b.apply(b.Add(secret, many(mostRetries-10), start))
	m := Mailing{Positions: []Position{{Time: start, Done: true}, {Time: start, Done: true}}}
	for _, e := range b.List {
		m.Positions[0].putOff(e.ID, Retry{})
		m.Positions[1].putOff(e.ID, Retry{})
	}
	equal(t, "given up", m.Advance(nil, b.List, start), mostRetries-20)
	equal(t, "left of the older update", len(m.Positions[0].Retries), 10)
	equal(t, "given up after a week", m.Advance(nil, b.List, start.Add(8*day)), mostRetries)
	equal(t, "waiting then", m.Waiting(b.List, start), 0)
}

func TestPace(t *testing.T) {
	t.Parallel()
	equal(t, "at once", [3]int{AtOnce(30), AtOnce(120), AtOnce(6000)}, [3]int{1, 2, MostAtOnce})
	equal(t, "45 mails", Takes(45, 30), 90*time.Second)
}
