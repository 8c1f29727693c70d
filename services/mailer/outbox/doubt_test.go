package outbox

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// These rules decide races that a story can hardly arrange. So their tests write the table themselves.

// oneOutage returns a mailer at noon whose table has an outage of www/ssh, and no row.
func oneOutage(t *testing.T) (*owing, *story) {
	t.Parallel()
	s := New(Options{Node: "a", Timing: DefaultTiming, Traits: func(string) Traits { return Traits{} }}, noon.Add(-hour))
	s.now = noon
	x := s.storyOf(topicKey{check: check(www)}, events.OutageID(check(www), "r1"), noon.Add(-hour))
	x.steps = 1
	return &owing{State: s, t: x.topic}, x
}

// rowToAnn adds the row of an event.
func rowToAnn(x *story, step int, is state, at time.Time) *row {
	r := &row{id: x.noticeID(step, ann), to: ann, key: ann, story: x, step: step, state: is, by: "b", at: at, seen: at}
	x.topic.rows = append(x.topic.rows, r)
	return r
}

func TestCorrectionThatWasQueuedFirstMayHaveArrivedFirst(t *testing.T) {
	t.Parallel()
	d := doubt{at: noon}
	for queued, want := range map[time.Duration]bool{-second: true, second: false} {
		if got := d.mayFollow(&row{since: noon.Add(queued), at: noon.Add(minute)}); got != want {
			t.Errorf("queued %v after the doubtful message, it may have been first: %t", queued, got)
		}
	}
}

func TestOnlyALaterCorrectionEndsADoubt(t *testing.T) {
	o, x := oneOutage(t)
	down := rowToAnn(x, 1, sent, noon.Add(-minute))
	down.doubt = &doubt{at: down.at, open: true}
	up := rowToAnn(x, 2, sent, noon)
	up.corrects = "another notice"
	for queued, want := range map[time.Duration]bool{-second: true, second: false} {
		up.since = down.at.Add(queued)
		if got := o.mayBeLast(o.t.line(ann), down); got != want {
			t.Errorf("the correction was queued %v after the DOWN, which may be last: %t", queued, got)
		}
	}
}

// While its UP is under way, a mailer hears of another one's DOWN.
func TestEarlierMessageIsDoubtfulOnlyWithinTheSkew(t *testing.T) {
	o, x := oneOutage(t)
	up := rowToAnn(x, 2, queued, noon)
	up.hand = &hand{began: noon}
	for earlier, want := range map[time.Duration]bool{skew - time.Millisecond: true, skew: false} {
		down := rowToAnn(x, 1, sent, noon.Add(-earlier))
		down.seen = noon.Add(second)
		o.doubtMeanwhile(up, nil)
		if got := down.doubt != nil; got != want {
			t.Errorf("sent %v earlier, it is doubtful: %t", earlier, got)
		}
	}
}
