package bus

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/ticker"
	"github.com/dmonitor/dmonitor/internal/bus/embed"
)

// maintainEvery is how often a member checks who counts in the majority. A peer that no member lists stops counting after it
// has been away for retireAfter. That is long enough for a few restarts of a host that will be listed soon.
const (
	maintainEvery  = 3 * time.Second
	retireAfter    = time.Minute
	sayUnlisted    = 5 * time.Minute
	scaleAgain     = 15 * time.Second
	scaleAgainMost = 5 * time.Minute
	askAgain       = 10 * time.Second // while nothing changes
)

// memberList has the names of the nodes in a member's list of addresses.
type memberList struct {
	now     []embed.Listed
	names   map[string]string // by address, of those in the list; a node that doesn't answer keeps its name
	dropped []string          // in the list earlier, and no longer
	own     []string          // the addresses at which the others reach this member
	told    map[string]bool   // those of own that another member has confirmed in the last round
}

// hear learns from the other members which lines are this one's: behind NAT, it may not reach its own address. What it has learnt stays
// while no other member with that line answers.
func (l *memberList) hear(me string, reports []memberReport) {
	mine := map[string]bool{}
	for _, addr := range l.own {
		mine[addr] = true
	}
	heard := map[string]bool{}
	for _, r := range reports {
		for _, n := range r.Listed {
			if r.Name != me {
				heard[n.Addr] = heard[n.Addr] || n.Name == me
			}
		}
	}
	maps.Copy(mine, heard)
	maps.DeleteFunc(mine, func(_ string, is bool) bool { return !is })
	l.own, l.told = slices.Sorted(maps.Keys(mine)), heard
}

// withOwn gives this member's name to its own lines, unless somebody else has answered there. A line that it only remembers must be
// its only one: otherwise the addresses may have changed, and that line may be of a node that is down.
func (l *memberList) withOwn(me string, now []embed.Listed) []embed.Listed {
	only := len(l.own) == 1 && !slices.ContainsFunc(now, func(n embed.Listed) bool { return n.Name == me })
	for i, n := range now {
		if n.Name == "" && n.Why == "" && slices.Contains(l.own, n.Addr) && (only || l.told[n.Addr]) {
			now[i].Name = me
		}
	}
	return now
}

// lacks reports whether other members answer at all lines.
func (l *memberList) lacks(me string) bool {
	return len(l.now) > 0 && !slices.ContainsFunc(l.now, func(n embed.Listed) bool { return n.Name == "" || n.Name == me })
}

// learn stores who is in the list now. It also remembers who was in it before.
func (l *memberList) learn(now []embed.Listed) {
	names := map[string]string{}
	for _, n := range now {
		names[n.Addr] = cmp.Or(n.Name, l.names[n.Addr])
	}
	in := slices.Collect(maps.Values(names))
	if !slices.Contains(in, "") { // otherwise a node without a name may be the one that seems to be missing
		for _, name := range l.names {
			if !slices.Contains(in, name) && !slices.Contains(l.dropped, name) && name != "" {
				l.dropped = append(l.dropped, name)
			}
		}
		l.dropped = slices.DeleteFunc(l.dropped, func(name string) bool { return slices.Contains(in, name) })
	} else { // the names known so far may still be needed
		for addr, name := range l.names {
			if _, ok := names[addr]; !ok {
				names[addr] = name
			}
		}
	}
	l.now, l.names = now, names
}

// known returns the names of the nodes in the list, as they last answered. A node that answers at another line has moved, and
// must not hide that nobody answers at its old one.
func (l *memberList) known() known {
	out := known{}
	for _, n := range l.now {
		name := l.names[n.Addr]
		moved := n.Name == "" && slices.ContainsFunc(l.now, func(o embed.Listed) bool { return o.Name == name })
		if name != "" && !moved {
			out[n.Addr] = name
		}
	}
	return out
}

// maintainMembers removes servers that are no longer members from the majority. If this one is none, it logs that. It also
// compares this member with the others.
func (m *member) maintainMembers() {
	tick := ticker.New(maintainEvery)
	defer tick.Stop()
	k := maintenance{away: map[string]time.Time{}}
	for {
		m.learnNames()
		select {
		case <-m.closing.Done():
			return
		case <-tick.C:
		}
		if k.calm(m.connections(), time.Now()) {
			continue
		}
		reports, now := m.allReports(m.closing, askPositions), time.Now()
		k.agreed = ""
		m.mu.Lock()
		m.memberList.hear(m.o.Node, reports)
		m.mu.Unlock()
		again := m.compare(reports, now)
		by := unlisted(m.o.Node, reports)
		m.reportOutside(by)
		if len(by) > 0 {
			m.leave(by, &k, now)
			continue
		}
		k.said = time.Time{}
		m.yieldIfCut(reports, &k)
		if m.srv.TakenOut() && listing(m.o.Node, reports) {
			m.srv.Fail(ErrListedAgain)
			return
		}
		if m.settled.Load() && m.scale(reports, &k, now) {
			m.retire(reports, &k, now)
			if len(k.away) == 0 && !again {
				k.agreed, k.asked = m.connections(), now
			}
		}
	}
}

// scale gives the streams as many copies as the number of members allows, and reports whether they have them. The members must
// agree on who they are: if each followed its own list, they would change the number back and forth. The member whose name comes
// first does it for all. It checks again now and then, because a stream may have been created while members were away.
func (m *member) scale(reports []memberReport, k *maintenance, now time.Time) bool {
	members, ok := agreed(m.o.Node, reports)
	if !ok || len(members) < 2 { // For a moment, DNS may lead all lines to this member.
		k.scaled = ""
		return false
	}
	if list := names(members); k.lookDue(m.srv.Links(), now) || list != k.scaled {
		k.looked, k.scaled = now, list
		if members[0].Name != m.o.Node {
			return true
		}
		if !m.changed(members) {
			k.scaled = ""
			return false
		}
		m.tidyConsumers()
	}
	return true
}

// leave is for a member that the others don't list. It logs that, and makes one of them the leader, which can remove this one.
func (m *member) leave(others []string, k *maintenance, now time.Time) {
	if now.Sub(k.said) > sayUnlisted {
		k.said = now
		m.log.Error().Msgf("this node is not in the nodes.txt (or DMONITOR_NODES) of %s: it is not in their cluster, and they "+
			"don't wait for it; add it on every host, or stop dmonitor here", strings.Join(others, ", "))
	}
	if _, leads := m.srv.Peers(); leads {
		if err := m.handOver(others[0]); err != nil {
			m.log.Debug().Err(err).Msg("trying again")
		}
	}
}

// maintenance is what maintainMembers remembers between two rounds.
type maintenance struct {
	away   map[string]time.Time // since when peers that nobody lists don't answer
	scaled string               // the members when the number of copies was last set
	looked time.Time            // when the copies were last checked
	links  map[string]uint64    // see embed.Server.Links
	linked time.Time            // when they last changed
	said   time.Time            // when it was logged that this one is no member
	agreed string               // the connections when the members were last asked and nothing was left to do; empty: something was
	asked  time.Time            // when that was
	better string               // see betterConnected
}

// lookDue reports whether the streams should be checked again. They get too few copies or other settings only when a member comes or goes.
// The longer ago that is, the longer the pause.
func (k *maintenance) lookDue(links map[string]uint64, now time.Time) bool {
	if !maps.Equal(links, k.links) {
		k.links, k.linked = links, now
	}
	return now.Sub(k.looked) > min(max(k.looked.Sub(k.linked), scaleAgain), scaleAgainMost)
}

// calm reports whether the members needn't be asked now: a moment ago nothing was left to do, and nothing has changed here since.
func (k *maintenance) calm(connections string, now time.Time) bool {
	return k.agreed == connections && now.Sub(k.asked) < askAgain
}

// connections describes the list of members and who of them is connected.
func (m *member) connections() string {
	return strings.Join(m.srv.Nodes(), " ") + " | " + strings.Join(m.here(), " ")
}

func (m *member) learnNames() {
	now := m.srv.Listed(m.closing)
	m.mu.Lock()
	defer m.mu.Unlock()
	before := m.memberList.lacks(m.o.Node)
	m.memberList.learn(m.memberList.withOwn(m.o.Node, now))
	select {
	case m.learnt <- struct{}{}:
	default:
	}
	if !before && m.memberList.lacks(m.o.Node) {
		m.log.Warn().Msgf("this node is not among the listed nodes (%s), because another node answers at each of these addresses: "+
			"add it to nodes.txt on every host", strings.Join(m.srv.Nodes(), ", "))
	}
}

// away returns the addresses of the other members that don't answer, with the reason if one is known.
func (m *member) away(ctx context.Context) []string {
	all := m.srv.Away(ctx)
	reached := append(m.here(), m.o.Node) // A far member may have been too slow for a new connection.
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.DeleteFunc(all, func(addr string) bool {
		return slices.ContainsFunc(m.memberList.now, func(l embed.Listed) bool { return l.Addr == addr && slices.Contains(reached, l.Name) })
	})
}

// retire removes servers that are no longer members from the majority, if this member leads it.
func (m *member) retire(reports []memberReport, k *maintenance, now time.Time) {
	peers, leads := m.srv.Peers()
	if !leads {
		clear(k.away)
		return
	}
	maps.DeleteFunc(k.away, func(id string, _ time.Time) bool {
		return !slices.ContainsFunc(peers, func(p embed.Peer) bool { return p.ID == id })
	})
	for _, p := range peers {
		if slices.ContainsFunc(reports, func(r memberReport) bool { return r.ID == p.ID }) {
			delete(k.away, p.ID)
		} else if _, ok := k.away[p.ID]; !ok {
			k.away[p.ID] = now
		}
	}
	gone := retired(m.o.Node, reports, peers, func(p embed.Peer) bool {
		since, ok := k.away[p.ID]
		return ok && now.Sub(since) >= retireAfter
	})
	if len(gone) == 0 {
		return
	}
	for _, p := range gone {
		if err := m.removePeer(p); err != nil {
			if m.closing.Err() == nil {
				m.log.Warn().Err(err).Msgf("%s is not a member any more, and can't be taken out of the majority yet; trying again", p.Name)
			}
			return
		}
		m.log.Info().Msgf("%s is not a member any more: it doesn't count in the majority from now on", p.Name)
	}
}
