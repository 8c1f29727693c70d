package plugin

import (
	"context"
	"time"
)

// Usage is what a plugin and its children took of the node. A plugin that ran in the worker has only Worker.
type Usage struct {
	CPU    time.Duration
	Waited time.Duration // for a processor; 0 if the system doesn't say
	Memory uint64        // Seen.Resident, or what a long run was seen to have; 0 unless it was much
	Worker Load          // zero after most runs
}

// firstLook is how long a plugin counts as computing before anybody looks at it. Most have ended by then.
const firstLook = 10 * time.Millisecond

type watcherKey struct{}

// WithWatcher returns a context with which a run calls watcher whenever its plugin begins to sleep, or to compute again. A plugin that
// can't be observed counts as sleeping after a moment. The last call may come just after the run has ended.
func WithWatcher(ctx context.Context, watcher func(computes bool)) context.Context {
	return context.WithValue(ctx, watcherKey{}, watcher)
}

// Watcher returns the watcher of a context, or nil.
func Watcher(ctx context.Context) func(computes bool) {
	watcher, _ := ctx.Value(watcherKey{}).(func(bool))
	return watcher
}

// unobserved tells the watcher that the plugin sleeps, unless the run ends at once. The caller calls end when it does.
func unobserved(ctx context.Context) (end func() bool) {
	watcher := Watcher(ctx)
	if watcher == nil {
		return func() bool { return false }
	}
	return time.AfterFunc(firstLook, func() { watcher(false) }).Stop
}
