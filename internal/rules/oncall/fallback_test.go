package oncall

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// peopleWith returns people from texts such as "ann: ntfy/ann, call/ann 5", in which a number is a delay in minutes.
func peopleWith(texts ...string) (all []events.Person) {
	for _, text := range texts {
		name, steps, _ := strings.Cut(text, ": ")
		p := events.Person{Name: name}
		for step := range strings.SplitSeq(steps, ", ") {
			to, after := withMinute(step)
			p.Steps = append(p.Steps, events.PersonStep{To: to, After: minutes(after)})
		}
		all = append(all, p)
	}
	return all
}

func withMinute(text string) (address string, minute int) {
	address, number, _ := strings.Cut(text, " ")
	minute, _ = strconv.Atoi(number)
	return address, minute
}

// twoRotas has the rota ops, in which ann is on call and bob and cy follow, and the rota db of dan and eve, in which dan is. Whoever isn't
// among people has a push message, and a call after 5 minutes.
func twoRotas(people []events.Person, away []events.Absence, recipients ...events.Recipient) events.Catalog {
	c := events.Contribution{Node: "a", Recipients: recipients, Absences: away}
	c.Rotas = []events.Rota{
		{Name: "ops", Turns: []events.Turn{weekly("person/cy", "person/ann", "person/bob")}},
		{Name: "db", Turns: []events.Turn{weekly("person/eve", "person/dan")}},
		{Name: "both", Turns: []events.Turn{weekly("person/eve", "person/ann")}},
		{Name: "phones", Turns: []events.Turn{weekly("call/z", "call/x", "call/y")}},
	}
	c.Logins.People = people
	for _, name := range []string{"ann", "bob", "cy", "dan", "eve"} {
		if !slices.ContainsFunc(people, func(p events.Person) bool { return p.Name == name }) {
			c.Logins.People = append(c.Logins.People, peopleWith(fmt.Sprintf("%s: ntfy/%[1]s, call/%[1]s 5", name))...)
		}
	}
	return events.Merge([]events.Contribution{c})
}

func onlyOperator(address string) events.Recipient {
	return events.Recipient{Address: address, Operator: true, Hosts: []string{"off"}}
}

func withElse(address string, others ...string) events.Recipient {
	return events.Recipient{Address: address, Else: others}
}

func TestAFallbackEndsAtAPerson(t *testing.T) {
	t.Parallel()
	type all = []events.Recipient
	ops, db := events.Recipient{Address: "rota/ops"}, events.Recipient{Address: "rota/db"}
	for name, x := range map[string]struct {
		people     []string
		recipients all    // nil: ops
		away       string // names
		failed     string // each address with its minute
		arrived    string // likewise
		now        int
		want       string // who stands in
		allMissed  string
	}{
		"her call comes last":                   {failed: "call/ann 6", now: 6, want: "ntfy/bob"},
		"her call comes first":                  {people: []string{"ann: call/ann, ann@x"}, failed: "call/ann 1", now: 1, want: "ntfy/bob"},
		"her call comes in the middle":          {people: []string{"ann: ntfy/ann, call/ann 1, ann@x 2"}, failed: "call/ann 3", now: 3, want: "ntfy/bob"},
		"her unsent steps all start":            {people: []string{"ann: call/ann, ann@x, ntfy/ann 5, call/home 9"}, failed: "call/ann 1", now: 1, want: "call/home ntfy/ann"},
		"and stay hers when they are due":       {people: []string{"ann: call/ann, ann@x 5"}, failed: "call/ann 1", arrived: "ann@x 1", now: 60, want: "ann@x"},
		"her second call is missed, too":        {people: []string{"ann: call/ann, call/home 5, ann@x 9"}, failed: "call/ann 1, call/home 2", now: 2, want: "ann@x ntfy/bob"},
		"her unsent step fails":                 {people: []string{"ann: call/ann, ann@x 5"}, recipients: all{ops, onlyOperator("boss@x")}, failed: "call/ann 1, ann@x 2", now: 2, want: "boss@x ntfy/bob"},
		"a step was sent before its time":       {people: []string{"ann: call/ann, ann@x 5"}, failed: "call/ann 2", arrived: "ann@x 1", now: 2, want: "ntfy/bob"},
		"an SMS is not delivered":               {people: []string{"ann: twilio/ann, ann@x"}, failed: "twilio/ann 1", now: 1, want: "ntfy/bob"},
		"a refused push is no missed call":      {people: []string{"ann: ntfy/ann, ann@x"}, failed: "ntfy/ann 1", now: 1, want: "ann@x"},
		"a call is missed after a refused mail": {people: []string{"ann: call/ann, ann@x"}, recipients: all{ops, onlyOperator("boss@x")}, failed: "ann@x 1, call/ann 2", now: 2, want: "boss@x ntfy/bob"},
		"her first miss counts":                 {people: []string{"ann: call/ann, twilio/ann"}, failed: "twilio/ann 4, call/ann 1", now: 6, want: "call/bob ntfy/bob"},
		"a fast clock has dated the miss":       {failed: "call/ann 7", now: 6, want: "ntfy/bob"},
		"a former recipient fails":              {recipients: all{ops, onlyOperator("boss@x")}, failed: "gone@x 1", now: 1, want: "boss@x"},
		"a person fails whom nothing names":     {recipients: all{ops, onlyOperator("boss@x")}, failed: "call/eve 1", now: 1},

		"an operator is a plain address":     {recipients: all{ops, onlyOperator("boss@x")}, failed: "call/ann 6", now: 6, want: "boss@x ntfy/bob"},
		"an else is a plain address":         {recipients: all{withElse("rota/ops", "slack/x"), onlyOperator("boss@x")}, failed: "call/ann 6", now: 6, want: "boss@x ntfy/bob slack/x"},
		"which suffices for a refused mail":  {people: []string{"ann: ann@x"}, recipients: all{ops, onlyOperator("boss@x")}, failed: "ann@x 1", now: 1, want: "boss@x"},
		"but not beside a person who fails":  {people: []string{"ann: ann@x", "eve: eve@x"}, recipients: all{withElse("rota/ops", "person/eve", "x@x")}, failed: "ann@x 1, eve@x 2", now: 2, want: "ntfy/bob x@x"},
		"an else is a person":                {recipients: all{withElse("rota/ops", "person/eve"), onlyOperator("boss@x")}, failed: "call/ann 6", now: 6, want: "ntfy/eve"},
		"an else is due anyway":              {recipients: all{withElse("rota/ops", "person/dan"), db}, failed: "call/ann 6", now: 6, want: "ntfy/bob ntfy/dan"},
		"an else has had all her steps":      {people: []string{"eve: eve@x"}, recipients: all{withElse("rota/ops", "person/eve")}, failed: "call/ann 6", arrived: "eve@x 2", now: 6, want: "eve@x ntfy/bob"},
		"an else is a call":                  {recipients: all{withElse("rota/ops", "call/x")}, failed: "call/ann 6", now: 6, want: "call/x"},
		"and that call is missed":            {recipients: all{withElse("rota/ops", "call/x")}, failed: "call/ann 6, call/x 7", now: 11, want: "ntfy/bob"},
		"a stand-in for a mail misses":       {people: []string{"ann: ann@x"}, recipients: all{withElse("rota/ops", "call/x"), onlyOperator("boss@x")}, failed: "ann@x 1, call/x 2", now: 2, want: "boss@x ntfy/bob"},
		"the else of an earlier step counts": {recipients: all{ops, {Address: "ntfy/ann", Hosts: []string{"off"}, Else: []string{"x@x"}}}, failed: "ntfy/ann 0, call/ann 1", now: 1, want: "ntfy/bob x@x"},

		"the stand-in's call waits":             {failed: "call/ann 6", now: 11, want: "call/bob ntfy/bob"},
		"the next one counts from his":          {failed: "call/ann 6, call/bob 12", now: 16, want: "ntfy/bob ntfy/cy"},
		"the stand-in's call comes first":       {people: []string{"bob: call/bob, bob@x"}, failed: "call/ann 6, call/bob 7", now: 7, want: "bob@x ntfy/cy"},
		"the stand-in has only a call":          {people: []string{"bob: call/bob"}, failed: "call/ann 6, call/bob 7", now: 11, want: "ntfy/cy"},
		"the stand-in has a step left":          {people: []string{"bob: call/bob, bob@x 5"}, failed: "call/ann 6, call/bob 7", now: 7, want: "bob@x"},
		"the stand-in has only her phone":       {people: []string{"bob: call/ann"}, failed: "call/ann 6", now: 6, want: "ntfy/cy"},
		"the stand-in shares her chat":          {people: []string{"ann: slack/x, call/ann", "bob: slack/x, call/bob 5"}, failed: "call/ann 1", arrived: "slack/x 0", now: 1, want: "slack/x"},
		"and only that chat works":              {people: []string{"ann: slack/x, ann@x", "bob: bob@x, slack/x"}, failed: "ann@x 1, bob@x 2", now: 2, want: "ntfy/cy slack/x"},
		"the stand-in shares her phone":         {people: []string{"bob: ntfy/bob, call/ann 5"}, failed: "call/ann 6", now: 10, want: "ntfy/bob"},
		"and has had his time":                  {people: []string{"bob: ntfy/bob, call/ann 5"}, failed: "call/ann 6", now: 11, want: "ntfy/bob ntfy/cy"},
		"the next one is away":                  {away: "bob", failed: "call/ann 6", now: 6, want: "ntfy/cy"},
		"the next one is due anyway":            {recipients: all{{Address: "rota/ops", Next: minutes(4)}}, failed: "call/ann 6", now: 6, want: "ntfy/bob ntfy/cy"},
		"she is in two rotas":                   {recipients: all{ops, {Address: "rota/both"}}, failed: "call/ann 6", now: 6, want: "ntfy/bob ntfy/eve"},
		"two rotas miss their calls":            {recipients: all{ops, db}, failed: "call/ann 6, call/dan 6", now: 6, want: "ntfy/bob ntfy/eve"},
		"two rotas share an operator":           {people: []string{"bob: bob@x", "eve: call/eve"}, recipients: all{ops, db, onlyOperator("person/eve")}, failed: "call/ann 6, call/eve 7, call/dan 30", arrived: "bob@x 8", now: 30, want: "bob@x ntfy/dan"},
		"a rota of phones rings in order":       {recipients: all{{Address: "rota/phones"}}, failed: "call/x 1", now: 1, want: "call/y"},
		"a rota of phones has missed":           {recipients: all{{Address: "rota/phones"}}, failed: "call/x 1, call/y 2, call/z 3", now: 3, allMissed: "call/x call/y call/z"},
		"everybody has missed":                  {failed: "call/cy 18, call/ann 6, call/bob 12", now: 18, want: "ntfy/ann ntfy/bob ntfy/cy", allMissed: "person/ann person/bob person/cy"},
		"they are in the order of their misses": {recipients: all{{Address: "person/ann"}, {Address: "person/dan"}}, failed: "call/ann 7, call/dan 6", now: 7, allMissed: "person/dan person/ann"},
		"everybody else is away":                {away: "bob cy", failed: "call/ann 6", now: 6, allMissed: "person/ann"},
		"only plain addresses are left":         {recipients: all{{Address: "person/ann"}, onlyOperator("boss@x")}, failed: "call/ann 6", now: 6, want: "boss@x", allMissed: "person/ann"},
		"the last one can't miss anything":      {people: []string{"cy: cy@x"}, failed: "call/ann 6, call/bob 12", now: 60, want: "cy@x ntfy/bob"},
		"refused mails are not repeated":        {people: []string{"ann: ann@x"}, recipients: all{{Address: "person/ann"}}, failed: "ann@x 1", now: 60},
	} {
		t.Run(name, func(t *testing.T) {
			start := at(t, "2026-11-10 03:00")
			var away []events.Absence
			for name := range strings.FieldsSeq(x.away) {
				away = append(away, events.Absence{Person: name, From: start, Until: start.Add(24 * time.Hour)})
			}
			if x.recipients == nil {
				x.recipients = all{ops}
			}
			c := twoRotas(peopleWith(x.people...), away, x.recipients...)
			got := WalkFallback(c, progressOf(c, start, x.failed, x.arrived), start.Add(minutes(x.now).Duration()))
			if text := standingIn(got); text != x.want {
				t.Errorf("%q stand in, want %q", text, x.want)
			}
			if text := strings.Join(got.AllMissed, " "); text != x.allMissed {
				t.Errorf("all of %q have missed it, want %q", text, x.allMissed)
			}
		})
	}
}

// progressOf takes lists of addresses, each with the minute in which it failed or arrived.
func progressOf(c events.Catalog, start time.Time, failed, arrived string) Progress {
	p := Progress{Recipients: c.RecipientSettings(events.Check{Host: "h", Test: "t"}), Start: start}
	for text := range strings.SplitSeq(failed, ", ") {
		address, minute := withMinute(text)
		p.Failed = append(p.Failed, Unreached{Address: address, Since: start.Add(minutes(minute).Duration())})
	}
	times := map[string]time.Time{}
	for text := range strings.SplitSeq(arrived, ", ") {
		address, minute := withMinute(text)
		times[address] = start.Add(minutes(minute).Duration())
	}
	p.Arrived = func(address string) time.Time { return times[address] }
	return p
}

func standingIn(r Relief) string {
	var all []string
	for _, s := range r.StandIns {
		all = append(all, s.Address)
	}
	return strings.Join(Once(all), " ")
}

// Ann's turn ends at 09:00, while her phone rings. Bob is due by then, so her missed call goes on to cy.
func TestACallIsMissedAfterAHandOver(t *testing.T) {
	t.Parallel()
	c := twoRotas(peopleWith("ann: call/ann, ann@x", "bob: bob@x"), nil, events.Recipient{Address: "rota/ops"})
	start := at(t, "2026-11-16 08:59")
	got := WalkFallback(c, progressOf(c, start, "call/ann 2", "ann@x 0"), start.Add(2*time.Minute))
	if text := standingIn(got); text != "bob@x ntfy/cy" {
		t.Errorf("%q stand in", text)
	}
}

// While the mail server is down, a stand-in's call doesn't wait behind his mail.
func TestAStandInsStepDoesNotWaitBehindAUselessOne(t *testing.T) {
	t.Parallel()
	c := twoRotas(peopleWith("ann: ann@x", "bob: bob@x, call/bob 5, ntfy/bob 9"), nil, events.Recipient{Address: "rota/ops"})
	isMail := func(to string) bool { return strings.Contains(to, "@") }
	if got := insteadOf(c, &events.Check{Host: "h", Test: "t"}, "ann@x", at(t, "2026-11-10 03:00"), isMail); !slices.Equal(got, []string{"call/bob"}) {
		t.Error(got)
	}
}

func TestWithoutACheckTheOperatorsAreTheRecipients(t *testing.T) {
	t.Parallel()
	c := twoRotas(nil, nil, events.Recipient{Address: "rota/db"}, onlyOperator("rota/ops"))
	if got := insteadOf(c, nil, "call/ann", at(t, "2026-11-10 03:00"), nil); !slices.Equal(got, []string{"ntfy/bob"}) {
		t.Error(got)
	}
}

func TestTheFallbackListIsInOrder(t *testing.T) {
	t.Parallel()
	now := at(t, "2026-11-10 03:00")
	onlyElse := func(address string, others ...string) events.Recipient {
		return events.Recipient{Address: address, Hosts: []string{"off"}, Else: others}
	}
	c := twoRotas(peopleWith("ann: call/ann, ann@x, ntfy/ann 2, twilio/ann 5"), []events.Absence{{Person: "bob", From: now, Until: now.Add(time.Hour)}},
		withElse("rota/ops", "slack/ops", "a@x"), onlyElse("call/ann", "a@x", "ann@x"), onlyElse("person/ann", "rota/db"), onlyOperator("boss@x"),
		onlyOperator("person/ann"))
	var got []string
	for _, one := range FallbackList(c, c.RecipientSettings(events.Check{Host: "h", Test: "t"}), "person/ann", "call/ann", now) {
		got = append(got, fmt.Sprintf("%d %s: %s, away %v", one.Place, one.Recipient, one.Why, one.Away))
	}
	want := []string{
		"1 ntfy/ann: later step of ann, away false",
		"1 twilio/ann: later step of ann, away false",
		"2 a@x: else of call/ann, away false",
		"3 person/dan: else of person/ann, away false",
		"4 slack/ops: else of rota/ops, away false",
		"5 boss@x: operator, away false",
		"6 person/bob: next in the rota (ops), away true",
		"7 person/cy: next in the rota (ops), away false",
	}
	if !slices.Equal(got, want) {
		t.Errorf("the list is\n%s", strings.Join(got, "\n"))
	}
}

// randomTeam gives each person one to three steps, and lets some be away. The rota ops is a recipient; the others are drawn.
func randomTeam(r *rand.Rand, start time.Time) events.Catalog {
	var people []events.Person
	var away []events.Absence
	for _, name := range []string{"ann", "bob", "cy", "dan", "eve"} {
		p := events.Person{Name: name}
		ways := []string{"call/" + name, "twilio/" + name, "ntfy/" + name, name + "@x", "slack/all"}
		r.Shuffle(len(ways), func(a, b int) { ways[a], ways[b] = ways[b], ways[a] })
		after := 0
		for _, to := range ways[:1+r.IntN(3)] {
			p.Steps = append(p.Steps, events.PersonStep{To: to, After: minutes(after)})
			after += 3 * r.IntN(2)
		}
		people = append(people, p)
		if r.IntN(8) == 0 {
			away = append(away, events.Absence{Person: name, From: start, Until: start.Add(24 * time.Hour)})
		}
	}
	others := []string{"boss@x", "slack/x", "person/eve", "person/dan", "rota/db"}
	recipients := []events.Recipient{withElse("rota/ops", others[r.IntN(5):][:r.IntN(2)]...)}
	if other := others[r.IntN(5)]; r.IntN(2) == 0 {
		recipients = append(recipients, onlyOperator(other))
	} else {
		recipients = append(recipients, events.Recipient{Address: other})
	}
	return twoRotas(people, away, recipients...)
}

// Every call and SMS fails a minute after it was sent, and everything else arrives. In the end somebody's last word is no missed call, or
// the whole rota has been tried.
func TestMissedCallsNeverEndEarly(t *testing.T) {
	testrun.Long(t, "computes for long")
	t.Parallel()
	start := at(t, "2026-11-10 03:00")
	for seed := range uint64(300) {
		c := randomTeam(rand.New(rand.NewPCG(seed, 0)), start)
		sent, last := playMissedCalls(c, start)
		var untried []string
		for _, who := range []string{"person/ann", "person/bob", "person/cy"} {
			lacksAStep := slices.ContainsFunc(Addresses(c, who), func(to string) bool { return sent[to].IsZero() })
			if lacksAStep && !isAway(c, who, start) {
				untried = append(untried, who)
			}
		}
		// She has got a message, and no call or SMS failed at that time or later.
		mayReact := func(p events.Person) bool {
			var got, missed time.Time
			for _, s := range p.Steps {
				if IsPhone(s.To) && !sent[s.To].IsZero() {
					missed = moment.Later(missed, sent[s.To].Add(time.Minute))
				} else if !IsPhone(s.To) {
					got = moment.Later(got, sent[s.To])
				}
			}
			return !got.IsZero() && !got.Before(missed)
		}
		if !slices.ContainsFunc(c.Logins.People, mayReact) && (len(untried) > 0 || len(last.AllMissed) == 0) {
			t.Errorf("seed %d: nobody may react; %v weren't tried, and %v have missed it: %v", seed, untried, last.AllMissed, c.Logins.People)
		}
	}
}

// playMissedCalls returns when each address was sent its message in the first hour, and the last outcome of the walk.
func playMissedCalls(c events.Catalog, start time.Time) (sent map[string]time.Time, last Relief) {
	sent = map[string]time.Time{}
	p := Progress{Recipients: c.RecipientSettings(events.Check{Host: "h", Test: "t"}), Start: start}
	p.Arrived = func(address string) time.Time {
		if IsPhone(address) {
			return time.Time{}
		}
		return sent[address]
	}
	for now := start; now.Before(start.Add(time.Hour)); now = now.Add(time.Minute) {
		last = WalkFallback(c, p, now)
		due, _ := DueNow(c, p.Recipients, start, now)
		addresses := strings.Fields(standingIn(last))
		for i := range due {
			addresses = append(addresses, due[i].Address)
		}
		for _, to := range Once(addresses) {
			if !sent[to].IsZero() {
				continue
			}
			sent[to] = now
			if IsPhone(to) {
				p.Failed = append(p.Failed, Unreached{Address: to, Since: now.Add(time.Minute)})
			}
		}
	}
	return sent, last
}

// standInsOf walks the fallback lists of a check's recipients, or of the operators if check is nil.
func standInsOf(c events.Catalog, check *events.Check, start, now time.Time, failed []Unreached) []StandIn {
	p := Progress{Recipients: OperatorSettings(c), Start: start, Failed: failed}
	if check != nil {
		p.Recipients = c.RecipientSettings(*check)
	}
	return WalkFallback(c, p, now).StandIns
}

// insteadOf returns who is notified at once if an address can't be reached. useless may be nil.
func insteadOf(c events.Catalog, check *events.Check, address string, at time.Time, useless func(string) bool) (to []string) {
	for _, s := range standInsOf(c, check, at, at, []Unreached{{Address: address, Since: at, Useless: useless}}) {
		to = append(to, s.Address)
	}
	return Once(to)
}
