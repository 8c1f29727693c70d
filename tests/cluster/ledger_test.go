//go:build cluster

package cluster

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"
)

// notice is a notification that one recipient must get exactly once. The thread is the Message-ID of the opening as a mail
// of its own: it identifies the outage and the recipient.
type notice struct{ thread, event, recipient string }

// delivery is a notice in a mail.
type delivery struct {
	notice
	check       string
	by          int // the node that sent it
	began, took time.Time
	messageID   string
	among       int  // how many notices the mail contains
	perhaps     bool // the mail reports a whole outage, and there may be another one for this event
	correction  bool // the mail repeats the current state, because a stale one may have arrived
}

// span is a time in which a node did not work normally: killed, frozen or stopping.
type span struct {
	node     int
	from, to time.Time
}

// window is the longest time between a mail's 250 and a fault that can still explain a second copy of the mail: one second,
// because machines may be slow. The acknowledgement follows the 250 within a millisecond.
const window = time.Second

// verdict lists the notices that were not delivered exactly once.
type verdict struct {
	lost, doubled, foreign []string // never sent; sent twice without an excuse; sent although there was no such event
	misordered             []string // see misordered
	window                 []string // sent again because the sender failed within the window
	regrouped              []string // the same, but the first mail contained several notices, and the second one combined them with others
	electing               []string // sent again because the sender failed while the queue was electing its leader and could not take the acknowledgement
}

// ack is a line in a mailer's log: the queue has accepted its acknowledgement of a notice.
type ack struct {
	notice
	by int
	at time.Time
}

// ackFor is how long a mailer tries to acknowledge.
const ackFor = 30 * time.Second

func (v verdict) ok() bool { return len(v.lost)+len(v.doubled)+len(v.foreign)+len(v.misordered) == 0 }

// judge compares the notices that were due with the mails that were sent. crashes are the kills and freezes; a polite stop
// excuses nothing.
func judge(want map[notice]bool, deliveries []delivery, crashes []span, acks []ack) verdict {
	var v verdict
	byNotice := copiesOf(deliveries)
	for n := range want {
		if len(byNotice[n]) == 0 {
			v.lost = append(v.lost, fmt.Sprint(n))
		}
	}
	for n, copies := range byNotice {
		if !want[copies[0].notice] {
			v.foreign = append(v.foreign, fmt.Sprint(n))
		}
		slices.SortFunc(copies, func(a, b delivery) int { return a.took.Compare(b.took) })
		for i := 1; i < len(copies); i++ {
			description := fmt.Sprintf("%v: by node %d at %v, and by node %d %v later", n, copies[i-1].by+1,
				copies[i-1].took.UTC().Format(time.TimeOnly), copies[i].by+1, copies[i].took.Sub(copies[i-1].took))
			switch same := copies[i-1].messageID == copies[i].messageID; {
			case !excused(copies[i-1], crashes) && unacknowledged(copies[i-1], crashes, acks) && (same || copies[i-1].among+copies[i].among > 2):
				v.electing = append(v.electing, description)
			case !excused(copies[i-1], crashes), !same && copies[i-1].among == 1 && copies[i].among == 1:
				v.doubled = append(v.doubled, description)
			case same:
				v.window = append(v.window, description)
			default:
				v.regrouped = append(v.regrouped, description)
			}
		}
	}
	for _, s := range []*[]string{&v.lost, &v.doubled, &v.foreign, &v.window, &v.regrouped, &v.electing} {
		slices.Sort(*s)
	}
	return v
}

// copiesOf returns the mails that have delivered each notice. A correction is a notice of its own, unless it has the Message-ID of another
// mail. A mail about several outages doesn't say which of them it corrects.
func copiesOf(deliveries []delivery) map[notice][]delivery {
	byNotice := map[notice][]delivery{}
	var doubtful []delivery
	for _, t := range deliveries {
		n := t.notice
		if t.correction && !slices.ContainsFunc(deliveries, func(o delivery) bool { return !o.correction && o.messageID == t.messageID }) {
			n.event += ", corrected by " + t.messageID
		}
		if t.perhaps || t.correction && t.among > 1 {
			doubtful = append(doubtful, t)
		}
		if !t.perhaps {
			byNotice[n] = append(byNotice[n], t)
		}
	}
	for _, t := range doubtful {
		if len(byNotice[t.notice]) == 0 {
			byNotice[t.notice] = []delivery{t}
		}
	}
	return byNotice
}

// excused reports whether a mail's sender failed while it waited for the 250 or just after it. The second copy has the same
// Message-ID, so its recipient can recognise it. There is one exception: if a mail contained several notices, and some of
// them left the queue in time, the rest comes in a different mail.
func excused(first delivery, crashes []span) bool {
	return slices.ContainsFunc(crashes, func(c span) bool {
		return c.node == first.by && c.from.Before(first.took.Add(window)) && c.to.After(first.began)
	})
}

// unacknowledged reports whether a mail's sender failed while it was still trying to acknowledge. That takes seconds while
// the queue elects its leader. The log, whose times have a precision of one second, would contain the acknowledgement.
func unacknowledged(first delivery, crashes []span, acks []ack) bool {
	return slices.ContainsFunc(crashes, func(c span) bool {
		if c.node != first.by || c.from.Before(first.took) || c.from.After(first.took.Add(ackFor)) {
			return false
		}
		return !slices.ContainsFunc(acks, func(a ack) bool {
			return a.notice == first.notice && a.by == first.by && a.at.Before(c.from) && a.at.After(first.took.Add(-2*time.Second))
		})
	})
}

// TestLedger: judge finds every kind of mistake.
func TestLedger(t *testing.T) {
	t0 := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	at := func(s float64) time.Time { return t0.Add(time.Duration(s * float64(time.Second))) }
	n := notice{"a", "opened", "ops"}
	mail := func(by int, took float64, id string) delivery {
		return delivery{notice: n, by: by, began: at(took - 0.1), took: at(took), messageID: id, among: 1}
	}
	among := func(t delivery, others int) delivery { t.among += others; return t }
	perhaps := func(t delivery) delivery { t.perhaps = true; return t }
	corrects := func(t delivery) delivery { t.correction = true; return t }
	for name, c := range map[string]struct {
		want                           map[notice]bool
		deliveries                     []delivery
		crashes                        []span
		lost, doubled, foreign, window int
		regrouped, electing            int
		acks                           []ack
	}{
		"sent once":           {want: map[notice]bool{n: true}, deliveries: []delivery{mail(0, 1, "m")}},
		"not sent":            {want: map[notice]bool{n: true}, lost: 1},
		"not wanted":          {deliveries: []delivery{mail(0, 1, "m")}, foreign: 1},
		"twice for no reason": {want: map[notice]bool{n: true}, deliveries: []delivery{mail(0, 1, "m"), mail(1, 9, "m")}, doubled: 1},
		"the sender was killed at once": {
			want: map[notice]bool{n: true}, deliveries: []delivery{mail(1, 9, "m"), mail(0, 1, "m")},
			crashes: []span{{0, at(1.01), at(8)}}, window: 1,
		},
		"another node was killed": {
			want: map[notice]bool{n: true}, deliveries: []delivery{mail(0, 1, "m"), mail(1, 9, "m")},
			crashes: []span{{1, at(1.01), at(8)}}, doubled: 1,
		},
		"the sender was killed much later": {
			want: map[notice]bool{n: true}, deliveries: []delivery{mail(0, 1, "m"), mail(1, 9, "m")},
			crashes: []span{{0, at(2.5), at(8)}}, acks: []ack{{n, 0, at(1)}}, doubled: 1,
		},
		"the sender was killed later, before its acknowledgement": {
			want: map[notice]bool{n: true}, deliveries: []delivery{mail(0, 1, "m"), mail(1, 9, "m")},
			crashes: []span{{0, at(7), at(8)}}, acks: []ack{{n, 1, at(1)}, {n, 0, at(9)}}, electing: 1,
		},
		"the sender was killed too late for that": {
			want: map[notice]bool{n: true}, deliveries: []delivery{mail(0, 1, "m"), mail(1, 50, "m")},
			crashes: []span{{0, at(40), at(48)}}, doubled: 1,
		},
		"the sender was back before it began": {
			want: map[notice]bool{n: true}, deliveries: []delivery{mail(0, 5, "m"), mail(1, 9, "m")},
			crashes: []span{{0, at(1), at(4)}}, doubled: 1,
		},
		"another Message-ID": {
			want: map[notice]bool{n: true}, deliveries: []delivery{mail(0, 1, "m"), mail(1, 9, "other")},
			crashes: []span{{0, at(1.01), at(8)}}, doubled: 1,
		},
		"another mail, of several": {
			want: map[notice]bool{n: true}, deliveries: []delivery{among(mail(0, 1, "m"), 2), mail(1, 9, "other")},
			crashes: []span{{0, at(1.01), at(8)}}, regrouped: 1,
		},
		"another mail, of several, for no reason": {
			want: map[notice]bool{n: true}, deliveries: []delivery{among(mail(0, 1, "m"), 2), mail(1, 9, "other")}, doubled: 1,
		},
		"reported as over, and then again":    {want: map[notice]bool{n: true}, deliveries: []delivery{perhaps(mail(0, 1, "m")), mail(1, 9, "o")}},
		"reported as over, and no other mail": {want: map[notice]bool{n: true}, deliveries: []delivery{perhaps(mail(0, 1, "m"))}},
		"corrected":                           {want: map[notice]bool{n: true}, deliveries: []delivery{mail(0, 1, "m"), corrects(mail(1, 9, "c"))}},
		"corrected under the old id":          {want: map[notice]bool{n: true}, deliveries: []delivery{mail(0, 1, "m"), corrects(mail(1, 9, "m"))}, doubled: 1},
		"only the correction":                 {want: map[notice]bool{n: true}, deliveries: []delivery{corrects(mail(1, 9, "c"))}, lost: 1},
		"the correction twice": {
			want: map[notice]bool{n: true}, deliveries: []delivery{mail(0, 1, "m"), corrects(mail(1, 9, "c")), corrects(mail(2, 11, "c"))}, doubled: 1,
		},
		"thrice, one excuse": {
			want: map[notice]bool{n: true}, deliveries: []delivery{mail(0, 1, "m"), mail(1, 9, "m"), mail(2, 11, "m")},
			crashes: []span{{0, at(1.01), at(8)}}, window: 1, doubled: 1,
		},
	} {
		v := judge(c.want, c.deliveries, c.crashes, c.acks)
		if len(v.lost) != c.lost || len(v.doubled) != c.doubled || len(v.foreign) != c.foreign || len(v.window) != c.window ||
			len(v.regrouped) != c.regrouped || len(v.electing) != c.electing {
			t.Errorf("%s: %+v", name, v)
		}
	}
}

// checkLog compares the log of outages with what happened: each check must have alternating opened and closed events, as
// many as it had outages. It returns the outages' ids by check, in order.
func checkLog(events []logged, want map[string]int) (byCheck map[string][]string, wrong []string) {
	byCheck = map[string][]string{}
	open := map[string]string{}
	for _, e := range events {
		switch {
		case e.Event == "opened" && open[e.check()] == "":
			open[e.check()] = e.Outage
			byCheck[e.check()] = append(byCheck[e.check()], e.Outage)
		case e.Event == "closed" && open[e.check()] == e.Outage:
			delete(open, e.check())
		default:
			wrong = append(wrong, fmt.Sprintf("%s of outage %s of %s comes out of turn", e.Event, e.Outage, e.check()))
		}
	}
	for check := range open {
		wrong = append(wrong, check+" was not closed")
	}
	checks := maps.Clone(want)
	for check := range byCheck {
		checks[check] += 0
	}
	for _, check := range slices.Sorted(maps.Keys(checks)) {
		if got := len(byCheck[check]); got != want[check] {
			wrong = append(wrong, fmt.Sprintf("%s had %d outages, the log has %d", check, want[check], got))
		}
	}
	return byCheck, wrong
}

// logged is an event as `dmonitor outages --json` prints it.
type logged struct {
	Outage, Event, Host, Test, By string
	Time                          time.Time
}

func (l logged) check() string { return l.Host + "/" + l.Test }

// TestCheckLog: checkLog finds an event that is missing, doubled or foreign.
func TestCheckLog(t *testing.T) {
	log := func(s string) (all []logged) {
		for w := range strings.FieldsSeq(s) {
			event, outage, _ := strings.Cut(w, "-")
			all = append(all, logged{Outage: outage, Event: map[string]string{"o": "opened", "c": "closed"}[event], Host: "h", Test: "t"})
		}
		return all
	}
	for _, c := range []struct {
		log         string
		want, wrong int
	}{
		{"o-a c-a o-b c-b", 2, 0},
		{"o-a c-a", 2, 1},
		{"o-a c-a o-b", 2, 1},
		{"o-a o-b c-b", 1, 3},
		{"o-a c-a c-a", 1, 1},
		{"o-a c-b", 1, 2},
		{"o-a c-a", 0, 1},
	} {
		if _, wrong := checkLog(log(c.log), map[string]int{"h/t": c.want}); len(wrong) != c.wrong {
			t.Errorf("%s with %d outages: %q, want %d complaints", c.log, c.want, wrong, c.wrong)
		}
	}
}
