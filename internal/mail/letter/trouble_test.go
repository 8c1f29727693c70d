package letter

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// troubleOf is an event of a trouble: the first one at decided, later ones 12 minutes later.
func troubleOf(k events.TroubleKey, e events.TroubleEvent, step int, reason string) events.Trouble {
	id := events.TroubleID(k, decided)
	t := events.Trouble{
		ID: events.TroubleEventID(id, step), Trouble: id, Step: step, TroubleKey: k, Event: e,
		Time: decided, Began: decided.Add(-5 * time.Second), Reason: reason, By: "osaka-1",
	}
	if step > 1 {
		t.Time = decided.Add(12 * time.Minute)
	}
	return t
}

func blindOf(e events.TroubleEvent, step, total int, reason string) events.Trouble {
	t := troubleOf(events.TroubleKey{Kind: events.TroubleBlind}, e, step, "2 of 3 nodes are gone")
	t.Total = total
	for i := range min(total, events.MaxBlindListed) {
		t.Checks = append(t.Checks, events.BlindCheck{
			Host: fmt.Sprintf("h%03d.example.com", i), Test: "ssh", Able: 1, Agree: 2, Reason: reason,
		})
	}
	return t
}

func troubleNotice(t events.Trouble) events.Notice {
	const to = "ops@example.com"
	return events.Notice{ID: events.TroubleNoticeID(t.ID, to), Recipient: to, Created: t.Time.Add(50 * time.Millisecond), Trouble: &t}
}

var (
	fra      = events.TroubleKey{Kind: events.TroubleNode, Node: "fra"}
	majority = events.TroubleKey{Kind: events.TroubleMajority}
)

// goldenTroubles are letters about dmonitor itself.
func goldenTroubles() map[string]func() (events.Notice, Options) {
	plain := func(t events.Trouble, change func(*Options)) func() (events.Notice, Options) {
		return func() (events.Notice, Options) {
			n := troubleNotice(t)
			o := Options{From: "dmonitor@example.com", Now: t.Time.Add(120 * time.Millisecond), Attempt: 1}
			if change != nil {
				change(&o)
			}
			return n, o
		}
	}
	evil := "x\r\nBcc: all@example.org\r\n\r\n<script>alert(1)</script>\x1b[31m\u202e\xff"
	inject := blindOf(events.Began, 1, 1, evil)
	inject.Reason, inject.By, inject.Trouble = evil, evil, evil
	disk := events.TroubleKey{Kind: events.TroubleDisk, Node: "fra"}
	urgent := troubleOf(disk, events.Grew, 2, "node fra: the disk under the data folder /var/lib/dmonitor is full (0 of 20 GB free)")
	urgent.Urgent = true
	prober := troubleOf(fra, events.Began, 1, "fra has been silent for 5 s")
	prober.Prober = true
	removed := troubleOf(fra, events.Ended, 2, "node fra was taken away: no list of nodes has it any more")
	removed.Retired = true
	reach := events.TroubleKey{Kind: events.TroubleReach}
	unreached := troubleOf(reach, events.Began, 1, "node fra reports: slack/ops can't be notified: HTTP 404 no_service")
	unreached.Recipients = []string{"slack/ops"}
	noMail := troubleOf(reach, events.Grew, 2, "node fra reports: The mail server refuses the login")
	noMail.Recipients = []string{"mail", "slack/ops"}
	certificate := events.TroubleKey{Kind: events.TroubleCertificate}
	sender := events.TroubleKey{Kind: events.TroubleSender}
	crashes := events.TroubleKey{Kind: events.TroubleCrashes, Node: "fra"}
	upgrade := events.TroubleKey{Kind: events.TroubleUpgrade}
	offline := events.TroubleKey{Kind: events.TroubleOffline}
	link := events.TroubleKey{Kind: events.TroubleLink}
	behind := events.TroubleKey{Kind: events.TroubleCopy}
	removedProber := removed
	removedProber.Prober = true
	lone, loneEnded := troubleOf(majority, events.Began, 1, "the disk is full"), troubleOf(majority, events.Ended, 2, "the disk stores again, after 12 min 5 s")
	lone.Code, loneEnded.Code = "lone", "lone"
	return map[string]func() (events.Notice, Options){
		"trouble-lone": plain(lone, func(o *Options) {
			o.Now, o.Uncommitted, o.Lone = decided.Add(33*time.Second), "osaka-1", true
		}),
		"trouble-lone-ended":      plain(loneEnded, nil),
		"trouble-blind":           plain(blindOf(events.Began, 1, 2, "only osaka-1 is able: tokyo-1 is gone"), nil),
		"trouble-blind-one":       plain(blindOf(events.Began, 1, 1, "only osaka-1 is able: tokyo-1 is gone"), nil),
		"trouble-blind-grew":      plain(blindOf(events.Grew, 2, 203, "tokyo-1 is gone"), nil),
		"trouble-blind-ended":     plain(troubleOf(events.TroubleKey{Kind: events.TroubleBlind}, events.Ended, 3, "all checks can be judged"), nil),
		"trouble-blind-injection": plain(inject, nil),
		"trouble-node":            plain(troubleOf(fra, events.Began, 1, "fra has been silent for 5 s"), nil),
		"trouble-link":            plain(troubleOf(link, events.Began, 1, "the nodes fra and nyc can't reach each other"), nil),
		"trouble-link-ended":      plain(troubleOf(link, events.Ended, 2, "all nodes that are up reach each other"), nil),
		"trouble-copy":            plain(troubleOf(behind, events.Began, 1, "the replica of OUTAGES on fra is behind"), nil),
		"trouble-copy-ended":      plain(troubleOf(behind, events.Ended, 2, "no replica is behind"), nil),
		"trouble-sender":          plain(troubleOf(sender, events.Began, 1, "inbound.d/prometheus used a former key, so alerts were refused"), nil),
		"trouble-sender-ended":    plain(troubleOf(sender, events.Ended, 2, "no node reports a former key any more, after 2 h"), nil),
		"trouble-crashes":         plain(troubleOf(crashes, events.Began, 1, "node fra: dmonitor keeps dying"), nil),
		"trouble-crashes-ended":   plain(troubleOf(crashes, events.Ended, 2, "node fra is stable again, after 10 min"), nil),
		"trouble-upgrade":         plain(troubleOf(upgrade, events.Began, 1, "node fra runs a release before 1.1"), nil),
		"trouble-upgrade-ended":   plain(troubleOf(upgrade, events.Ended, 2, "no node that is up is too old, after 12 min"), nil),
		"trouble-offline":         plain(troubleOf(offline, events.Began, 1, "node fra can't reach the Internet"), nil),
		"trouble-offline-ended":   plain(troubleOf(offline, events.Ended, 2, "no running node is offline any more, after 12 min"), nil),
		"trouble-prober":          plain(prober, nil),
		"trouble-node-removed":    plain(removed, nil),
		"trouble-prober-removed":  plain(removedProber, nil),
		"trouble-node-ended":      plain(troubleOf(fra, events.Ended, 2, "fra says that it is there"), nil),
		"trouble-node-late": plain(troubleOf(fra, events.Began, 1, "fra has been silent for 5 s"), func(o *Options) {
			o.Now, o.Attempt, o.Failure = decided.Add(time.Hour), 4, "451 later"
			o.Closed = decided.Add(10 * time.Minute)
		}),
		"trouble-node-uncommitted": plain(troubleOf(fra, events.Began, 1, "fra has been silent for 5 s"), func(o *Options) {
			o.Now, o.Uncommitted = decided.Add(33*time.Second), "tokyo-1"
		}),
		"trouble-bare": plain(blindOf(events.Grew, 2, 203, "tokyo-1 is gone"), func(o *Options) { o.Detail = Bare }),
		"trouble-majority": plain(troubleOf(majority, events.Began, 1, "fra and nyc are gone; 2 of 4 members are here"), func(o *Options) {
			o.Now, o.Uncommitted = decided.Add(33*time.Second), "tokyo-1"
		}),
		"trouble-certificate":       plain(troubleOf(certificate, events.Began, 1, "monitor.example.com has no certificate: the authority says: no valid A records found"), nil),
		"trouble-certificate-ended": plain(troubleOf(certificate, events.Ended, 2, "no certificate fails any more, after 2 h"), nil),
		"trouble-disk":              plain(troubleOf(disk, events.Began, 1, "node fra: the disk under the data folder /var/lib/dmonitor is almost full (0.2 of 20 GB free)"), nil),
		"trouble-disk-urgent":       plain(urgent, nil),
		"trouble-disk-ended":        plain(troubleOf(disk, events.Ended, 3, "the disk of node fra is OK again, after 10m0s"), nil),
		"trouble-reach":             plain(unreached, nil),
		"trouble-reach-mail":        plain(noMail, nil),
		"trouble-reach-ended":       plain(troubleOf(reach, events.Ended, 3, "all recipients can be reached again, after 10m0s"), nil),
		"trouble-majority-ended":    plain(troubleOf(majority, events.Ended, 2, "3 of 4 members are here"), nil),
	}
}

// TestTroubleThread: letters about later events of a trouble reply to the first one, for the same recipient.
func TestTroubleThread(t *testing.T) {
	o := Options{From: "a@example.com", Now: decided, Attempt: 1}
	first := Write(troubleNotice(blindOf(events.Began, 1, 2, "")), o)
	for _, next := range []events.Trouble{
		blindOf(events.Grew, 2, 3, ""), troubleOf(events.TroubleKey{Kind: events.TroubleBlind}, events.Ended, 3, ""),
	} {
		if l := Write(troubleNotice(next), o); l.InReplyTo != first.MessageID || l.MessageID == first.MessageID || first.InReplyTo != "" {
			t.Errorf("%s: %s replies to %q; the beginning is %s", next.Event, l.MessageID, l.InReplyTo, first.MessageID)
		}
	}
}

// checkSheet fails the test if a letter with a list breaks a promise that holds for any input.
func checkSheet(t interface{ Errorf(string, ...any) }, l Letter) {
	checkAny(t, l)
	if n := strings.Count("\n"+l.Text, "\nFor details:\n"); n != 1 {
		t.Errorf("the last heading is there %d times", n)
	}
	if l.HTML == "" {
		t.Errorf("no HTML")
	}
}

// TestTroublePromises: no input at all breaks a header, the encoding or the length of a line.
func TestTroublePromises(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		tr := events.Trouble{
			ID: nasty(t, "id"), Trouble: nasty(t, "trouble"), Reason: nasty(t, "reason"), By: nasty(t, "by"), Total: rapid.Int().Draw(t, "total"),
			Kind: rapid.SampledFrom(append([]events.TroubleKind{"x\ny"}, events.TroubleKinds...)).Draw(t, "kind"), Node: nasty(t, "node"),
			Event: rapid.SampledFrom(append([]events.TroubleEvent{"x\ny"}, events.TroubleEvents...)).Draw(t, "event"),
			Time:  decided, Began: decided,
		}
		for range rapid.IntRange(0, 3).Draw(t, "checks") {
			tr.Checks = append(tr.Checks, events.BlindCheck{
				Host: nasty(t, "host"), Test: nasty(t, "test"), Able: rapid.Int().Draw(t, "able"), Reason: nasty(t, "why"),
			})
		}
		n := events.Notice{ID: nasty(t, "notice"), Recipient: nasty(t, "recipient"), Trouble: &tr}
		checkSheet(t, Write(n, Options{
			From: nasty(t, "from"), Now: decided.Add(time.Hour), Attempt: 2, Failure: nasty(t, "failure"), Uncommitted: nasty(t, "node of the mailer"),
		}))
	})
}

func TestBlindByOverloadHasItsOwnRemedy(t *testing.T) {
	tr := blindOf(events.Began, 1, 2, "")
	tr.Reason = "n1 reports UNKNOWN (" + events.OutputDropped + ")"
	if facts := fmt.Sprint(describeBlind(tr, false).Facts); !strings.Contains(facts, "OVERLOAD") || strings.Contains(facts, "start the nodes") {
		t.Error(facts)
	}
}
