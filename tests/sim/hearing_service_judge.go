package sim

import (
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/unheard"
)

// The judge has its own numbers, so that it notices a change of the product's.
const (
	badFor, badWithin = 20 * time.Minute, 30 * time.Minute
	recoveredAfter    = 5 * time.Minute
	unheardAfter      = 5 * time.Minute
	// blur is by how much the nodes' times may differ from the service's: checks run at intervals, and clocks differ.
	blur = 30 * time.Second
)

// downtime is how long the service has been down since it last recovered. The truth lies between least and most.
type downtime struct {
	bad         []time.Time // the judgements within badWithin at which it was down without an excuse
	least, most time.Duration
	peak        time.Duration // of most
	crashed     time.Time     // the last crash that most has
	recovered   time.Time     // when it was last up for good; earlier messages are about something else
	alone       bool          // somebody has acknowledged it, so each crash counts alone

	stoodInEarly bool // a call about the crash loop before was missed, so its stand-ins were due before any delay had passed
}

func (s *Service) judgeService() {
	if s.hasBeenUp(recoveredAfter + blur) {
		s.downtime = downtime{peak: s.peak, recovered: s.now}
		s.acknowledged = time.Time{}
	}
	s.countLeast()
	s.countMost()
	if time.Duration(len(s.bad))*judgeEvery >= badFor && s.acknowledged.IsZero() && !s.mayBeExcused() {
		s.checkNotQuiet()
	}
	if s.calm {
		s.checkNobodyIsWoken()
	}
}

func (s *Service) hasBeenUp(d time.Duration) bool { return !s.app.downs.touch(s.now.Add(-d), s.now) }

func (s *Service) isPlanned(at time.Time) bool { return s.isHeld(s.app, &events.Outage{}, at) }

// mayBeExcused reports whether the service may be silenced, in maintenance or cut off, or dmonitor itself has a fault.
func (s *Service) mayBeExcused() bool {
	justNow := s.now.Add(-blur)
	mayBeCutOff := s.router.downs.touch(justNow, s.now) && s.ssh.downs.touch(justNow.Add(-hostAnswersAfter), s.now)
	return mayBeCutOff || s.isPlanned(justNow) || s.isPlanned(s.now.Add(blur)) || s.rough.touch(justNow, never)
}

func (s *Service) countLeast() {
	s.bad = slices.DeleteFunc(s.bad, func(at time.Time) bool { return s.lasted(at, badWithin) })
	if s.hasBeenUp(recoveredAfter - blur) {
		s.least = 0
	}
	if s.app.down && !s.mayBeExcused() {
		s.bad = append(s.bad, s.now)
		s.least += judgeEvery
	}
}

func (s *Service) countMost() {
	justAcknowledged := !s.acknowledged.IsZero() && !s.lasted(s.acknowledged, 2*judgeEvery)
	s.alone = (s.alone || justAcknowledged) && !s.hasBeenUp(recoveredAfter-blur)
	if !s.app.down {
		return
	}
	// The delays of an outage go on in a silence that begins later.
	planned := s.isPlanned(s.app.since.Add(-blur)) && s.isPlanned(s.now.Add(blur))
	isCutOff := s.router.down && s.ssh.downs.touch(s.now.Add(blur-hostAnswersAfter), s.now)
	if planned || isCutOff {
		return
	}
	if !s.crashed.Equal(s.app.since) {
		s.crashed = s.app.since
		if s.alone {
			s.most = 0
		}
		s.most += interval
	}
	s.most += judgeEvery
	s.peak = max(s.peak, s.most)
}

// checkNotQuiet is the promise about a service that was down for 20 of 30 minutes.
func (s *Service) checkNotQuiet() {
	s.note("bad services")
	var lastDelay time.Duration
	for _, to := range slices.Sorted(maps.Keys(s.delays)) {
		lastDelay = max(lastDelay, s.delays[to])
		if !s.works(to) || s.least < s.delays[to]+heardWithin {
			continue
		}
		switch {
		case !s.hasReached(to):
			s.wrong("the service %s, and has not reached %s after %v", s.ailment, to, s.least)
		case s.ailment == flapsThenStays && s.onlyKnowsOfFlapping(to):
			s.wrong("the service %s, and %s only knows that it flaps", s.ailment, to)
		}
	}
	maySeemUp := !s.app.down || !s.lasted(s.app.since, blur)
	mayHaveRecovered := maySeemUp && s.ailment == flapsSlowly // After the first outage of a series, UNHEARD ends at once.
	if s.hasAnsweredCall() || mayHaveRecovered || s.least < lastDelay+unheardAfter+heardWithin {
		return
	}
	if alarms := s.serviceAlarms(); alarms < len(s.nodes) {
		s.wrong("the service %s, nobody has answered a call after %v, and only %d nodes say UNHEARD", s.ailment, s.least, alarms)
	}
	if !s.app.down {
		s.note("services that were unheard in a pause")
	}
	if s.hasReached(logChat) {
		s.note("services that were unheard despite a copy")
	}
}

// checkNobodyIsWoken is the promise that nobody hears of the service before it has been down for her delay, and that UNHEARD has a reason.
func (s *Service) checkNobodyIsWoken() {
	for _, m := range s.post {
		isOwn := func(i letter.Item) bool { return i.Outage.Check == s.app.check && i.Instead == "" }
		isEarly := s.peak == 0 || s.peak+blur < s.delays[m.to]
		if isEarly && slices.ContainsFunc(m.items, isOwn) && !s.stoodIn(m.to) {
			s.wrong("the service %s, and wakes %s after only %v", s.ailment, m.to, s.peak)
		}
	}
	firstDelay := slices.Min(slices.Collect(maps.Values(s.delays)))
	if s.app.down && s.most+blur < firstDelay && s.makesUpForLoopBefore() {
		s.stoodInEarly = true
	}
	if s.lasted(start, hearingLasts-time.Minute) && s.peak+blur < firstDelay {
		s.note("services that woke nobody")
	}
	justAcknowledged := !s.acknowledged.IsZero() && !s.lasted(s.acknowledged, calmEnd)
	switch {
	case s.serviceAlarms() == 0, justAcknowledged:
	case len(s.servers) == 0:
		s.wrong("the service %s, and is UNHEARD although every channel works", s.ailment)
	case s.most+blur < unheardAfter, s.peak+blur < firstDelay+unheardAfter && !s.stoodInEarly:
		s.wrong("the service %s, and is UNHEARD after only %v", s.ailment, s.most)
	}
}

// makesUpForLoopBefore reports whether somebody is notified of this crash instead of a call that was missed before the service recovered.
func (s *Service) makesUpForLoopBefore() bool {
	wasMissed := func(i letter.Item) bool {
		return i.Outage.Check == s.app.check && slices.ContainsFunc(s.post, func(call *message) bool {
			return call.to == i.Instead && call.arrived.Equal(never) && call.began.Before(s.recovered) && call.items[0].Outage.Check == s.app.check
		})
	}
	return slices.ContainsFunc(s.post, func(m *message) bool { return m.began.After(s.app.since) && slices.ContainsFunc(m.items, wasMissed) })
}

func (s *Service) stoodIn(to string) bool {
	return slices.ContainsFunc(s.post, func(m *message) bool {
		return m.to == to && slices.ContainsFunc(m.items, func(i letter.Item) bool { return i.Instead != "" })
	})
}

// lastState returns what the last message that has arrived at an address says about the service; empty: none has.
func (s *Service) lastState(to string) (state string, arrived time.Time) {
	for _, m := range s.post {
		for _, subject := range m.Subjects {
			if m.to == to && subject.Test == s.app.check.Test {
				state = subject.State
				arrived = m.arrived
			}
		}
	}
	return state, arrived
}

func (s *Service) hasReached(to string) bool {
	_, arrived := s.lastState(to)
	return arrived.After(s.recovered)
}

// onlyKnowsOfFlapping reports whether somebody lacks the news that the service stays down. She gets none within a minute of another message.
func (s *Service) onlyKnowsOfFlapping(to string) bool {
	state, arrived := s.lastState(to)
	return state == stateFlapping && arrived.Sub(s.app.since) < staysDown-time.Minute-blur
}

func (s *Service) hasAnsweredCall() bool {
	return slices.ContainsFunc(dbTeam, func(m member) bool { return s.hasReached("call/" + m.name) })
}

func (s *Service) serviceAlarms() int {
	return s.alarmsOf(func(u unheard.Outage) bool { return u.Check == s.app.check })
}

// note counts something once for each story.
func (s *Service) note(what string) { s.Stats[what] = 1 }
