package trouble

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/troublecode"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Uncertified has the problems with certificates that the nodes report, each once. The caller passes it regularly.
type Uncertified struct{ Problems []events.Problem }

func (Uncertified) input() {}

// certificates is what is wrong with them.
type certificates struct {
	count   int
	oldest  time.Time
	newest  events.Problem
	changed time.Time // since when there is a problem, or none
}

func (s *State) setUncertified(in Uncertified, now time.Time) {
	next := certificates{count: len(in.Problems), changed: s.certificates.changed}
	if next.changed.IsZero() || (next.count == 0) != (s.certificates.count == 0) {
		next.changed = now
	}
	for i, p := range in.Problems {
		if i == 0 || p.Since.Before(next.oldest) {
			next.oldest = p.Since
		}
		if i == 0 || p.Since.After(next.newest.Since) {
			next.newest = p
		}
	}
	s.certificates = next
}

// dueCertificates waits long enough for a further attempt to succeed. A problem that began after the last event is news.
func (s *State) dueCertificates(m *keyState) (time.Time, events.TroubleEvent, bool) {
	c, open := s.certificates, m.open()
	switch {
	case c.changed.IsZero():
	case open == nil && c.count > 0:
		return moment.Later(c.changed, s.graceFrom).Add(s.rules.Again), events.Began, true
	case open != nil && c.count == 0:
		return moment.Later(c.changed, m.learned).Add(s.rules.Again), events.Ended, true
	case open != nil && c.newest.Since.After(open.Time):
		return moment.Later(c.newest.Since, m.learned).Add(s.rules.Again), events.Grew, true
	}
	return time.Time{}, "", false
}

func (s *State) describeCertificates(t *events.Trouble) {
	c := s.certificates
	if t.Event == events.Ended {
		t.Reason = "no certificate fails any more, after " + lasted(t, t.Time)
		return
	}
	if t.Event == events.Began && !c.oldest.IsZero() && c.oldest.Before(t.Time) {
		t.Began = c.oldest
	}
	t.Quotes = troublecode.Fingerprint(c.newest)
	t.Reason = c.newest.Text + "; " + c.newest.Remedy
	if c.count > 1 {
		t.Reason = events.Count(c.count, "problem") + "; the newest: " + t.Reason
	}
}
