package beat

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// How much a record keeps.
const (
	keptSuccesses = 3
	keptEnds      = MaxFailures + keptSuccesses + 1
	keptStarts    = 8 // the first and the last ones
	keptReceivers = 16
	// usualFor is for how many periods before the last beat a node that received one counts as a usual receiver.
	usualFor = 8
	// ahead is by how much a beat may be from the future. One from a clock that is further ahead would hide a dead job.
	ahead = 5 * time.Minute
	// retried is within which time two ends with the same rid are one run: the job got no reply, and tried another node.
	retried = 2 * time.Minute
)

// Record is what a node knows about the beats of one check.
type Record struct {
	Schedule  string     `json:"expect"`              // as text
	Since     time.Time  `json:"since"`               // when a node first saw the check with that schedule
	Beats     []Beat     `json:"beats,omitempty"`     // the last ends, and the starts without an end; oldest first
	Receivers []Receiver `json:"receivers,omitempty"` // oldest first
	Hung      Span       `json:"hung,omitzero"`       // the last run with a rid that got no end: its start, and when a node found that
	Late      Span       `json:"late,omitzero"`       // the same for a run that gets more time because of an excuse; without From: no longer
}

// Receiver is a node, and when it last received a beat of a check.
type Receiver struct {
	Node string    `json:"node"`
	Time time.Time `json:"time"`
}

// Note is a record, or a part of one, on its way to the disk or to another node.
type Note struct {
	events.Check
	Record
	Text string `json:"text,omitempty"` // what the job sent with the only beat; for the history
}

// Validate returns an error if a field breaks the rules.
func (n *Note) Validate() error {
	if len(n.Beats) > keptEnds+1+keptStarts || len(n.Receivers) > keptReceivers || len(n.Schedule) > 2*maxText {
		return errors.New("the record is too large")
	}
	if n.Text != events.CleanText(n.Text, MaxText) {
		return errors.New("the text is not clean")
	}
	err := n.Check.Validate()
	for _, b := range n.Beats {
		err = cmp.Or(err, b.Validate())
	}
	for _, r := range n.Receivers {
		err = cmp.Or(err, events.ValidateNode(r.Node))
	}
	return err
}

// Merge adds what another record has, and reports whether that was news. It leaves the old slices unchanged, so copies stay valid.
func (r *Record) Merge(o Record, now time.Time) bool {
	old := *r
	if o.Schedule == r.Schedule && !o.Since.IsZero() && o.Since.Before(r.Since) {
		r.Since = o.Since
	}
	limit := now.Add(ahead)
	r.Hung, r.Late = lastFound(r.Hung, o.Hung, limit), lastFound(r.Late, o.Late, limit)
	beats := slices.DeleteFunc(slices.Concat(r.Beats, o.Beats), func(b Beat) bool { return b.Time.After(limit) })
	slices.SortStableFunc(beats, compareBeats)
	receivers := slices.Concat(r.Receivers, o.Receivers)
	for _, b := range beats {
		receivers = append(receivers, Receiver{b.Node, b.Time})
	}
	r.Beats = trimBeats(slices.CompactFunc(beats, sameBeat))
	r.Receivers = trimReceivers(slices.DeleteFunc(receivers, func(r Receiver) bool { return r.Time.After(limit) }))
	return !r.Since.Equal(old.Since) || !r.Hung.To.Equal(old.Hung.To) || !r.Late.To.Equal(old.Late.To) ||
		!slices.EqualFunc(r.Beats, old.Beats, sameBeat) ||
		!slices.EqualFunc(r.Receivers, old.Receivers, func(a, b Receiver) bool { return compareReceivers(a, b) == 0 })
}

// lastFound returns the span that ends last, but not after a limit.
func lastFound(a, b Span, limit time.Time) Span {
	if a.To.After(limit) {
		a = Span{}
	}
	if b.To.After(a.To) && !b.To.After(limit) {
		return b
	}
	return a
}

func compareBeats(a, b Beat) int { return cmp.Or(a.Time.Compare(b.Time), cmp.Compare(a.Node, b.Node)) }
func sameBeat(a, b Beat) bool    { return compareBeats(a, b) == 0 }
func compareReceivers(a, b Receiver) int {
	return cmp.Or(a.Time.Compare(b.Time), cmp.Compare(a.Node, b.Node))
}

// trimBeats returns the beats that a verdict can depend on. A start is dropped with the end that would close it, so that a node that
// missed this end can't bring the start back.
func trimBeats(all []Beat) []Beat {
	var ends, starts []Beat // newest first
	successes := 0
	for _, b := range slices.Backward(all) {
		full := successes == keptSuccesses || len(ends) >= keptEnds
		switch {
		case b.Kind.ends() && (!full || successes == 0 && b.Kind.succeeded()):
			if len(ends) > 0 {
				b.Summary, b.Perf = "", nil
			}
			ends = append(ends, b)
			if b.Kind.succeeded() {
				successes++
			}
		case b.Kind == Start && !full && !slices.ContainsFunc(ends, b.endedBy):
			starts = append(starts, b)
		}
	}
	if len(starts) > keptStarts {
		starts = slices.Delete(starts, keptStarts/2, len(starts)-keptStarts/2)
	}
	kept := slices.Concat(ends, starts)
	slices.SortFunc(kept, compareBeats)
	return kept
}

// endedBy reports whether a later end belongs to this start.
func (b Beat) endedBy(end Beat) bool { return b.RID == "" || end.RID == "" || b.RID == end.RID }

func trimReceivers(all []Receiver) []Receiver {
	slices.SortFunc(all, compareReceivers)
	var kept []Receiver
	for _, r := range slices.Backward(all) {
		if len(kept) < keptReceivers && !slices.ContainsFunc(kept, func(k Receiver) bool { return k.Node == r.Node }) {
			kept = append(kept, r)
		}
	}
	slices.Reverse(kept)
	return kept
}

// last returns the newest beat of some kinds.
func (r *Record) last(is func(Kind) bool) (Beat, bool) {
	for _, b := range slices.Backward(r.Beats) {
		if is(b.Kind) {
			return b, true
		}
	}
	return Beat{}, false
}

// heard returns when the last start or end arrived, up to some time.
func (r *Record) heard(until time.Time) time.Time {
	for _, b := range slices.Backward(r.Beats) {
		if !b.Time.After(until) {
			return b.Time
		}
	}
	return time.Time{}
}

// newest returns when the last beat of any kind arrived.
func (r *Record) newest() time.Time {
	if len(r.Receivers) == 0 {
		return time.Time{}
	}
	return r.Receivers[len(r.Receivers)-1].Time
}

// failures returns how many runs have failed since the last success.
func (r *Record) failures() (n int) {
	var last Beat
	for _, b := range r.Beats {
		switch {
		case b.Kind.succeeded():
			n, last = 0, Beat{}
		case b.Kind == Failed && (b.RID == "" || b.RID != last.RID || b.Time.Sub(last.Time) > retried):
			n, last = n+1, b
		}
	}
	return n
}

// knows reports whether the job may have the address of a node: it has used it once, or says that it has several.
func (r *Record) knows(node string) bool {
	return len(r.Beats) > 0 && r.Beats[len(r.Beats)-1].Roams || slices.ContainsFunc(r.Receivers, func(v Receiver) bool { return v.Node == node })
}

// usual returns the nodes that usually receive the beats: those of the last periods, and of the last runs.
func (r *Record) usual(period time.Duration) (nodes []string) {
	since := r.newest().Add(-usualFor * period)
	if len(r.Beats) > 0 && r.Beats[0].Time.Before(since) {
		since = r.Beats[0].Time
	}
	for _, v := range r.Receivers {
		if !v.Time.Before(since) {
			nodes = append(nodes, v.Node)
		}
	}
	slices.Sort(nodes)
	return nodes
}
