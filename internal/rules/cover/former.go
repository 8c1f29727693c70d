package cover

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Former has the maintenance that is no longer in the files, by host.
type Former map[string][]maintenance

// maintenance is the windows that a host had before its file was changed. People remove that file when their work is done.
type maintenance struct {
	windows []events.Window
	until   time.Time
}

// Note keeps the windows that a new configuration changes or removes.
func (f Former) Note(before, after *events.Catalog, now time.Time) {
	same := func(a, b events.Window) bool {
		return a.From.Equal(b.From) && a.Until.Equal(b.Until) && a.At == b.At && a.For == b.For && a.Zone == b.Zone && slices.Equal(a.Days, b.Days)
	}
	for host, h := range before.Hosts {
		if len(h.Windows) > 0 && !slices.EqualFunc(h.Windows, after.Hosts[host].Windows, same) {
			f[host] = last(append(f[host], maintenance{h.Windows, now}))
		}
	}
}

// Windows returns each time for which a host was in maintenance between two moments, by its former files and its present one.
func (f Former) Windows(c *events.Catalog, host string, from, to time.Time) (all []events.Window) {
	for _, m := range append(slices.Clone(f[host]), maintenance{c.Hosts[host].Windows, to}) {
		for _, w := range m.windows {
			for at := w.Next(from); !at.IsZero() && at.Before(m.until); {
				end, ok := w.Covers(at)
				if !ok {
					break
				}
				all = append(all, events.Window{From: at, Until: moment.Sooner(end, m.until)})
				at = w.Next(end)
			}
		}
	}
	return all
}
