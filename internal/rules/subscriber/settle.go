package subscriber

import (
	"cmp"
	"slices"
	"time"
)

const (
	mostTries = 100 // for one mail, in about a day
	shortRow  = 3   // so many addresses in a row are set aside at once
	longRow   = 10  // if so many addresses fail in a row, the account is at fault
)

// Settled is what follows from some results.
type Settled struct {
	Aside   map[ID]string // whom to set aside, with the server's reply
	GivenUp int
	Pause   time.Duration // above 0: the account fails, and nothing is to be sent for so long
}

// Settle notes the results of a batch that Next has returned, one for each mail.
func (m *Mailing) Settle(b Batch, results []Result, now time.Time) Settled {
	s := Settled{Aside: map[ID]string{}}
	p := &m.Positions[m.index(b.Update.Topic)]
	if !slices.ContainsFunc(results, func(r Result) bool { return !r.Outcome.ofAccount() }) {
		s.Pause = m.Note(b.To[0].ID, results[0], now)
		return s
	}
	for i, r := range results {
		m.settle(p, b.To[i].ID, r, now, &s)
	}
	if p.Failed >= longRow && !p.Done {
		s.Pause = m.Failure.pause(now)
	}
	return s
}

func (m *Mailing) settle(p *Position, id ID, r Result, now time.Time, s *Settled) {
	retry, isRetry := p.Retries[id]
	delete(p.Retries, id)
	p.Retried = isRetry
	if !isRetry {
		p.Last = id
	}
	// A server that loses each of its replies must not get the same mail all day.
	arrived := r.Outcome == Accepted || r.Outcome == Unclear && isRetry
	if arrived {
		p.Sent++
		p.Failed = 0
		m.Gone = 0
		m.works()
		return
	}
	// A server with wrong settings may refuse everybody for good. So a refusal counts only if it comes again, and the server takes the others.
	// That a mailbox doesn't exist counts at once, unless the server keeps saying it.
	refused := r.Outcome.ofAddress()
	refusedAgain := refused && retry.Refused && p.othersArrive()
	isGone := r.Outcome == NoMailbox && !retry.Refused && m.Gone < shortRow
	switch {
	case isGone || refusedAgain:
		s.Aside[id] = r.Text
		m.Gone++
	case retry.Tries+1 >= mostTries:
		s.GivenUp++
		m.Loss.Add(1, r.Text, now)
	default:
		retry = retry.failed(now)
		retry.Refused = refused
		p.putOff(id, retry)
	}
	if !isRetry {
		p.Failed++
	}
	m.Suspect = cmp.Or(m.Suspect, id)
	if !p.othersArrive() {
		m.suspect(id, r, now)
	}
}

func (p *Position) putOff(id ID, retry Retry) {
	if p.Retries == nil {
		p.Retries = map[ID]Retry{}
	}
	p.Retries[id] = retry
}

func (p *Position) othersArrive() bool {
	mostFail := !p.goesOn() && len(p.Retries) > p.Sent // The server may know only its own domain.
	return p.Sent > 0 && p.Failed < longRow && !mostFail
}
