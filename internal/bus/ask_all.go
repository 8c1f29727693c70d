package bus

import (
	"context"
	"iter"
)

// A node may run each service as a process of its own, so no list says how many answers a question gets. But each member knows how many
// of its clients listen to a subject. The members are asked for that at the same time, which adds no round trip.

// askListeners, followed by a subject, is the question that makes members count those clients.
const askListeners = "listeners "

// AskAll is Ask for a question that each listener answers once. It ends when all have answered, and after two seconds at the latest.
// It doesn't wait for nodes that are down.
func (b *Bus) AskAll(ctx context.Context, subject string, question []byte) iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		ctx, stop := context.WithTimeout(ctx, reportWait)
		answered := make(chan struct{}, maxHealth)
		counted := make(chan struct{})
		go func() {
			defer close(counted)
			b.awaitListeners(ctx, subject, answered)
			stop()
		}()
		defer func() {
			stop()
			<-counted
		}()
		for data := range b.Ask(ctx, subject, question) {
			if !yield(data) {
				return
			}
			select {
			case answered <- struct{}{}:
			default:
				return // More answers are not read.
			}
		}
	}
}

// awaitListeners returns when there were as many answers as a subject has listeners, or when ctx ends.
func (b *Bus) awaitListeners(ctx context.Context, subject string, answered <-chan struct{}) {
	for _, r := range b.allReports(ctx, askListeners+subject) {
		for range r.Listeners {
			select {
			case <-answered:
			case <-ctx.Done():
				return
			}
		}
	}
}
