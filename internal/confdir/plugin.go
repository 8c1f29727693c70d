package confdir

import (
	"fmt"
	"slices"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// NoPlugin returns an error if none of the nodes can run a plugin. It has the reason if a node knows one.
func NoPlugin(nodes []events.Presence, plugin string) error {
	why := ""
	for _, n := range nodes {
		if slices.Contains(n.Plugins, plugin) {
			return nil
		}
		if i := slices.IndexFunc(n.Withheld, func(w events.Withheld) bool { return w.Plugin == plugin }); i >= 0 {
			why = fmt.Sprintf("; on %s: %s", n.Node, n.Withheld[i].Why)
		}
	}
	return fmt.Errorf("no node can run check_%s%s", events.Excerpt(plugin), why)
}
