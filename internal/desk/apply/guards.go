package apply

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/internal/view/nodes"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// reservedPrefix begins the names of dmonitor's own sources, also those of later releases.
const reservedPrefix = "dmonitor-"

// ValidateName returns an error if no applied source can ever have a name.
func ValidateName(name string) error {
	if events.ValidateNode(name) != nil {
		return fmt.Errorf("%q is no name for an applied source: use up to %d lower-case letters, digits and -", events.Excerpt(name), events.MaxNodeLen)
	}
	if strings.HasPrefix(name, reservedPrefix) {
		return fmt.Errorf("%q is reserved, like all names that begin with %s", name, reservedPrefix)
	}
	return nil
}

// taken returns why a name is not free for an applied source; "" if it is.
func taken(name string, s state) string {
	if err := ValidateName(name); err != nil {
		return err.Error()
	}
	switch {
	case slices.ContainsFunc(s.nodes, func(n nodes.Node) bool { return n.Name == name }), s.stored != nil && s.stored.OfNode():
		return name + " is a node"
	case s.stored != nil && s.stored.Source.Kind != events.SourceApplied:
		return fmt.Sprintf("the source %s is stored under the name %s", s.stored.Name(), name)
	case s.stored == nil && s.history.Newest().Node != "":
		return name + " was a node, and the cluster still keeps its files"
	}
	return ""
}

// undated returns the revocations that have the time of their file. That would be the time of an apply, and a later edit of a comment would
// revoke all new credentials.
func undated(read confdir.Snapshot, t tree, now time.Time) (problems confdir.Problems) {
	for _, r := range read.Revoked {
		if file := confdir.RevokedDir + "/" + r.String(); t[file] != nil && r.Before.Equal(t[file].time) {
			problems = append(problems, confdir.Problem{
				File: file, Message: "a revocation needs before:, because git keeps no times of files",
				Remedy: "to revoke all that was issued until now, write before: " + now.Format(time.RFC3339),
			})
		}
	}
	return problems
}

// needingKey returns the files with secrets. Without a cluster key, a node reads each secret from its own folder.
func needingKey(read confdir.Snapshot) (problems confdir.Problems) {
	var all []string
	for _, address := range slices.Sorted(maps.Keys(read.Settings)) {
		all = append(all, confdir.AlertDir+"/"+address)
	}
	for _, s := range read.Secrets {
		all = append(all, confdir.SecretFile(s.Name))
	}
	for _, file := range all {
		problems = append(problems, confdir.Problem{
			File: file, Message: "has secret settings, and there is no cluster key to encrypt them with",
			Remedy: "create a key with dmonitor keygen, or keep this file in the node's own folder",
		})
	}
	return problems
}

// lockedOut says so if the person who applies a folder by the API can't do that again afterwards.
func lockedOut(r Request, before, after events.Catalog) []string {
	revoked := func(c events.Catalog) time.Time {
		last, _ := c.Revoked(events.CredentialOperator, r.By, time.Time{})
		return last.Before
	}
	switch p, _ := after.Logins.Person(r.By); {
	case !r.ByToken:
		return nil
	case !p.Role.Includes(events.Admin):
		return []string{fmt.Sprintf("after this apply, %s is no admin and can't apply again; to undo that, run dmonitor apply on a node", r.By)}
	case revoked(after).After(revoked(before)):
		return []string{fmt.Sprintf("after this apply, the tokens of %s from before %s are revoked; make a new one on a node: dmonitor creds token %[1]s",
			r.By, revoked(after).Format(time.RFC3339))}
	}
	return nil
}

// flaws returns what can never work: in the folder's files, and in other files because of this apply. It begins with all that has no
// recipients, in whichever source.
func flaws(before, after events.Catalog, t tree, cluster []nodes.Node, now time.Time) (notes []string) {
	var names []string
	for _, n := range cluster {
		names = append(names, n.Name)
	}
	of := func(c events.Catalog) confdir.Problems {
		return slices.Concat(confdir.Flaws(c, names, len(names)), confdir.FlawsOnCall(c, now), source.UnwarnedSenders(c), source.LongWaits(c))
	}
	for _, p := range slices.Concat(source.OrphanedChecks(after), source.OrphanedSenders(after), source.LeaverFlaws(after)) { // First, because not all notes are shown.
		notes = append(notes, p.String())
	}
	old := sync.OnceValue(func() confdir.Problems { return of(before) })
	for _, p := range of(after) {
		if t[p.File] != nil || !slices.Contains(old(), p) {
			notes = append(notes, p.String())
		}
	}
	if len(after.Checks) > 0 && len(after.Recipients) == 0 {
		notes = append(notes, source.NoOperators(after)+": no source has a file in "+confdir.AlertDir)
	}
	return notes
}

// remaining returns a note for each other source that keeps files in force which this apply removes.
func remaining(stored *events.Contribution, next events.Contribution, others []events.Contribution) (notes []string) {
	if stored == nil {
		return nil
	}
	for name, all := range source.Remaining(*stored, next, others) {
		slices.Sort(all)
		all = slices.Compact(all)
		notes = append(notes, fmt.Sprintf("the source %s has %s that this apply removes, such as %s; what it has stays in force",
			name, events.Count(len(all), "file"), strings.Join(all[:min(len(all), 3)], ", ")))
	}
	slices.Sort(notes)
	return notes
}
