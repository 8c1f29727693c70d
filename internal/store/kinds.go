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

// kinds is the table of all that the stream RECORDS has. A test fails if a kind is missing.
//
// The kinds that have only a name and a share here are read and written by pkg/bus, as messages of pkg/events. A message that can't be read is
// an error for whoever asks for that one. Lists pass over it.
var kinds = []row{
	checkKind.row(), historyKind.row(), pieceKind.row(), conflictsKind.row(),
	alertKind.row(), diagnosisKind.row(), heardKind.row(),
	dutyKind.row(), callsKind.row(), repliesKind.row(), shiftsKind.row(), servedKind.row(), prunedKind.row(),
	pageKind.row(), updateKind.row(), maintenanceKind.row(), departureKind.row(),
	spentKind.row(), feedKind.row(), certificateKind.row(), expiryKind.row(),
	formatKind.row(), countedKind.row(),

	// A notification that waits. It stays until a mailer queues it.
	{events.RecordWaiting, share{grows: "one for each notification that waits; they have all the room that the others leave"}},
	// A warning, or a partial outage. It stays for a week after its end.
	{events.RecordFinding, share{
		bytes: mostOpenAlerts * openAlertBytes, by: "alert.Book refuses more warnings",
		grows: "up to two for each check, and the warnings of alerts that ended in the last week",
	}},
	// Up to when a recipient was notified of findings. It never expires.
	{events.RecordDigest, share{grows: "one for each recipient who ever got a digest"}},
	// The outages that one link acknowledges. It stays for 8 days after each write.
	{events.RecordBundle, share{grows: "one for each notification about several outages in the last 8 days"}},
	// A part of the totals of a month, packed. It never expires.
	{events.RecordMonth, share{grows: "events.MonthParts for each month, for ever"}},
	// A part of the hour in which a backup was made, packed. It stays for 8 days.
	{"restored", share{grows: "one for each part of the statistics that a restored backup had in memory"}},
}

// oneRecord is the share of a kind that has only one name.
var oneRecord = share{bytes: events.MaxMessage, by: "the bus refuses a larger message"}

// mostOpenAlerts is how many outages all senders can have open, and likewise warnings: when the room of all is used up, each of the files in
// a folder inbound.d is still sure of a few.
var mostOpenAlerts = alert.DefaultLimits.All.Open + events.MaxInbound*alert.DefaultLimits.Sure.Open

// openAlertBytes is what the record or the finding of an alert with the longest text takes, if JSON has nothing to escape in it. A usual alert
// takes a tenth.
const openAlertBytes = alert.MaxText + 1024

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
		share:      share{bytes: 32 << 20, by: "the editor refuses more: see RoomForChecks"},
	}
	// The versions of a source's files. Operators can read it: it has names of files, but no content.
	historyKind = kind[History]{
		name:       "source",
		encoding:   validJSON[History](),
		life:       afterTheEnd(keepDeleted, func(h History) bool { return len(h.Versions) == 0 }),
		unreadable: isError, // Without it, its pieces would seem to be orphans.
		share:      share{grows: "one for each source, with up to maxVersions versions"},
	}
	// A piece of a slot's packed files. To delete one by compare-and-swap, a writer empties it.
	pieceKind = kind[[]byte]{
		name:       "files",
		encoding:   verbatim[[]byte](),
		life:       afterTheEnd(time.Second, func(piece []byte) bool { return len(piece) == 0 }),
		unreadable: isError, // It shows when the piece is opened: see ErrLost.
		share:      share{bytes: 256 << 20, by: "Versions.Add refuses more, and Versions.Tidy removes the orphans"},
	}
	// When each conflict between sources began. The files can't say that: a copy may keep an old date.
	conflictsKind = kind[map[string]time.Time]{
		name:       "conflicts",
		encoding:   anyJSON[map[string]time.Time](),
		life:       untilDeleted[map[string]time.Time],
		unreadable: isAbsent,
		share:      oneRecord,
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
		share: share{
			bytes: 2 * mostOpenAlerts * openAlertBytes, by: "alert.Book refuses more outages, and more warnings",
			grows: "the earlier reports of an alert, and the alerts that ended in the last day: only their numbers are limited",
		},
	}
	// Where an outage, or the path of a single node, breaks.
	diagnosisKind = kind[keptDiagnosis]{
		name:       retention.DiagnosisRecord,
		encoding:   validJSON[keptDiagnosis](),
		life:       func(d keptDiagnosis) time.Duration { return d.life }, // given with each write; a Sweeper removes those without one
		unreadable: isAbsent,
		share:      share{bytes: 32 << 20, records: 12_000, by: "Diagnoses.Prune deletes the oldest"},
	}
	// An open outage has reached somebody. Only the name counts.
	heardKind = kind[string]{
		name:       events.RecordHeard,
		encoding:   verbatim[string](),
		life:       untilDeleted[string],
		unreadable: isEmpty,
		share:      share{grows: "one for each open outage"},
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
		share:      oneRecord,
	}
	// The recent calls to a recipient, without phone numbers.
	callsKind = kind[phone.Log]{
		name:       "calls",
		encoding:   validJSON[phone.Log](),
		life:       afterEachWrite[phone.Log](phone.RepliesFor),
		unreadable: isAbsent, // The phone must ring.
		share:      share{grows: "one for each recipient who was called in the last day"},
	}
	// What has become of a recipient's replies by SMS.
	repliesKind = kind[phone.Replies]{
		name:       "replies",
		encoding:   validJSON[phone.Replies](),
		life:       afterEachWrite[phone.Replies](2 * phone.RepliesFor),
		unreadable: isAbsent,
		share:      share{grows: "one for each recipient who replied in the last two days"},
	}
	// Who was on call in a rota.
	shiftsKind = kind[shifts.Record]{
		name:       "shifts",
		encoding:   packedJSON(marshalLine[shifts.Record]),
		life:       afterTheEnd(shifts.Kept, func(r shifts.Record) bool { return r.Plan.Removed() }),
		unreadable: isError,
		share:      share{grows: "one for each rota"},
	}
	// The final report about who was on call in a month.
	servedKind = kind[shifts.Report]{
		name:       "served",
		encoding:   packedJSON(marshalLine[shifts.Report]),
		life:       untilDeleted[shifts.Report],
		unreadable: isError,
		share:      share{grows: "one for each month, for ever"},
	}
	// What that report needs of alerts that were removed from the history.
	prunedKind = kind[Pruned]{
		name:       "pruned",
		encoding:   packedJSON(marshalLine[Pruned]),
		life:       untilDeleted[Pruned], // Whoever stores one deletes those that are older than prunedFor.
		unreadable: isError,
		share:      share{bytes: 16 << 20, by: "PruneAlerts stores only the names of the months beyond it"},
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
		share:      share{grows: "one for each status page that there ever was"},
	}
	// What a person wrote about an incident.
	updateKind = kind[customer.Update]{
		name:       events.RecordUpdate,
		encoding:   validJSON[customer.Update](),
		life:       untilDeleted[customer.Update],
		unreadable: isAbsent, // A newer version may have other stages.
		share:      share{grows: "one for each text that a person wrote, for ever"},
	}
	// Public maintenance that has begun. Only nodes of format 3 write it.
	maintenanceKind = kind[customer.Planned]{
		name:       events.RecordMaintenance,
		encoding:   validJSON[customer.Planned](),
		life:       untilDeleted[customer.Planned],
		unreadable: isAbsent,
		share:      share{grows: "one for each maintenance, while a node has format 3"},
	}
	// The host of an outage has left a group that is on a page. Only nodes of format 3 write it.
	departureKind = kind[customer.Departure]{
		name:       "departure",
		encoding:   validJSON[customer.Departure](),
		life:       untilDeleted[customer.Departure],
		unreadable: isAbsent,
		share:      share{grows: "one for each outage whose host left a group, while a node has format 3"},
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
		share:      share{grows: "one for each login by a link, each logout and each removed person, until that would have expired"},
	}
	// The secret of a person's calendar feed. If it stayed longer unused, it would be valid again when the nodes forget that she was removed.
	feedKind = kind[string]{
		name:       "feed",
		encoding:   verbatim[string](),
		life:       afterEachWrite[string](key.MaxTokenLife),
		unreadable: isAbsent, // It shows when the caller decrypts it.
		share:      share{grows: "one for each person who had a feed in the last year"},
	}
	// The certificate of a name, or the account, of https: auto.
	certificateKind = kind[SealedCertificate]{
		name:       "certificate",
		encoding:   sealedText(),
		life:       func(c SealedCertificate) time.Duration { return c.Life }, // given with each write
		unreadable: isAbsent,                                                  // It shows when the caller decrypts it.
		share:      share{grows: "one for each name and each account"},
	}
	// The credentials that are in use, and how full RECORDS is.
	expiryKind = kind[expiry.Record]{
		name:       "expiry",
		encoding:   validJSON[expiry.Record](),
		life:       untilDeleted[expiry.Record],
		unreadable: isAbsent, // It fills again with each use.
		share:      oneRecord,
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
		share:      share{grows: "one for each node and prober that there ever was"},
	}
	// The counted time: see retention.Counter.
	countedKind = kind[time.Time]{
		name:       "retention",
		encoding:   rfc3339(),
		life:       untilDeleted[time.Time],
		unreadable: isAbsent, // The count begins again.
		share:      share{bytes: len(time.RFC3339), by: "it is one time"},
	}
)
