package roster

import (
	"slices"

	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/effects"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// withoutCalls removes from the notified of an outcome who can only be called, and returns them. A phone doesn't ring for a swap.
func (f Facts) withoutCalls(o *Outcome) (called []string) {
	for _, to := range o.Notified {
		if channel, _ := events.ChannelOf(effects.Address(&f.Catalog, to)); channel == phone.Channel {
			called = append(called, to)
		}
	}
	if len(called) > 0 {
		o.Notified = slices.DeleteFunc(o.Notified, func(to string) bool { return has(called, to) })
		o.Effects = append(o.Effects, oncall.Names(called)+" can't be notified of this: a call says only what is down")
	}
	return called
}
