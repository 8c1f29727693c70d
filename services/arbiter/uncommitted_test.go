package arbiter

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/trouble"
)

// uncommittedOutage returns an opened event that the arbiter on n0 has published as uncommitted.
func uncommittedOutage(c events.Check, decided time.Time) events.Uncommitted {
	o := &events.Outage{
		Outage: events.OutageID(c, "p0-1"), Check: c, Event: events.Opened, Time: decided, Opened: decided, Agree: 2, Able: 2,
		Round: "p0-1", Reason: "p0 and p1 see it down", By: "n0",
	}
	o.ID = events.EventID(o.Outage, o.Event)
	for _, node := range []string{"p0", "p1"} {
		o.Votes = append(o.Votes, events.NodeVote{
			Node: node, Site: node, Vote: events.Down, Status: events.Fail, Output: "<refused>", Time: decided, Result: node + "-1",
		})
	}
	return events.Uncommitted{By: "n0", Since: decided, Outage: o}
}

// uncommittedMajority returns the trouble that it has published about the missing majority.
func uncommittedMajority(began time.Time) events.Uncommitted {
	key := events.TroubleKey{Kind: events.TroubleMajority}
	missing := &events.Trouble{
		Trouble: events.TroubleID(key, began), Step: 1, TroubleKey: key, Event: events.Began, Time: began, Began: began,
		By: "n0", Reason: "2 of 3 members away",
	}
	missing.ID = events.TroubleEventID(missing.Trouble, 1)
	return events.Uncommitted{By: "n0", Since: began, Trouble: missing}
}

// Events that were written are read again, except those that are too old.
func TestUncommittedFile(t *testing.T) {
	data, now := t.TempDir(), time.Now().UTC().Truncate(time.Second)
	if all, err := readUncommitted(data, "n0", now); err != nil || len(all) > 0 {
		t.Fatalf("an empty folder has %v (%v)", all, err)
	}
	check := events.Check{Host: "www.example.com", Test: "ssh"}
	old := uncommittedOutage(events.Check{Host: "old.example.com", Test: "ssh"}, now.Add(-keepFor-time.Minute))
	want := []events.Uncommitted{old, uncommittedMajority(now.Add(-time.Hour)), uncommittedOutage(check, now.Add(-keepFor+time.Hour))}
	if err := writeUncommitted(data, want); err != nil {
		t.Fatal(err)
	}
	info, err := os.Stat(filepath.Join(data, uncommittedFile))
	if err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("the file is %v (%v)", info.Mode(), err)
	}
	got, err := readUncommitted(data, "n0", now)
	if err != nil || len(got) != 2 {
		t.Fatalf("read %+v (%v)", got, err)
	}
	if eventID(got[0]) != eventID(want[1]) || !reflect.DeepEqual(got[1].Outage.Votes, want[2].Outage.Votes) || !got[1].Since.Equal(want[2].Since) {
		t.Errorf("read %+v, wrote %+v", got, want[1:])
	}
	if got, err := readUncommitted(data, "renamed", now); err != nil || len(got) != 2 || got[0].By != "renamed" {
		t.Errorf("under another name the node reads %+v (%v)", got, err)
	}
	if err := writeUncommitted(data, nil); err != nil {
		t.Fatal(err)
	}
	if got, err := readUncommitted(data, "n0", now); err != nil || len(got) > 0 {
		t.Errorf("an empty file has %v (%v)", got, err)
	}
	if all, err := readUncommitted("", "n0", now); err != nil || len(all) > 0 {
		t.Errorf("no folder has %v (%v)", all, err)
	}
}

// A broken file causes a warning, and nothing in it is used.
func TestUncommittedFileBroken(t *testing.T) {
	testrun.Long(t, "waits for seconds")
	now := time.Now()
	record, err := events.Encode(new(uncommittedOutage(events.Check{Host: "www.example.com", Test: "ssh"}, now)))
	if err != nil {
		t.Fatal(err)
	}
	good := string(record)
	for name, text := range map[string]string{
		"empty":           "",
		"half":            "[" + good + ",\n" + good[:40],
		"no list":         good,
		"no node":         "[" + good + "," + strings.Replace(good, `"by":"n0","since"`, `"by":"N 1","since"`, 1) + "]",
		"newer":           "[" + strings.Replace(good, `"v":1`, `"v":2`, 1) + "]",
		"too few votes":   "[" + strings.Replace(good, `"agree":2`, `"agree":3`, 1) + "]",
		"nothing":         "[{}]",
		"too many":        "[" + strings.Repeat(good+",", maxUncommitted) + good + "]",
		"too long":        "[]" + strings.Repeat(" ", maxUncommittedBytes),
		"more after that": "[" + good + "]]",
	} {
		data := t.TempDir()
		if err := os.WriteFile(filepath.Join(data, uncommittedFile), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		logs := &testkit.Log{}
		a := &Arbiter{data: data, node: "n0", log: zerolog.New(logs), began: now}
		if a.loadUncommitted(); len(a.uncommitted.records) > 0 || !strings.Contains(logs.String(), `"level":"warn"`) || !strings.Contains(logs.String(), uncommittedFile) {
			t.Errorf("%s: %d records, and said was %s", name, len(a.uncommitted.records), logs)
		}
	}
}

// One event is stored per check, and not too many in total.
func TestUncommittedBounds(t *testing.T) {
	var k uncommitted
	now := time.Now()
	for i := range maxUncommitted {
		if !k.add(uncommittedOutage(events.Check{Host: "www.example.com", Test: strings.Repeat("a", i%90+1) + strings.Repeat("b", i/90+1)}, now)) {
			t.Fatalf("no room for record %d", i+1)
		}
	}
	if k.add(uncommittedMajority(now)) {
		t.Error("there is room for one more")
	}
	first := k.list()[0]
	k.changed = false
	if !k.add(first) || k.changed {
		t.Error("what is said again is a change")
	}
	first.Outage = new(*first.Outage)
	first.Outage.ID = "another"
	if !k.add(first) || !k.changed || len(k.records) != maxUncommitted {
		t.Error("something newer of the same check does not take the place")
	}
}

// TestRemembers: without a majority, an arbiter publishes that a host is down, and that there is no majority. It restarts when
// the host is up and the majority is back. The events of which people were notified are committed with their ids, and then
// their ends.
func TestRemembers(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		l := newLab(t, faketime.Member(t), 2)
		b, data := l.cluster.Bus(0), t.TempDir()
		check := l.configure("www.example.com", 2)
		removed := events.Check{Host: "removed.example.com", Test: "ssh"}
		decided := time.Now().Add(-time.Minute)
		opened, away := uncommittedOutage(check, decided), uncommittedMajority(decided)
		if err := writeUncommitted(data, []events.Uncommitted{opened, away, uncommittedOutage(removed, decided)}); err != nil {
			t.Fatal(err)
		}
		a := startWith(t, Options{Bus: b, Node: "n0", Data: data})
		testkit.Eventually(t, "closed", lastIs(b, check, events.Closed))
		if first := wantEvents(t, b, check, events.Opened, events.Closed)[0]; first.ID != opened.Outage.ID || !first.Opened.Equal(opened.Outage.Opened) {
			t.Errorf("committed was %+v", first.Outage)
		}
		majority := events.TroubleKey{Kind: events.TroubleMajority}
		testkit.Eventually(t, "the absence has ended", troubleIs(b, majority, events.Ended, true))
		last, err := b.LastTroubles(t.Context())
		if err != nil || last[majority].Trouble.Trouble != away.Trouble.Trouble {
			t.Errorf("on record is %+v (%v)", last[majority], err)
		}
		nothingIn(t, b, removed)
		testkit.Eventually(t, "nothing is stored any more", func() bool {
			all, err := readUncommitted(data, "n0", time.Now())
			return err == nil && len(all) == 0
		})
		if !a.logged("some events weren't committed before the restart") {
			t.Error("the log doesn't mention the events from before the restart")
		}
		a.stop()
		if err := writeUncommitted(data, []events.Uncommitted{opened, away}); err != nil { // As if it had died before that.
			t.Fatal(err)
		}
		startWith(t, Options{Bus: b, Node: "n0", Data: data})
		testkit.Eventually(t, "nothing is stored any more", func() bool {
			all, err := readUncommitted(data, "n0", time.Now())
			return err == nil && len(all) == 0
		})
		wantEvents(t, b, check, events.Opened, events.Closed)
	})
}

// An outage waits in the backlog when the arbiter stops, and is over when it starts again.
func TestBacklogSurvivesAStop(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		l := newLab(t, faketime.Member(t), 2)
		b, data := l.cluster.Bus(0), t.TempDir()
		check := l.configure("www.example.com", 2)
		a := startWith(t, Options{Bus: b, Node: "n0", Data: data})
		a.writing.Add(allWriters)
		l.all(check, events.Fail)
		testkit.Eventually(t, "it has decided", func() bool { return a.view(check).Pending != nil })
		a.stop()
		nothingIn(t, b, check)

		l.all(check, events.OK)
		startWith(t, Options{Bus: b, Node: "n0", Data: data})
		testkit.Eventually(t, "closed", lastIs(b, check, events.Closed))
		wantEvents(t, b, check, events.Opened, events.Closed)
	})
}

func TestLongFileIsNotWrittenAfterEachCommit(t *testing.T) {
	var k uncommitted
	check := func(i int) events.Check { return events.Check{Host: fmt.Sprint("h", i), Test: "ssh"} }
	for i := range fewUncommitted + 2 {
		k.add(events.Uncommitted{Outage: &events.Outage{Check: check(i)}})
	}
	k.changed = false
	for i, isWritten := range []bool{false, true} {
		k.drop(subject{check: check(i)})
		if k.changed != isWritten {
			t.Errorf("with %d events left, the file is written: %t", len(k.records), k.changed)
		}
	}
}

// TestRemembersInTime: an event from before the restart waits until the log and the configuration have been read. Until then it
// isn't dropped, and it is written when the arbiter stops.
func TestRemembersInTime(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		data, decided := t.TempDir(), time.Now().Add(-time.Minute)
		b := faketime.Member(t).Bus(0)
		a, err := New(Options{Bus: b, Node: "n0", Data: data, Rules: trouble.DefaultRules()})
		if err != nil {
			t.Fatal(err)
		}
		a.began = time.Now()
		a.uncommitted.add(uncommittedMajority(decided))
		ctx := t.Context()
		steps := []func(){
			func() { a.handleInput(ctx, input{in: nil, at: time.Now()}) },
			func() {
				a.known = true
				a.proposeUncommitted(ctx)
			},
		}
		for _, order := range [][]int{{0, 1}, {1, 0}} {
			a.known, a.logRead, a.remembered = false, false, false
			for i, step := range order {
				a.save()
				if a.remembered || len(a.uncommitted.records) != 1 || trouble.Published(a.troubles) != nil {
					t.Fatalf("%v: remembered before step %d", order, i)
				}
				steps[step]()
			}
			if !a.remembered || trouble.Published(a.troubles) == nil {
				t.Errorf("%v: not remembered", order)
			}
			a.troubles = trouble.New("n0", trouble.DefaultRules())
		}
		a.saveUncommittedAtStop()
		all, err := readUncommitted(data, "n0", time.Now())
		if err != nil || !slices.ContainsFunc(all, func(u events.Uncommitted) bool { return u.Trouble != nil }) {
			t.Errorf("stored are %+v (%v)", all, err)
		}
	})
}

// The reader refuses the whole file if it has one byte too many.
func TestUncommittedFileKeepsItsLimit(t *testing.T) {
	t.Parallel()
	both := []events.Uncommitted{uncommittedMajority(time.Now()), uncommittedOutage(events.Check{Host: "www", Test: "ssh"}, time.Now())}
	whole, _ := encodeUncommitted(both, maxUncommittedBytes)
	for limit, want := range map[int]int{len(whole): 2, len(whole) - 1: 1} {
		text, _ := encodeUncommitted(both, limit)
		if got, err := decodeUncommitted(text, "n0"); err != nil || len(got) != want {
			t.Errorf("%d bytes have %d records, want %d (%v)", limit, len(got), want, err)
		}
	}
}
