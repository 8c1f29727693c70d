package beats

import (
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"
	_ "time/tzdata"

	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var (
	seeds = flag.Int("seeds", 30, "how many stories")
	first = flag.Int("first", 1, "the first seed")
	seed  = flag.Int("seed", 0, "print the story of this seed")
	quick = flag.Bool("quick", false, "leave out jobs that run less than once an hour; their stories take most of the time")
)

type illness string

const (
	works illness = "works"
	stops illness = "stops"
	fails illness = "fails"
	hangs illness = "hangs"
)

// job is what reports. It tries its nodes in turn.
type job struct {
	nodes  []*node
	starts bool // it reports its start, too
	roams  bool // it runs under dmonitor beat, with several addresses; otherwise it uses curl
	takes  time.Duration
	state  illness

	due, ends time.Time
	ill       time.Time // since the first run that went wrong; zero: the last one that a node has heard of was good
	succeeded time.Time // when a node last took a success
	failed    time.Time // when the first run since then began whose failure a node took
}

func (j *job) send(w *world, b beat.Beat) (taken bool) {
	if j.roams {
		b.Roams, b.RID = true, fmt.Sprint(j.ends.Unix())
	}
	for _, n := range j.nodes {
		if w.receive(n, b) {
			w.logf("the job reports %s to %s", b.Kind, n.name)
			if taken = true; !j.roams || !w.alone(n) {
				break
			}
		}
	}
	if !taken {
		w.logf("the job's %s is lost", b.Kind)
	}
	return taken
}

func (j *job) step(w *world) {
	if !w.now.Before(j.due) {
		if j.state != works && j.ill.IsZero() {
			j.ill = w.now
		}
		j.due, j.ends = w.spec.Expect.Next(w.now).At, w.now.Add(j.takes)
		if j.state != stops && j.starts {
			j.send(w, beat.Beat{Kind: beat.Start})
		}
	}
	switch {
	case !w.now.Equal(j.ends):
	case j.state == fails:
		if j.send(w, beat.Beat{Kind: beat.Failed}) && j.failed.IsZero() {
			j.failed = w.now.Add(-j.takes)
		}
	case j.state == works && j.send(w, beat.Beat{Kind: beat.Succeeded}):
		j.succeeded, j.ill, j.failed = w.now, time.Time{}, time.Time{}
	}
}

// tally counts what the stories had, so that none of the promises is kept for lack of an occasion.
type tally struct{ lost, outages, closed, blind, onlyBlind int }

type story struct {
	world
	job     job
	period  time.Duration
	counted *tally
	judged  int // events of outages
	illness []beat.Span
}

func newStory(seed int, counted *tally) *story {
	s := &story{counted: counted}
	s.rnd = rand.New(rand.NewPCG(uint64(seed), 0))
	kinds := []string{"every 1m", "every 5m", "cron */10 * * * * UTC", "calendar *:0/2 UTC", "cron 0 */2 * * * UTC"}
	expect := kinds[s.rnd.IntN(len(kinds))]
	if seed%10 == 0 {
		expect = "daily 04:00 Europe/Berlin"
	}
	schedule, err := beat.ParseSchedule(expect, "")
	if err != nil {
		panic(err)
	}
	s.period, s.now = schedule.Period(), time.Date(2026, 10, 22, 12, 0, 7, 0, time.UTC)
	s.spec = beat.Spec{Expect: schedule, Grace: []time.Duration{0, s.period / 4}[s.rnd.IntN(2)], Failures: 1 + s.rnd.IntN(2)}.Filled()
	s.def = events.Definition{
		Check: check, Plugin: events.BeatPlugin, Timeout: events.Millis(10 * time.Second), Agree: 2, Edited: s.now,
		Interval: events.Millis(min(time.Minute, s.spec.Grace)),
	}
	for _, name := range []string{"a", "b", "c"} {
		s.nodes = append(s.nodes, &node{name: name})
	}
	for _, n := range s.nodes {
		s.start(n)
	}
	s.job = job{nodes: s.nodes[:1+s.rnd.IntN(3)], starts: s.rnd.IntN(2) == 0, takes: s.between(time.Second, s.spec.Grace/2), state: works, due: schedule.Next(s.now).At}
	s.job.roams = len(s.job.nodes) > 1 && s.rnd.IntN(2) == 0
	s.logf("%s; the job knows %d nodes, and takes %v", s.spec.Words(), len(s.job.nodes), s.job.takes)
	return s
}

func (s *story) between(low, high time.Duration) time.Duration {
	return (low + time.Duration(s.rnd.Int64N(int64(high-low)+1))).Truncate(time.Second)
}

func (s *story) strike() {
	faults := []fault{killed, frozen, isolated, split}
	lasts := s.between(4*time.Second, []time.Duration{time.Minute, s.spec.Grace, 3 * s.period, 12 * s.period}[s.rnd.IntN(4)])
	if s.period > 2*time.Hour {
		lasts = min(lasts, 2*s.period)
	}
	// The others wait for such a node for an hour. They can do so only if they know that the job has several addresses.
	if s.job.roams && !s.faulty() && s.now.Sub(s.job.succeeded) < s.period && s.job.succeeded.After(s.changed) && s.rnd.IntN(3) == 0 {
		s.hit(s.job.nodes[s.rnd.IntN(len(s.job.nodes))], island, min(lasts, time.Hour))
		return
	}
	if slices.ContainsFunc(s.nodes, func(n *node) bool { return n.fault == island }) {
		return // A beat to a node that is killed on the island is lost without a trace.
	}
	if s.rnd.IntN(4) > 0 {
		s.hit(s.nodes[s.rnd.IntN(5)%3], faults[s.rnd.IntN(len(faults))], lasts)
		return
	}
	for _, n := range s.nodes {
		s.hit(n, killed, lasts+s.between(0, 20*time.Second))
	}
}

func (s *story) play() error {
	runs := 24
	if s.period > time.Hour {
		runs = 6
	}
	end := s.now.Add(time.Duration(runs) * s.period)
	var strike, planned time.Time
	for calm := end.Add(18*s.period + 5*time.Minute); s.now.Before(calm); s.now = s.now.Add(time.Second) {
		if due := s.job.due; due != planned && s.now.After(s.job.ends) {
			if planned = due; s.rnd.IntN(5) < 2 && s.now.Before(end) {
				strike = due.Add(s.between(-min(s.period/2, 10*time.Minute), s.spec.Grace))
			}
			if was := s.job.state; s.now.After(end) {
				s.job.state = works
			} else if s.rnd.IntN(6) == 0 && (was == works || !s.faulty()) || was == works && s.faulty() && s.rnd.IntN(4) == 0 {
				s.job.state = []illness{works, works, stops, stops, fails, hangs}[s.rnd.IntN(6)]
				s.logf("the job no longer %s: it %s", was, s.job.state)
			}
		}
		if s.now.Equal(strike) {
			s.strike()
		}
		s.step()
		if err := s.judgeOutages(); err != nil { // The job may recover later in this second.
			return err
		}
		s.job.step(&s.world)
		if err := s.judge(); err != nil {
			return err
		}
		if s.job.succeeded.After(end) && s.now.Sub(s.job.succeeded) > 30*time.Second && !s.down() && !s.blind() && !s.faulty() {
			return nil
		}
	}
	return errors.New("the job and the nodes work again, but the check is down or blind")
}

func (s *story) faulty() bool {
	return slices.ContainsFunc(s.nodes, func(n *node) bool { return n.fault != well })
}

// judgeOutages looks at the events that are new.
func (s *story) judgeOutages() error {
	for ; s.judged < len(s.outages); s.judged++ {
		o := s.outages[s.judged]
		if o.Event == events.Opened {
			s.counted.outages++
			// An outage that was decided without a majority is committed later.
			if !s.wasIll(o.Opened) {
				return errors.New("a false alarm")
			}
		} else if s.counted.closed++; s.job.succeeded.Before(s.illSince(o.Opened)) {
			return errors.New("an outage has ended without a success")
		}
	}
	return nil
}

func (s *story) judge() error {
	if err := s.judgeOutages(); err != nil {
		return err
	}
	if last := len(s.illness) - 1; s.job.ill.IsZero() {
		return nil
	} else if last >= 0 && s.illness[last].From.Equal(s.job.ill) {
		s.illness[last].To = s.now
	} else {
		s.illness = append(s.illness, beat.Span{From: s.job.ill, To: s.now})
	}
	// The time for a gap's next run, if that is near, and for finding the check blind.
	settle := min(s.period+2*time.Minute, time.Hour) + s.spec.Grace + s.spec.Runtime + 4*s.def.Interval.Duration() + time.Minute
	counts := s.job.ill
	if s.spec.Failures > 1 && s.job.failed.After(counts) { // Only reported failures count. Until they are enough, the check warns.
		counts = s.job.failed
	}
	overdue := counts.Add(time.Duration(s.spec.Failures-1)*s.period + s.spec.Grace + s.spec.Runtime)
	majority := s.hasMajority(s.nodes[0]) || s.hasMajority(s.nodes[1])
	if s.job.state == works || !majority || s.now.Sub(overdue) < settle || s.now.Sub(s.changed) < settle || s.down() {
		return nil
	}
	if s.counted.onlyBlind++; !s.blind() {
		return errors.New("the job doesn't work, and nobody knows")
	}
	return nil
}

// wasIll reports whether the job didn't work at a time, as far as any node could know.
func (s *story) wasIll(at time.Time) bool { return !s.illSince(at).IsZero() }

func (s *story) illSince(at time.Time) time.Time {
	for _, span := range s.illness {
		if !at.Before(span.From) && !at.After(span.To) {
			return span.From
		}
	}
	if !at.Before(s.job.ill) {
		return s.job.ill
	}
	return time.Time{}
}

func TestStories(t *testing.T) {
	from, to := *first, *first+*seeds
	if *seed != 0 {
		from, to = *seed, *seed+1
	}
	var counted tally
	for n := from; n < to; n++ {
		s := newStory(n, &counted)
		if *quick && s.period > time.Hour {
			continue
		}
		err := s.play()
		counted.lost += strings.Count(s.story.String(), "is lost")
		counted.blind += len(s.reports)
		if err != nil {
			t.Errorf("seed %d, %s: %v; to see it: go test ./tests/sim/beats -v -seed %[1]d", n, s.now.Format("01-02 15:04:05"), err)
		}
		if *seed != 0 {
			fmt.Print(s.story.String())
			return
		}
	}
	t.Logf("%+v", counted)
	if min(counted.lost, counted.outages, counted.closed, counted.blind) == 0 { // TestJobDiesWithItsReceiver has the occasions for onlyBlind.
		t.Errorf("something never happened: %+v", counted)
	}
}

// A daily job's first failure is lost because all nodes are down. Its second one is then the first of the two that an outage needs.
func TestLostFailureIsNotCounted(t *testing.T) {
	if err := newStory(1766707810, new(tally)).play(); err != nil {
		t.Error(err)
	}
}

// An outage opens in the second in which the job recovers, just before its beat. That is no false alarm.
func TestOutageJustBeforeASuccess(t *testing.T) {
	if err := newStory(1433645377, new(tally)).play(); err != nil {
		t.Error(err)
	}
}

// Runs hung during an outage. They were found after that outage had ended, and opened another one.
func TestRunsThatHungDuringAnOutage(t *testing.T) {
	for why, seed := range map[string]int{"a node was away": 173, "a success came before the next look": 1691531321} {
		if err := newStory(seed, &tally{}).play(); err != nil {
			t.Errorf("%s: %v", why, err)
		}
	}
}
