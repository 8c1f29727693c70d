package plugin

import (
	"strings"

	sentby "github.com/dmonitor/dmonitor/internal/base/sent"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// leastSent is the length from which a value that an editor's check sends is masked. A shorter one, such as 1, is everywhere.
const leastSent = 4

// sent returns what an editor's check sends and only its editors may see. Editors have no files for secrets, and a server may repeat a
// key in its complaint.
func sent(run events.Run) (all []Secret) {
	if run.Plugin != events.RestrictedPlugin {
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
