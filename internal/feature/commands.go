package feature

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// These features have no file, so each use asks.
var (
	remindMe = Feature{Name: "an acknowledgement that ends by itself", Format: 5} // An older mailer would never end it.
	ownAlert = Feature{Name: "a person's alert", Format: 5}                       // An older arbiter would end it after a minute.
	byLabel  = Feature{Name: "a silence by label", Format: 6}                     // An older mailer would notify people all the same.
)

// ErrOlder is returned if a feature waits for an older node.
var ErrOlder = errors.New("needs a newer dmonitor")

// MayRemind returns ErrOlder while acknowledgements must not have an end.
func MayRemind(ctx context.Context, b *bus.Bus) error { return remindMe.usable(ctx, b) }

// MayAlert returns ErrOlder while people must not raise alerts.
func MayAlert(ctx context.Context, b *bus.Bus) error { return ownAlert.usable(ctx, b) }

// MaySilence returns ErrOlder while no silence must have this pattern.
func MaySilence(ctx context.Context, b *bus.Bus, pattern string) error {
	if !events.HasLabels(pattern) {
		return nil
	}
	return byLabel.usable(ctx, b)
}

// usable returns ErrOlder while a node lacks the feature. Somebody is waiting, so it listens for the nodes only if the members and the
// stored formats leave a doubt. That takes two seconds.
func (f Feature) usable(ctx context.Context, b *bus.Bus) error {
	s, err := glance(ctx, b)
	if err == nil && len(s.formats) > 0 && slices.Min(slices.Collect(maps.Values(s.formats))) >= f.Format &&
		!slices.ContainsFunc(s.nodes(), func(n Node) bool { return n.lacks(f) }) { // A node that was never seen up has no stored format.
		return nil
	}
	nodes, err := Nodes(ctx, b)
	if err != nil {
		return fmt.Errorf("find out whether all nodes are upgraded: %w", err)
	}
	var older []string
	for _, n := range nodes {
		if n.lacks(f) {
			older = append(older, n.Name)
		}
	}
	if len(older) > 0 {
		return fmt.Errorf("%s %w on %s", f.Name, ErrOlder, strings.Join(older, ", "))
	}
	return nil
}
