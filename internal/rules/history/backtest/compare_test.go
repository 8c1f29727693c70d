package backtest

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// keyed returns the differences with the key of each place, which Locate would turn into a line.
func keyed(r Report) string {
	var lines []string
	for _, d := range r.Differences {
		line := string(d.Effect) + ": " + d.Text
		for _, p := range d.Places {
			line += " [" + strings.TrimSpace(p.String()+" "+p.Key) + "]"
		}
		lines = append(lines, line)
	}
	return strings.Join(lines, "\n")
}

func TestEachEffectHasItsSentenceAndItsPlace(t *testing.T) {
	db, www := outage("db1/postgres", 47*time.Minute), outage("www1/ssh", 47*time.Minute)
	const which = ": db1/postgres, 12 Dec 03:10 UTC"
	unrelated := files{"hosts.d/shop/https": "for: 9m\n", "people.d/ann": "role: admin\nnotify: ann@example.com\n", "hosts.d/db1/_host": "note: x\n"}
	for name, c := range map[string]struct {
		edits      files
		was, would Story
		want       []string
	}{
		"the same messages":          {nil, db.sent(toAnn, toOps), db.sent(toOps, toAnn), nil},
		"less than a second is none": {nil, db.sent(toAnn), db.sent(toAnn.after(999 * time.Millisecond)), nil},
		"another reason for silence": {nil, db.held(Silenced), db.held(TooShort), nil},
		"edits of other things aren't blamed": {
			unrelated, db.sent(toAnn), db.sent(toAnn.after(time.Hour)), []string{"later: 1 outage of 47 min is notified 1 h later" + which},
		},
		"for": {
			files{"hosts.d/db1/postgres": "for: 1h\nremind: 1h\n"},
			db.sent(toAnn), db.held(TooShort),
			[]string{"too_short: 1 outage notifies nobody, because it was shorter than 1 h; it lasted 47 min [hosts.d/db1/postgres for]"},
		},
		"a group's for": {
			files{"groups.d/web/ssh": "for: 2m\n"},
			www.sent(toOps), www.sent(toOps.after(2 * time.Minute)),
			[]string{"later: 1 outage of 47 min is notified 2 min later: www1/ssh, 12 Dec 03:10 UTC [groups.d/web/ssh for]"},
		},
		"the last reason counts": {
			files{"hosts.d/db1/postgres": "for: 2m\n", "hosts.d/db1/_maintenance": "sat 03:00 to 05:00 UTC\n"},
			db.sent(toAnn), db.held(TooShort, InMaintenance),
			[]string{"nobody: 1 outage of 47 min notifies nobody, because it falls into maintenance" + which + " [hosts.d/db1/_maintenance windows]"},
		},
		"a parent": {
			files{"hosts.d/db1/_host": "parents: [router]\n"},
			db.sent(toAnn), db.held(ParentDown),
			[]string{"nobody: 1 outage of 47 min notifies nobody, because a parent is down" + which + " [hosts.d/db1/_host parents]"},
		},
		"a removed check": {
			files{"hosts.d/db1/postgres": removed},
			db.sent(toAnn), db.held(Gone),
			[]string{"nobody: 1 outage of 47 min notifies nobody, because its file is gone" + which + " [hosts.d/db1/postgres]"},
		},
		"a host that leaves its group": {
			files{"groups.d/web/hosts": "www2\n"},
			www.sent(toOps), www,
			[]string{"nobody: 1 outage of 47 min notifies nobody: www1/ssh, 12 Dec 03:10 UTC [groups.d/web] [groups.d/web/ssh]"},
		},
		"a delay beyond its end": {
			files{"alert.d/rota/db": "hosts: [db1]\nafter: 1h\nnext: 5m\n"},
			db.sent(toAnn), db.held(NotDue),
			[]string{"nobody: 1 outage of 47 min notifies nobody, because it ends before anybody is due" + which + " [alert.d/rota/db after]"},
		},
		"the last resort": {
			files{"alert.d/rota/db": "hosts: [db2]\n"},
			db.sent(toAnn), db.sent(toOperator),
			[]string{"last_resort: 1 outage of 47 min goes to the operators instead of rota/db" + which + " [alert.d/rota/db hosts]"},
		},
		"no longer the last resort": {
			nil, db.sent(toOperator), db.sent(toAnn), []string{"recipients: 1 outage of 47 min goes to rota/db instead of the operators" + which},
		},
		"one recipient less, and later": {
			files{"alert.d/ops@example.com": removed, "hosts.d/db1/postgres": "for: 1m\n"},
			db.sent(toAnn, toOps), db.sent(toAnn.after(time.Minute)),
			[]string{
				"recipients: 1 outage of 47 min no longer goes to ops@example.com" + which + " [alert.d/ops@example.com]",
				"later: 1 outage of 47 min is notified 1 min later" + which + " [hosts.d/db1/postgres for]",
			},
		},
		"another rota": {
			files{"oncall.d/db": "weekly from 2026-11-02 09:00 UTC bob\n"},
			db.sent(toAnn), db.sent(toBob),
			[]string{"people: 1 outage of 47 min goes to bob instead of ann" + which + " [oncall.d/db]"},
		},
		"an absence": {
			files{"people.d/ann": team["people.d/ann"] + "away: [2026-12-10 to 2026-12-14]\n"},
			db.sent(toAnn), db.sent(toBob),
			[]string{"people: 1 outage of 47 min goes to bob instead of ann" + which + " [people.d/ann away]"},
		},
		"one more step": {
			files{"people.d/ann": "notify: [ann@example.com, call/ann]\n"},
			db.sent(toAnn), db.sent(toAnn, toAnnsCall),
			[]string{"steps: 1 outage of 47 min also goes to call/ann" + which + " [people.d/ann notify]"},
		},
		"a later step moves": {
			nil, db.sent(toAnn, toAnnsCall), db.sent(toAnn, toAnnsCall.after(time.Hour)),
			[]string{"steps: 1 outage of 47 min escalates at other times" + which},
		},
		"no reminder": {
			files{"hosts.d/db1/postgres": "remind: off\n"},
			db.sent(toAnn, toAnn.as(Reminder).after(time.Minute)), db.sent(toAnn),
			[]string{"reminders: 1 outage of 47 min gets its reminders or its end at other times" + which + " [hosts.d/db1/postgres remind]"},
		},
		"only an end": {
			nil, db.sent(toAnn.as(End)), db, []string{"reminders: 1 outage of 47 min gets its reminders or its end at other times" + which},
		},
		"earlier": {
			nil, db.sent(toAnn.after(time.Hour)), db.sent(toAnn), []string{"earlier: 1 outage of 47 min is notified 1 h earlier" + which},
		},
		"a pause of a storm": {
			unrelated, db.sent(toAnn), db.sent(toAnn.after(time.Minute)),
			[]string{"indirect: 1 outage moves by a minute at most, because the outages around it differ"},
		},
		"somebody at last": {
			files{"hosts.d/db1/postgres": "recipients: [rota/db]\n"},
			db.held(Unwanted), db.sent(toAnn),
			[]string{"somebody: 1 outage of 47 min goes to rota/db instead of nobody" + which + " [hosts.d/db1/postgres recipients]"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := compared(t, c.edits, []Story{c.was}, []Story{c.would})
			want(t, keyed(r), c.want...)
			if differs := min(len(c.want), 1); r.Changed != differs || len(r.Changes) != differs {
				t.Errorf("%d changed, %d changes; want %d", r.Changed, len(r.Changes), differs)
			}
		})
	}
}

func TestAnAlertNamesTheLineOfItsRule(t *testing.T) {
	disk, dev := outage("db1/disk", time.Hour).from("prom", "Disk\nfull"), outage("db1/pod", time.Minute).from("prom", "")
	edits := files{"inbound.d/prom": "recipients: [rota/db]\nrules:\n  - labels: {team: web}\n    recipients: [ops@example.com]\n  - labels: {team: dev}\n    as: ignored\n"}
	of := func(s Story, team string) events.Outage {
		return events.Outage{Outage: s.Outage, Alert: &events.Alert{Labels: []events.AlertLabel{{Name: "team", Value: team}}}}
	}
	r := compared(t, edits, []Story{disk.sent(toAnn), dev.sent(toAnn)}, []Story{disk.sent(toOps), dev.held(Ignored)}, of(disk, "web"), of(dev, "dev"))
	want(t, keyed(r),
		`nobody: 1 alert of 1 min notifies nobody, because a rule ignores it: db1 "pod", 12 Dec 03:10 UTC [inbound.d/prom:5 rules]`,
		`recipients: 1 alert of 1 h goes to ops@example.com instead of rota/db: db1 "Disk full", 12 Dec 03:10 UTC [inbound.d/prom:3 rules]`)
	if r.Outages != 0 || r.Alerts != 2 {
		t.Errorf("%d outages and %d alerts, want 2 alerts", r.Outages, r.Alerts)
	}
}

func TestDangerousDifferencesComeFirst(t *testing.T) {
	open := outage("db1/postgres", 0)
	open.Closed = time.Time{}
	short, shorter := outage("shop/https", time.Minute), outage("shop/https", time.Second)
	long, longer := outage("shop/https", time.Hour), outage("www1/ssh", 2*time.Hour)
	r := compared(t, files{"hosts.d/shop/https": "for: 2m\n", "groups.d/web/ssh": "for: 1m\n", "alert.d/rota/db": "hosts: [db2]\n"},
		[]Story{long.sent(toOps.in(1)), longer.sent(toOps.in(2)), short.sent(toOps.in(3)), shorter.sent(toOps.in(4)), open.sent(toAnn.in(5))},
		[]Story{
			long.sent(toOps.after(2 * time.Minute).in(1)), longer.sent(toOps.after(time.Minute).in(2)),
			short.held(TooShort), shorter.held(TooShort), open.sent(toOperator.in(3)),
		})
	r.Locate(func(_, key string) int { return len(key) })
	want(t, strings.Join(r.Lines(), "\n"),
		"With these files, in the last 30 days (5 outages, 0 alerts):",
		"  1 outage of 8 d 8 h so far goes to the operators instead of rota/db: db1/postgres, 12 Dec 03:10 UTC (alert.d/rota/db:5)",
		"  2 outages notify nobody, because they were shorter than 2 min; the longest lasted 1 min (hosts.d/shop/https:3)",
		"  2 outages are notified up to 2 min later; the longest, of 2 h: www1/ssh, 12 Dec 03:10 UTC (groups.d/web/ssh:3, hosts.d/shop/https:3)",
		"  ann is notified 0 times instead of 1; at night 0 times instead of 1",
		"  ops@example.com is notified 3 times instead of 4; at night 3 times instead of 4")
	if first := r.Changes[0]; first.Outage != open.Outage || first.Before[0].Person != "ann" || first.After[0].To != toOps.To {
		t.Errorf("the first change is %+v", first)
	}
}

func TestAPersonIsCountedOnceForEachMessageWithNews(t *testing.T) {
	a, b, c := outage("db1/a", time.Hour), outage("db1/b", time.Hour), outage("db1/c", time.Hour)
	r := compared(t, nil,
		[]Story{a.sent(toAnn.in(1), toAnnsCall.in(2), toAnn.as(End).in(3)), b.sent(toAnn.in(1), toBob.in(4)), c.sent(toAnn.after(3*time.Hour).in(5), toOps)},
		[]Story{a, b.sent(toBob.after(12 * time.Hour)), c.sent(toOps)})
	// 06:10 UTC is day in Berlin. Bob has no zone, so that of his rota counts, where 03:10 UTC is noon.
	want(t, textsOf(r.People),
		"ann is notified 0 times instead of 2; at night 0 times instead of 1",
		"bob is notified 1 time, as before; at night 1 time instead of 0")
	want(t, textsOf(compared(t, nil, []Story{a}, []Story{a.sent(toBob)}).People), "bob is notified 1 time instead of 0")
}

func TestNoDifferenceSaysWhetherSomethingIsUnknown(t *testing.T) {
	h := &History{From: until.Add(-90 * time.Minute), Until: until}
	c := catalog(t, nil)
	r := Compare(h, c, c, Run{}, Run{})
	want(t, strings.Join(r.Lines(), "\n"), "With these files, in the last 1 h 30 min (0 outages, 0 alerts):", "  no difference")
	if data, _ := json.Marshal(r); strings.Contains(string(data), "null") {
		t.Errorf("a list is null: %s", data)
	}
	gone, added := Gap{Text: "2 alerts are no longer stored"}, Gap{Text: "1 check is new", File: "hosts.d/a/b"}
	r = Compare(h, c, c, Run{Left: []Gap{gone}}, Run{Left: []Gap{added, gone}})
	r.Locate(func(string, string) int { return 1 })
	want(t, strings.Join(r.Lines()[1:], "\n"),
		"  no difference in what can be replayed", "Not replayed:", "  1 check is new (hosts.d/a/b:1)", "  2 alerts are no longer stored")
}

func TestAReportStaysShort(t *testing.T) {
	var was, would []Story
	edits := files{}
	for i := range 2 * mostChanges {
		s := outage(fmt.Sprintf("h%03d/ssh", i), time.Duration(i)*time.Second)
		edits["hosts.d/"+s.Check.String()] = ""
		to := Message{Time: night, Kind: Down, To: fmt.Sprintf("p%d@example.com", i%(mostDifferences+1))}
		was = append(was, s.sent(slices.Repeat([]Message{to}, mostNotifications+1)...))
		would = append(would, s.sent(toOps.in(i)))
	}
	r := compared(t, edits, was, would)
	sizes := []int{r.Changed, len(r.Changes), len(r.Changes[0].Before), len(r.Differences), len(r.Lines())}
	if expected := []int{2 * mostChanges, mostChanges, mostNotifications, mostDifferences, 3 + shownDifferences + shownPeople}; !slices.Equal(sizes, expected) {
		t.Errorf("sizes %v, want %v", sizes, expected)
	}
	want(t, r.Lines()[1], "  5 outages go to ops@example.com instead of p195@example.com; the longest, of 16 min 39 s: h999/ssh, 12 Dec 03:10 UTC "+
		"(hosts.d/h195/ssh, hosts.d/h396/ssh, ...)")
	want(t, r.Lines()[1+shownDifferences], "  and 188 more; --json lists them")
	if all := compared(t, edits, was, slices.Repeat([]Story{{}}, len(was))); len(all.Differences[0].Places) != mostPlaces {
		t.Errorf("%d places, want %d", len(all.Differences[0].Places), mostPlaces)
	}
}

func TestOneMoreIsShownAndNotCounted(t *testing.T) {
	want(t, few([]string{"a", "b", "c", "d"}), "a, b, c, d")
	want(t, few([]string{"a", "b", "c", "d", "e"}), "a, b, c and 2 more")
	want(t, strings.Join(indented([]Place{{File: "a"}, {File: "b"}}, 1), "\n"), "  a", "  b")
}

func TestEveryEffectHasWords(t *testing.T) {
	for _, e := range byDanger {
		if g := (group{Effect: e}); g.predicate() == "" {
			t.Errorf("%s has no sentence", e)
		}
	}
}

// An alert counts as one if its sender or its stored event says so, and only what a check found counts as an outage.
func TestAlertsAreCountedApartFromOutages(t *testing.T) {
	manual := outage("db1/fire", time.Hour)
	stories := []Story{manual, outage("db1/disk", time.Hour).from("prom", "Disk full"), outage("db1/postgres", time.Hour)}
	r := compared(t, nil, stories, stories, events.Outage{Outage: manual.Outage, Alert: &events.Alert{Manual: true}})
	if r.Outages != 1 || r.Alerts != 2 {
		t.Errorf("%d outages and %d alerts, want 1 and 2", r.Outages, r.Alerts)
	}
}

// A notification that moves by a minute is blamed on an edit of its check only if that edit is about timing.
func TestASmallMoveBlamesOnlyEditsOfTiming(t *testing.T) {
	db := outage("db1/postgres", 47*time.Minute)
	for edit, line := range map[string]string{
		"recipients: [rota/db]\n": "indirect: 1 outage moves by a minute at most, because the outages around it differ",
		"for: 1m\n":               "later: 1 outage of 47 min is notified 1 min later: db1/postgres, 12 Dec 03:10 UTC [hosts.d/db1/postgres for]",
	} {
		r := compared(t, files{"hosts.d/db1/postgres": edit}, []Story{db.sent(toAnn)}, []Story{db.sent(toAnn.after(time.Minute))})
		want(t, keyed(r), line)
	}
}
