package bus

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/folder"
	"github.com/dmonitor/dmonitor/internal/base/ticker"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Files in the data folder, each with one time.
const (
	// lastRanFile is written by the arbiter, every few seconds. So it is no older than the newest entry of the logs. Unlike that entry, it
	// doesn't stay in the future after a fast clock was set right.
	lastRanFile = "alive"
	// leapFile exists while a leap of the clock isn't confirmed. It has the time before the leap.
	leapFile = "before-leap"
)

// clockWatch is what a member has reported and stored about its clock.
type clockWatch struct {
	differs *events.Problem // from the clocks of the others; guarded by member.mu

	// Only checkClock uses what follows.
	reported time.Time // since when a problem is reported; zero: none is
	stored   time.Time // in leapFile
}

// startClock judges the clock by the data folder. Nothing may have used the time before.
func (m *member) startClock() {
	if m.o.Clock == nil {
		m.o.Clock = &Clock{}
	}
	m.clock.stored = readTime(filepath.Join(m.o.Data, leapFile))
	j := judgeAtStart(readClocks(), readTime(filepath.Join(m.o.Data, lastRanFile)), m.clock.stored, !m.alone())
	m.o.Clock.judge.Store(&j)
	m.checkClock()
}

// readTime returns the time in a file; the zero time if it has none.
func readTime(name string) time.Time {
	text, _ := os.ReadFile(name)
	t, _ := time.Parse(time.RFC3339Nano, strings.TrimSpace(string(text)))
	return t
}

// watchClock follows the clock. While the time is unsettled, it doesn't wait for the usual comparison with the other members.
func (m *member) watchClock() {
	tick := ticker.New(lookEvery)
	defer tick.Stop()
	for {
		select {
		case <-m.closing.Done():
			return
		case <-tick.C:
		}
		if m.o.Clock.Unsettled() && len(m.here()) > 0 {
			m.compareClocks(m.allReports(m.closing, ""))
		}
		m.checkClock()
	}
}

// compareClocks compares this member's clock with those in the reports.
func (m *member) compareClocks(reports []memberReport) {
	members := len(m.srv.Nodes())
	j := m.o.Clock.change(func(j *clockJudge) { j.hear(m.o.Node, members, reports) })
	p, known := clockProblem(m.o.Node, withCredibleClocks(m.o.Node, reports))
	late := len(m.here()) > 0 && len(reports) < 2
	corrected := j.outvoted.Abs() > clockSlack
	if !known && (late || corrected) { // A clock doesn't become right because the others are gone.
		return
	}
	if p == nil {
		m.o.Clock.change(func(j *clockJudge) { j.outvoted, j.disputed = 0, false })
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.clock.differs = p
}

// checkClock reports the problem of the clock, and stores what the next start has to know.
func (m *member) checkClock() {
	j := m.o.Clock.change(func(j *clockJudge) {
		othersHeard := j.compared || !j.clustered // A time server may be wrong, too.
		if j.doubt != noDoubt && othersHeard && kernelSaysSynchronised() {
			j.believe()
		}
	})
	m.mu.Lock()
	p := m.clock.differs
	m.mu.Unlock()
	if p == nil {
		p = j.problem()
	}
	switch reported := !m.clock.reported.IsZero(); {
	case p != nil && !reported:
		m.clock.reported = time.Now()
		m.log.Error().Msgf("%s. Remedy: %s", p.Text, p.Remedy)
	case p == nil && reported:
		m.clock.reported = time.Time{}
		m.log.Info().Msg("this node's clock seems to be right again")
	}
	if p != nil {
		p = new(*p)
		p.Since = m.o.Clock.Now().Add(-time.Since(m.clock.reported)).Round(0)
	}
	m.report(map[string]*events.Problem{problem.KindClock: p})
	if !j.reached.Equal(m.clock.stored) {
		m.clock.stored = j.reached
		if err := storeLeap(filepath.Join(m.o.Data, leapFile), j.reached); err != nil {
			m.log.Debug().Err(err).Msg("the next start may doubt a clock that is right")
		}
	}
}

// storeLeap stores the time before a leap. The zero time removes the file.
func storeLeap(name string, before time.Time) error {
	if !before.IsZero() {
		return folder.Replace(name, []byte(before.UTC().Format(time.RFC3339Nano)+"\n"))
	}
	if err := os.Remove(name); !errors.Is(err, os.ErrNotExist) {
		return err
	}
	return nil
}
