package store

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/shifts"
	"github.com/dmonitor/dmonitor/internal/store/files"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Each size from which a share is estimated is what a usual record takes of a real stream, rounded up.
func TestEstimatedSizesAreThoseOfUsualRecords(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		ctx, b := t.Context(), faketime.Member(t).Bus(0)
		used := func() int {
			bytes, _, err := b.Size(ctx, events.StreamRecords)
			if err != nil {
				t.Fatal(err)
			}
			return int(bytes) //nolint:gosec // small
		}
		samples := usual{rand.New(rand.NewPCG(1, 2))}.samples(t) //nolint:gosec // no secret
		for _, r := range kinds {
			if len(samples[r.name]) != len(r.share.usages) {
				t.Errorf("%s has %d samples, want one for each of its %d usages", r.name, len(samples[r.name]), len(r.share.usages))
				continue
			}
			for i, l := range r.share.usages {
				before := used()
				if err := samples[r.name][i](ctx, b); err != nil {
					t.Errorf("%s: %v", r.name, err)
				}
				if size := used() - before; size > l.each || size < l.each*3/4 {
					t.Errorf("%s: sample %d takes %d bytes, but the table estimates %d", r.name, i+1, size, l.each)
				}
			}
		}
	})
}

// sample stores one record.
type sample func(context.Context, *bus.Bus) error

func sampleOf[T any](k kind[T], name string, value T) sample {
	return func(ctx context.Context, b *bus.Bus) error { return k.at(b, name).Put(ctx, value, 0) }
}

func sampleFinding(f events.Finding) sample {
	return func(ctx context.Context, b *bus.Bus) error { _, err := b.PutFinding(ctx, f, 0); return err }
}

// usual makes up records. Their ids and figures are random, because equal ones would pack too well.
type usual struct{ *rand.Rand }

const aDay = 24 * time.Hour

// samples returns one sample for each usage of each kind, in the order of the usages.
func (u usual) samples(t *testing.T) map[events.RecordKind][]sample {
	t.Helper()
	openAlert, endedAlert := u.alerts()
	digest := events.Digest{Recipient: "ann.miller@example.com", From: sampleTime, Until: sampleTime.Add(aDay), Written: sampleTime.Add(aDay)}
	update := customer.Update{
		ID: u.id(8), Incident: u.id(8), Page: "shop", Time: u.moment(), By: "ann.miller", Stage: customer.Identified, Text: strings.Repeat("text ", 50),
	}
	planned := customer.Planned{
		Page: "shop",
		ID:   u.id(16), Text: strings.Repeat("text ", 20), From: sampleTime, Until: sampleTime,
	}
	var bundle events.Bundle
	var replies phone.Replies
	for i := range 10 {
		planned.Checks = append(planned.Checks, usualCheck(i))
		bundle.Outages = append(bundle.Outages, events.Bundled{Outage: u.id(16), Check: usualCheck(i)})
		replies.Handled = append(replies.Handled, u.id(34))
		replies.Spent = append(replies.Spent, u.moment())
	}
	spent := keptSpent{Spent{ID: strings.Repeat("A", 26), Until: u.moment()}, 30 * aDay}
	const sealedChain = 6000 // a key and two certificates in PEM, encrypted, in base64
	return map[events.RecordKind][]sample{
		historyKind.name:     {sampleOf(historyKind, "git", u.history())},
		alertKind.name:       {sampleOf(alertKind, openAlert.ID, openAlert), sampleOf(alertKind, endedAlert.ID, endedAlert)},
		heardKind.name:       {sampleOf(heardKind, u.id(16), "heard")},
		callsKind.name:       {sampleOf(callsKind, u.id(16), u.calls())},
		repliesKind.name:     {sampleOf(repliesKind, u.id(16), replies)},
		shiftsKind.name:      {sampleOf(shiftsKind, u.id(32), u.shifts())},
		servedKind.name:      {sampleOf(servedKind, "2026-03", u.served())},
		pageKind.name:        {sampleOf(pageKind, "shop", u.page(t, events.MaxComponents, customer.Days)), sampleOf(pageKind, "acme", u.page(t, 1, 12))},
		updateKind.name:      {sampleOf(updateKind, u.id(17), update)},
		maintenanceKind.name: {sampleOf(maintenanceKind, planned.ID, planned)},
		departureKind.name:   {sampleOf(departureKind, u.id(32), customer.Departure{Outage: u.id(16), Group: "web", Host: usualCheck(0).Host})},
		spentKind.name:       {sampleOf(spentKind, spent.ID, spent)},
		feedKind.name:        {sampleOf(feedKind, "ann.miller", u.id(120))},
		certificateKind.name: {sampleOf(certificateKind, u.id(32), SealedCertificate{u.id(sealedChain), 90 * aDay})},
		formatKind.name:      {sampleOf(formatKind, "frankfurt-1", 7)},
		events.RecordFinding: {sampleFinding(u.warning(false)), sampleFinding(u.warning(true)), sampleFinding(u.finding())},
		events.RecordWaiting: {func(ctx context.Context, b *bus.Bus) error { return b.PutWaiting(ctx, usualWaiting(digest.Recipient)) }},
		events.RecordDigest:  {func(ctx context.Context, b *bus.Bus) error { _, err := b.PutDigest(ctx, digest, 0); return err }},
		events.RecordBundle:  {func(ctx context.Context, b *bus.Bus) error { return b.Bundles().Put(ctx, bundle) }},
		events.RecordMonth:   {func(ctx context.Context, b *bus.Bus) error { return b.PutMonth(ctx, u.month()) }},
		"restored":           {u.restored},
	}
}

var usualNodes = []string{"fra", "nyc", "sgp"}

// usualCheck returns one of five checks on a host.
func usualCheck(i int) events.Check {
	return events.Check{Host: fmt.Sprintf("www%d.example.com", i/5), Test: []string{"disk", "https", "load", "ping", "ssh"}[i%5]}
}

func usualVotes(vote events.Vote, status events.Status, output string) (all []events.NodeVote) {
	for _, node := range usualNodes {
		all = append(all, events.NodeVote{Node: node, Site: node, Vote: vote, Status: status, Output: output, Time: sampleTime})
	}
	return all
}

// usualWaiting returns the record of a notification that a mail server has put off.
func usualWaiting(recipient string) events.Waiting {
	id := events.OutageID(sampleCheck, "round")
	o := events.Outage{
		ID: events.EventID(id, events.Opened), Outage: id, Event: events.Opened, Check: sampleCheck, Time: sampleTime, Opened: sampleTime,
		Agree: 2, Able: 3, Round: id, Reason: "3 of 3 nodes say down in one round", By: "fra",
		Votes: usualVotes(events.Down, events.Fail, "FAIL connect to 192.0.2.1 port 22: connection refused"),
	}
	n := events.Notice{ID: events.NoticeID(id, o.Event, recipient), Recipient: recipient, Created: sampleTime, Outage: o}
	n.Waited = &events.Waited{Round: 1, Attempts: 1, Since: sampleTime, Server: "mail.example.com:587", Failure: "RCPT TO: 452 4.2.2 Mailbox full"}
	return events.Waiting{Notice: n, For: events.ForRecipient, Due: sampleTime.Add(time.Minute), Tried: sampleTime, By: "fra"}
}

func (u usual) id(digits int) string {
	id := make([]byte, digits)
	for i := range id {
		id[i] = "0123456789abcdef"[u.IntN(16)]
	}
	return string(id)
}

func (u usual) millis(most time.Duration) events.Millis {
	return events.Millis(time.Duration(u.Int64N(int64(most))).Truncate(time.Millisecond))
}

// moment returns a time in the month of sampleTime.
func (u usual) moment() time.Time { return sampleTime.Add(u.millis(25 * aDay).Duration()) }

// alertText returns what Prometheus says about a disk, and the check that stands for it.
func (u usual) alertText() (*events.Alert, events.Check) {
	text := &events.Alert{Title: "Filesystem has less than 5% space left on www1.example.com", Severity: "warning"}
	text.Description = strings.Repeat("text ", 40)
	for i := range 8 {
		text.Labels = append(text.Labels, events.AlertLabel{Name: fmt.Sprint("label_no", i), Value: u.id(16)})
	}
	text.Links = []events.AlertLink{{Text: "source", URL: "https://prometheus.example.com/graph?g0.expr=" + u.id(120)}}
	return text, events.Check{Host: "www1.example.com", Test: "disk-space" + events.AlertMark + u.id(events.AlertDigits)}
}

// alerts returns an alert that its sender has repeated, and one that it has also resolved.
func (u usual) alerts() (open, ended alert.Record) {
	text, check := u.alertText()
	fired := alert.Mark{Action: alert.Fire, At: u.moment(), Node: "fra", Said: u.moment(), Check: check, Severity: text.Severity, Format: 7}
	resolved := alert.Mark{Action: alert.Resolve, At: u.moment(), Node: "fra", Said: u.moment(), Format: 7}
	open = alert.Record{
		ID: check.AlertID(), Sender: "prometheus", Marks: []alert.Mark{fired, fired}, Alert: text, Check: check, Worded: fired.At, Latest: fired.At,
	}
	ended = alert.Record{
		ID: u.id(events.AlertDigits), Sender: open.Sender, Marks: []alert.Mark{fired, fired, resolved}, Latest: resolved.At, Done: resolved.At,
	}
	return open, ended
}

// warning returns the finding of an alert.
func (u usual) warning(ended bool) events.Finding {
	text, check := u.alertText()
	f := events.Finding{
		Kind: events.FindingWarning, Check: check, Since: u.moment(), Noted: u.moment(), Output: text.Title, By: "fra", ReportedBy: "prometheus",
		Alert: text, Votes: usualVotes(events.Up, events.Warning, text.Title)[:1],
	}
	if ended {
		f.Ended = u.moment()
		f.Alert = &events.Alert{Title: text.Title, Severity: text.Severity}
	}
	return f
}

// finding returns the warning of a check.
func (u usual) finding() events.Finding {
	const output = "WARNING the certificate of www.example.com expires in 13 days"
	return events.Finding{
		Kind: events.FindingWarning, Check: usualCheck(1), Since: u.moment(), Noted: u.moment(), Output: output, Texts: []string{output}, By: "fra",
		Votes: usualVotes(events.Up, events.Warning, output),
	}
}

// history returns as many versions as a source may have. Each changes two files.
func (u usual) history() History {
	h := History{Source: "git"}
	for i := range maxVersions {
		v := Version{Number: i + 1, Time: u.moment(), By: "ann.miller", Files: 5000, Slots: map[int]slot{}}
		for n := range 2 {
			v.Changes = append(v.Changes, files.Change{Path: "hosts.d/www1.example.com/https", Action: "changed"})
			v.Slots[n] = slot{Pieces: []string{u.id(20)}, Bytes: 10_000, Files: 40}
		}
		v.Counts = map[files.Action]int{"changed": len(v.Changes)}
		h.Versions = append(h.Versions, v)
	}
	return h
}

// calls returns three calls within an hour.
func (u usual) calls() (log phone.Log) {
	for i := range 3 {
		at := u.moment()
		log.Calls = append(log.Calls, phone.Call{
			ID: u.id(16), Begun: at, Dialed: at, Answered: at, Ended: at, Newest: at, SID: u.id(34), Status: "completed", Named: 1,
			Page: "https://monitor.example.com", Outages: []phone.Outage{{ID: u.id(16), Check: usualCheck(i)}},
		})
	}
	return log
}

// shifts returns a rota of ten people that changes each day.
func (u usual) shifts() shifts.Record {
	r := shifts.Record{Name: "ops", From: sampleTime, Since: sampleTime}
	for range 10 {
		name := u.id(8)
		r.Plan.Members = append(r.Plan.Members, shifts.Member{Recipient: "person/" + name, Steps: []string{"call/" + name}, Zone: "Europe/Berlin"})
	}
	for i := range int(shifts.Kept / aDay) {
		from := sampleTime.AddDate(0, 0, i)
		r.Shifts = append(r.Shifts, shifts.Shift{From: from, Until: from.Add(aDay), People: []string{r.Plan.Members[i%10].Recipient}})
	}
	return r
}

// served returns a month in which everybody was on call.
func (u usual) served() shifts.Report {
	r := shifts.Report{Month: "2026-03"}
	for i := range largePeople {
		name, onCall := u.id(8), events.Millis(time.Duration(u.IntN(200))*time.Hour)
		r.People = append(r.People, shifts.Line{
			Name: name, Recipient: "person/" + name, Zone: "Europe/Berlin", OnCall: onCall, Rotas: []shifts.Share{{Rota: fmt.Sprint("team", i/10), OnCall: onCall}},
			ByDay: u.IntN(20), ByNight: u.IntN(5), Nights: u.IntN(5), Acknowledged: u.IntN(20), Median: u.millis(time.Hour),
		})
	}
	return r
}

// page returns a page with some components, and an incident on each of some days. Only JSON can make the parts of a customer.Record.
func (u usual) page(t *testing.T, parts, badDays int) (r customer.Record) {
	t.Helper()
	var components, days, incidents []string
	for i := range customer.Days {
		days = append(days, fmt.Sprintf(`%q:{"up_ms":86400000}`, sampleTime.AddDate(0, 0, i).Format(time.DateOnly)))
		if i >= badDays {
			continue
		}
		var entries []string
		for range 4 {
			entries = append(entries, fmt.Sprintf(`{"id":%q,"time":%q,"status":"identified","title":"The shop is down","states":["major"]}`,
				u.id(8), u.moment().Format(time.RFC3339)))
		}
		incidents = append(incidents, fmt.Sprintf(`{"id":%q,"title":"The shop is down","entries":[%s]}`, u.id(8), strings.Join(entries, ",")))
	}
	for i := range parts {
		components = append(components, fmt.Sprintf(`{"id":"part%d","key":"part%[1]d","patterns":%q,"meaning":%q,"days":{%s}}`,
			i, u.id(16), u.id(16), strings.Join(days, ",")))
	}
	text := fmt.Sprintf(`{"v":1,"components":[%s],"incidents":[%s]}`, strings.Join(components, ","), strings.Join(incidents, ","))
	if err := json.Unmarshal([]byte(text), &r); err != nil {
		t.Fatal(err)
	}
	return r
}

// month returns one part of the totals of the large cluster. One check in five has had an outage.
func (u usual) month() events.Month {
	m := events.Month{Month: events.MonthOf(sampleTime), By: "fra"}
	for i := range largeChecks {
		total := events.MonthTotal{Check: usualCheck(i), Target: 99.9, Up: events.Millis(31 * aDay)}
		if events.MonthPart(total.Check) != m.Part {
			continue
		}
		if u.IntN(5) == 0 {
			total.Outages = 1
			total.Down = u.millis(time.Hour) + events.Millis(time.Second)
			total.Up -= total.Down
			from := u.moment()
			until := from.Add(total.Down.Duration())
			total.Longest = []events.MonthOutage{{From: from, Until: until}}
			total.Downtimes = []events.Downtime{{From: from, Until: until, Down: total.Down}}
		}
		m.Checks = append(m.Checks, total)
	}
	return m
}

// restored stores one part of an hour of the large cluster, packed as internal/bus does when it restores a backup.
func (u usual) restored(ctx context.Context, b *bus.Bus) error {
	hour := events.Summaries{Period: events.Hour, From: sampleTime.Truncate(time.Hour)}
	for i := range largeChecks / events.SummaryParts {
		s := events.Summary{Period: hour.Period, Check: usualCheck(i * events.SummaryParts), From: hour.From, Up: u.millis(time.Hour), By: "fra"}
		for _, node := range usualNodes {
			n := events.NodeSummary{Node: node, Up: 30, Min: u.millis(time.Second), P50: u.millis(time.Second), P95: u.millis(time.Second)}
			n.Max = u.millis(time.Second)
			for range 5 {
				n.Slots = append(n.Slots, u.IntN(100))
				n.Counts = append(n.Counts, u.IntN(12))
			}
			s.Nodes = append(s.Nodes, n)
		}
		hour.Checks = append(hour.Checks, s)
	}
	data, err := packedJSON(marshal[events.Summaries]).encode(hour)
	if err != nil {
		return err
	}
	return b.Store(ctx, events.RecordSubject("restored", "2026-03-04T05-part0"), data)
}
