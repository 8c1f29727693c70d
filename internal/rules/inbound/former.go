package inbound

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// FormerKeyGrace is how long people have to give a sender its new key, from its first request with a former one.
	FormerKeyGrace = 5 * time.Minute
	// formerKeyShownFor is how long such a request is a problem, if nothing follows it. A job may send only one each night.
	formerKeyShownFor = 25 * time.Hour
	// mixedShownFor replaces it if the sender has used both keys in turn, and the present one last.
	mixedShownFor = time.Hour
	mostKeys      = 4 // that are remembered for one sender
)

// WithKey returns the hashes of a sender's keys with the present one first. Present is empty if the sender has no key now.
func WithKey(known []string, present string) []string {
	if present == "" {
		return known
	}
	former := slices.DeleteFunc(slices.Clone(known), func(hash string) bool { return hash == present })
	return append([]string{present}, former[:min(len(former), mostKeys-1)]...)
}

// FormerName returns the name that a sender had before a change of the files; empty if it is new. A file counts as renamed if it comes
// while another one goes, and has a similar name or the same recipients and rules.
func FormerName(name string, before, after map[string]events.Inbound) string {
	if _, existed := before[name]; existed {
		return name
	}
	for _, old := range slices.Sorted(maps.Keys(before)) {
		_, stays := after[old]
		if !stays && (SimilarNames(name, old) || routeAlike(before[old], after[name])) {
			return old
		}
	}
	return ""
}

// SimilarNames reports whether two names are probably those of one sender.
func SimilarNames(a, b string) bool { return strings.Contains(a, b) || strings.Contains(b, a) }

func routeAlike(a, b events.Inbound) bool {
	sameRule := func(x, y events.AlertRule) bool { return RuleKey(&x) == RuleKey(&y) }
	return slices.Equal(a.Recipients, b.Recipients) && slices.EqualFunc(a.Rules, b.Rules, sameRule)
}

// FormerUse is a series of requests that a sender has made with former keys. The zero value is none.
type FormerUse struct {
	First    time.Time `json:"first,omitzero"`
	Last     time.Time `json:"last,omitzero"`
	Accepted time.Time `json:"accepted,omitzero"` // when a node last accepted a request with the present key
	Mixed    bool      `json:"mixed,omitempty"`   // several machines share the sender's file, and only some of them have the present key

	// Predecessor is the file that had the former keys, if it may have been another tool's. They count only until this sender has reported.
	Predecessor string `json:"predecessor,omitempty"`
}

// Again returns the series with one more request.
func (u FormerUse) Again(now time.Time) FormerUse {
	if u.isOver(now) {
		return FormerUse{First: now, Last: now, Accepted: u.Accepted, Predecessor: u.Predecessor}
	}
	if u.Accepted.After(u.Last) && now.Sub(u.First) >= FormerKeyGrace {
		u.Mixed = true
	}
	u.Last = now
	return u
}

// Lasts reports whether the sender probably still has a former key.
func (u FormerUse) Lasts(now time.Time) bool {
	switch {
	case u.Predecessor != "" && !u.Accepted.IsZero():
		return false
	case u.Accepted.After(u.Last):
		return u.Mixed && now.Sub(u.Last) < mixedShownFor
	}
	return !u.isOver(now)
}

func (u FormerUse) isOver(now time.Time) bool { return now.Sub(u.Last) >= formerKeyShownFor }
