package store

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/internal/rules/expiry"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/roster"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/shifts"
	"github.com/dmonitor/dmonitor/internal/rules/retention"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/key"
)

// keepDeleted is how long the record of a deleted check or source stays, so that readers can tell whether they are behind.
const keepDeleted = 24 * time.Hour

// The configuration.
var (
	// A check that was made by the API or the page.
	checkKind = kind[Check]{
		name:       "check",
		encoding:   strictJSON[Check](),
		life:       afterTheEnd(keepDeleted, func(c Check) bool { return c.Deleted && len(c.Unaudited) == 0 }),
		unreadable: isError, // Without it, the check would seem to be deleted.
	}
	// The versions of a source's files. Operators can read it: it has names of files, but no content.
	historyKind = kind[History]{
		name:       "source",
		encoding:   validJSON[History](),
		life:       afterTheEnd(keepDeleted, func(h History) bool { return len(h.Versions) == 0 }),
		unreadable: isError, // Without it, its pieces would seem to be orphans.
	}
	// A piece of a slot's packed files. To delete one by compare-and-swap, a writer empties it.
	pieceKind = kind[[]byte]{
		name:       "files",
		encoding:   verbatim[[]byte](),
		life:       afterTheEnd(time.Second, func(piece []byte) bool { return len(piece) == 0 }),
		unreadable: isError, // It shows when the piece is opened: see ErrLost.
	}
	// When each conflict between sources began. The files can't say that: a copy may keep an old date.
	conflictsKind = kind[map[string]time.Time]{
		name:       "conflicts",
		encoding:   anyJSON[map[string]time.Time](),
		life:       untilDeleted[map[string]time.Time],
		unreadable: isAbsent,
	}
)

// Outages and alerts.
var (
	// What the arbiters know of an alert.
	alertKind = kind[alert.Record]{
		name:       "alert",
		encoding:   journalLine[alert.Record](),
		life:       afterTheEnd(alert.Memory, func(r alert.Record) bool { return r.Over() }),
		unreadable: isAbsent,
	}
	// Where an outage, or the path of a single node, breaks.
	diagnosisKind = kind[keptDiagnosis]{
		name:       retention.DiagnosisRecord,
		encoding:   validJSON[keptDiagnosis](),
		life:       func(d keptDiagnosis) time.Duration { return d.life }, // given with each write; a Sweeper removes those without one
		unreadable: isAbsent,
	}
	// An open outage has reached somebody. Only the name counts.
	heardKind = kind[string]{
		name:       events.RecordHeard,
		encoding:   verbatim[string](),
		life:       untilDeleted[string],
		unreadable: isEmpty,
	}
)

// On call.
var (
	// All swaps and absences. They are one record, so each change is decided with all earlier ones in view.
	dutyKind = kind[roster.Book]{
		name:       "duty",
		encoding:   strictJSON[roster.Book](),
		life:       untilDeleted[roster.Book],
		unreadable: isError,
	}
	// The recent calls to a recipient, without phone numbers.
	callsKind = kind[phone.Log]{
		name:       "calls",
		encoding:   validJSON[phone.Log](),
		life:       afterEachWrite[phone.Log](phone.RepliesFor),
		unreadable: isAbsent, // The phone must ring.
	}
	// What has become of a recipient's replies by SMS.
	repliesKind = kind[phone.Replies]{
		name:       "replies",
		encoding:   validJSON[phone.Replies](),
		life:       afterEachWrite[phone.Replies](2 * phone.RepliesFor),
		unreadable: isAbsent,
	}
	// Who was on call in a rota.
	shiftsKind = kind[shifts.Record]{
		name:       "shifts",
		encoding:   packedJSON(marshalLine[shifts.Record]),
		life:       afterTheEnd(shifts.Kept, func(r shifts.Record) bool { return r.Plan.Removed() }),
		unreadable: isError,
	}
	// The final report about who was on call in a month.
	servedKind = kind[shifts.Report]{
		name:       "served",
		encoding:   packedJSON(marshalLine[shifts.Report]),
		life:       untilDeleted[shifts.Report],
		unreadable: isError,
	}
	// What that report needs of alerts that were removed from the history.
	prunedKind = kind[Pruned]{
		name:       "pruned",
		encoding:   packedJSON(marshalLine[Pruned]),
		life:       untilDeleted[Pruned], // Whoever stores one deletes those that are older than prunedFor.
		unreadable: isError,
	}
)

// Status pages.
var (
	// All that a page has said.
	pageKind = kind[customer.Record]{
		name:       "page",
		encoding:   packedJSON(func(r customer.Record) ([]byte, error) { return r.Encode(), nil }),
		life:       untilDeleted[customer.Record], // So no wrong clock can end it.
		unreadable: isEmpty,                       // The other pages go on, and Facts.Unreadable reports it.
	}
	// What a person wrote about an incident.
	updateKind = kind[customer.Update]{
		name:       events.RecordUpdate,
		encoding:   validJSON[customer.Update](),
		life:       untilDeleted[customer.Update],
		unreadable: isAbsent, // A newer version may have other stages.
	}
	// Public maintenance that has begun. Only nodes of format 3 write it.
	maintenanceKind = kind[customer.Planned]{
		name:       events.RecordMaintenance,
		encoding:   validJSON[customer.Planned](),
		life:       untilDeleted[customer.Planned],
		unreadable: isAbsent,
	}
	// A check has left a page. Only nodes of format 3 write it.
	departureKind = kind[customer.Departure]{
		name:       "departure",
		encoding:   validJSON[customer.Departure](),
		life:       untilDeleted[customer.Departure],
		unreadable: isAbsent,
	}
)

// Access. Operators can read the stream, so the callers encrypt what is secret.
var (
	// A session that has ended, or a login link that was used.
	spentKind = kind[keptSpent]{
		name:       "spent",
		encoding:   validJSON[keptSpent](),
		life:       func(s keptSpent) time.Duration { return s.life }, // given with each write
		unreadable: isAbsent,
	}
	// The secret of a person's calendar feed. If it stayed longer unused, it would be valid again when the nodes forget that she was removed.
	feedKind = kind[string]{
		name:       "feed",
		encoding:   verbatim[string](),
		life:       afterEachWrite[string](key.MaxTokenLife),
		unreadable: isAbsent, // It shows when the caller decrypts it.
	}
	// The certificate of a name, or the account, of https: auto.
	certificateKind = kind[SealedCertificate]{
		name:       "certificate",
		encoding:   sealedText(),
		life:       func(c SealedCertificate) time.Duration { return c.Life }, // given with each write
		unreadable: isAbsent,                                                  // It shows when the caller decrypts it.
	}
	// The credentials that are in use, and how full RECORDS is.
	expiryKind = kind[expiry.Record]{
		name:       "expiry",
		encoding:   validJSON[expiry.Record](),
		life:       untilDeleted[expiry.Record],
		unreadable: isAbsent, // It fills again with each use.
	}
)

// The cluster itself.
var (
	// The format that a node or prober had when it was last up.
	formatKind = kind[int]{
		name:       "format",
		encoding:   decimal(),
		life:       untilDeleted[int],
		unreadable: isAbsent,
	}
	// The counted time: see retention.Counter.
	countedKind = kind[time.Time]{
		name:       "retention",
		encoding:   rfc3339(),
		life:       untilDeleted[time.Time],
		unreadable: isAbsent, // The count begins again.
	}
)
