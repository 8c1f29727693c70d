package rig

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	day = 24 * time.Hour

	outagesADay, alertsADay = 5, 50
	outageLasts             = 10 * time.Minute

	// How long the logs keep what they don't keep for a year.
	deliveriesKept, daysKept, hoursKept = 90 * day, 91 * day, 8*day - time.Hour
)

// HostName returns the name of a host in the invented history. Its check is http.
func HostName(i int) string { return fmt.Sprintf("host-%03d.example.com", i) }

// past invents what a cluster has stored after some time of use.
type past struct {
	t      testing.TB
	now    time.Time
	checks []events.Check
	logs   map[string][]entry // by stream, in any order
	zip    *gzip.Writer
}

// invent returns the logs of a cluster with so many checks, after so many days. Each outage and alert was mailed and acknowledged.
func invent(t testing.TB, checks, days int) map[string][]entry {
	t.Helper()
	p := past{t: t, now: time.Now().UTC().Truncate(time.Hour), logs: map[string][]entry{}, zip: gzip.NewWriter(nil)}
	for i := range checks {
		p.checks = append(p.checks, events.Check{Host: HostName(i), Test: "http"})
	}
	first := p.now.Add(-time.Duration(days)*day - outageLasts)
	for i := range days * outagesADay {
		p.outage(p.checks[i%checks], first.Add(time.Duration(i)*day/outagesADay), nil, false)
	}
	share := alert.DefaultShares[events.StreamOutages].Messages / 2
	for i := range days * alertsADay {
		check := events.Check{Host: HostName(i % checks), Test: fmt.Sprintf("diskfull%s%012x", events.AlertMark, i)}
		report := &events.Alert{Title: "The disk is full", Labels: []events.AlertLabel{{Name: "instance", Value: check.Host}}}
		p.outage(check, first.Add(time.Duration(i)*day/alertsADay), report, days*alertsADay-i > share)
	}
	for at := first; at.Before(p.now.Add(-day)); at = at.Add(day) {
		id := fmt.Sprintf("%x", at.Unix())
		p.add(events.StreamRemarks, at, &events.Silence{ID: id, Pattern: HostName(1), From: at, Until: at.Add(time.Hour), Because: "an update", By: "ann"}, false)
	}
	p.summaries(events.Day, min(daysKept, p.now.Sub(first)))
	p.summaries(events.Hour, min(hoursKept, p.now.Sub(first)))
	return p.logs
}

func (p *past) encode(m events.Message) []byte {
	data, err := events.Encode(m)
	if err != nil {
		p.t.Fatal(err)
	}
	return data
}

func (p *past) add(stream string, at time.Time, m events.Message, pruned bool) {
	p.logs[stream] = append(p.logs[stream], entry{subject: m.Subject(), data: p.encode(m), at: at, removed: pruned})
}

// outage adds all about an outage, or about an alert if there is a report.
func (p *past) outage(c events.Check, opened time.Time, report *events.Alert, pruned bool) {
	const to = "ops@example.com"
	round := events.JobID(c, "node-1", opened)
	id := events.OutageID(c, round)
	for _, event := range []events.Event{events.Opened, events.Closed} {
		o := events.Outage{
			ID: events.EventID(id, event), Outage: id, Event: event, Check: c, Time: opened, Opened: opened, Agree: 2, Able: 3,
			Round: round, Reason: "node-1, node-2 and node-3 agree", By: "node-1", Alert: report,
		}
		vote := events.NodeVote{Vote: events.Down, Status: events.Fail, Output: "FAIL connection refused", Result: round}
		if event == events.Closed {
			o.Time, vote = opened.Add(outageLasts), events.NodeVote{Vote: events.Up, Status: events.OK, Output: "OK", Result: round}
		}
		voters := []string{"node-1", "node-2", "node-3"}
		if report != nil {
			o.ReportedBy, o.Agree, o.Able, voters = "prometheus", 1, 1, voters[:1]
		}
		for _, node := range voters {
			vote.Node, vote.Site, vote.Time = node, node, o.Time
			o.Votes = append(o.Votes, vote)
		}
		p.add(events.StreamOutages, o.Time, &o, pruned)
		if p.now.Sub(o.Time) < deliveriesKept {
			p.add(events.StreamDeliveries, o.Time, &events.Delivery{
				Notice: events.NoticeID(id, event, to), Outcome: events.Sent, Outage: id, Event: event, Check: c,
				Recipient: to, Time: o.Time, Attempts: 1, Answer: "250 queued", By: "node-1",
			}, pruned)
		}
	}
	at := opened.Add(outageLasts / 2)
	p.add(events.StreamRemarks, at, &events.Remark{
		ID: events.RemarkID(id, events.Acknowledged, 1), Outage: id, Check: c, Kind: events.Acknowledged, Step: 1, Time: at, By: "ann", Reason: "I am on it",
	}, pruned)
}

// summaries adds those of the hours or days of some time.
func (p *past) summaries(period events.Period, since time.Duration) {
	length := period.Length()
	runs := int(length / time.Minute)
	var nodes []events.NodeSummary
	for _, node := range []string{"node-1", "node-2", "node-3"} {
		nodes = append(nodes, events.NodeSummary{Node: node, Up: runs, Slots: []int{40}, Counts: []int{runs}})
	}
	for from := p.now.Add(-since).Truncate(length); !from.Add(length).After(p.now); from = from.Add(length) {
		parts := map[int][]events.Summary{}
		for _, c := range p.checks {
			s := events.Summary{Period: period, Check: c, From: from, Up: events.Millis(length), Nodes: nodes, By: "node-1"}
			parts[events.SummaryPart(c)] = append(parts[events.SummaryPart(c)], s)
		}
		for _, part := range slices.Sorted(maps.Keys(parts)) {
			s := &events.Summaries{Period: period, Part: part, From: from, Checks: parts[part]}
			var packed bytes.Buffer
			p.zip.Reset(&packed)
			_, _ = p.zip.Write(p.encode(s)) // Writing to memory never fails.
			_ = p.zip.Close()
			header := "NATS/1.0\r\nContent-Encoding: gzip\r\n"
			if period == events.Hour {
				header += jetstream.MsgTTLHeader + ": 192h\r\n"
			}
			e := entry{subject: s.Subject(), header: header + "\r\n", data: packed.Bytes(), at: from.Add(length)}
			p.logs[events.StreamHistory] = append(p.logs[events.StreamHistory], e)
		}
	}
}
