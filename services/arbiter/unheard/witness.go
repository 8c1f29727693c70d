package unheard

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/delivery"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Witness knows what the logs say about open outages. Inputs may come more than once. It is not safe for concurrent use.
type Witness struct {
	catalog  events.Catalog
	notifies bool                      // anybody of anything
	checksOf map[string][]events.Check // by host; nil until a parent is looked up
	calls    []string                  // that people can acknowledge

	blind      events.Trouble
	blindUntil time.Time // zero: they still are

	last     map[events.Check]*outage // the latest one of each check
	stories  map[string]*story        // by the id of the outage
	flapping map[events.Check]*flapNews
	answers  map[events.Check][]events.Remark // acknowledgements and their undoing, also of outages that are over
	silences map[string]events.Silence
	recorded map[string]bool // the outages that are stored as heard

	judged     time.Time // last
	noMajority time.Time // since when; zero: there is one
	settled    time.Time // since when there has been a majority; zero: it is lost, or not known yet
}

// outage is what matters of a check's last event.
type outage struct {
	events.Check
	id             string
	seq            uint64 // of the event
	opened, closed time.Time
	removed        bool
	inNet          bool
	alert          *events.Reported // nil: nodes run the check

	excused time.Time     // the latest recovery of a parent that explains it
	met     bool          // Overlooked has seen it
	wasDue  bool          // somebody was, while nothing suppressed it
	waited  time.Duration // its clock
	running bool          // that clock ran at the last judgement

	crashLoop
	down          time.Duration // how long nothing but flapping has suppressed it
	counting      bool          // that was so at the last judgement
	withheld      bool          // its first notification was suppressed then, and not by flapping
	knownFlapping bool          // flapping suppressed it then, and somebody had heard of that
	hostAnswered  time.Time     // although its parents were down
}

// downTime returns how long the outage and those before it have counted.
func (o *outage) downTime() time.Duration { return o.headStart + o.down }

func (o *outage) isOpen() bool { return o.closed.IsZero() }

// story is what was done about one outage.
type story struct {
	latest      time.Time          // of all this, or when the outage was last seen open
	verdicts    map[string]verdict // by notice
	answers     []events.Remark    // acknowledgements, and their undoing
	suppression *events.Remark     // the last one
}

func (s *story) isSuppressedBy(cause events.Cause) bool {
	return s.suppression != nil && s.suppression.Cause == cause
}

// verdict is the last delivery of a notice.
type verdict struct {
	to       string
	accepted bool
	unproven bool   // the call was answered, perhaps by a mailbox, and its outage ended before anybody could acknowledge it
	counted  bool   // it has proved that the outage is heard; an edit of the recipients doesn't undo that
	failure  string // why it wasn't accepted
	inVain   bool   // the call was missed, or the SMS not delivered; a mailer that didn't know may store an acceptance afterwards
	at       time.Time
}

// New returns a witness that knows nothing.
func New() *Witness {
	return &Witness{
		last: map[events.Check]*outage{}, stories: map[string]*story{}, silences: map[string]events.Silence{}, recorded: map[string]bool{},
		flapping: map[events.Check]*flapNews{}, answers: map[events.Check][]events.Remark{},
	}
}

// Configure replaces the configuration.
func (w *Witness) Configure(c events.Catalog) {
	w.catalog = c
	w.notifies = oncall.NotifiesAnybody(c)
	w.checksOf = nil
}

// Committed takes the last event of a check.
func (w *Witness) Committed(e *events.Outage, seq uint64) {
	o := w.last[e.Check]
	if o == nil || o.id != e.Outage { // Otherwise its clocks go on.
		o = newOutage(e, o)
		w.last[e.Check] = o
	}
	o.seq = max(o.seq, seq)
	if e.Event.Ends() {
		o.seq = seq
		o.closed = e.Time
		o.removed = e.Event == events.Removed
	}
}

// newOutage returns the outage of an event. before is the check's previous outage, or nil.
func newOutage(e *events.Outage, before *outage) *outage {
	o := &outage{Check: e.Check, id: e.Outage, opened: e.Opened, inNet: oncall.InNet(e), began: e.Opened}
	if a := e.Alert; a != nil && !e.Event.Ends() {
		o.alert = &events.Reported{Alert: a.Brief(), By: e.ReportedBy}
	}
	switch {
	case before == nil, !before.goesOn(e.Opened):
	case e.Event.Ends(): // The witness has missed its beginning.
		o.inNet = before.inNet
		o.alert = before.alert
		o.follow(before)
	case e.Format >= seriesFormat:
		o.follow(before)
	}
	return o
}

// Logged is an event, and its place in the log.
type Logged struct {
	Event *events.Outage
	Seq   uint64
}

// Read takes the last event of every check from a copy of the log. It keeps the events that are newer than that copy.
func (w *Witness) Read(all map[events.Check]Logged) {
	var newest uint64
	for _, l := range all {
		newest = max(newest, l.Seq)
	}
	for check, l := range all {
		if known := w.last[check]; known == nil || known.seq <= newest {
			w.Committed(l.Event, l.Seq)
		}
	}
	maps.DeleteFunc(w.last, func(check events.Check, o *outage) bool {
		_, inLog := all[check]
		return !inLog && o.seq <= newest
	})
}

// ReadNew takes an event that the log has got since it was last read. The witness may have heard of a later one already.
func (w *Witness) ReadNew(l Logged) {
	if known := w.last[l.Event.Check]; known == nil || known.seq < l.Seq {
		w.Committed(l.Event, l.Seq)
	}
}

// Delivered takes a delivery. Those of one notice must come in the order of their log.
func (w *Witness) Delivered(d *events.Delivery, now time.Time) {
	if d.Event != events.Opened {
		return
	}
	v := verdict{to: d.Recipient, accepted: delivery.Heard(d), inVain: delivery.TakesBack(d), at: d.Time}
	v.unproven = delivery.CodeOf(d) == delivery.CodeUnproven
	if d.Outcome != events.Sent {
		v.failure = cmp.Or(events.Cut(d.Answer, longestFailure), "no reason is known")
	}
	if s := w.storyFor(d.Check, d.Outage, d.Time, now); s != nil {
		s.add(d.Notice, v)
	}
	if saysFlapping(d) {
		w.flapNewsOf(d.Check).add(d.Notice, v)
	}
}

func (s *story) add(notice string, v verdict) {
	if !s.verdicts[notice].inVain {
		s.verdicts[notice] = v
	}
}

// Remarked takes a remark. They must come in the order of their log.
func (w *Witness) Remarked(r *events.Remark, now time.Time) {
	switch r.Kind {
	case events.Flapping:
		w.flapNewsOf(r.Check)
	case events.Steady, events.Reminded:
		w.endFlapping(r)
	case events.Acknowledged, events.Unacknowledged:
		w.noteAnswer(r, now)
	}
	s := w.storyFor(r.Check, r.Outage, r.Time, now)
	switch {
	case s == nil:
	case r.Kind == events.Acknowledged || r.Kind == events.Unacknowledged:
		if !slices.ContainsFunc(s.answers, func(known events.Remark) bool { return known.Kind == r.Kind && known.Step == r.Step }) {
			s.answers = append(s.answers, *r)
		}
	case r.Kind == events.Suppressed && r.Event == events.Opened:
		s.suppression = r
	}
}

// storyFor returns the story to which something belongs that happened at a moment; nil if its outage is long over.
func (w *Witness) storyFor(check events.Check, id string, at, now time.Time) *story {
	o := w.last[check]
	isOpen := o != nil && o.id == id && o.isOpen()
	if !isOpen && now.Sub(at).Abs() > strayFor {
		return nil
	}
	s := w.story(id)
	s.latest = moment.Later(s.latest, now)
	return s
}

func (w *Witness) story(id string) *story {
	if w.stories[id] == nil {
		w.stories[id] = &story{verdicts: map[string]verdict{}}
	}
	return w.stories[id]
}

// Silenced takes a silence, in place of its earlier version.
func (w *Witness) Silenced(s events.Silence) { w.silences[s.ID] = s }

// Recorded takes the id of an outage that is stored as heard.
func (w *Witness) Recorded(outage string) { w.recorded[outage] = true }

// Erased says that such a record is deleted.
func (w *Witness) Erased(outage string) { delete(w.recorded, outage) }

// Majority takes whether there is one. Call it every few seconds. It reports whether the majority has been away for so long that nothing
// is judged, and the logs have to be read from their beginning when it is back.
func (w *Witness) Majority(there bool, now time.Time) (lost bool) {
	if there {
		w.noMajority = time.Time{}
		w.settled = moment.Sooner(w.settled, now)
		return false
	}
	w.noMajority = moment.Sooner(w.noMajority, now)
	if now.Sub(w.noMajority) < lostAfter {
		return false
	}
	w.settled, w.judged = time.Time{}, time.Time{}
	for _, o := range w.last {
		o.resetClocks()
	}
	return true
}

// forget drops what no open outage needs.
func (w *Witness) forget(now time.Time) {
	w.forgetAnswers(now)
	maps.DeleteFunc(w.stories, func(_ string, s *story) bool { return now.Sub(s.latest).Abs() > strayFor })
	maps.DeleteFunc(w.flapping, func(check events.Check, _ *flapNews) bool { return len(w.last) > 0 && w.last[check] == nil })
	maps.DeleteFunc(w.silences, func(_ string, s events.Silence) bool { return now.Sub(s.Until) > silencesFor })
}
