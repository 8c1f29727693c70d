package retention

import (
	"fmt"
	"reflect"
	"testing"
	"time"
)

var today = time.Date(2030, 6, 1, 0, 0, 0, 0, time.UTC)

func ago(days int) time.Time { return today.Add(-time.Duration(days) * day) }

// scanOf scans entries, numbered from 1, with a cutoff 90 days ago.
func scanOf(excess int64, entries ...Entry) *Scan {
	s := &Scan{Now: today, Counted: today, Cutoff: ago(90), Excess: excess}
	for i, e := range entries {
		e.Seq, e.Size = uint64(i+1), 100
		if !s.Add(e) {
			break
		}
	}
	return s
}

func TestEntriesGoInTheirOrder(t *testing.T) {
	epoch := time.Unix(0, 0)
	for name, c := range map[string]struct {
		stored []time.Time
		excess int64
		gone   int
	}{
		"old ones go":                           {stored: []time.Time{ago(92), ago(90), ago(89)}, gone: 2},
		"one from 1970 is as young as the next": {stored: []time.Time{ago(92), epoch, ago(1)}, gone: 1},
		"one from 1970 is as old as the next":   {stored: []time.Time{epoch, ago(92), ago(1)}, gone: 2},
		"the last one, from 1970, stays":        {stored: []time.Time{epoch}},
		"a slow clock overtakes nothing":        {stored: []time.Time{ago(1), ago(400), ago(1)}},
		"one from the future blocks nothing":    {stored: []time.Time{ago(-400), ago(92), ago(1)}, gone: 2},
		"young ones make room":                  {stored: []time.Time{ago(3), ago(2), ago(1)}, excess: 150, gone: 2},
	} {
		var entries []Entry
		for _, at := range c.stored {
			entries = append(entries, Entry{Stored: at})
		}
		want := Removal{}
		if c.gone > 0 {
			want = Removal{Before: uint64(c.gone + 1), Count: c.gone}
		}
		if got := scanOf(c.excess, entries...).Removal(nil); !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %+v, want %+v", name, got, want)
		}
	}
}

func TestAnOutageStaysUntilItsEndIsOld(t *testing.T) {
	story, other := Story{ID: "a", Pattern: "web"}, Story{ID: "b", Pattern: "web"}
	event := func(s Story, ends bool, at time.Time) Entry {
		return Entry{Stored: at, Story: s, Ends: ends}
	}
	for name, c := range map[string]struct {
		Course
		stays bool
	}{
		"open":                          {Course{Last: event(story, false, ago(500))}, true},
		"ended lately":                  {Course{Last: event(story, true, ago(5))}, true},
		"ended in 1970":                 {Course{Last: event(story, true, time.Unix(0, 0))}, true},
		"ended lately, and down again":  {Course{Last: event(other, false, ago(1)), Next: event(story, true, ago(5))}, true},
		"ended long ago":                {Course{Last: event(story, true, ago(91))}, false},
		"ended long ago and down again": {Course{Last: event(other, false, ago(1)), Next: event(other, false, ago(1))}, false},
		"its events are gone":           {Course{}, false},
	} {
		plain := Entry{Stored: ago(100)}
		want := Removal{Before: 4, Count: 3}
		if c.stays {
			want = Removal{Before: 2, Single: []uint64{3}, Count: 2}
		}
		got := scanOf(0, plain, event(story, false, ago(100)), plain).Removal(map[string]Course{"web": c.Course})
		if !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %+v, want %+v", name, got, want)
		}
	}
}

func TestOfOldRemindersEachRecipientKeepsTheFirstAndTheLast(t *testing.T) {
	delivery := func(to, remark string) Entry {
		data := fmt.Sprintf(`{"outage":"a","host":"web","test":"ssh","recipient":%q,"remark":%q}`, to, remark)
		return Entry{Stored: ago(100), About: aboutDelivery("", []byte(data))}
	}
	first := delivery("ann", "")
	s := scanOf(0, first, delivery("ann", "a-reminded-1"), delivery("ann", "a-reminded-2"), delivery("boss", "a-reminded-2"),
		delivery("ann", "a-acknowledged-1"), delivery("ann", "a-reminded-3"), delivery("boss", "a-reminded-3"))
	got := s.Removal(map[string]Course{first.Story.Pattern: {Last: first}})
	if want := (Removal{Single: []uint64{3}, Count: 1}); !reflect.DeepEqual(got, want) {
		t.Errorf("%+v, want %+v", got, want)
	}
}

func TestOfOldRemindersTheFirstAndTheLastRemarkStay(t *testing.T) {
	remark := func(kind string) Entry {
		return Entry{Stored: ago(100), About: aboutRemarkOrSilence("dmonitor.remarks."+kind+".ssh.web", []byte(`{"outage":"a","host":"web","test":"ssh"}`))}
	}
	reminded, acknowledged := remark("reminded"), remark("acknowledged")
	s := scanOf(0, reminded, acknowledged, reminded, acknowledged, reminded, acknowledged, reminded)
	got := s.Removal(map[string]Course{reminded.Story.Pattern: {Last: reminded}})
	if want := (Removal{Single: []uint64{3, 5}, Count: 2}); !reflect.DeepEqual(got, want) {
		t.Errorf("%+v, want %+v", got, want)
	}
}

// Only a full log takes entries that are young enough for that.
func TestASilenceStaysWithAllVersionsUntilItIsOver(t *testing.T) {
	version := func(id string, until time.Time) Entry {
		data := fmt.Sprintf(`{"id":%q,"until":%q}`, id, until.Format(time.RFC3339))
		return Entry{Stored: ago(9), About: aboutRemarkOrSilence("dmonitor.silences."+id, []byte(data))}
	}
	got := scanOf(1000, version("in-force", ago(-1)), version("removed", ago(-1)), version("over", ago(1)), version("removed", ago(8))).Removal(nil)
	if want := (Removal{Single: []uint64{3}, Count: 1}); !reflect.DeepEqual(got, want) {
		t.Errorf("%+v, want %+v", got, want)
	}
}

func TestTheCountedTimeFollowsTheClockSlowly(t *testing.T) {
	for name, c := range map[string]struct {
		now     time.Time
		hours   int
		want    time.Time
		trusted bool
	}{
		"a right clock":                {today.Add(time.Hour), 1, today.Add(time.Hour), true},
		"a day, 400 days ahead":        {ago(-400), 24, ago(-8), true},
		"a year off is made up for":    {ago(-365), 46 * 24, ago(-365), true},
		"1970 is never believed":       {time.Unix(0, 0), 100, today, false},
		"a slow clock is doubted":      {ago(400), 23, today, false},
		"and is believed after a day ": {ago(400), 24, ago(400), true},
	} {
		var counter Counter
		counted, trusted := today, false
		for range c.hours {
			counted, trusted = counter.Advance(counted, c.now, time.Hour)
		}
		if !counted.Equal(c.want) || trusted != c.trusted {
			t.Errorf("%s: %v, %v; want %v, %v", name, counted, trusted, c.want, c.trusted)
		}
	}
}

func TestNothingIsOldWhenTheCountingBegins(t *testing.T) {
	for i, l := range Logs {
		oldest := make([]Entry, len(Logs))
		oldest[i].Stored = today
		if cutoff := l.Cutoff(Begin(oldest, ago(-1000))); !cutoff.Before(today) {
			t.Errorf("%s: all up to %v is old", l.Name, cutoff)
		}
		if got := Begin(oldest, today); !got.Equal(today) {
			t.Errorf("%s: with a right clock the counting begins at %v", l.Name, got)
		}
	}
}

func TestAClockThatWasRightAgainIsDoubtedAnew(t *testing.T) {
	var counter Counter
	counter.Advance(today, ago(400), 23*time.Hour)
	counter.Advance(today, today, time.Hour)
	if _, trusted := counter.Advance(today, ago(400), 23*time.Hour); trusted {
		t.Error("two short times count as a day")
	}
}
