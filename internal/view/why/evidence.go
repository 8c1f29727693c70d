package why

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/cause"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Around is how far an event may be from the time in question to be part of the answer.
const Around = time.Hour

// grace is how much longer than the check's timeout a round waits for answers, because messages take time.
const grace = 2 * time.Second

// Evidence is the stored data about one check around a given time. Lists are in chronological order.
type Evidence struct {
	Check events.Check
	At    time.Time // the time in question; sentences give times in its zone
	Now   time.Time // when the evidence was gathered; the same as At if the question is about now

	Definition   *events.Definition // nil: the check isn't configured
	board.Report                    // if the check is that of an alert
	Warning      *events.Finding    // if the question is about that alert as a warning
	Flaky        bool               // at that time, the check had the warning that it fails again and again
	Suggestions  []string           // similar names, if the check isn't configured
	Windows      []events.Window    // the host's maintenance windows
	Recipients   []string           // of the check
	Catalog      events.Catalog     // says when each of them is notified; empty: at once
	Nodes        []events.Presence  // that are up now
	Judgement    events.Judgement   // as it is now, also if the question is about the past

	Results      []events.NodeVote // with the time of their arrival
	Replies      map[string]string // events.Result.Reply, by the id of the result
	FailedTries  FailedTries       // of Results, and of the hour before At
	Idle         bool              // there is no other data about that time, and by the history, no node ran the check in that hour
	OldestResult time.Time         // since when all results of the check are stored; zero: none is stored

	Rounds     []events.Round
	Outages    []events.Outage // their events; if one was open at At, also its beginning, however long ago
	Earlier    []events.Outage // the ends of those before them, if they may belong to the same series
	Troubles   []events.Trouble
	Remarks    []events.Remark
	Silences   []events.Silence
	Deliveries []events.Delivery // of the outages above; with a Warning, of the messages about warnings since it began
	Changes    []Change          // of the check, before those outages
	Diagnosis  *cause.Diagnosis  // the one that Diagnosed names; nil: none is stored
	Waiting    uint64            // all notifications in the queue
	Retries    []events.Waiting  // those about the outages above whose last attempt has failed

	Unread []Source // sources that could not be read
}

// Source is the source of a part of the evidence.
type Source string

// The sources.
const (
	Results    Source = "results"
	Rounds     Source = "rounds"
	Outages    Source = "outages"
	Troubles   Source = "troubles"
	Remarks    Source = "remarks"
	Silences   Source = "silences"
	Deliveries Source = "deliveries"
	History    Source = "history"
	Diagnoses  Source = "diagnoses"
	Notices    Source = "notices" // only members with a majority know the length of the queue
)

// Sources lists every source.
var Sources = []Source{Results, Rounds, Outages, Troubles, Remarks, Silences, Deliveries, History, Diagnoses, Notices}

func (e *Evidence) lacks(s Source) bool { return slices.Contains(e.Unread, s) }

// now reports whether the question is about now.
func (e *Evidence) now() bool { return !e.At.Before(e.Now) }

// Reach returns how long a result is valid: two runs may become due before one counts as missed.
func Reach(d *events.Definition) time.Duration {
	if d == nil {
		return 2*events.DefaultInterval + events.DefaultTimeout + grace
	}
	return 2*d.Interval.Duration() + d.Timeout.Duration() + grace
}
