package bus

import (
	"maps"
	"slices"
)

// Suppose fra leads a log, and loses its line to tokyo. Then tokyo can't write, and forces elections until nyc happens to win, which
// reaches both. That can take a minute, in which tokyo believes that there is no majority. So fra gives up the lead by itself.

// yieldIfCut hands over what this member leads, if another one was better connected twice in a row. Once is usual while a node starts or dies.
func (m *member) yieldIfCut(reports []memberReport, k *maintenance) {
	before := k.better
	k.better = betterConnected(m.o.Node, reports)
	if before == "" || k.better == "" || !m.settled.Load() {
		return
	}
	if m.disk.handing.CompareAndSwap(false, true) {
		go func() { // The disk may hang, too.
			defer m.disk.handing.Store(false)
			m.srv.HandOver()
		}()
	}
	if _, leads := m.srv.Peers(); leads {
		if err := m.handOver(k.better); err != nil {
			m.log.Debug().Err(err).Msg("trying again")
		}
	}
}

// betterConnected returns a member that can store, and reaches more of the listed nodes than the one called me; "" if there is none.
func betterConnected(me string, reports []memberReport) string {
	i := slices.IndexFunc(reports, named(me))
	if i < 0 {
		return ""
	}
	listed := slices.Collect(maps.Values(reports[i].Known))
	reached := func(r memberReport) int {
		return len(slices.DeleteFunc(slices.Clone(r.Reaches), func(name string) bool { return !slices.Contains(listed, name) }))
	}
	for _, r := range reports {
		if slices.Contains(listed, r.Name) && !r.diskFails() && reached(r) > reached(reports[i]) {
			return r.Name
		}
	}
	return ""
}
