package edits

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// jan returns an hour in January 2027, in UTC. The 4th is a Monday.
func jan(day, hour int) time.Time { return time.Date(2027, 1, day, hour, 0, 0, 0, time.UTC) }

var now = jan(5, 12)

func weekly(people ...string) []events.Turn {
	turn := events.Turn{Days: 7, First: "2027-01-04", At: "09:00"}
	for _, p := range people {
		if !strings.ContainsAny(p, "@/") {
			p = events.PersonRecipient(p)
		}
		turn.People = append(turn.People, p)
	}
	return []events.Turn{turn}
}

type folder = events.Contribution

// team has the rota ops: ann from the 4th, bob from the 11th, carol from the 18th, dave from the 25th.
func team() folder {
	c := folder{Node: "fra", Rotas: []events.Rota{{Name: "ops", Turns: weekly("ann", "bob", "carol", "dave"), Edited: jan(1, 0)}}}
	c.Recipients = []events.Recipient{{Address: "rota/ops"}, {Address: "slack/ops", Hosts: []string{"off"}}, {Address: "call/eve", Hosts: []string{"off"}}}
	for _, name := range []string{"ann", "bob", "carol", "dave", "eve"} {
		c.Logins.People = append(c.Logins.People, events.Person{Name: name, Steps: []events.PersonStep{{To: name + "@x"}}, Edited: jan(1, 0)})
	}
	return c
}

func merged(c ...folder) *events.Catalog { return new(events.Merge(c)) }

// stored returns a record as the next mailer reads it.
func stored(t *testing.T, r Record) (read Record) {
	t.Helper()
	data, _ := json.Marshal(r)
	if err := json.Unmarshal(data, &read); err != nil {
		t.Fatal(err)
	}
	return read
}

func turns(people ...string) func(*folder) {
	return func(c *folder) { c.Rotas[0].Turns = weekly(people...) }
}

func steps(person int, to ...string) func(*folder) {
	return func(c *folder) {
		c.Logins.People[person].Steps = nil
		for _, address := range to {
			c.Logins.People[person].Steps = append(c.Logins.People[person].Steps, events.PersonStep{To: address})
		}
	}
}

func away(person int, from, until time.Time) func(*folder) {
	return func(c *folder) {
		p := &c.Logins.People[person]
		p.Away = []events.Absence{{Person: p.Name, From: from, Until: until}}
	}
}

func backup(people ...string) func(*folder) {
	return func(c *folder) {
		c.Rotas = append(c.Rotas, events.Rota{Name: "backup", Turns: weekly(people...), Edited: jan(1, 0)})
		c.Recipients = append(c.Recipients, events.Recipient{Address: "rota/backup"})
	}
}

func unused(c *folder) { c.Recipients[0].Hosts = []string{"off"} }

func swap(c *folder) {
	c.Swaps = []events.Swap{{ID: "s", Rota: "ops", Person: "dave", From: jan(4, 0), Until: jan(11, 9)}}
}

type changes []func(*folder)

func newsAfter(t *testing.T, first, then changes) []News {
	t.Helper()
	before, after := team(), team()
	for _, change := range first {
		change(&before)
		change(&after)
	}
	for _, change := range then {
		change(&after)
	}
	r := stored(t, Record{}.After(merged(before), 0, jan(2, 0)))
	r = stored(t, r.After(merged(after), 1, now))
	if again := r.After(merged(after), 2, now.Add(time.Hour)); len(again.News) != len(r.News) || !r.Files.Same(FilesOf(merged(after))) {
		t.Errorf("the same files are an edit again: %+v", again.News)
	}
	return r.News
}

func TestWhoIsNotified(t *testing.T) {
	t.Parallel()
	eveFirst := turns("eve", "bob", "carol", "dave")
	for name, c := range map[string]struct {
		first, then changes
		want        string
	}{
		"nothing but time":             {},
		"a comment":                    {then: changes{func(c *folder) { c.Rotas[0].Turns[0].Because = "why" }}},
		"another name":                 {then: changes{eveFirst}, want: "ann@x eve@x"},
		"a turn within two weeks":      {then: changes{turns("ann", "bob", "eve", "dave")}, want: "carol@x eve@x"},
		"a turn after two weeks":       {then: changes{turns("ann", "bob", "carol", "eve")}},
		"an absence in her file":       {then: changes{away(0, jan(7, 0), jan(8, 0))}, want: "ann@x bob@x"},
		"an absence at the limit":      {then: changes{away(2, now.Add(Ahead), jan(21, 0))}},
		"an absence just before it":    {then: changes{away(2, now.Add(Ahead-time.Second), jan(21, 0))}, want: "carol@x dave@x"},
		"a swap":                       {then: changes{swap}},
		"a stored absence":             {then: changes{func(c *folder) { c.Absences = []events.Absence{{ID: "a", Person: "ann", From: now, Until: jan(9, 0)}} }}},
		"a swap beside an edit":        {then: changes{swap, turns("ann", "eve", "carol", "dave")}, want: "bob@x eve@x"},
		"a swap hides the edit":        {first: changes{swap}, then: changes{eveFirst}},
		"his swap ends with his steps": {first: changes{swap}, then: changes{steps(3)}, want: "ann@x"},
		"a new rota":                   {then: changes{backup("eve")}, want: "eve@x"},
		"a removed rota":               {then: changes{func(c *folder) { c.Rotas = nil }}, want: "ann@x bob@x carol@x"},
		"an unused rota":               {first: changes{unused}, then: changes{eveFirst}},
		"a rota comes into use":        {first: changes{unused}, then: changes{func(c *folder) { c.Recipients[0].Hosts = nil }}, want: "ann@x bob@x carol@x"},
		"a rota as an else":            {first: changes{unused, func(c *folder) { c.Recipients[1].Else = []string{"rota/ops"} }}, then: changes{eveFirst}, want: "ann@x eve@x"},
		"an address and a channel":     {then: changes{turns("new@x", "slack/ops", "carol", "dave")}, want: "ann@x bob@x new@x slack/ops"},
		"a channel without a file":     {then: changes{turns("slack/gone", "bob", "carol", "dave")}, want: "ann@x"},
		"a phone":                      {then: changes{turns("call/eve", "bob", "carol", "dave")}, want: "ann@x"},
		"her phone":                    {first: changes{steps(4, "call/eve", "eve@x")}, then: changes{turns("call/eve", "bob", "carol", "dave")}, want: "ann@x eve@x"},
		"she has only a phone":         {first: changes{steps(4, "call/eve")}, then: changes{eveFirst}, want: "ann@x"},
		"a shared chat":                {first: changes{steps(0, "slack/ops"), steps(4, "slack/ops")}, then: changes{eveFirst}, want: "slack/ops"},
		"her address for her name":     {then: changes{turns("ann@x", "bob", "carol", "dave")}},
		"a new address":                {then: changes{steps(0, "new@x")}},
		"he gets her address":          {first: changes{turns("pager@x"), steps(0, "ann@x", "pager@x")}, then: changes{steps(0, "ann@x"), steps(1, "bob@x", "pager@x")}, want: "ann@x bob@x"},
		"the address becomes hers":     {first: changes{turns("old@x", "bob"), away(0, now, jan(8, 0))}, then: changes{steps(0, "old@x")}, want: "bob@x old@x"},
		"a backup moves the stand-in":  {first: changes{away(0, now, jan(8, 0))}, then: changes{backup("bob")}, want: "bob@x carol@x"},
		"her own outages": {
			first: changes{unused, func(c *folder) {
				c.Recipients = append(c.Recipients, events.Recipient{Address: "ann@x", Else: []string{"boss@x"}})
			}},
			then: changes{away(0, now, jan(8, 0))}, want: "ann@x boss@x",
		},
	} {
		t.Run(name, func(t *testing.T) {
			var got []string
			for _, n := range newsAfter(t, c.first, c.then) {
				got = append(got, n.To)
			}
			slices.Sort(got)
			if strings.Join(got, " ") != c.want {
				t.Errorf("notified: %q, want %q", got, c.want)
			}
		})
	}
}

// eve lives in Tokyo and is the backup. She gets ann's and carol's turns, the second of which ends after the two weeks.
func TestWhatPeopleRead(t *testing.T) {
	t.Parallel()
	news := newsAfter(t, changes{backup("eve"), func(c *folder) { c.Logins.People[4].Zone = "Asia/Tokyo" }}, changes{turns("eve", "bob", "eve", "dave")})
	const want = `An edit of the configuration has changed who is on call in the next two weeks.

ops, Tue 5 Jan 12:00 to Mon 11 Jan 09:00 (UTC): eve instead of ann
ops, Mon 18 Jan 09:00 to Mon 25 Jan 09:00 (UTC): eve instead of carol
For eve, the first line means Tue 5 Jan 21:00 to Mon 11 Jan 18:00 (Asia/Tokyo).
Warning: eve would be on call in both backup and ops from Tue 5 Jan 12:00 to Mon 11 Jan 09:00 (UTC), and these rotas are for the same checks; that happens again later

The next turns: dmonitor oncall
The edit: dmonitor audit
`
	ann, eve := news[0], news[1]
	if eve.Title != "eve is on call now (ops), because of an edit" || eve.Text != want {
		t.Errorf("eve reads:\n%s\n%s", eve.Title, eve.Text)
	}
	if ann.Title != "An edit has changed the turns of ann" || strings.Contains(ann.Text, "carol") || strings.Contains(ann.Text, "For ann") || strings.Contains(ann.Text, "Warning") {
		t.Errorf("ann reads:\n%s\n%s", ann.Title, ann.Text)
	}
	gap := newsAfter(t, changes{turns("ann")}, changes{away(0, jan(7, 0), jan(8, 0))})
	if !strings.Contains(gap[0].Text, "Warning: nobody would be on call (ops) from Thu 7 Jan 00:00") {
		t.Errorf("of a gap, ann reads:\n%s", gap[0].Text)
	}
}

// The queue forgets a notification after a day, so it must not be queued that late. Two edits in one second differ in their keys.
func TestNewsEnd(t *testing.T) {
	t.Parallel()
	edited := team()
	turns("eve", "bob", "carol", "dave")(&edited)
	r := Record{}.After(merged(team()), 0, now).After(merged(edited), 1, now).After(merged(team()), 2, now)
	if len(r.Due(now.Add(keepNews))) != 4 || r.News[0].Key == r.News[2].Key {
		t.Errorf("news %+v", r.News)
	}
	for _, at := range []time.Time{now.Add(keepNews + time.Second), now.AddDate(-1, 0, 0)} {
		if left := r.After(merged(team()), 3, at).News; len(left) > 0 {
			t.Errorf("at %v: %+v", at, left)
		}
	}
}

func TestWhatAStartBrings(t *testing.T) {
	t.Parallel()
	c := team()
	backup("bob")(&c)
	cat, started := merged(c), jan(1, 0)
	if !(Files{}).WithBrought(cat, "fra", started).Same(FilesOf(cat)) || !FilesOf(merged(team())).WithBrought(cat, "fra", started).Same(FilesOf(cat)) {
		t.Error("the node's files aren't known after its start")
	}
	if !(Files{}).WithBrought(cat, "nyc", started).Same(Files{}) || !(Files{}).WithBrought(cat, "fra", started.Add(-time.Second)).Same(Files{}) {
		t.Error("the files of another node, or later ones, came with the start")
	}
	edited := team()
	turns("eve")(&edited)
	away(0, now, jan(8, 0))(&edited)
	if known := FilesOf(merged(team())); !known.WithBrought(merged(edited), "fra", started).Same(known) {
		t.Error("an edit that was made while the node was down came with the start")
	}
}

// A new node doesn't make the record forget which rotas are for the same checks, which would look like an edit.
func TestAStartKeepsWhichRotasShareChecks(t *testing.T) {
	t.Parallel()
	c := team()
	backup("bob")(&c)
	cat := merged(c)
	known := FilesOf(cat)
	if len(known.Peers) == 0 {
		t.Fatal("the two rotas share no checks")
	}
	for _, node := range []string{"fra", "nyc"} {
		if got := known.WithBrought(cat, node, jan(1, 0)); !got.Same(known) {
			t.Errorf("after the start of %s: got %+v, want %+v", node, got, known)
		}
	}
}
