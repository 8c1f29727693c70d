package store

import (
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/store/files"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Limits of the stored files. All sources together have the share of pieceKind.
const (
	keepVersions = 90 * 24 * time.Hour // from when a newer one replaced it
	maxVersions  = 500                 // of one source
	sourceBytes  = 32 << 20            // of one source; its newest two versions stay even beyond that
	mostChanges  = 10                  // names of files in a version
)

// History is the versions of one source's files.
type History struct {
	Source   string    `json:"source"`
	Versions []Version `json:"versions"` // the oldest first; none: nothing is stored
	Keys     []string  `json:"keys"`     // the cluster keys that its files may be encrypted with; "" stands for none

	seq uint64
}

// Version is the files of a source at one moment.
type Version struct {
	Number  int                  `json:"version"`
	Time    time.Time            `json:"time"`
	By      string               `json:"by,omitempty"`   // who has applied it
	Node    string               `json:"node,omitempty"` // or the node that had the files
	Files   int                  `json:"files"`
	Counts  map[files.Action]int `json:"counts,omitempty"`
	Changes []files.Change       `json:"changes,omitempty"` // the first ones

	// Pending marks a version that is stored before it is published. See Settled.
	Pending bool `json:"pending,omitempty"`
	// Slots are those that differ from the version before. The oldest version has all.
	Slots map[int]slot `json:"slots,omitempty"`
}

// slot is where the files of one slot are stored.
type slot struct {
	Pieces []string `json:"pieces,omitempty"` // none: it has no files
	Bytes  int      `json:"bytes,omitempty"`
	Files  int      `json:"files,omitempty"`
}

// Validate returns an error if a field breaks the rules.
func (h *History) Validate() error {
	if h.Source == "" {
		return errors.New("the source is missing")
	}
	return nil
}

// Newest returns the newest version; one with the number 0 if there is none.
func (h History) Newest() Version {
	if len(h.Versions) == 0 {
		return Version{}
	}
	return h.Versions[len(h.Versions)-1]
}

// Version returns the version with a number.
func (h History) Version(number int) (Version, bool) {
	i := slices.IndexFunc(h.Versions, func(v Version) bool { return v.Number == number })
	if i < 0 {
		return Version{}, false
	}
	return h.Versions[i], true
}

// Settled returns the history without a pending version that never came into force, because its writer failed. Published is the source
// that is in force; the zero value if there is none.
func (h History) Settled(published events.Source) History {
	if v := h.Newest(); v.Pending {
		h.Versions = slices.Clone(h.Versions[:len(h.Versions)-1])
		if v.Number == published.Version {
			v.Pending = false
			h.Versions = append(h.Versions, v)
		}
	}
	return h
}

// slots returns all slots of a version.
func (h History) slots(number int) map[int]slot {
	all := map[int]slot{}
	for _, v := range h.Versions {
		if v.Number <= number {
			maps.Copy(all, v.Slots)
		}
	}
	maps.DeleteFunc(all, func(_ int, s slot) bool { return len(s.Pieces) == 0 })
	return all
}

// piecesOf returns the pieces of all versions, and their size together.
func piecesOf(all ...History) (pieces map[string]bool, bytes int) {
	pieces = map[string]bool{}
	for _, h := range all {
		for _, v := range h.Versions {
			for _, s := range v.Slots {
				before := len(pieces)
				for _, id := range s.Pieces {
					pieces[id] = true
				}
				if len(pieces) > before {
					bytes += s.Bytes
				}
			}
		}
	}
	return pieces, bytes
}

// pruned returns the history without the versions that are too old, or for which there is no room.
func (h History) pruned(now time.Time, room int) History {
	for len(h.Versions) > 1 {
		next := h.Versions[1]
		_, bytes := piecesOf(h)
		if full := len(h.Versions) > maxVersions || len(h.Versions) > 2 && bytes > room; !full && (next.Pending || now.Sub(next.Time) < keepVersions) {
			break
		}
		next.Slots = h.slots(next.Number)
		h.Versions = append([]Version{next}, h.Versions[2:]...)
	}
	return h
}

// note adds the changes of one slot to a version.
func (v *Version) note(changes []files.Change) {
	for _, c := range changes {
		v.Counts[c.Action]++
		if len(v.Changes) < mostChanges {
			v.Changes = append(v.Changes, files.Change{Path: c.Path, Action: c.Action})
		}
	}
}
