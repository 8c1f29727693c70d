package beat

import (
	"encoding/json"
	"math/rand/v2"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

var backup = events.Check{Host: "db", Test: "backup"}

// play runs a script on the nodes a and b, and returns the verdict of b at its end. The check is added on day 1 at noon, UTC. Each step is a
// day, a time and what happens: the job sends a beat to a (with a rid), a is off or on, the file is edited, a loses it, an outage begins,
// a silence begins or ends, a is forgotten.
func play(t *testing.T, args, script string) Verdict {
	t.Helper()
	now, up := at(t, "2026-01-01 12:00:00"), true
	a, b := NewBook("a", false), NewBook("b", false)
	configure := func(args string) {
		spec, err := SpecOf(events.Run{Args: strings.Split("--expect="+strings.ReplaceAll(args, ", ", ",--"), ",")})
		if err != nil {
			t.Fatal(err)
		}
		a.Configure([]Configured{{backup, spec, now}}, now)
		b.Configure([]Configured{{backup, spec, now}}, now)
	}
	configure(args)
	var silences []Span
	b.SetExcuses(func(_ events.Check, during Span, _, _ time.Time) (Excuse, bool) {
		i := slices.IndexFunc(silences, func(s Span) bool { return s.From.Before(during.To) && s.To.After(during.From) })
		if i < 0 {
			return Excuse{}, false
		}
		return Excuse{Span: silences[i], Why: "a silence"}, true
	})
	for step := range strings.SplitSeq(script, "; ") {
		words := append(strings.SplitN(step, " ", 4), "", "")
		for until := at(t, "2026-01-0"+words[0]+" "+words[1]+":00"); now.Before(until); {
			now = now.Add(Pause)
			if b.Tick(true, now); up {
				a.Tick(true, now)
				b.Heard("a", now)
			}
		}
		switch what := words[2]; what {
		case "":
		case "off", "on":
			up = what == "on"
		case "also": // A third node, c, receives a beat.
			b.Merge(Note{Check: backup, Beats: []Beat{{Time: now, Node: "c", Kind: Succeeded}}}, now)
		case "hear": // c is heard for the last time.
			b.Heard("c", now)
		case "roams":
			b.Merge(a.Receive(backup, Beat{Kind: Succeeded, Roams: true}, now), now)
		case "silence":
			silences = append(silences, Span{now, now.AddDate(1, 0, 0)})
		case "unsilence":
			silences[len(silences)-1].To = now
		case "forget":
			b.Forget(words[3], now)
		case "remove":
			a.Configure(nil, now)
		case "down":
			b.SetDown(backup, now)
		case "edit":
			configure(words[3])
		default:
			b.Merge(a.Receive(backup, Beat{Kind: Kind(what), RID: words[3]}, now), now)
		}
	}
	if v, final := b.Look(backup, now); final {
		return v
	}
	var answers []Answer
	if up {
		answers = append(answers, a.Answer(backup, now))
	}
	return b.Judge(backup, answers, now)
}

func TestVerdicts(t *testing.T) {
	const daily, ran = "daily 03:00", "2 03:00 start; 2 03:41 ok; "
	for _, c := range []struct{ rule, args, script, want string }{
		{"a new check waits", daily, "2 04:00", "ok first due 03:00 UTC; no run since the check was added yesterday 12:00 UTC"},
		{"a job that never ran fails", daily, "2 04:01", "fail no beat within 1 h, due 03:00 UTC; no run since"},
		{"on time", daily, ran + "3 04:00", "ok next due 03:00 UTC; last run yesterday 03:00 UTC, took 41 min"},
		{"overdue", daily, ran + "3 04:01", "fail no beat within 1 h, due 03:00 UTC; last run yesterday 03:00 UTC, took 41 min"},
		{"two minutes early is on time", daily, "2 02:58 ok; 2 05:00", "ok next due tomorrow 03:00"},
		{"three are not", daily, "2 02:57 ok; 2 05:00", "fail"},
		{"a period counts from the last beat", "every 10m", "1 12:07 ok; 1 12:27", "ok next due 12:17 UTC"},
		{"and ends", "every 10m", "1 12:07 ok; 1 12:28", "fail no beat within 10 min, due 12:17 UTC"},
		{"a log is no run", "every 10m", "1 12:07 ok; 1 12:20 log; 1 12:28", "fail"},
		{"a wrong zone", "daily 03:00 Europe/Berlin, grace=10m", "2 03:00 ok; 3 02:11", "fail no beat within 10 min, due 03:00 CET; last run yesterday 04:00 CET; it came 1 h late: is the time zone Europe/Berlin right?"},
		{"a failed run", daily, "2 03:00 start; 2 03:05 fail", "fail the run of 03:00 UTC failed after 5 min"},
		{"one of two", daily + ", failures=2", "2 03:00 fail", "warning the run of 03:00 UTC failed (1 of 2 in a row)"},
		{"two of two", daily + ", failures=2", "2 03:00 fail; 3 03:00 fail", "fail the run of 03:00 UTC failed (2 in a row)"},
		{"a repeated request is one run", daily + ", failures=2", "2 03:00 fail x; 2 03:01 fail x", "warning"},
		{"a success resets the count", daily + ", failures=2", "2 03:00 fail; 2 03:10 ok; 3 03:00 fail", "warning"},
		{"a start gets its runtime", daily + ", runtime=3h", "2 03:00 start; 2 06:00", "ok running since 03:00"},
		{"and no more", daily + ", runtime=10m", "2 03:00 start; 2 03:11", "fail started 03:00 UTC, but no end within 10 min"},
		{"a late start ends nothing", daily, "2 04:30 start; 2 04:31", "fail no beat"},
		{"new starts don't hide a hanging run", "every 10m, runtime=20m", "1 12:05 start; 1 12:15 start; 1 12:25 start; 1 12:26", "fail started 12:05"},
		{"an end belongs to its rid", daily, "2 03:00 start x; 2 03:01 start y; 2 03:02 ok y; 2 04:01", "fail started 03:00"},
		{"until a later success", daily, "2 03:00 start x; 2 05:00 ok y", "ok"},
		{"a long run doesn't count for the next one", "cron 0 * * * *, grace=10m, runtime=1h", "1 13:00 start; 1 13:59 ok; 1 14:11", "fail no beat within 10 min, due 14:00"},
		{"a plugin's warning", daily, "2 03:00 warning", "warning next due"},
		{"a plugin that can't tell", daily, "2 03:00 unknown", "unknown"},
		{
			"a gap excuses a run", daily, ran + "3 02:58 off; 3 03:20 on; 3 04:01",
			"warning dmonitor wasn't listening from 02:58 to 03:20 UTC; the next run decides, due tomorrow 03:00 UTC" + events.BeatUndecided,
		},
		{"a long gap is one gap", "every 10m", "1 12:07 ok; 1 12:10 off; 1 15:00 on; 1 15:20", "warning dmonitor wasn't listening from 12:10 to 15:00 UTC; the next run decides, due 15:07 UTC; last"},
		{"a gap excuses a missing end", daily + ", runtime=10m", "2 03:00 start; 2 03:05 off; 2 03:06 on; 2 05:00", "warning"},
		{"so does a time without the check's file", daily, ran + "3 02:59 remove; 3 03:10 edit daily 03:00; 3 04:01", "warning dmonitor wasn't listening from 02:59 to 03:10"},
		{"a node without the file isn't listening", daily, ran + "3 02:59 remove; 3 04:01", "unknown no beat, due 03:00 UTC, but the node a, which usually receives it, is offline or isn't listening"},
		{"a gap at another time doesn't", daily, ran + "3 01:00 off; 3 02:57 on; 3 04:01", "fail"},
		{"nor does a later one", daily, ran + "3 04:01 off; 3 05:00 on; 3 05:01", "fail"},
		{"the next run decides", daily, ran + "3 02:58 off; 3 03:20 on; 4 04:01", "fail no beat within 1 h, due 03:00 UTC; last run Fri 2026-01-02 03:00"},
		{"two gaps in a row", daily, ran + "3 02:58 off; 3 03:20 on; 4 03:00 off; 4 03:01 on; 4 04:01", "unknown dmonitor wasn't listening from 03:00 to 03:01 UTC, and missed 2 runs in a row"},
		{"an absent receiver", daily, ran + "3 02:58 off; 3 04:01", "unknown no beat, due 03:00 UTC, but the node a, which usually receives it, doesn't answer"},
		{"any node may be the first receiver", daily, "2 02:00 off; 2 04:01", "unknown no beat, due 03:00 UTC, but the node a, which may be the job's address"},
		{"a node that the job doesn't know is not awaited", daily, ran + "3 02:00 hear; 3 04:01", "fail no beat within 1 h, due 03:00 UTC; last"},
		{"one that it may know is", daily, "2 03:00 roams; 3 02:00 hear; 3 04:01", "unknown no beat within 1 h, due 03:00 UTC, but the job may have fallen back to the node c, which doesn't answer; dmonitor waits for it until 05:00"},
		{"for an hour", daily, "2 03:00 roams; 3 02:00 hear; 3 05:01", "fail no beat within 1 h, due 03:00 UTC, unless the job reports to the node c"},
		{"and one that it has used long ago", "every 1m", "1 12:01 also; 1 12:20 ok; 1 12:21 ok; 1 12:22 ok; 1 12:22 hear; 1 12:25", "unknown no beat within 1 min, due 12:23:00 UTC, but the job may"},
		{"unless the job has reported without it", daily, "2 02:00 hear; 2 03:00 roams; 3 04:01", "fail no beat within 1 h, due 03:00 UTC; last"},
		{"a silence excuses runs", "every 10m", "1 12:07 ok; 1 12:10 silence; 1 15:00", "warning no beat, due 12:17 UTC, during a silence; the first run after it decides"},
		{"until the next turn", "every 10m", "1 12:07 ok; 1 12:10 silence; 1 15:00 unsilence; 1 15:20", "warning no beat, due 12:17 UTC, during a silence that ended 15:00 UTC; the next run decides, due 15:07 UTC; last"},
		{"and no longer", "every 10m", "1 12:07 ok; 1 12:10 silence; 1 15:00 unsilence; 1 15:21", "fail no beat within 10 min, due 15:07"},
		{"the operators learn if that is far away", daily, ran + "3 02:00 silence; 3 05:00 unsilence; 3 05:01", "warning no beat, due 03:00 UTC, during a silence that ended 05:00 UTC; the next run decides, due tomorrow 03:00 UTC" + events.BeatUndecided},
		{"a silence each night hides no dead job", daily, ran + "3 02:00 silence; 3 05:00 unsilence; 4 02:00 silence; 4 04:01", "fail no beat"},
		{"a silence excuses a missing end", daily + ", runtime=10m", "2 03:00 start; 2 03:05 silence; 2 03:06 unsilence; 2 05:00", "warning"},
		{"but no failed run", daily, "2 02:00 silence; 2 03:00 fail", "fail the run"},
		{"and it ends no outage", "every 10m", "1 12:21 down; 1 12:22 silence; 1 13:00", "fail"},
		{"a forgotten node is not awaited", "every 10m", "1 12:01 also; 1 12:01 hear; 1 12:05 ok; 1 12:06 forget c; 1 12:26", "fail no beat within 10 min, due 12:15 UTC; last"},
		{"nor as a fallback", daily, "2 03:00 roams; 3 02:00 hear; 3 02:30 forget c; 3 04:01", "fail no beat within 1 h, due 03:00 UTC; last"},
		{"unless it is back", "every 10m", "1 12:01 also; 1 12:02 forget c; 1 12:03 hear; 1 12:05 ok; 1 12:26", "unknown"},
		{"the runs that it lost are a gap", "every 10m", "1 12:07 ok; 1 12:10 off; 1 15:00 forget a; 1 15:20", "warning dmonitor wasn't listening until 15:00 UTC; the next run decides"},
		{"after which the job must have moved", "every 10m", "1 12:07 ok; 1 12:10 off; 1 15:00 forget a; 1 15:21", "fail no beat"},
		{"an outage lasts through a gap", daily, ran + "3 04:01 down; 3 05:00 off; 3 06:00", "fail no run has succeeded since the outage began"},
		{"also that of a run that hangs", daily + ", runtime=10m", "2 03:00 start; 2 03:11 down; 2 03:12 off; 2 03:13", "fail no run has succeeded"},
		{"and through a first failure", daily + ", failures=2", ran + "3 04:01 down; 3 05:00 fail", "fail no run has succeeded"},
		{"and through an edit", daily, ran + "3 04:01 down; 3 05:00 edit daily 03:00, grace=9h", "fail no run has succeeded"},
		{"a success ends it", daily, ran + "3 04:01 down; 3 17:23 ok", "ok"},
		{"a new time counts from the edit", daily, ran + "2 12:00 edit daily 05:00; 2 12:01", "ok next due tomorrow 05:00"},
		{"another edit moves nothing", daily, ran + "3 03:30 edit daily 03:00, grace=50m; 3 03:51", "fail"},
		{"a calendar that is over", "calendar 2026-01-02", "2 00:00 ok", "unknown calendar 2026-01-02 UTC has no further run"},
	} {
		t.Run(c.rule, func(t *testing.T) {
			if v := play(t, c.args, c.script); !strings.HasPrefix(string(v.Status)+" "+v.Output, c.want) {
				t.Errorf("got  %s %s\nwant %s", v.Status, v.Output, c.want)
			}
		})
	}
}

// Nodes that get the same beats in any order, some of them twice and some from each other, agree on what has ended.
func TestMergeInAnyOrder(t *testing.T) {
	now := at(t, "2026-01-01 12:00:00")
	for seed := range uint64(300) {
		rnd := rand.New(rand.NewPCG(seed, 0))
		var beats []Beat
		var want, got, other Record
		for i := range 1 + rnd.IntN(60) {
			kind := []Kind{Succeeded, Failed, Failed, Failed, Log}[rnd.IntN(5)]
			if i%2 == 0 {
				kind = Start
			}
			beats = append(beats, Beat{Time: now.Add(time.Duration(i-99) * time.Minute), Node: "n" + strconv.Itoa(rnd.IntN(3)), Kind: kind})
			want.Merge(Record{Beats: beats[i:]}, now)
		}
		for _, i := range rnd.Perm(len(beats)) {
			[]*Record{&got, &other}[rnd.IntN(2)].Merge(Record{Beats: beats[i : i+1]}, now)
		}
		got.Merge(other, now)
		if !reflect.DeepEqual(got, want) || got.Merge(other, now) {
			t.Fatalf("seed %d:\ngot  %+v\nwant %+v", seed, got, want)
		}
	}
}

// Only a usual receiver is awaited, so the others must know of a new one, even if they missed its note.
func TestNewReceiverMakesItselfKnown(t *testing.T) {
	now, a := at(t, "2026-01-01 12:00:00"), NewBook("a", false)
	a.Configure([]Configured{{Check: backup, Spec: Spec{Expect: schedule(t, "every 5m")}.Filled()}}, now)
	a.Heard("b", now)
	a.Receive(backup, Beat{Kind: Succeeded}, now)
	for _, answers := range [][]Answer{nil, {{Node: "b"}}} {
		if _, final := a.Look(backup, now); final || !a.Turned(backup, now) {
			t.Fatal("no other node has confirmed it")
		}
		a.Judge(backup, answers, now)
	}
	a.Receive(backup, Beat{Kind: Succeeded}, now)
	if _, final := a.Look(backup, now); !final || a.Turned(backup, now) {
		t.Error("each beat causes an exchange")
	}
}

func TestBeatFromTheFutureHidesNothing(t *testing.T) {
	now := at(t, "2026-01-01 12:00:00")
	var r Record
	if r.Merge(Record{Beats: []Beat{{Time: now.Add(time.Hour), Node: "a", Kind: Succeeded}}}, now) {
		t.Errorf("%+v", r)
	}
}

// A folder that is missing for a moment moves no deadline. A check that returns after a long time starts anew.
func TestRemovedCheck(t *testing.T) {
	now, b := at(t, "2026-01-01 12:00:00"), NewBook("a", false)
	checks := []Configured{{Check: backup, Spec: Spec{Expect: schedule(t, "every 5m")}.Filled()}}
	b.Configure(checks, now)
	for away, anew := range map[time.Duration]bool{time.Minute: false, 2 * time.Hour: true} {
		b.Configure(nil, now)
		now = now.Add(away)
		if b.Expire(now) != anew || (len(b.Configure(checks, now)) == 1) != anew {
			t.Errorf("after %v: %+v", away, b.Notes())
		}
	}
}

// Resuming a job raises no outage for the runs that it has missed in the pause, whenever the node restarts. A failure in the pause counts.
func TestPausedCheck(t *testing.T) {
	for rule, c := range map[string]struct {
		script string
		down   bool
	}{
		"a long pause forgets the failure before it": {"fail pause 9h resume", false},
		"a repaired job is up":                       {"fail pause ok resume", false},
		"a job that fails in its pause is down":      {"ok pause fail 9h resume", true},
		"a restart in a short pause":                 {"ok pause ok 30m restart resume", false},
		"a restart in a long one":                    {"ok pause ok 9h restart resume", false},
		"a restart after a long one":                 {"ok pause ok 9h resume restart", false},
		"a restart after a short one":                {"ok pause 30m resume restart", false},
		"a second pause keeps the first":             {"ok pause 30m resume pause resume", false},
		"so does any number of pauses":               {"ok pause 30m resume" + strings.Repeat(" pause resume", 5), false},
		"also more than a node has spans":            {"ok pause 30m resume" + strings.Repeat(" pause resume", 70) + " restart", false},
		"a run that is missing after many counts":    {"ok pause 30m resume" + strings.Repeat(" pause resume", 70) + " restart 30m", true},
		"a run that is missing after both counts":    {"ok pause 30m resume pause resume 30m", true},
		"so does one between the two":                {"ok pause resume 30m pause resume", true},
		"it is resumed while the node is stopped":    {"ok pause 30m stop resume", false},
		"a restart doesn't reopen a pause":           {"ok pause resume restart 30m restart", true},
		"a paused file is edited":                    {"ok pause 30m pause restart resume", false},
		"afterwards a missing run counts":            {"ok pause ok 9h resume 30m", true},
	} {
		now, b := at(t, "2026-01-01 12:00:00"), NewBook("a", false)
		running := Configured{Check: backup, Spec: Spec{Expect: schedule(t, "every 10m")}.Filled(), Edited: now}
		configured := running
		var stored []Self
		b.Configure([]Configured{configured}, now)
		for step := range strings.FieldsSeq(c.script) {
			wait, _ := time.ParseDuration(step)
			for until := now.Add(wait + Pause); now.Before(until); {
				now = now.Add(Pause)
				b.Tick(true, now)
				b.Expire(now)
				stored = append(stored, b.Self(false))
			}
			switch step {
			case "ok", "fail":
				b.Receive(backup, Beat{Kind: map[string]Kind{"ok": Succeeded, "fail": Failed}[step]}, now)
			case "pause":
				configured = Configured{Check: backup, Edited: now}
			case "resume":
				configured = running
			case "restart", "stop":
				old := b
				b = NewBook("a", false)
				for _, s := range stored {
					b.RecallSelf(s)
				}
				for _, n := range old.Notes() {
					b.Recall(n, now)
				}
			}
			if step != "stop" {
				b.Configure([]Configured{configured}, now)
			}
		}
		b.Tick(true, now)
		if v := b.Judge(backup, nil, now); (v.Status == events.Fail) != c.down {
			t.Errorf("%s: %s %s", rule, v.Status, v.Output)
		}
	}
}

// Crontabs contain the address.
func TestAddressNeverChanges(t *testing.T) {
	if got := Path([]byte("0123456789abcdef"), events.Check{Host: "DB.example.com", Test: "backup"}); got != "/ping/739ab80c0ead0cc5c7c0113b0e706f64/backup" {
		t.Error(got)
	}
}

func FuzzTail(f *testing.F) {
	f.Add([]byte("\x1b[31mfailed\x1b[0m\r\n10%\r100%\n\xff\u202e<b>"))
	f.Add([]byte(strings.Repeat("ä\x00", MaxText)))
	f.Fuzz(func(t *testing.T, output []byte) {
		text := Tail(output)
		n := Note{Check: backup, Text: text, Beats: []Beat{{Time: time.Unix(1, 0), Node: "a", Kind: Failed, Summary: LastLines(text)}}}
		if err := n.Validate(); err != nil {
			t.Fatalf("%v: %q", err, text)
		}
	})
}

// Whatever another node answers, there is a verdict that the bus accepts.
func FuzzAnswer(f *testing.F) {
	f.Add(`{"node":"a","host":"db","test":"backup","expect":"every 5m0s","since":"2026-01-01T00:00:00Z","beats":[{"time":"2026-01-01T01:00:00Z","node":"a",` +
		`"kind":"start"}],"listening":{"spans":[{"from":"2026-01-01T00:00:00Z","to":"2026-01-01T01:01:00Z"},{"from":"2026-01-01T11:59:00Z"}],"now":true}}`)
	f.Fuzz(func(t *testing.T, data string) {
		var a Answer
		if json.Unmarshal([]byte(data), &a) != nil || a.Validate() != nil {
			return
		}
		now, b := at(t, "2026-01-01 12:00:00"), NewBook("b", false)
		b.Configure([]Configured{{Check: backup, Spec: Spec{Expect: schedule(t, "every 5m")}.Filled()}}, now)
		b.Tick(true, now)
		b.Merge(a.Note, now)
		v := b.Judge(backup, []Answer{a}, now)
		r := events.Result{ID: "x", Node: "b", Site: "b", Check: backup, Status: v.Status, Output: v.Output, Perf: v.Perf}
		if own := b.Answer(backup, now); r.Validate() != nil || own.Validate() != nil {
			t.Fatalf("%+v: %v, %v", v, r.Validate(), own.Validate())
		}
	})
}

// The check was added, and a beat came, while the clock was a month ahead. The next beat makes up for both.
func TestABeatEndsWhatAFastClockHasLeft(t *testing.T) {
	now, b := at(t, "2026-01-01 12:00:00"), NewBook("a", false)
	fast := now.AddDate(0, 1, 0)
	b.Configure([]Configured{{Check: backup, Spec: Spec{Expect: schedule(t, "every 1h")}.Filled()}}, fast)
	b.Receive(backup, Beat{Kind: Succeeded}, fast)
	b.Receive(backup, Beat{Kind: Succeeded}, now)
	b.Tick(true, now)
	if v := b.Judge(backup, nil, now); v.Status != events.OK {
		t.Errorf("%+v", v)
	}
}
