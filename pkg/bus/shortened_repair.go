package bus

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	apiDirectGet = events.JetStreamAPI + "DIRECT.GET."
	// subjectReadFor has the direct reads that one member passes on to another one: + <the other one>.<stream>.
	subjectReadFor = events.SubjectMembers + ".read."
)

// A repair sets the old copies aside, and nothing deletes them. So a fault that comes back must not repair the disk full.
const (
	setAsideCopies = "bus-cluster.diverged-*"
	mostSetAside   = 3
)

// tendShortCopies finds this member's copies that have lost their beginning. It makes others answer and lead in their place, and repairs them
// if that is safe. It returns true if it should be called again soon.
func (m *member) tendShortCopies(reports []memberReport, now time.Time) (again bool) {
	m.mu.Lock()
	again = m.shortening.see(m.o.Node, reports, now)
	found, streams := maps.Clone(m.shortening.found), m.shortening.streams()
	m.mu.Unlock()
	if err := m.srv.Withhold(detours(found, reports)); err != nil {
		m.log.Warn().Err(err).Msg("trying again")
	}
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

// detours returns where the direct reads of short copies go instead. If the member with the longer copy is away, or too old to take
// them, this node's own processes go on reading the short one: without any, they could notify nobody.
func detours(found map[string]string, reports []memberReport) map[string]string {
	all := map[string]string{}
	for stream, holder := range found {
		all[apiDirectGet+stream] = ""
		i := slices.IndexFunc(reports, named(holder))
		if i >= 0 && reports[i].Format >= agelessFormat {
			all[apiDirectGet+stream] = subjectReadFor + holder + "." + stream
		}
	}
	return all
}

// readForOthers passes on the direct reads of members with short copies. The answers go straight to whoever has asked.
func (m *member) readForOthers() error {
	prefix := subjectReadFor + m.o.Node + "."
	_, err := m.nc.Subscribe(prefix+"*", func(msg *nats.Msg) {
		read := &nats.Msg{Subject: apiDirectGet + strings.TrimPrefix(msg.Subject, prefix), Reply: msg.Reply, Data: msg.Data}
		_ = m.stores.PublishMsg(read) // The reader asks again.
	})
	return err
}
