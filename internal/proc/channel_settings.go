package proc

import (
	"fmt"
	"os"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// ChannelSettings returns what a channel needs to reach a recipient of the merged configuration. It is none for a mail address, and for a
// recipient whose file has neither url nor settings. The error wraps events.ErrNoSettings if this node can't know them.
func (p *Process) ChannelSettings(r events.Recipient) (events.ChannelSettings, error) {
	if r.Sealed == "" && r.Holder == "" {
		return events.ChannelSettings{}, nil
	}
	elsewhere := fmt.Errorf("%w: without a cluster key they stay on node %s", events.ErrNoSettings, r.Holder)
	if r.Sealed != "" {
		plain, err := p.Ring().Open(r.Sealed, r.Address)
		if err == nil {
			return events.ParseChannelSettings(plain)
		}
		elsewhere = fmt.Errorf("%w: %w", events.ErrNoSettings, err)
	}
	// The file may be on this node, too.
	own, problems := confdir.ChannelSettings(os.DirFS(p.Env.Config), r.Address)
	switch {
	case len(problems) == 0:
		return own, nil
	case r.Holder == p.Env.Node:
		return events.ChannelSettings{}, fmt.Errorf("%w: %s", events.ErrNoSettings, problems[0])
	default:
		return events.ChannelSettings{}, elsewhere
	}
}
