package sim

import (
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// sleeperSeeds is the first of the ten million seeds in whose stories the people of the rota miss their calls.
const sleeperSeeds = crewSeeds + crews

func hasSleepers(seed uint64) bool { return seed >= sleeperSeeds && seed < sleeperSeeds+crews }

const (
	usualRoundPause = 15 * time.Minute
	repetitions     = 2
)

// nightCrew has the addresses of dayCrew. The call of those who take turns comes first, in the middle and last. Only the else has a step
// left when he misses his call.
var nightCrew = []member{
	{"eve", []events.PersonStep{step("call/eve", 0), step("ntfy/eve", 0), step("slack/crew", 0)}},
	{"fay", []events.PersonStep{step("fay@example.com", 0), step("call/fay", 20*time.Second), step("slack/crew", 20*time.Second)}},
	{"gus", []events.PersonStep{step("ntfy/gus", 0), step("call/gus", 30*time.Second)}},
	{"hal", []events.PersonStep{step("call/hal", 0), step("ntfy/hal", 24*time.Hour)}},
}

func isCall(recipient string) bool { return strings.HasPrefix(recipient, "call/") }

// planSleepers is planCrew for people who miss all their calls, or most of whom do. The pause between rounds is often short, so that they
// meet the faults.
func (w *World) planSleepers() {
	w.planCrew(nightCrew)
	w.roundPause = pick(w, 2*time.Minute, 2*time.Minute, 3*time.Minute, usualRoundPause)
	sleeps, rings := pick(w, 1, 1, 0.7), pick(w, 0, 10*time.Second)
	for _, to := range crewSteps {
		if isCall(to) && w.chance(sleeps) {
			w.servers = append(w.servers, serverFault{span: always[0], recipient: to, refusal: noSuchUser, share: 1, stalls: rings})
		}
	}
	if w.real { // Its arbiters stop, and its hosts must be up by then.
		return
	}
	// Faults excuse much, so an outage that lasts often begins after them.
	lasting := start.Add(pick(w, w.upTo(faulty-time.Second), faulty+epilogue/2))
	w.at(lasting, func() { w.fail(w.hosts[0], 1) })
	aRound := w.roundPause + takeTurns*patience
	w.end = later(w.end, lasting.Add(epilogue+repetitions*aRound))
}
