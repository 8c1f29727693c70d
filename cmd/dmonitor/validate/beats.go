package validate

import (
	"fmt"
	"slices"

	"github.com/dmonitor/dmonitor/pkg/beat"
	"github.com/dmonitor/dmonitor/pkg/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// notesOnBeats lists heartbeat checks to which no job can report, and senders of alerts without a key.
func notesOnBeats(s confdir.Snapshot, m *mergedFolder) (notes []string) {
	specs, ids, needsSecret := beat.Specs{}, map[string]string{}, ""
	for _, d := range s.Checks {
		if !beat.Is(d.Run) {
			continue
		}
		switch spec, _ := specs.Of(d.Run); { // The file was valid.
		case spec.ID == "":
			needsSecret = confdir.FileOf(d)
		case ids[spec.ID] != "":
			notes = append(notes, fmt.Sprintf("%s: %s has the same id, so beats count for neither; give each check its own id", confdir.FileOf(d), ids[spec.ID]))
		default:
			ids[spec.ID] = confdir.FileOf(d)
		}
	}
	file := confdir.SecretsDir + "/" + events.BeatSecret
	here := slices.ContainsFunc(s.Secrets, func(s events.Secret) bool { return s.Name == events.BeatSecret })
	if err := beat.ValidateSecret(s.Values[events.BeatSecret]); needsSecret != "" && here && err != nil {
		notes = append(notes, fmt.Sprintf("%s: %v", file, err))
	} else if needsSecret != "" && !here && (m == nil || m.next.Secrets[events.BeatSecret].Name == "") {
		notes = append(notes, fmt.Sprintf("%s: the check has no address unless another node has %s; if none has, write a random line into it, with mode 0640", needsSecret, file))
	}
	for _, in := range s.Inbound {
		if in.Secret+in.KeyHash == "" && !here && (m == nil || m.next.Secrets[events.BeatSecret].Name == "") {
			notes = append(notes, fmt.Sprintf("%s/%s: the sender has no key unless another node has %s; dmonitor inbound creates it", confdir.InboundDir, in.Name, file))
		}
	}
	return notes
}
