package apply

import (
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/guard"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Verdict is what the rules of an apply say about a folder without a cluster.
type Verdict struct {
	Snapshot confdir.Snapshot
	Problems confdir.Problems // every cluster refuses the folder
	Notes    []string         // it is valid, or another source may make it so
}

// Checkout judges a folder as an apply to a cluster with a key would. A name that the folder lacks is a note, because another source may
// have it.
func Checkout(f Folder, node Node, vet Vet, now time.Time) (Verdict, error) {
	if len(f.Problems) > 0 {
		return Verdict{Problems: f.Problems}, nil
	}
	ring, err := key.Parse("a key for one check", []byte(key.New()))
	if err != nil {
		return Verdict{}, fmt.Errorf("check the secrets of the folder: %w", err)
	}
	a := Applier{Node: node, Key: func() *key.Ring { return ring }, Vet: vet}
	d, problems := a.draft(Request{Name: "git", Folder: f}, state{}, now)
	if d == nil {
		return Verdict{Problems: problems}, nil
	}
	after := events.Merge([]events.Contribution{d.next, presumed(d)})
	more, vetted := a.vet(d, after, source.FolderAlone, now)
	if problems = append(problems, more...); len(problems) > 0 {
		return Verdict{Snapshot: d.read, Problems: problems[:min(len(problems), mostProblems)]}, nil
	}
	notes := slices.Concat(flaws(events.Catalog{}, after, d.tree, nil, now), vetted)
	return Verdict{Snapshot: d.read, Notes: notes[:min(len(notes), mostNotes)]}, nil
}

// presumed returns what a good repository leaves to other sources: the secret ping, all secrets unless it has some, and the operators
// unless it has files in alert.d.
func presumed(d *draft) events.Contribution {
	others := events.Contribution{Node: "elsewhere"}
	for _, name := range guard.MissingSecrets(events.Merge([]events.Contribution{d.next})) {
		if name == events.BeatSecret || d.tree[confdir.SecretsDir] == nil {
			others.Secrets = append(others.Secrets, events.Secret{Name: name})
		}
	}
	if len(d.read.Recipients) == 0 {
		others.Recipients = []events.Recipient{{Address: "operators@elsewhere.invalid", Operator: true}}
	}
	return others
}
