package mailer

import (
	"context"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/bus/bustest"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/testkit"
	"github.com/dmonitor/dmonitor/services/mailer/backlog"
	"github.com/dmonitor/dmonitor/services/mailer/smtp"
	"github.com/dmonitor/dmonitor/services/mailer/smtp/smtptest"
)

// patient returns durations with which no retry comes by itself.
func patient() timing {
	t := quick()
	t.first, t.longest, t.server, t.again, t.takeOver = time.Hour, time.Hour, time.Hour, time.Hour, time.Hour
	return t
}

// hostOf returns the check of a host.
func hostOf(name string) events.Check { return events.Check{Host: name + ".example.com", Test: "ssh"} }

// commitAll commits many openings at once.
func commitAll(t *testing.T, b *bus.Bus, checks []events.Check, at time.Time) {
	t.Helper()
	const hands = 16
	var all sync.WaitGroup
	for hand := range hands {
		all.Go(func() {
			for i := hand; i < len(checks); i += hands {
				commitSoon(t, b, outageOf(checks[i], "r1", events.Opened, at, at), 0)
			}
		})
	}
	all.Wait()
}

func waitingRecords(t *testing.T, b *bus.Bus) int {
	t.Helper()
	return int(answered(t, func() (uint64, error) { return b.CountWaiting(t.Context()) }))
}

// TestDeadAddress: 1,010 notices that wait for a refused address delay nobody else. When the address works again, all are sent
// at once.
func TestDeadAddress(t *testing.T) {
	t.Parallel()
	outages := testkit.Volume(1010, 100)
	b := bustest.New(t, 1).Bus(0)
	var repaired atomic.Bool
	in := (&smtptest.Inbox{OnRcpt: func(to string) error {
		if to == "dead@example.com" && !repaired.Load() {
			return smtptest.Says(450, "mailbox unavailable")
		}
		return nil
	}}).Serve(t)
	err := b.PutContribution(t.Context(), events.Contribution{Node: "osaka-1", Time: time.Now(), Recipients: []events.Recipient{
		{Address: "dead@example.com"}, {Address: "ops@example.com", Hosts: []string{"web*"}},
	}})
	if err != nil {
		t.Fatal(err)
	}
	startIn(t, patient(), b, "mailer-1", transportTo(t, "smtp://localhost", in.Addr), io.Discard)
	checks := make([]events.Check, outages)
	for i := range checks {
		checks[i] = hostOf(fmt.Sprint("db", i))
	}
	now := time.Now()
	commitAll(t, b, checks, now)
	testkit.Eventually(t, "all of them wait", func() bool { return waitingRecords(t, b) == outages })
	// A notice is recorded before it leaves the queue, so for a moment it counts twice.
	testkit.Eventually(t, "each of them counts once", func() bool { return pending(t, b) == uint64(outages) })
	commit(t, b, outageOf(hostOf("web"), "r1", events.Opened, now, now), 0)
	if got := in.Wait(t, 1)[0].To[0]; got != "ops@example.com" {
		t.Errorf("the first mail is for %s", got)
	}
	repaired.Store(true)
	commit(t, b, outageOf(hostOf("new"), "r1", events.Opened, now, now), 0)
	testkit.Eventually(t, "all are sent", func() bool { return pending(t, b) == 0 && len(deliveries(t, b)) == outages+3 })
	for check, n := range named(t, in.All(), "DOWN")["dead@example.com"] {
		if n != 1 {
			t.Errorf("%s is named %d times", check, n)
		}
	}
}

// TestServerWasAway: when the mail server is back, people are notified at once: first of checks that are still down, then of
// outages that have ended, with one message for each outage.
func TestServerWasAway(t *testing.T) {
	t.Parallel()
	b, in := bustest.New(t, 1).Bus(0), (&smtptest.Inbox{}).Serve(t)
	addRecipients(t, b, "ops@example.com")
	var back atomic.Bool
	post := transportTo(t, "smtp://localhost", in.Addr, func(o *smtp.Options) {
		o.Dial = func(ctx context.Context, network, _ string) (net.Conn, error) {
			if !back.Load() {
				return nil, fmt.Errorf("connection refused")
			}
			return new(net.Dialer).DialContext(ctx, network, in.Addr)
		}
	})
	startIn(t, patient(), b, "mailer-1", post, io.Discard)
	opened := time.Now().Add(-55 * time.Minute)
	for i, name := range []string{"over1", "down1", "over2", "down2"} {
		began := opened.Add(time.Duration(i) * time.Second)
		seq := commit(t, b, outageOf(hostOf(name), "r1", events.Opened, began, began), 0)
		if strings.HasPrefix(name, "over") {
			commit(t, b, outageOf(hostOf(name), "r1", events.Closed, began, began.Add(50*time.Minute)), seq)
		}
	}
	testkit.Eventually(t, "all wait", func() bool { return waitingRecords(t, b) == 6 })
	back.Store(true)
	now := time.Now()
	commit(t, b, outageOf(hostOf("new"), "r1", events.Opened, now, now), 0)
	testkit.Eventually(t, "all are sent", func() bool { return pending(t, b) == 0 && len(deliveries(t, b)) == 7 })
	var text strings.Builder
	for _, got := range in.All() {
		p := smtptest.Parse(t, got.Data)
		text.WriteString(p.Get(t, "Subject") + "\n" + p.Text)
	}
	for state, want := range map[string][]string{"DOWN": {"new", "down1", "down2"}, "WAS": {"over1", "over2"}, "UP": nil} {
		states := []string{state}
		if state == "WAS" {
			states = append(states, "WAS DOWN") // a mail of its own, or a line of one about many
		}
		got := named(t, in.All(), states...)["ops@example.com"]
		for _, name := range want {
			if got[hostOf(name).String()] != 1 {
				t.Errorf("%s is %s %d times", name, state, got[hostOf(name).String()])
			}
		}
		if len(got) != len(want) {
			t.Errorf("%s: %v", state, got)
		}
	}
	// The mail that finds out that the server is back may be about any of them. After it, what is still down comes first.
	all, early := text.String(), 0
	for _, name := range []string{"over1", "over2"} {
		if strings.Index(all, name+".example.com") < strings.Index(all, "down2.example.com") {
			early++
		}
	}
	if early > 1 {
		t.Errorf("the outages that have ended come first:\n%s", all)
	}
}

// TestOneMessageForWhatIsOver: the message says when the check was down, and why it comes late.
func TestOneMessageForWhatIsOver(t *testing.T) {
	t.Parallel()
	b, in := bustest.New(t, 1).Bus(0), (&smtptest.Inbox{}).Serve(t)
	addRecipients(t, b, "ops@example.com")
	var back atomic.Bool
	post := transportTo(t, "smtp://localhost", in.Addr, func(o *smtp.Options) {
		o.Dial = func(ctx context.Context, network, _ string) (net.Conn, error) {
			if !back.Load() {
				return nil, fmt.Errorf("connection refused")
			}
			return new(net.Dialer).DialContext(ctx, network, in.Addr)
		}
	})
	patient := quick()
	patient.courtesy = patient.call // On a busy machine the mailer would write the mail without the log's answer.
	startIn(t, patient, patientBus{b}, "mailer-1", post, io.Discard)
	opened := time.Date(2026, 3, 1, 2, 10, 0, 0, time.UTC)
	if time.Since(opened) > GiveUp {
		opened = time.Now().UTC().Truncate(time.Hour).Add(-3 * time.Hour)
	}
	closed := opened.Add(55 * time.Minute)
	seq := commit(t, b, outageOf(ssh, "r1", events.Opened, opened, opened), 0)
	commit(t, b, outageOf(ssh, "r1", events.Closed, opened, closed), seq)
	testkit.Eventually(t, "both wait", func() bool { return waitingRecords(t, b) == 2 })
	back.Store(true)
	testkit.Eventually(t, "both are done with", func() bool { return pending(t, b) == 0 && len(deliveries(t, b)) == 2 })
	got := in.All()
	if len(got) != 1 {
		t.Fatalf("%d mails, want 1", len(got))
	}
	p := smtptest.Parse(t, got[0].Data)
	want := opened.Format("15:04") + "–" + closed.Format("15:04") + " (late: mail server unavailable)"
	if opened.Day() == closed.Day() && (p.Get(t, "Subject") != "WAS DOWN ssh on www.example.com "+want || !strings.Contains(p.Text, "was DOWN for 55 min")) {
		t.Errorf("subject %q, text:\n%s", p.Get(t, "Subject"), p.Text)
	}
}

// TestOpeningIsElsewhere: the retry of a recovery says "WAS DOWN" while the opening is unsent, wherever that is at the moment.
func TestOpeningIsElsewhere(t *testing.T) {
	t.Parallel()
	now := time.Now()
	opening := noticeFor(outageOf(ssh, "r1", events.Opened, now.Add(-time.Hour), now.Add(-time.Hour)), "ops@example.com")
	closing := noticeFor(outageOf(ssh, "r1", events.Closed, now.Add(-time.Hour), now), "ops@example.com")
	for name, c := range map[string]struct {
		attempt int
		found   []bus.Found // one for each search
		subject string
	}{
		"in the queue":             {2, []bus.Found{{Queued: 3, Notice: &opening}}, "WAS DOWN ssh"},
		"in an unknown record":     {2, []bus.Found{{Waits: 1, Notice: &opening}}, "WAS DOWN ssh"},
		"on its way to a record":   {2, []bus.Found{{}, {Waits: 2, Notice: &opening}}, "WAS DOWN ssh"},
		"sent":                     {2, []bus.Found{{Queued: 3, Notice: &opening, Delivered: &events.Delivery{Outcome: events.Sent}}}, "UP ssh"},
		"never queued":             {2, []bus.Found{{}, {}}, "UP ssh"},
		"no attempt failed before": {1, nil, "UP ssh"},
	} {
		t.Run(name, func(t *testing.T) {
			in := (&smtptest.Inbox{}).Serve(t)
			b, task := newBench(t, in.Addr), &fakeTask{}
			b.bus.find = func(id string) (f bus.Found) {
				if id != opening.ID || len(c.found) == 0 {
					t.Errorf("a needless search for %s", id)
					return f
				}
				f, c.found = c.found[0], c.found[1:]
				return f
			}
			b.send(t.Context(), closing, c.attempt, now, task)
			task.want(t, "done")
			if got := smtptest.Parse(t, in.Wait(t, 1)[0].Data).Get(t, "Subject"); !strings.HasPrefix(got, c.subject) {
				t.Errorf("subject %q, want %s …", got, c.subject)
			}
			if got := b.bus.deliveries; len(got) != 1 || got[0].Notice != closing.ID {
				t.Errorf("recorded %+v, want only the recovery: the opening's holder records the opening", got)
			}
		})
	}
}

// TestAttemptOvertakesQueueing: a notice whose attempt has failed before the bus confirmed that it was queued still waits afterwards.
func TestAttemptOvertakesQueueing(t *testing.T) {
	t.Parallel()
	for _, overtakes := range []bool{false, true} {
		b, now := newBench(t, "127.0.0.1:1"), time.Now()
		n := noticeFor(outageOf(ssh, "r1", events.Opened, now, now), "ops@example.com")
		store := func(round int) {
			w := events.Waiting{Notice: n, For: events.ForServer, Due: now, Tried: now, By: b.node}
			w.Notice.Waited = &events.Waited{Round: round, Attempts: round, Since: now}
			b.retries.with(func(book *backlog.Book, now time.Time) { book.Put(w, now) })
		}
		store(1)
		want := 0
		if overtakes {
			b.bus.queueing, want = func() { store(2) }, 2
		}
		b.retries.queueDue(t.Context(), true)
		if got := b.retries.book.Round(n.ID); got != want {
			t.Errorf("overtakes: %v: the notice waits in round %d, want %d", overtakes, got, want)
		}
	}
}

// TestStoreIsFull: a notice that can't be stored waits in the queue, and that is reported.
func TestStoreIsFull(t *testing.T) {
	t.Parallel()
	in := (&smtptest.Inbox{OnRcpt: func(string) error { return smtptest.Says(450, "later") }}).Serve(t)
	said := &reported{}
	b, task := newBench(t, in.Addr, func(o *Options) { o.Problems = said }), &fakeTask{failPostpone: errDown}
	b.send(t.Context(), freshNotice("ops@example.com"), 1, time.Now(), task)
	task.want(t, "retry 5s")
	if p, ok := said.get(storeProblem); !ok || !strings.Contains(p.Text, errDown.Error()) {
		t.Errorf("reported %+v", p)
	}
	task.failPostpone = nil
	b.send(t.Context(), freshNotice("ops@example.com"), 2, time.Now(), task)
	if _, ok := said.get(storeProblem); ok {
		t.Error("it is still reported")
	}
}

// TestStoreWorksAgain: another mailer may send a notice that this one could not store. Then nothing here shows that the problem
// has ended, and it is resolved after a while.
func TestStoreWorksAgain(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		said := &reported{}
		p := problems{to: said}
		for range 3 {
			p.report(storeProblem, 16*time.Minute, events.Problem{Kind: "mail"})
			time.Sleep(15 * time.Minute)
			if _, ok := said.get(storeProblem); !ok {
				t.Error("it isn't reported between two tries")
			}
		}
		time.Sleep(2 * time.Minute)
		if _, ok := said.get(storeProblem); ok {
			t.Error("it is still reported")
		}
	})
}

// TestLogIsSilent: while the log has no leader, a mail about many outages waits for one answer, not for one per outage.
func TestLogIsSilent(t *testing.T) {
	t.Parallel()
	in := (&smtptest.Inbox{}).Serve(t)
	b := newBench(t, in.Addr)
	b.timing.courtesy = 10 * time.Millisecond
	b.bus.silent = true
	now := time.Now()
	var all []heldNotice
	for i := range 20 {
		opened := outageOf(hostOf(fmt.Sprint("db", i)), "r1", events.Opened, now, now)
		closed := outageOf(opened.Check, "r1", events.Closed, now, now)
		all = append(all, heldNotice{Notice: noticeFor(closed, "ops@example.com"), attempt: 1, queued: now, taken: now, task: &fakeTask{}})
		w := events.Waiting{Notice: noticeFor(opened, "ops@example.com"), For: events.ForServer, Due: now.Add(time.Hour), Tried: now, By: "n1"}
		w.Notice.Waited = &events.Waited{Round: 1, Attempts: 1, Since: now}
		b.retries.with(func(book *backlog.Book, now time.Time) { book.Put(w, now) })
	}
	b.sendAll(t.Context(), all)
	if got := in.Wait(t, 1); len(got) != 1 || b.bus.unanswered != 1 {
		t.Errorf("%d mails after %d questions without an answer", len(got), b.bus.unanswered)
	}
}

// TestReadWhenStill: a mailer reads records that it has missed, but not while the number of records changes.
func TestReadWhenStill(t *testing.T) {
	t.Parallel()
	b := newBench(t, "127.0.0.1:1")
	now := time.Now()
	record := func(host string) events.Waiting {
		w := events.Waiting{Notice: noticeFor(outageOf(hostOf(host), "r1", events.Opened, now, now), "ops@example.com"), For: events.ForServer, Due: now, By: "n1"}
		w.Notice.Waited = &events.Waited{Round: 1, Attempts: 1, Since: now}
		return w
	}
	if err := b.bus.PutWaiting(t.Context(), record("missed")); err != nil {
		t.Fatal(err)
	}
	for i := range 5 {
		b.retries.with(func(book *backlog.Book, now time.Time) { book.Put(record(fmt.Sprint("heard", i)), now) })
		if !b.retries.read(t.Context(), true) || b.bus.readings > 0 {
			t.Errorf("all were read %d times while there was news", b.bus.readings)
		}
	}
	if !b.retries.read(t.Context(), true) || b.bus.readings != 1 || b.retries.book.Len() != 1 {
		t.Errorf("then they were read %d times, and %d are known", b.bus.readings, b.retries.book.Len())
	}
}

// reported is what a mailer reported.
type reported struct{ sync.Map }

func (p *reported) Report(key string, x events.Problem) { p.Store(key, x) }
func (p *reported) Resolve(key string)                  { p.Delete(key) }

func (p *reported) get(key string) (events.Problem, bool) {
	x, ok := p.Load(key)
	if !ok {
		return events.Problem{}, false
	}
	return x.(events.Problem), true
}

// A notice that waits as a record goes out with another one of its thread. It may be queued at the same moment, because it is due. In each
// order it is sent once.
func TestRecordIsQueuedWhileItIsSent(t *testing.T) {
	t.Parallel()
	for name, recordFirst := range map[string]bool{"as a record first": true, "from the queue first": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			reached, proceed := make(chan struct{}), make(chan struct{})
			in := (&smtptest.Inbox{OnData: func(nth int) error {
				if nth == 1 {
					close(reached)
					<-proceed
				}
				return nil
			}}).Serve(t)
			b, now := newBench(t, in.Addr), time.Now()
			opening := noticeFor(outageOf(ssh, "r1", events.Opened, now, now), "ops@example.com")
			end := noticeFor(outageOf(ssh, "r1", events.Closed, now, now), "ops@example.com")
			b.postpone(t.Context(), heldNotice{Notice: end, attempt: 1, queued: now, task: record{m: b.Mailer}}, wait{what: events.ForTime, delay: time.Hour})
			first := func() { b.send(t.Context(), opening, 1, now, &fakeTask{}) }
			second := func() { b.send(t.Context(), end, 2, now, &fakeTask{}) }
			if !recordFirst {
				first, second = second, first
			}
			var sending sync.WaitGroup
			sending.Go(first)
			<-reached
			second() // It doesn't wait for the mail that hangs.
			close(proceed)
			sending.Wait()
			if len(b.sending.ids)+len(b.sending.records) > 0 {
				t.Errorf("still being sent: %v, %v", b.sending.ids, b.sending.records)
			}
			if n := b.log.Count("closed: notified"); n != 1 {
				t.Errorf("the end was sent %d times, in %d mails", n, len(in.All()))
			}
		})
	}
}
