package sim

import (
	"cmp"
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/history/backtest"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/backtester"
	"github.com/dmonitor/dmonitor/services/mailer/quiet"
)

var (
	pastSeed  = flag.Uint64("past", 0, "try only this edit on its past, and print both worlds")
	pastCount = flag.Int("pasts", 0, "how many edits are tried on their pasts; 0: one for ten seeds")
)

// A backtest takes as long as several stories.
var backtests = search{every: 10, percent: 10}

// leeway is by how much real mailers may be earlier or later than a backtest says: they have latencies, and take turns to claim what waits.
const leeway = 3 * time.Second

// Three mailers live through the same outages twice: with files A, and with files B. The backtest of B on the history of A says what has arrived
// in both worlds, and names the outages whose messages differ. The worlds share nothing with the backtest but the outbox.
func TestBacktestNamesTheDifferences(t *testing.T) {
	if *seed != 0 {
		return
	}
	seedOf, count := fromFirst, cmp.Or(*pastCount, backtests.count())
	if *pastSeed != 0 {
		seedOf = func(uint64) uint64 { return *pastSeed }
		count = 1
	}
	all := newTotal()
	played := backtests.run(t, count, seedOf, func(s uint64) {
		stats := Stats{}
		for _, wrong := range tryEdit(s, stats) {
			t.Errorf("%s (go test ./tests/sim -run %s -past %d)", wrong, t.Name(), s)
		}
		all.add(stats)
	})
	sum := all.sum
	t.Log(sum)
	if n := sum["close calls"]; n > 3+sum["compared"]/500 {
		t.Errorf("%d of %d outages differ as close calls; usually one in a thousand does", n, sum["compared"])
	}
	for _, what := range pastMustHappen {
		if sum[what] == 0 && *pastSeed == 0 && *first == 1 && played >= 20 {
			t.Errorf("no story had this: %s", what)
		}
	}
}

// pastsThatFailed has the seeds of the edits whose examination once failed.
var pastsThatFailed = []uint64{
	1228, 2193, // A tie moved a call into the minute before a reminder, which was left out.
	1312, 2196, // In a series, somebody was next in the rota only until the first attempt had ended.
	1738, 2603, // The world took an acknowledgement for earlier than a notification of the second before.
	2659, 3152, // A parent began to cover an outage before the last mailer had looked at it.
	2823, // After a tie in the outage before, a reminder was somebody's first message.
	3196, // A call waited for another check of its host until the outage was over.
	3295, // An escalation whose delay was used up moved with the first notification.
	3757, // A parent failed again, and delays no longer counted from its first recovery.
	3762, // An acknowledgement was due just as its outage ended, and decided whether the delays added up.

	1744803347, 1744803745, // After "Remind me", the outages of a flapping check added up to exactly five minutes.
	1744804294, // Behind a flapping parent, delays counted from whichever remark was the last.
	1744803857, // FLAPPING was due again a minute after the one about the outage before.
	1744804121, // Only one mailer counted a fourth host, and the backtest had the second pause of a storm.
	1744804425, // A call that said FLAPPING met an acknowledgement, and stayed silent.
	1744805612, // Somebody was next in the rota only until the first attempt had ended, and her message waited for its host.

	1103984126, 2019149280, // A call was due just as an outage of a flapping check ended, and stayed silent in the backtest.
	1103985500, 2019151025, // Only the backtest had somebody next in the rota until the first attempt had ended. The world notified him later.
	1103984362, // An escalation was due just as the history ended.
	2019149838, // An outage that was covered late didn't count, so only the backtest began to flap.
	1196483217, // An outage ended together with its parent's. Only the world had it covered, so its time didn't add to the next one's.

	1173721439,             // A tie moved an escalation into the parent's next outage.
	1173722079, 1173723763, // A tie reached a later outage of the same crash loop, and the end of its flapping.
	1173722271,                         // An inherited tie moved the first notification, and the reminders with it.
	1173722453, 1173723470, 1173723409, // Only one side had notified somebody before a reminder.
	1173721396, // Only the world had a storm, and checks that flapped kept it going.

	1329360085, // An outage that was covered late didn't count, so the world began to flap one outage later, and sent one more recovery.
	1329360711, // Only the world noted a parent's cover before its end, so the rest of that outage didn't add to the next one.

	2024019772, 2024019987, // A mailer that hadn't heard of a parent's outage yet noted `for`, which used up one of the five remarks on covers.
	2024021017, // By one mailer, flapping ended 2 ms later. Its second remark took most of that outage out of the series.

	1743479559,                                     // A call had waited for its host, and rang in the world after "Remind me".
	1743480125, 1743480256, 1743480930, 1743481378, // Outages of 45 s added up to exactly a delay, which decided about a later outage.
	1743480117, 1743482088, // An acknowledgement met the beginning of an absence or a swap.
	1743479785, 1743480087, 1743481944, 1743481993, // With other latencies, the mailers do what the backtest says.
}

func TestPastsThatFailedOnce(t *testing.T) {
	if *seed != 0 || *pastSeed != 0 || !*oldOnes {
		return
	}
	playEach(pastsThatFailed, func(s uint64) {
		for _, wrong := range tryEdit(s, Stats{}) {
			t.Errorf("%s (go test ./tests/sim -run TestBacktestNamesTheDifferences -past %d)", wrong, s)
		}
	})
}

var pastMustHappen = []string{
	"down", "reminder", "end", "unchanged", "held: acknowledged", "held: as_warning", "held: flapping", "held: for", "held: maintenance",
	"held: not_due", "held: parent", "held: silence", "held: unwanted", "effect: nobody", "effect: last_resort", "effect: too_short",
	"effect: recipients", "effect: later", "effect: people", "effect: steps", "effect: reminders", "effect: earlier", "effect: somebody",
}

// tryEdit returns what the backtest of one edit has got wrong.
func tryEdit(seed uint64, stats Stats) []string {
	d := newDice(seed)
	before := make([]uint64, len(settings))
	for i := range before {
		before[i] = d.Uint64()
	}
	after := slices.Clone(before)
	after[seed%uint64(len(after))] = d.Uint64()
	for range d.IntN(3) {
		after[d.IntN(len(after))] = d.Uint64()
	}
	a := live(seed, newFate(d), filesOf(before))
	b := live(seed, a.again(), filesOf(after))
	e := &examiner{seed: seed, stats: stats, wrongs: slices.Concat(a.failures, b.failures), a: a, b: b}
	e.examine()
	return e.wrongs
}

// examiner compares a backtest with two worlds.
type examiner struct {
	seed   uint64
	a, b   *lived
	stats  Stats
	wrongs []string
}

func (e *examiner) wrong(format string, args ...any) {
	e.wrongs = append(e.wrongs, fmt.Sprintf(format, args...))
}

func (e *examiner) examine() {
	mailer, goOn := backtester.Mailer{Flapping: quiet.FlapsAfter, Traits: traits}, func() error { return nil }
	h, inForce, proposed := e.a.history(), e.a.fate.catalog(e.a.files), e.a.fate.catalog(justWritten(e.b.files))
	report, err := mailer.Try(h, inForce, proposed, goOn)
	if err != nil {
		e.wrong("%v", err)
	}
	was, _ := mailer.Run(h, inForce, goOn) // Try has had the same error.
	would, _ := mailer.Run(h, proposed, goOn)
	before, after := e.a.inboxes(), e.b.inboxes()
	chancesOfA, chancesOfB := newChances(e.seed, e.a, e.a, inForce), newChances(e.seed, e.a, e.b, proposed)
	ties := map[events.Check]tied{}
	for _, f := range e.a.fate.failures {
		name := f.name()
		if e.isUnknowable(&f) {
			e.stats["unknowable"]++
			if len(report.Unknown) == 0 {
				e.wrong("%s: the trial can't know this alert, and doesn't say so", name)
			}
			continue
		}
		inherited := ties[f.check].before(&f)
		withA := comparison{world: e.a, failure: &f, said: e.messages(was, name), inboxes: before, tied: inherited}.given(chancesOfA)
		withB := comparison{world: e.b, failure: &f, said: e.messages(would, name), inboxes: after, tied: inherited}.given(chancesOfB)
		e.examineFailure(&report, withA, withB)
		moved := max(withA.handsOn(), withB.handsOn())
		if withB.isAnsweredAtEnd() {
			moved = f.until.Sub(f.from)
		}
		ties[f.check] = inherited.after(&f, moved)
	}
	same, _ := mailer.Try(h, inForce, e.a.fate.catalog(justWritten(e.a.files)), goOn)
	// A rota that was just written begins after the history, and the backtest is right to say so.
	same.Unknown = slices.DeleteFunc(same.Unknown, func(r backtest.Remark) bool { return strings.HasSuffix(r.Text, ": oncall.d/ops") })
	if same.Changed+len(same.People)+len(same.Unknown) > 0 {
		e.wrong("the same files make a difference: %s", same.Lines())
	}
}

// examineFailure wants both runs and the report to say what has arrived about a failure, apart from close calls.
func (e *examiner) examineFailure(report *backtest.Report, withA, withB comparison) {
	name := withA.failure.name()
	before := withA.settled()
	after := withB.settled()
	e.stats["compared"]++
	if withA.isTied() || withB.isTied() {
		e.stats["close calls"]++
	}
	e.compare(name+", with A", withA.said, before)
	e.compare(name+", with B", withB.said, after)
	e.examineChange(report, name, before, after)
}

// isUnknowable reports whether B makes an outage of an alert of which A has stored too little.
func (e *examiner) isUnknowable(f *failure) bool {
	if f.alert == nil || treatment(&e.b.files, f.alert) != events.AsOutage {
		return false
	}
	as := treatment(&e.a.files, f.alert)
	hasLostLabels := as == events.AsWarning && f.until.Before(e.a.end)
	asksForLabels := slices.ContainsFunc(e.b.files.Inbound[0].Rules, func(r events.AlertRule) bool { return r.Labels[0].Name != "severity" })
	return as == events.AsIgnored || hasLostLabels && asksForLabels
}

// messages returns those about a failure in a run.
func (e *examiner) messages(r backtest.Run, name string) (all []backtest.Notification) {
	for _, s := range r.Stories {
		if nameOf(s.Check, s.Opened) != name {
			continue
		}
		if s.Warning && len(s.Messages) > 0 {
			e.stats["a warning becomes an outage"]++
		}
		for _, why := range s.Held {
			e.stats["held: "+string(why)]++
		}
		for _, m := range s.Messages {
			e.stats[string(m.Kind)]++
			all = append(all, backtest.Notification{Time: m.Time, Kind: m.Kind, To: m.To, Person: m.Person})
		}
	}
	return all
}

// examineChange wants the report to have a failure if the inboxes differ, and with what they have.
func (e *examiner) examineChange(report *backtest.Report, name string, before, after []backtest.Notification) {
	i := slices.IndexFunc(report.Changes, func(c backtest.Change) bool { return nameOf(c.Check, c.Opened) == name })
	if i < 0 {
		e.stats["unchanged"]++
		if !alike(before, after, 2*leeway) {
			e.wrong("%s: the report lacks it, but\n\tA has %s\n\tB has %s", name, shown(before), shown(after))
		}
		return
	}
	change := &report.Changes[i]
	for _, effect := range change.Effects {
		e.stats["effect: "+string(effect)]++
	}
	e.compare(name+", before", change.Before, before)
	e.compare(name+", after", change.After, after)
	if alike(change.Before, change.After, 0) {
		e.wrong("%s: the report has it, but no difference", name)
	}
	named := func(effect backtest.Effect) bool { return slices.Contains(change.Effects, effect) }
	if want := plainEffects(before, after); len(want) > 0 && !slices.ContainsFunc(want, named) {
		e.wrong("%s: the report says %v, want one of %v", name, change.Effects, want)
	}
}

// plainEffects returns what the first messages in two worlds show beyond doubt; nothing if they are about equally early.
func plainEffects(before, after []backtest.Notification) []backtest.Effect {
	first := func(all []backtest.Notification) time.Time {
		if i := slices.IndexFunc(all, func(n backtest.Notification) bool { return n.Kind == backtest.Down }); i >= 0 {
			return all[i].Time
		}
		return never
	}
	switch was, would := first(before), first(after); {
	case was.Sub(would).Abs() <= 2*leeway:
		return nil
	case would.Equal(never):
		return []backtest.Effect{backtest.Nobody, backtest.Spared}
	case was.Equal(never):
		return []backtest.Effect{backtest.Somebody}
	case would.After(was):
		return []backtest.Effect{backtest.Later}
	default:
		return []backtest.Effect{backtest.Earlier}
	}
}

func (e *examiner) compare(what string, said, arrived []backtest.Notification) {
	if !alike(said, arrived, leeway) {
		e.wrong("%s:\n\tthe trial says %s\n\tinboxes have   %s", what, shown(said), shown(arrived))
	}
}

func byInbox(all []backtest.Notification) []backtest.Notification {
	return slices.SortedStableFunc(slices.Values(all), func(a, b backtest.Notification) int { return strings.Compare(a.To, b.To) })
}

func alike(a, b []backtest.Notification, within time.Duration) bool {
	return slices.EqualFunc(byInbox(a), byInbox(b), func(x, y backtest.Notification) bool {
		return x.To == y.To && x.Person == y.Person && x.Kind == y.Kind && x.Time.Sub(y.Time).Abs() <= within
	})
}

func shown(all []backtest.Notification) string {
	var words []string
	for _, n := range byInbox(all) {
		words = append(words, fmt.Sprintf("%s(%s) %s %.0f", n.To, n.Person, n.Kind, second(n.Time)))
	}
	return strings.Join(words, ", ")
}
