package roster

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var (
	ann, bob, dave = Actor{Name: "ann"}, Actor{Name: "bob"}, Actor{Name: "dave"}
	root           = Actor{Name: "root", Admin: true}
)

// jan returns an hour in January 2027, in UTC. The 4th is a Monday.
func jan(day, hour int) time.Time { return time.Date(2027, 1, day, hour, 0, 0, 0, time.UTC) }

// story has the rota ops: ann from the 4th, bob from the 11th, carol from the 18th. In solo, carol is alone; in pair, ann and bob are together.
type story struct {
	Facts
	t     *testing.T
	files events.Contribution
	made  int
}

func newStory(t *testing.T) *story {
	t.Helper()
	weekly := func(people ...string) []events.Turn {
		return []events.Turn{{Days: 7, First: "2027-01-04", At: "09:00", People: people}}
	}
	s := &story{t: t, Now: jan(5, 12), files: events.Contribution{Node: "a", Time: jan(1, 0), Rotas: []events.Rota{
		{Name: "ops", Turns: weekly("person/ann", "person/bob", "person/carol")},
		{Name: "solo", Turns: weekly("person/carol")},
		{Name: "pair", Turns: []events.Turn{{Window: events.Window{From: jan(1, 0), Until: jan(7, 0)}, People: []string{"person/ann", "person/bob"}}}},
	}}}
	for _, name := range []string{"ann", "bob", "carol", "dave"} {
		s.files.Logins.People = append(s.files.Logins.People, events.Person{Name: name, Role: events.Operator, Steps: []events.PersonStep{{To: name + "@example.com"}}})
	}
	s.files.Logins.People[0].Zone = "Europe/Berlin"
	s.files.Logins.People[3].Away = []events.Absence{{Person: "dave", From: jan(20, 0), Until: jan(22, 0)}}
	s.files.Logins.People = append(s.files.Logins.People, events.Person{Name: "eve", Role: events.Operator})
	s.publish()
	return s
}

func (s *story) publish() {
	s.Catalog = events.Merge([]events.Contribution{s.files, {Node: events.StoreName, Swaps: s.Book.Swaps, Absences: s.Book.Absences}})
}

func (s *story) try(who Actor, r Request) (Outcome, refusal.Reason, error) {
	s.made++
	s.NewID = fmt.Sprint("id", s.made)
	out, book, err := s.Decide(who, r)
	if r, ok := refusal.As(err); ok {
		return out, r.Reason, err
	}
	s.Book = book
	s.publish()
	return out, "", book.Validate()
}

func (s *story) do(who Actor, r Request) Outcome {
	s.t.Helper()
	out, _, err := s.try(who, r)
	if err != nil {
		s.t.Fatalf("%s: %+v: %v", who.Name, r, err)
	}
	return out
}

func (s *story) refused(who Actor, r Request, want refusal.Reason, text string) {
	s.t.Helper()
	if _, why, err := s.try(who, r); why != want || !strings.Contains(fmt.Sprint(err), text) {
		s.t.Errorf("%s: %+v: %s, %v; want %s, %q", who.Name, r, why, err, want, text)
	}
}

func (s *story) onCall(at time.Time, want string) {
	s.t.Helper()
	r := s.Catalog.Rotas["ops"]
	if got := oncall.Names(r.On(at).People); got != want {
		s.t.Errorf("on call at %v: %s, want %s", at, got, want)
	}
}

func take(person string, from, until time.Time) Request {
	return Request{Kind: Take, Rota: "ops", Person: person, From: from, Until: until}
}

func away(person, first, last string) Request {
	return Request{Kind: Away, Person: person, FirstDay: first, LastDay: last}
}

func undo(id string) Request { return Request{Kind: Undo, ID: id} }

func TestRefusals(t *testing.T) {
	t.Parallel()
	s := newStory(t)
	s.refused(ann, take("dave", jan(10, 0), jan(11, 10)), refusal.Forbidden, "On call on Mon 11 Jan 09:00 (UTC): bob") // One hour isn't hers.
	s.refused(bob, take("dave", jan(6, 0), jan(7, 0)), refusal.Forbidden, "")
	s.refused(ann, Request{Kind: Take, Rota: "pair", Person: "dave"}, refusal.Forbidden, "ann, bob")
	s.refused(bob, away("ann", "2027-01-06", ""), refusal.Forbidden, "only ann or an admin")
	s.refused(root, take("eve", jan(6, 0), jan(7, 0)), refusal.Invalid, "has no steps")
	s.refused(root, away("eve", "", ""), refusal.Invalid, "has no steps")
	s.refused(root, take("", jan(6, 0), jan(7, 0)), refusal.Invalid, `no person "root"`)
	s.refused(root, Request{Kind: Take, Rota: "opps", Person: "bob"}, refusal.Invalid, "no rota")
	s.refused(root, Request{Kind: Take, Rota: "solo", Person: "bob"}, refusal.Invalid, "no end")
	s.refused(dave, take("", jan(19, 0), jan(20, 1)), refusal.Conflict, "dave is away")
	s.refused(ann, take("", jan(6, 0), jan(7, 0)), refusal.Conflict, "already")
	s.refused(bob, take("", jan(5, 11), jan(7, 0)), refusal.Invalid, "in the past")
	s.refused(bob, take("", jan(7, 0), jan(6, 0)), refusal.Invalid, "after the start")
	s.refused(bob, take("", jan(7, 0), jan(400, 0)), refusal.Invalid, "more than 366 days")
	s.refused(bob, take("", jan(800, 0), jan(801, 0)), refusal.Invalid, "ahead")
	s.refused(bob, away("", "2027-01-04", "2027-01-06"), refusal.Invalid, "in the past")
	s.refused(bob, away("", "2027-01-09", "2027-01-08"), refusal.Invalid, "after the start")
	s.refused(bob, away("", "next week", ""), refusal.Invalid, "want a day")
	s.refused(root, undo(""), refusal.NotFound, "")
	s.refused(root, Request{Kind: "steal"}, refusal.Invalid, "want take")
	if len(s.Book.Swaps)+len(s.Book.Absences)+len(s.Book.Changes) > 0 {
		t.Errorf("the book has %+v", s.Book)
	}
}

func TestSwaps(t *testing.T) {
	t.Parallel()
	s := newStory(t)
	given := s.do(ann, take("dave", jan(6, 18), jan(7, 9)))
	if !slices.Equal(given.Notified, []string{"person/dave", "person/ann"}) ||
		!slices.Equal(given.Effects, []string{"ops, Wed 6 Jan 18:00 to Thu 7 Jan 09:00 (UTC): dave instead of ann"}) {
		t.Errorf("%+v", given)
	}
	if again := s.do(ann, take("dave", jan(6, 18), jan(7, 9))); again.Changed || again.Swap.ID != given.Swap.ID || len(s.Book.Changes) != 1 {
		t.Errorf("repeated: %+v", again)
	}
	s.refused(ann, take("bob", jan(6, 18), jan(7, 9)), refusal.Forbidden, "dave") // It isn't hers any more,
	s.do(dave, take("bob", jan(7, 0), jan(7, 9)))                                 // but his.
	s.onCall(jan(6, 20), "dave")
	s.onCall(jan(7, 1), "bob")
	s.refused(bob, undo(given.Swap.ID), refusal.Forbidden, "only dave, ann or an admin")

	s.Now = jan(6, 20)
	s.do(dave, undo(given.Swap.ID))
	s.onCall(jan(6, 19), "dave") // The past stays.
	s.onCall(jan(6, 20), "ann")
	if s.do(dave, undo(given.Swap.ID)).Changed {
		t.Error("it was undone twice")
	}

	for _, r := range []Request{{Kind: Take, Rota: "ops", For: time.Hour}, {Kind: Take, Rota: "rota/OPS"}} {
		first := s.do(dave, r)
		if s.Now = s.Now.Add(time.Minute); s.do(dave, r).Changed {
			t.Errorf("%+v counts twice", r)
		}
		s.Now = first.Swap.Until
	}
	if !s.Now.Equal(jan(7, 0)) {
		t.Errorf("the rest of the turn ends at %v", s.Now)
	}
	s.refused(root, undo(s.Book.Swaps[2].ID), refusal.Conflict, "over")
}

func TestAbsences(t *testing.T) {
	t.Parallel()
	s := newStory(t)
	out := s.do(ann, away("", "2027-01-08", "2027-01-09"))
	if a := out.Absence; !a.From.Equal(jan(7, 23)) || !a.Until.Equal(jan(9, 23)) || !slices.Equal(out.Notified, []string{"person/ann", "person/bob"}) {
		t.Errorf("%+v, %+v", out, a)
	}
	s.onCall(jan(8, 12), "bob")
	if s.do(ann, away("", "2027-01-08", "2027-01-09")).Changed {
		t.Error("it counts twice")
	}
	s.refused(bob, undo(out.Absence.ID), refusal.Forbidden, "")
	if back := s.do(ann, undo(out.Absence.ID)); len(s.Book.Absences) > 0 || len(back.Notified) != 2 {
		t.Errorf("%+v, %+v", back, s.Book)
	}
	if a := s.do(bob, away("", "", "")).Absence; !a.From.Equal(s.Now) || !a.Until.Equal(jan(6, 0)) {
		t.Errorf("today: %+v", a)
	}
}

// An absence and an undo may leave nobody on call. A gap that was there before is no reason to warn.
func TestNobodyOnCall(t *testing.T) {
	t.Parallel()
	s := newStory(t)
	r := away("carol", "2027-01-08", "")
	s.refused(root, r, refusal.Unconfirmed, "nobody would be on call (solo) from Fri 8 Jan 00:00 to Sat 9 Jan 00:00")
	cover := s.do(bob, Request{Kind: Take, Rota: "solo", From: jan(8, 0), For: day})
	s.do(root, r)
	back := undo(cover.Swap.ID)
	s.refused(bob, back, refusal.Unconfirmed, "(solo)")
	back.Confirmed = true
	if out := s.do(bob, back); len(out.Warnings) != 1 {
		t.Errorf("%+v", out)
	}
	s.do(ann, away("", "2027-01-08", ""))
}

// The swap of a person or a rota that is gone has no effect, says so, and can be undone.
func TestRemovedFiles(t *testing.T) {
	t.Parallel()
	s := newStory(t)
	ops := s.do(dave, take("", jan(6, 0), jan(7, 0)))
	solo := s.do(bob, Request{Kind: Take, Rota: "solo", From: jan(8, 0), For: day})
	s.files.Logins.People[3].Name, s.files.Logins.People[3].Away, s.files.Rotas[1].Name = "david", nil, "alone"
	s.publish()
	s.onCall(jan(6, 12), "ann")
	if l := List(s.Catalog, s.Now).Swaps; !strings.Contains(l[0].Void, `no person "dave"`) || !strings.Contains(l[1].Void, `no rota "solo"`) {
		t.Errorf("%+v", l)
	}
	if v := Voids(s.Catalog, s.Now); len(v) != 2 || v[0].ID != ops.Swap.ID || v[0].Rota != "" || v[1].Rota != "solo" {
		t.Errorf("want dave's swap without its person, and bob's without its rota; got %+v", v)
	}
	s.do(ann, take("bob", jan(6, 0), jan(7, 0)))
	if out := s.do(root, undo(ops.Swap.ID)); len(out.Notified) > 0 {
		t.Errorf("%+v", out)
	}
	s.do(bob, undo(solo.Swap.ID))
}

func TestLimitsAndPruning(t *testing.T) {
	t.Parallel()
	s := newStory(t)
	minute := func(i int) Request {
		return Request{Kind: Take, Rota: "ops", From: jan(12, 0).Add(time.Duration(i) * time.Minute), For: time.Minute}
	}
	for i := range entriesShare {
		if i > 0 && i%changesShare == 0 {
			s.refused(dave, minute(i), refusal.TooMany, "in 24 hours")
			for i := range s.Book.Changes {
				s.Book.Changes[i].Audited = true
			}
			s.Now = s.Now.Add(day + time.Second)
		}
		s.do(dave, minute(i))
	}
	if b := s.Book.Pruned(jan(12, 0).Add(KeepEnded)); len(b.Swaps) != entriesShare || len(b.Changes) != changesShare {
		t.Errorf("%d swaps, %d changes that the audit lacks", len(b.Swaps), len(b.Changes))
	}
	if b := s.Book.Pruned(jan(13, 0).Add(KeepEnded)); len(b.Swaps) > 0 {
		t.Errorf("%d swaps", len(b.Swaps))
	}
	s.Book.Changes = nil
	s.refused(dave, minute(500), refusal.TooMany, "200 swaps")
	s.do(ann, minute(500))
	s.Book.Swaps = slices.Repeat(s.Book.Swaps[:1], events.MaxSwaps)
	s.refused(ann, minute(501), refusal.TooMany, "2000 swaps")
}

// dave is in no rota, but a file names him. Whoever gets his outages has to know.
func TestTheAbsenceOfSomebodyWhoIsNamed(t *testing.T) {
	t.Parallel()
	ops, off := events.Recipient{Address: "ops@example.com", Operator: true}, []string{"off"}
	for name, c := range map[string]struct {
		file   events.Recipient
		check  []string
		others string
	}{
		"by his file":            {events.Recipient{}, nil, "ops@example.com"},
		"by a check":             {events.Recipient{Hosts: off, Else: []string{"person/bob"}}, []string{"person/dave"}, "bob"},
		"only for his reminders": {events.Recipient{Hosts: off}, nil, ""},
	} {
		s := newStory(t)
		c.file.Address = "person/dave"
		s.files.Recipients = []events.Recipient{ops, c.file}
		s.files.Checks = []events.Definition{{Recipients: c.check}}
		s.files.Checks[0].Host, s.files.Checks[0].Test = "db", "pg"
		s.publish()
		made := s.do(dave, away("", "2027-01-06", "2027-01-07"))
		undone := s.do(dave, undo(made.Absence.ID))
		for change, out := range map[string]Outcome{c.others + " instead of dave": made, "dave instead of " + c.others: undone} {
			effects, notified := "outages for dave, Wed 6 Jan 00:00 to Fri 8 Jan 00:00 (UTC): "+change, "dave, "+c.others
			if c.others == "" {
				effects, notified = "", "dave"
			}
			if strings.Join(out.Effects, "; ") != effects || oncall.Names(out.Notified) != notified {
				t.Errorf("%s: %q, notifying %q; want %q, notifying %s", name, out.Effects, out.Notified, effects, notified)
			}
		}
	}
}

func TestAnAbsenceThatHasBegunEndsWhenItIsUndone(t *testing.T) {
	t.Parallel()
	s := newStory(t)
	made := s.do(ann, away("", "2027-01-08", "2027-01-09"))
	s.Now = jan(8, 12)
	s.do(ann, undo(made.Absence.ID))
	s.onCall(jan(8, 11), "bob")
	s.onCall(jan(8, 12), "ann")
}

func TestAListingHasWhatIsNotOverInOrder(t *testing.T) {
	t.Parallel()
	s := newStory(t)
	for _, r := range []Request{take("", jan(9, 0), jan(10, 0)), take("", jan(6, 0), jan(7, 0)), take("", jan(8, 0), jan(8, 1)), away("", "", "")} {
		s.do(bob, r)
	}
	l := List(s.Catalog, jan(7, 0))
	if len(l.Swaps) != 2 || l.Swaps[0].ID != "id3" || l.Swaps[1].ID != "id1" || len(l.Absences) != 1 || l.Absences[0].Person != "dave" {
		t.Errorf("%+v", l)
	}
}
