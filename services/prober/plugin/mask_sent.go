package plugin

import (
	"strings"

	sentby "github.com/dmonitor/dmonitor/internal/base/sent"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// leastSent is the length from which a value among a check's arguments is masked. A shorter one, such as 1, is everywhere.
const leastSent = 4

// sent returns the masked arguments of a check, if its output may repeat them. Editors have no files for secrets, and a server may repeat a
// key in its complaint. Plugins that aren't included often print their whole command line when they fail.
func sent(run events.Run, isIncluded bool) (all []Secret) {
	if isIncluded && run.Plugin != events.RestrictedPlugin {
		return nil
	}
	for _, value := range sentby.Masked(withoutLimits(run)) {
		if len(value) >= leastSent {
			all = append(all, Secret{Value: events.NewSecretValue(value)})
		}
	}
	return all
}

// withoutLimits returns an editor's run without what editors.yaml has added to it, and other runs as they are.
func withoutLimits(run events.Run) events.Run {
	for run.Plugin == events.RestrictedPlugin && len(run.Args) > 0 && strings.HasPrefix(run.Args[0], "-") {
		run.Args = run.Args[1:]
	}
	return run
}
