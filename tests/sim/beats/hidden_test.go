package beats

import (
	"testing"
	"time"
)

// A job dies just when its only receiver does. Random stories seldom stay calm for long enough afterwards. The operators must know while the
// receiver is absent, and also after it is back if the next run is far away.
func TestJobDiesWithItsReceiver(t *testing.T) {
	for _, c := range []struct{ period, lasts, watched time.Duration }{
		{5 * time.Minute, time.Hour, time.Hour},
		{24 * time.Hour, 5 * time.Minute, 6 * time.Hour},
	} {
		for _, f := range []fault{killed, frozen, isolated} {
			var counted tally
			s := newStory(1, &counted)
			for seed := 2; s.period != c.period || s.spec.Failures > 1 || len(s.job.nodes) > 1 || s.spec.Grace > time.Hour; seed++ {
				s = newStory(seed, &counted)
			}
			until := func(done func() bool) {
				for ; !done(); s.now = s.now.Add(time.Second) {
					s.step()
					s.job.step(&s.world)
					if err := s.judge(); err != nil {
						t.Fatalf("%v:\n%s", err, &s.story)
					}
				}
			}
			until(func() bool { return !s.job.succeeded.IsZero() && s.job.due.Sub(s.now) < 10*time.Second })
			s.hit(s.nodes[0], f, c.lasts)
			s.job.state = stops
			end := s.now.Add(c.watched)
			until(func() bool { return s.now.After(end) })
			if counted.onlyBlind == 0 {
				t.Errorf("the promise was never due:\n%s", &s.story)
			}
		}
	}
}
