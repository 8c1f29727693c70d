//go:build cluster

package cluster

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// down makes hosts stop answering.
func (s *stage) down(hosts ...int) {
	for _, h := range hosts {
		s.hosts[h].Down()
		s.outages[checkName(h)]++
	}
}

// up makes hosts answer again.
func (s *stage) up(hosts ...int) {
	s.t.Helper()
	for _, h := range hosts {
		if err := s.hosts[h].Up(); err != nil {
			s.t.Fatal(err)
		}
	}
}

// awaitNotified waits until everybody was notified of each outage that the hosts have had.
func (s *stage) awaitNotified(event string, hosts ...int) {
	s.t.Helper()
	s.until(fmt.Sprintf("everybody was notified that hosts %v %s", hosts, event), func() bool {
		openings := map[string]map[string]bool{}
		for _, l := range s.post.Letters() {
			all, _ := deliveriesIn(l)
			for _, x := range all {
				key := x.check + x.event + x.recipient
				if openings[key] == nil {
					openings[key] = map[string]bool{}
				}
				openings[key][x.thread] = true
			}
		}
		for _, h := range hosts {
			for _, to := range recipients {
				if len(openings[checkName(h)+event+to]) < s.outages[checkName(h)] {
					return false
				}
			}
		}
		return true
	})
}

// takeAway kills, freezes or stops nodes until bringBack is called with them.
func (s *stage) takeAway(k kind, nodes ...*actor) {
	s.t.Helper()
	for _, a := range nodes {
		s.hit(a, blow{kind: k, rounds: 1})
	}
	s.until("the nodes are gone", func() bool {
		return !slices.ContainsFunc(nodes, func(a *actor) bool { return a.life == healthy || a.life == leaving })
	})
}

// bringBack starts or continues nodes, and waits until all running nodes run their checks.
func (s *stage) bringBack(nodes ...*actor) {
	s.t.Helper()
	for _, a := range nodes {
		a.back = time.Now()
	}
	s.until("the nodes are back", func() bool {
		return !slices.ContainsFunc(nodes, func(a *actor) bool { return a.life != healthy })
	})
	s.settle()
}

// settle waits until every running node has run its checks twice more. By then, a notification that is sent once too often
// has arrived.
func (s *stage) settle() {
	s.t.Helper()
	for range 2 {
		s.until("all nodes run their checks", s.allChecked())
	}
}

// countMails counts the mails about one event of a check.
func (s *stage) countMails(check, event string) (n int) {
	for _, l := range s.post.Letters() {
		all, _ := deliveriesIn(l)
		for _, x := range all {
			if x.check == check && x.event == event {
				n++
			}
		}
	}
	return n
}

// thread is the Message-ID of an outage's opening as a mail of its own.
func thread(outage, recipient string) string {
	return "<" + events.NoticeID(outage, events.Opened, recipient) + "@" + letter.Domain + ">"
}

// quietTime is how long no mail may arrive before the mails are counted. If a mailer stops responding, another one gets its
// notice after 20 s.
const quietTime = 30 * time.Second

// awaitQuiet waits until no more mails arrive.
func (s *stage) awaitQuiet() {
	s.t.Helper()
	last, count := time.Now(), len(s.post.Letters())
	s.until("no more mails", func() bool {
		if n := len(s.post.Letters()); n != count {
			count, last = n, time.Now()
		}
		return time.Since(last) > quietTime
	})
}

// finish waits until no more mails arrive, and compares them with the log. It returns the verdict, how many notices there
// were, and how many mails were about dmonitor itself.
func (s *stage) finish() (v verdict, notices, others int) {
	s.t.Helper()
	var away []*actor
	for _, a := range s.nodes {
		if a.life != healthy {
			away = append(away, a)
		}
	}
	s.bringBack(away...)
	s.awaitQuiet()
	var log []logged
	var wrong []string
	s.until("the log can be read", func() (ok bool) {
		log, ok = s.readLog()
		return ok
	})
	if _, wrong = checkLog(log, s.outages); len(wrong) > 0 {
		s.t.Errorf("the log is wrong at the end: %q", wrong)
	}
	if out, code := s.healthyNodes()[0].Run("replay"); code != 0 || !strings.Contains(out, "the same decisions") {
		s.t.Errorf("not all rounds lead to the same decisions again:\n%s", out)
	}
	want, places := map[notice]bool{}, map[notice]int{}
	for i, l := range log {
		for _, to := range recipients {
			n := notice{thread(l.Outage, to), l.Event, to}
			want[n], places[n] = true, i+1
		}
	}
	notices = len(want)
	var deliveries []delivery
	for _, l := range s.post.Letters() {
		if x, ok := deliveriesIn(l); ok {
			deliveries = append(deliveries, x...)
		} else {
			others++
			own := delivery{
				by: l.By, began: l.Began, took: l.Taken, messageID: l.MessageID, among: 1,
				notice: notice{l.MessageID, "about dmonitor itself", strings.Join(l.To, " ")},
			}
			deliveries, want[own.notice] = append(deliveries, own), true
			if own.recipient != recipients[1] {
				s.t.Errorf("%q was sent to %q, who isn't an operator", l.Subject, l.To)
			}
		}
	}
	for i := range s.spans {
		if s.spans[i].to.IsZero() {
			s.spans[i].to = time.Now()
		}
	}
	v = judge(want, deliveries, s.spans, s.acks())
	if v.misordered = misordered(places, deliveries, s.spans); !v.ok() {
		s.t.Errorf("lost: %q\ndoubled: %q\nforeign: %q\nout of order: %q", v.lost, v.doubled, v.foreign, v.misordered)
	}
	return v, notices, others
}

// notifiedLine is what a mailer logs once a notice has left the queue.
var notifiedLine = regexp.MustCompile(`^(opened|closed): notified (\S+)$`)

// acks reads in the nodes' logs which notices have left the queue.
func (s *stage) acks() (all []ack) {
	for _, a := range s.nodes {
		for line := range strings.Lines(a.Log()) {
			var l struct {
				Time            time.Time
				Message, Outage string
			}
			if json.Unmarshal([]byte(line), &l) != nil {
				continue
			}
			if m := notifiedLine.FindStringSubmatch(l.Message); m != nil {
				all = append(all, ack{notice{thread(l.Outage, m[2]), m[1], m[2]}, a.i, l.Time})
			}
		}
	}
	return all
}

// end is finish for tests in which no sender fails while it sends: nobody may be notified twice.
func (s *stage) end() {
	s.t.Helper()
	if v, _, _ := s.finish(); len(v.window)+len(v.regrouped)+len(v.electing) > 0 {
		s.t.Errorf("sent twice: %q %q %q", v.window, v.regrouped, v.electing)
	}
}

// stopAll stops all running nodes politely, as the last step of a test.
func stopAll(t *testing.T, s *stage) {
	t.Helper()
	for _, a := range s.healthyNodes() {
		a.Stop()
	}
}
