package admit

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// overloadLasts is how long after the latest lost run a node reports an overload.
	overloadLasts = time.Minute
	// overAfter is how long after that run the report says that the overload is over, if nothing waits.
	overAfter = 15 * time.Second
)

// overload is the state behind Queue.Overload.
type overload struct {
	lost  [Rounds + 1]float64 // runs, by what they lacked; the latest count most
	last  time.Time
	found Overload
	at    time.Time // when found was computed
}

// note records a run that was dropped or starved.
func (o *overload) note(s Short, now time.Time) {
	if now.Sub(o.last) > overloadLasts {
		*o = overload{}
	}
	for i := range o.lost {
		o.lost[i] *= 0.95
	}
	o.lost[s]++
	if now.After(o.last) {
		o.last = now
	}
}

// Overload says what a node lacks, and which checks ask for the most of it.
type Overload struct {
	Short         Short
	Owner, Plugin string
	Checks        int
	Each          float64 // what one run takes: seconds, or bytes of memory
	Need, Has     float64 // of these checks, and of the node: slots, cores or bytes
	All           float64 // what all checks need
	Over          bool
	NeedsNoSlots  bool // they are included plugins, which only DMONITOR_CONCURRENCY holds back
}

// Overload returns the node's overload, if it has lost a run in the last minute. The figures are up to a second old, and one
// more for each 4,000 checks: everything else waits while they are computed.
func (q *Queue) Overload(now time.Time) (found Overload, ok bool) {
	o := &q.overload
	if o.last.IsZero() || now.Sub(o.last) > overloadLasts {
		return Overload{}, false
	}
	if now.Sub(o.at) >= time.Second*time.Duration(1+len(q.checks)/4000) {
		short := Slots
		for s := range o.lost {
			if o.lost[s] > o.lost[short] {
				short = Short(s)
			}
		}
		o.found, o.at = q.greediest(short, now), now
		plugin := q.plugins[o.found.Plugin]
		o.found.NeedsNoSlots = short == Slots && plugin.known && plugin.cpu == 0
	}
	o.found.Over = now.Sub(o.last) >= overAfter && q.waiting == 0
	return o.found, true
}

// greediest returns the group that asks for the most of something.
func (q *Queue) greediest(short Short, now time.Time) Overload {
	most := Overload{Short: short, Has: q.supply(short)}
	for key, d := range q.demands(short, now) {
		perRun := d.perRunSum / float64(max(d.known, 1))
		// Checks that haven't ended a run count like the others of their group. If none has, the group needs at least what it holds.
		need := d.knownNeed + d.unknownRate*perRun
		holdingCounts := d.known == 0 || short.isPool()
		if group := q.groups[key]; group != nil && holdingCounts {
			need = max(need, q.heldBy(group, short))
		}
		most.All += need

		// In a tie the names decide, so that the answer doesn't depend on the order of a map.
		greedier := cmp.Or(cmp.Compare(need, most.Need), cmp.Compare(key.owner, most.Owner), cmp.Compare(key.plugin, most.Plugin)) > 0
		if most.Plugin == "" || greedier {
			most.Owner = key.owner
			most.Plugin = key.plugin
			most.Checks = d.checks
			most.Each = perRun
			most.Need = need
		}
	}
	return most
}

// demand is what the checks of one group ask for, of one thing that is short.
type demand struct {
	checks      int
	known       int     // the checks that have ended a run
	perRunSum   float64 // what their latest runs took together, in the unit of Overload.Each
	knownNeed   float64 // what they need on average, in the unit of Overload.Need
	unknownRate float64 // runs per second of the other checks
}

// demands adds up the checks that still get jobs.
func (q *Queue) demands(short Short, now time.Time) map[groupKey]demand {
	all := map[groupKey]demand{}
	for _, h := range q.checks {
		jobsHaveEnded := h.interval > 0 && now.After(h.until.Add(-keepHistory))
		if jobsHaveEnded {
			continue
		}
		runsPerSecond := 1 / cmp.Or(h.interval, time.Minute).Seconds() // A check that has only had confirmations has no interval.
		d := all[h.groupKey]
		d.checks++
		if h.known {
			amount, overTime := q.takenByRun(h, short)
			d.known++
			d.perRunSum += amount
			d.knownNeed += runsPerSecond * overTime
		} else {
			d.unknownRate += runsPerSecond
		}
		all[h.groupKey] = d
	}
	return all
}

// takenByRun returns what the latest run of a check took. For a slot or a core, both results are the seconds for which it held one. For
// memory, they are its bytes, and its bytes times its seconds.
func (q *Queue) takenByRun(h *history, short Short) (amount, overTime float64) {
	var held time.Duration
	switch short {
	case Memory:
		return float64(h.memory), float64(h.memory) * h.elapsed.Seconds()
	case Slots, Programs, RunMemory, Files, Rounds:
		if h.cpu > 0 || !q.poolBy(short).ofPrograms {
			held = h.elapsed
		}
	case Processor:
		held = h.cpu
	case Worker:
		ranInWorker := h.cpu == 0 && h.plugin != events.BeatPlugin
		if ranInWorker {
			held = q.load.Each // The worker knows only the average of all runs.
		}
	}
	return held.Seconds(), held.Seconds()
}

// isPool reports whether what is short is counted in slots.
func (s Short) isPool() bool { return s == Slots || s >= Programs }

// poolBy returns the pool that is too small.
func (q *Queue) poolBy(short Short) pool {
	switch short {
	case Programs:
		return poolOf(q.limits.Programs, Programs)
	case Slots:
		return pool{slots: q.limits.Slots, ofPrograms: q.limits.Runs > 0}
	default:
		return q.everyRun()
	}
}

// supply returns how much the node has of something: slots, cores or bytes.
func (q *Queue) supply(short Short) float64 {
	l := q.limits
	switch short {
	case Slots, Programs, RunMemory, Files, Rounds:
		return float64(q.poolBy(short).slots)
	case Processor:
		return l.Cores
	case Memory:
		return float64(l.Memory)
	default: // The worker uses one core at most.
		return min(l.Cores, 1)
	}
}

// heldBy returns how much the runs of a share hold of something: slots, cores or bytes.
func (q *Queue) heldBy(s *share, short Short) float64 {
	switch short {
	case Slots, Programs, RunMemory, Files, Rounds:
		return float64(q.poolBy(short).held(s))
	case Processor:
		return float64(s.tickets) / ticketsPerCore
	case Memory:
		return float64(s.memory)
	default: // No run has a fixed part of the worker.
		return 0
	}
}

// foreign reports whether the checks need too little processor time to be the cause.
func (o Overload) foreign() bool {
	return (o.Short == Processor || o.Short == Worker) && o.All < o.Has/2
}

// Cause says what the node lacks, and who takes it.
func (o Overload) Cause() string {
	if o.foreign() {
		return "short of CPU because of other processes"
	}
	who := "check_" + o.Plugin
	switch o.Plugin {
	case events.WebPlugin:
		who = "web checks"
	case events.BeatPlugin:
		who = "heartbeat checks"
	}
	switch name, editor := strings.CutPrefix(o.Owner, events.EditorOwner); {
	case editor && name == "":
		who += " of editors"
	case editor:
		who += " of the editor " + name
	case name != "":
		who += " of the source " + name
	}
	return fmt.Sprintf("short of %s because of %s", o.Short, who)
}

// Anonymous returns the overload without the name of an editor.
func (o Overload) Anonymous() Overload {
	if strings.HasPrefix(o.Owner, events.EditorOwner) {
		o.Owner = events.EditorOwner
	}
	return o
}

// Text is Cause with figures. It names no person.
func (o Overload) Text() string {
	switch {
	case o.Over:
		return fmt.Sprintf("no longer short of %s, but has lost runs in the last minute", o.Short)
	case o.foreign():
		return fmt.Sprintf("%s: its checks would need only %.2f cores of %.3g", o.Cause(), o.All, o.Has)
	}
	each := time.Duration(o.Each * float64(time.Second)).Round(time.Millisecond).String()
	var figures string
	switch o.Short {
	case Slots:
		figures = fmt.Sprintf("%.0f slots, and the node has %.0f", o.Need, o.Has)
	case Programs:
		figures = fmt.Sprintf("%.0f slots for programs, and the node's memory allows at most %.0f", o.Need, o.Has)
	case RunMemory, Files, Rounds:
		figures = fmt.Sprintf("%.0f runs at once, and the node has room for %.0f", o.Need, o.Has)
	case Processor:
		figures = fmt.Sprintf("%.2f cores, and the node shares %.3g with all other processes", o.Need, o.Has)
	case Worker:
		figures = fmt.Sprintf("%.2f cores, and the included plugins share %.3g with all other processes", o.Need, o.Has)
		each = time.Duration(o.Each * float64(time.Second)).Round(10 * time.Microsecond).String()
	case Memory:
		figures, each = fmt.Sprintf("%.0f MiB, and plugins get %.0f MiB", o.Need/(1<<20), o.Has/(1<<20)), fmt.Sprintf("%.0f MiB", o.Each/(1<<20))
	}
	if o.Each > 0 {
		figures += "; one run takes " + each
	}
	if o.All > 1.1*o.Need {
		figures += fmt.Sprintf("; all checks together need %.1f times as much", o.All/o.Need)
	}
	return fmt.Sprintf("%s: %s would need %s", o.Anonymous().Cause(), events.Count(o.Checks, "check"), figures)
}

// Remedy says what to do, and names the editor.
func (o Overload) Remedy() string {
	switch {
	case o.Over:
		return "wait: this line goes away within a minute"
	case o.foreign():
		return "look for busy processes there with top, or give the node more CPU"
	}
	checks := "these checks"
	if name, editor := strings.CutPrefix(o.Owner, events.EditorOwner); editor && name != "" {
		checks += " of the editor " + name
	}
	if o.NeedsNoSlots {
		return "unset DMONITOR_CONCURRENCY there, so that included plugins need no slots; or give " + checks + " longer intervals"
	}
	return "give " + checks + " longer intervals, or " + [...]string{
		Slots:     "shorter timeouts; repair or remove those that hang; or raise DMONITOR_CONCURRENCY there, which then limits the included plugins, too",
		Programs:  "shorter timeouts; repair or remove those that hang; or give the node more memory; a higher DMONITOR_CONCURRENCY doesn't help",
		RunMemory: "shorter timeouts; repair or remove those that hang; or give the node more memory",
		Files:     "shorter timeouts; repair or remove those that hang; or raise the limit on open files there (LimitNOFILE, ulimit -n)",
		Rounds:    "repair or remove those that hang; or give all nodes more CPU",
		Processor: "a cheaper plugin; repair a plugin that never ends; or give the node more CPU; a higher DMONITOR_CONCURRENCY doesn't help",
		Memory:    "a smaller plugin; or give the node more memory",
		Worker:    "fewer nodes (sites: 3); or give the node a faster or less busy core; a higher DMONITOR_CONCURRENCY doesn't help",
	}[o.Short]
}
