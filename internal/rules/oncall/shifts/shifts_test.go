package shifts

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const berlin = "Europe/Berlin"

// at reads a time in UTC in 2026, such as "10-25 01:30".
func at(text string) time.Time {
	t, err := time.Parse(minute, "2026-"+text)
	if err != nil {
		panic(err)
	}
	return t
}

// team is a configuration, and the records that have followed it.
type team struct {
	events.Contribution
	records map[string]Record
	writes  int
}

// newTeam has ann in Berlin and bob in Tokyo. They take weekly turns in ops, from Monday 09:00 in Berlin: ann from 28 September.
func newTeam(since string) *team {
	m := &team{records: map[string]Record{}}
	m.edit(at(since), func() {
		m.Rotas = []events.Rota{{Name: "ops", Zone: berlin, Turns: []events.Turn{
			{Days: 7, First: "2026-09-28", At: "09:00", Zone: berlin, People: []string{"person/ann", "person/bob"}},
		}}}
		m.Logins.People = []events.Person{
			{Name: "ann", Zone: berlin, Steps: []events.PersonStep{{To: "ntfy/ann"}, {To: "call/ann"}, {To: "ntfy/team"}}},
			{Name: "bob", Zone: "Asia/Tokyo", Steps: []events.PersonStep{{To: "Bob@example.com"}, {To: "ntfy/team"}}},
		}
	})
	return m
}

func (m *team) catalog() *events.Catalog {
	m.Node = "a"
	return new(events.Merge([]events.Contribution{m.Contribution}))
}

func (m *team) edit(now time.Time, change func()) {
	change()
	plans := PlansOf(m.catalog(), now)
	for name := range m.records {
		if _, ok := plans[name]; !ok {
			plans[name] = Plan{}
		}
	}
	for name, p := range plans {
		if r, changed := m.records[name].With(p, now); changed {
			m.records[name], m.writes = r, m.writes+1
		}
	}
}

func (m *team) tally(t *testing.T, month, now string) *Tally {
	t.Helper()
	var records []Record
	for _, r := range m.records {
		records = append(records, r)
	}
	tally, err := NewTally(month, records, at(now))
	if err != nil {
		t.Fatal(err)
	}
	return tally
}

func wantHours(t *testing.T, r Report, want string) {
	t.Helper()
	var got []string
	for _, l := range r.People {
		got = append(got, fmt.Sprintf("%s %s (%s)", l.Name, l.Hours(), l.InRotas()))
	}
	if s := strings.Join(slices.Concat(got, r.Notes), "; "); s != want {
		t.Errorf("got  %s\nwant %s", s, want)
	}
}

// October has 744 hours. Bob's second week has 169, because the clocks go back.
const october = "ann 407.00 (ops); bob 337.00 (ops)"

func TestHours(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		edit func(m *team)
		want string
	}{
		"across a change of the clocks": {func(*team) {}, october},
		"a swap": {func(m *team) {
			m.Swaps = []events.Swap{{Rota: "ops", Person: "bob", From: at("10-13 00:00"), Until: at("10-13 10:00")}}
		}, "ann 397.00 (ops); bob 347.00 (ops)"},
		"a swap of what is over counts from when it was made": {func(m *team) {
			m.Swaps = []events.Swap{{Rota: "ops", Person: "bob", From: at("10-01 00:00"), Until: at("10-03 05:00")}}
		}, "ann 402.00 (ops); bob 342.00 (ops)"},
		"an absence": {func(m *team) {
			m.Absences = []events.Absence{{Person: "ann", From: at("10-13 00:00"), Until: at("10-14 00:00")}}
		}, "ann 383.00 (ops); bob 361.00 (ops)"},
		"two rotas at once, and an address": {func(m *team) {
			day := events.Window{From: at("10-05 00:00"), Until: at("10-06 00:00")} // Her turn in ops ends at 07:00.
			m.Rotas = append(m.Rotas, events.Rota{Name: "db", Turns: []events.Turn{{Window: day, People: []string{"person/ann", "cy@example.com"}}}})
		}, "ann 424.00 (db 24.00, ops 407.00); bob 337.00 (ops); cy@example.com 24.00 (db); the rota db before 2026-10-03 00:00 UTC"},
		"the rota is removed": {func(m *team) { m.Rotas = nil }, "ann 48.00 (ops); bob 0.00 ()"},
	} {
		t.Run(name, func(t *testing.T) {
			m := newTeam("09-01 00:00")
			m.edit(at("10-03 00:00"), func() { c.edit(m) })
			wantHours(t, m.tally(t, "2026-10", "11-01 12:00").Report(), c.want)
			m.edit(at("11-01 06:00"), func() { m.Contribution = events.Contribution{} })
			wantHours(t, m.tally(t, "2026-10", "11-01 12:00").Report(), c.want)
		})
	}
}

func TestNothingIsGuessed(t *testing.T) {
	t.Parallel()
	m := newTeam("10-30 00:00")
	wantHours(t, m.tally(t, "2026-09", "11-01 00:00").Report(), "")
	wantHours(t, m.tally(t, "2026-10", "10-31 00:00").Report(), "ann 24.00 (ops); bob 0.00 (); the rota ops before 2026-10-30 00:00 UTC")
}

func TestOnlyChangesAreWritten(t *testing.T) {
	t.Parallel()
	m := newTeam("09-01 00:00")
	m.edit(at("09-02 00:00"), func() {
		m.Swaps = []events.Swap{{Rota: "ops", Person: "bob", From: at("09-29 00:00"), Until: at("09-30 00:00")}}
	})
	m.edit(at("09-03 00:00"), func() {
		m.Rotas[0].Edited, m.Rotas[0].Turns[0].Because, m.Rotas[0].Turns[0].Line = at("09-03 00:00"), "new", 7
	})
	m.edit(at("10-03 00:00"), func() { m.Swaps = nil }) // It is over.
	if m.writes != 2 {
		t.Errorf("%d writes, want 2", m.writes)
	}
}

// Whatever is edited, each hour belongs to whoever was on call by the configuration of that hour.
func TestEditsLeaveThePast(t *testing.T) {
	t.Parallel()
	for seed := range uint64(20) {
		rnd, m, want := rand.New(rand.NewPCG(seed, 0)), newTeam("09-01 00:00"), map[string]time.Duration{}
		rotas, rota := m.Rotas, m.catalog().Rotas["ops"]
		for now := at("10-01 00:00"); now.Before(at("11-10 00:00")); now = now.Add(time.Hour) {
			if rnd.IntN(30) == 0 {
				who, from := []string{"ann", "bob"}[rnd.IntN(2)], now.Add(time.Duration(rnd.IntN(200)-100)*time.Hour)
				until := from.Add(time.Duration(1+rnd.IntN(150)) * time.Hour)
				m.edit(now, []func(){
					func() { m.Swaps = append(m.Swaps, events.Swap{Rota: "ops", Person: who, From: from, Until: until}) },
					func() { m.Absences = append(m.Absences, events.Absence{Person: who, From: from, Until: until}) },
					func() { m.Swaps, m.Absences = nil, nil },
					func() { m.Rotas = nil },
					func() {
						m.Rotas = slices.Clone(rotas)
						m.Rotas[0].Turns = slices.Clone(rotas[0].Turns)
						m.Rotas[0].Turns[0].Days = 1 + rnd.IntN(7)
					},
				}[rnd.IntN(5)])
				rota = m.catalog().Rotas["ops"]
			}
			for _, p := range rota.On(now).People {
				if now.Month() == time.October {
					want[p] += time.Hour
				}
			}
		}
		people := m.tally(t, "2026-10", "11-10 00:00").Report().People
		if len(people) != 2 || people[0].OnCall.Duration() != want["person/ann"] || people[1].OnCall.Duration() != want["person/bob"] {
			t.Errorf("seed %d: got %+v, want %v", seed, people, want)
		}
	}
}

func TestRecordIsBounded(t *testing.T) {
	t.Parallel()
	m := newTeam("01-01 00:00")
	r, plan, now := m.records["ops"], m.records["ops"].Plan, at("10-01 00:00")
	for i := range 2 * mostShifts {
		from := at("02-01 00:00").Add(time.Duration(i) * time.Minute)
		r.Shifts = append(r.Shifts, Shift{from, from.Add(time.Second), []string{"person/ann"}})
	}
	r.Since = at("09-01 00:00")
	if r, _ = r.With(Plan{}, now); len(r.Shifts) != mostShifts || !r.From.After(at("02-02 00:00")) {
		t.Errorf("%d shifts from %v", len(r.Shifts), r.From)
	}
	if r, _ = r.With(plan, now.AddDate(2, 0, 0)); len(r.Shifts)+len(r.Former) != 0 {
		t.Errorf("two years later: %+v", r)
	}
}

func TestOutages(t *testing.T) {
	t.Parallel()
	m := newTeam("09-01 00:00")
	m.edit(at("10-20 00:00"), func() { // She moves, and he gets her phone.
		m.Logins.People[0].Zone, m.Logins.People[0].Steps = "America/New_York", []events.PersonStep{{To: "ntfy/ann"}}
		m.Logins.People[1].Steps = []events.PersonStep{{To: "call/ann"}}
	})
	tally := m.tally(t, "2026-10", "11-05 00:00")
	sent := func(outage, to, when string) *events.Delivery {
		return &events.Delivery{Outage: outage, Host: "www", Test: "ssh", Recipient: to, Time: at(when), Outcome: events.Sent, Event: events.Opened}
	}
	failed, end, dropped, acknowledgement := sent("x", "ntfy/ann", "10-02 12:00"), sent("x", "ntfy/ann", "10-02 12:00"), sent("x", "ntfy/ann", "10-02 12:00"), sent("x", "ntfy/ann", "10-02 12:00")
	failed.Outcome, end.Event, dropped.Answer = events.Failed, events.Closed, "not sent separately: it had ended by then"
	acknowledgement.Remark = events.RemarkID("x", events.Acknowledged, 1)
	for _, d := range []*events.Delivery{
		failed, end, dropped, acknowledgement,
		sent("old", "ntfy/ann", "10-01 03:00"), sent("old", "ntfy/ann", "09-30 23:00"), // It counts for September.
		sent("late", "ntfy/ann", "11-01 00:00"),
		sent("a", "call/ann", "10-01 20:01"), sent("a", "ntfy/ann", "10-01 19:59"), // 21:59 in Berlin, and her second step
		sent("b", "ntfy/ann", "10-01 20:00"), sent("c", "ntfy/ann", "10-02 04:59"), // one night
		sent("c", "bob@example.com", "10-02 05:14"), // It escalates, to 14:14 in Tokyo.
		sent("d", "ntfy/team", "10-06 15:00"),       // He is on call, at midnight.
		sent("e", "ntfy/ann", "10-27 10:00"),        // 06:00 in New York
		sent("f", "call/ann", "10-31 23:50"),
	} {
		tally.AddDelivery(d)
	}
	for _, r := range []struct{ outage, when, by string }{
		{"a", "10-01 21:00", "ann"},
		{"a", "10-01 20:01", "ann"},
		{"b", "10-01 20:04", "ann"},
		{"c", "10-02 05:19", "bob"},
		{"d", "10-06 16:00", "dmonitor"},
		{"e", "11-03 00:00", "ann"},
		{"f", "11-01 00:05", "bob"},
	} {
		tally.AddRemark(&events.Remark{Outage: r.outage, Kind: events.Acknowledged, Time: at(r.when), By: r.by})
	}
	const want = `On call in October 2026

PERSON  HOURS   OUTAGES BY DAY  BY NIGHT  NIGHTS  ACKNOWLEDGED  MEDIAN  LONGEST  ROTAS
ann     407.00  1               3         2       3             4 min   20 min   ops
bob     337.00  2               1         1       2             10 min  15 min   ops

Night is from 22:00 to 07:00 in each person's zone.

Checks that notified them most

CHECK    OUTAGES  BY NIGHT  SHORT  WHAT WOULD HELP
www/ssh  6        4         0      -

Short outages ended by themselves within 10 min.
`
	if got := new(tally.Report()).Text(); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestCSV(t *testing.T) {
	t.Parallel()
	r := Report{From: at("10-01 00:00"), Until: at("11-01 00:00"), People: []Line{{
		Name: "=1+1@example.com", Zone: berlin, OnCall: events.Millis(90 * time.Minute), Rotas: []Share{{"ops", events.Millis(90 * time.Minute)}},
		ByDay: 1, ByNight: 3, Nights: 2, Acknowledged: 4, Median: events.Millis(time.Minute), Longest: events.Millis(time.Hour),
	}}}
	var b strings.Builder
	const want = `
person,'=1+1@example.com,,2026-10-01T00:00:00Z,2026-11-01T00:00:00Z,1.50,Europe/Berlin,1,3,2,4,60,3600,
rota,'=1+1@example.com,ops,2026-10-01T00:00:00Z,2026-11-01T00:00:00Z,1.50,,,,,,,,
`
	if err := r.CSV(&b); err != nil || !strings.HasSuffix(b.String(), want) {
		t.Errorf("got %v\n%s", err, b.String())
	}
}
