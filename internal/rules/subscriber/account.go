package subscriber

import (
	"cmp"
	"slices"
	"time"
)

// probeEvery is how often an account is tried without a mail, so that an expired password shows before an incident.
const probeEvery = time.Hour

// Note notes what the result of one mail says about the account, and returns how long to send nothing. What the server says about one address
// causes no pause, because a stranger may have entered it.
func (m *Mailing) Note(to ID, r Result, now time.Time) time.Duration {
	switch {
	case r.Outcome == Accepted:
		m.works()
	case r.Outcome.ofAccount():
		m.fails(r, now)
		return m.Failure.pause(now)
	case r.Outcome == Denied, r.BlamesSender:
		m.suspect(to, r, now)
	}
	return 0
}

// suspect notes a failed mail. The account is at fault only if the server says so, or if a second address fails, too.
func (m *Mailing) suspect(to ID, r Result, now time.Time) {
	m.Suspect = cmp.Or(m.Suspect, to)
	if r.BlamesSender || to != m.Suspect {
		m.fails(r, now)
	}
}

func (m *Mailing) fails(r Result, now time.Time) {
	m.Failure = m.Failure.with(r, now)
	m.AtLogin = r.Outcome.ofAccount()
}

func (m *Mailing) works() {
	m.Failure = Failure{}
	m.AtLogin = false
	m.Suspect = ""
}

// LoginFails reports whether the account has a failure that a probe can end. A good login says nothing about a quota.
func (m *Mailing) LoginFails() bool { return m.AtLogin || m.Failure.Certain }

// ProbeIsDue reports whether to try the account without a mail. Untried says that the caller hasn't probed the present settings yet.
func (m *Mailing) ProbeIsDue(l List, untried bool, now time.Time) bool {
	every := probeEvery
	if m.LoginFails() {
		lasted := m.Probed.Sub(m.Failure.Since)
		every = min(max(lasted/2, m.Failure.pause(m.Probed)), probeEvery)
	}
	isWanted := m.LoginFails() || slices.ContainsFunc(l, Entry.Subscribed)
	isTime := now.Sub(m.Probed).Abs() >= every
	return untried || isWanted && isTime
}

// SettleProbe notes the result of a probe.
func (m *Mailing) SettleProbe(r Result, now time.Time) {
	if m.Probed.IsZero() { // See skip.
		m.Skipped = stamp(now.Add(-BeginWithin))
	}
	m.Probed = stamp(now)
	onlyMailEndsIt := !m.Failure.Since.IsZero() && !m.LoginFails()
	switch {
	case onlyMailEndsIt && r.Outcome != Unusable:
	case r.Outcome != Accepted:
		m.fails(r, now)
	case m.LoginFails():
		m.works()
	}
}
