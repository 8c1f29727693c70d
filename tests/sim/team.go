package sim

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// Recipients.
const (
	rota  = "rota/ops"
	all   = "all@example.com"
	boss  = "boss@example.com"
	desk  = "desk@example.com"
	spare = "spare@example.com" // is only somebody's else
	chat  = "slack/ops"
	pager = "pagerduty/ops" // an incident manager
)

var (
	inRota    = []string{"ann@example.com", "ntfy/bob", "carol@example.com"}
	everybody = slices.Concat([]string{all, boss, desk, spare, chat, pager}, inRota, crewSteps)
	longAgo   = start.Add(-48 * time.Hour)
)

func traits(recipient string) outbox.Traits {
	return outbox.Traits{Apart: recipient == pager, Incidents: recipient == pager, NoPauses: recipient == pager}
}

func byMail(recipient string) bool { return strings.Contains(recipient, "@") }

// team is one edition of the configuration.
type team struct {
	span    // when the leader had it
	entries []events.Recipient
	shift   time.Duration // each in the rota is on call for so long
	first   int           // who begins
	edited  time.Time     // of the rota
	crew    *crew         // if the rota has people with steps, instead of addresses
	catalog events.Catalog
	read    time.Time // when the first node could read it
}

// planTeam decides who is notified, and how that changes.
func (w *World) planTeam() {
	t := team{shift: pick(w, 150*time.Second, 5*time.Minute, 2*time.Hour), edited: longAgo}
	for _, address := range pick(w, []string{all}, []string{rota}, []string{rota, boss}, []string{all, pager}, []string{desk, chat},
		[]string{rota, boss, pager}, []string{all, boss, desk}, []string{desk}, []string{rota, desk, chat, pager}) {
		t.entries = append(t.entries, w.planEntry(address))
	}
	t.entries[0].Operator = true
	if w.chance(0.2) {
		s, f := w.sometime(20*time.Second, 3*time.Minute), &w.hostFiles[w.rng.IntN(len(w.hostFiles))]
		f.Windows, f.Planned = []events.Window{{From: s.from, Until: s.until}}, longAgo
		w.planRepair(s)
	}
	w.publishTeam(t)
	for range pick(w, 0, 0, 0, 1, 2) {
		other, turns := w.planEntry(pick(w, all, boss, chat, pager, rota)), w.chance(0.3)
		w.edit(start.Add(w.upTo(faulty-time.Minute)), func() { w.editTeam(other, turns) })
	}
}

func (w *World) planEntry(address string) events.Recipient {
	r := events.Recipient{Address: address, Operator: w.chance(0.3), Edited: longAgo}
	if w.chance(0.3) {
		r.Else = []string{spare}
	}
	switch address {
	case rota:
		r.Next = events.Millis(pick(w, 0, 0, time.Minute))
	case boss:
		r.After = events.Millis(pick(w, 30*time.Second, 2*time.Minute))
	case desk: // Its hours are never over for good.
		s := w.sometime(time.Minute, 6*time.Minute)
		r.When = []events.Window{{From: s.from, Until: s.until}, {From: start.Add(12 * time.Hour), Until: start.Add(20 * time.Hour)}}
	}
	return r
}

// editTeam lets others take the turns of the rota, or else adds a recipient or removes it.
func (w *World) editTeam(r events.Recipient, turns bool) {
	t := *w.team(w.now)
	switch i := slices.IndexFunc(t.entries, func(e events.Recipient) bool { return e.Address == r.Address }); {
	case turns || i == 0:
		t.first, t.edited = t.first+1, w.now
	case i > 0:
		t.entries = slices.Delete(slices.Clone(t.entries), i, i+1)
	default:
		r.Edited = w.now
		t.entries = append(slices.Clone(t.entries), r)
	}
	w.count("edits")
	w.publishTeam(t)
	w.describeTeam()
}

// edit changes the configuration at a moment, or as soon as it can be stored.
func (w *World) edit(at time.Time, do func()) { w.whenLed(w.bus.config, at, do) }

func (w *World) whenLed(s *stream, at time.Time, do func()) {
	w.at(at, func() {
		if s.leads {
			do()
		} else {
			w.whenLed(s, w.now.Add(time.Second), do)
		}
	})
}

// publishTeam stores a new edition, with the checks that are configured now. The mailers learn of it one after the other.
func (w *World) publishTeam(t team) {
	c := events.Contribution{Node: "n0", Recipients: t.entries, Hosts: w.hostFiles, Rotas: []events.Rota{{Name: "ops", Edited: t.edited}}}
	if t.crew != nil {
		t.crew.configure(&c)
	}
	for at := start.Add(-t.shift); t.crew == nil && at.Before(w.end.Add(2*t.shift)); at = at.Add(t.shift) {
		turn := events.Turn{Window: events.Window{From: at, Until: at.Add(t.shift)}, People: []string{inRota[t.onCall(at)]}}
		c.Rotas[0].Turns = append(c.Rotas[0].Turns, turn)
	}
	for _, h := range w.hosts {
		if h.removed.IsZero() {
			c.Checks = append(c.Checks, h.def)
		}
	}
	w.publishCatalog(t, events.Merge([]events.Contribution{c}))
}

func (w *World) publishCatalog(t team, c events.Catalog) {
	t.span, t.read, t.catalog = span{longAgo, never}, time.Time{}, c
	if len(w.teams) > 0 {
		t.from, w.teams[len(w.teams)-1].until = w.now, w.now
	}
	w.teams = append(w.teams, &t)
	for _, n := range w.nodes {
		if n.up {
			n.later(w.between(500*time.Millisecond, 2*time.Second), n.readConfiguration)
		}
	}
}

// team returns the edition that the leader had at a moment.
func (w *World) team(at time.Time) *team {
	for _, t := range slices.Backward(w.teams) {
		if !t.from.After(at) {
			return t
		}
	}
	return w.teams[0]
}

// readConfiguration gives the mailer a newer edition, if the node can read one.
func (n *node) readConfiguration() {
	if until, ok := n.anyCopy(); ok {
		if t := n.w.team(until); n.edition == nil || t.from.After(n.edition.from) {
			n.edition, t.read = t, cmp.Or(t.read, n.w.now)
			n.w.logf("%s reads the configuration of %.0f", n.name, max(0, second(t.from)))
			n.step(outbox.Configured{Catalog: t.catalog})
		}
	}
}

// onCall returns who of the rota is on call at a moment.
func (t *team) onCall(at time.Time) int {
	return (int((at.Sub(start)+t.shift)/t.shift) + t.first) % len(inRota)
}

// offDuty reports whether somebody is in the rota, and not on call at a moment.
func (t *team) offDuty(to string, at time.Time) bool {
	if mine := t.crew.owners(to); len(mine) > 0 {
		return !t.crew.onCall(mine[0].who, at)
	}
	place := slices.Index(inRota, to)
	return place >= 0 && t.onCall(at) != place
}

// entry returns the file through which a person is notified; nil if there is none.
func (t *team) entry(person string) *events.Recipient {
	if t.crew == nil && slices.Contains(inRota, person) || t.crew != nil && slices.Contains(crewSteps, person) {
		person = rota
	}
	for i := range t.entries {
		if t.entries[i].Address == person {
			return &t.entries[i]
		}
	}
	return nil
}

// hours returns when somebody is notified according to a file.
func hours(r *events.Recipient) spans {
	if len(r.When) == 0 {
		return always
	}
	return windows(r.When)
}

var always = spans{{longAgo, never}}

func windows(some []events.Window) (s spans) {
	for _, x := range some {
		s = append(s, span{x.From, x.Until})
	}
	return s
}
