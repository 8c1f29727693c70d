package subscriber

import (
	"fmt"
	"testing"
	"time"
)

func TestOneAddressSaysNothingAboutTheAccount(t *testing.T) {
	t.Parallel()
	for _, outcome := range []Outcome{PutOff, Denied, Refused, NoMailbox} {
		o := newOffice("a")
		o.answers(outcome, "a")
		o.say("X", 1, OpenIncident)
		for range 3 {
			o.send(all)
			o.Note("a", Result{Outcome: outcome}, o.now)
			o.after(time.Minute)
		}
		equal(t, "after updates and links", o.Failure, Failure{})
		o.Note("b", Result{}, o.now)
		o.Note("c", Result{Outcome: outcome}, o.now)
		equal(t, "with an accepted mail between two", o.Failure, Failure{})
	}
}

func TestAProbeEndsOnlyWhatItHasTried(t *testing.T) {
	t.Parallel()
	for r, stays := range map[Result]bool{{Outcome: Unreachable}: false, {Outcome: Unusable}: false, {Outcome: PutOff, BlamesSender: true}: true} {
		var m Mailing
		m.Note("a", r, start)
		m.SettleProbe(Result{Outcome: Unreachable}, start)
		m.SettleProbe(Result{}, start)
		equal(t, fmt.Sprint(r), m.Failure.IsProblem(start.Add(time.Minute)), stays)
	}
}

func TestProbesAreFew(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		people      string
		outcome     Outcome
		least, most int
	}{{"", Accepted, 1, 1}, {"a", Accepted, 24, 24}, {"a", Unusable, 25, 35}, {"a", Unreachable, 25, 45}} {
		o := newOffice(c.people)
		probes := 0
		for ; o.now.Sub(start) < day; o.after(time.Second) {
			if o.ProbeIsDue(o.list, probes == 0, o.now) {
				o.SettleProbe(Result{Outcome: c.outcome}, o.now)
				probes++
			}
		}
		if probes < c.least || probes > c.most {
			t.Errorf("%d probes in a day, want %+v", probes, c)
		}
	}
}

func TestASkippedUpdateIsCountedOnce(t *testing.T) {
	t.Parallel()
	o := newOffice("ab")
	o.SettleProbe(Result{}, o.now)
	for i := range keptPositions + 5 { // These are sent, and some are forgotten.
		o.say(fmt.Sprint(i, "-"), 1, EndedIncident)
	}
	o.send(all)
	o.after(time.Minute)
	o.say("X", 1, OpenIncident)
	o.say("Y", 1, OpenIncident)
	o.after(day)
	o.join("c")
	for range 3 {
		equal(t, "mails", o.send(all), "")
		equal(t, "lost", o.Loss.Mails, 4)
	}
	o.Mailing = Mailing{}
	o.send(all)
	o.SettleProbe(Result{}, o.now)
	o.send(all)
	equal(t, "lost after a restore has dropped the record", o.Loss.Mails, 0)
}

func TestALinkThatWasNeverSentCanBeAskedForAgain(t *testing.T) {
	b := newBook(t)
	for outcome, want := range map[Outcome]struct{ again, lost int }{Accepted: {}, Unclear: {}, PutOff: {1, 1}, Denied: {1, 1}, Refused: {1, 0}} {
		var m Mailing
		b.List = nil
		b.apply(b.Ask(secret, ann, b.now))
		equal(t, "lost if it is never tried", b.ExpiredUnsent(b.now.Add(RequestLife)), 1)
		for range 60 {
			if e, due := b.NextRequest(b.now); due {
				m.NoteLink(e, Result{Outcome: outcome}, b.now)
				b.apply(b.SettleRequest(e.ID, Result{Outcome: outcome}, b.now), nil)
			}
			b.after(time.Minute)
		}
		equal(t, fmt.Sprint("lost after outcome ", outcome), m.Loss.Mails+b.ExpiredUnsent(b.now.Add(RequestLife)), want.lost)
		equal(t, fmt.Sprint("links after outcome ", outcome), b.enter(ann, ann), want.again)
	}
}

func TestALostLinkOutlastsItsRequestUnlessItWasATypo(t *testing.T) {
	t.Parallel()
	for isTypo, lost := range map[bool]int{true: 0, false: 1} {
		var m Mailing
		m.NoteLink(Entry{Request: Request{Retry: Retry{Tries: requestTries}}}, Result{Outcome: PutOff, BlamesAddress: isTypo}, start)
		m.Advance(nil, nil, start.Add(RequestLife))
		equal(t, fmt.Sprint("lost with a typo: ", isTypo), m.Loss.Mails, lost)
	}
}

func TestARevokedPasswordReplacesAnotherFailure(t *testing.T) {
	t.Parallel()
	var m Mailing
	m.Note("a", Result{Outcome: PutOff, BlamesSender: true, Text: "quota"}, start)
	m.SettleProbe(Result{Outcome: Unusable, Text: "password"}, start)
	equal(t, "the failure", m.Failure.Text, "password")
}
