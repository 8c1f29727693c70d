package sim

import "cmp"

// limit names a way in which the mailers are known to fall short of a promise. The comment of package outbox explains each.
type limit string

// Doubles.
const (
	doubleLostReply limit = "double after a lost reply"
	doubleStopped   limit = "double after a crash or freeze"
	doubleThawed    limit = "double after a thaw"
	doubleCutOff    limit = "double of a cut-off sender"
	doubleUnaware   limit = "double without the leaders"
	doubleSplit     limit = "double across a split"
	doubleSilent    limit = "double of a silent turn"
	doubleOtherID   limit = "double under another id"
)

// Wrong order.
const (
	orderDouble      limit = "order of a double"
	orderLostReply   limit = "order after a lost reply"
	orderStopped     limit = "order after a crash or freeze"
	orderSplit       limit = "order across a split"
	orderSilent      limit = "order of a silent turn"
	orderEdit        limit = "order after an edit"
	orderUncommitted limit = "order after an uncommitted end"
	orderEnd         limit = "order of an impatient end"
	orderNext        limit = "order of an impatient outage"
	orderFault       limit = "order of outages in a fault"
)

// An untrue last message, or no end.
const (
	deadSender     limit = "dead sender"
	unansweredTurn limit = "unanswered turn"
	noJournal      limit = "no journal"
	noDisks        limit = "no disks"
	staleWarning   limit = "stale warning"
)

// Delays.
const (
	lateNews       limit = "late news"
	lateEnd        limit = "late end"
	lateCorrection limit = "late correction"
	waitingRetry   limit = "retry without a majority"
	waitingSplit   limit = "turn in a split"
	unreadEdit     limit = "unread edit"
	missedRemoval  limit = "missed removal"
)

// Messages that are too early, too many, or say too little.
const (
	needlessCorrection limit = "needless correction"
	bareEndByTurn      limit = "bare end after a turn"
	bareEndLostReply   limit = "bare end after a lost reply"
	secondIncident     limit = "second incident"
	oldWords           limit = "old words"
	missedSilence      limit = "missed silence"
	missedAck          limit = "missed acknowledgement"
	missedAttempt      limit = "missed attempt"
	earlyByTurn        limit = "escalation by turn"
	uncheckedRetry     limit = "unchecked retry"
	uncheckedWaking    limit = "unchecked waking"
	apartOutages       limit = "unmerged escalations"
	apartReminders     limit = "unmerged reminders"
	apartInFault       limit = "unmerged in a fault"
)

// noLimit excuses nothing.
const noLimit limit = ""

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
