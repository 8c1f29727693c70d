package oncall

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/trait"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A fallback is a list in order. FallbackList builds it from the files (fallback_list.go), and WalkFallback goes along it as far as the
// failures require (fallback_walk.go, fallback_steps.go).

// Unreached is an address that can't be reached.
type Unreached struct {
	Address string
	Since   time.Time         // from then on others stand in; the delays of their own steps count from it
	Useless func(string) bool // reports whether another address can't be reached either; may be nil
}

// StandIn is an address that is notified instead of another one.
type StandIn struct{ Address, Instead string }

// Progress says how far the notifications of an outage, or of a problem of dmonitor itself, have come.
type Progress struct {
	Recipients []events.Recipient
	Start      time.Time // delays count from it
	// Failed has a phone a second time if it was missed again. The first miss may only have started her other steps.
	Failed []Unreached
	// Arrived returns by when an address had surely got its first message; the zero time: it has none. If it is nil, only the times in the
	// files say what was sent.
	Arrived func(address string) time.Time
	// EndsAfter reports whether the last call to an address is under way, or has ended after a moment. It may be nil.
	EndsAfter func(address string, at time.Time) bool
}

// Relief is the outcome of a walk along the fallback lists.
type Relief struct {
	StandIns []StandIn // who is notified instead of the addresses that have failed; they get reminders, too
	Next     time.Time // when there may be more; zero: never
	// AllMissed is empty while somebody may still react. If calls or SMS were missed and nobody is left to try, it has those who missed
	// them, in the order in which they did.
	AllMissed []string
	LastMiss  time.Time // when the last of them missed her last step
}

// WalkFallback returns who is notified at now instead of the addresses that have failed.
//
// If a mail or a message of a channel fails, the person's next step starts. If she has none, the search goes down the list, and ends at the
// first person or plain address that can be reached and wasn't due anyway.
//
// If a call is missed or an SMS isn't delivered, all her steps start that weren't sent yet. If there are none, the search goes on until
// another person's steps begin. It notifies the plain addresses on its way, and doesn't end there. It waits for a call of hers that is
// under way.
//
// Either search goes on when that person has no step left, too. Those who are away are skipped, unless nobody at all can be reached otherwise.
func WalkFallback(c events.Catalog, p Progress, now time.Time) Relief {
	if len(p.Failed) == 0 {
		return Relief{}
	}
	w := newWalk(c, p, now)
	w.run()
	if len(c.Absences) > 0 && !w.reachesAnybody() {
		w = newWalk(c, p, now)
		w.ignoreAbsences = true
		w.run()
	}
	r := Relief{StandIns: w.standIns, Next: w.next}
	r.AllMissed, r.LastMiss = w.allMissed()
	for _, a := range c.Absences {
		_, changes := events.Away([]events.Absence{a}, events.PersonRecipient(a.Person), now)
		r.Next = moment.Sooner(r.Next, changes)
	}
	return r
}

// IsPhone reports whether an address gets calls or SMS. If one of those fails, somebody has missed it.
func IsPhone(address string) bool { return trait.OfRecipient(address).Phone }

// IsMachine reports whether a program reads what goes to an address. It accepts every message, whether or not anybody is awake.
func IsMachine(address string) bool { return trait.OfRecipient(address).Machine }

func isCall(address string) bool {
	channel, _ := events.ChannelOf(address)
	return channel == trait.CallChannel
}
