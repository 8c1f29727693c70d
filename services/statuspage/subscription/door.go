package subscription

import (
	"context"
	"net/http"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/rules/subscriber"
)

// Limits on each node: so many requests at once, and then one per period.
const (
	visitorAtOnce, visitorEvery = 60, 10 * time.Minute        // with five nodes, one visitor still can't fill subscriber.MostRequests
	allAtOnce, allEvery         = 500, 200 * time.Millisecond // all visitors together
	linkAtOnce, linkEvery       = 20, time.Minute             // the links of one address

	mostWaiting = 100 // requests in a lane. They must leave room for the connections of jobs.
	answerWait  = 8 * time.Second
)

var errTooOften = refusal.New(refusal.TooOften, "too many requests")

// door limits what visitors can make the bus do. Whoever has a valid link uses a lane of her own, so a flood at the form doesn't keep her from
// unsubscribing. Her IP address doesn't count, because a mail provider unsubscribes all its users from a few.
type door struct {
	visitors, all, links *access.Limits
	strangers, owners    lane
}

func newDoor() door {
	return door{
		visitors:  access.NewLimits(visitorAtOnce, visitorEvery),
		all:       access.NewLimits(allAtOnce, allEvery),
		links:     access.NewLimits(linkAtOnce, linkEvery),
		strangers: newLane(),
		owners:    newLane(),
	}
}

func (d door) forStranger(r *http.Request, do func(context.Context) error) error {
	if now := time.Now(); !d.visitors.Allow(access.Visitor(r), now) || !d.all.Allow("", now) {
		return errTooOften
	}
	return d.strangers.pass(r.Context(), do)
}

func (d door) forOwner(r *http.Request, id subscriber.ID, do func(context.Context) error) error {
	if !d.links.Allow(string(id), time.Now()) {
		return errTooOften
	}
	return d.owners.pass(r.Context(), do)
}

// lane serves one request at a time.
type lane struct{ waiting, served chan struct{} }

func newLane() lane { return lane{make(chan struct{}, mostWaiting), make(chan struct{}, 1)} }

func (l lane) pass(ctx context.Context, do func(context.Context) error) error {
	ctx, stop := context.WithTimeout(ctx, answerWait)
	defer stop()
	select {
	case l.waiting <- struct{}{}:
		defer func() { <-l.waiting }()
	default:
		return errTooOften
	}
	select {
	case l.served <- struct{}{}:
		defer func() { <-l.served }()
		return do(ctx)
	case <-ctx.Done():
		return ctx.Err()
	}
}
