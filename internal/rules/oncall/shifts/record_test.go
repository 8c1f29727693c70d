package shifts

import (
	"testing"
	"time"
)

// An edit of somebody's zone makes her former self part of the past. The other member stays as he was.
func TestAnEditEndsOnlyTheMemberThatItChanges(t *testing.T) {
	t.Parallel()
	for changed, other := range []int{1, 0} {
		m := newTeam("09-01 00:00")
		m.edit(at("10-02 00:00"), func() { m.Logins.People[changed].Zone = "UTC" })
		r := m.records["ops"]
		members := r.Plan.Members
		if len(r.Former) != 1 || !members[changed].From.Equal(at("10-02 00:00")) || !members[other].From.Equal(at("09-01 00:00")) {
			t.Errorf("the members are %+v, and were %+v", members, r.Former)
		}
	}
}

func TestAnEditDoesNotSplitAShift(t *testing.T) {
	t.Parallel()
	m := newTeam("10-01 00:00")
	m.edit(at("10-02 00:00"), func() { m.Logins.People[0].Zone = "UTC" })
	m.edit(at("10-03 00:00"), func() { m.Rotas = nil })
	if got := m.records["ops"].Shifts; len(got) != 1 || !got[0].Until.Equal(at("10-03 00:00")) {
		t.Errorf("got %+v", got)
	}
}

// A record that is full loses nothing. With one more shift or former member, it begins when the oldest one ended.
func TestAFullRecordDropsItsOldestPart(t *testing.T) {
	t.Parallel()
	start := at("02-01 00:00")
	end := func(i int) time.Time { return start.Add(time.Duration(i+1) * time.Minute) }
	for more, want := range []time.Time{start, end(0)} {
		shifts, former := Record{From: start, Since: at("09-01 00:00")}, Record{From: start, Since: at("09-01 00:00")}
		for i := range mostShifts + more {
			shifts.Shifts = append(shifts.Shifts, Shift{end(i).Add(-time.Second), end(i), []string{"person/ann"}})
		}
		for i := range mostFormer + more {
			former.Former = append(former.Former, Member{Until: end(i)})
		}
		shifts.trim()
		former.trim()
		if !shifts.From.Equal(want) || !former.From.Equal(want) || len(shifts.Shifts) != mostShifts || len(former.Former) != mostFormer {
			t.Errorf("%d more: %d shifts from %v, and %d members from %v", more, len(shifts.Shifts), shifts.From, len(former.Former), former.From)
		}
	}
}
