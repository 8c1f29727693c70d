package backtester

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// wantBacktest wants each text in the report about an edit. One that begins with ! must not be there.
func (p *past) wantBacktest(t *testing.T, edit func(), texts ...string) {
	t.Helper()
	inForce := p.catalog()
	inForce.Definitions()
	p.files.Checks, p.files.Recipients = slices.Clone(p.files.Checks), slices.Clone(p.files.Recipients)
	edit()
	r, err := usual.Try(&p.History, inForce, p.catalog(), always)
	if err != nil {
		t.Fatal(err)
	}
	got := strings.Join(r.Lines(), "\n") + "\n"
	for _, want := range texts {
		if text, unwanted := strings.CutPrefix(want, "!"); strings.Contains(got, text) == unwanted {
			t.Errorf("want %q in\n%s", want, got)
		}
	}
}

const allClear, noAllClear = "  no difference\n", "!" + allClear

func TestALineThatHasNotBegunHidesNoOther(t *testing.T) {
	rota := func(lines ...events.Turn) []events.Rota { return []events.Rota{{Name: "ops", Turns: lines}} }
	line := func(first, at, who string) events.Turn {
		return events.Turn{Days: 7, First: first, At: at, People: []string{who}}
	}
	june, january := line("2026-06-01", "09:00", bob), line("2026-01-05", "09:00", ann)
	moved := june
	moved.Line, moved.Because = 7, "a comment"
	const future = "only begins or ends later, so it wasn't tried in full: oncall.d/ops"
	for name, c := range map[string]struct {
		after []events.Rota
		want  []string
	}{
		"another person today": {rota(june, line("2026-01-05", "09:00", cat)), []string{"goes to cat", "!" + future, "!has a turn"}},
		"nobody until June":    {rota(june), []string{"nobody has a turn yet"}},
		"a typo in the year":   {rota(june, line("2027-01-05", "09:00", ann)), []string{"nobody has a turn yet", future}},
		"another one in June":  {rota(line("2026-06-01", "09:00", cat), january), []string{future}},
		"nobody new in June":   {rota(january), []string{future}},
		"only a comment":       {rota(moved, january), []string{allClear}},
		"it has just begun":    {rota(june, line("2026-03-11", "12:00", cat), january), []string{"goes to cat", "!" + future}},
		"it is about to begin": {rota(june, line("2026-03-11", "12:01", cat), january), []string{"!goes to", future}},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPast(to("rota/ops"))
			p.files.Rotas = rota(june, january)
			p.down(www, hour, 2*hour)
			p.wantBacktest(t, func() { p.files.Rotas = c.after }, c.want...)
		})
	}
}

func TestDatesAfterTheHistoryAreNamed(t *testing.T) {
	for until, want := range map[time.Duration]string{10 * day: allClear, 11 * day: "in full: "} {
		from, end := noon.Add(9*day), noon.Add(until)
		dates := []events.Window{{From: from, Until: end}}
		for _, edit := range []func(*past){
			func(p *past) { p.files.Hosts = []events.HostFile{{Host: "www", Windows: dates, Planned: noon}} },
			func(p *past) { p.files.Recipients[0].When = dates },
			func(p *past) {
				p.files.Rotas = []events.Rota{{Name: "ops", Turns: []events.Turn{{Window: dates[0], People: []string{bob}}}}}
			},
			func(p *past) {
				p.files.Logins.People = []events.Person{{Name: "ann", Away: []events.Absence{{From: from, Until: end}}}}
			},
		} {
			p := newPast(to(ann))
			p.wantBacktest(t, func() { edit(p) }, want)
		}
	}
}

func TestWhatNoRunCanShowIsNamed(t *testing.T) {
	const call = "alert.d/call/ann "
	for want, edit := range map[string]func(*past, *events.Recipient){
		allClear:                          func(_ *past, r *events.Recipient) { r.Edited = noon },
		call + "(else)":                   func(_ *past, r *events.Recipient) { r.Else = nil },
		call + "(the channel's settings)": func(_ *past, r *events.Recipient) { r.Sealed = "other" },
		call + "(warnings)":               func(_ *past, r *events.Recipient) { r.Warnings = events.WarningsNow },
		call + "(turn_reminder)":          func(_ *past, r *events.Recipient) { r.TurnReminder = events.Millis(hour) },
		call + "(operator)":               func(_ *past, r *events.Recipient) { r.Operator = false },
		call + "(operator, else, the ":    func(p *past, _ *events.Recipient) { p.files.Recipients = nil },
		"secrets.d/token": func(p *past, _ *events.Recipient) {
			p.files.Secrets = []events.Secret{{Name: "token", Sealed: "other"}}
		},
		"cluster.yaml": func(p *past, _ *events.Recipient) { p.files.Cluster = &events.Cluster{SMTPURL: "smtp://a"} },
		"with another key": func(p *past, _ *events.Recipient) {
			p.files.Inbound = []events.Inbound{{Name: prometheus, KeyHash: "a"}}
		},
	} {
		p := newPast(events.Recipient{Address: "call/ann", Else: []string{bob}, Sealed: "one", Operator: true})
		p.files.Secrets = []events.Secret{{Name: "token", Sealed: "one"}}
		p.wantBacktest(t, func() { edit(p, &p.files.Recipients[0]) }, want)
	}
}

// The check runs every 5 minutes, so it may have been up for almost that long when its outage ended.
func TestAnOutageMayHaveBeenShorterThanStored(t *testing.T) {
	const gap = "may have been shorter than for: www/ssh"
	for length, want := range map[time.Duration]string{minute - second: "!" + gap, minute: gap, 6*minute - second: gap, 6 * minute: "!" + gap} {
		p := newPast(to(ann))
		p.def(www).Interval = events.Millis(5 * minute)
		p.down(www, hour, hour+length)
		p.wantBacktest(t, func() { p.def(www).For = events.Millis(minute) }, want)
		p.wantBacktest(t, func() {}, allClear)
		p.wantBacktest(t, func() { p.def(www).For = 0 }, want)
	}
}

func TestWhatForSpares(t *testing.T) {
	p := newPast(to(ann))
	p.down(www, hour, hour+55*minute)
	p.down(www, 5*hour, 5*hour+5*second)
	p.down(www, 10*day-20*minute, open)
	p.wantBacktest(t, func() { p.def(www).For = events.Millis(hour) },
		"  2 outages notify nobody, because they were shorter than 1 h; the longest lasted 55 min (hosts.d/www/ssh)",
		"  1 outage of 20 min so far still waits, because it has to last 1 h: www/ssh, 11 Mar 11:40 UTC")
}

func TestOutagesOfWhatIsGoneDoNotCountAsTried(t *testing.T) {
	p := newPast(to(ann))
	p.down("old/ssh", hour, 2*hour)
	p.down(www, hour, 2*hour)
	p.wantBacktest(t, func() {}, "(1 outage, 0 alerts)", "1 outage of checks or senders that no longer exist", noAllClear)
}

func TestAnOutageThatLastsIntoTheHistoryCounts(t *testing.T) {
	p := newPast(to(ann))
	p.down(www, -5*day, open)
	p.down(db, -hour, 0)
	p.wantBacktest(t, func() { p.def(www).NoRecipients, p.def(db).NoRecipients = true, true },
		"(1 outage, 0 alerts)", "1 outage of 15 d so far notifies nobody", "24 Feb", "!is notified")
}
