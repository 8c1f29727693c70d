package roster

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// A share limits only whoever has used it up, and no admin. A full book still allows an undo, and a request that changes nothing.
func TestWhomALimitStops(t *testing.T) {
	t.Parallel()
	changes := func(n int, by string) Book { return Book{Changes: slices.Repeat([]Change{{By: by}}, n)} }
	swaps := func(n int) Book {
		return Book{Swaps: slices.Repeat([]events.Swap{{ID: "s", Rota: "gone", Person: "dave", By: "dave", From: jan(25, 0), Until: jan(26, 0)}}, n)}
	}
	absences := func(n int) Book {
		return Book{Absences: slices.Repeat([]events.Absence{{ID: "a", Person: "dave", By: "dave", From: jan(25, 0), Until: jan(26, 0)}}, n)}
	}
	swap, absence := take("", jan(6, 0), jan(7, 0)), away("", "2027-01-06", "")
	for name, c := range map[string]struct {
		book    Book
		who     Actor
		request Request
		want    string
	}{
		"his last change of the day": {changes(changesShare-1, "dave"), dave, swap, "new"},
		"one more":                   {changes(changesShare, "Dave"), dave, swap, "dave has made 50 changes"},
		"somebody else":              {changes(changesShare, "dave"), bob, swap, "new"},
		"an admin":                   {changes(changesShare, "dave"), Actor{Name: "dave", Admin: true}, swap, "new"},
		"the changes of all":         {changes(mostChanges, "ann"), dave, swap, "there were 500 changes"},
		"his share of swaps":         {swaps(entriesShare), dave, swap, "dave has made 200 swaps"},
		"which are no absences":      {swaps(entriesShare), dave, absence, "new"},
		"his share of absences":      {absences(entriesShare), dave, absence, "dave has made 200 absences"},
		"a repeated request":         {absences(entriesShare), dave, away("", "2027-01-25", ""), "repeated"},
		"an undo":                    {swaps(entriesShare), dave, undo("s"), "new"},
		"the swaps of all":           {swaps(events.MaxSwaps), bob, swap, "there are 2000 swaps"},
	} {
		s := newStory(t)
		s.Book = c.book
		if got := s.result(c.who, c.request); !strings.HasPrefix(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

// A swap may begin a few minutes ago or two years ahead, and may last for a leap year in which the clocks go back.
func TestTheEdgesOfASwapsTime(t *testing.T) {
	t.Parallel()
	now := jan(5, 12)
	for name, r := range map[string]Request{
		"the earliest": {From: now.Add(-lately), For: time.Hour},
		"the latest":   {From: now.Add(MaxAhead), For: time.Hour},
		"the longest":  {From: jan(23, 0), For: MaxLength + time.Hour},
	} {
		r.Kind, r.Rota = Take, "solo"
		if got := newStory(t).result(bob, r); got != "new" {
			t.Errorf("%s: %s", name, got)
		}
	}
}

// What has ended is kept for KeepEnded, and a change for KeepChanges. Each decision drops what is older.
func TestWhatTheBookKeeps(t *testing.T) {
	t.Parallel()
	for late, want := range map[time.Duration]int{0: 3, time.Second: 0} {
		s := newStory(t)
		ended := s.Now.Add(-KeepEnded - late)
		s.Book = Book{
			Swaps:    []events.Swap{{Until: ended}},
			Absences: []events.Absence{{Until: ended}},
			Changes:  []Change{{Time: s.Now.Add(-KeepChanges - late), Audited: true}},
		}
		_, b, _ := s.Decide(root, undo("unknown"))
		if got := len(b.Swaps) + len(b.Absences) + len(b.Changes); got != want {
			t.Errorf("%v after their time: got %+v", late, b)
		}
	}
}
