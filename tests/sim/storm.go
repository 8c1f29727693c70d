package sim

import (
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/batch"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// stormSeeds is the seed after which many hosts fail within a short time.
const stormSeeds = clockSeeds + crews

// strandedSeeds is the seed after which a storm also loses its majority, while notices wait in a pause.
const strandedSeeds = stormSeeds + crews

// backlogSeeds is the seed after which the mailers take a storm for a large one: they park its events, and keep its notices in hand.
const backlogSeeds = waitSeeds + crews

func hasStorm(seed uint64) bool {
	return seed >= stormSeeds && seed < strandedSeeds+crews || hasBacklog(seed)
}

func hasBacklog(seed uint64) bool { return seed >= backlogSeeds && seed < backlogSeeds+crews }

func isStranded(seed uint64) bool {
	if hasBacklog(seed) {
		return seed%3 == 0
	}
	return hasStorm(seed) && seed >= strandedSeeds
}

// smallLimits make two dozen hosts a backlog.
var smallLimits = outbox.Limits{Events: 3, EventsEach: 1, Records: 2, Busy: 12}

const (
	longestPause = time.Minute
	// mostPerMinute is how many messages about checks somebody may get within a minute: three before a storm is one, those that the
	// mailers send before they hear of each other, and one after each pause.
	mostPerMinute   = 12
	pausesPerMinute = 4
)

// planStorm adds hosts that fail one after the other, and recover in the same way.
func (w *World) planStorm(stranded bool) {
	w.patience += longestPause
	const hosts = 24
	apart := pick(w, 0, time.Second, 2*time.Second, 5*time.Second)
	from := start.Add(w.between(20*time.Second, 3*time.Minute))
	lasts := pick(w, 20*time.Second, 70*time.Second, 4*time.Minute)
	remind := pick(w, 0, 0, 100*time.Second)
	if stranded {
		lasts = 4 * time.Minute
		w.planStranding(from.Add(w.between(4*apart, hosts*apart+time.Second)))
	}
	for i := range hosts {
		file := events.HostFile{Host: fmt.Sprintf("storm%d", i), Edited: longAgo}
		w.hostFiles = append(w.hostFiles, file)
		down := from.Add(time.Duration(i) * apart)
		for _, test := range []string{"ssh", "http"}[:pick(w, 1, 1, 1, 1, 2)] {
			h := w.addCheck(events.Check{Host: file.Host, Test: test}, remind)
			w.at(down, func() { w.fail(h, 1) })
			w.at(down.Add(lasts), func() { w.fail(h, -1) })
		}
	}
}

// planStranding takes the majority away for minutes, just after a notice has become a record. The other nodes die, or their disks fail.
func (w *World) planStranding(from time.Time) {
	die, delay := w.chance(0.5), w.upTo(4*time.Second)
	strike := func() {
		for _, n := range w.nodes[1:] {
			if die {
				n.crash()
				w.after(3*time.Minute, n.boot)
			} else {
				w.failDisk(n, true)
				w.after(3*time.Minute, func() { w.failDisk(n, false) })
			}
		}
	}
	w.traps = append(w.traps, &trap{from: from, at: atStored, strike: func(*node) {
		w.after(delay, func() {
			if !w.over {
				w.count("storms without a majority")
				strike()
			}
		})
	}})
}

// stormsAreFewMessages judges promise 12. While something fails, messages go when they can.
func (j *judge) stormsAreFewMessages() {
	if !j.storm {
		return
	}
	most := mostPerMinute
	if j.backlog { // Each mailer sends what it has in hand.
		most += (len(j.nodes) - 1) * pausesPerMinute
	}
	for _, to := range everybody {
		all := j.aboutChecks(to)
		for i, m := range all {
			if m.items[0].Waited != nil && len(m.items) > 3 {
				j.count("pauses in a storm")
			}
			if to == pager || !isFlood(all[:i+1], most) {
				continue
			}
			from := all[i-most].began
			if j.calm(from, m.began) && j.reachable(to, from, m.began) {
				if j.excused(when(j.beginsAnew(all[i-most:i+1]) && !isFlood(all[:i+1], most+batch.Trickle), stormAnew)) {
					continue
				}
				j.broken(12, to, "all checks", m.began, "%d messages in %v", most+1, m.began.Sub(from))
				break
			}
		}
	}
}

// isFlood reports whether more than so many messages began in the minute that ends with the last one.
func isFlood(all []*message, most int) bool {
	last := len(all) - 1
	return last >= most && all[last].began.Sub(all[last-most].began) < time.Minute
}

// beginsAnew reports whether a message was sent at once after one that had waited for a pause.
func (j *judge) beginsAnew(all []*message) bool {
	first := slices.IndexFunc(all, func(m *message) bool {
		return slices.ContainsFunc(j.bus.records, func(r *stored[events.Waiting]) bool { return r.message.Storm && r.message.Notice.ID == m.items[0].ID })
	})
	return first >= 0 && slices.ContainsFunc(all[first:], func(m *message) bool { return m.items[0].Waited == nil })
}

// aboutChecks returns the messages about checks that somebody has got, in the order in which they began.
func (j *judge) aboutChecks(to string) []*message {
	return slices.DeleteFunc(slices.Clone(j.post), func(m *message) bool {
		return m.to != to || m.arrived.Equal(never) || m.items[0].Trouble != nil || m.items[0].Bulletin != nil
	})
}

// patienceOf returns how long a notification for somebody may take while nothing fails. An incident manager gets no pauses.
func (j *judge) patienceOf(to string) time.Duration {
	if j.storm && to == pager {
		return j.patience - longestPause
	}
	return j.patience
}
