package subscriber

import (
	"iter"
	"time"
)

// Position is how far the latest update about a topic has come.
type Position struct {
	Topic  string    `json:"topic"`
	Key    string    `json:"key"` // of the update, like the next two
	Number int       `json:"number"`
	Time   time.Time `json:"time"`

	Start ID   `json:"start,omitempty"` // the round through the list begins after this id, and ends with it
	Last  ID   `json:"last,omitempty"`  // up to here, everybody has had an attempt; empty: nobody yet
	Done  bool `json:"done,omitempty"`  // the round is over

	Retries map[ID]Retry `json:"retries,omitempty"` // those whose attempt has failed
	Retried bool         `json:"retried,omitempty"` // the last attempt was one of theirs
	Sent    int          `json:"sent,omitempty"`
	Failed  int          `json:"failed,omitempty"` // first attempts, since the last mail was accepted
}

func (p *Position) finished() bool { return p.Done && len(p.Retries) == 0 }

// clockSlack is for the clocks of two nodes: one adds a subscriber, and the other dates the next update.
const clockSlack = 2 * time.Second

// isFor reports whether somebody gets the update. If she has subscribed in the future, a clock was wrong, and she gets it.
func (p *Position) isFor(e Entry, now time.Time) bool {
	cameLater := e.Since.Sub(p.Time) > clockSlack && e.Since.Sub(now) <= clockSlack
	return e.Subscribed() && !cameLater
}

// ahead returns those who have had no attempt yet, in their order.
func (p *Position) ahead(l List, now time.Time) iter.Seq[Entry] {
	return func(yield func(Entry) bool) {
		for _, stretch := range p.rest(l) {
			for _, e := range stretch {
				if p.isFor(e, now) && !yield(e) {
					return
				}
			}
		}
	}
}

// rest returns the stretches of the list that the round has yet to pass.
func (p *Position) rest(l List) []List {
	start := l.upTo(p.Start)
	last := l.upTo(p.Last)
	switch {
	case p.Done:
		return nil
	case p.Last == "":
		return []List{l[start:], l[:start]}
	case p.Last > p.Start:
		return []List{l[last:], l[:start]}
	default: // It has wrapped around.
		return []List{l[last:start]}
	}
}

// upTo returns the number of entries up to an id, which may have left the list.
func (l List) upTo(id ID) int {
	i, found := l.search(id)
	if found {
		return i + 1
	}
	return i
}

// dueAgain returns those whose next attempt is due. Whoever was refused for good waits while the round goes on.
func (p *Position) dueAgain(l List, now time.Time) iter.Seq[Entry] {
	return func(yield func(Entry) bool) {
		for _, e := range l {
			retry, failed := p.Retries[e.ID]
			mustWait := retry.Refused && p.goesOn()
			isDue := failed && !mustWait && retry.isDue(now)
			if isDue && !yield(e) {
				return
			}
		}
	}
}

// goesOn reports whether the round has further first attempts, and room for their retries.
func (p *Position) goesOn() bool { return !p.Done && len(p.Retries)+MostAtOnce <= mostRetries }

// makesProgress reports whether the round goes on, and the server takes its mails. A filter may refuse the text of one update.
func (p *Position) makesProgress() bool { return p.goesOn() && p.Failed < longRow }

// next returns who gets an attempt now. First attempts and retries take turns, because a server may put every new recipient off.
func (p *Position) next(l List, most int, now time.Time) []Entry {
	again := first(most, p.dueAgain(l, now))
	retriesAreNext := len(again) > 0 && !p.Retried
	if retriesAreNext || !p.goesOn() {
		return again
	}
	return first(most, p.ahead(l, now))
}

// waiting returns how many people have yet to get the update.
func (p *Position) waiting(l List, now time.Time) int {
	n := len(p.Retries)
	for range p.ahead(l, now) {
		n++
	}
	return n
}

func first(n int, all iter.Seq[Entry]) (some []Entry) {
	for e := range all {
		some = append(some, e)
		if len(some) == n {
			break
		}
	}
	return some
}
