package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// maker builds a plan. The order of its methods' calls is the order of the steps.
type maker struct {
	*cluster
	Plan
}

// Make returns the plan, or a Refusal.
func Make(machines []Machine, w Want) (*Plan, error) {
	c, err := survey(machines, w)
	if err == nil {
		err = c.check()
	}
	if err != nil {
		return nil, err
	}
	m := &maker{c, Plan{Nodes: c.nodes, Probers: c.probers, List: c.after}}
	m.chooseKey()
	m.keepFiles()
	for _, p := range m.nodes {
		m.prepare(p)
	}
	m.restoreData()
	m.join()
	if len(m.before) < 2 { // A single node must decide alone before its remote prober leaves.
		m.restarts()
		m.remove()
	} else {
		m.remove()
		m.restarts()
	}
	if err := m.checkRemoval(); err != nil {
		return nil, err
	}
	m.forgetLost()
	if err := m.configure(); err != nil {
		return nil, err
	}
	if err := m.heartbeat(); err != nil {
		return nil, err
	}
	for _, p := range m.probers {
		m.prober(p)
	}
	for _, p := range m.nodes {
		m.warnOfOldFiles(p)
		m.noteVariables(p)
		m.askForSite(p)
	}
	m.remark()
	m.remarkOnAgree()
	m.Notes = c.notes
	return &m.Plan, nil
}

// chooseKey finds a cluster key if no node has one. A node that is in use passes its own on, so that its tokens, credentials and backups
// work on all nodes. The own key of an unused machine is removed: it may be from an image that others have, too.
func (m *maker) chooseKey() {
	hasKey := func(p *Place) bool { return len(p.Keys) > 0 }
	if m.Backup != nil || m.keyless() || slices.ContainsFunc(m.nodes, hasKey) {
		return
	}
	for _, p := range m.nodes {
		if p.OwnKey != "" && !p.fresh() {
			m.KeyFrom = p
			return
		}
	}
	m.NewKey = true
}

func (m *maker) add(do Do, on *Place, values ...string) *Step {
	s := Step{Do: do, On: on, Values: values}
	if do == Install || do == Upgrade {
		s.Program, _ = m.program(on)
	}
	m.Steps = append(m.Steps, s)
	return &m.Steps[len(m.Steps)-1]
}

// ClientAddress returns where remote probers reach the node with an address in nodes.txt.
func (p *Plan) ClientAddress(address string) string {
	port := "4222"
	if i := slices.IndexFunc(p.Nodes, func(n *Place) bool { return n.Listed == address }); i >= 0 {
		port = cmp.Or(Port(p.Nodes[i].variables()[ClientVar]), port)
	}
	return strings.TrimSuffix(address, Port(address)) + port
}

// installs reports whether a machine gets the program before it starts. So --upgrade can repair a node whose program doesn't start.
func (m *maker) installs(p *Place) bool {
	return p.Version == "" || m.Upgrade && m.outdated(p) && !p.Active
}

// prepare has the steps that a running node doesn't mind.
func (m *maker) prepare(p *Place) {
	if m.installs(p) {
		m.add(Install, p)
	}
	if len(p.Keys) == 0 && !m.keyless() {
		m.add(WriteKey, p).DropsOwnKey = p.surelyUnused()
	}
	m.inherit(p)
	if vars := m.variables(p, p.variables()); len(vars) > 0 {
		m.add(SetVariables, p, assignments(vars)...)
	}
	if p.MarkedAgree && m.outgrown(p) {
		m.add(UnsetAgree, p)
	}
	m.copyLostFiles(p)
	m.restoreFiles(p)
}

// joins reports whether Start makes a node a member: it is stopped, or it runs alone and gets company.
func (m *maker) joins(p *Place) bool {
	return !p.Active || len(m.after) > 1 && (!p.clustered() || !p.Member && p.View == nil)
}

// join starts the nodes that the cluster knows, then the new ones. Only then do the others get the new list.
func (m *maker) join() {
	list := func(p *Place) {
		if !sameSet(p.List, m.after) && (len(m.after) > 1 || p.clustered()) {
			s := m.add(WriteList, p, m.after...)
			for _, l := range m.leavers {
				if l.Member || l.Address != "" {
					s.Removed = append(s.Removed, strings.Fields(l.Name+" "+Line(l.Address))...)
				}
			}
		}
	}
	// A node with data of its own comes last, so that it waits least for the first start of its cluster.
	rank := func(p *Place) int {
		return slices.Index([]bool{p.Member, !p.Active || p.fresh(), true}, true)
	}
	for _, p := range slices.SortedStableFunc(slices.Values(m.nodes), func(a, b *Place) int { return rank(a) - rank(b) }) {
		if !m.joins(p) {
			continue
		}
		list(p)
		s := m.add(Start, p)
		if p.Active && !p.fresh() && !p.clustered() {
			s.Risk = p.Name + " runs alone now. It starts again, and stores nothing until all listed nodes are up"
		}
		if p.Replaces && !Majority(count(m.before, m.hasHistory), len(m.before)) {
			s.Risk = "the nodes that are up and still have the history are no majority, so it may be lost. Make a backup first: dmonitor backup"
			m.Weakened = len(m.before) > 2
		}
	}
	for _, p := range m.nodes {
		if !m.joins(p) {
			list(p)
		}
		if !m.joins(p) && !p.Enabled {
			m.add(Start, p)
		}
	}
}

// hasHistory reports whether the node at an address has the history, and is up or about to start.
func (m *maker) hasHistory(address string) bool {
	if i := slices.IndexFunc(m.nodes, func(p *Place) bool { return p.Listed == address }); i >= 0 {
		return m.nodes[i].Member && (m.joins(m.nodes[i]) || m.up(address))
	}
	return m.up(address)
}

func count[T any](all []T, is func(T) bool) (n int) {
	for _, one := range all {
		if is(one) {
			n++
		}
	}
	return n
}

// remove forgets no node whose files it couldn't copy.
func (m *maker) remove() {
	for _, l := range m.leavers {
		if l.Name == "" {
			continue
		}
		m.Leaving = append(m.Leaving, l.Name)
		node := l.Member || l.Address != ""
		if node {
			m.nodesLeaving++
		}
		if !node && (l.Up || !slices.ContainsFunc(m.nodes, func(p *Place) bool { return slices.Contains(p.Revoked, l.Name) })) {
			m.add(Revoke, m.heir(), l.Name)
		}
		switch {
		case l.place == nil:
			m.note("ssh doesn't reach %s. If that machine still exists, uninstall dmonitor there: %s", l.Name, uninstall)
		case l.place.Unit != "":
			m.add(Stop, l.place)
			if node {
				m.note("%s keeps its data and the cluster key until you uninstall dmonitor there: %s", l.Name, uninstall)
			}
		}
		if l.place != nil && l.place.HasPlugins {
			m.note("%s has plugins in /etc/dmonitor/plugins, and they don't move. Copy them to the nodes that stay yourself", l.Name)
		}
		_, seen := m.peer(func(p Peer) bool { return p.Name == l.Name })
		switch s, known := m.source(l.Name); {
		case !s.hasFiles() && s.Checks+s.Recipients > 0, s.NoFiles != "" && l.place != nil && l.place.HasFiles:
			m.note("%s isn't forgotten, and its configuration stays in force, because the cluster doesn't have its files%s. "+
				"Copy them to another node yourself, and then run \"dmonitor nodes forget %[1]s\"", l.Name, s.why())
		case known, node && seen && m.knowsSources:
			m.add(Forget, m.heir(), l.Name)
		case !node && seen:
			m.add(ForgetProber, m.heir(), l.Name)
		case node && !m.knowsSources:
			m.note("the cluster doesn't say which files %s has, so they stay in force. Run this command again afterwards", l.Name)
		}
	}
}

// outdated reports whether --upgrade has something to install on a machine.
func (m *maker) outdated(p *Place) bool {
	f, ok := m.program(p)
	return ok && p.Version != "" && (f.Package && f.Version != p.Version || !f.Package && f.Sum != p.Sum)
}

// restarts upgrades the running nodes, or restarts those that need it.
func (m *maker) restarts() {
	m.oneByOne(func(p *Place) (Do, bool) {
		if m.Upgrade && m.outdated(p) && p.Active {
			return Upgrade, true
		}
		needsOtherVariables := len(m.variables(p, p.Running)) > 0 || m.runsWithOutgrownLine(p)
		return Restart, !m.joins(p) && (m.Upgrade && p.Stale || needsOtherVariables)
	})
}

// oneByOne takes one node after the other. The nodes with files come first, because only upgraded nodes store them in the cluster.
func (m *maker) oneByOne(needs func(*Place) (Do, bool)) {
	down := slices.DeleteFunc(m.absent(), m.up)
	for _, p := range m.nodes {
		if !m.joins(p) && p.Member && len(m.after) > 1 && !m.up(p.Listed) {
			down = append(down, p.Listed)
		}
	}
	// A node that runs and isn't in the cluster comes before all: it costs nothing, and its upgrade may be the repair.
	rank := func(p *Place) int {
		return slices.Index([]bool{slices.Contains(down, p.Listed), p.Stale, p.HasFiles, true}, true)
	}
	for _, p := range slices.SortedStableFunc(slices.Values(m.nodes), func(a, b *Place) int { return rank(a) - rank(b) }) {
		do, needed := needs(p)
		if !needed {
			continue
		}
		s := m.add(do, p)
		all := len(m.after)
		switch up := all - len(down); {
		case slices.Contains(down, p.Listed): // If it doesn't come back, nothing after it happens.
			s.Down, down = true, slices.DeleteFunc(down, func(a string) bool { return a == p.Listed })
		case all == 1 && p.fresh(): // The package has started it, and it has nothing to monitor yet.
		case all == 1:
			s.Risk = "nothing is monitored while " + p.Name + " restarts, because it is the only node"
		case Majority(up-1, all) && (len(down) == 0 || m.copies == nil || m.copies.MayFail > 0):
		case len(down) == 0:
			s.Risk = "the cluster has no majority while a node restarts, because it has only two"
		default:
			s.Risk, m.Weakened = fmt.Sprintf("the cluster has no majority while a node restarts, because these are down: %s", lines(down)), true
		}
	}
}

func (m *maker) prober(p *Place) {
	if m.installs(p) {
		m.add(Install, p)
	}
	_, up := m.peer(func(q Peer) bool { return q.Name == p.Name && q.Up })
	creds := p.Creds == nil || !up && p.Active && slices.ContainsFunc(m.nodes, func(n *Place) bool { return slices.Contains(n.Revoked, p.Name) })
	if creds {
		m.add(WriteCreds, p)
	}
	if vars := m.variables(p, p.Env); len(vars) > 0 {
		m.add(SetVariables, p, assignments(vars)...)
	}
	runs := p.Unit == ProberUnit && p.Active
	if !runs || !p.Enabled {
		m.add(Start, p)
	}
	switch {
	case m.Upgrade && m.outdated(p) && p.Active:
		m.add(Upgrade, p)
	case runs && (m.Upgrade && p.Stale || len(m.variables(p, p.Running)) > 0):
		m.add(Restart, p)
	}
}

// remark notes what the plan leaves as it is, and people may not expect.
func (m *maker) remark() {
	grows := slices.ContainsFunc(m.nodes, func(p *Place) bool { return !p.Member })
	for _, p := range slices.Concat(m.nodes, m.probers) {
		switch f, _ := m.program(p); {
		case m.Upgrade || !m.outdated(p):
		case f.Package && !p.Packaged:
			m.note("%s has dmonitor without a package. To upgrade it, run the new program's setup with --upgrade, and without --release or --package", p.Name)
		case m.releaseIsOlder(p):
			m.note("%s has %s, and the release is older: %s", p.Name, p.Version, f.Version)
		case f.Package == p.Packaged:
			m.Outdated = true
			m.note("%s has %s, not %s. --upgrade changes that", p.Name, p.Version, f.Version)
		}
		if p.Replaces {
			m.note("%s doesn't get what only the old machine had: its own variables in /etc/default/dmonitor, and timers such as dmonitor-backup.timer", p.Name)
		}
		if p.HasPlugins && grows && len(m.after) > 1 {
			m.note("%s has plugins in /etc/dmonitor/plugins. Copy them to the new nodes yourself", p.Name)
		}
		if p.Env[smtpVar] != "" && m.Mail.URL != "" {
			m.note("%s ignores --smtp, because it has DMONITOR_SMTP_URL in /etc/default/dmonitor", p.Name)
		}
	}
	if singles := count(m.nodes, func(p *Place) bool { return p.HasFiles && !p.Member }); singles > 1 && m.Backup == nil {
		m.note("%d nodes have run alone. The cluster gets all their files, but only the history with the newest outage", singles)
	}
	if m.copies == nil && len(m.before) > 1 && slices.ContainsFunc(m.Steps, func(s Step) bool {
		return s.On.Service != ProberUnit && (s.Do == Restart || s.Do == Upgrade || s.Do == Stop)
	}) {
		m.note("no node says whether the replicas are complete. Until one does, setup only counts the nodes that are up")
	}
	if len(m.after) == 2 {
		m.note("two nodes have no redundancy, because the history needs a quorum. Add a third one")
	}
}
