package access

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/change"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// moveWithin is how long a person's file may be missing while it moves to another source, or is restored.
const moveWithin = time.Hour

// removals is what the nodes have seen of files that left people.d. Each node reports what it sees, so one removal may be there several times.
type removals []store.Removal

// contentOf returns a fingerprint of what a file says.
func contentOf(p events.Person) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q %q %q %q", p.Role, slices.Sorted(slices.Values(p.Hosts)), p.Login, p.Group))
	return fmt.Sprintf("%x", sum[:8])
}

// stands reports whether a file was removed, and has not only moved.
func (all removals) stands(r store.Removal) bool {
	return r.Back.IsZero() && !slices.ContainsFunc(all, func(o store.Removal) bool {
		return o.Name == r.Name && o.Edited.Equal(r.Edited) && !o.Back.Before(r.At) && o.Back.Sub(r.At) <= moveWithin
	})
}

// ends reports whether the owner of a claim was removed after it was made. It stays ended if somebody else gets a file of that name, and
// doesn't fall back to the rights of an operator or a group.
func (all removals) ends(c claim) bool {
	return slices.ContainsFunc(all, func(r store.Removal) bool {
		hers := r.Name == c.Name || r.Login != "" && lowerASCII(r.Login) == lowerASCII(c.Address)
		return hers && !c.Issued.After(r.At) && all.stands(r)
	})
}

// news returns what is to be reported if the people in force change. Since is when this node first had those before. A node that was away
// doesn't repeat with a later time what the others have reported meanwhile.
func (all removals) news(before, next events.Logins, since, now time.Time) (news removals) {
	for _, p := range before.People {
		reported := func(r store.Removal) bool { return r.Name == p.Name && r.At.After(since) && all.stands(r) }
		if _, still := next.Person(p.Name); !still && !slices.ContainsFunc(all, reported) {
			news = append(news, store.Removal{Name: p.Name, Login: p.Login, Source: p.From, Content: contentOf(p), Edited: p.Edited, At: now})
		}
	}
	last := map[string]store.Removal{}
	for _, r := range all {
		if r.At.After(last[r.Name].At) {
			last[r.Name] = r
		}
	}
	for _, p := range next.People {
		r, removed := last[p.Name]
		if !removed || now.Sub(r.At) > moveWithin || !all.stands(r) {
			continue
		}
		// A new file in the same source is for somebody else, even if it says the same.
		if _, was := before.Person(p.Name); !was && contentOf(p) == r.Content && (p.From != r.Source || p.Edited.Equal(r.Edited)) {
			r.Back = now
			news = append(news, r)
		}
	}
	return news
}

// StillAdmitted returns a warning for each person who was removed in the last 30 days, and whom a group may still let in. Data is a node's
// data folder.
func StillAdmitted(data string, l events.Logins, now time.Time) (warnings []string) {
	text, _ := os.ReadFile(filepath.Join(data, ledgerFile)) // The node logs if it can't read that.
	state, _ := decodeLedger(text)
	all := removals(slices.Collect(maps.Values(state.Removals)))
	for _, r := range all {
		_, own := ownFile(l.People, r.Login)
		if warning := change.StillAdmitted(l, r.Login); warning != "" && r.Login != "" && !own && now.Sub(r.At) < SessionLife && all.stands(r) {
			warnings = append(warnings, confdir.PersonFile(r.Name)+" was removed, but "+warning)
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(warnings)))
}
