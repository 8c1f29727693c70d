package dashboard

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"
	"sync"

	"github.com/dmonitor/dmonitor/internal/view/board"
)

// How much a node remembers of what it has shown: about 8 MB.
const (
	mostShownSets = 2000
	mostShownIDs  = 500_000
)

// shownSets remembers which outages the buttons on recent pages are for. The ids of 5,000 outages would make every refresh 85 kB larger, so a
// form has only their digest. The zero value is ready for use.
type shownSets struct {
	mu      sync.Mutex
	ids     map[string][]string // by digest
	digests []string            // the oldest first
	size    int                 // ids in all sets
}

// digestOf returns the same digest for the same outages on every node.
func digestOf(outages []board.OutageOn) (digest string, ids []string) {
	ids = make([]string, len(outages))
	for i, o := range outages {
		ids[i] = o.ID
	}
	slices.Sort(ids)
	sum := sha256.Sum256([]byte(strings.Join(ids, " ")))
	return hex.EncodeToString(sum[:12]), ids
}

// remember stores what the buttons of these cards are for.
func (s *shownSets) remember(cards board.Cards) {
	s.add(cards.All)
	for _, c := range cards.First {
		if len(c.Down) > 1 {
			s.add(c.Outages())
		}
	}
	for _, c := range cards.Brief {
		s.add(c.Outages())
	}
}

func (s *shownSets) add(outages []board.OutageOn) {
	digest, ids := digestOf(outages)
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(ids) == 0 || s.ids[digest] != nil {
		return
	}
	for len(s.digests) >= mostShownSets || s.size > mostShownIDs {
		s.size -= len(s.ids[s.digests[0]])
		delete(s.ids, s.digests[0])
		s.digests = s.digests[1:]
	}
	if s.ids == nil {
		s.ids = map[string][]string{}
	}
	s.ids[digest] = ids
	s.digests = append(s.digests, digest)
	s.size += len(ids)
}

// find returns nil for an unknown digest.
func (s *shownSets) find(digest string) []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.ids[digest]
}

// manyForm is the data of a form for several outages.
type manyForm struct {
	Digest string
	Shown  int
	Yours  int // those on the reader's hosts
	Back   string
}

// FormFor returns the form for some outages; nil if the reader may change none of them.
func (f frame) FormFor(outages []board.OutageOn) *manyForm {
	form := manyForm{Shown: len(outages), Back: f.Here}
	for _, o := range outages {
		if f.May("acknowledge", o.Host) {
			form.Yours++
		}
	}
	if form.Yours == 0 {
		return nil
	}
	form.Digest, _ = digestOf(outages)
	return &form
}
