package sim

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// crewSeeds is the first of the ten million seeds in whose stories the rota has people with steps. They swap turns and are away.
const crewSeeds, crews = 50_000_000, 10_000_000

func hasCrew(seed uint64) bool { return seed >= crewSeeds && seed < crewSeeds+crews }

// member is a person with her steps.
type member struct {
	name  string
	steps []events.PersonStep
}

func step(to string, after time.Duration) events.PersonStep {
	return events.PersonStep{To: to, After: events.Millis(after)}
}

// The members of a crew take turns in this order, except the last one: he only takes over turns, and is an else. Two share a chat. One step is so late
// that only a failure starts it.
var dayCrew = []member{
	{"eve", []events.PersonStep{step("ntfy/eve", 0), step("slack/crew", 30*time.Second), step("call/eve", 100*time.Second)}},
	{"fay", []events.PersonStep{step("fay@example.com", 0), step("slack/crew", 45*time.Second), step("call/fay", time.Minute)}},
	{"gus", []events.PersonStep{step("ntfy/gus", 0), step("call/gus", 24*time.Hour)}},
	{"hal", []events.PersonStep{step("ntfy/hal", 0), step("call/hal", 45*time.Second)}},
}

const takeTurns = 3 // of the members

var crewSteps = []string{"ntfy/eve", "slack/crew", "call/eve", "fay@example.com", "call/fay", "ntfy/gus", "call/gus", "ntfy/hal", "call/hal"}

// crew is the part of an edition that says which of the members is on call.
type crew struct {
	members  []member
	handOver time.Time // the only one in the story
	first    int       // who is on call before it
	swaps    []events.Swap
	absences []events.Absence
}

// planCrew is planTeam for a rota of people.
func (w *World) planCrew(members []member) {
	t := team{edited: longAgo, crew: &crew{members: members, handOver: start.Add(pick(w, 3*time.Minute, 6*time.Minute, 12*time.Hour)), first: w.rng.IntN(takeTurns)}}
	for _, address := range pick(w, []string{rota}, []string{rota}, []string{rota, boss}, []string{rota, pager}, []string{rota, desk, chat}) {
		t.entries = append(t.entries, w.planEntry(address))
	}
	if t.entries[0].Operator = true; w.chance(0.4) {
		t.entries[0].Else = []string{events.PersonRecipient(members[takeTurns].name)}
	}
	for _, m := range members {
		if w.chance(0.2) {
			t.crew.absences = append(t.crew.absences, events.Absence{Person: m.name, From: longAgo, Until: pick(w, start.Add(4*time.Minute), never)})
		}
	}
	w.publishTeam(t)
	for range pick(w, 0, 0, 1, 2, 4) {
		who, ahead, lasts := pick(w, members...).name, pick(w, 0, 0, time.Minute), pick(w, 40*time.Second, 3*time.Minute, time.Hour)
		change := pick(w, (*crew).swap, (*crew).swap, (*crew).leave, (*crew).leave, (*crew).undo)
		w.edit(start.Add(w.upTo(faulty-time.Minute)), func() {
			t := *w.team(w.now)
			t.crew = &crew{members, t.crew.handOver, t.crew.first, slices.Clone(t.crew.swaps), slices.Clone(t.crew.absences)}
			w.count(change(t.crew, who, w.now, span{w.now.Add(ahead), w.now.Add(ahead + lasts)}))
			w.count("edits")
			w.publishTeam(t)
			w.describeTeam()
		})
	}
	if steps := members[t.crew.first].steps; w.chance(0.5) { // Faults of servers are rare and short otherwise.
		to := pick(w, pick(w, steps...), steps[len(steps)-1]).To
		w.servers = append(w.servers, serverFault{span: always[0], recipient: to, refusal: pick(w, noSuchUser, noSuchUser, mailboxFull), share: 1})
	}
}

func (c *crew) swap(who string, now time.Time, s span) string {
	c.swaps = append(c.swaps, events.Swap{Rota: "ops", Person: who, From: s.from, Until: s.until, By: who, Time: now})
	return "swaps"
}

func (c *crew) leave(who string, _ time.Time, s span) string {
	c.absences = append(c.absences, events.Absence{Person: who, From: s.from, Until: s.until})
	return "absences"
}

// undo ends all swaps and absences. The past stays as it was.
func (c *crew) undo(_ string, now time.Time, _ span) string {
	for i := range c.swaps {
		c.swaps[i].Until = earlier(c.swaps[i].Until, now)
	}
	for i := range c.absences {
		c.absences[i].Until = earlier(c.absences[i].Until, now)
	}
	return "undone swaps"
}

// configure adds the rota and its people to a source.
func (c *crew) configure(to *events.Contribution) {
	turn := events.Turn{Days: 1, First: c.handOver.AddDate(0, 0, -1).Format(time.DateOnly), At: c.handOver.Format("15:04")}
	for i := range takeTurns {
		turn.People = append(turn.People, events.PersonRecipient(c.members[(c.first+i)%takeTurns].name))
	}
	for _, m := range c.members {
		to.Logins.People = append(to.Logins.People, events.Person{Name: m.name, Steps: m.steps, Edited: longAgo})
	}
	to.Rotas[0].Turns, to.Swaps, to.Absences = []events.Turn{turn}, c.swaps, c.absences
}

// The rest is what the judge knows. It uses neither events.Rota nor package oncall.

func (c *crew) away(who int, at time.Time) bool {
	return slices.ContainsFunc(c.absences, func(a events.Absence) bool {
		return a.Person == c.members[who].name && span{a.From, a.Until}.contains(at, at)
	})
}

// turnOf returns whose turn it is according to the file.
func (c *crew) turnOf(at time.Time) int {
	if at.Before(c.handOver) {
		return c.first
	}
	return (c.first + 1) % takeTurns
}

// order returns who is on call at a moment, and then who follows. It is empty if everybody is away. After a swap, only the first is sure.
func (c *crew) order(at time.Time) (people []int, swapped bool) {
	for _, s := range slices.Backward(c.swaps) {
		who := slices.IndexFunc(c.members, func(m member) bool { return m.name == s.Person })
		if (span{s.From, s.Until}).contains(at, at) && !c.away(who, at) {
			return []int{who}, true
		}
	}
	for i := range takeTurns {
		if who := (c.turnOf(at) + i) % takeTurns; !c.away(who, at) {
			people = append(people, who)
		}
	}
	return people, false
}

// onCall reports whether the rota stands for a member at a moment.
func (c *crew) onCall(who int, at time.Time) bool {
	people, _ := c.order(at)
	return len(people) == 0 && who < takeTurns || len(people) > 0 && people[0] == who
}

// moments returns a moment in each part of a span in which nothing changes.
func (c *crew) moments(from, until time.Time) []time.Time {
	all := []time.Time{c.handOver}
	for _, s := range c.swaps {
		all = append(all, s.From, s.Until)
	}
	for _, a := range c.absences {
		all = append(all, a.From, a.Until)
	}
	all = append(slices.DeleteFunc(all, func(t time.Time) bool { return !t.After(from) || t.After(until) }), from)
	slices.SortFunc(all, time.Time.Compare)
	return all
}

// throughout reports whether a member is on call from one moment until another.
func (c *crew) throughout(who int, from, until time.Time) bool {
	return !slices.ContainsFunc(c.moments(from, until), func(at time.Time) bool { return !c.onCall(who, at) })
}

// owned is an address as the step of a member.
type owned struct {
	who, step int
	wait      time.Duration
}

// owners returns whose step an address is. Without a crew it is nobody's.
func (c *crew) owners(to string) (all []owned) {
	if c == nil {
		return nil
	}
	for who, m := range c.members {
		if i := slices.IndexFunc(m.steps, func(s events.PersonStep) bool { return s.To == to }); i >= 0 {
			all = append(all, owned{who, i, m.steps[i].After.Duration()})
		}
	}
	return all
}
