package pingsecret

import "github.com/dmonitor/dmonitor/pkg/events"

// Facts are what a command that needs the secret has found out.
type Facts struct {
	Sources []events.Contribution // as far as they are known
	Sure    bool                  // no source has a secret that Sources lack
	OwnFile bool                  // this host's folder has the file, or can't be read
	HasKey  bool                  // this host has the cluster key; without one, the cluster stores no secrets
	Stopped bool                  // dmonitor doesn't run here, so the stored versions can't be read
}

// Verdict is what the command has to do.
type Verdict int

// The verdicts.
const (
	UseExisting      Verdict = iota // a source or this host has the secret
	Create                          // nobody has it, and nobody could get a lost one back
	CreateUnlessLost                // nobody has it, but something needs it: refuse if a stored version still has it
	RefuseUnsure                    // another node may have it
	RefuseStopped                   // something needs it, and only a running node can tell whether it is lost
)

// Decide returns whether a command uses the secret that exists, creates one, or refuses.
func Decide(f Facts) Verdict {
	switch {
	case f.OwnFile || IsIn(f.Sources):
		return UseExisting
	case !f.Sure:
		return RefuseUnsure
	case !f.HasKey || !isNeeded(events.Merge(f.Sources)):
		return Create
	case f.Stopped:
		return RefuseStopped
	default:
		return CreateUnlessLost
	}
}
