package sim

import (
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/internal/rules/history/backtest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

type notifications = []backtest.Notification

// tieCase is a failure of ssh on www until second 600. At second 60, Ann hears of another check of that host.
type tieCase struct {
	with          func(*lived) // what else the world has; may be nil
	said, arrived notifications
	excused       bool
}

var tiedFailure = failure{span: span{start, atSecond(600)}, check: events.Check{Host: "www", Test: "ssh"}}

func TestTieExcusesOnlyItsOwnMessage(t *testing.T) {
	for tie, cases := range map[string]map[string]tieCase{
		"rival": rivalCases(), "answer": answerCases(), "parent": parentCases(), "shift": shiftCases(), "late cover": lateCoverCases(),
		"end of the history": historyEndCases(), "earlier end": earlierEndCases(), "next": nextCases(), "flapping": flappingCases(),
		"pause": pauseCases(),
	} {
		for name, c := range cases {
			if wrongs := c.examine(tied{}); (len(wrongs) == 0) != c.excused {
				t.Errorf("%s, %s: the examiner finds %q", tie, name, wrongs)
			}
		}
	}
}

// The failure before this one had a close call. It lasted a minute, and ended 15 s ago.
func TestEarlierTieExcusesOnlyItsConsequences(t *testing.T) {
	earlierTie := tied{at: atSecond(-15), last: atSecond(-15), by: time.Minute}
	for _, cases := range []map[string]tieCase{inheritedCases(), steadyCases()} {
		for name, c := range cases {
			if wrongs := c.examine(earlierTie); (len(wrongs) == 0) != c.excused {
				t.Errorf("%s: the examiner finds %q", name, wrongs)
			}
			if len(c.examine(tied{})) == 0 {
				t.Errorf("%s: the examiner accepts that without a tie", name)
			}
		}
	}
}

func (c tieCase) examine(inherited tied) []string {
	http := failure{span: span{start, never}, check: events.Check{Host: "www", Test: "http"}}
	world := &lived{World: &World{}, fate: fate{failures: []failure{tiedFailure, http}}}
	if c.with != nil {
		c.with(world)
	}
	e := examiner{stats: Stats{}}
	inboxes := map[string]notifications{tiedFailure.name(): c.arrived, http.name(): {downAt("ann", 60)}}
	both := comparison{world: world, failure: &tiedFailure, said: c.said, inboxes: inboxes, tied: inherited}
	e.examineFailure(&backtest.Report{}, both, both)
	return e.wrongs
}

// Ann is due together with the other check, and Cat just as the failure ends. Bob has no tie.
func rivalCases() map[string]tieCase {
	annEnd := notificationAt(backtest.End, "ann", 600)
	bobEnd := notificationAt(backtest.End, "bob", 600)
	reminder := notificationAt(backtest.Reminder, "ann", 300)
	said := notifications{downAt("ann", 60), downAt("bob", 60), downAt("cat", 599), annEnd, bobEnd, notificationAt(backtest.End, "cat", 600)}
	return map[string]tieCase{
		"only the ties":           {nil, said, notifications{downAt("bob", 60), downAt("ann", 75), annEnd, bobEnd}, true},
		"Bob is late, too":        {nil, said, notifications{downAt("bob", 75), downAt("ann", 75), annEnd, bobEnd}, false},
		"Bob gets nothing":        {nil, said, notifications{downAt("ann", 75), annEnd}, false},
		"Ann gets nothing":        {nil, said, notifications{downAt("bob", 60), bobEnd}, false},
		"Ann is far too late":     {nil, said, notifications{downAt("bob", 60), downAt("ann", 200), annEnd, bobEnd}, false},
		"Ann gets no end":         {nil, said, notifications{downAt("bob", 60), downAt("ann", 75), bobEnd}, false},
		"Ann also gets a message": {nil, said, notifications{downAt("bob", 60), downAt("ann", 75), reminder, annEnd, bobEnd}, false},
	}
}

// Somebody acknowledges the outage at second 100: for good, or until second 300.
func answerCases() map[string]tieCase {
	acknowledged := events.Remark{Outage: tiedFailure.id(), Kind: events.Acknowledged, Time: atSecond(100)}
	forAWhile := acknowledged
	forAWhile.Ends = atSecond(300)
	undone := events.Remark{Outage: tiedFailure.id(), Kind: events.Unacknowledged, Time: atSecond(300)}
	otherUndone := undone
	otherUndone.Outage = "another"
	withDelay := func(remarks ...events.Remark) func(*lived) {
		return func(l *lived) {
			l.files.Recipients = []events.Recipient{{Address: "bob", After: events.Millis(time.Minute)}}
			withRemarks(remarks...)(l)
		}
	}
	afterAMinute := withDelay(forAWhile)
	remindedAt := func(seconds int) notifications {
		return append(bobAt(100), notificationAt(backtest.Reminder, "bob", seconds))
	}
	return map[string]tieCase{
		"Bob is reminded in spite of it": {withRemarks(forAWhile), bobAt(300), remindedAt(200), false},
		"Bob is reminded at its end":     {afterAMinute, bobAt(360), remindedAt(300), true},
		"Bob gets a double":              {afterAMinute, bobAt(360), append(remindedAt(300), notificationAt(backtest.Reminder, "bob", 310)), false},
		"Bob waits anew after an undo":   {withDelay(acknowledged, undone), bobAt(100), bobAt(360), false},
		"Bob is reminded without a tie":  {nil, bobAt(300), remindedAt(200), false},
		"Bob then needs no reminder":     {withRemarks(forAWhile), remindedAt(345), bobAt(300), true},
		"Bob has only a reminder":        {nil, remindedAt(300), bobAt(300), false},
		"Bob lacks a later reminder":     {withRemarks(forAWhile), remindedAt(370), bobAt(300), false},
		"Bob is spared":                  {withRemarks(acknowledged), bobAt(100), nil, true},
		"Bob waits for its end":          {withRemarks(forAWhile), bobAt(100), bobAt(300), true},
		"Bob waits until it is undone":   {withRemarks(acknowledged, undone), bobAt(100), bobAt(300), true},
		"Bob waits in the backtest":      {withRemarks(forAWhile), bobAt(300), bobAt(100), true},
		"Bob waits longer":               {withRemarks(forAWhile), bobAt(100), bobAt(310), false},
		"Bob's delay counts anew":        {afterAMinute, bobAt(100), bobAt(360), true},
		"Bob waits beyond his delay":     {afterAMinute, bobAt(100), bobAt(370), false},
		"Bob is woken before its end":    {withRemarks(forAWhile), bobAt(100), bobAt(200), false},
		"Bob was due before it":          {withRemarks(forAWhile), bobAt(90), bobAt(300), false},
		"it never ends":                  {withRemarks(acknowledged), bobAt(100), bobAt(300), false},
		"another outage's is undone":     {withRemarks(acknowledged, otherUndone), bobAt(100), bobAt(300), false},
	}
}

// The gateway recovers at second 100, and again at second 400.
func parentCases() map[string]tieCase {
	parentOf := func(host string) func(*lived) {
		return func(l *lived) {
			l.files.Hosts = []events.HostFile{{Host: host, Parents: []string{gateway.Host}}}
			for _, when := range []span{{start, atSecond(100)}, {atSecond(350), atSecond(400)}} {
				l.fate.failures = append(l.fate.failures, failure{span: when, check: gateway})
			}
		}
	}
	return map[string]tieCase{
		"Bob waits for one more run":     {parentOf("www"), bobAt(100), bobAt(112), true},
		"Bob waits longer":               {parentOf("www"), bobAt(100), bobAt(130), false},
		"Bob waits for its next failure": {parentOf("www"), bobAt(100), bobAt(412), false},
		"it is another host's":           {parentOf("db"), bobAt(100), bobAt(112), false},
	}
}

// Only in the world does the gateway cover the failure, until second 45.
func lateCoverCases() map[string]tieCase {
	covered := func(l *lived) {
		withRemarks(events.Remark{Outage: tiedFailure.id(), Kind: events.Suppressed, Cause: events.ByParent, Step: 1, Time: atSecond(21)})(l)
		l.fate.failures = append(l.fate.failures, failure{span: span{atSecond(4), atSecond(45)}, check: gateway})
	}
	return map[string]tieCase{
		"Bob moves as far":       {covered, bobAt(200), bobAt(245), true},
		"Bob moves past the end": {covered, bobAt(570), nil, true},
		"Bob moves further":      {covered, bobAt(200), bobAt(260), false},
		"Bob is early":           {covered, bobAt(200), bobAt(155), false},
		"Bob gets nothing":       {covered, bobAt(200), nil, false},
		"Bob gets no end":        {covered, append(bobAt(200), notificationAt(backtest.End, "bob", 600)), bobAt(245), false},
		"Cat gets it instead":    {covered, bobAt(200), notifications{downAt("cat", 245)}, false},
	}
}

// A tie moves Ann's message by 15 s, so the next message is due at second 215 instead of 200. Kim is a person, and Bob only an address.
func shiftCases() map[string]tieCase {
	within := events.Window{From: atSecond(210), Until: atSecond(400)}
	later := events.Window{From: atSecond(220), Until: atSecond(400)}
	toTheEnd := events.Window{From: atSecond(210), Until: atSecond(600)}
	ending := events.Window{From: start, Until: atSecond(210)}
	bob := notifications{downAt("ann", 60), downAt("bob", 200)}
	kim := notifications{downAt("ann", 60), downAt("kim", 200)}
	onlyAnn := notifications{downAt("ann", 75)}
	return map[string]tieCase{
		"Bob moves as far":                  {nil, bob, slices.Concat(onlyAnn, bobAt(215)), true},
		"Bob moves further":                 {nil, bob, slices.Concat(onlyAnn, bobAt(230)), false},
		"Bob gets nothing":                  {nil, bob, onlyAnn, false},
		"maintenance begins":                {withMaintenance("www", within), bob, onlyAnn, true},
		"Bob waits for its end":             {withMaintenance("www", within), bob, slices.Concat(onlyAnn, bobAt(400)), true},
		"Bob waits longer":                  {withMaintenance("www", within), bob, slices.Concat(onlyAnn, bobAt(410)), false},
		"maintenance begins later":          {withMaintenance("www", later), bob, onlyAnn, false},
		"another host has maintenance":      {withMaintenance("db", within), bob, onlyAnn, false},
		"the parent fails":                  {withParentDown("www", toTheEnd), bob, onlyAnn, true},
		"the parent fails, and recovers":    {withParentDown("www", within), bob, onlyAnn, false},
		"another host's parent fails":       {withParentDown("db", toTheEnd), bob, onlyAnn, false},
		"a silence begins":                  {withSilence("www", within), bob, onlyAnn, true},
		"another host is silenced":          {withSilence("db", within), bob, onlyAnn, false},
		"Bob's hours end":                   {withHours("bob", ending), bob, onlyAnn, true},
		"Cat's hours end":                   {withHours("cat", ending), bob, onlyAnn, false},
		"the rota's hours end for Kim":      {withHours(rota, ending), kim, onlyAnn, true},
		"the rota's hours aren't Bob's":     {withHours(rota, ending), bob, onlyAnn, false},
		"Joe takes Kim's turn":              {withSwap(within), kim, onlyAnn, true},
		"a swap doesn't concern Bob":        {withSwap(within), bob, onlyAnn, false},
		"a swap, but the check names Kim":   {namingKim(withSwap(within)), kim, onlyAnn, false},
		"Joe returns to the rota":           {withAbsence("joe", ending), kim, onlyAnn, true},
		"an absence doesn't concern Bob":    {withAbsence("joe", within), bob, onlyAnn, false},
		"the check names Kim, who leaves":   {namingKim(withAbsence("kim", within)), kim, onlyAnn, true},
		"the check names Kim, and Joe goes": {namingKim(withAbsence("joe", within)), kim, onlyAnn, false},
	}
}

// The story ends at second 400.
func historyEndCases() map[string]tieCase {
	ends := func(l *lived) { l.end = atSecond(400) }
	return map[string]tieCase{
		"Bob is due just then": {ends, nil, bobAt(398), true},
		"Bob is due earlier":   {ends, nil, bobAt(390), false},
	}
}

// The check was down until 15 s before this failure. Kim's phone and Bob are due after two minutes.
func earlierEndCases() map[string]tieCase {
	flaps := events.Remark{Outage: tiedFailure.id(), Kind: events.Suppressed, Cause: events.ByFlapping, Step: 1, Time: start}
	wasDownFor := func(seconds int, remarks ...events.Remark) func(*lived) {
		return func(l *lived) {
			after := events.Millis(2 * time.Minute)
			l.files.Recipients = []events.Recipient{{Address: "call/kim", After: after}, {Address: "bob", After: after}}
			failsEarlier(l, -15-seconds, -15)
			withRemarks(remarks...)(l)
		}
	}
	call := notifications{downAt("call/kim", 0)}
	return map[string]tieCase{
		"the call was due at that end": {wasDownFor(120, flaps), nil, call, true},
		"the call was due before it":   {wasDownFor(130, flaps), nil, call, false},
		"the call isn't due yet":       {wasDownFor(110, flaps), nil, call, false},
		"the check doesn't flap":       {wasDownFor(120), nil, call, false},
		"Bob gets no calls":            {wasDownFor(120, flaps), nil, bobAt(0), false},
	}
}

// Joe has handed over to Ida 40 s after the delays of the series began. In this failure alone, he is next at second 360.
func nextCases() map[string]tieCase {
	handedOver := func(remarks ...events.Remark) func(*lived) {
		return func(l *lived) {
			turn := events.Turn{Days: 1, First: "2025-12-27", At: "23:44", People: []string{"person/ida", "person/joe"}}
			l.files.Rotas = []events.Rota{{Name: "ops", Turns: []events.Turn{turn}}}
			l.files.Recipients = []events.Recipient{{Address: rota, Next: events.Millis(6 * time.Minute)}}
			for _, name := range pastPeople {
				l.files.Logins.People = append(l.files.Logins.People, events.Person{Name: name, Steps: []events.PersonStep{{To: name}}})
			}
			failsEarlier(l, -1015, -15)
			withRemarks(remarks...)(l)
		}
	}
	undoneAt := func(seconds int) events.Remark {
		return events.Remark{Outage: tiedFailure.id(), Kind: events.Unacknowledged, Time: atSecond(seconds)}
	}
	joeAt := func(seconds int) notifications { return notifications{downAt("joe", seconds)} }
	return map[string]tieCase{
		"Joe waits until he is next":       {handedOver(), joeAt(0), joeAt(360), true},
		"Joe waits for an answer's end":    {handedOver(undoneAt(450)), joeAt(0), joeAt(450), true},
		"Joe waits longer":                 {handedOver(), joeAt(0), joeAt(450), false},
		"an answer ends before he is next": {handedOver(undoneAt(200)), joeAt(0), joeAt(200), false},
		"Ida is on call, and waits":        {handedOver(), notifications{downAt("ida", 0)}, notifications{downAt("ida", 360)}, false},
	}
}

// The check has failed some times before. Only the world may have taken the first of these failures for behind its parent.
func flappingCases() map[string]tieCase {
	hasFailed := func(times int, isCovered bool) func(*lived) {
		return func(l *lived) {
			for i := range times {
				f := failsEarlier(l, -3000+i*600, -2900+i*600)
				if isCovered && i == 0 {
					withRemarks(events.Remark{Outage: f.id(), Kind: events.Suppressed, Cause: events.ByParent, Step: 1, Time: atSecond(-2979)})(l)
				}
			}
		}
	}
	remindedAt := func(seconds int) notifications {
		return append(bobAt(200), notificationAt(backtest.Reminder, "bob", seconds))
	}
	return map[string]tieCase{
		"only the backtest flaps":    {hasFailed(3, true), remindedAt(300), bobAt(200), true},
		"Bob lacks a later reminder": {hasFailed(3, true), remindedAt(400), bobAt(200), false},
		"the world has the reminder": {hasFailed(3, true), bobAt(200), remindedAt(300), false},
		"it has failed too seldom":   {hasFailed(2, true), remindedAt(300), bobAt(200), false},
		"nothing was covered":        {hasFailed(3, false), remindedAt(300), bobAt(200), false},
	}
}

// In the world, Bob's message has waited, and names a second host.
func pauseCases() map[string]tieCase {
	waitsUntil := func(seconds int, host string) func(*lived) {
		return func(l *lived) {
			waited := events.Notice{Waited: &events.Waited{}, Outage: events.Outage{Check: events.Check{Host: host}}}
			l.post = []*message{{to: "bob", arrived: atSecond(seconds), items: []letter.Item{{Notice: waited}}}}
		}
	}
	return map[string]tieCase{
		"Bob gets no end":         {waitsUntil(260, "db"), append(bobAt(200), notificationAt(backtest.End, "bob", 600)), bobAt(260), false},
		"Bob waits for a pause":   {waitsUntil(260, "db"), bobAt(200), bobAt(260), true},
		"Bob waits longer":        {waitsUntil(270, "db"), bobAt(200), bobAt(270), false},
		"it names only this host": {waitsUntil(260, "www"), bobAt(200), bobAt(260), false},
		"Bob gets nothing":        {waitsUntil(260, "db"), bobAt(200), nil, false},
	}
}

func inheritedCases() map[string]tieCase {
	flaps := events.Remark{Outage: tiedFailure.id(), Kind: events.Suppressed, Cause: events.ByFlapping, Step: 1, Time: start}
	answeredAt := func(seconds int) func(*lived) {
		return withRemarks(events.Remark{Outage: tiedFailure.id(), Kind: events.Acknowledged, Time: atSecond(seconds)})
	}
	remindMe := withRemarks(events.Remark{Outage: tiedFailure.id(), Kind: events.Acknowledged, Time: atSecond(250), Ends: atSecond(300)})
	silenceUntil := func(seconds int) func(*lived) {
		return withSilence("www", events.Window{From: atSecond(230), Until: atSecond(seconds)})
	}
	return map[string]tieCase{
		"Bob moves into a silence":   {silenceUntil(600), bobAt(200), nil, true},
		"Bob waits for its end":      {silenceUntil(290), bobAt(200), bobAt(290), true},
		"Bob waits beyond its end":   {silenceUntil(290), bobAt(200), bobAt(350), false},
		"nothing after the silence":  {silenceUntil(290), bobAt(200), nil, false},
		"Bob waits for an answer":    {remindMe, bobAt(200), bobAt(300), true},
		"nothing after the answer":   {remindMe, bobAt(200), nil, false},
		"Bob moves as far":           {nil, bobAt(200), bobAt(260), true},
		"Bob moves past the end":     {nil, bobAt(570), nil, true},
		"Bob moves past an answer":   {answeredAt(250), bobAt(200), nil, true},
		"the answer comes later":     {answeredAt(280), bobAt(200), nil, false},
		"Bob knows that it flaps":    {withRemarks(flaps), bobAt(0), nil, true},
		"it doesn't flap":            {nil, bobAt(0), nil, false},
		"it flaps, Bob is due later": {withRemarks(flaps), bobAt(200), nil, false},
		"Bob moves further":          {nil, bobAt(200), bobAt(500), false},
		"Bob gets nothing":           {nil, bobAt(200), nil, false},
		"Bob gets no WAS DOWN":       {nil, bobAt(640), nil, false},
		"Bob gets no end":            {nil, append(bobAt(200), notificationAt(backtest.End, "bob", 600)), bobAt(260), false},
	}
}

// In the world, Bob has got some messages about the failure before. The check is steady at second 2400.
func steadyCases() map[string]tieCase {
	got := func(states ...string) func(*lived) {
		return func(l *lived) {
			f := failsEarlier(l, -75, -15)
			for _, state := range states {
				m := &message{to: "bob", arrived: f.from, items: []letter.Item{{Outage: events.Outage{Outage: f.id()}}}}
				m.Subjects = []events.Subject{{Outage: f.id(), State: state}}
				l.post = append(l.post, m)
			}
		}
	}
	steadyAt := func(seconds int) notifications { return notifications{notificationAt(backtest.End, "bob", seconds)} }
	return map[string]tieCase{
		"only the world flapped":    {got(stateFlapping), nil, steadyAt(2400), true},
		"only the backtest flapped": {got(), steadyAt(2400), nil, true},
		"STEADY is lost":            {got(stateFlapping), steadyAt(2400), nil, false},
		"lost after an answer":      {got(stateFlapping, stateAcknowledged), steadyAt(2400), nil, false},
		"STEADY is bare":            {got(), nil, steadyAt(2400), false},
		"STEADY is late":            {got(stateFlapping), nil, steadyAt(2500), false},
		"STEADY comes twice":        {got(stateFlapping), nil, append(steadyAt(2400), steadyAt(2401)...), false},
	}
}

func withParentDown(host string, w events.Window) func(*lived) {
	return func(l *lived) {
		l.files.Hosts = []events.HostFile{{Host: host, Parents: []string{gateway.Host}}}
		l.fate.failures = append(l.fate.failures, failure{span: span{w.From, w.Until}, check: gateway})
	}
}

// failsEarlier adds a failure of the same check between two seconds.
func failsEarlier(l *lived, from, until int) failure {
	f := failure{span: span{atSecond(from), atSecond(until)}, check: tiedFailure.check}
	l.fate.failures = append(l.fate.failures, f)
	slices.SortStableFunc(l.fate.failures, func(a, b failure) int { return a.from.Compare(b.from) })
	return f
}

func withRemarks(all ...events.Remark) func(*lived) {
	return func(l *lived) {
		for _, r := range all {
			l.bus.remarks = append(l.bus.remarks, stored[events.Remark]{message: r})
		}
	}
}

func withMaintenance(host string, w events.Window) func(*lived) {
	return func(l *lived) { l.files.Hosts = []events.HostFile{{Host: host, Windows: []events.Window{w}}} }
}

func withSilence(pattern string, w events.Window) func(*lived) {
	return func(l *lived) { l.fate.silences = []events.Silence{{Pattern: pattern, From: w.From, Until: w.Until}} }
}

func withHours(address string, w events.Window) func(*lived) {
	return func(l *lived) { l.files.Recipients = []events.Recipient{{Address: address, When: []events.Window{w}}} }
}

func withSwap(w events.Window) func(*lived) {
	return func(l *lived) {
		l.fate.swaps = []events.Swap{{Rota: "ops", Person: "joe", From: w.From, Until: w.Until}}
	}
}

func withAbsence(person string, w events.Window) func(*lived) {
	return func(l *lived) { l.fate.absences = []events.Absence{{Person: person, From: w.From, Until: w.Until}} }
}

func namingKim(with func(*lived)) func(*lived) {
	return func(l *lived) {
		l.files.Checks = []events.Definition{{Check: tiedFailure.check, Recipients: []string{"person/kim"}}}
		with(l)
	}
}

func atSecond(n int) time.Time { return start.Add(time.Duration(n) * time.Second) }

func notificationAt(kind backtest.Kind, to string, seconds int) backtest.Notification {
	n := backtest.Notification{Kind: kind, To: to, Time: atSecond(seconds)}
	if slices.Contains(pastPeople, to) {
		n.Person = to
	}
	return n
}

func downAt(to string, seconds int) backtest.Notification {
	return notificationAt(backtest.Down, to, seconds)
}

func bobAt(seconds int) notifications { return notifications{downAt("bob", seconds)} }
