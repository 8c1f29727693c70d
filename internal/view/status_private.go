package view

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// mostSuggested is how many hosts one suggested entry names. The others follow once those are in check_from.
const mostSuggested = 20

// suggestCheckFrom returns the one note about all private hosts that some sites have never reached.
func suggestCheckFrom(suggested []events.CheckFrom) string {
	var entries []string
	for _, e := range suggested {
		hosts := slices.Compact(slices.Sorted(slices.Values(e.Hosts)))
		hosts = hosts[:min(len(hosts), mostSuggested)]
		for i, host := range hosts {
			hosts[i] = strconv.Quote(host)
		}
		entries = append(entries, fmt.Sprintf("{hosts: [%s], nodes: [%s]}", strings.Join(hosts, ", "), strings.Join(e.Nodes, ", ")))
	}
	slices.Sort(entries)
	return "some nodes have never reached these private hosts, and keep trying. Add this to cluster.yaml: check_from: [" + strings.Join(entries, ", ") + "]"
}
