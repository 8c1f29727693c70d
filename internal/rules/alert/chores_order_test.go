package alert

import (
	"fmt"
	"slices"
	"testing"
	"time"
)

func TestEntriesThatHaveWaitedLongestComeFirst(t *testing.T) {
	const count = 50
	b := &Book{waiting: map[string]*entry{}}
	var want []*entry
	for i := range count {
		e := &entry{due: time.Unix(int64(i/2), 0)}
		e.view.ID = fmt.Sprintf("%02d-%d", count-i/2, i%2) // It decides only between two that are due together.
		b.waiting[e.view.ID] = e
		want = append(want, e)
	}
	if got := b.longestWaiting(func(*entry) bool { return true }); !slices.Equal(got, want) {
		t.Error("the entries are in another order")
	}
}
