package events_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// gen makes random messages: with valid names and enums, but arbitrary text and times.
type gen struct{ *rand.Rand }

// eachSeed runs a test with some fixed seeds, and with the seed of all property tests if make has set it. A failure shows the seed.
func eachSeed(t *testing.T, n int, property func(t *testing.T, g gen)) {
	t.Helper()
	var seeds []uint64
	if seed, err := strconv.ParseUint(os.Getenv("RAPID_SEED"), 10, 64); err == nil && seed >= uint64(n) {
		seeds = append(seeds, seed)
	}
	for i := range uint64(n) {
		seeds = append(seeds, i)
	}
	for _, seed := range seeds {
		if !t.Run(fmt.Sprintf("seed=%d", seed), func(t *testing.T) { property(t, gen{rand.New(rand.NewPCG(seed, 0))}) }) {
			return
		}
	}
}

func (g gen) from(chars string, low, high int) string {
	b := make([]byte, low+g.IntN(high-low+1))
	for i := range b {
		b[i] = chars[g.IntN(len(chars))]
	}
	return string(b)
}

const (
	lower  = "abcdefghijklmnopqrstuvwxyz0123456789"
	hostly = lower + "ABCDEFGHIJKLMNOPQRSTUVWXYZ:_"
)

func pick[T any](g gen, all []T) T { return all[g.IntN(len(all))] }

func some[T any](g gen, most int, one func() T) []T {
	n := g.IntN(most + 1)
	if n == 0 && g.IntN(2) == 0 {
		return []T{} // an empty list and none at all have to end as the same
	}
	var out []T
	for range n {
		out = append(out, one())
	}
	return out
}

func (g gen) host() string {
	labels := []string{g.from(hostly, 1, 20)}
	for range g.IntN(5) {
		labels = append(labels, g.from(hostly+"-", 1, 40))
	}
	return strings.Join(labels, ".")
}

func (g gen) test() string { return g.from(lower, 1, 1) + g.from(lower+"_-", 0, 62) }
func (g gen) node() string { return g.from(lower, 1, 1) + g.from(lower+"-", 0, 62) }

func (g gen) check() events.Check { return events.Check{Host: g.host(), Test: g.test()} }

func (g gen) address() string { return g.from(lower, 1, 20) + "@" + g.from(lower, 1, 20) + ".example" }

// recipient returns an address, or one of a channel.
func (g gen) recipient() string {
	if g.IntN(2) == 0 {
		return g.address()
	}
	return g.from("abcdefgh", 1, 1) + g.from(lower+"-_", 0, 31) + "/" + g.from(lower+"ABC", 1, 1) + g.from(lower+"ABC-_", 0, 63)
}

func (g gen) id() string {
	chars := make([]byte, 0, 94)
	for b := byte('!'); b <= '~'; b++ {
		chars = append(chars, b)
	}
	return g.from(string(chars), 1, 512)
}

// text returns anything that a plugin could print, mostly short.
func (g gen) text(most int) string {
	var b strings.Builder
	for n := g.IntN(most+1) >> g.IntN(12); b.Len() < n; {
		switch g.IntN(6) {
		case 0:
			b.WriteByte(byte(g.IntN(256)))
		case 1:
			b.WriteString(pick(g, []string{"\r\n", "\x1b[31m", "\x00", "\u202e", "\u2028", "…", "\ufffd", "\\", `"`, "<&>", "日本"}))
		case 2:
			b.WriteRune(rune(g.IntN(0x11_0000)))
		default:
			b.WriteString(g.from(lower+"  ", 1, 30))
		}
	}
	return b.String()
}

func (g gen) time() time.Time {
	zone := pick(g, []*time.Location{time.UTC, time.Local, time.FixedZone("odd", g.IntN(2*86000)-86000)})
	switch g.IntN(4) {
	case 0:
		return time.Now()
	case 1:
		return time.Date(2+g.IntN(9996), 1, 1, 0, 0, 0, g.IntN(1e9), zone)
	default:
		return time.Unix(g.Int64N(4e9), g.Int64N(1e9)).In(zone)
	}
}

func (g gen) between(low, high time.Duration) events.Millis {
	return events.Millis(low + time.Duration(g.Int64N(int64(high-low+1))))
}

func (g gen) number() float64 {
	return pick(g, []float64{0, -1, 1.5, math.MaxFloat64, math.SmallestNonzeroFloat64, math.NaN(), math.Inf(1), g.NormFloat64()})
}

func (g gen) run() events.Run {
	return events.Run{
		Check: g.check(), Plugin: g.test(), Timeout: g.between(events.MinTimeout, events.MaxTimeout),
		Retries: pick(g, []*int{nil, new(0), new(events.MaxRetries)}),
		Args:    some(g, 5, func() string { return strings.ToValidUTF8(strings.ReplaceAll(g.text(200), "\x00", ""), "?") }),
	}
}

func (g gen) definition() events.Definition {
	d := events.Definition{
		Run: g.run(), Interval: g.between(events.MinInterval, events.MaxInterval), Agree: 1 + g.IntN(events.MaxAgree),
		Nodes: some(g, 4, g.node), Recipients: some(g, 4, g.recipient), Note: events.CleanText(g.text(300), events.MaxNote), Edited: g.time(),
		Remind: pick(g, []events.Millis{0, events.Millis(time.Hour)}), Target: pick(g, []float64{0, 99.95, 100}),
		Sites: pick(g, []int{0, events.MaxAgree, events.MaxVotes}), Group: pick(g, []string{"", "web"}),
	}
	d.NoRecipients = len(d.Recipients) == 0 && g.IntN(2) == 0
	d.For = pick(g, []events.Millis{0, events.Millis(2 * time.Minute), events.Millis(events.MaxFor)})
	return d
}

func (g gen) votes(event events.Event, agree int) []events.NodeVote {
	want := events.Down
	if event == events.Closed {
		want = events.Up
	}
	var out []events.NodeVote
	for i := range agree + g.IntN(3) {
		status := pick(g, slices.DeleteFunc(slices.Clone(events.Statuses), func(s events.Status) bool { return s.Vote() != want }))
		out = append(out, events.NodeVote{
			Node: fmt.Sprintf("n%d", i), Site: fmt.Sprintf("s%d", i), Vote: want, Status: status, Output: g.text(9000),
			Time: g.time(), Elapsed: g.between(0, time.Hour), Result: g.id(), Address: g.text(300), Response: g.response(), Probe: g.probe(),
		})
	}
	for i := range g.IntN(4) {
		out = append(out, events.NodeVote{Node: fmt.Sprintf("q%d", i), Site: "quiet", Vote: events.None, Output: g.text(100)})
	}
	g.Shuffle(len(out), func(i, j int) { out[i], out[j] = out[j], out[i] })
	return out
}

func (g gen) outage() *events.Outage {
	event, agree := pick(g, events.Events), 1+g.IntN(5)
	id := g.id()[:1] + g.from(lower, 0, 400)
	if event == events.Removed {
		return &events.Outage{
			ID: events.EventID(id, event), Outage: id, Event: event, Check: g.check(), Time: g.time(), Opened: g.time(), Agree: agree,
			Reason: g.text(3000), By: g.text(300), Note: g.text(100),
		}
	}
	return &events.Outage{
		ID: events.EventID(id, event), Outage: id, Event: event, Check: g.check(), Time: g.time(), Opened: g.time(), Agree: agree,
		Able: g.IntN(9), Votes: g.votes(event, agree), Round: g.id(), Reason: g.text(3000), By: g.text(300), Note: g.text(100),
	}
}

func (g gen) perf() events.Perf {
	bound := func() *float64 {
		if f := g.number(); g.IntN(2) == 0 {
			return &f
		}
		return nil
	}
	return events.Perf{Label: g.text(300), Value: g.number(), Unit: g.text(5), Warn: g.text(9), Crit: g.text(9), Min: bound(), Max: bound()}
}

// messages returns one message of every kind.
func (g gen) messages() []sample {
	o, recipient := g.outage(), g.address()
	return []sample{
		{"job", &events.Job{
			ID: g.id(), Node: g.node(), Run: g.run(), Interval: g.between(events.MinInterval, events.MaxInterval), Due: g.time(),
		}, decoder[events.Job]},
		{"confirmation", &events.Confirmation{ID: g.id(), Nodes: some(g, 4, g.node), Run: g.run()}, decoder[events.Confirmation]},
		{"result", &events.Result{
			ID: g.id(), Confirms: g.id(), Node: g.node(), Site: g.node(), Check: g.check(), Status: pick(g, events.Statuses),
			Output: g.text(30_000), Detail: g.text(60_000), Perf: some(g, 70, g.perf), Due: g.time(), Started: g.time(),
			Elapsed: g.between(0, time.Hour), Response: g.response(), Probe: g.probe(), Reply: g.text(300),
			FailedTries: g.IntN(3), FailedOutput: g.text(5000),
		}, decoder[events.Result]},
		{"presence", &events.Presence{
			Node: g.node(), Site: g.node(), Version: g.text(300), Instance: g.id(), Plugins: some(g, 30, func() string { return g.text(9) }),
			Running: g.IntN(9), Late: g.Uint64(), Leaving: g.IntN(2) == 0, SiteProof: g.from(lower, 0, 26), Arbiter: g.IntN(2) == 0,
			Withheld: some(g, 60, func() events.Withheld { return events.Withheld{Plugin: g.text(9), Why: g.text(3000)} }),
		}, decoder[events.Presence]},
		{"contribution", &events.Contribution{
			Node: g.node(), Checks: some(g, 4, g.definition), Time: g.time(),
			Recipients: some(g, 4, func() events.Recipient {
				return events.Recipient{
					Address: g.recipient(), Sealed: g.from(lower, 0, 99), Hosts: some(g, 3, func() string { return pick(g, []string{"@web", g.host()}) }), Tests: some(g, 3, g.test), Edited: g.time(),
					When: some(g, 3, g.window), WarningHours: some(g, 2, g.window),
					After: g.between(0, time.Hour), Next: g.between(0, time.Hour), Warnings: pick(g, events.WarningModes), Zone: "Europe/Berlin",
				}
			}),
			Rotas: some(g, 3, g.rota),
			Revoked: some(g, 4, func() events.Revocation {
				return events.Revocation{Kind: pick(g, events.CredentialKinds), Name: g.node(), Before: g.time(), Because: g.text(3000)}
			}),
			Secrets: some(g, 3, func() events.Secret { return events.Secret{Name: g.node(), Sealed: g.node(), Edited: g.time()} }),
			Hosts:   some(g, 3, g.hostFile),
			Lists:   some(g, 3, g.groupList),
			Pages:   some(g, 2, g.statusPage),
			Off:     some(g, 3, func() events.OffCheck { return events.OffCheck{Check: g.check(), Edited: g.time()} }),
		}, decoder[events.Contribution]},
		{"root", &events.Contribution{Node: "root", Time: g.time(), Pieces: []events.Piece{
			{Key: "root.0." + pick(g, []string{"a", "b"}), Sum: events.PieceSum([]byte(g.text(9)))}, {Key: "root.1.a", Sum: events.PieceSum(nil)},
		}}, decoder[events.Contribution]},
		{"outage", o, decoder[events.Outage]},
		{"notice", &events.Notice{
			ID: events.NoticeID(o.Outage, o.Event, recipient), Recipient: recipient, Created: g.time(), Outage: *g.outageLike(o),
			Due: g.time(), Because: g.text(3000),
		}, decoder[events.Notice]},
		{"bulletin", g.bulletin(recipient), decoder[events.Notice]},
		{"delivery of a bulletin", &events.Delivery{
			Notice: g.from(lower, 32, 32), Outcome: pick(g, events.Outcomes), Bulletin: g.id(), Recipient: recipient, Time: g.time(), By: g.text(300),
		}, decoder[events.Delivery]},
		{"finding", &events.Finding{
			Kind: pick(g, events.FindingKinds), Check: g.check(), Since: g.time(), Noted: g.time(), Ended: g.time(), Output: g.text(10_000),
			Texts: some(g, 9, func() string { return g.text(3000) }), Votes: g.votes(events.Opened, 2), By: g.text(300),
		}, decoder[events.Finding]},
		{"bundle", &events.Bundle{Outages: []events.Bundled{{Outage: g.id(), Check: g.check()}}}, decoder[events.Bundle]},
		{"digest", &events.Digest{Recipient: recipient, Until: g.time()}, decoder[events.Digest]},
		{"waiting", &events.Waiting{
			Notice: events.Notice{
				ID: events.NoticeID(o.Outage, o.Event, recipient), Recipient: recipient, Created: g.time(), Outage: *g.outageLike(o),
				Waited: &events.Waited{Round: 1 + g.IntN(9), Attempts: g.IntN(9), Since: g.time(), Server: g.text(3000), Failure: g.text(3000)},
			},
			For: pick(g, events.AllWaitsFor), Due: g.time(), Tried: g.time(), By: g.text(300),
		}, decoder[events.Waiting]},
		{"delivery", &events.Delivery{
			Notice: g.from(lower, 32, 32), Outcome: pick(g, events.Outcomes), Outage: g.id(), Event: pick(g, events.Events), Check: g.check(),
			Recipient: recipient, Time: g.time(), After: g.time(), Attempts: g.IntN(9), Answer: g.text(10_000), By: g.text(300),
			Code: g.from(lower, 0, 20), InVain: g.from(lower, 0, 20),
		}, decoder[events.Delivery]},
		{"remark", g.remark(), decoder[events.Remark]},
		{"silence", g.silence(), decoder[events.Silence]},
		{"round", g.round(), decoder[events.Round]},
		{"summaries", g.summaries(), decoder[events.Summaries]},
		{"month", g.month(), decoder[events.Month]},
		{"trouble", g.trouble(), decoder[events.Trouble]},
		{"uncommitted", &events.Uncommitted{By: g.node(), Since: g.time(), Trouble: g.trouble()}, decoder[events.Uncommitted]},
		{"told", &events.Told{
			By: g.node(), About: events.OutageSubject(o.Event, o.Check), Event: g.id(), Claim: g.IntN(2) == 0,
			Recipients: some(g, 4, g.address), Decided: g.time(), Time: g.time(),
		}, decoder[events.Told]},
	}
}

func (g gen) bulletin(to string) *events.Notice {
	b := &events.Bulletin{Key: g.id(), Kind: events.BulletinKind(g.test()), Title: "t" + g.text(300), Text: g.text(300_000), Time: g.time()}
	return &events.Notice{ID: events.BulletinNoticeID(b.Key, to), Recipient: to, Created: g.time(), Bulletin: b}
}

func (g gen) remark() *events.Remark {
	r := &events.Remark{
		Outage: g.from(lower, 1, 100), Check: g.check(), Kind: pick(g, events.RemarkKinds), Step: 1 + g.IntN(9),
		Time: g.time(), By: g.text(300), Reason: g.text(3000), Code: g.from(lower, 0, 20), For: events.Millis(g.IntN(1e9)),
	}
	if r.Kind == events.Suppressed {
		r.Event, r.Cause, r.Until = pick(g, events.Events), pick(g, events.Causes), g.time()
	}
	if r.Kind == events.Acknowledged && r.Step%2 == 0 {
		r.Ends = r.Time
	}
	r.ID = events.RemarkID(r.Outage, r.Kind, r.Step)
	return r
}

func (g gen) silence() *events.Silence {
	from := g.time()
	return &events.Silence{
		ID: g.test(), Pattern: g.host() + pick(g, []string{"", "/*", "/ssh"}), From: from, Until: from.Add(time.Duration(g.Int64N(int64(events.MaxSilence)))),
		Because: g.text(3000), By: g.text(300),
	}
}

func (g gen) round() *events.Round {
	started, verdict := g.time(), pick(g, events.Verdicts)
	return &events.Round{
		ID: g.id(), Check: g.check(), Verdict: verdict, Closing: g.IntN(2) == 0, Started: started, Ended: started.Add(time.Second),
		Agree: 1 + g.IntN(5), Able: g.IntN(9), Votes: g.votes(events.Opened, 2), Outage: g.id(), Reason: g.text(3000), By: g.text(300),
		Tape: g.from(lower, 0, 2000),
	}
}

func (g gen) summaries() *events.Summaries {
	p := pick(g, events.Periods)
	s := events.Summary{
		Period: p, Check: g.check(), From: time.Unix(g.Int64N(4e9), 0).UTC().Truncate(p.Length()), By: g.text(300),
		Up: g.between(0, p.Length()), Down: g.between(0, p.Length()), Silenced: g.between(0, p.Length()), Blind: g.between(0, p.Length()), Unseen: g.between(0, p.Length()),
	}
	for i := range g.IntN(4) {
		low := g.between(0, time.Minute)
		s.Nodes = append(s.Nodes, events.NodeSummary{
			Node: fmt.Sprintf("n%d", i), Up: g.IntN(60), Down: g.IntN(9), None: g.IntN(9), Min: low, P50: low + 1000, P95: low + 9000, Max: low + 1e6,
			Slots: []int{i, 7, 9}, Counts: []int{1 + g.IntN(9), 1, 2},
		})
	}
	s.First = s.From.Add(g.between(0, p.Length()/2).Duration())
	s.Downtimes = some(g, 3, func() events.Downtime {
		return events.Downtime{From: s.From, Until: s.First, Down: s.Down, Silenced: s.Silenced}
	})
	s.Values = some(g, events.MaxValues, func() events.ValueSummary {
		return events.ValueSummary{Label: g.text(300), Unit: g.text(5), Warn: g.text(9), Count: 1 + g.IntN(180), Min: -g.Float64(), Mean: g.Float64(), Max: 1e9}
	})
	if g.IntN(2) == 0 {
		s.Phases = events.PhaseSummary{Count: 1 + g.IntN(180), Connect: events.Millis(g.IntN(1e9)), Answer: events.Millis(g.IntN(1e9))}
	}
	return &events.Summaries{Period: p, Part: events.SummaryPart(s.Check), From: s.From, Checks: []events.Summary{s}}
}

func (g gen) month() *events.Month {
	month := events.MonthOf(time.Unix(g.Int64N(4e9), 0))
	from, to, err := events.MonthBounds(month)
	if err != nil {
		panic(err)
	}
	part := func() events.Millis { return g.between(0, to.Sub(from)) }
	t := events.MonthTotal{
		Check: g.check(), Target: float64(g.IntN(101)), Up: part(), Down: part(), Silenced: part(), Blind: part(), Unmonitored: part(), Outages: 3 + g.IntN(9),
	}
	for i := range g.IntN(4) {
		t.Longest = append(t.Longest, events.MonthOutage{From: from.Add(time.Duration(i) * time.Hour), Until: from.Add(part().Duration()/2 + 4*time.Hour)})
	}
	t.Downtimes = some(g, 3, func() events.Downtime { return events.Downtime{From: from, Until: to, Down: part(), Silenced: part()} })
	whole := func() events.Millis { return events.Millis(part().Duration().Truncate(time.Millisecond)) } // as summary.Within gives them
	t.Pieces = some(g, 3, func() events.MonthPiece { return events.MonthPiece{From: from, Until: to, Up: whole(), Down: whole()} })
	return &events.Month{Month: month, Part: events.MonthPart(t.Check), Checks: []events.MonthTotal{t}, By: g.text(300)}
}

func (g gen) hostFile() events.HostFile {
	return events.HostFile{
		Host: g.host(), Address: g.host(), Parents: some(g, 3, func() string { return "gw/" + g.test() }), Note: events.CleanText(g.text(300), events.MaxNote),
		Runbook: pick(g, []string{"", "https://wiki.example/" + g.from(lower, 0, 20)}), Edited: g.time(), Planned: g.time(), Windows: some(g, 3, g.window),
		Groups: some(g, 3, g.test), Group: pick(g, []string{"", "web"}), PlannedGroup: pick(g, []string{"", "db"}),
	}
}

func (g gen) groupList() events.GroupList {
	l := events.GroupList{Group: g.test(), Source: "hosts", Runs: g.IntN(2) == 0, Hosts: g.IntN(9), Tests: g.IntN(9)}
	if l.Runs {
		l.Waits = &events.WaitingList{Since: g.time(), Until: g.time(), Hosts: g.IntN(9), Gone: g.IntN(9), Of: g.IntN(9)}
	}
	return l
}

func (g gen) window() events.Window {
	if g.IntN(2) == 0 {
		from := g.time()
		return events.Window{From: from, Until: from.Add(time.Hour), Because: g.text(3000)}
	}
	return events.Window{Days: []string{pick(g, events.Weekdays())}, At: "02:30", For: g.between(time.Minute, time.Hour), Zone: "UTC"}
}

func (g gen) rota() events.Rota {
	return events.Rota{Name: g.test(), Zone: "Europe/Berlin", Edited: g.time(), Turns: some(g, 3, func() events.Turn {
		t := events.Turn{People: []string{g.address(), g.address()}, Because: g.text(3000), Line: g.IntN(9)}
		if g.IntN(2) == 0 {
			t.Window = g.window()
		} else {
			t.Days, t.First, t.At, t.Zone = 1+g.IntN(30), "2026-11-02", "09:00", "Europe/Berlin"
		}
		if t.Days > 0 && g.IntN(2) == 0 {
			t.Hours = 24*t.Days - 12
			t.Only = []events.Window{{Days: []string{"sat"}, At: "22:00", For: events.Millis(time.Hour), Zone: t.Zone}}
		}
		return t
	})}
}

func (g gen) trouble() *events.Trouble {
	k := events.TroubleKey{Kind: pick(g, events.TroubleKinds)}
	if k.Kind == events.TroubleNode || k.Kind == events.TroubleDisk || k.Kind == events.TroubleCrashes {
		k.Node = g.node()
	}
	id, event, step := events.TroubleID(k, g.time()), pick(g, []events.TroubleEvent{events.Began, events.Ended}), 1
	if event != events.Began {
		step += 1 + g.IntN(9)
	}
	t := &events.Trouble{
		ID: events.TroubleEventID(id, step), Trouble: id, Step: step, TroubleKey: k, Event: event, Time: g.time(), Began: g.time(),
		Reason: g.text(3000), By: g.text(300), Code: g.from(lower, 0, 20), Quotes: g.from(lower, 0, 20),
	}
	if k.Kind == events.TroubleBlind && event == events.Began {
		for range 1 + g.IntN(300) {
			t.Checks = append(t.Checks, events.BlindCheck{Check: g.check(), Able: g.IntN(3), Agree: 1 + g.IntN(4), Reason: g.text(2000)})
		}
	}
	if k.Kind == events.TroubleReach && event == events.Began {
		t.Recipients = []string{events.EverybodyByMail, g.recipient()}
	}
	return t
}

// outageLike returns a copy of o, because Encode changes what it encodes.
func (g gen) outageLike(o *events.Outage) *events.Outage {
	c := *o
	return &c
}
