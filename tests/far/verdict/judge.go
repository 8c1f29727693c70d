package verdict

import (
	"fmt"
	"maps"
	"slices"
	"time"
)

// Kind says which promise is broken.
type Kind string

// The kinds of findings in the inboxes.
const (
	Lost        Kind = "lost"
	Late        Kind = "late"
	Untrue      Kind = "untrue"
	Flood       Kind = "flood"
	WrongPerson Kind = "wrong person"
)

// How often an inbox may get the same news. A node that stops while it sends may double a message.
const (
	mostCopies  = 2
	mostInStorm = 8
)

// A Finding is something that went wrong.
type Finding struct {
	At   time.Time
	Kind Kind
	Text string
}

// String returns the finding as a line of a report.
func (f Finding) String() string { return fmt.Sprintf("%s %s: %s", clock(f.At), f.Kind, f.Text) }

// Verdict is what the inboxes show.
type Verdict struct {
	Findings []Finding
	Doubles  int // how often news was repeated, except in storms
}

func (v *Verdict) add(at time.Time, kind Kind, format string, args ...any) {
	v.Findings = append(v.Findings, Finding{at, kind, fmt.Sprintf(format, args...)})
}

// Judge returns all that is wrong with a story whose faults have ended.
func Judge(s *Story) Verdict {
	var v Verdict
	about := map[*Fault][]Message{}
	for _, m := range s.Messages {
		if m.isDigest() || m.isAboutTurns() {
			continue
		}
		said := m.Says()
		if len(said) == 0 {
			v.add(m.At, Untrue, "the soak has done nothing that explains %v", m)
		}
		for name, state := range said {
			f := s.faultBefore(name, m.At)
			if f == nil || !f.bearsOut(state, m.At) {
				v.add(m.At, Untrue, "%s wasn't %s: %v", name, state, m)
				continue
			}
			about[f] = append(about[f], m)
		}
		for _, name := range m.saysStillDown() {
			if f := s.faultBefore(name, m.At); f == nil || !f.bearsOut(Down, m.At) {
				v.add(m.At, Untrue, "%s wasn't still down: %v", name, m)
			}
		}
	}
	for _, f := range s.Faults {
		v.judgePeople(f, about[f], s.carried(f))
		for _, inbox := range slices.Sorted(maps.Keys(f.delays())) {
			v.judgeInbox(f, inbox, about[f])
		}
	}
	v.judgeHandOvers(s)
	return v
}

// bearsOut reports whether a state is true at a moment after the fault's beginning.
func (f *Fault) bearsOut(state State, at time.Time) bool {
	if state == Down {
		return at.Before(f.To.Add(stale))
	}
	return at.After(f.To) && (state == f.EndsAs || state == WasDown)
}

// judgePeople looks for messages to somebody who wasn't due.
func (v *Verdict) judgePeople(f *Fault, messages []Message, carried time.Duration) {
	longest := f.escalatesUntil().Sub(f.From) + stale
	for _, m := range messages {
		delay, inRota := f.delays()[m.Inbox]
		if !inRota || carried+min(m.At.Sub(f.From), longest) < delay {
			v.add(m.At, WrongPerson, "%s is on call, and %s failed at %s: %v", f.Rota[0], f.Name, clock(f.From), m)
		}
	}
}

// judgeInbox demands the beginning of a fault if the inbox was due, and the end if it has got the beginning.
func (v *Verdict) judgeInbox(f *Fault, inbox string, messages []Message) {
	delay := f.delays()[inbox]
	due := f.From.Add(delay)
	got := slices.DeleteFunc(slices.Clone(messages), func(m Message) bool { return m.Inbox != inbox })
	var beginnings, ends []Message
	for _, m := range got {
		state := m.Says()[f.Name]
		if state == Down || state == WasDown {
			beginnings = append(beginnings, m)
		}
		if state != Down {
			ends = append(ends, m)
		}
	}
	owed := delay == 0 || f.escalatesUntil().After(due.Add(2*stale)) // The first message takes time, and so does this one.
	if !owed && len(got) == 0 {
		return
	}
	v.judgeNews(fmt.Sprintf("DOWN %s to %s", f.Name, inbox), due, beginnings, f.Storm)
	if len(got) == 0 {
		return
	}
	v.judgeNews(fmt.Sprintf("%s %s to %s", f.EndsAs, f.Name, inbox), f.To, ends, f.Storm)
	if last := got[len(got)-1]; len(ends) > 0 && last.Says()[f.Name] == Down {
		v.add(last.At, Untrue, "the last message about %s is %v", f.Name, last)
	}
}

// judgeNews demands that news has arrived, in time, and not too often.
func (v *Verdict) judgeNews(news string, due time.Time, copies []Message, storm bool) {
	if len(copies) == 0 {
		v.add(due, Lost, "%s", news)
		return
	}
	if took := copies[0].At.Sub(due); took > Deadline {
		v.add(due, Late, "%s took %.0f s", news, took.Seconds())
	}
	most := mostInStorm
	if !storm {
		most = mostCopies
		v.Doubles += len(copies) - 1
	}
	if len(copies) > most {
		v.add(due, Flood, "%s came %d times", news, len(copies))
	}
}

// judgeHandOvers looks at the news of each edit of the rota. The first edit creates the rota, and needs none.
func (v *Verdict) judgeHandOvers(s *Story) {
	for i, h := range s.HandOvers {
		until := s.End
		if i+1 < len(s.HandOvers) {
			until = s.HandOvers[i+1].At
		}
		got := map[string][]Message{}
		if i > 0 && until.Sub(h.At) > Deadline {
			got[Phone(h.To)] = nil
		}
		for _, m := range s.Messages {
			if !m.isAboutTurns() || m.At.Before(h.At) || m.At.After(until) {
				continue
			}
			got[m.Inbox] = append(got[m.Inbox], m)
			if person := m.putsOnCall(); person != "" && person != h.To {
				v.add(m.At, Untrue, "%s is on call: %v", h.To, m)
			}
		}
		for inbox, copies := range got {
			v.judgeNews("the edit of the rota to "+inbox, h.At, copies, false)
		}
	}
}
