package plugins

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"net/netip"
	"sync"
	"time"

	"golang.org/x/net/dns/dnsmessage"
)

// gatherShare is the part of its wait for which an inquiry lets others join its question: 250 ms of maxControlWait.
const gatherShare = 8

// workerResolver is the resolver of one run in a worker.
type workerResolver struct {
	*net.Resolver
	random   *randomQuestions // of all runs
	zones    *zoneWatches     // likewise
	canaries *canaries        // likewise
	config   string           // the text of resolv.conf
}

// shared returns what the run shares with others: the zero value outside a worker.
func (c *call) shared() workerResolver {
	shared, _ := c.names.(workerResolver)
	return shared
}

// randomNameIn returns a name that no cache can have.
func randomNameIn(zone string) (dnsmessage.Name, error) {
	return dnsmessage.NewName(fmt.Sprintf("dmonitor-%016x.%s", rand.Uint64(), zone))
}

// systemResolver returns the resolver that asks name servers, or nil if names is none. It also returns whom its inquiries share
// their questions with.
func systemResolver(names resolver) (*net.Resolver, *randomQuestions) {
	if shared, inWorker := names.(workerResolver); inWorker {
		return shared.Resolver, shared.random
	}
	system, _ := names.(*net.Resolver)
	return system, new(randomQuestions)
}

// randomQuestions makes one question of those for a random name that inquiries want to ask at the same moment. No cache can answer
// them, so an overloaded resolver must not get one from every check.
//
// An inquiry joins only a question that isn't sent yet, so the reply is as fresh as one of its own. Nothing is kept afterwards.
type randomQuestions struct {
	mu     sync.Mutex
	unsent map[zoneAt]*randomQuestion
}

// zoneAt is a zone, and the resolver that is asked about it.
type zoneAt struct {
	zone     string
	resolver netip.AddrPort
}

// randomQuestion is a question for a random name, and its reply.
type randomQuestion struct {
	dnsQuestion
	about    zoneAt
	askers   int           // who still wait; guarded by the mutex, like the next two
	shortest time.Duration // of their waits
	stop     func()        // ends the asking; nil while it is unsent

	ended    chan struct{}
	response response // may be read when ended is closed
}

// ask returns what a resolver says about a new random name in a zone. The resolver has the time wait, unless the context ends first.
func (r *randomQuestions) ask(ctx context.Context, q inquiry, about zoneAt, wait time.Duration) response {
	question, err := r.join(about, wait)
	if err != nil {
		return response{} // The zone is too long for a name below it.
	}
	defer r.leave(question)
	gathering := wait / gatherShare
	ctx, cancel := context.WithTimeout(ctx, gathering+wait)
	defer cancel()
	defer time.AfterFunc(gathering, func() { r.send(q, question) }).Stop()
	select {
	case <-question.ended:
		return question.response
	case <-ctx.Done():
		return response{name: question.name.String(), says: saysNothing}
	}
}

func (r *randomQuestions) join(about zoneAt, wait time.Duration) (*randomQuestion, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	question := r.unsent[about]
	if question == nil {
		name, err := randomNameIn(about.zone)
		if err != nil {
			return nil, err
		}
		question = &randomQuestion{
			name: name, typ: dnsType(dnsmessage.TypeA), askValidated: true,
			about: about, shortest: wait, ended: make(chan struct{}),
		}
		if r.unsent == nil {
			r.unsent = map[zoneAt]*randomQuestion{}
		}
		r.unsent[about] = question
	}
	question.askers++
	question.shortest = min(question.shortest, wait)
	return question, nil
}

// leave ends a question when nobody waits for it any more.
func (r *randomQuestions) leave(question *randomQuestion) {
	r.mu.Lock()
	defer r.mu.Unlock()
	question.askers--
	switch {
	case question.askers > 0:
	case question.stop != nil:
		question.stop()
	default:
		delete(r.unsent, question.about)
	}
}

// send asks a question, unless it is sent already or all have left it.
func (r *randomQuestions) send(q inquiry, question *randomQuestion) {
	ctx, stop := context.WithTimeout(context.Background(), maxControlWait)
	defer stop()
	wait, first := r.takeUnsent(question, stop)
	if !first {
		return
	}
	defer close(question.ended)
	question.response = q.askWithin(ctx, question.about.resolver, []dnsQuestion{question.dnsQuestion}, wait)[0]
}

// takeUnsent closes a question to further inquiries, and returns the shortest wait of those that have joined.
func (r *randomQuestions) takeUnsent(question *randomQuestion, stop func()) (wait time.Duration, wasUnsent bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.unsent[question.about] != question {
		return 0, false
	}
	delete(r.unsent, question.about)
	question.stop = stop
	return question.shortest, true
}
