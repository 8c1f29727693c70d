package bus

import (
	"context"
	"errors"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/internal/base/progress"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A stream that works through a backlog is slow, and not down. So this process follows what each stream answers, and a call doesn't time out
// while those before it are being answered.

// callLines has the calls to each stream. The zero value has none.
type callLines struct{ byKey sync.Map }

type lineKey struct {
	stream string
	does   callKind
}

// A server has a queue for each kind of call.
type callKind int

const (
	writes callKind = iota
	deletes
	reads // from the leader
	acks
	counts // of the notices that nobody has taken; this line only records the last answer
)

func (all *callLines) of(stream string, does callKind) *progress.Line {
	found, ok := all.byKey.Load(lineKey{stream, does})
	if !ok {
		found, _ = all.byKey.LoadOrStore(lineKey{stream, does}, new(progress.Line))
	}
	line, _ := found.(*progress.Line)
	return line
}

// answers reports whether a stream has answered such a call of this process lately.
func (all *callLines) answers(stream string, does callKind) bool {
	return time.Since(all.of(stream, does).Answered()) < events.UncommittedAfter
}

// anyStores reports whether any stream has stored a write of this process lately.
func (all *callLines) anyStores() bool {
	for _, stream := range streamsByPrefix() {
		if all.answers(stream, writes) {
			return true
		}
	}
	return false
}

// streamsByPrefix has the name of each stream, by how its subjects begin.
var streamsByPrefix = sync.OnceValue(func() map[string]string {
	names := map[string]string{}
	for _, s := range streams(1) {
		for _, pattern := range s.Subjects {
			names[strings.TrimRight(pattern, ".*>")+"."] = s.Name
		}
	}
	return names
})

// streamOf returns the name of the stream that stores a subject.
func streamOf(subject string) string {
	for prefix, name := range streamsByPrefix() {
		if strings.HasPrefix(subject, prefix) {
			return name
		}
	}
	return ""
}

func isTimeout(err error) bool {
	return errors.Is(err, nats.ErrTimeout) || errors.Is(err, context.DeadlineExceeded)
}

// callInLine is callAPI with the patience of a line.
func (b *Bus) callInLine(ctx context.Context, line *progress.Line, patience time.Duration, subject string, request, answer any) error {
	ctx, end := line.Begin(ctx, patience)
	err := awaitAPI(ctx, b.stores, subject, request, answer)
	code, _ := serverRefusal(err)
	end(err == nil || code != 0)
	return err
}

func (c client) excuse(err error) error {
	if !c.nc.IsConnected() {
		return err
	}
	return slowError{err}
}

func (m *member) excuse(err error) error {
	if mostAway := 2*(len(m.here())+1) <= len(m.srv.Nodes()); mostAway {
		return err
	}
	return slowError{err}
}

// slowError is problem.ErrSlow in the place of another error, whose text would blame a leader or other nodes.
type slowError struct{ cause error }

func (e slowError) Error() string   { return problem.ErrSlow.Error() }
func (e slowError) Unwrap() []error { return []error{problem.ErrSlow, e.cause} }
