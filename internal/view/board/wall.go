package board

import (
	"cmp"
	"slices"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// wallPerPage is how many checks the compact list has on one page.
const wallPerPage = 300

// IsWall reports whether the search asks for the compact list of all hosts, which is meant for a screen on the wall.
func (s Search) IsWall() bool { return s.Flat && s.Host == "" }

func (s Search) perPage() int {
	if s.IsWall() {
		return wallPerPage
	}
	return RowsPerPage
}

// wrongStates are the states that come first on a wall, the worst last.
var wrongStates = []Shown{Shown(events.StateSuspected), Shown(events.StateWarning), Shown(events.StateBlind), Shown(events.StateDown)}

// IsWrong reports whether somebody should look at a check in this state.
func (s Shown) IsWrong() bool { return slices.Contains(wrongStates, s) }

// worstFirst moves the checks that somebody should look at to the front.
func (s *Section) worstFirst() {
	slices.SortStableFunc(s.found, func(a, b foundCheck) int {
		return cmp.Compare(slices.Index(wrongStates, b.state), slices.Index(wrongStates, a.state))
	})
}
