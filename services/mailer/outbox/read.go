package outbox

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/told"
)

// reader knows how complete the table is. A mailer hears what concerns it at once. It reads the logs at its start and after each Gap, and
// now and then for what it may have missed.
type reader struct {
	gap         time.Time // the start, the last reconnection or the end of the last pause
	read        bool      // the logs were read since
	whole       bool      // the next reading has to go back to the beginning
	reading     bool
	lagging     bool      // the leaders were away when everything was read, so the copy that has answered may have lacked anything
	readTo      time.Time // when the last complete reading began
	records     int       // how many records were known then
	reread      alarm
	busy        int       // calls that are under way to find and store what is owed
	unstored    time.Time // since when they fail, and no notice was stored
	silent      time.Time // when the leaders last failed to answer
	needLeaders []func()  // what waits until they do
}

// overlap is how far each reading goes back before the last one, because clocks differ and copies lag.
const overlap = time.Minute

// withOverlap returns from when on to read for what was stored since a time. The zero time stays: it reads everything.
func withOverlap(since time.Time) time.Time {
	if since.IsZero() {
		return since
	}
	return since.Add(-overlap)
}

func (g Gap) apply(s *State) {
	s.whole = true
	if g.Complete { // The question after the Gap may have been lost, because connections are made one after the other.
		s.ask(everything)
		s.readLogs()
		return
	}
	s.resume()
}

// resume begins anew after the start, a reconnection or a pause: what this mailer knew may be outdated, and it wasn't waiting meanwhile.
func (s *State) resume() {
	s.gap, s.read, s.failing = s.now, false, time.Time{}
	s.answered, s.answeredAll = s.now.Add(s.Timing.Ask), time.Time{}
	s.ask(everything)
	s.readLogs()
}

// readLogs reads the events, and then the rest from the oldest outage on that is open, or has just ended.
func (s *State) readLogs() {
	if s.reading || !s.stopped.IsZero() {
		return
	}
	began, gap, whole, since := s.now, s.gap, s.whole, s.readTo
	if whole {
		since = s.now.Add(-keep)
	}
	s.reading, s.whole = true, false
	if whole || s.lagging {
		s.call(Probe{}, s.leadersAnswer)
	}
	end := func(r Result) {
		wait := s.Timing.Reread
		s.reading = false
		switch {
		case r.Outcome != Done:
			s.do(note(Debug, nil, "can't read earlier notifications; trying again").because(r.Error))
			s.whole, wait = s.whole || whole, s.Timing.First
		case s.whole || !gap.Equal(s.gap):
			wait = 0
		default:
			s.readTo = began
			s.recordHeard(began.Add(-s.Timing.Courtesy))
			s.markRead()
		}
		s.set(&s.reread, s.now.Add(wait), s.readLogs)
	}
	s.call(ReadEvents{Last: whole, Since: since.Add(-overlap)}, func(r Result) {
		if r.Outcome != Done {
			end(r)
			return
		}
		rest := ReadRest{Since: since, Records: s.waiting}
		switch {
		case whole:
			rest = ReadRest{Since: s.oldestNeeded(since), Records: AllRecords}
		case s.waiting != s.records: // While many are being sent or stored the numbers never agree, and sending needs the time.
			rest.Records = NoRecords
		}
		s.records, rest.Since = s.waiting, withOverlap(rest.Since)
		s.call(rest, end)
	})
}

// leadersAnswer makes this mailer read everything again when the copies have caught up with leaders that were away.
func (s *State) leadersAnswer(probe Result) {
	if s.lagging && probe.Outcome == Done {
		s.after(s.Timing.Election, func() { Gap{Complete: true}.apply(s) })
	}
	s.lagging = probe.Outcome != Done
	if !s.lagging && len(s.overdue) == 0 { // Queueing a notice would resolve it too, but other mailers may have queued them all.
		s.resolve(QueueProblem)
	}
}

// whenLed does something when the leaders answer again. One probe finds that out for all that waits.
func (s *State) whenLed(do func()) {
	s.needLeaders = append(s.needLeaders, do)
	if len(s.needLeaders) == 1 {
		s.awaitLeaders()
	}
}

func (s *State) awaitLeaders() {
	s.after(s.Timing.retry(), func() {
		s.call(Probe{}, func(got Result) {
			if got.Outcome != Done {
				s.awaitLeaders()
				return
			}
			all := s.needLeaders
			s.needLeaders = nil
			for _, do := range all {
				do()
			}
		})
	})
}

// oldestNeeded returns from when on the logs say who has got the beginning of each story, however long that has lasted.
func (s *State) oldestNeeded(since time.Time) time.Time {
	for _, t := range s.topics {
		for _, x := range t.stories {
			if x.steps > 0 {
				since = moment.Earlier(since, s.storedSince(x))
			}
		}
	}
	return since
}

func (s *State) markRead() {
	if s.read {
		return
	}
	s.read = true
	var waited []*topic
	for _, t := range s.topics {
		if t.unread {
			waited = append(waited, t)
		}
	}
	s.touchAll(waited)
}

// caughtUp reports whether the logs were read since the last Gap, or a topic has waited long enough for that. Otherwise it returns until
// when it waits.
func (s *State) caughtUp(t *topic, patience time.Duration) (ok bool, until time.Time) {
	if until = s.gap.Add(patience); s.read || !s.now.Before(until) {
		return true, time.Time{}
	}
	t.unread = true
	return false, until
}

// search is what a topic knows from its calls on the bus.
type search struct {
	calls    int             // under way
	found    map[string]bool // notices that the leaders had nowhere at foundAt
	foundAt  time.Time
	led      time.Time // when the leaders last answered about its notices
	logged   bool      // its earlier events were read since its latest one is known
	deep     bool      // all of its remarks were read
	reading  bool      // its events are being read for a turn
	unread   bool      // it has waited for the logs to be read
	failing  time.Time // since when what is owed can't be stored
	rejected bool      // the queue has answered that it can't store a notice, and has stored none since
	missing  time.Time // since when the log lacks an event that a notice has to carry
	waking   time.Time // since when a notice is owed that wakes somebody late
	retry    time.Time // when to try again
}

// find asks the logs about a topic and some of its notices, and puts the answers into the table. With since, it reads the events from then
// on. then gets nil if there is no answer.
func (s *State) find(t *topic, ids []string, since time.Time, then func(map[string]Found)) {
	ids = s.withEnds(ids)
	f := Find{Check: t.check, Trouble: t.trouble, Since: since, Remarks: s.now.Add(-keep), Notices: ids}
	deep := t.isCheck() && !t.deep && s.book.HasFlapped(t.check) // The flapping may have begun long ago.
	x := t.last()
	if deep {
		f.Remarks = time.Time{}
	} else if x != nil {
		f.Remarks = withOverlap(s.storedSince(x))
	}
	versions := make([]uint64, len(ids))
	for i, id := range ids {
		if r := s.rows[id]; r != nil {
			versions[i] = r.version
		}
	}
	t.calls++
	s.call(f, func(got Result) {
		t.calls--
		s.touch(t)
		if got.Outcome != Done || len(got.Found) != len(ids) {
			s.learnLog(t, got, false) // The copies may have answered.
			s.refusal = got.busError()
			s.silent = s.now
			then(nil)
			return
		}
		t.deep = t.deep || deep
		if len(ids) > 0 {
			t.led, s.found = s.now, s.now
		}
		s.learnLog(t, got, t.isWhole(got.Events, since))
		all := make(map[string]Found, len(ids))
		for i, id := range ids {
			all[id] = got.Found[i]
			s.learnFound(id, got.Found[i], versions[i])
		}
		then(all)
	})
}

// withEnds adds the end of each beginning that may have said that it is over. The end is recorded first, so it is searched last.
func (s *State) withEnds(ids []string) []string {
	for _, id := range ids {
		if r := s.rows[id]; r != nil && r.role().opens() && r.story.over() {
			end := r.story.noticeID(r.story.steps, r.to)
			ids = append(slices.DeleteFunc(slices.Clone(ids), func(o string) bool { return o == end }), end)
		}
	}
	return ids
}

// isWhole reports whether the events of a Find are all since a moment. They aren't if the copy that has answered lacks the last one.
// Without a leader the last one is from that copy too, so this mailer may know a later one.
func (t *topic) isWhole(all []Event, since time.Time) bool {
	n := len(all)
	if x := t.last(); x != nil && x.seq > 0 && (n == 0 || all[n-1].Seq < x.seq) {
		return false
	}
	return !since.IsZero() && (n == 0 || all[n-1].Stored.Before(since) || n > 1 && all[n-2].Seq >= all[n-1].Seq)
}

func (s *State) learnLog(t *topic, got Result, whole bool) {
	for _, e := range got.Events {
		if e.known() {
			s.learnEvent(e, false)
		}
	}
	t.logged = t.logged || whole
	for _, r := range got.Remarks {
		Remarked{Remark: r, Read: true}.apply(s)
	}
}

// log returns the committed events of a topic for package told. They come from the table, because one reading may have holes: its last
// event is from the leader, and the others are from a copy that may lag.
func (t *topic) log() told.Log {
	log := told.Log{Known: t.logged, Over: map[string]time.Time{}}
	for _, r := range t.rows {
		if r.arrived() && r.role().closes() {
			log.Over[r.key] = moment.Later(log.Over[r.key], r.at)
		}
	}
	for _, x := range t.stories {
		for step := 1; step <= x.steps; step++ {
			e := x.told(step)
			log.Events = append(log.Events, told.Logged{About: e.About, ID: e.ID, Seq: uint64(len(log.Events)) + 1, Decided: e.Decided})
		}
	}
	return log
}

// told returns what package told needs of one of a story's committed events.
func (x *story) told(step int) told.Event {
	at, event := x.beginning.Given, events.Began
	switch {
	case x.over() && step == x.steps:
		at, event = x.end.Given, events.Ended
	case step > 1:
		event = events.Grew
	}
	if t := x.topic; t.isCheck() {
		return told.Event{About: events.OutageSubject(x.event(step), t.check), ID: events.EventID(x.id, x.event(step)), Decided: at}
	}
	return told.Event{About: events.TroubleSubject(event, x.topic.trouble), ID: events.TroubleEventID(x.id, step), Decided: at}
}

// learnFound puts into the table what the leaders say about a notice, unless its row has changed since they were asked.
func (s *State) learnFound(id string, f Found, version uint64) {
	if f.Delivery != nil {
		Delivered{Delivery: *f.Delivery, Read: true}.apply(s)
	}
	r := s.rows[id]
	if f.Record != nil {
		r = s.rowOfNotice(&f.Record.Notice)
	} else {
		unheard := r == nil
		if f.Notice != nil {
			if r = s.rowOfNotice(f.Notice); unheard && r.corrects != "" {
				r.since = f.Notice.Created
			}
		}
	}
	switch {
	case r == nil:
	case r.final():
		if f.Record != nil && (r.hand == nil || !r.hand.claims()) {
			s.dropRecord(r, f)
		}
	case r.version != version && (r.state != absent || f.Place == 0), r.state == owed && f.Place == 0:
	case f.Place > 0 && (f.Record == nil || roundOf(f.Notice) >= roundOf(&f.Record.Notice)):
		r.version = s.nextVersion() // A slower search may have missed it.
		r.round, r.sure = roundOf(f.Notice), true
		if r.state != queued {
			s.move(r, queued)
		}
	case f.Record != nil:
		r.sure = true
		if !r.waitsAs(f.Record) {
			s.wait(r, f.Record)
		}
	case r.sure || r.round > 0 && r.role() != alone:
		s.move(r, gone)
	default:
		s.move(r, absent)
	}
}

// historyFor returns from when on a topic's events are needed to know whether people were notified of one without the queue; the zero time:
// nobody was notified of anything like it.
func (s *State) historyFor(e Event) time.Time {
	since, _ := s.told.Since(e.told())
	if e.ends() { // Whoever got a beginning gets the end, if it was this one's.
		began, _ := s.told.Since(told.Event{About: told.Opposite(e.told().About)})
		since = moment.Sooner(since, began)
	}
	if since.IsZero() {
		return since
	}
	return moment.Sooner(since, e.decided()).Add(-time.Hour) // The log's clock isn't the arbiter's.
}

// everything is what a question to the other mailers is about if it is about no event: their answers have all recent notifications.
var everything = events.TroubleSubject(events.Began, events.TroubleKey{Kind: events.TroubleMajority})
