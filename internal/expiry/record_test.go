package expiry

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

var start = time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)

// story is a cluster with the person deploy.
type story struct {
	t      *testing.T
	facts  Facts
	record Record
	writes int
}

func newStory(t *testing.T) *story {
	t.Helper()
	t.Parallel()
	catalog := &events.Catalog{Logins: events.Logins{People: []events.Person{{Name: "deploy"}}}}
	return &story{t: t, facts: Facts{Present: Present{Now: start, Catalog: catalog, Keys: []string{"k1"}}, Node: "fra"}}
}

// token makes a token now. A life of 0 is for ever.
func (s *story) token(life time.Duration) Credential {
	c := Credential{Form: PersonToken, Kind: events.CredentialOperator, Name: "deploy", KeyID: "k1", Issued: s.facts.Now}
	if life > 0 {
		c.Expires = s.facts.Now.Add(life)
	}
	return c
}

func (s *story) pass(d time.Duration) { s.facts.Now = s.facts.Now.Add(d) }

func (s *story) look(uses ...Use) {
	s.facts.Uses = uses
	if next, changed := s.record.Next(s.facts); changed {
		s.record = next
		s.writes++
	}
}

func (s *story) use(c Credential) {
	s.pass(time.Second)
	s.look(Use{Credential: c, At: s.facts.Now, Node: "fra"})
}

// warns compares the warnings with the beginnings of their texts.
func (s *story) warns(why string, want ...string) []Warning {
	s.t.Helper()
	got := s.record.Warnings(s.facts.Present)
	if !slices.EqualFunc(got, want, func(w Warning, text string) bool { return strings.HasPrefix(w.Text, text) }) {
		s.t.Fatalf("%s: got %+v, want %q", why, got, want)
	}
	return got
}

func TestMonthlyScriptIsWarnedAhead(t *testing.T) {
	s := newStory(t)
	token := s.token(90 * day)
	s.use(token)
	s.pass(31 * day)
	s.use(token)
	s.pass(28 * day)
	s.warns("31 days are left")
	s.pass(day)
	first := s.warns("30 days are left", "the token of deploy expires in 29 days, on 2030-04-01")[0]
	s.use(token)
	s.pass(22 * day)
	if w := s.warns("8 days are left", "the token")[0]; !w.Noted.Equal(first.Noted) {
		t.Errorf("it is news again at %v", w.Noted)
	}
	s.pass(day)
	if w := s.warns("7 days are left", "the token")[0]; !w.Noted.Equal(token.Expires.Add(-7*day)) || w.Key != first.Key {
		t.Errorf("a week before the end: %+v", w)
	}
	s.pass(7 * day)
	s.warns("it has expired")
}

func TestNoWarning(t *testing.T) {
	for name, happen := range map[string]func(*story){
		"it is no longer used":  func(s *story) { s.use(s.token(60 * day)); s.pass(36 * day) },
		"it was made for a day": func(s *story) { s.use(s.token(day)) },
		"it never expires":      func(s *story) { s.use(s.token(0)) },
		"its key is removed":    func(s *story) { s.use(s.token(9 * day)); s.facts.Keys = []string{"k2"} },
		"its person is removed": func(s *story) { s.use(s.token(9 * day)); s.facts.Catalog = &events.Catalog{} },
		"it is revoked": func(s *story) {
			s.use(s.token(9 * day))
			s.facts.Catalog.Revocations = []events.Revocation{{Kind: events.CredentialOperator, Name: "deploy", Before: s.facts.Now}}
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newStory(t)
			happen(s)
			s.warns(name)
			before := s.writes
			if s.look(); s.writes > before {
				t.Error("the record is written without news")
			}
		})
	}
}

func TestSuccessor(t *testing.T) {
	for name, life := range map[string]time.Duration{"for 90 days": 90 * day, "for ever": 0} {
		t.Run(name, func(t *testing.T) {
			s := newStory(t)
			old, next := s.token(20*day), s.token(life)
			s.use(old)
			s.warns("the old one is used", "the token")
			s.use(next)
			s.warns("it is replaced")
			s.look(Use{Credential: old, At: s.facts.Now.Add(-time.Second), Node: "nyc"})
			s.warns("another node is late with an earlier use")
			s.use(old)
			s.use(next)
			s.warns("a second script still has the old one", "the token")
		})
	}
}

func TestShortSuccessorIsQuietForHalfItsLife(t *testing.T) {
	s := newStory(t)
	s.use(s.token(8 * day))
	s.pass(7 * day)
	s.use(s.token(8 * day))
	s.pass(3 * day)
	s.warns("five days are left")
	s.pass(day)
	s.warns("four days are left", "the token")
}

func TestOthersAreNoSuccessors(t *testing.T) {
	s := newStory(t)
	s.use(s.token(20 * day))
	file, other := s.token(90*day), s.token(90*day)
	file.Form, other.Form, other.Name = File, OperatorToken, "backup"
	for _, c := range []Credential{file, other, s.token(time.Hour)} {
		s.use(c)
	}
	s.warns("a file, another name, and one that ends sooner", "the token of deploy")
}

func TestBusyTokenIsWrittenHourly(t *testing.T) {
	s := newStory(t)
	token := s.token(90 * day)
	for range 3 * 3600 {
		s.use(token)
	}
	if s.writes != 3 {
		t.Errorf("%d writes in three hours", s.writes)
	}
}

func TestUseByAClockThatWasAhead(t *testing.T) {
	s := newStory(t)
	token := s.token(20 * day)
	s.look(Use{Credential: token, At: start.Add(10 * day)})
	s.use(token)
	if w := s.warns("the clock is right again", "the token")[0]; w.Noted.After(s.facts.Now) {
		t.Errorf("it will be news only at %v", w.Noted)
	}
}

func TestFullRecordKeepsWhatEndsFirst(t *testing.T) {
	s := newStory(t)
	var uses []Use
	for i := range MostEntries {
		c := s.token(90 * day)
		c.Form, c.Name = OperatorToken, fmt.Sprint("script-", i)
		uses = append(uses, Use{Credential: c, At: start})
	}
	s.look(uses...)
	s.use(s.token(9 * day))
	s.warns("one more", "the token of deploy")
	if len(s.record.Entries) != MostEntries {
		t.Errorf("%d entries", len(s.record.Entries))
	}
}

func TestRoom(t *testing.T) {
	s := newStory(t)
	fill := func(percent uint64, want ...string) []Warning {
		t.Helper()
		s.pass(time.Hour)
		s.facts.Fill = Fill{Used: percent, Limit: 100}
		s.look()
		return s.warns(fmt.Sprint(percent, " %"), want...)
	}
	fill(74)
	first := fill(75, "the stream RECORDS is 75 % full")[0]
	if w := fill(70, "the stream RECORDS is 70 % full")[0]; w.Urgent || !w.Noted.Equal(first.Noted) {
		t.Errorf("it is urgent, or news again: %+v", w)
	}
	if w := fill(99, "the stream RECORDS is full")[0]; !w.Urgent {
		t.Errorf("it isn't urgent: %+v", w)
	}
	s.facts.Fill = Fill{}
	s.look()
	s.warns("a node doesn't know", "the stream RECORDS is full")
	fill(69)
}
