package sim

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/internal/rules/history/backtest"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
	"github.com/dmonitor/dmonitor/services/mailer/quiet"
)

// fate is what happens whatever the files say.
type fate struct {
	failures []failure
	silences []events.Silence
	swaps    []events.Swap
	absences []events.Absence
}

// failure is an outage of a check, or a time in which an alert fires.
type failure struct {
	span
	check   events.Check
	alert   *events.Alert
	answers []answer
}

func (f *failure) id() string { return events.OutageID(f.check, f.from.Format("150405")) }

// name is the same for an alert as an outage and as a warning.
func (f *failure) name() string { return nameOf(f.check, f.from) }

func nameOf(c events.Check, began time.Time) string {
	return fmt.Sprintf("%s at %.0f", c, second(began))
}

// answer is an acknowledgement, or its undoing.
type answer struct {
	kind  events.RemarkKind
	at    time.Time     // zero: it follows the first notification of a person
	after time.Duration // by so long
	lasts time.Duration // 0: for good
}

func newFate(d dice) (f fate) {
	gateways := f.planFailures(d, gateway, parentOpensAt, nil)
	for i, c := range pastChecks[1:] {
		f.planFailures(d, c, opensAt+time.Duration(i)*time.Second, gateways)
	}
	for i := range 5 {
		from := start.Add(time.Duration(1+d.IntN(pastMinutes-20)) * time.Minute)
		alert := &events.Alert{Title: "it is slow", Severity: oneOf(d, "critical", "critical", "warning")}
		alert.Labels = []events.AlertLabel{{Name: "team", Value: oneOf(d, "db", "dev", "web")}}
		when := span{from.Add(opensAt), oneOf(d, never, from.Add(d.minutes(0, 2, 12).Duration()+closesAt))}
		f.failures = append(f.failures, failure{when, events.Check{Host: fmt.Sprint("app", i), Test: "slow"}, alert, planAnswers(d, when)})
	}
	for i := range d.IntN(3) {
		when := d.window(coverBeginsAt, silenceEndsAt)
		s := events.Silence{ID: fmt.Sprint("s", i), Pattern: oneOf(d, "*", "www", "app*"), From: when.From, Until: when.Until, By: "ann"}
		f.silences = append(f.silences, s)
	}
	swap, away := d.window(swapBeginsAt, swapEndsAt), d.window(swapBeginsAt, swapEndsAt)
	f.swaps = []events.Swap{{Rota: "ops", Person: oneOf(d, pastPeople...), From: swap.From, Until: swap.Until}}
	f.absences = []events.Absence{{Person: oneOf(d, pastPeople...), From: away.From, Until: away.Until}}
	return f
}

// planFailures takes a check down in some minutes, also together with the gateway. It returns these minutes.
func (f *fate) planFailures(d dice, c events.Check, opens time.Duration, together []int) (minutes []int) {
	flaps := d.IntN(5) == 0
	for at := 1; at < pastMinutes-5; at++ {
		if !slices.Contains(together, at) && d.IntN(30) > 0 && (!flaps || at > 40 || d.IntN(3) > 0) {
			continue
		}
		lasts := oneOf(d, 0, 0, 1, 3, 8, 20, 35)
		if flaps {
			lasts = oneOf(d, 0, 1)
		}
		from := start.Add(time.Duration(at) * time.Minute)
		when := span{from.Add(opens), from.Add(time.Duration(lasts)*time.Minute + closesAt)}
		f.failures = append(f.failures, failure{span: when, check: c, answers: planAnswers(d, when)})
		minutes = append(minutes, at)
		at += lasts
	}
	return minutes
}

func planAnswers(d dice, when span) []answer {
	after := d.minutes(0, 1, 3, 5).Duration() + answersAfter
	acknowledged := answer{kind: events.Acknowledged, after: after}
	return oneOf(d, nil, nil,
		[]answer{acknowledged},
		[]answer{acknowledged, {kind: events.Unacknowledged, after: after + 3*time.Minute}},
		[]answer{{kind: events.Acknowledged, after: after, lasts: remindMeAfter}},
		[]answer{{kind: events.Acknowledged, at: when.from.Add(after)}},
	)
}

// lived is a world without faults, in which three mailers meet a fate with some files.
type lived struct {
	*World
	fate     fate
	files    events.Contribution
	notified map[string]time.Time // when a person first got each outage
	given    map[string][]answer  // what people have done, by outage
	warnings []events.Finding
}

// live plays a story. The seed only decides about latencies, and who does what.
func live(seed uint64, f fate, files events.Contribution) *lived {
	w := &World{
		rng: rand.New(rand.NewPCG(seed, 0x6c69766564)), now: start, end: start.Add(pastMinutes*time.Minute + 45*time.Second), format: events.Format,
		flapping: quiet.FlapsAfter, agree: 2, Stats: Stats{}, excuses: map[limit]int{}, substitutes: map[string]bool{},
	}
	w.net.w, w.people.w = w, w
	if *pastSeed != 0 {
		w.trace = new(bytes.Buffer)
		defer func() { fmt.Println(w.Trace()) }()
	}
	for i := range 3 {
		n := newNode(w, i)
		n.skew = 0
		n.presence = outbox.Present{Node: n.name, Site: n.site, Plugins: []string{"ssh"}, Arbiter: true}
		w.nodes = append(w.nodes, n)
	}
	w.bus.open(w)
	w.log = outageLog{stream: w.bus.outages, last: map[events.Check]uint64{}}
	l := &lived{World: w, fate: f, files: files, notified: map[string]time.Time{}, given: map[string][]answer{}}
	for _, def := range files.Checks {
		w.hosts = append(w.hosts, &host{check: def.Check, name: def.Check.String(), def: def, blindFrom: map[string]time.Time{}})
	}
	w.publishCatalog(team{}, f.catalog(files))
	for i := range f.failures {
		l.planFailure(&f.failures[i])
	}
	for _, s := range f.silences {
		w.at(s.From, func() {
			w.bus.silences = append(w.bus.silences, stored[events.Silence]{message: encoded(w, s), at: w.now})
			w.net.tell(w.bus.remarked.leader, ofRemarks, outbox.Silenced{Silence: s})
		})
	}
	l.readInboxes(0)
	w.play(func() {})
	return l
}

func (f *fate) catalog(files events.Contribution) events.Catalog {
	files.Swaps, files.Absences = f.swaps, f.absences
	return events.Merge([]events.Contribution{files})
}

func (l *lived) planFailure(f *failure) {
	as := events.AsOutage
	if f.alert != nil {
		as = treatment(&l.files, f.alert)
	}
	if as == events.AsWarning {
		l.warnings = append(l.warnings, f.warning(l.end))
	}
	if as != events.AsOutage {
		return
	}
	if f.check == gateway { // It fails together with its children, and its outage is committed after theirs.
		l.at(f.from.Add(opensAt-parentOpensAt), func() {
			for _, n := range l.nodes {
				l.hostOf(gateway).blindFrom[n.name] = f.from
			}
		})
	}
	l.at(f.from, func() { l.commit(f, events.Opened) })
	l.at(f.until, func() { l.commit(f, events.Closed) })
	for _, a := range f.answers {
		if !a.at.IsZero() {
			l.at(a.at, func() { l.answer(f, a) })
		}
	}
}

// warning returns what is stored of an alert that is a warning.
func (f *failure) warning(now time.Time) events.Finding {
	w := events.Finding{Kind: events.FindingWarning, Check: f.check, Since: f.from, ReportedBy: sender, Alert: f.alert}
	if f.until.Before(now) {
		w.Ended, w.Alert = f.until, &events.Alert{Title: f.alert.Title, Severity: f.alert.Severity}
	}
	return w
}

func (l *lived) commit(f *failure, e events.Event) {
	status := events.OK
	if e == events.Opened {
		status = events.Fail
	}
	o := events.Outage{
		ID: events.EventID(f.id(), e), Outage: f.id(), Event: e, Check: f.check, Time: l.now, Opened: f.from, Agree: 1, Able: 1,
		By: pick(l.World, l.nodes...).name, Format: events.Format, Alert: f.alert,
		Votes: []events.NodeVote{{Node: "n0", Site: "n0", Vote: status.Vote(), Status: status, Time: l.now}},
	}
	if f.alert != nil {
		o.ReportedBy = sender
	} else {
		l.hostOf(f.check).set(l.World, e == events.Opened)
	}
	l.log.take(encoded(l.World, o))
}

// readInboxes lets people react to the messages from one on, each second.
func (l *lived) readInboxes(next int) {
	for ; next < len(l.post) && l.post[next].arrived.Before(never); next++ {
		for _, line := range linesOf(l.post[next]) {
			if _, known := l.notified[line.story]; !known && line.to != hook && line.isNews() && !line.Ends {
				l.notified[line.story] = line.arrived
				l.react(line.story)
			}
		}
	}
	l.after(time.Second, func() { l.readInboxes(next) })
}

// isNews reports whether a line is a message for its reader. No phone rings for what is over, or is acknowledged, also only for a time.
func (l *line) isNews() bool {
	isAnswered := slices.ContainsFunc(l.items, func(i letter.Item) bool { return i.Outage.Outage == l.story && i.Acknowledged != nil })
	isSilent := strings.HasPrefix(l.to, "call/") && (l.Ends || l.over || isAnswered)
	return l.state() != stateAcknowledged && !isSilent
}

func (l *lived) react(outage string) {
	i := slices.IndexFunc(l.fate.failures, func(f failure) bool { return f.id() == outage })
	f := &l.fate.failures[i]
	for _, a := range f.answers {
		if a.at.IsZero() {
			l.at(l.notified[outage].Add(a.after), func() { l.answer(f, a) })
		}
	}
}

func (l *lived) answer(f *failure, a answer) {
	if !l.now.Before(f.until) {
		return
	}
	r := events.Remark{ID: events.RemarkID(f.id(), a.kind, 1), Outage: f.id(), Check: f.check, Kind: a.kind, Step: 1, Time: l.now, By: "ann"}
	if a.lasts > 0 {
		r.Ends = l.now.Add(a.lasts)
	}
	l.putRemark(encoded(l.World, r))
	a.at = l.now
	l.given[f.id()] = append(l.given[f.id()], a)
}

// again returns the fate of another world, whose people do what they have done in this one, as long after their first notification.
func (l *lived) again() fate {
	f := l.fate
	f.failures = slices.Clone(f.failures)
	for i := range f.failures {
		f.failures[i].answers = l.answersTo(f.failures[i].id())
	}
	return f
}

// answersTo returns what people have done about an outage. What has followed its first notification counts from that.
func (l *lived) answersTo(outage string) []answer {
	all := slices.Clone(l.given[outage])
	first, wasNotified := l.notified[outage]
	for i, a := range all {
		if wasNotified && !a.at.Before(first) {
			all[i] = answer{kind: a.kind, after: a.at.Sub(first), lasts: a.lasts}
		}
	}
	return all
}

// history returns what the logs have afterwards.
func (l *lived) history() *backtest.History {
	h := &backtest.History{From: start, Until: l.end, Outages: l.log.taken, Silences: l.fate.silences, Notified: l.notified, Warnings: l.warnings}
	for _, r := range l.bus.remarks {
		if r.message.Kind == events.Acknowledged || r.message.Kind == events.Unacknowledged {
			h.Remarks = append(h.Remarks, r.message)
		}
	}
	return h
}

// inboxes returns what has arrived about each failure, by its name.
func (l *lived) inboxes() map[string][]backtest.Notification {
	names, all := map[string]string{}, map[string][]backtest.Notification{}
	for _, f := range l.fate.failures {
		names[f.id()] = f.name()
	}
	for _, m := range l.post {
		for _, line := range linesOf(m) {
			name := names[line.story]
			knows := slices.ContainsFunc(all[name], func(n backtest.Notification) bool { return n.To == m.to })
			n := backtest.Notification{Time: m.arrived, To: m.to, Kind: backtest.Down}
			switch {
			case !line.isNews():
				continue
			case line.Ends && (knows || line.state() != stateWasDown):
				n.Kind = backtest.End
			case knows:
				n.Kind = backtest.Reminder
			}
			if _, person, _ := strings.Cut(m.to, "/"); slices.Contains(pastPeople, person) {
				n.Person = person
			}
			all[name] = append(all[name], n)
		}
	}
	return all
}
