package store

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/internal/rules/expiry"
	"github.com/dmonitor/dmonitor/internal/rules/history/membership"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/drill"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/roster"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/shifts"
	"github.com/dmonitor/dmonitor/internal/rules/retention"
	"github.com/dmonitor/dmonitor/internal/rules/subscriber"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// kinds is the table of all that the stream RECORDS has. A test fails if a kind is missing.
//
// The kinds that have only a name and a share here are read and written by internal/bus, as messages of pkg/events. A message that can't be read is
// an error for whoever asks for that one. Lists pass over it.
var kinds = []row{
	checkKind.row(), historyKind.row(), pieceKind.row(), conflictsKind.row(), editsKind.row(), membershipKind.row(),
	alertKind.row(), diagnosisKind.row(), heardKind.row(), shownKind.row(),
	dutyKind.row(), callsKind.row(), repliesKind.row(), shiftsKind.row(), servedKind.row(), prunedKind.row(), drillKind.row(),
	pageKind.row(), updateKind.row(), maintenanceKind.row(), departureKind.row(), subscribersKind.row(), mailingKind.row(),
	spentKind.row(), feedKind.row(), certificateKind.row(), expiryKind.row(),
	formatKind.row(), probersKind.row(), countedKind.row(), welcomeKind.row(),

	// A notification that waits. It stays until it is sent or given up. This share never makes way for another one.
	{events.RecordWaiting, estimated(usage{promisedWaiting, 1400})},
	// A warning, or a partial outage. It stays for a week after its end.
	{events.RecordFinding, estimated(
		usage{mostOpenAlerts, 1700},     // open warnings of other tools
		usage{7 * mostDailyAlerts, 900}, // those that have ended
		usage{largeChecks / 10, 1200},   // of checks
	)},
	// Up to when a recipient was notified of findings. It never expires.
	{events.RecordDigest, estimated(usage{largePeople, 400})},
	// The outages that one link acknowledges. It stays for 8 days after each write.
	{events.RecordBundle, estimated(usage{8 * 1000, 900})}, // a thousand a day, with ten outages each
	// A part of the totals of a month, packed. It never expires.
	{events.RecordMonth, estimated(usage{12 * largeYears * events.MonthParts, 13 * largeChecks / events.MonthParts})},
	// A part of the hour in which a backup was made, packed. It stays for 8 days.
	{"restored", estimated(usage{events.SummaryParts, 95 * largeChecks / events.SummaryParts})},
}

// promisedWaiting is how many notifications can wait: one for each check of a large cluster, and a second one for half of them.
const promisedWaiting = largeChecks + largeChecks/2

// The large cluster for which shares are estimated. Nothing keeps a cluster from being larger, or older.
const (
	largeChecks  = 100_000          // as the manual promises
	largePeople  = events.MaxPeople // each with a phone, a digest and a feed
	largeRotas   = largePeople / 10 // This figure and the following ones are assumptions.
	largePages   = 16               // that have subscribers, a name of their own, and daily updates
	largeNodes   = 100              // with the probers, and with those that were replaced
	largeSources = 20
	largeYears   = 5
)

// How many outages all senders of alerts can have, and likewise warnings. alert.Book enforces these numbers, but no size of their records.
// When the room of all is used up, each of the files in a folder inbound.d is still sure of a few.
var (
	mostOpenAlerts  = alert.DefaultLimits.All.Open + events.MaxInbound*alert.DefaultLimits.Sure.Open
	mostDailyAlerts = alert.DefaultLimits.All.Daily + events.MaxInbound*alert.DefaultLimits.Sure.Daily
)

// mostDiagnoses limits their number, too, because the server needs memory for each record.
const mostDiagnoses = 12_000

// oneRecord is the share of a kind that has only one name.
var oneRecord = enforced(events.MaxMessage, "the bus refuses a larger message")

// The limits of single records that need less than that.
const (
	membershipBytes = 2 << 20  // some 200,000 stays of hosts in groups
	probersBytes    = 64 << 10 // 1,000 long names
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
		share:      enforced(32<<20, "the editor refuses more: see RoomForChecks"),
	}
	// The versions of a source's files. Operators can read it: it has names of files, but no content.
	historyKind = kind[History]{
		name:       "source",
		encoding:   validJSON[History](),
		life:       afterTheEnd(keepDeleted, func(h History) bool { return len(h.Versions) == 0 }),
		unreadable: isError, // Without it, its pieces would seem to be orphans.
		share:      estimated(usage{largeSources, 420 * maxVersions}),
	}
	// A piece of a slot's packed files. To delete one by compare-and-swap, a writer empties it.
	pieceKind = kind[[]byte]{
		name:       "files",
		encoding:   verbatim[[]byte](),
		life:       afterTheEnd(time.Second, func(piece []byte) bool { return len(piece) == 0 }),
		unreadable: isError, // It shows when the piece is opened: see ErrLost.
		share:      enforced(256<<20, "Versions.Add refuses more, and Versions.Tidy removes the orphans"),
	}
	// Which hosts were in which groups, and when.
	membershipKind = kind[membership.History]{
		name:       "groups",
		encoding:   limitedTo(membershipBytes, packedJSON(marshal[membership.History])),
		life:       untilDeleted[membership.History],
		unreadable: isAbsent, // The recording begins again, and reports say so.
		share:      enforced(membershipBytes, "its encoding refuses more"),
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
		share: estimated(
			usage{2 * mostOpenAlerts, 1800}, // open outages and warnings
			usage{2 * mostDailyAlerts, 850}, // those that have ended
		),
	}
	// Where an outage, or the path of a single node, breaks.
	diagnosisKind = kind[keptDiagnosis]{
		name:       retention.DiagnosisRecord,
		encoding:   validJSON[keptDiagnosis](),
		life:       func(d keptDiagnosis) time.Duration { return d.life }, // given with each write; a Sweeper removes those without one
		unreadable: isAbsent,
		share:      enforced(32<<20, "Diagnoses.Prune deletes the oldest"),
	}
	// An open outage has reached somebody. Only the name counts.
	heardKind = kind[string]{
		name:       events.RecordHeard,
		encoding:   verbatim[string](),
		life:       untilDeleted[string],
		unreadable: isEmpty,
		share:      estimated(usage{largeChecks + mostOpenAlerts, 140}), // everything is down
	}
	// The id of the last remark that a mailer has undertaken to show in the chats.
	shownKind = kind[string]{
		name:       "shown",
		encoding:   verbatim[string](),
		life:       untilDeleted[string],
		unreadable: isAbsent,
		share:      enforced(1<<10, "it is one id"),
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
		share:      estimated(usage{largePeople, 1500}),
	}
	// What has become of a recipient's replies by SMS.
	repliesKind = kind[phone.Replies]{
		name:       "replies",
		encoding:   validJSON[phone.Replies](),
		life:       afterEachWrite[phone.Replies](2 * phone.RepliesFor),
		unreadable: isAbsent,
		share:      estimated(usage{largePeople, 900}),
	}
	// A person's latest drill, and when she last answered a drill or an outage.
	drillKind = kind[drill.Record]{
		name:       "drill",
		encoding:   validJSON[drill.Record](),
		life:       untilDeleted[drill.Record],
		unreadable: isAbsent, // She is asked for a drill again.
		share:      enforced(largePeople*1500, "Drills.Change deletes the oldest"),
	}
	// Who was on call in a rota.
	shiftsKind = kind[shifts.Record]{
		name:       "shifts",
		encoding:   packedJSON(marshalLine[shifts.Record]),
		life:       afterTheEnd(shifts.Kept, func(r shifts.Record) bool { return r.Plan.Removed() }),
		unreadable: isError,
		share:      estimated(usage{largeRotas, 3400}),
	}
	// The final report about who was on call in a month.
	servedKind = kind[shifts.Report]{
		name:       "served",
		encoding:   packedJSON(marshalLine[shifts.Report]),
		life:       untilDeleted[shifts.Report],
		unreadable: isError,
		share:      estimated(usage{12 * largeYears, 32 * largePeople}),
	}
	// What that report needs of alerts that were removed from the history.
	prunedKind = kind[Pruned]{
		name:       "pruned",
		encoding:   packedJSON(marshalLine[Pruned]),
		life:       untilDeleted[Pruned], // Whoever stores one deletes those that are older than prunedFor.
		unreadable: isError,
		share:      enforced(16<<20, "PruneAlerts stores only the names of the months beyond it"),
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
		share: estimated(
			usage{largePages, 13_000},
			usage{events.MaxPages - largePages, 1500}, // the others have one group, and few incidents
		),
	}
	// What a person wrote about an incident.
	updateKind = kind[customer.Update]{
		name:       events.RecordUpdate,
		encoding:   validJSON[customer.Update](),
		life:       untilDeleted[customer.Update],
		unreadable: isAbsent,                                             // A newer version may have other stages.
		share:      estimated(usage{largePages * 365 * largeYears, 600}), // one a day on each page
	}
	// Public maintenance that has begun. Format 3 has stored it, and nothing writes it any more.
	maintenanceKind = kind[customer.Planned]{
		name:       events.RecordMaintenance,
		encoding:   validJSON[customer.Planned](),
		life:       untilDeleted[customer.Planned],
		unreadable: isAbsent,
		share:      estimated(usage{largePages * 52, 900}), // one a week on each page, for a year
	}
	// The host of an outage has left a group that is on a page. Format 3 has stored it, and nothing writes it any more.
	departureKind = kind[customer.Departure]{
		name:       "departure",
		encoding:   validJSON[customer.Departure](),
		life:       untilDeleted[customer.Departure],
		unreadable: isAbsent,
		share:      estimated(usage{largePages * 52, 250}), // likewise
	}
)

// mailingBytes is what the record of a mailing takes with all the retries that it may have.
const mailingBytes = 128 << 10

// The subscribers of status pages.
var (
	// The secret of a page's list, or a part of the list. Both are encrypted. 20,000 usual addresses take less than a MiB.
	subscribersKind = kind[[]byte]{
		name:       "subscribers",
		encoding:   verbatim[[]byte](),
		life:       untilDeleted[[]byte],
		unreadable: isError, // It shows when it is decrypted: see ErrListKey.
		share:      enforced(28<<20, "Subscribers.Add and Subscribers.Ask refuse more"),
	}
	// How far the mails of a page have come.
	mailingKind = kind[subscriber.Mailing]{
		name:       "mailing",
		encoding:   packedJSON(marshal[subscriber.Mailing]),
		life:       untilDeleted[subscriber.Mailing],
		unreadable: isAbsent, // The updates of the last hours are sent again.
		share:      enforced(largePages*mailingBytes, "Mailing.Advance limits its retries, and each list counts with room for one"),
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
		share:      estimated(usage{largePeople * 30, 250}), // one a day for each person, for as long as a session lasts
	}
	// The secret of a person's calendar feed. If it stayed longer unused, it would be valid again when the nodes forget that she was removed.
	feedKind = kind[string]{
		name:       "feed",
		encoding:   verbatim[string](),
		life:       afterEachWrite[string](key.MaxTokenLife),
		unreadable: isAbsent, // It shows when the caller decrypts it.
		share:      estimated(usage{largePeople, 300}),
	}
	// The certificate of a name, or the account, of https: auto.
	certificateKind = kind[SealedCertificate]{
		name:       "certificate",
		encoding:   sealedText(),
		life:       func(c SealedCertificate) time.Duration { return c.Life }, // given with each write
		unreadable: isAbsent,                                                  // It shows when the caller decrypts it.
		share:      estimated(usage{largeNodes + largePages, 7000}),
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
		share:      estimated(usage{largeNodes, 140}),
	}
	// The names of the remote probers, until people forget them.
	probersKind = kind[[]string]{
		name:       "probers",
		encoding:   limitedTo(probersBytes, anyJSON[[]string]()),
		life:       untilDeleted[[]string],
		unreadable: isAbsent,
		share:      enforced(probersBytes, "its encoding refuses more"),
	}
	// How far the first steps on the web page are: a WelcomeStage.
	welcomeKind = kind[string]{
		name:       "welcome",
		encoding:   verbatim[string](),
		life:       untilDeleted[string],
		unreadable: isAbsent,
		share:      enforced(len(WelcomeBegun), "it is one word"),
	}
	// The counted time: see retention.Counter.
	countedKind = kind[time.Time]{
		name:       "retention",
		encoding:   rfc3339(),
		life:       untilDeleted[time.Time],
		unreadable: isAbsent, // The count begins again.
		share:      enforced(len(time.RFC3339), "it is one time"),
	}
)
