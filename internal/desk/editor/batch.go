package editor

import (
	"context"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// batch has what the changes of one call share. Each of its functions asks once, when the first change needs the answer. Changes may be made
// side by side.
type batch struct {
	*Editor
	cat events.Catalog

	allowed    func() confdir.Editors
	recipients func() []string
	sites      func() (map[string]string, error) // see Editor.sites
	room       func() (*room, error)

	stored atomic.Bool // something waits for publish
	moved  sync.Map    // the group that a change has given each host, by its name in lower case; see moveHosts
}

// begin reads the configuration for some changes.
func (e *Editor) begin(ctx context.Context) (*batch, error) {
	cat, err := e.o.Bus.Catalog(ctx)
	if err != nil {
		return nil, err
	}
	return &batch{
		Editor:     e,
		cat:        cat,
		allowed:    sync.OnceValue(e.readEditors),
		recipients: sync.OnceValue(func() []string { return Recipients(cat) }),
		sites:      askOnce(func() (map[string]string, error) { return e.sites(ctx, cat) }),
		room: askOnce(func() (*room, error) {
			all, err := e.List(ctx)
			return newRoom(all, cat), err
		}),
	}, nil
}

// askOnce is sync.OnceValues for a question to the bus. The others wait for a channel, because fake time stands still for a mutex.
func askOnce[T any](ask func() (T, error)) func() (T, error) {
	answer := sync.OnceValues(ask)
	turn := make(chan struct{}, 1)
	return func() (T, error) {
		turn <- struct{}{}
		defer func() { <-turn }()
		return answer()
	}
}

// edit changes a check, and returns what the audit is to say about it. No action means that nothing has changed.
type edit func(*store.Check) (action, detail string, err error)

// change applies an edit to the newest state of a check, again and again while others are faster.
func (b *batch) change(ctx context.Context, r Request, apply edit) (Outcome, error) {
	if err := r.Who.May(access.Editor, r.Check.Host); err != nil {
		return Outcome{}, err
	}
	if err := mayAffect(r.Who, b.cat, r.Check); err != nil {
		return Outcome{}, err
	}
	var action string
	var before store.Check
	c, err := b.store.Update(ctx, r.Check, func(c *store.Check) (what store.AuditEntry, err error) {
		before = *c
		var detail string
		action, detail, err = apply(c)
		if err == nil {
			err = r.Matches(before)
		}
		if len(c.Unaudited) > 0 { // This may repeat a request that got an error, although it was stored.
			b.publisher.Again()
		}
		if err != nil || r.DryRun {
			return store.AuditEntry{}, err
		}
		return store.AuditEntry{Time: b.o.Now(), By: r.Who.Name, Action: action, Detail: detail, Node: b.o.Node}, nil
	})
	if err == nil && action != "" && !r.DryRun {
		b.stored.Store(true)
	}
	setsGroup := r.Group != nil && c.Exists() && c.Group+before.Group != "" // The same group counts, so a repeated request finishes a move.
	if err == nil && setsGroup && !r.DryRun {
		b.moved.Store(strings.ToLower(r.Check.Host), c.Group)
	}
	if store.MayBeStored(err) {
		b.publisher.Again() // If it is stored, it counts. Run finishes the work.
	}
	if _, refused := refusal.As(err); err != nil && !refused {
		return Outcome{}, err
	}
	done := Outcome{Check: c, Action: action}
	if setsGroup && c.Group != before.Group {
		done.Groups = otherGroups(&b.cat, r.Check.Host, c.Group, true)
	}
	return done, err
}

// publish puts in force what the batch has stored.
func (b *batch) publish(ctx context.Context) {
	if b.stored.Load() {
		_ = b.publisher.Publish(ctx) // After an error, Run goes on trying.
	}
}
