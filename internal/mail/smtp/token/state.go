package token

import "time"

// When a token is renewed: after half of its life, within these limits. A secret that has expired shows only then.
const (
	soonestRenewal = time.Minute
	latestRenewal  = 30 * time.Minute
)

// If a server doesn't say how long its token lasts, it is renewed early, and used for as long as most tokens last.
const (
	unsaidRenewal = 5 * time.Minute
	unsaidLife    = time.Hour
)

// A token that is about to expire isn't used: the login takes time. Of a short life, only a tenth is left unused.
const lastMoments = time.Minute

// After a failure, the next request waits for firstPause, and then twice as long each time.
const (
	firstPause   = 2 * time.Second
	longestPause = time.Minute
)

// newRights is how often a token is replaced while the mail server refuses them all. A permission that an admin adds is only in new tokens.
const newRights = time.Minute

// grant is a server's reply.
type grant struct {
	token string
	life  time.Duration // 0 or less: it doesn't say
}

// state decides when a token is used, and when the next one is asked for. It has no clock of its own.
type state struct {
	token            string // empty: there is none yet
	renewAt, expires time.Time
	asked            time.Time
	refused          bool // by the mail server
	secondTry        bool // it replaces a refused token, and wasn't accepted yet

	failure      *Failure // of the last request; nil: it went well
	failingSince time.Time
	pause        time.Duration
	pauseEnds    time.Time
}

func (s state) isUsable(now time.Time) bool {
	if s.token == "" || !now.Before(s.expires) {
		return false
	}
	anotherWouldBeTheSame := s.secondTry && now.Sub(s.asked) < newRights
	return !s.refused || anotherWouldBeTheSame
}

// isDue reports whether to renew a token that may still be in use. The first token, and that after a refusal, is asked for by a login.
func (s state) isDue(now time.Time) bool {
	return s.token != "" && !s.refused && !now.Before(s.renewAt) && !s.pauses(now)
}

func (s state) pauses(now time.Time) bool { return s.failure != nil && now.Before(s.pauseEnds) }

// replace takes a new token. Its life counts from the request, because the reply may have been slow.
func (s *state) replace(g grant, asked time.Time) {
	life := g.life
	renewal := min(max(life/2, soonestRenewal), latestRenewal)
	if life <= 0 {
		life = unsaidLife
		renewal = unsaidRenewal
	}
	*s = state{
		token: g.token, asked: asked, renewAt: asked.Add(renewal), expires: asked.Add(life - min(life/10, lastMoments)), secondTry: s.refused,
	}
}

func (s *state) fail(f *Failure, now time.Time) {
	if s.failure == nil {
		s.failingSince = now
	}
	s.failure = f
	s.pause = min(max(2*s.pause, firstPause), longestPause)
	s.pauseEnds = now.Add(s.pause)
}

func (s *state) accept(token string) {
	if token == s.token {
		s.refused = false
		s.secondTry = false
	}
}

func (s *state) refuse(token string) (tryAnother bool) {
	if token != s.token {
		return true // It was replaced during the login.
	}
	s.refused = true
	return !s.secondTry
}
