package retention

import (
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const day = 24 * time.Hour

// DeliveriesKept is how long the log has the deliveries about something that is over.
const DeliveriesKept = 90 * day

// DiagnosisRecord is the only kind of record that is removed here. Others stay, or have a short life that the bus ends.
const DiagnosisRecord events.RecordKind = "where"

// A Log is the entries of a stream that are kept equally long.
type Log struct {
	Name    string // as in the manual's table
	Stream  string
	Pattern string
	Age     time.Duration

	about func(subject string, data []byte) About // nil: the entries belong to nothing that can be open
}

// The logs of events.
var (
	outages  = Log{"outages and alerts", events.StreamOutages, events.AllPropose, 365 * day, aboutOutageEvent}
	troubles = Log{"problems of dmonitor itself", events.StreamTroubles, events.AllProposeTrouble, 365 * day, aboutTroubleEvent}
)

// Logs lists all that goes because of its age.
var Logs = []Log{
	outages,
	troubles,
	{"acknowledgements, reminders and silences", events.StreamRemarks, ">", 365 * day, aboutRemarkOrSilence},
	{"deliveries", events.StreamDeliveries, events.AllDeliveries, DeliveriesKept, aboutDelivery},
	{"rounds", events.StreamHistory, events.AllRounds, 92 * day, nil},
	{"hourly figures", events.StreamHistory, events.SummaryFilter(events.Hour), 8 * day, nil},
	{"daily figures", events.StreamHistory, events.SummaryFilter(events.Day), 92 * day, nil},
	{"beats", events.StreamBeats, events.AllBeats, 400 * day, nil}, // A job may run once a year.
	{"the audit", events.StreamAudit, events.AllAudit, 366 * day, nil},
	{"traces", events.StreamRecords, events.RecordSubject(DiagnosisRecord, "*"), 92 * day, nil},
}

// Entry returns what is needed to decide about a stored message. One that can't be read belongs to nothing.
func (l Log) Entry(seq uint64, stored time.Time, subject string, data []byte) Entry {
	e := Entry{Seq: seq, Stored: stored, Size: len(subject) + len(data)}
	if l.about != nil {
		e.About = l.about(subject, data)
	}
	return e
}

// Cutoff returns the time up to which entries are old. It changes once a day, because readers of a log have work after each removal.
func (l Log) Cutoff(counted time.Time) time.Time { return counted.Truncate(day).Add(-l.Age) }

// Excess returns how many bytes must go, however young they are. A full stream drops its oldest entries, and the oldest are often the
// open ones. So a log that has such entries is trimmed to 80 % when it is 90 % full.
func (l Log) Excess(used, room int64) int64 {
	nearlyFull := room > 0 && used > room/10*9
	if l.about == nil || !nearlyFull {
		return 0
	}
	return used - room/10*8
}

// Spared returns the sequence from which on no entry makes room, in a log with so many entries up to last. Mailers may be at work on the
// newest tenth.
func Spared(last, entries uint64) uint64 { return last - entries/10 }
