package roster

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// The news of a swap goes to each address once. Ann lives in Berlin, so it also has her times.
func TestTheNewsOfASwap(t *testing.T) {
	t.Parallel()
	s := newStory(t)
	s.Now = s.Now.Add(time.Millisecond)
	s.do(ann, take("dave", jan(6, 18), jan(7, 9)))
	const want = `dave is on call (ops) from Wed 6 Jan 18:00 to Thu 7 Jan 09:00 (UTC).

ann is off call (ops) from Wed 6 Jan 18:00 to Thu 7 Jan 09:00 (UTC).

For ann, that is Wed 6 Jan 19:00 to Thu 7 Jan 10:00 (Europe/Berlin).
ops, Wed 6 Jan 18:00 to Thu 7 Jan 09:00 (UTC): dave instead of ann

ann made this change. To undo it: dmonitor oncall undo id1
`
	if c := s.Book.Changes[0]; c.Text != want || !slices.Equal(c.Notify, []string{"dave@example.com", "ann@example.com"}) || !c.Time.Equal(jan(5, 12)) {
		t.Errorf("got %+v", c)
	}
	s.files.Logins.People[1].Steps = s.files.Logins.People[0].Steps
	s.publish()
	s.do(ann, take("bob", jan(8, 0), jan(9, 0)))
	if got := s.Book.Changes[1].Notify; !slices.Equal(got, []string{"ann@example.com"}) {
		t.Errorf("ann and bob share an address, and the news goes to %q", got)
	}
}

func TestTheNewsOfAnAbsence(t *testing.T) {
	t.Parallel()
	for last, want := range map[string]string{
		"2027-01-08": "dave is away on Fri 8 Jan 2027 (UTC)",
		"2027-01-09": "dave is away from Fri 8 Jan 2027 to Sat 9 Jan 2027 (UTC)",
	} {
		s := newStory(t)
		out := s.do(dave, away("", "2027-01-08", last))
		if c := s.Book.Changes[0]; c.Of != Away || c.Target != "person/dave" || c.Summary != want {
			t.Errorf("got %+v, want %q", c, want)
		}
		if text, _ := json.Marshal(out); strings.Contains(string(text), "null") {
			t.Errorf("an empty list is null in %s", text)
		}
	}
}

// Eight effects are listed, and the others counted. A single one more is listed, because its count would take a line, too.
func TestManyEffectsAreCounted(t *testing.T) {
	t.Parallel()
	for weeks, want := range map[int]string{9: "eva instead of carol", 10: "and 2 more times"} {
		s := newStory(t)
		s.files.Logins.People[3].Name, s.files.Logins.People[3].Away = "eva", nil
		s.publish()
		out := s.do(root, take("eva", jan(5, 12), jan(4+7*weeks, 9)))
		if len(out.Effects) != 9 || !strings.HasSuffix(out.Effects[8], want) {
			t.Errorf("%d weeks: got %q", weeks, out.Effects)
		}
	}
}

// A second line of the rota begins during the swap, but changes nothing. So the swap has one effect.
func TestAnEffectIsNotSplit(t *testing.T) {
	t.Parallel()
	s := newStory(t)
	hers := events.Turn{Window: events.Window{From: jan(7, 0), Until: jan(8, 0)}, People: []string{"person/ann"}}
	s.files.Rotas[0].Turns = slices.Insert(s.files.Rotas[0].Turns, 0, hers)
	s.publish()
	want := []string{"ops, Wed 6 Jan 18:00 to Thu 7 Jan 09:00 (UTC): dave instead of ann"}
	if got := s.do(ann, take("dave", jan(6, 18), jan(7, 9))).Effects; !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}

// A sender of alerts names dave, and his else is a rota.
func TestTheAbsenceOfSomebodyWhomASenderNames(t *testing.T) {
	t.Parallel()
	s := newStory(t)
	s.files.Inbound = []events.Inbound{{Name: "prometheus", Recipients: []string{"person/dave"}}}
	s.files.Recipients = []events.Recipient{{Address: "person/dave", Hosts: []string{"off"}, Else: []string{"rota/ops"}}}
	s.publish()
	want := []string{"outages for dave, Wed 6 Jan 00:00 to Thu 7 Jan 00:00 (UTC): ann instead of dave"}
	if got := s.do(dave, away("", "2027-01-06", "")).Effects; !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
	if got := s.Book.Changes[0].Title(s.Catalog, "ann@example.com"); !strings.HasPrefix(got, "dave is away; ann gets the outages (for dave) from Wed 6 Jan") {
		t.Errorf("ann reads %q", got)
	}
}

// Both have ntfy first, and it may be broken. dave is put on call, so he must hear of it all the same.
func TestWhoGainsTimeIsNotifiedByTwoChannels(t *testing.T) {
	t.Parallel()
	for steps, want := range map[string]string{
		"ntfy/dave slack/dave dave@x home@x":                           "ntfy/dave ntfy/ann dave@x",
		"call/dave ntfy/dave ntfy/tablet slack/dave":                   "ntfy/dave ntfy/ann slack/dave",
		"dave@x home@x ntfy/dave":                                      "dave@x ntfy/ann ntfy/dave",
		"dave@x home@x twilio/dave call/dave pagerduty/dave webhook/x": "dave@x ntfy/ann",
	} {
		s := newStory(t)
		people := s.files.Logins.People
		people[0].Steps = []events.PersonStep{{To: "ntfy/ann"}, {To: "ann@x"}}
		people[3].Steps = nil
		for to := range strings.FieldsSeq(steps) {
			people[3].Steps = append(people[3].Steps, events.PersonStep{To: to})
		}
		s.publish()
		s.do(ann, take("dave", jan(6, 18), jan(7, 9)))
		if got := strings.Join(s.Book.Changes[0].Notify, " "); got != want {
			t.Errorf("dave has %s: the news goes to %s, want %s", steps, got, want)
		}
	}
}

func TestTheTitleSaysWhatItsReaderGains(t *testing.T) {
	t.Parallel()
	const friday = "from Fri 8 Jan 18:00 to Sat 9 Jan 09:00 (UTC)"
	swap, annIsAway := take("dave", jan(8, 18), jan(9, 9)), away("ann", "", "2027-01-06")
	for name, c := range map[string]struct {
		requests     []Request
		reader, want string
	}{
		"a later swap":          {[]Request{swap}, "dave", "dave is on call (ops) " + friday},
		"she loses it":          {[]Request{swap}, "ann", "dave is on call (ops) " + friday},
		"it is undone":          {[]Request{swap, undo("id1")}, "ann", "Undone: dave is on call (ops) " + friday + "; ann is on call (ops) " + friday},
		"a swap from now":       {[]Request{take("dave", time.Time{}, jan(9, 9))}, "dave", "dave is on call (ops) from Tue 5 Jan 12:00 to Sat 9 Jan 09:00 (UTC)"},
		"a stand-in":            {[]Request{annIsAway}, "bob", "ann is away; bob is on call now (ops)"},
		"she is away":           {[]Request{annIsAway}, "ann", "ann is away from Tue 5 Jan 2027 to Wed 6 Jan 2027 (Europe/Berlin)"},
		"he had no turn anyway": {[]Request{away("dave", "2027-01-08", "")}, "dave", "dave is away on Fri 8 Jan 2027 (UTC)"},
	} {
		s := newStory(t)
		for _, r := range c.requests {
			s.do(root, r)
		}
		if got := s.Book.Changes[len(c.requests)-1].Title(s.Catalog, c.reader+"@example.com"); got != c.want {
			t.Errorf("%s: %s reads %q, want %q", name, c.reader, got, c.want)
		}
	}
}

// carol stands in as the primary, and takes the backup from bob. That makes him the primary, which matters more than what he loses.
func TestTheTitleOfSomebodyWhoChangesRotas(t *testing.T) {
	t.Parallel()
	s := newStory(t)
	backup := s.files.Rotas[0].Turns[0]
	backup.People = []string{"bob@example.com", "person/carol"}
	s.files.Rotas = []events.Rota{s.files.Rotas[0], {Name: "backup", Turns: []events.Turn{backup}}}
	s.files.Recipients = []events.Recipient{{Address: "rota/ops"}, {Address: "rota/backup"}}
	s.publish()
	s.do(ann, away("", "", "2027-01-08"))
	s.do(root, Request{Kind: Take, Rota: "backup", Person: "carol", For: time.Hour})
	if got := s.Book.Changes[1].Title(s.Catalog, "bob@example.com"); !strings.HasSuffix(got, "; bob is on call now (ops)") {
		t.Errorf("bob reads %q", got)
	}
}

// ann and dave read the same chat. Its subject names whoever gains the turn, because the chat may be his only channel.
func TestTheTitleInASharedChannel(t *testing.T) {
	t.Parallel()
	s := newStory(t)
	s.files.Logins.People[3].Steps = s.files.Logins.People[0].Steps
	s.publish()
	s.do(root, take("dave", jan(8, 18), jan(9, 9)))
	if got := s.Book.Changes[0].Title(s.Catalog, "ann@example.com"); !strings.HasPrefix(got, "dave is on call (ops) from") {
		t.Errorf("they read %q", got)
	}
}

// A file names dave, and he is back early. He stands in for nobody.
func TestTheTitleOfSomebodyWhoIsBack(t *testing.T) {
	t.Parallel()
	s := newStory(t)
	s.files.Recipients = []events.Recipient{{Address: "rota/ops", Operator: true}, {Address: "person/dave"}}
	s.publish()
	s.do(dave, away("", "", "2027-01-08"))
	s.do(dave, undo("id1"))
	if c := s.Book.Changes[1]; c.Title(s.Catalog, "dave@example.com") != c.Summary {
		t.Errorf("he reads %q", c.Title(s.Catalog, "dave@example.com"))
	}
}

// The news doesn't repeat its summary, has no empty paragraph, and leaves room for the effects.
func TestTheParagraphOfHeadlines(t *testing.T) {
	t.Parallel()
	const summary, other = "dave is on call", "ann is off call"
	for name, c := range map[string]struct {
		headlines []string
		want      string
	}{
		"none":             {nil, ""},
		"only the summary": {[]string{summary}, ""},
		"one more":         {[]string{summary, other}, other + ".\n\n"},
		"too many":         {slices.Repeat([]string{other}, mostHeadlines+1), strings.Repeat(other+".\n", mostHeadlines) + "\n"},
	} {
		s := step{
			headlines: c.headlines,
			Summary:   summary,
		}
		if got := s.headlineText(); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
