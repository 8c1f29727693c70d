package plugins

import (
	"context"
	"errors"
	"math/rand/v2"
	"net/netip"
	"sync"
	"time"

	"golang.org/x/net/dns/dnsmessage"
)

// lookups returns the questions for the host's addresses.
func (q inquiry) lookups() (all []dnsQuestion) {
	for _, name := range q.names {
		full, err := dnsmessage.NewName(name)
		if err != nil {
			continue // With its search domain it is too long to exist.
		}
		for _, typ := range q.types {
			all = append(all, dnsQuestion{name: full, typ: typ})
		}
	}
	return all
}

// control asks for a new random name in each of the control zones.
func (q inquiry) control(ctx context.Context, resolver netip.AddrPort, wait time.Duration) []response {
	return q.askRandom(ctx, resolver, controlZones(q.names), wait)
}

func (q inquiry) askRandom(ctx context.Context, resolver netip.AddrPort, zones []string, wait time.Duration) []response {
	wait = min(wait, maxControlWait, timeLeft(ctx))
	return inParallel(zones, func(zone string) response { return q.random.ask(ctx, q, zoneAt{zone, resolver}, wait) })
}

func (q inquiry) askAll(ctx context.Context, resolver netip.AddrPort, questions []dnsQuestion) []response {
	return q.askWithin(ctx, resolver, questions, timeLeft(ctx))
}

// askWithin asks all questions at once, until the context ends. Each is sent up to maxSends times within wait.
func (q inquiry) askWithin(ctx context.Context, resolver netip.AddrPort, questions []dnsQuestion, wait time.Duration) []response {
	return inParallel(questions, func(question dnsQuestion) response {
		reply, err := q.ask(ctx, resolver, &question, wait)
		r := response{name: question.name.String(), dnsReply: reply}
		switch {
		case err == nil && reply.rcode == refuses && isSingleWord(r.name): // Some versions of systemd-resolved reject a word like this.
			r.says = saysFailure
		case err == nil:
			r.says = meaningOf(reply, question.typ)
		case timedOut(err), errors.Is(err, context.Canceled):
			r.says = saysNothing
		}
		return r
	})
}

// ask repeats a question until a reply comes or the context ends.
func (q inquiry) ask(ctx context.Context, resolver netip.AddrPort, question *dnsQuestion, wait time.Duration) (dnsReply, error) {
	id := uint16(rand.Uint32())
	message, err := question.question(id, true)
	if err != nil {
		return dnsReply{}, err
	}
	conn, err := q.dial(ctx, "udp", resolver.String())
	if err != nil {
		return dnsReply{}, err
	}
	understand := func(b []byte) (dnsReply, bool, error) { return question.understand(id, b) }
	return askUntilAnswered(ctx, conn, message, understand, resending{first: max(wait/maxSends, time.Millisecond), factor: 1})
}

// inParallel calls do for all items at once, and returns the results in their order. If a call panics, its result is the zero value:
// uncaught, the panic would end the process with what reads as "the host is down".
func inParallel[T, R any](items []T, do func(T) R) []R {
	results := make([]R, len(items))
	var running sync.WaitGroup
	for i, item := range items {
		running.Go(func() {
			defer func() { _ = recover() }()
			results[i] = do(item)
		})
	}
	running.Wait()
	return results
}
