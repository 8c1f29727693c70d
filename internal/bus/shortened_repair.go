package bus

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"time"
)

// A repair sets the old copies aside, and nothing deletes them. So a fault that comes back must not repair the disk full.
const (
	setAsideCopies = "bus-cluster.diverged-*"
	mostSetAside   = 3
)

// tendShortCopies finds this member's copies that have lost their beginning. It makes others lead in their place, and repairs them
// if that is safe. It returns true if it should be called again soon.
func (m *member) tendShortCopies(reports []memberReport, now time.Time) (again bool) {
	m.mu.Lock()
	again = m.shortening.see(m.o.Node, reports, now)
	found, streams := maps.Clone(m.shortening.found), m.shortening.streams()
	m.mu.Unlock()
	if len(found) == 0 {
		m.setProblem("copy", nil)
		return again
	}
	for stream, holder := range found {
		if !isShort(positionsOf(m.o.Node, reports)[stream].Leader, stream, reports) {
			continue
		}
		if err := callAPI(m.closing, m.stores, apiStreamStepDown+stream, preferred(holder), nil); err != nil {
			m.log.Debug().Err(err).Msgf("%s can't lead stream %s yet; trying again", holder, stream)
		}
	}
	obstacle := m.obstacleToRepair(streams, reports)
	m.setProblem("copy", shortenedProblem(streams, obstacle))
	if obstacle == nil {
		m.log.Warn().Msg("this node sets its copy of the history aside, and gets a new one from the others")
		m.startAgainEmpty()
	}
	return true
}

// obstacleToRepair returns nil if this member should repair its copies of these streams now.
func (m *member) obstacleToRepair(streams []string, reports []memberReport) error {
	if aside, _ := filepath.Glob(filepath.Join(m.o.Data, setAsideCopies)); len(aside) >= mostSetAside {
		return fmt.Errorf("first delete the copies from earlier repairs: %s", filepath.Join(m.o.Data, setAsideCopies))
	}
	if i := slices.IndexFunc(reports, named(m.o.Node)); i >= 0 { // The report is from before this look.
		reports = slices.Clone(reports)
		reports[i].Shortened = streams
	}
	return mayRepairItself(m.o.Node, reports)
}
