package sim

import "cmp"

// limit names a way in which the mailers are known to fall short of a promise. The comment of package outbox explains each.
//
// Its ceilings say how often the judge may accept it. They are the counts that the stories had. Lower one if its count falls. If you raise
// one, say in the commit why the mailer is no worse.
type limit struct {
	name       string
	gate       int // the ceiling for the stories of the gate
	failedOnce int // and for those that failed once
}

func (l limit) String() string { return l.name }

// Doubles.
var (
	doubleLostReply = limit{"double after a lost reply", 49, 138}
	doubleStopped   = limit{"double after a crash or freeze", 24, 53}
	doubleThawed    = limit{"double after a thaw", 0, 1}
	doubleCutOff    = limit{"double of a cut-off sender", 0, 7}
	doubleUnaware   = limit{"double without the leaders", 0, 3}
	doubleSplit     = limit{"double across a split", 55, 169}
	doubleSilent    = limit{"double of a silent turn", 0, 0}
	doubleOtherID   = limit{"double under another id", 0, 4}
)

// Wrong order.
var (
	orderDouble      = limit{"order of a double", 6, 30}
	orderLostReply   = limit{"order after a lost reply", 0, 0}
	orderStopped     = limit{"order after a crash or freeze", 2, 3}
	orderSplit       = limit{"order across a split", 1, 27}
	orderSilent      = limit{"order of a silent turn", 0, 0}
	orderEdit        = limit{"order after an edit", 0, 1}
	orderUncommitted = limit{"order after an uncommitted end", 0, 0}
	orderExpired     = limit{"order after an expired task", 0, 1}
	orderEnd         = limit{"order of an impatient end", 0, 0}
	orderNext        = limit{"order of an impatient outage", 2, 5}
	orderFault       = limit{"order of outages in a fault", 5, 23}
)

// An untrue last message, or no end.
var (
	deadSender     = limit{"dead sender", 0, 1}
	unansweredTurn = limit{"unanswered turn", 0, 0}
	noJournal      = limit{"no journal", 0, 2}
	noDisks        = limit{"no disks", 0, 0}
	staleWarning   = limit{"stale warning", 0, 1}
)

// Delays.
var (
	lateNews       = limit{"late news", 165, 519}
	lateEnd        = limit{"late end", 53, 166}
	lateStandIn    = limit{"late fallback", 0, 1}
	lateCorrection = limit{"late correction", 0, 1}
	waitingRetry   = limit{"retry without a majority", 0, 0}
	waitingSplit   = limit{"turn in a split", 0, 0}
	unreadEdit     = limit{"unread edit", 0, 2}
	missedRemoval  = limit{"missed removal", 0, 0}
	wrongHours     = limit{"hours by a wrong clock", 0, 1}
	wrongRetry     = limit{"retry by a wrong clock", 0, 1}
	wrongAge       = limit{"old by a wrong clock", 0, 2}
	wrongTurn      = limit{"reminder by a wrong clock", 0, 2}
)

// Messages that are too early, too many, or say too little.
var (
	needlessCorrection = limit{"needless correction", 23, 93}
	bareEndByTurn      = limit{"bare end after a turn", 0, 0}
	bareEndLostReply   = limit{"bare end after a lost reply", 0, 0}
	bareEndWrongClock  = limit{"bare end by a wrong clock", 0, 3}
	secondIncident     = limit{"second incident", 0, 0}
	oldWords           = limit{"old words", 7, 28}
	missedSilence      = limit{"missed silence", 4, 9}
	missedAck          = limit{"missed acknowledgement", 0, 0}
	missedAttempt      = limit{"missed attempt", 0, 3}
	earlyByTurn        = limit{"escalation by turn", 29, 153}
	uncheckedRetry     = limit{"unchecked retry", 0, 1}
	uncheckedWaking    = limit{"unchecked waking", 0, 1}
	apartOutages       = limit{"unmerged escalations", 1, 2}
	apartReminders     = limit{"unmerged reminders", 0, 0}
	stormAnew          = limit{"storm that begins anew", 0, 1}
	apartInFault       = limit{"unmerged in a fault", 2, 21}
)

// noLimit excuses nothing.
var noLimit limit

// when returns a limit if it applies.
func when(applies bool, l limit) limit {
	if applies {
		return l
	}
	return noLimit
}

// excused reports whether any of some limits applies, and counts the first that does. Ask only after a promise was found broken: then
// the count says what the mailers did, and not which faults a story had.
func (j *judge) excused(by ...limit) bool {
	l := cmp.Or(by...)
	if l != noLimit {
		j.excuses[l]++
	}
	return l != noLimit
}
