package validate

import (
	"fmt"
	"slices"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/internal/rules/pingsecret"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// notesOnBeats lists heartbeat checks that share an id, and a secret ping that can be guessed.
func notesOnBeats(s confdir.Snapshot) (notes []string) {
	specs, ids := beat.Specs{}, map[string]string{}
	for _, d := range s.Checks {
		if !beat.Is(d.Run) {
			continue
		}
		switch spec, _ := specs.Of(d.Run); { // The file was valid.
		case spec.ID == "":
		case ids[spec.ID] != "":
			notes = append(notes, fmt.Sprintf("%s: %s has the same id, so beats count for neither; give each check its own id", confdir.FileOf(d), ids[spec.ID]))
		default:
			ids[spec.ID] = confdir.FileOf(d)
		}
	}
	if err := beat.ValidateSecret(s.Values[events.BeatSecret]); err != nil && hasPing(s) && checkNeedingPing(s) != nil {
		notes = append(notes, fmt.Sprintf("%s: %v", source.PingFile, err))
	}
	return notes
}

// notesOnPing lists what has no address or no key, because no source has the secret ping.
func notesOnPing(s confdir.Snapshot, m *mergedFolder) (notes []string) {
	if hasPing(s) || m != nil && m.next.Secrets[events.BeatSecret].Name != "" {
		return nil
	}
	if d := checkNeedingPing(s); d != nil {
		notes = append(notes, fmt.Sprintf("%s: the check has no address unless another node has %s; dmonitor checks %s creates it on a node", confdir.FileOf(*d), source.PingFile, d.Check))
	}
	for _, in := range s.Inbound {
		if pingsecret.SenderNeeds(in) {
			notes = append(notes, fmt.Sprintf("%s/%s: the sender has no key unless another node has %s; dmonitor inbound creates it", confdir.InboundDir, in.Name, source.PingFile))
		}
	}
	return notes
}

func hasPing(s confdir.Snapshot) bool {
	return slices.ContainsFunc(s.Secrets, func(s events.Secret) bool { return s.Name == events.BeatSecret })
}

// checkNeedingPing returns the last heartbeat check without an id; nil if there is none.
func checkNeedingPing(s confdir.Snapshot) *events.Definition {
	for _, d := range slices.Backward(s.Checks) {
		if pingsecret.CheckNeeds(d) {
			return &d
		}
	}
	return nil
}
