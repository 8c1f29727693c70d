package mailer

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/batch"
)

// withName counts, for each recipient, how often the mails name each check as being in one of these states.
func withName(t *testing.T, mails []smtptest.Received, states ...string) map[string]map[string]int {
	t.Helper()
	out := map[string]map[string]int{}
	for _, got := range mails {
		p := smtptest.Parse(t, got.Data)
		checks := p.Header["X-Dmonitor-Check"]
		to := got.To[0]
		if out[to] == nil {
			out[to] = map[string]int{}
		}
		for _, check := range checks {
			state, _, _ := strings.Cut(p.Get(t, "Subject"), " ")
			if len(checks) > 1 {
				_, after, ok := strings.Cut(p.Text, "\n  "+check+"  ")
				if !ok {
					t.Errorf("%s is in a header, but has no line", check)
				}
				state, _, _ = strings.Cut(after, "  ")
			}
			if slices.Contains(states, state) {
				out[to][check]++
			}
		}
	}
	return out
}

// TestStorm: 500 outages at once, with two mailers on a cluster: people are notified of the first at once, and of the others in
// few mails. The mails name each outage exactly once to each recipient, and the same goes for the ends.
func TestStorm(t *testing.T) {
	t.Parallel()
	outages := testkit.Volume(500, 100)
	c, in := bustest.New(t, 3), (&smtptest.Inbox{}).Serve(t)
	err := c.Bus(0).PutContribution(t.Context(), events.Contribution{Node: "osaka-1", Time: time.Now(), Recipients: []events.Recipient{
		{Address: "ops@example.com"}, {Address: "web@example.com", Hosts: []string{"h??1.*", "h??6.*"}},
	}})
	if err != nil {
		t.Fatal(err)
	}
	for i := range 2 {
		start(t, c.Bus(i), fmt.Sprintf("mailer-%d", i), transportTo(t, "smtp://localhost", in.Addr), io.Discard)
	}
	check := func(i int) events.Check { return events.Check{Host: fmt.Sprintf("h%03d.example.com", i), Test: "ssh"} }
	seqs := make([]uint64, outages)
	opened := time.Now()
	all := func(from int, e events.Event, at time.Time) {
		const hands = 16
		var group sync.WaitGroup
		for hand := range hands {
			group.Go(func() {
				for i := from + hand; i < outages; i += hands {
					seqs[i] = commitSoon(t, c.Bus(2), outageOf(check(i), "r1", e, opened, at), seqs[i])
				}
			})
		}
		group.Wait()
	}
	seqs[0] = commit(t, c.Bus(2), outageOf(check(0), "r1", events.Opened, opened, opened), 0)
	if got := smtptest.Parse(t, in.Wait(t, 1)[0].Data).Get(t, "Subject"); got != "DOWN ssh on h000.example.com (2 of 3 nodes)" {
		t.Errorf("the first mail is %q", got)
	}
	// A mailer begins a mail a second to each of the two recipients, at most, for as long as the machine takes to commit all
	// this.
	most := func(since time.Time) int { return 2 * 2 * (2 + int(time.Since(since)/batch.Gap)) }
	all(1, events.Opened, opened)
	settled := func(n int) func() bool {
		return func() bool { return pending(t, c.Bus(2)) == 0 && len(deliveries(t, c.Bus(2))) == n }
	}
	testkit.Eventually(t, "the queue is empty and all is on record", settled(outages+outages/5))
	down, mostDown, closed := in.All(), most(opened), time.Now()
	all(0, events.Closed, closed)
	testkit.Eventually(t, "the queue is empty and all is on record", settled(2*(outages+outages/5)))
	up := in.All()[len(down):]
	t.Logf("%d mails said that %d checks are down, %d that they are up", len(down), outages, len(up))

	for what, mails := range map[string][]smtptest.Received{"DOWN": down, "UP": up} {
		if most := map[string]int{"DOWN": mostDown, "UP": most(closed)}[what]; len(mails) > most {
			t.Errorf("%d mails say %s, want %d at most", len(mails), what, most)
		}
		got := withName(t, mails, what)
		for to, want := range map[string]int{"ops@example.com": outages, "web@example.com": outages / 5} {
			if n := len(got[to]); n != want || slices.Max(slices.Collect(maps.Values(got[to]))) != 1 {
				t.Errorf("%s was notified %s of %d checks, want %d, each once", to, what, n, want)
			}
		}
	}
}
