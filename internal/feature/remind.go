package feature

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/bus"
)

// remindMe is an acknowledgement that ends by itself. An older mailer would never end it.
var remindMe = Feature{Name: "an acknowledgement that ends by itself", Format: 5}

// ErrOlder is returned if a feature waits for an older node.
var ErrOlder = errors.New("needs a newer dmonitor")

// MayRemind returns ErrOlder while acknowledgements must not have an end. Somebody is waiting, so it listens for the nodes only if the
// members and the stored formats leave a doubt. That takes two seconds.
func MayRemind(ctx context.Context, b *bus.Bus) error {
	s, err := glance(ctx, b)
	if err == nil && len(s.formats) > 0 && slices.Min(slices.Collect(maps.Values(s.formats))) >= remindMe.Format &&
		!slices.ContainsFunc(s.nodes(), func(n Node) bool { return n.lacks(remindMe) }) { // A node that was never seen up has no stored format.
		return nil
	}
	nodes, err := Nodes(ctx, b)
	if err != nil {
		return fmt.Errorf("find out whether all nodes are upgraded: %w", err)
	}
	var older []string
	for _, n := range nodes {
		if n.lacks(remindMe) {
			older = append(older, n.Name)
		}
	}
	if len(older) > 0 {
		return fmt.Errorf("%s %w on %s", remindMe.Name, ErrOlder, strings.Join(older, ", "))
	}
	return nil
}
