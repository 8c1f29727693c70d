package sim

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/mail/smtp"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/delivery"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/unheard"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// The stories of this file are about the safety net. Their outages are long, and their teams have gaps: patterns that miss a host, no
// operator, mailboxes that take calls, and channels that fail for good. Each node runs the real unheard.Witness beside its mailer.

const (
	hearingLasts = 45 * time.Minute
	judgeEvery   = 5 * time.Second

	hook     = "webhook/log"
	operator = "ops@example.com"
	webTeam  = "web@example.com"
	late     = "ntfy/late" // whom an edit adds
	dbRota   = "rota/db"
)

// dbTeam takes turns in this order.
var dbTeam = []member{
	{"ida", []events.PersonStep{step("call/ida", 0), step("twilio/ida", 2*time.Minute)}},
	{"joe", []events.PersonStep{step("twilio/joe", 0), step("call/joe", time.Minute)}},
	{"kim", []events.PersonStep{step("call/kim", 0)}},
}

// mailbox is what the mailer's shell makes of a call that a mailbox has taken.
var mailbox = &refusal{
	&smtp.Failure{Step: smtp.RcptTo},
	outbox.Failure{
		Fault: outbox.BadAddress, InVain: phone.Unacknowledged,
		Text: "the call at 00:00:00 UTC was answered, perhaps by a mailbox, but nobody acknowledged it",
	},
}

// sabotage is a fault of all mailers that nobody has thought of.
type sabotage int

const (
	noSabotage    sabotage = iota
	dropsNotices           // they never reach the queue
	dropsMessages          // they count as sent, and never arrive
)

// Hearing is one story about the safety net.
type Hearing struct {
	*World
	files           events.Contribution // as they are now
	undelivered     map[string]bool     // the carrier refuses each SMS to these
	calm            bool                // no node, link or stream fails
	unwitnessed     bool                // the nodes have no witness, as before the safety net
	wantsOnlyAlarms bool                // the judge doesn't mind that a channel which works gets nothing
	witnesses       []*witness          // by node
	acknowledgeable []string            // the calls that people can acknowledge
	watched         map[string]*watched
	judge           func()
}

// witness is a node's second opinion, with a shell that decides nothing.
type witness struct {
	*unheard.Witness
	life                          int // of its node
	edition                       *team
	deliveries, remarks, silences int // how many it has read
	unheard                       []unheard.Outage
}

// emptyHearing returns three nodes, to which nothing happens yet.
func emptyHearing(seed uint64) *Hearing {
	w := &World{
		rng: rand.New(rand.NewPCG(seed, 0x756e6865617264)), now: start, end: start.Add(hearingLasts), format: events.Format,
		agree: 2, Stats: Stats{}, excuses: map[limit]int{}, substitutes: map[string]bool{},
	}
	w.net.w, w.people.w = w, w
	for i := range 3 {
		n := newNode(w, i)
		n.presence = outbox.Present{Node: n.name, Site: n.site, Plugins: []string{"ssh"}, Arbiter: true}
		w.nodes = append(w.nodes, n)
	}
	w.bus.open(w)
	w.log = outageLog{stream: w.bus.outages, last: map[events.Check]uint64{}}
	return &Hearing{World: w, undelivered: map[string]bool{}, witnesses: make([]*witness, len(w.nodes)), watched: map[string]*watched{}}
}

// NewHearing prepares a story.
func NewHearing(seed uint64) *Hearing {
	h := emptyHearing(seed)
	w := h.World
	h.judge = h.verdict
	h.planChecks()
	h.planRecipients()
	h.planChannels()
	h.planEdits()
	w.people.acknowledge = pick(w, 0, 0, 0.3)
	if w.chance(0.3) {
		h.planSilence()
	}
	if h.calm = w.chance(0.7); !h.calm {
		w.planFaults()
	}
	return h
}

// within returns a time of the story.
func (h *Hearing) within(shortest, longest time.Duration) span {
	from := start.Add(h.between(15*time.Second, 25*time.Minute).Round(time.Second))
	return span{from, from.Add(h.between(shortest, longest).Round(time.Second))}
}

func (h *Hearing) planChecks() {
	remind := pick(h.World, 0, 0, 12*time.Minute)
	for _, name := range []string{"gw", "db1", "web1", "www1"} {
		c, file := h.addCheck(events.Check{Host: name, Test: "ssh"}, remind), events.HostFile{Host: name, Edited: longAgo}
		c.def.NoRecipients = h.chance(0.1)
		if name != "gw" && h.chance(0.2) {
			c.parent, file.Parents = h.hosts[0], []string{h.hosts[0].name}
		}
		if h.chance(0.1) {
			s := h.within(time.Minute, 15*time.Minute)
			file.Windows, file.Planned = []events.Window{{From: s.from, Until: s.until}}, longAgo
		}
		h.files.Hosts = append(h.files.Hosts, file)
		if h.chance(0.7) {
			from := start.Add(h.between(15*time.Second, 12*time.Minute))
			h.at(from, func() { h.fail(c, 1) })
			h.at(pick(h.World, never, from.Add(h.between(20*time.Minute, 30*time.Minute)), from.Add(h.upTo(10*time.Minute))), func() { h.fail(c, -1) })
		}
	}
}

func (h *Hearing) planRecipients() {
	w := h.World
	for _, r := range []events.Recipient{
		{Address: dbRota, Hosts: []string{"db*"}, Next: events.Millis(pick(w, 0, 3*time.Minute))},
		{Address: webTeam, Hosts: []string{"web*", "gw"}},
		{Address: operator, Hosts: []string{pick(w, "gw", "off")}, Operator: true},
		{Address: hook, Hosts: []string{pick(w, "*", "web*", "db*")}},
	} {
		if w.chance(0.7) {
			h.files.Recipients = append(h.files.Recipients, h.timed(r))
		}
	}
	turn := events.Turn{Days: 1, First: start.AddDate(0, 0, -1).Format(time.DateOnly), At: start.Add(pick(w, 9*time.Minute, 12*time.Hour)).Format("15:04")}
	for _, m := range dbTeam {
		turn.People = append(turn.People, events.PersonRecipient(m.name))
		h.files.Logins.People = append(h.files.Logins.People, events.Person{Name: m.name, Steps: m.steps, Edited: longAgo})
		if w.chance(0.25) {
			h.files.Absences = append(h.files.Absences, events.Absence{Person: m.name, From: longAgo, Until: pick(w, start.Add(15*time.Minute), never)})
		}
	}
	h.files.Node, h.files.Rotas = "n0", []events.Rota{{Name: "db", Turns: []events.Turn{turn}, Edited: longAgo}}
	h.publish()
}

// timed sometimes gives a recipient a delay, or hours that begin later.
func (h *Hearing) timed(r events.Recipient) events.Recipient {
	r.Edited = longAgo
	switch {
	case r.Address == hook:
	case h.chance(0.2):
		r.After = events.Millis(pick(h.World, 3*time.Minute, 10*time.Minute, time.Hour))
	case h.chance(0.2):
		r.When = []events.Window{{From: start.Add(pick(h.World, 15*time.Minute, 2*time.Hour)), Until: start.Add(20 * time.Hour)}}
	}
	return r
}

// planChannels decides which messages wake nobody, for the whole story or for a part of it.
func (h *Hearing) planChannels() {
	w := h.World
	fails := func(to string, r *refusal, share float64) {
		if w.chance(share) {
			when := pick(w, always[0], always[0], span{start, start.Add(w.between(time.Minute, 25*time.Minute))})
			w.servers = append(w.servers, serverFault{span: when, recipient: to, refusal: r, share: 1})
		}
	}
	asleep := pick(w, 0.3, 0.6, 1)
	for _, m := range dbTeam {
		fails("call/"+m.name, mailbox, asleep)
		h.undelivered["twilio/"+m.name] = w.chance(asleep)
	}
	for i := range w.servers {
		w.servers[i].stalls = 25 * time.Second // The phone rings first.
	}
	fails("", pick(w, unreachable, refusals[4]), 0.25)
	fails(webTeam, pick(w, noSuchUser, mailboxFull), 0.3)
	fails(operator, pick(w, noSuchUser, mailboxFull), 0.2)
	fails(hook, mailboxFull, 0.2)
}

func (h *Hearing) planEdits() {
	w := h.World
	for range pick(w, 0, 1, 1, 2, 3) {
		c, who, extra := pick(w, w.hosts...), pick(w, dbTeam...).name, h.timed(events.Recipient{Address: late})
		without := func(address string) []events.Recipient {
			return slices.DeleteFunc(slices.Clone(h.files.Recipients), func(r events.Recipient) bool { return r.Address == address })
		}
		change := pick(w,
			func() { h.files.Recipients = without(webTeam) },
			func() { h.files.Recipients = without(dbRota) },
			func() { h.files.Recipients = without(operator) },
			func() { extra.Edited = w.now; h.files.Recipients = append(without(late), extra) },
			func() { extra.Edited = w.now; h.files.Recipients = append(without(late), extra) },
			func() { c.def.NoRecipients = !c.def.NoRecipients },
			func() {
				h.files.Absences = append(slices.Clone(h.files.Absences), events.Absence{Person: who, From: w.now, Until: never})
			})
		w.edit(start.Add(w.upTo(30*time.Minute)), func() {
			change()
			w.count("edits")
			h.publish()
		})
	}
}

// publish stores the files as a new edition.
func (h *Hearing) publish() {
	h.files.Checks = nil
	for _, c := range h.hosts {
		h.files.Checks = append(h.files.Checks, c.def)
	}
	h.describeFiles()
	h.publishCatalog(team{entries: h.files.Recipients}, events.Merge([]events.Contribution{h.files}))
}

func (h *Hearing) planSilence() {
	when, pattern := h.within(time.Minute, 15*time.Minute), pick(h.World, "*", pick(h.World, h.hosts...).name)
	h.whenLed(h.bus.remarked, when.from, func() {
		s := encoded(h.World, events.Silence{ID: "s", Pattern: pattern, From: h.now, Until: later(when.until, h.now), By: "ann"})
		h.count("silences")
		h.logf("%s is silenced until %.3f", s.Pattern, second(s.Until))
		h.bus.silences = append(h.bus.silences, stored[events.Silence]{message: s, at: h.now})
		h.net.tell(h.bus.remarked.leader, ofRemarks, outbox.Silenced{Silence: s})
	})
}

// Traced makes the story write down what happens.
func (h *Hearing) Traced() *Hearing {
	h.trace = new(bytes.Buffer)
	h.describeFiles()
	for _, f := range h.servers {
		h.logf("PLAN: messages to %q fail until %.0f: %v", f.recipient, second(f.until), f.refusal)
	}
	h.logf("PLAN: SMS that are not delivered: %v", h.undelivered)
	return h
}

func (h *Hearing) describeFiles() {
	for _, r := range h.files.Recipients {
		h.logf("FILES: %s for %v, operator: %v, after %v, next %v, from %.0f", r.Address, r.Hosts, r.Operator, r.After, r.Next, max(0, second(hours(&r)[0].from)))
	}
	for _, a := range h.files.Absences {
		h.logf("FILES: %s is away until %.0f", a.Person, second(a.Until))
	}
	for _, f := range h.files.Hosts {
		h.logf("FILES: %s, behind %v, maintenance: %v", f.Host, f.Parents, len(f.Windows) > 0)
	}
	for _, c := range h.hosts {
		h.logf("FILES: %s, nobody is wanted: %v", c.name, c.def.NoRecipients)
	}
}

// Run plays the story and returns which rules were broken.
func (h *Hearing) Run() []string {
	reported := 0
	var look func()
	look = func() {
		reported = h.reportUndelivered(reported)
		for _, n := range h.nodes {
			if n.works() && !h.unwitnessed {
				h.secondOpinion(n)
			}
		}
		h.judge()
		h.after(judgeEvery, look)
	}
	h.after(judgeEvery, look)
	return h.play(func() {})
}

// reportUndelivered takes back the SMS that the carrier refuses, as the mailers do when Twilio says so. It looks at the deliveries from
// one on, and returns where to go on.
func (h *Hearing) reportUndelivered(from int) int {
	if !h.bus.sent.leads {
		return from
	}
	all := h.bus.deliveries
	for _, x := range all[from:] {
		if d := x.message; d.Outcome == events.Sent && h.undelivered[d.Recipient] {
			d.Outcome, d.Time = events.Failed, h.now
			delivery.SetAnswer(&d, delivery.AnswerUndelivered(30034, d.Recipient))
			d = encoded(h.World, d)
			h.count("undelivered SMS")
			h.bus.putDelivery(d, h.now)
			h.net.tell(h.bus.sent.leader, ofDeliveries, outbox.Delivered{Delivery: d})
		}
	}
	return len(all)
}

// secondOpinion does for a node what the arbiter's shell does.
func (h *Hearing) secondOpinion(n *node) {
	if x := h.witnesses[n.number]; x == nil || x.life != n.life {
		h.witnesses[n.number] = &witness{Witness: unheard.New(), life: n.life}
		h.witnesses[n.number].Acknowledgeable(h.acknowledgeable)
	}
	x, now := h.witnesses[n.number], n.clock()
	majority := h.log.serves(n)
	lost := x.Majority(majority, now)
	if x.Overlooked(now) || lost {
		x.deliveries, x.remarks, x.silences = 0, 0, 0
	}
	if !lost && !majority {
		return
	}
	if until, ok := n.anyCopy(); ok {
		x.read(h.World, until, now)
	}
	before := fmt.Sprint(x.unheard)
	x.unheard = x.Judge(now).Unheard
	if h.trace != nil && before != fmt.Sprint(x.unheard) {
		h.logf("%s: UNHEARD %v", n.name, x.unheard)
	}
}

// read gives a witness what a copy of the logs has.
func (x *witness) read(w *World, until, now time.Time) {
	if t := w.team(until); t != x.edition {
		x.edition = t
		x.Configure(t.catalog)
	}
	last := map[events.Check]unheard.Logged{}
	for _, c := range w.hosts {
		if e := w.bus.lastOf(c.name, until); e.Outage != nil {
			last[c.check] = unheard.Logged{Event: e.Outage, Seq: e.Seq}
		}
	}
	x.Read(last)
	follow(w.bus.silences, &x.silences, until, func(s *events.Silence) { x.Silenced(*s) })
	follow(w.bus.remarks, &x.remarks, until, func(r *events.Remark) { x.Remarked(r, now) })
	follow(w.bus.deliveries, &x.deliveries, until, func(d *events.Delivery) { x.Delivered(d, now) })
}

// follow passes the messages of a log that are new, and were stored by some moment.
func follow[T any](log []stored[T], read *int, until time.Time, handle func(*T)) {
	for ; *read < len(log) && !log[*read].at.After(until); *read++ {
		handle(&log[*read].message)
	}
}
