package outbox

import (
	"cmp"
	"container/list"
	"slices"
	"strings"
	"time"
	"unique"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/delivery"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// table has a row for each notice. An absent row means "unknown", never "not notified".
type table struct {
	rows    map[string]*row // by the notice's id
	topics  map[topicKey]*topic
	dirty   []*topic // something about them has changed
	starved []*topic // they wait until fewer calls are under way

	versions uint64
	ended    map[incident]time.Time // when the end of a warning was queued. It is only if the beginning has been sent.
}

// incident is a warning at one incident manager.
type incident struct{ key, recipient string }

func newTable() table {
	return table{rows: map[string]*row{}, topics: map[topicKey]*topic{}, ended: map[incident]time.Time{}}
}

// topicKey has one field set.
type topicKey struct {
	check    events.Check
	trouble  events.TroubleKey
	bulletin string // the id of its notice
}

func (k topicKey) isCheck() bool   { return k.check != events.Check{} }
func (k topicKey) isTrouble() bool { return k.trouble.Kind != "" }

func (k topicKey) compare(o topicKey) int {
	return cmp.Or(
		k.check.Compare(o.check), cmp.Compare(k.trouble.Kind, o.trouble.Kind), cmp.Compare(k.trouble.Node, o.trouble.Node),
		cmp.Compare(k.bulletin, o.bulletin),
	)
}

// topic is what notifications are about: a check, a kind of trouble, or one bulletin. Every step concerns few topics.
type topic struct {
	topicKey
	stories []*story // the oldest first
	rows    []*row
	news    []*news   // events that are fresh, or handed to this mailer
	offer   *Bulletin // until it is surely stored
	alarm   alarm     // when time changes what is owed

	dirty, starved bool
	search
	look look
}

// story is one outage or trouble, or a bulletin.
type story struct {
	topic        *topic
	id           string
	place        int       // in the topic
	seq          uint64    // of one of its events; 0: none is known
	steps        int       // of its latest committed event that is known; 0: none is
	began, ended time.Time // by this mailer's clock
	removed      bool      // it ended because its check was removed
	inNet        bool      // see oncall.InNet
	maySpare     bool      // its parents may have kept some recipients from getting its first notice; no edit undoes that
	seen         time.Time // when this mailer learned that it is committed; before that, when it learned of it at all
	heard        time.Time // seen, if this mailer has heard its beginning being committed; zero: it has only read that
	proposedEnd  time.Time // when an arbiter has decided an end that it can't commit
	released     time.Time // when one of its events last left the backlog; zero: none was parked
	announced    time.Time // when an arbiter last said that it can't commit one of its events

	blind           []events.BlindCheck // in its latest event that lists any
	beginning, end  moment.Date
	opening, latest *Event // kept only while they are needed
	forWait         *Event // its beginning, until people know of it: an edit may make it wait, and then no log may be readable
	wait            *news  // its beginning, while it waits because of `for`
}

func (x *story) over() bool { return !x.ended.IsZero() }

// until returns when the story has ended, also if that isn't committed; now if it lasts.
func (x *story) until(now time.Time) time.Time { return cmp.Or(x.ended, x.proposedEnd, now) }

// noticeID returns the id of the notice about one of the story's events.
func (x *story) noticeID(step int, to string) string {
	if x.topic.isTrouble() {
		return events.TroubleNoticeID(events.TroubleEventID(x.id, step), to)
	}
	return events.NoticeID(x.id, x.event(step), to)
}

// event returns the event of an outage with this step.
func (x *story) event(step int) events.Event {
	switch {
	case step == 1:
		return events.Opened
	case x.removed:
		return events.Removed
	default:
		return events.Closed
	}
}

// state is where a notice is.
//
//	owed ► queued ► sent | failed
//	         ▼  ▲     ▲
//	        waiting ──┘
//
// A row that is queued or waiting is being sent here if it has a hand.
type state uint8

const (
	absent  state = iota // nowhere, as far as is known: it is sent by turn, or an attempt by turn got no reply
	owed                 // this mailer is storing it
	queued               // in the queue, or with the mailer that has its task
	waiting              // a record
	gone                 // it was stored, and the leaders have it nowhere: its sender couldn't record it
	sent                 // final, whoever reports it, unless its SMS is reported as failed, or its call as missed
	failed               // final, unless somebody reports that it was sent: see staysFailed
)

// role is what a notice says. Notices of one story are in this order.
type role uint8

const (
	begins role = iota
	flaps
	repeats
	acknowledges
	ends
	stopsFlapping
	alone // a bulletin
)

// opens reports whether the recipient believes afterwards that something is wrong.
func (r role) opens() bool { return r <= repeats }

func (r role) closes() bool { return r == ends || r == stopsFlapping }

// row is one notice. There may be 100,000, so their texts stay on the bus.
type row struct {
	id, to, key string // key is to in lower case
	story       *story
	step        int    // of the event that the notice carries
	remark      string // the id of the remark that it is about
	corrects    string // the id of the stale notice that it corrects
	closing     bool   // its event is an end, which may not be committed

	state   state
	sure    bool      // a stream has confirmed that it is stored
	seen    time.Time // when this mailer learned of the state, or of the record's round
	version uint64    // of such news
	hand    *hand

	round    int   // of its record; 0: it never had one
	claimed  bool  // the record is a claim
	late     bool  // the record counts as one: see isLate
	stamp    int64 // Tried of the record. Records of one round differ in that, if an attempt to store one has failed.
	group    *group
	element  *list.Element
	waits    groupKey  // the group of its last record that was no claim
	since    time.Time // when it was first queued
	age      age
	tried    time.Time // its first failed attempt that is known, or when its undelivered SMS was sent
	fileless time.Time // since when this mailer knows that it fails and its recipient has no file; zero: it has one, or needs none
	rang     time.Time // when its call first rang, if this mailer has placed it
	expiry   alarm
	pause    paused

	date    moment.Date
	at      time.Time // when it became final: by the clock of its sender, unless that is wrong
	began   time.Time // when its message began, if this mailer has sent it
	after   time.Time // the date of the message just before, if its sender knew of that one when it began
	by      string
	answer  delivery.Answer // of its delivery: its text is passed on, and decides nothing
	inVain  phone.InVain
	roughly bool // at is the time of several recipients
	logged  bool // the log has its delivery, or this mailer is storing it
	doubt   *doubt
	heard   *events.Delivery // another mailer has offered it to the log, and it wasn't found there yet
}

func (r *row) final() bool { return r.state >= sent }

// pending reports whether the notice is still to be sent.
func (r *row) pending() bool {
	return !r.final() && (r.hand != nil || r.state != absent && r.state != gone)
}

// arrived reports whether the recipient got a message with this notice.
func (r *row) arrived() bool { return r.state == sent && !r.answer.Code.Needless() }

// beganAfter reports whether a row's message began after a moment. Only its sender knows that; the others go by when it arrived.
func (r *row) beganAfter(at time.Time) bool {
	return r.at.After(at.Add(skew)) && (r.began.IsZero() || r.began.After(at))
}

// byTurn reports whether a final row was sent without the queue, or its sender couldn't record it in time.
func (r *row) byTurn() bool { return r.answer.Code == delivery.CodeByTurn }

func (r *row) role() role {
	x := r.story
	if r.remark != "" {
		switch _, kind := parseRemark(r.remark); kind {
		case events.Flapping:
			return flaps
		case events.Steady:
			return stopsFlapping
		case events.Acknowledged:
			return acknowledges
		default:
			return repeats
		}
	}
	switch {
	case x.topic.bulletin != "":
		return alone
	case r.step == 1:
		return begins
	case x.topic.isCheck() || r.closing || x.over() && r.step == x.steps:
		return ends
	default:
		return repeats
	}
}

// inOrder orders the rows of one recipient as their messages have to arrive.
func inOrder(a, b *row) int {
	return cmp.Or(
		a.story.place-b.story.place, cmp.Compare(a.role(), b.role()), a.step-b.step, cmp.Compare(len(a.remark), len(b.remark)),
		cmp.Compare(a.remark, b.remark), cmp.Compare(a.corrects, b.corrects),
	)
}

// line returns the rows of one recipient, in order.
func (t *topic) line(key string) (line []*row) {
	for _, r := range t.rows {
		if r.key == key {
			line = append(line, r)
		}
	}
	slices.SortStableFunc(line, inOrder)
	return line
}

// lines returns the rows of each recipient, in order, and sorted by recipient.
func (t *topic) lines() (all [][]*row) {
	rows := slices.Clone(t.rows)
	slices.SortStableFunc(rows, func(a, b *row) int {
		if a.key != b.key {
			return cmp.Compare(a.key, b.key)
		}
		return inOrder(a, b)
	})
	for len(rows) > 0 {
		n := 1
		for n < len(rows) && rows[n].key == rows[0].key {
			n++
		}
		all, rows = append(all, rows[:n:n]), rows[n:]
	}
	return all
}

// last returns the latest story of which an event is committed; nil if there is none.
func (t *topic) last() *story {
	for _, x := range slices.Backward(t.stories) {
		if x.steps > 0 {
			return x
		}
	}
	return nil
}

func (t *topic) story(id string) *story {
	for _, x := range slices.Backward(t.stories) {
		if x.id == id {
			return x
		}
	}
	return nil
}

// follow takes the sequence of an event that has just been committed. Higher ones are from a log that has lost its end, and order nothing.
func (t *topic) follow(x *story, seq uint64) {
	for _, o := range t.stories {
		if o.seq > seq {
			o.seq = 0
		}
	}
	x.seq = seq
	t.sort()
}

// sort puts the stories in order: that of the log, whatever the clocks say, as far as it is known.
func (t *topic) sort() {
	slices.SortStableFunc(t.stories, func(a, b *story) int { return a.began.Compare(b.began) })
	logged := slices.DeleteFunc(slices.Clone(t.stories), func(x *story) bool { return x.seq == 0 })
	slices.SortStableFunc(logged, func(a, b *story) int { return cmp.Compare(a.seq, b.seq) })
	for i, x := range t.stories {
		if x.seq != 0 {
			t.stories[i], logged = logged[0], logged[1:]
		}
		t.stories[i].place = i
	}
}

func (s *State) topicOf(k topicKey) *topic {
	t := s.topics[k]
	if t == nil {
		t = &topic{topicKey: k}
		s.topics[k] = t
		s.touch(t)
	}
	return t
}

// storyOf returns a story, which began at about this time if it is new.
func (s *State) storyOf(k topicKey, id string, began time.Time) *story {
	t := s.topicOf(k)
	x := t.story(id)
	if x == nil {
		x = &story{topic: t, id: id, beginning: moment.Read(began, s.now), seen: s.now}
		x.began = x.beginning.At(s.now)
		t.stories = append(t.stories, x)
		t.sort()
	}
	return x
}

// rowOf returns the row with the id of a new one, and adds the new one if there is none.
func (s *State) rowOf(n row) *row {
	if r := s.rows[n.id]; r != nil {
		return r
	}
	r := &n
	r.to, r.key, r.seen = unique.Make(r.to).Value(), fold(r.to), s.now
	s.rows[r.id] = r
	r.story.topic.rows = append(r.story.topic.rows, r)
	return r
}

// nextVersion returns a version that no row has had: a row may be dropped and added again while the leaders are asked about it.
func (t *table) nextVersion() uint64 {
	t.versions++
	return t.versions
}

// move gives a row another state.
func (s *State) move(r *row, to state) {
	t := r.story.topic
	if to != waiting {
		s.leaveGroup(r)
		s.unset(&r.expiry)
		r.claimed = false
	}
	r.state, r.seen, r.version = to, s.now, s.nextVersion()
	if to > owed && r.role() == begins && t.isCheck() {
		s.book.Notified(t.check, r.story.id, cmp.Or(r.at, s.now))
	}
	if to == absent && r.hand == nil && r.doubt == nil && s.rows[r.id] == r {
		delete(s.rows, r.id)
		t.rows = slices.DeleteFunc(t.rows, func(o *row) bool { return o == r })
	}
	s.touch(t)
}

// touch makes the step look at a topic again.
func (s *State) touch(t *topic) {
	if !t.dirty {
		t.dirty = true
		s.dirty = append(s.dirty, t)
	}
}

// touchAll touches topics in a fixed order.
func (s *State) touchAll(all []*topic) {
	slices.SortFunc(all, func(a, b *topic) int { return a.compare(b.topicKey) })
	for _, t := range all {
		s.touch(t)
	}
}

// fold returns an address in lower case, and stores equal ones once.
func fold(address string) string { return unique.Make(strings.ToLower(address)).Value() }
