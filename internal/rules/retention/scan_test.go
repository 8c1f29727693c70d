package retention

import (
	"reflect"
	"slices"
	"testing"
	"time"
)

var openOutage = Story{ID: "a", Pattern: "web"}

// sweep scans a full log as the sweeper does, and returns what goes and how often the scan was extended. The log has young entries of 100
// bytes: x belongs to nothing, and o to an open outage.
func sweep(s *Scan, log string) (r Removal, extensions int) {
	courses := map[string]Course{openOutage.Pattern: {Last: Entry{About: About{Story: openOutage}}}}
	for {
		for seq := s.End(); seq <= uint64(len(log)); seq++ {
			e := Entry{Seq: seq, Stored: ago(1).Add(time.Duration(seq) * time.Second), Size: 100}
			if log[seq-1] == 'o' {
				e.Story = openOutage
			}
			if !s.Add(e) {
				break
			}
		}
		if extensions > len(log) || !s.Extend(courses) {
			return s.Removal(courses), extensions
		}
		extensions++
	}
}

func TestAFullLogMakesRoomBehindWhatStays(t *testing.T) {
	for name, c := range map[string]struct {
		log        string
		excess     int64
		spared     uint64
		want       Removal
		extensions int // at most
	}{
		"nothing stays":              {"xxxx", 200, 0, Removal{Before: 3, Count: 2}, 0},
		"two stay":                   {"oxoxxxx", 300, 0, Removal{Single: []uint64{2, 4, 5}, Count: 3}, 1},
		"the next one stays, too":    {"oxoxx", 200, 0, Removal{Single: []uint64{2, 4}, Count: 2}, 2},
		"all stay":                   {"ooo", 200, 0, Removal{}, 1},
		"the newest tenth is spared": {"xxxxxxxxxx", 1000, Spared(10, 10), Removal{Before: 9, Count: 8}, 0},
		"a step takes an eighth of the excess at least": {
			"xxxxxxxxxxxxxxxoxxxx", 1600, 0, Removal{Before: 16, Single: []uint64{17, 18}, Count: 17}, 1,
		},
	} {
		got, extensions := sweep(&Scan{Now: today, Counted: today, Cutoff: ago(90), Excess: c.excess, Spared: c.spared}, c.log)
		if !reflect.DeepEqual(got, c.want) || extensions > c.extensions {
			t.Errorf("%s: %+v after %d extensions, want %+v after %d at most", name, got, extensions, c.want, c.extensions)
		}
	}
}

func TestAFullLogAlsoTakesAnOutageThatHasEndedLately(t *testing.T) {
	end := Entry{Stored: ago(2), Story: openOutage, Ends: true}
	s := scanOf(200, Entry{Stored: ago(3), Story: openOutage}, end, Entry{Stored: ago(1)})
	if got := s.Removal(map[string]Course{openOutage.Pattern: {Last: end}}); got.Before != 3 || got.Count != 2 {
		t.Errorf("%+v", got)
	}
}

func TestAnEntryWithoutABelievableTimeGoesOnce(t *testing.T) {
	undated := Entry{Stored: time.Unix(0, 0)}
	if got := scanOf(0, undated, Entry{Stored: ago(92)}, Entry{Stored: ago(91)}).Removal(nil); got.Count != 3 {
		t.Errorf("among old ones: %+v", got)
	}
	// The first scan has seen it, and the extended one sees it again.
	open := Entry{Stored: ago(2), Story: openOutage}
	courses := map[string]Course{openOutage.Pattern: {Last: open}}
	s := scanOf(100, open, undated, Entry{Stored: ago(1)})
	s.Extend(courses)
	undated.Seq = s.End()
	s.Add(undated)
	if got := s.Removal(courses); !slices.Equal(got.Single, []uint64{2}) {
		t.Errorf("in a full log: %+v", got)
	}
}

func TestAScanNamesEachStoryOnce(t *testing.T) {
	other := Story{ID: "b", Pattern: "web"}
	of := func(s Story) Entry { return Entry{Stored: ago(100), Story: s} }
	if got := scanOf(0, of(openOutage), of(Story{}), of(other), of(openOutage)).Stories(); !slices.Equal(got, []Story{openOutage, other}) {
		t.Errorf("%+v", got)
	}
}
