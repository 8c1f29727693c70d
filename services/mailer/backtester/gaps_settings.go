package backtester

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/change"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// replayedKeys are the settings of a recipient whose whole effect a run shows. So a setting that is added later counts as untried.
var replayedKeys = []string{"hosts", "tests", "when", "after", "next"}

// untriedSettings returns the edits that decide whether a message arrives, or who hears of other things than outages.
func untriedSettings(inForce, proposed *events.Catalog) (found []finding) {
	absent := change.Files(events.Catalog{Recipients: []events.Recipient{{}}}, change.Recipient)["alert.d/"]
	for _, kind := range []change.Kind{change.Recipient, change.Secret, change.Cluster} {
		before, after := change.Files(*inForce, kind), change.Files(*proposed, kind)
		for _, key := range keysOfBoth(before, after) {
			was, is := before[key], after[key]
			file := cmp.Or(is.Path, was.Path)
			if kind != change.Recipient {
				if !slices.Equal(was.Settings, is.Settings) {
					found = append(found, finding{name: file})
				}
			} else if keys := untriedKeys(orElse(was, absent), orElse(is, absent)); keys != "" {
				found = append(found, finding{name: fmt.Sprintf("%s (%s)", file, keys)})
			}
		}
	}
	return found
}

func orElse(f, absent change.File) change.File {
	if f.Path == "" {
		return absent
	}
	return f
}

// untriedKeys names the settings of a recipient that differ, and that no run shows. Each empty file makes an operator, and one more of them
// loses no message.
func untriedKeys(before, after change.File) string {
	var names []string
	for _, s := range after.Settings {
		isNewOperator := s.Name == "operator" && s.Value == "true"
		if !slices.Contains(before.Settings, s) && !slices.Contains(replayedKeys, s.Name) && !isNewOperator {
			names = append(names, s.Name)
		}
	}
	return strings.Join(names, ", ")
}

// keysOfBoth returns the keys that either map has, sorted.
func keysOfBoth[V any](a, b map[string]V) []string {
	all := slices.AppendSeq(slices.Collect(maps.Keys(a)), maps.Keys(b))
	slices.Sort(all)
	return slices.Compact(all)
}
