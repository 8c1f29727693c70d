package confdir

import (
	"fmt"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func hosts(from, to int) (all []string) {
	for i := from; i < to; i++ {
		all = append(all, fmt.Sprintf("h%d", i))
	}
	return all
}

// If less than a quarter of the number is left, the missing hosts stay in force for an hour. What is new counts at once.
func TestHoldLists(t *testing.T) {
	t.Parallel()
	now := time.Unix(1_000_000, 0).UTC()
	waits := func(since time.Time, gone, of int) *events.WaitingList {
		return &events.WaitingList{Since: since, Until: since.Add(HoldFor), Gone: gone, Of: of}
	}
	for _, c := range []struct {
		name     string
		old      Group
		list     []string
		accepted bool
		want     int // hosts in force
		gone     int // of which a waiting list lacks so many; 0: none waits
	}{
		{"nothing new", Group{Hosts: hosts(0, 300)}, hosts(0, 300), false, 300, 0},
		{"empty", Group{Hosts: hosts(0, 300)}, nil, false, 300, 300},
		{"half of it", Group{Hosts: hosts(0, 300)}, hosts(0, 150), false, 150, 0},
		{"a quarter is left", Group{Hosts: hosts(0, 300)}, hosts(0, 75), false, 75, 0},
		{"a little less than that", Group{Hosts: hosts(0, 300)}, hosts(0, 74), false, 300, 226},
		{"two of two", Group{Hosts: hosts(0, 2)}, nil, false, 2, 2},
		{"two of three", Group{Hosts: hosts(0, 3)}, hosts(0, 1), false, 1, 0},
		{"empty as before", Group{}, nil, false, 0, 0},
		{"three of three", Group{Hosts: hosts(0, 3)}, nil, false, 3, 3},
		{"all others", Group{Hosts: hosts(0, 10)}, hosts(10, 20), false, 10, 0},
		{"a few others", Group{Hosts: hosts(0, 10)}, hosts(10, 12), false, 12, 10},
		{"a few others, the next time", Group{Hosts: hosts(0, 12), Waits: waits(now.Add(-time.Minute), 10, 10)}, hosts(10, 12), false, 12, 10},
		{"enough others by now", Group{Hosts: hosts(0, 12), Waits: waits(now.Add(-time.Minute), 10, 10)}, hosts(10, 13), false, 3, 0},
		{"complete again", Group{Hosts: hosts(0, 300), Waits: waits(now.Add(-time.Minute), 300, 300)}, hosts(0, 299), false, 299, 0},
		{"accepted", Group{Hosts: hosts(0, 300)}, nil, true, 0, 0},
		{"a minute before its time", Group{Hosts: hosts(0, 300), Waits: waits(now.Add(time.Minute-HoldFor), 300, 300)}, nil, false, 300, 300},
		{"after an hour", Group{Hosts: hosts(0, 300), Waits: waits(now.Add(-HoldFor), 300, 300)}, nil, false, 0, 0},
		{"in capitals", Group{Hosts: []string{"A", "B", "C"}}, []string{"a", "b", "c"}, false, 3, 0},
	} {
		c.old.Name, c.old.Known = "web", true
		got := HoldLists([]Group{c.old}, []Group{{Name: "web", Known: true, Hosts: c.list}}, func(string) bool { return c.accepted }, now)[0]
		gone := 0
		if got.Waits != nil {
			gone = got.Waits.Gone
			if got.Waits.Hosts != len(c.list) || c.old.Waits != nil && !got.Waits.Since.Equal(c.old.Waits.Since) {
				t.Errorf("%s: %+v", c.name, got.Waits)
			}
		}
		if len(got.Hosts) != c.want || gone != c.gone {
			t.Errorf("%s: %d hosts in force, %d gone; want %d and %d", c.name, len(got.Hosts), gone, c.want, c.gone)
		}
	}
	// A second loss waits for an hour of its own.
	short := Group{Name: "web", Known: true, Hosts: hosts(0, 300), Waits: waits(now.Add(time.Minute-HoldFor), 250, 300)}
	short.Waits.Hosts = 50
	empty := HoldLists([]Group{short}, []Group{{Name: "web", Known: true}}, func(string) bool { return false }, now)[0]
	if empty.Waits == nil || !empty.Waits.Until.Equal(now.Add(HoldFor)) {
		t.Errorf("a list that has lost the rest, too: %+v", empty.Waits)
	}
	unread := HoldLists([]Group{{Name: "web", Known: true, Hosts: hosts(0, 300)}}, []Group{{Name: "web"}}, func(string) bool { return false }, now)[0]
	if unread.Waits != nil {
		t.Error("a list that can't be read waits")
	}
}
