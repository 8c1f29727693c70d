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
	if w := s.warns("it has expired", "the token of deploy has expired, on 2030-04-01 at 00:00 UTC")[0]; !w.Noted.Equal(token.Expires) {
		t.Errorf("the end is news at %v", w.Noted)
	} else if !w.Since.Equal(token.Expires) {
		t.Errorf("it has expired since %v", w.Since)
	}
	s.use(token)
	s.pass(34 * day)
	s.warns("the script has tried it", "the token of deploy has expired")
	s.pass(2 * day)
	s.warns("nobody needs it any more")
}

func TestExpiredUntilReplaced(t *testing.T) {
	s := newStory(t)
	older, old := s.token(5*day), s.token(10*day)
	s.pass(100 * day)
	s.use(older)
	if w := s.warns("a rare script is locked out", "the token of deploy has expired")[0]; !w.Noted.Equal(s.facts.Now) {
		t.Errorf("it was news at %v", w.Noted)
	}
	s.use(old)
	s.warns("one that has expired replaces nothing", "the token of deploy has expired, on 2030-01-06", "the token of deploy has expired, on 2030-01-11")
	s.use(s.token(90 * day))
	s.warns("it is replaced")
	s.use(old)
	s.warns("somebody pastes the old one by mistake")
}

func TestRemedy(t *testing.T) {
	t.Parallel()
	for want, c := range map[string]Credential{
		"node: dmonitor creds token ann --expires 90d":            {Form: PersonToken, Expires: start.Add(90 * day)},
		"node: dmonitor creds token ann --operator --expires 36h": {Form: OperatorToken, Expires: start.Add(36 * time.Hour)},
		"node: dmonitor creds reader ann -o FILE --expires 90m":   {Form: File, Kind: events.CredentialReader, Expires: start.Add(90*time.Minute - time.Second)},
		"restart the prober: dmonitor creds prober ann -o FILE --site osaka --expires 2d": {
			Form: File, Kind: events.CredentialProber, Site: "osaka", Expires: start.Add(2 * day),
		},
	} {
		c.Name, c.Issued = "ann", start
		if got := c.Remedy(); !strings.HasSuffix(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// A revocation needs these dates, also of files that never expire, and after a right one is used.
func TestDatesOfAFastClockAreKept(t *testing.T) {
	s := newStory(t)
	file := func(issued time.Duration) Credential {
		return Credential{Form: File, Kind: events.CredentialReader, Name: "grafana", KeyID: "k1", Issued: start.Add(issued)}
	}
	token := s.token(9 * day)
	token.Issued = start.Add(day)
	for _, c := range []Credential{file(100 * day), file(200 * day), file(0), token, s.token(90 * day)} {
		s.use(c)
	}
	if got := s.record.Issued(events.CredentialReader, "grafana"); !slices.Equal(got, []time.Time{start.Add(200 * day)}) {
		t.Errorf("the files are of %v", got)
	}
	if got := s.record.Issued(events.CredentialOperator, "deploy"); !slices.Contains(got, token.Issued) {
		t.Errorf("the tokens are of %v", got)
	}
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

func TestReply(t *testing.T) {
	s := newStory(t)
	if got := s.token(day).Reply(start); got != "" {
		t.Errorf("a token for one task: %s", got)
	}
	if got := s.token(2 * day).Reply(start.Add(2*day - time.Minute)); !strings.Contains(got, "expires in 1 hour") {
		t.Errorf("in the last minute: %s", got)
	}
}

func TestEachTokenHasItsWarning(t *testing.T) {
	s := newStory(t)
	s.use(s.token(20 * day))
	s.use(s.token(10 * day))
	if all := s.warns("two scripts", "the token of deploy expires in 9 days", "the token of deploy expires in 19 days"); all[0].Key == all[1].Key {
		t.Errorf("both have the key %s", all[0].Key)
	}
}

func TestUsesBetweenTwoLooks(t *testing.T) {
	s := newStory(t)
	old, next, foreign := s.token(9*day), s.token(20*day), s.token(90*day)
	foreign.KeyID = "k2"
	s.pass(11 * time.Hour)
	s.look(Use{Credential: next, At: start.Add(time.Second), Node: "fra"}, Use{Credential: old, At: start})
	s.warns("the successor came second")
	s.pass(10 * day)
	s.look(Use{Credential: next, At: s.facts.Now, Node: "nyc"}, Use{Credential: foreign, At: s.facts.Now})
	if w := s.warns("a token of a removed key replaces nothing", "the token")[0]; w.Node != "nyc" {
		t.Errorf("the last use was on %s", w.Node)
	}
}

func TestWhatNeverEndsComesLast(t *testing.T) {
	s := newStory(t)
	if never, soon := s.token(0), s.token(day); byEnd(soon, never) >= 0 || byEnd(never, soon) <= 0 {
		t.Error("a full record would keep what needs no warning")
	}
}

func TestAReplyWarnsFromThirtyDaysBeforeTheEnd(t *testing.T) {
	s := newStory(t)
	file := s.token(90 * day)
	file.Form = File
	for left, want := range map[time.Duration]string{
		Ahead + time.Second: "",
		Ahead:               "the credentials file of the operator deploy expires in 30 days",
		2 * day:             "the credentials file of the operator deploy expires in 2 days",
		2*day - time.Second: "the credentials file of the operator deploy expires in 47 hours",
	} {
		if got, _, _ := strings.Cut(file.Reply(file.Expires.Add(-left)), ","); got != want {
			t.Errorf("%v before the end: got %q, want %q", left, got, want)
		}
	}
}

func TestANodeWithoutAConfigurationKeepsTheWarning(t *testing.T) {
	s := newStory(t)
	s.use(s.token(20 * day))
	s.facts.Catalog = nil
	if w := s.warns("nobody knows who is removed", "the token")[0]; !w.Noted.Equal(s.facts.Now) {
		t.Errorf("it was news at %v, and not at the first use", w.Noted)
	}
}

func TestAUseIsNotedAfterAnHourAndCountsFor35Days(t *testing.T) {
	s := newStory(t)
	token := s.token(20 * day)
	s.look(Use{Credential: token, At: start})
	s.look(Use{Credential: token, At: start.Add(time.Hour)})
	s.pass(time.Hour + 35*day)
	s.warns("35 days have passed", "the token")
	s.pass(time.Second)
	s.warns("and a second")
}

func TestIssuedIsOfOneKindAndName(t *testing.T) {
	s := newStory(t)
	s.use(s.token(20 * day))
	if got := slices.Concat(s.record.Issued(events.CredentialReader, "deploy"), s.record.Issued(events.CredentialOperator, "backup")); len(got) > 0 {
		t.Errorf("others have the dates %v", got)
	}
}
