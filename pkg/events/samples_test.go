package events_test

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// The samples are real messages of every kind, which together tell one story. The golden files, and so the documentation, are made from
// them.
type sample struct {
	name    string // of the golden file
	message events.Message
	again   func(subject string, data []byte) (events.Message, error) // Decode for this kind of message
}

func decoder[T any, P interface {
	*T
	events.Message
}](subject string, data []byte,
) (events.Message, error) {
	m, err := events.Decode[T, P](subject, data)
	return P(&m), err
}

var (
	ssh   = events.Check{Host: "www.example.com", Test: "ssh"}
	noon  = time.Date(2026, 3, 14, 12, 0, 0, 0, time.UTC)
	round = events.JobID(ssh, "tokyo-1", noon)
)

func at(d time.Duration) time.Time { return noon.Add(d) }

const ms = time.Millisecond

func samples() []sample {
	opened, closed, removed := openedOutage(), closedOutage(), removedOutage()
	return []sample{
		{"job", sampleJob(), decoder[events.Job]},
		{"confirmation", sampleConfirmation(), decoder[events.Confirmation]},
		{"result", sampleResult(), decoder[events.Result]},
		{"trace", sampleTrace(), decoder[events.Trace]},
		{"presence", samplePresence(), decoder[events.Presence]},
		{"contribution", sampleContribution(), decoder[events.Contribution]},
		{"contribution-pieces", sampleRoot(), decoder[events.Contribution]},
		{"contribution-oauth", sampleOAuth(), decoder[events.Contribution]},
		{"contribution-pages", samplePages(), decoder[events.Contribution]},
		{"contribution-page-mail", samplePageMail(), decoder[events.Contribution]},
		{"outage-opened", &opened, decoder[events.Outage]},
		{"outage-closed", &closed, decoder[events.Outage]},
		{"outage-removed", &removed, decoder[events.Outage]},
		{"notice", sampleNotice(), decoder[events.Notice]},
		{"waiting", sampleWaiting(), decoder[events.Waiting]},
		{"finding", sampleFinding(), decoder[events.Finding]},
		{"bundle", &events.Bundle{Outages: []events.Bundled{
			{Outage: "5e91d4e7618e9e83", Check: ssh}, {Outage: "0c7d2b9a41f6e358", Host: ssh.Host, Test: "https"},
		}}, decoder[events.Bundle]},
		{"digest", &events.Digest{Recipient: "ops@example.com", From: at(-76 * time.Hour), Until: at(-4 * time.Hour)}, decoder[events.Digest]},
		{"delivery", sampleDelivery(), decoder[events.Delivery]},
		{"trouble-began", sampleBlind(), decoder[events.Trouble]},
		{"trouble-ended", sampleNodeBack(), decoder[events.Trouble]},
		{"notice-trouble", sampleTroubleNotice(), decoder[events.Notice]},
		{"notice-remark", sampleReminder(), decoder[events.Notice]},
		{"notice-incident", sampleWarningEnds(), decoder[events.Notice]},
		{"notice-bulletin", sampleDigest(), decoder[events.Notice]},
		{"uncommitted", &events.Uncommitted{By: "tokyo-1", Since: at(90 * ms), Outage: &opened}, decoder[events.Uncommitted]},
		{"told", sampleTold(), decoder[events.Told]},
		{"remark", sampleRemark(), decoder[events.Remark]},
		{"silence", sampleSilence(), decoder[events.Silence]},
		{"round", sampleRound(), decoder[events.Round]},
		{"summaries", sampleSummaries(), decoder[events.Summaries]},
		{"month", sampleMonth(), decoder[events.Month]},
		{"told-ask", &events.ToldAsk{By: "frankfurt-1", About: events.OutageSubject(events.Opened, ssh)}, decoder[events.ToldAsk]},
	}
}

func sampleBlind() *events.Trouble {
	k := events.TroubleKey{Kind: events.TroubleBlind}
	id := events.TroubleID(k, noon)
	return &events.Trouble{
		ID: events.TroubleEventID(id, 1), Trouble: id, Step: 1, TroubleKey: k, Event: events.Began, Time: noon, Began: at(-2 * time.Minute),
		Checks: []events.BlindCheck{{Check: ssh, Able: 1, Agree: 2, Reason: "only tokyo can run this check; 2 sites needed; frankfurt-1 is down"}},
		Code:   "plain", Total: 1, Reason: "too few nodes can run www.example.com/ssh: only tokyo can run this check; 2 sites needed; frankfurt-1 is down", By: "tokyo-1",
	}
}

func sampleNodeBack() *events.Trouble {
	k := events.TroubleKey{Kind: events.TroubleNode, Node: "frankfurt-1"}
	id := events.TroubleID(k, noon)
	return &events.Trouble{
		ID: events.TroubleEventID(id, 2), Trouble: id, Step: 2, TroubleKey: k, Event: events.Ended, Time: at(time.Hour), Began: at(-time.Minute),
		Reason: "node frankfurt-1 is up again, after 5m0s", By: "tokyo-1",
	}
}

func sampleTroubleNotice() *events.Notice {
	t := sampleBlind()
	return &events.Notice{
		ID: events.TroubleNoticeID(t.ID, "ops@example.com"), Recipient: "ops@example.com", Created: at(50 * ms), Trouble: t,
	}
}

func sampleReminder() *events.Notice {
	o := openedOutage()
	r := &events.Remark{
		V: 1, ID: events.RemarkID(o.Outage, events.Reminded, 2), Outage: o.Outage, Check: ssh, Kind: events.Reminded, Step: 2, Time: at(8 * time.Hour),
		By: "virginia-1", Reason: "it is still down, and nobody has acknowledged it",
	}
	return &events.Notice{
		ID: events.RemarkNoticeID(r.ID, "ops@example.com"), Recipient: "ops@example.com", Created: at(8*time.Hour + 50*ms), Outage: o, Remark: r,
		HostNote: "Rack 4, behind the small firewall", Runbook: "https://wiki.example.com/www",
	}
}

func sampleFinding() *events.Finding {
	votes := slices.Clone(openedOutage().Votes)[:2]
	for i := range votes {
		votes[i].Vote, votes[i].Status, votes[i].Output = events.Up, events.Warning, "WARNING certificate expires in 13 days"
	}
	return &events.Finding{
		Kind: events.FindingWarning, Host: "www.example.com", Test: "https", Since: noon, Noted: noon, Output: votes[0].Output,
		Texts: []string{"warning certificate expire in day"}, Votes: votes, By: "tokyo-1",
	}
}

func sampleWarningEnds() *events.Notice {
	b := &events.Bulletin{
		Key: "warning-7c1e-ended", Kind: events.BulletinWarning, Title: "OK https on www.example.com", Text: "The warning has ended.\n",
		Time: at(43 * time.Hour), Incident: "warning-7c1e", Ends: true,
	}
	return &events.Notice{ID: events.BulletinNoticeID(b.Key, "pagerduty/web"), Recipient: "pagerduty/web", Created: at(43*time.Hour + 50*ms), Bulletin: b}
}

func sampleDigest() *events.Notice {
	b := &events.Bulletin{
		Key: "digest-2026-03-16", Kind: events.BulletinDigest, Title: "Warnings: 1 new",
		Text: "New since Friday:\n\n  www.example.com/https  certificate expires in 13 days\n", Time: at(43 * time.Hour),
	}
	return &events.Notice{ID: events.BulletinNoticeID(b.Key, "ops@example.com"), Recipient: "ops@example.com", Created: at(43*time.Hour + 50*ms), Bulletin: b}
}

func sampleRemark() *events.Remark {
	outage := events.OutageID(ssh, round)
	return &events.Remark{
		ID: events.RemarkID(outage, events.Suppressed, 1), Outage: outage, Check: ssh, Kind: events.Suppressed, Step: 1,
		Event: events.Opened, Cause: events.BySilence, Until: at(time.Hour), Time: at(150 * ms), By: "virginia-1",
		Code: "plain", Reason: "ann silenced www.example.com/* until 13:00 UTC: new firewall",
	}
}

func sampleSilence() *events.Silence {
	return &events.Silence{
		ID: "k3v9", Pattern: "www.example.com/*", From: at(-time.Hour), Until: at(time.Hour), Because: "new firewall", By: "ann",
	}
}

func sampleRound() *events.Round {
	o := openedOutage()
	votes := slices.Clone(o.Votes)
	votes[0].Vote, votes[0].Status, votes[0].Output = events.Up, events.OK, "OK"
	return &events.Round{
		ID: round, Check: ssh, Verdict: events.Dismissed, Started: at(60 * ms), Ended: at(140 * ms), Agree: 2, Able: 3, Votes: votes,
		Reason: "only tokyo-1 reports DOWN; frankfurt-1 reports UP", By: "tokyo-1",
	}
}

func sampleSummaries() *events.Summaries {
	s := events.Summary{
		Period: events.Hour, Check: ssh, From: noon, Up: events.Millis(55 * time.Minute), Down: events.Millis(5 * time.Minute),
		Nodes: []events.NodeSummary{{
			Node: "tokyo-1", Up: 55, Down: 5, Min: events.Millis(41 * ms), P50: events.Millis(48 * ms), P95: events.Millis(60 * ms),
			Max: events.Millis(71 * ms), Slots: []int{40, 41, 44}, Counts: []int{50, 4, 1},
		}},
		By: "tokyo-1",
	}
	return &events.Summaries{Period: s.Period, Part: events.SummaryPart(ssh), From: s.From, Checks: []events.Summary{s}}
}

func sampleMonth() *events.Month {
	return &events.Month{Month: "2026-03", Part: events.MonthPart(ssh), By: "tokyo-1", Checks: []events.MonthTotal{{
		Check: ssh, Target: 99.9, Up: events.Millis(742 * time.Hour), Down: events.Millis(time.Hour), Silenced: events.Millis(time.Hour),
		Outages: 1, Longest: []events.MonthOutage{{From: noon, Until: at(2 * time.Hour)}},
	}}}
}

func sampleHosts() []events.HostFile {
	return []events.HostFile{{
		Host: "www.example.com", Address: "192.0.2.7", Parents: []string{"gw.example.com/ping"}, Note: "Rack 4, behind the small firewall",
		Runbook: "https://wiki.example.com/www", Edited: at(-24 * time.Hour),
		Planned: at(-23 * time.Hour), Windows: []events.Window{
			{From: at(8 * time.Hour), Until: at(10 * time.Hour), Because: "new kernel"},
			{Days: []string{"sun"}, At: "02:00", For: events.Millis(time.Hour), Zone: "Europe/Berlin"},
		},
		Groups: []string{"web"}, PlannedGroup: "web",
	}}
}

func sampleTold() *events.Told {
	o := openedOutage()
	return &events.Told{
		By: "tokyo-1", About: events.OutageSubject(events.Opened, ssh), Event: o.ID, Recipients: []string{"ops@example.com"},
		Decided: o.Time, Time: at(33 * time.Second),
	}
}

func sampleRun() events.Run {
	return events.Run{Check: ssh, Plugin: "ssh", Args: []string{"-p", "2222", "www.example.com"}, Timeout: events.Millis(10 * time.Second)}
}

func sampleJob() *events.Job {
	return &events.Job{ID: round, Node: "tokyo-1", Run: sampleRun(), Interval: events.Millis(time.Minute), Due: noon}
}

func sampleConfirmation() *events.Confirmation {
	return &events.Confirmation{ID: round, Nodes: []string{"frankfurt-1", "virginia-1"}, Run: sampleRun()}
}

func sampleResult() *events.Result {
	low := 0.0
	return &events.Result{
		ID: events.ConfirmedID(round, "frankfurt-1"), Confirms: round, Node: "frankfurt-1", Site: "frankfurt",
		Check: ssh, Status: events.Fail, Output: "FAIL connection refused", Detail: "tried 192.0.2.7:2222",
		Perf:    []events.Perf{{Label: "time", Value: 0.0512, Unit: "s", Warn: "1", Crit: "5", Min: &low}},
		Started: at(80 * ms), Elapsed: events.Millis(51_200 * time.Microsecond),
	}
}

func samplePresence() *events.Presence {
	return &events.Presence{
		Node: "frankfurt-1", Site: "frankfurt", Version: "1.0.0", Instance: "6f1d0c52",
		Plugins: []string{"http", "ping", "ssh"}, Running: 1, Late: 0,
		Withheld:  []events.Withheld{{Plugin: "icmp", Why: "it can't reach 127.0.0.1 itself"}},
		SiteProof: "mfrggzdfmztwq2lknnwg23tpoa", Arbiter: true,
	}
}

func sampleDefinition() events.Definition {
	return events.Definition{
		Run: sampleRun(), Interval: events.Millis(time.Minute), Agree: 2, Nodes: []string{"frankfurt-1", "tokyo-1", "virginia-1"},
		Recipients: []string{"ops@example.com"}, Note: "Ring the data centre: +1 555 0100", Remind: events.Millis(4 * time.Hour),
		Target: 99.9, Sites: 2, Group: "web", Edited: at(-48 * time.Hour),
	}
}

func sampleContribution() *events.Contribution {
	return &events.Contribution{
		Node: "tokyo-1", Checks: []events.Definition{sampleDefinition()},
		Recipients: []events.Recipient{
			{Address: "ops@example.com", Operator: true, Edited: at(-72 * time.Hour)},
			{Address: "web@example.com", Hosts: []string{"www.*"}, Tests: []string{"http", "ssh"}, Edited: at(-24 * time.Hour)},
			{Address: "group@example.com", Hosts: []string{"@web", "www.*"}, Edited: at(-24 * time.Hour)},
		},
		OnCall: []events.Recipient{{
			Address: "rota/ops", Hosts: []string{"www.*"}, After: events.Millis(15 * time.Minute), Edited: at(-24 * time.Hour),
			When: []events.Window{{Days: []string{"sat", "sun"}, At: "00:00", For: events.Millis(24 * time.Hour), Zone: "Europe/Berlin"}},
		}},
		Rotas: []events.Rota{{Name: "ops", Zone: "Europe/Berlin", Edited: at(-24 * time.Hour), Turns: []events.Turn{
			{Window: events.Window{From: at(8 * time.Hour), Until: at(10 * time.Hour)}, People: []string{"dave@example.com"}, Because: "swapped with bob", Line: 1},
			{Days: 7, First: "2026-02-02", At: "09:00", Zone: "Europe/Berlin", People: []string{"ann@example.com", "bob@example.com"}, Line: 2},
		}}},
		Revoked: []events.Revocation{
			{Kind: events.CredentialProber, Name: "osaka-1", Before: at(-2 * time.Hour), Because: "the machine was stolen"},
			{Kind: events.CredentialReader, Name: "grafana", Before: at(-3 * time.Hour)},
		},
		Secrets: []events.Secret{{Name: "shop", Sealed: "dmonitor-sealed-1.4f9c2a71.c2VhbGVkIGFuZCBub3QgdGhlIHZhbHVl", Edited: at(-48 * time.Hour)}},
		Hosts:   sampleHosts(),
		Lists: []events.GroupList{{
			Group: "web", Source: "hosts.json", Runs: false, Hosts: 300, Tests: 2,
			Waits: &events.WaitingList{Since: at(-10 * time.Minute), Until: at(50 * time.Minute), Hosts: 12, Gone: 288, Of: 300},
		}},
		Off:  []events.OffCheck{{Host: "www.example.com", Test: "ftp", Edited: at(-24 * time.Hour)}},
		Time: at(-time.Hour),
	}
}

// sampleRoot is the root of a contribution in two pieces.
func sampleRoot() *events.Contribution {
	c := sampleContribution()
	root, pieces := c.Cut(2)
	for i, inUse := range []string{"", "tokyo-1.1.a"} {
		data, err := events.Encode(&pieces[i])
		if err != nil {
			panic(err)
		}
		root.Pieces = append(root.Pieces, events.Piece{Key: events.PieceKey("tokyo-1", i, inUse), Sum: events.PieceSum(data)})
	}
	root.OnCall, root.Rotas, root.Revoked, root.Lists, root.Recipients = nil, nil, nil, nil, root.Recipients[:1]
	root.Secrets = nil
	return &root
}

func openedOutage() events.Outage {
	outage := events.OutageID(ssh, round)
	return events.Outage{
		ID: events.EventID(outage, events.Opened), Outage: outage, Event: events.Opened, Check: ssh,
		Time: at(140 * ms), Opened: at(140 * ms), Agree: 2, Able: 3,
		Votes: []events.NodeVote{
			{
				Node: "frankfurt-1", Site: "frankfurt", Vote: events.Down, Status: events.Fail, Output: "FAIL connection refused",
				Time: at(140 * ms), Elapsed: events.Millis(51_200 * time.Microsecond), Result: events.ConfirmedID(round, "frankfurt-1"),
			},
			{
				Node: "tokyo-1", Site: "tokyo", Vote: events.Down, Status: events.Fail, Output: "FAIL connection refused",
				Time: at(60 * ms), Elapsed: events.Millis(48 * ms), Result: round,
			},
			{Node: "virginia-1", Site: "virginia", Vote: events.None},
		},
		Round: round, Reason: "frankfurt and tokyo report DOWN at the same moment; 2 sites needed", By: "tokyo-1", Note: "Ring the data centre: +1 555 0100",
	}
}

func closedOutage() events.Outage {
	o := openedOutage()
	back := events.JobID(ssh, "virginia-1", at(5*time.Minute))
	o.ID, o.Event = events.EventID(o.Outage, events.Closed), events.Closed
	o.Time, o.Round, o.Reason, o.By = at(5*time.Minute+130*ms), back, "frankfurt, tokyo and virginia report UP; no other site could still report DOWN", "frankfurt-1"
	o.Votes = nil
	for i, node := range []string{"frankfurt", "tokyo", "virginia"} {
		o.Votes = append(o.Votes, events.NodeVote{
			Node: node + "-1", Site: node, Vote: events.Up, Status: events.OK, Output: "OK",
			Time: at(5*time.Minute + time.Duration(130-40*i)*ms), Elapsed: events.Millis(50 * ms),
			Result: events.ConfirmedID(back, node+"-1"),
		})
	}
	o.Votes[2].Result = back
	return o
}

func removedOutage() events.Outage {
	o := openedOutage()
	o.ID, o.Event = events.EventID(o.Outage, events.Removed), events.Removed
	o.Time, o.By, o.Able, o.Votes, o.Round = at(5*time.Minute), "frankfurt-1", 0, []events.NodeVote{}, ""
	o.Reason = "removed from the configuration at 2026-03-01 03:04:00 UTC"
	return o
}

func sampleNotice() *events.Notice {
	o := openedOutage()
	return &events.Notice{
		ID:        events.NoticeID(o.Outage, o.Event, "ops@example.com"),
		Recipient: "ops@example.com", Created: at(150 * ms), Outage: o,
	}
}

func sampleWaiting() *events.Waiting {
	n := sampleNotice()
	n.Waited = &events.Waited{
		Round: 2, Attempts: 2, Since: n.Created, Server: "smtp://mail.example.com:25",
		Failure: "connect: dial tcp 192.0.2.25:25: connect: connection refused",
	}
	return &events.Waiting{Notice: *n, For: events.ForServer, Due: at(20 * time.Second), Tried: at(10 * time.Second), By: "tokyo-1"}
}

func sampleDelivery() *events.Delivery {
	n := sampleNotice()
	return &events.Delivery{
		Notice: n.ID, Outcome: events.Sent, Outage: n.Outage.Outage, Event: n.Outage.Event, Check: n.Outage.Check,
		Recipient: n.Recipient, Time: at(190 * ms), Attempts: 1, Code: "plain", Answer: "250 2.0.0 queued as 4F1C2", By: "virginia-1",
	}
}
