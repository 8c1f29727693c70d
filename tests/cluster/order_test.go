//go:build cluster

package cluster

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"
)

// misordered lists what is wrong with the order of the mails about each check, after all outages have ended. places has the place of each
// notice's event in the log.
//
// A mail may be older news than the one before it only if its sender was killed or frozen meanwhile. Only then may a correction follow.
// Whatever has happened, the last mail is about the last event.
func misordered(places map[notice]int, deliveries []delivery, crashes []span) (wrong []string) {
	inboxes := map[string][]delivery{}
	for _, d := range deliveries {
		if _, ok := places[d.notice]; ok {
			inbox := d.check + " to " + d.recipient
			inboxes[inbox] = append(inboxes[inbox], d)
		}
	}
	for _, inbox := range slices.Sorted(maps.Keys(inboxes)) {
		all := inboxes[inbox]
		slices.SortStableFunc(all, func(a, b delivery) int {
			if c := a.took.Compare(b.took); c != 0 {
				return c
			}
			return places[b.notice] - places[a.notice] // The newest news of a mail is what it says.
		})
		all = slices.CompactFunc(all, func(a, b delivery) bool { return a.took.Equal(b.took) })
		newest, interrupted := 0, false
		for _, d := range all {
			at := d.took.UTC().Format(time.TimeOnly)
			interrupted = interrupted || excused(d, crashes)
			if places[d.notice] < newest && !excused(d, crashes) {
				wrong = append(wrong, fmt.Sprintf("%s: %s at %s, by node %d, came after newer news", inbox, d.event, at, d.by+1))
			}
			if d.correction && !interrupted {
				wrong = append(wrong, fmt.Sprintf("%s: a correction at %s, although no sender was interrupted", inbox, at))
			}
			newest = max(newest, places[d.notice])
		}
		if last := all[len(all)-1]; places[last.notice] < newest {
			wrong = append(wrong, fmt.Sprintf("%s: the last mail says %s, which is outdated", inbox, last.event))
		}
	}
	return wrong
}

// TestMisordered: misordered finds every kind of mistake.
func TestMisordered(t *testing.T) {
	at := func(s int) time.Time { return time.Date(2026, 3, 1, 12, 0, s, 0, time.UTC) }
	down, up, again := notice{"a", "opened", "ops"}, notice{"a", "closed", "ops"}, notice{"b", "opened", "ops"}
	places := map[notice]int{down: 1, up: 2, again: 3}
	mail := func(n notice, by, began, took int) delivery {
		return delivery{notice: n, check: "h/t", by: by, began: at(began), took: at(took)}
	}
	correction := mail(up, 1, 40, 40)
	correction.correction = true
	frozen := []span{{0, at(2), at(30)}}
	for name, c := range map[string]struct {
		deliveries []delivery
		crashes    []span
		wrong      int
	}{
		"in order":                   {[]delivery{mail(down, 0, 1, 1), mail(up, 1, 5, 5)}, nil, 0},
		"both in one mail":           {[]delivery{mail(down, 0, 5, 5), mail(up, 0, 5, 5)}, nil, 0},
		"DOWN after UP":              {[]delivery{mail(down, 0, 1, 9), mail(up, 1, 5, 5)}, nil, 2},
		"an old UP after a new DOWN": {[]delivery{mail(up, 0, 1, 9), mail(again, 1, 5, 5)}, nil, 2},
		"frozen, and not corrected":  {[]delivery{mail(down, 0, 1, 31), mail(up, 1, 25, 25)}, frozen, 1},
		"frozen, and corrected":      {[]delivery{mail(down, 0, 1, 31), mail(up, 1, 25, 25), correction}, frozen, 0},
		"corrected for no reason":    {[]delivery{mail(down, 0, 1, 1), mail(up, 1, 5, 5), correction}, nil, 1},
	} {
		if got := misordered(places, c.deliveries, c.crashes); len(got) != c.wrong {
			t.Errorf("%s: %q, want %d complaints", name, got, c.wrong)
		}
	}
}
