package events

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
)

// standInFinder chooses the stand-ins of rotas that are for the same checks, at one moment. A stand-in is nobody who has a turn of her own in
// a peer. If two peers need one, they choose in the order of their names, so no choice depends on itself. The first leaves the second its
// stand-in if it has no other. It looks no further ahead, so with three rotas, one person may be in two although another choice exists.
type standInFinder struct {
	ties   *Ties
	at     time.Time
	chosen map[string]Shift // by the name of the rota
}

// shift returns the shift of a rota, given what it would be without its peers. If everybody is on call elsewhere, it stays like that.
func (s *standInFinder) shift(r *Rota, alone Shift) Shift {
	name := fold(r.Name)
	if chosen, known := s.chosen[name]; known {
		return chosen
	}
	f := shiftFinder{rota: r, ties: s.ties, at: s.at, Until: alone.Until}
	for i := range s.ties.Others {
		peer := &s.ties.Others[i]
		if slices.Contains(s.ties.Peers[name], fold(peer.Name)) {
			people, until := s.taken(peer, name)
			f.busy, f.Until = append(f.busy, people...), moment.Sooner(f.Until, until)
		}
	}
	f.find()
	if len(f.People) == 0 {
		alone.Until = f.Until
		f.Shift = alone
	}
	s.chosen[name] = f.Shift
	return f.Shift
}

// taken returns whom a peer has on call before the rota with some name chooses, and when that may change.
func (s *standInFinder) taken(peer *Rota, chooser string) (people []string, until time.Time) {
	f := shiftFinder{rota: peer, ties: s.ties, at: s.at}
	f.find()
	switch {
	case !f.standsIn:
		return f.People, f.Until
	case fold(peer.Name) > chooser:
		others := shiftFinder{rota: peer, ties: s.ties, at: s.at, busy: f.People, Until: f.Until}
		others.find()
		if len(others.People) == 0 {
			return f.People, others.Until
		}
		return nil, others.Until
	default:
		shift := s.shift(peer, f.Shift)
		return shift.People, shift.Until
	}
}
