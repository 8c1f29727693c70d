package plugins

import (
	"context"
	"fmt"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/net/dns/dnsmessage"

	"github.com/dmonitor/dmonitor/internal/testrun"
)

// The checks of a worker share their control questions. Each is still down if its domain is broken, and unknown if the resolver is.
func TestChecksShareControlQuestions(t *testing.T) {
	testrun.Long(t, "waits for seconds")
	t.Parallel()
	const checks = 40
	var all sync.WaitGroup
	defer all.Wait()
	for rule, c := range map[string]struct {
		resolver conduct
		want     string
	}{
		"a broken domain":   {failing.in("shop.test.", denying), "fail name broken_dns"},
		"a silent domain":   {ignoring.in("shop.test.", denying), "fail name broken_dns"},
		"a silent resolver": {ignoring, "unknown without evidence"},
	} {
		together(t, &all, rule, func(t *testing.T) {
			var seen sync.Map
			var controls atomic.Int32
			counting := conduct(func(m *dnsmessage.Message) bool {
				name := m.Questions[0].Name.String()
				if _, again := seen.LoadOrStore(name, true); !again && strings.HasSuffix(name, ".com.") {
					controls.Add(1)
				}
				return c.resolver(m)
			})
			server := counting.resolver(t)
			w := &worker{resolv: readResolverConfig()}
			var runs sync.WaitGroup
			for i := range checks {
				names := w.resolver()
				names.PreferGo = true
				names.Dial = server.Dial
				runs.Go(func() { expectEvidence(t, names, fmt.Sprintf("tcp www%d.shop.test. -4 -p 1 -t 8", i), c.want) })
			}
			runs.Wait()
			if n := controls.Load(); n == 0 || n > checks/2 {
				t.Errorf("%d checks asked for %d random names under .com", checks, n)
			}
			if len(w.random.unsent) > 0 {
				t.Errorf("the worker keeps %v", w.random.unsent)
			}
		})
	}
}

// A question that is on its way may show the resolver as it was before a lookup failed, so a later inquiry asks its own.
func TestSentQuestionIsNotShared(t *testing.T) {
	t.Parallel()
	arrived := make(chan string, 1)
	resolver := conduct(func(m *dnsmessage.Message) bool {
		select {
		case arrived <- m.Questions[0].Name.String():
		default: // Only the first question matters.
		}
		return false
	}).listen(t)
	q := inquiry{dial: new(net.Dialer).DialContext, random: new(randomQuestions)}
	about := zoneAt{distantZone, resolver}
	var first sync.WaitGroup
	defer first.Wait()
	first.Go(func() { q.random.ask(t.Context(), q, about, maxControlWait) })
	sent := receive(t, arrived)
	if later := q.random.ask(t.Context(), q, about, time.Second); later.name == sent {
		t.Errorf("it took the reply about %s", sent)
	}
}

// If the inquiry that began a question is dismissed, the others still get the reply.
func TestSharedQuestionOutlivesItsFirstAsker(t *testing.T) {
	t.Parallel()
	q := inquiry{dial: new(net.Dialer).DialContext, random: new(randomQuestions)}
	ctx, dismiss := context.WithCancel(t.Context())
	defer dismiss()
	dismissing := conduct(func(*dnsmessage.Message) bool {
		dismiss()
		return false
	})
	about := zoneAt{distantZone, dismissing.first(2, denying).listen(t)}
	other, err := q.random.join(about, maxControlWait)
	if err != nil {
		t.Fatal(err)
	}
	defer q.random.leave(other)
	q.random.ask(ctx, q, about, maxControlWait)
	receive(t, other.ended)
	if !other.response.answers() {
		t.Errorf("%+v: want the denial", other.response)
	}
}

// A shared question is repeated at the pace of the asker with the least time, for as long as any other one waits.
func TestHurriedQuestionIsNoFlood(t *testing.T) {
	t.Parallel()
	var arrived atomic.Int32
	resolver := conduct(func(*dnsmessage.Message) bool {
		arrived.Add(1)
		return false
	}).listen(t)
	ctx, stop := context.WithTimeout(t.Context(), time.Second)
	defer stop()
	question := dnsQuestion{name: dnsmessage.MustNewName("shop.test."), typ: dnsType(dnsmessage.TypeA)}
	inquiry{dial: new(net.Dialer).DialContext}.askWithin(ctx, resolver, []dnsQuestion{question}, time.Millisecond)
	if n := arrived.Load(); n > maxSends {
		t.Errorf("the resolver got it %d times", n)
	}
}
