package subscriber

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
)

// Outcome is what has become of one attempt to send a mail.
type Outcome int

// The outcomes.
const (
	Accepted    Outcome = iota
	Unclear             // the server has the whole mail, but its reply was lost
	PutOff              // the server may take this mail later
	Denied              // it refuses this mail because of our sender, our quota or the text
	Refused             // it refuses the recipient for good, as a server with wrong settings may refuse everybody
	NoMailbox           // it says that the recipient doesn't exist
	Unreachable         // it takes no mail at all now
	Unusable            // it takes no mail at all until somebody corrects the account
)

// ofAccount reports whether the outcome would have been the same for any recipient.
func (o Outcome) ofAccount() bool { return o == Unreachable || o == Unusable }

// ofAddress reports whether the server refuses the recipient for good.
func (o Outcome) ofAddress() bool { return o == Refused || o == NoMailbox }

// mayPass reports whether the server has refused this one mail, and may take it later.
func (o Outcome) mayPass() bool { return o == PutOff || o == Denied }

// Result is an outcome with its evidence, which has no address.
type Result struct {
	Outcome Outcome
	Text    string
	Remedy  string

	BlamesSender  bool // the reply to this one mail names our sender or our quota
	BlamesAddress bool // it says that the address is wrong, if only for now
}

// The pause before another attempt doubles each time.
const (
	firstPause   = 10 * time.Second
	longestPause = 15 * time.Minute
)

// Retry is the failed attempts to send one mail.
type Retry struct {
	Tries   int       `json:"tries"`
	Last    time.Time `json:"last"`
	Refused bool      `json:"refused,omitempty"` // the last one, for good
}

func (r Retry) failed(now time.Time) Retry { return Retry{Tries: r.Tries + 1, Last: stamp(now)} }

// isDue reports whether the pause is over. That is also so if there was no attempt, or the clock was set back further than the pause.
func (r Retry) isDue(now time.Time) bool {
	return now.Sub(r.Last).Abs() >= moment.Doubled(firstPause, r.Tries-1, longestPause)
}

// Failure says that the account of a page doesn't get its mails out. It lasts until the server accepts what it has refused. The zero
// value is no failure.
type Failure struct {
	Since   time.Time `json:"since"`
	Text    string    `json:"text"`
	Remedy  string    `json:"remedy,omitempty"`
	Certain bool      `json:"certain,omitempty"` // it won't pass by itself
}

// Timing of a failure.
const (
	problemAfter  = 30 * time.Second
	newsAfter     = 15 * time.Minute
	shortestBreak = 2 * time.Second
	longestBreak  = time.Minute

	// A server bans a machine that keeps trying a wrong password, and the operators' mail may use the same server.
	shortestCertainBreak = 2 * time.Minute
	longestCertainBreak  = 10 * time.Minute
)

func (f Failure) with(r Result, now time.Time) Failure {
	if f.Since.IsZero() {
		f.Since = stamp(now)
	}
	return Failure{Since: f.Since, Text: r.Text, Remedy: r.Remedy, Certain: r.Outcome == Unusable}
}

// IsProblem reports whether the team should hear of the failure by now.
func (f Failure) IsProblem(now time.Time) bool {
	if f.Since.IsZero() {
		return false
	}
	return f.Certain || now.Sub(f.Since).Abs() >= problemAfter
}

// NewsAt returns when the failure becomes news for the digest. A mail server's restart is none.
func (f Failure) NewsAt() time.Time {
	if f.Certain {
		return f.Since
	}
	return f.Since.Add(newsAfter)
}

// pause returns how long to leave the server alone.
func (f Failure) pause(now time.Time) time.Duration {
	lasts := now.Sub(f.Since).Abs()
	if f.Certain {
		return min(max(lasts, shortestCertainBreak), longestCertainBreak)
	}
	return min(max(lasts/2, shortestBreak), longestBreak)
}

// Loss says how many mails were given up or skipped, and when the last one was.
type Loss struct {
	Mails int       `json:"mails"`
	Time  time.Time `json:"time"`
	Reply string    `json:"reply,omitempty"` // of the server to the last one; empty: that mail has waited too long
}

// lossShownFor outlasts a weekend.
const lossShownFor = 3 * 24 * time.Hour

// Add counts more mails, if there are any.
func (l *Loss) Add(mails int, reply string, now time.Time) {
	if mails > 0 {
		*l = Loss{Mails: l.Mails + mails, Time: stamp(now), Reply: reply}
	}
}

func (l *Loss) expire(now time.Time) {
	if now.Sub(l.Time).Abs() >= lossShownFor {
		*l = Loss{}
	}
}

// MostAtOnce is how many mails are sent between two stored positions. So many may be doubled when a node dies.
const MostAtOnce = 4

// AtOnce returns how many mails go out together at a pace.
func AtOnce(perMinute int) int { return min(max(perMinute/60, 1), MostAtOnce) }

// Takes returns how long some mails take at a pace.
func Takes(mails, perMinute int) time.Duration {
	return time.Duration(mails) * time.Minute / time.Duration(max(perMinute, 1))
}
