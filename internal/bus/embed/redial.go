package embed

import (
	"slices"
	"time"
)

// The server dials a line of the list for ever, unless that line has once led to the server itself. After two members have swapped
// their addresses, DNS does that for a moment. Then neither dials the other again. So a member has the server dial anew if another
// member answers at a line, and still isn't connected.
const (
	redialAfter = 5 * time.Second  // the server itself needs one or two
	redialAgain = 30 * time.Second // calls that cross may take 20 s
)

// redials has the time at which each line is due, by address.
type redials map[string]time.Time

// next returns the lines to dial anew, and the state for the next call. connected includes the member itself.
func (r redials) next(list []Listed, connected []string, now time.Time) (due []string, next redials) {
	next = redials{}
	for _, l := range list {
		switch at, waits := r[l.Addr]; {
		case l.Name == "" || slices.Contains(connected, l.Name):
		case !waits:
			next[l.Addr] = now.Add(redialAfter)
		case now.Before(at):
			next[l.Addr] = at
		default:
			due, next[l.Addr] = append(due, l.Addr), now.Add(redialAgain)
		}
	}
	return due, next
}

// redial has the server dial the members that answer but aren't connected.
func (s *Server) redial(list []Listed, now time.Time) {
	connected := append(s.Here(), s.o.Name)
	s.mu.Lock()
	defer s.mu.Unlock()
	var due []string
	due, s.redials = s.redials.next(list, connected, now)
	if len(due) == 0 || !s.ns.Running() || !s.ns.JetStreamEnabled() { // A reload would open stores that were closed for a reason.
		return
	}
	if s.dialled == nil {
		s.dialled = map[string]int{}
	}
	for _, addr := range due {
		s.dialled[addr]++
	}
	s.log.Info().Strs("nodes", due).Msg("these nodes answer, but aren't connected: dialling them again")
	if err := s.dialNodes(s.nodes); err != nil {
		s.log.Warn().Err(err).Msg("can't dial them; trying again")
	}
}
