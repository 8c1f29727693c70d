package effects

import (
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// now is a Tuesday, in the first week of the rotas.
var now = time.Date(2027, 1, 5, 12, 0, 0, 0, time.UTC)

// levels returns a primary rota and a backup for the same checks, with weekly turns. A backup without people doesn't exist.
func levels(primary, backup []string) *events.Catalog {
	c := events.Contribution{Node: "fra", Recipients: []events.Recipient{{Address: "rota/primary"}, {Address: "rota/backup"}}}
	for name, people := range map[string][]string{"primary": primary, "backup": backup} {
		if people != nil {
			c.Rotas = append(c.Rotas, events.Rota{Name: name, Turns: []events.Turn{{Days: 7, First: "2027-01-04", At: "09:00", People: people}}})
		}
	}
	c.Logins.People = []events.Person{{Name: "ann", Steps: []events.PersonStep{{To: "ann@x"}}}}
	return new(events.Merge([]events.Contribution{c}))
}

func want(t *testing.T, got []string, want ...string) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
}

func compare(before, after *events.Catalog) Comparison {
	return Comparison{Before: before, After: after, From: now, Until: now.AddDate(0, 0, 14)}
}

var ann, bob, annBob = []string{"person/ann"}, []string{"bob@x"}, []string{"person/ann", "bob@x"}

func TestEffectsHaveTheirRealEnds(t *testing.T) {
	t.Parallel()
	want(t, Lines(compare(levels(bob, nil), levels(annBob, nil)).All()),
		"primary, Tue 5 Jan 12:00 to Mon 11 Jan 09:00 (UTC): ann instead of bob@x",
		"primary, Mon 18 Jan 09:00 to Mon 25 Jan 09:00 (UTC): ann instead of bob@x")
	removed := compare(levels(ann, bob), levels(ann, nil))
	want(t, Lines(removed.All()), "backup, Tue 5 Jan 12:00 on (UTC): nobody instead of bob@x")
	want(t, removed.Gaps(removed.All()))
}

func TestWhoLeavesAGapAndIsStillWokenIsNotOffCall(t *testing.T) {
	t.Parallel()
	before := levels(ann, nil)
	after := before.WithDuties(nil, []events.Absence{{ID: "a", Person: "ann", From: now, Until: now.Add(time.Hour)}}, nil)
	c := compare(before, &after)
	want(t, c.Headlines(c.All()), "ann gets the outages now (nobody is on call in primary)")
}

func TestOnlyNewDoublesCount(t *testing.T) {
	t.Parallel()
	const both = "ann would be on call in both backup and primary from Tue 5 Jan 12:00 "
	const why = " (UTC), and these rotas are for the same checks"
	want(t, FirstDoubles(compare(levels(ann, bob), levels(ann, annBob)).Doubles()), both+"to Mon 11 Jan 09:00"+why+"; that happens again later")
	want(t, FirstDoubles(compare(levels(bob, nil), levels([]string{"ann@x"}, ann)).Doubles()), both+"on"+why)
	want(t, Lines(compare(levels(ann, ann), levels(ann, annBob)).Doubles()))
	want(t, Lines(compare(levels(ann, bob), levels(annBob, []string{"bob@x", "person/ann"})).Doubles()))

	apart := levels(ann, ann)
	apart.Recipients[0].Hosts = []string{"off"}
	want(t, Lines(compare(levels(ann, bob), apart).Doubles()))
	want(t, Lines(compare(apart, levels(ann, ann)).Doubles()), both+"on"+why)
}

// If a file names somebody directly, her absence says who gets her outages, unless it lies outside the period.
func TestTheAbsenceOfSomebodyWhoIsNamedDirectly(t *testing.T) {
	t.Parallel()
	files := events.Contribution{Node: "fra", Recipients: []events.Recipient{
		{Address: "person/ann"}, {Address: "bob@x", Operator: true, Hosts: []string{"off"}},
	}}
	files.Logins.People = []events.Person{{Name: "ann", Steps: []events.PersonStep{{To: "ann@x"}}}}
	before := events.Merge([]events.Contribution{files})
	awayForADay := func(person string, inDays int) []string {
		from := now.AddDate(0, 0, inDays)
		after := before.WithDuties(nil, []events.Absence{{ID: "a", Person: person, From: from, Until: from.AddDate(0, 0, 1)}}, nil)
		return Lines(compare(&before, &after).All())
	}
	want(t, awayForADay("ann", 1), "outages for ann, Wed 6 Jan 12:00 to Thu 7 Jan 12:00 (UTC): bob@x instead of ann")
	want(t, awayForADay("ann", -1))
	want(t, awayForADay("ann", 14))
	want(t, awayForADay("eve", 1))
}

// Whoever gets time on call is listed once, however many turns she gets, and whoever only loses time isn't listed.
func TestWhoGainsTime(t *testing.T) {
	t.Parallel()
	gaining := func(before, after []string) []string {
		c := compare(levels(before, nil), levels(after, nil))
		return c.Gaining(c.All())
	}
	want(t, gaining(bob, annBob), "person/ann")
	want(t, gaining(annBob, []string{"bob@x", "person/ann"}), "bob@x", "person/ann")
	want(t, gaining([]string{"ann@x"}, ann))
}
