package sim

import (
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/quiet"
)

// These stories about the safety net follow one service, which fails in the ways that have many outages or a reason to be quiet. Their
// judge (hearing_service_judge.go) asks how long the service was really down, and not what became of each outage.

const logChat = "slack/log"

// ailment is how the service fails.
type ailment string

const (
	diesForGood      ailment = "stays down"
	crashLoop        ailment = "crashes again and again"
	twoLoops         ailment = "crashes again and again, recovers, and begins anew"
	flapsThenStays   ailment = "flaps, and then stays down"
	flapsSlowly      ailment = "is down for long, again and again"
	hostAnswers      ailment = "stays down behind a router whose check stays down"
	outlastsParent   ailment = "crashes again and again after its parent has recovered"
	cutOff           ailment = "is cut off"
	restarts         ailment = "restarts now and then"
	afterMaintenance ailment = "restarts in and after maintenance"
)

var ailments = []ailment{
	diesForGood, crashLoop, crashLoop, crashLoop, flapsThenStays, flapsSlowly, hostAnswers, outlastsParent, cutOff, restarts, afterMaintenance,
	twoLoops, twoLoops,
}

// Service is one such story.
type Service struct {
	*Hearing
	ailment          ailment
	app, ssh, router *host                    // the service, another check of its host, and that host's parent
	delays           map[string]time.Duration // of each address
	acknowledged     time.Time                // zero: nobody has since the service recovered
	downtime
}

// NewService prepares a story.
func NewService(seed uint64) *Service {
	s := &Service{Hearing: emptyHearing(seed), ailment: ailments[seed%uint64(len(ailments))], delays: map[string]time.Duration{}}
	s.judge = s.judgeService
	s.flapping = pick(s.World, 0, quiet.FlapsAfter, quiet.FlapsAfter, quiet.FlapsAfter)
	s.roundPause = usualRoundPause
	s.planService()
	s.planAilment(start.Add(s.between(30*time.Second, 2*time.Minute)))
	s.planOnCall()
	if s.chance(0.15) {
		s.planSilence()
	}
	if s.chance(0.25) {
		s.whenLed(s.bus.remarked, start.Add(s.between(3*time.Minute, 35*time.Minute)), s.acknowledge)
	}
	s.calm = s.chance(0.8)
	if !s.calm {
		s.planFaults()
	}
	return s
}

func (s *Service) planService() {
	remind := pick(s.World, 0, 0, 12*time.Minute)
	s.router = s.addCheck(events.Check{Host: "gw", Test: "ssh"}, remind)
	s.app = s.addCheck(events.Check{Host: "db1", Test: "app"}, remind)
	s.ssh = s.addCheck(events.Check{Host: "db1", Test: "ssh"}, remind)
	for _, c := range s.hosts {
		c.def.Interval = events.Millis(interval)
	}
	s.files.Hosts = []events.HostFile{{Host: "db1", Parents: []string{"gw"}, Edited: longAgo}}
}

func (s *Service) planAilment(from time.Time) {
	from = from.Add(time.Minute) // By then each check runs at its interval.
	soon := from.Add(s.between(3*time.Minute, 7*time.Minute))
	switch s.ailment {
	case diesForGood:
		s.takeDown(from, never, s.app)
	case crashLoop:
		s.crashes(from, s.end, pick(s.World, 45*time.Second, 90*time.Second, 3*time.Minute), 12*time.Second)
	case twoLoops:
		s.end = s.end.Add(15 * time.Minute)
		from = s.crashes(from, soon.Add(5*time.Minute), 45*time.Second, 12*time.Second)
		if s.chance(0.5) {
			s.whenLed(s.bus.remarked, from, s.acknowledge)
		}
		s.crashes(from.Add(s.between(6*time.Minute, 10*time.Minute)), s.end, pick(s.World, 45*time.Second, 90*time.Second), 12*time.Second)
	case flapsThenStays:
		s.takeDown(s.crashes(from, soon, 20*time.Second, 20*time.Second), never, s.app)
	case flapsSlowly:
		from = s.crashes(from, soon, 20*time.Second, 20*time.Second)
		s.crashes(from, s.end, pick(s.World, 6*time.Minute, 14*time.Minute), pick(s.World, time.Minute, 5*time.Minute))
	case hostAnswers:
		s.takeDown(from, never, s.router, s.app)
		s.takeDown(from, soon, s.ssh)
	case outlastsParent:
		s.takeDown(from, soon, s.hosts...)
		s.crashes(soon.Add(-time.Second), s.end, time.Minute, 12*time.Second)
	case cutOff:
		s.takeDown(from, never, s.hosts...)
	case restarts:
		for from.Before(s.end) {
			from = s.crashes(from, from.Add(2*time.Minute), 20*time.Second, 30*time.Second).Add(6 * time.Minute)
		}
	case afterMaintenance:
		window := events.Window{From: start, Until: soon.Add(10 * time.Minute).Round(time.Second)}
		s.files.Hosts[0].Windows = []events.Window{window}
		s.files.Hosts[0].Planned = longAgo
		s.crashes(from, window.Until.Add(90*time.Second), 30*time.Second, 15*time.Second)
	}
}

func (s *Service) takeDown(from, until time.Time, checks ...*host) {
	for _, c := range checks {
		s.at(from, func() { s.fail(c, 1) })
		s.at(until, func() { s.fail(c, -1) })
	}
}

// crashes takes the service down and up in turn, each time for up to half longer than given. It returns the end of the last pause.
func (s *Service) crashes(from, until time.Time, down, up time.Duration) time.Time {
	for from.Before(until) {
		back := from.Add(s.between(down, down*3/2))
		s.takeDown(from, back, s.app)
		from = back.Add(s.between(up, up*3/2))
	}
	return from
}

// planOnCall decides who is due when, and whose channels wake nobody.
func (s *Service) planOnCall() {
	w := s.World
	add := func(address string, after, next time.Duration) {
		s.files.Recipients = append(s.files.Recipients, events.Recipient{Address: address, After: events.Millis(after), Next: events.Millis(next), Edited: longAgo})
	}
	for _, to := range []string{logChat, webTeam} {
		if s.chance(0.4) {
			continue
		}
		s.delays[to] = pick(w, 0, 0, 4*time.Minute, 10*time.Minute)
		add(to, s.delays[to], 0)
		if s.chance(0.2) {
			s.servers = append(s.servers, serverFault{span: always[0], recipient: to, refusal: noSuchUser, share: 1})
		}
	}
	after := pick(w, 0, 4*time.Minute, 6*time.Minute)
	next := pick(w, 0, 2*time.Minute)
	add(dbRota, after, next)
	asleep := pick(w, 0, 0.5, 1, 1)
	turn := events.Turn{Days: 1, First: start.AddDate(0, 0, -1).Format(time.DateOnly), At: "12:00"}
	for i, m := range dbTeam {
		turn.People = append(turn.People, events.PersonRecipient(m.name))
		s.files.Logins.People = append(s.files.Logins.People, events.Person{Name: m.name, Steps: m.steps, Edited: longAgo})
		s.acknowledgeable = append(s.acknowledgeable, "call/"+m.name)
		if s.chance(asleep) {
			s.servers = append(s.servers, serverFault{span: always[0], recipient: "call/" + m.name, refusal: mailbox, share: 1, stalls: 25 * time.Second})
			s.undelivered["twilio/"+m.name] = s.chance(0.6)
		}
		for _, step := range m.steps {
			if i == 0 || next > 0 {
				s.delays[step.To] = after + time.Duration(i)*next + step.After.Duration()
			}
		}
	}
	s.files.Node = "n0"
	s.files.Rotas = []events.Rota{{Name: "db", Turns: []events.Turn{turn}, Edited: longAgo}}
	s.publish()
}

// acknowledge acknowledges the service's last outage, also in a pause.
func (s *Service) acknowledge() {
	o := s.log.of(s.app.check)
	if o == nil || s.hasBeenUp(4*time.Minute) {
		return
	}
	if o.Event.Ends() && s.lasted(o.Time, 4*time.Minute) {
		return // It is down again, but no check has seen that yet.
	}
	if o.Event.Ends() {
		s.count("acknowledgements in a pause")
	}
	s.acknowledged = s.now
	s.putRemark(encoded(s.World, events.Remark{
		ID: events.RemarkID(o.Outage, events.Acknowledged, 1), Outage: o.Outage, Check: o.Check, Kind: events.Acknowledged, Step: 1, Time: s.now, By: "ann",
	}))
}
