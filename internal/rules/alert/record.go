package alert

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// Memory is how long an alert is remembered after its end, so that late messages about it change nothing.
	Memory = 24 * time.Hour
	// maxMarks bounds a record. If an alert flaps more often while nothing can be committed, its earliest outages are left out.
	maxMarks = 32
)

// Mark is a report in a record, without its text.
type Mark struct {
	Action Action    `json:"action"`
	At     time.Time `json:"at"` // when it was received
	Node   string    `json:"node"`
	// Said is by the sender's clock: when a firing began, or up to when a resolve holds. An expiry has the At of the last repetition.
	Said     time.Time     `json:"said,omitzero"`
	Check    events.Check  `json:"check,omitzero"`
	Warning  bool          `json:"warning,omitempty"`
	Severity string        `json:"severity,omitempty"`
	Expire   time.Duration `json:"expire,omitempty"`
	By       string        `json:"by,omitempty"`
	Reason   string        `json:"reason,omitempty"`
	Closer   Closer        `json:"closer,omitzero"` // of a Close that a person has reported
	Test     bool          `json:"test,omitempty"`
	Caveat   string        `json:"caveat,omitempty"`
	// Of an overflow: for how many alerts it stands, and whether one of them was refused for the first time.
	More int  `json:"more,omitempty"`
	News bool `json:"news,omitempty"`
	// Of an overflow, too: how many recipients it names, and whether it is to begin anew if it began with fewer.
	Reach  int  `json:"reach,omitempty"`
	Widens bool `json:"widens,omitempty"`
	// Format is exactFormat, or zero if a person has raised the alert or a release up to 0.4 has stored the mark. Then a late firing is
	// dropped, and a warning ends an outage. So an upgrade changes no past.
	Format int `json:"format,omitempty"`
	// Waited is when a late firing was received, if this mark says that no further resolve has followed it.
	Waited time.Time `json:"waited,omitzero"`

	corrects bool // it is no report, but puts the log right
}

func (m Mark) compare(o Mark) int {
	return cmp.Or(m.At.Compare(o.At), cmp.Compare(m.Node, o.Node), cmp.Compare(m.Action, o.Action))
}

// Record is what was reported about one alert. Nobody changes one in place.
type Record struct {
	ID     string        `json:"id"`
	Sender string        `json:"sender,omitempty"` // empty if all that is known is that a person has closed it
	Manual bool          `json:"manual,omitempty"`
	Group  string        `json:"group,omitempty"` // with Member, as in its reports
	Member string        `json:"member,omitempty"`
	Marks  []Mark        `json:"marks,omitempty"` // the oldest first
	Alert  *events.Alert `json:"alert,omitempty"` // the latest text, until all is over
	Check  events.Check  `json:"check,omitzero"`  // of all its events until then; the arbiter that stores it first has chosen it
	Worded time.Time     `json:"worded,omitzero"` // when that text was received
	Latest time.Time     `json:"latest,omitzero"` // of all marks that it has had
	// The end of its last outage, and of its last warning. The log may forget them, and must not get them again.
	Done   time.Time `json:"done,omitzero"`
	Calmed time.Time `json:"calmed,omitzero"`
	Acked  time.Time `json:"acked,omitzero"` // the acknowledgements up to this time are carried out
}

// record returns a record of only this report.
func (r *Report) record() Record {
	m := Mark{Action: r.Action, At: r.Received.UTC(), Node: r.Node, Format: r.format}
	record := Record{ID: r.ID(), Sender: r.Sender, Manual: r.Alert.Manual, Latest: m.At}
	if r.Member != "" {
		record.Group, record.Member = r.Group(), r.Member
	}
	switch r.Action {
	case Fire:
		m.Said, m.Check, m.Warning, m.Severity, m.Expire = r.Starts, CheckOf(*r), r.Warning, r.Alert.Severity, r.Expire
		m.Test = r.Test
		record.Alert, record.Worded = new(r.Alert), m.At
		if r.Alert.Manual {
			m.Expire = 0
		}
	case Resolve:
		m.Said = r.Ends
		m.Caveat = r.Caveat
		if !r.Starts.IsZero() { // It ends the firing that it names, also one that took no time.
			m.Said = moment.Later(r.Ends, r.Starts.Add(1))
		}
		if r.format >= exactFormat {
			m.Reason = r.Reason
		}
	case Acknowledge:
		m.By = r.By
	case Close, expire:
		record.Sender, record.Manual = "", false
		m.Closer = Closer{By: cmp.Or(r.By, r.Sender, "a person"), Because: r.Reason}
		m.Reason = "closed by " + m.Closer.By
		if r.Reason != "" {
			m.Reason += ": " + r.Reason
		}
	}
	record.Marks = []Mark{m}
	return record
}

// Validate returns an error unless the record can become events.
func (r *Record) Validate() error {
	if (events.Check{Test: events.AlertMark + r.ID}).AlertID() == "" || len(r.ID) != events.AlertDigits || len(r.Marks) > maxMarks {
		return fmt.Errorf("alert %q: want %d digits, and at most %d reports", events.Excerpt(r.ID), events.AlertDigits, maxMarks)
	}
	for _, m := range r.Marks {
		if err := events.ValidateNode(m.Node); err != nil {
			return err
		}
		if m.Action != Fire {
			continue
		}
		if err := r.opened(m, m.Node).Validate(); err != nil {
			return err
		}
		if m.Check.AlertID() != r.ID || r.check(m).AlertID() != r.ID {
			return fmt.Errorf("%s is not the alert %s", r.check(m), r.ID)
		}
	}
	return nil
}

// Over reports whether nothing follows from the record any more. It only has to be kept for Memory then.
func (r *Record) Over() bool { return r.Alert == nil && !judge(r.Marks).on() }

// merged returns the record with the reports of another one.
func (r Record) merged(o Record) Record {
	r.ID = cmp.Or(r.ID, o.ID)
	r.Sender = cmp.Or(r.Sender, o.Sender)
	r.Manual = r.Manual || o.Manual
	r.Group = cmp.Or(r.Group, o.Group)
	r.Member = cmp.Or(r.Member, o.Member)
	r.Done = moment.Later(r.Done, o.Done)
	r.Calmed = moment.Later(r.Calmed, o.Calmed)
	r.Acked = moment.Later(r.Acked, o.Acked)

	r.Marks = thinned(union(r.Marks, o.Marks))
	if n := len(r.Marks); n > 0 {
		r.Latest = moment.Later(r.Latest, r.Marks[n-1].At)
	}

	firing, isLeft := r.unfinishedFiring()
	if !isLeft { // All is over, so no event needs a text or a check.
		r.Alert = nil
		r.Worded = time.Time{}
		r.Check = events.Check{}
		return r
	}
	r.Check = r.check(firing)
	hasNewerText := o.Alert != nil && o.Worded.After(r.Worded)
	if hasNewerText && r.hasFiringAt(o.Worded) { // If thinned has left out a firing, its text doesn't count either.
		r.Alert = o.Alert
		r.Worded = o.Worded
	}
	return r
}

// union returns the marks of two records in their order, each once.
func union(a, b []Mark) []Mark {
	all := slices.Concat(a, b)
	slices.SortStableFunc(all, Mark.compare)
	return slices.CompactFunc(all, func(x, y Mark) bool { return x.compare(y) == 0 })
}

func (r *Record) hasFiringAt(at time.Time) bool {
	return slices.ContainsFunc(r.Marks, func(m Mark) bool { return m.Action == Fire && m.At.Equal(at) })
}

// unfinishedFiring returns the firing from which events may still follow: the first one after the last end that was committed, or else the
// one that is open, or else a late one that waits. It returns false if there is none.
func (r *Record) unfinishedFiring() (Mark, bool) {
	j := judge(r.Marks)
	for _, m := range j.steps {
		if m.Action == Fire && m.At.After(r.ended(m.Warning)) {
			return m, true
		}
	}
	if j.on() {
		return j.last, true
	}
	return j.waiting, j.waits()
}

// check returns the check of a firing. The log keeps only the events of one check in order, so there must never be two at once.
func (r *Record) check(m Mark) events.Check { return cmp.Or(r.Check, m.Check) }

// ended returns when the last outage or warning ended, as far as the record knows.
func (r *Record) ended(warning bool) time.Time {
	if warning {
		return r.Calmed
	}
	return r.Done
}

// same reports whether two records say the same.
func (r *Record) same(o *Record) bool {
	return r.Worded.Equal(o.Worded) && r.Done.Equal(o.Done) && r.Calmed.Equal(o.Calmed) && r.Acked.Equal(o.Acked) &&
		slices.EqualFunc(r.Marks, o.Marks, func(a, b Mark) bool { return a.compare(b) == 0 })
}

// thinned leaves out the marks that can't matter: stale ones, and those in the middle of a row of the same. If too many are left, it
// drops the oldest, except those on which the state rests.
func thinned(marks []Mark) (kept []Mark) {
	var ofAll, ofAllButLast judgement // of kept
	for _, m := range marks {
		if ofAll.stale(m) {
			continue
		}
		// Suppose the last mark has begun the firing anew, or is the late firing that is due first. It then stays, although it is in a row.
		canReplaceLast := continuesRow(kept, m) && beginAlike(ofAll.with(m), ofAllButLast.with(m))
		if canReplaceLast {
			kept = kept[:len(kept)-1]
			ofAll = ofAllButLast
		}
		kept = append(kept, m)
		ofAllButLast = ofAll
		ofAll.add(m)
	}
	for len(kept) > maxMarks {
		i := slices.IndexFunc(kept, func(m Mark) bool { return !ofAll.restsOn(m) })
		kept = slices.Delete(kept, i, i+1)
	}
	return kept
}

// continuesRow reports whether the next mark is like the last two, so that the last one would be in the middle of a row. If that one has
// a later time from its sender than both of its neighbours, it says more than they do.
func continuesRow(kept []Mark, next Mark) bool {
	if len(kept) < 2 {
		return false
	}
	previous := kept[len(kept)-2]
	middle := kept[len(kept)-1]
	saysMore := middle.Said.After(moment.Later(previous.Said, next.Said))
	return alike(previous, next) && alike(middle, next) && !saysMore
}

// beginAlike reports whether two judgements agree on when the alert has last begun, and on when a late firing is due.
func beginAlike(a, b judgement) bool {
	return a.first.At.Equal(b.first.At) && a.waiting.At.Equal(b.waiting.At)
}

func alike(a, b Mark) bool {
	switch {
	case a.Action != b.Action || a.Warning != b.Warning:
		return false
	case a.Action == Fire:
		return a.Waited.Equal(b.Waited)
	case a.Action == Resolve && !a.Said.IsZero() && a.Node != b.Node: // It matters to a late firing which nodes have received it.
		return false
	}
	return a.Said.IsZero() == b.Said.IsZero()
}
