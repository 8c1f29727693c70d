package plan

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"
)

// A Place is a machine with what it is in the cluster.
type Place struct {
	*Machine
	Name     string
	Listed   string // its address in nodes.txt; of a remote prober: none
	Service  string // the unit that it should run
	Replaces bool   // it is empty, and the cluster knows a node at its address

	inherited map[string]string // the variables that it gets from the other nodes
	heirTo    []string          // the sources in a backup whose files it gets
}

// A leaver is a node or a remote prober that Want.Remove names.
type leaver struct {
	Peer
	place *Place // nil: ssh doesn't reach it
}

// cluster puts together what the machines have shown.
type cluster struct {
	Want
	nodes, probers []*Place
	leavers        []leaver
	unknown        []string // what Want.Remove names, and the cluster shows no sign of
	before, after  []string // the list of nodes
	peers          []Peer
	sources        []Source
	knowsSources   bool
	copies         *Copies // nil: no node reports them
	notes          []string
}

func (c *cluster) note(format string, args ...any) {
	c.notes = append(c.notes, fmt.Sprintf(format, args...))
}

func survey(machines []Machine, w Want) (*cluster, error) {
	c := &cluster{Want: w}
	c.hear(machines)
	var places []*Place
	for i := range machines {
		places = append(places, c.place(&machines[i]))
	}
	for _, name := range w.Remove {
		c.leave(name, places)
	}
	for _, p := range places {
		switch {
		case p.Role == Leaving || slices.ContainsFunc(c.leavers, func(l leaver) bool { return l.is(p) }):
		case p.Unreachable != "" && (!p.Silent || len(c.before)+len(c.peers) == 0):
			return nil, refuse("nothing was changed; correct that, and run the command again", "%s: %s", p.Target, p.Unreachable)
		case p.Unreachable != "":
			return nil, refuse("correct that; if the machine is gone for good, leave it out and use --remove", "%s: %s", p.Target, p.Unreachable)
		case p.Role == Prober:
			c.probers = append(c.probers, p)
		default:
			c.nodes = append(c.nodes, p)
		}
	}
	if len(c.nodes) == 0 {
		return nil, refuse("name the nodes that stay", "no node would be left")
	}
	c.after = slices.DeleteFunc(slices.Clone(c.before), func(a string) bool {
		return slices.ContainsFunc(c.leavers, func(l leaver) bool { return l.Address == a })
	})
	for _, p := range c.nodes {
		if !slices.Contains(c.after, p.Listed) {
			c.after = append(c.after, p.Listed)
		}
	}
	c.nameTheNew()
	c.nameAsInBackup()
	c.shareBackup()
	return c, nil
}

// hear collects the lists and the views. A node that is stopped may have missed a removal, so its list counts only if none runs.
func (c *cluster) hear(machines []Machine) {
	running := slices.ContainsFunc(machines, func(m Machine) bool { return m.Active && m.clustered() && !c.named(&m) })
	for _, m := range machines {
		if m.Role != Node || c.named(&m) {
			continue
		}
		for _, a := range m.List {
			if m.clustered() && (m.Active || !running) && !slices.Contains(c.before, a) {
				c.before = append(c.before, a)
			}
		}
		if m.View == nil || running && !m.clustered() {
			continue
		}
		for _, p := range m.View.Nodes {
			i := slices.IndexFunc(c.peers, func(q Peer) bool { return q.Name == p.Name })
			switch {
			case p.Name == "":
			case i < 0:
				c.peers = append(c.peers, p)
			default:
				q := c.peers[i]
				c.peers[i] = Peer{
					Name: p.Name, Address: cmp.Or(q.Address, p.Address), Up: p.Up || q.Up, Member: p.Member || q.Member,
					Site: cmp.Or(q.Site, p.Site), OnlyBus: p.OnlyBus || q.OnlyBus,
				}
			}
		}
		c.copies = cmp.Or(c.copies, m.View.Copies)
		c.sources, c.knowsSources = append(c.sources, m.View.Sources...), c.knowsSources || m.View.Sources != nil
	}
}

// named reports whether Want.Remove names a machine.
func (c *cluster) named(m *Machine) bool {
	return slices.ContainsFunc(c.Remove, func(name string) bool { return m.answersTo(name) })
}

func (m *Machine) answersTo(name string) bool {
	if m.Creds != nil && m.Unit == ProberUnit && name == m.Creds.Name {
		return true
	}
	return name == m.Target || m.Version != "" && name == m.name() ||
		slices.ContainsFunc(append([]string{m.Address}, m.Aliases...), func(a string) bool { return name == Line(a) })
}

func (c *cluster) peer(is func(Peer) bool) (Peer, bool) {
	if i := slices.IndexFunc(c.peers, is); i >= 0 {
		return c.peers[i], true
	}
	return Peer{}, false
}

func (c *cluster) source(name string) (Source, bool) {
	if i := slices.IndexFunc(c.sources, func(s Source) bool { return s.Name == name }); i >= 0 {
		return c.sources[i], true
	}
	return Source{}, false
}

// place finds a machine in the cluster. The address that is in nodes.txt stays, by whichever name ssh reaches the machine.
func (c *cluster) place(m *Machine) *Place {
	p := &Place{Machine: m, Name: m.name(), Listed: m.Address, Service: NodeUnit}
	if m.Role == Prober || m.Role == Leaving && m.Unit == ProberUnit {
		p.Listed, p.Service = "", ProberUnit
		if m.Creds != nil {
			p.Name = m.Creds.Name
		}
		return p
	}
	if m.Unit == BusUnit {
		p.Service = BusUnit
	}
	self, known := c.peer(func(q Peer) bool { return q.Name == p.Name && slices.Contains(c.before, q.Address) })
	i := slices.IndexFunc(m.Aliases, func(a string) bool { return slices.Contains(c.before, a) })
	switch {
	case m.Fixed || slices.Contains(c.before, m.Address):
	case i >= 0:
		p.Listed = m.Aliases[i]
	case known && (m.Member || m.clustered()):
		p.Listed = self.Address
	}
	if old, ok := c.peer(func(q Peer) bool { return q.Address == p.Listed }); ok && !m.Member && !m.clustered() && m.Unreachable == "" {
		p.Replaces, p.Name = m.fresh(), old.Name
		if !p.Replaces {
			p.Name = m.name()
		}
	}
	return p
}

func (l leaver) is(p *Place) bool {
	return l.place == p || l.Address != "" && l.Address == p.Listed || p.Unreachable != "" && p.answersTo(l.Name)
}

// leave finds what --remove names: a machine, a node's name, or a line of nodes.txt. An earlier run may have done a part of the removal, so
// it takes the best sign of the leaver that is left.
func (c *cluster) leave(typed string, places []*Place) {
	l, address := c.locate(typed, places)
	host := typed[strings.LastIndex(typed, "@")+1:]
	peer, known := c.leavingPeer(address, l.Name, host)
	stillHasUnit := l.place != nil && l.place.Unit != ""
	switch {
	case known:
		l.Peer = peer
	case slices.Contains(c.before, address): // No node says whose line that is.
		l.Address = address
		l.Member = true
	case stillHasUnit && c.ours(l.place, places):
		l.Member = l.place.Service != ProberUnit
	default: // Nothing is left to remove.
		if c.removed(l, places, typed, host, Line(address)) {
			c.note("%s has been removed already", typed)
		} else {
			c.unknown = append(c.unknown, typed)
		}
		if l.place == nil {
			return
		}
		l = leaver{place: l.place} // Without a name it gets no steps, but its machine isn't set up again either.
	}
	c.leavers = append(c.leavers, l)
}

// locate looks for a word of --remove among the machines and the lines of nodes.txt. If ssh reaches such a machine, the leaver has that
// place and its name; otherwise its name is the word. The address is the one for nodes.txt; it is empty if none is found.
func (c *cluster) locate(typed string, places []*Place) (l leaver, address string) {
	l.Name = typed
	if i := slices.IndexFunc(places, func(p *Place) bool { return p.answersTo(typed) }); i >= 0 {
		p := places[i]
		if p.Unreachable == "" {
			l.place = p
			l.Name = p.Name
		}
		return l, p.Listed
	}
	if i := slices.IndexFunc(c.before, func(a string) bool { return Line(a) == typed || a == typed }); i >= 0 {
		return l, c.before[i]
	}
	return l, ""
}

// leavingPeer returns what the cluster knows about a leaver: by its address, by its name, or else by a name that follows from its host.
func (c *cluster) leavingPeer(address, name, host string) (Peer, bool) {
	if address != "" {
		if peer, ok := c.peer(func(p Peer) bool { return p.Address == address }); ok {
			return peer, true
		}
	}
	for _, candidate := range []string{name, nodeName(host), strings.ReplaceAll(host, ".", "-")} {
		peer, isPeer := c.peer(func(p Peer) bool { return p.Name == candidate })
		// A name from the host is only a guess. It counts for a node that has lost its line in an earlier run, and for no other peer.
		lostItsLine := peer.Member && peer.Address == ""
		if isPeer && (candidate == name || lostItsLine) {
			return peer, true
		}
		// If a node has lost its line and is down, only its source is left.
		if source, _ := c.source(candidate); !isPeer && source.Kind == "node" {
			return Peer{Name: candidate, Member: true}, true
		}
	}
	return Peer{}, false
}

// removed reports whether a machine shows that a removal has happened: by a comment in nodes.txt, by revoked credentials, or by the key that stayed.
func (c *cluster) removed(l leaver, places []*Place, names ...string) bool {
	is := func(name string) bool { return name == l.Name || slices.Contains(names, Line(name)) }
	return l.place != nil && c.ours(l.place, places) ||
		slices.ContainsFunc(places, func(p *Place) bool { return slices.ContainsFunc(slices.Concat(p.Removed, p.Revoked), is) })
}

// ours reports whether a machine has the cluster's key, or credentials from it. Setup stops no other machine.
func (c *cluster) ours(p *Place, places []*Place) bool {
	keys := p.Keys
	if p.Creds != nil {
		keys = []string{p.Creds.Key}
	}
	return len(keys) > 0 && slices.ContainsFunc(places, func(q *Place) bool { return q != p && slices.Contains(q.acceptedKeys(), keys[0]) })
}

// nameTheNew gives a new machine a name from its address, if its host name is taken or says nothing. Providers call many machines "debian".
func (c *cluster) nameTheNew() {
	for _, p := range slices.Concat(c.nodes, c.probers) {
		if p.keepsName() || c.isFreeFor(p, p.Name) {
			continue
		}
		host := Host(p.Address)
		name := nodeName(host)
		if !c.isFreeFor(p, name) {
			name = dashes(host)
		}
		p.Name = name
	}
}

// keepsName reports whether something depends on a machine's name already, or whether people have chosen it.
func (p *Place) keepsName() bool {
	hasPast := !p.fresh() || p.clustered()
	namedByCluster := p.Replaces || p.Creds != nil
	namedByPeople := p.Env[NodeVar] != ""
	return hasPast || namedByCluster || namedByPeople
}

// isFreeFor reports whether a new machine can have a name.
func (c *cluster) isFreeFor(p *Place, name string) bool {
	// If two machines are called "debian", neither keeps that name. So the name with which the other one came counts, too.
	otherMachineHasIt := slices.ContainsFunc(slices.Concat(c.nodes, c.probers), func(other *Place) bool {
		return other != p && (other.Name == name || other.name() == name)
	})
	peer, isPeer := c.peer(func(q Peer) bool { return q.Name == name })
	otherPeerHasIt := isPeer && c.isOtherThan(p, peer)
	return name != "localhost" && !otherMachineHasIt && !otherPeerHasIt
}

// isOtherThan reports whether a peer with the name of a new machine counts as another machine.
func (c *cluster) isOtherThan(p *Place, peer Peer) bool {
	switch {
	case peer.Address == p.Listed: // For a new remote prober, that is each peer without a line.
		return false
	case peer.Address != "":
		return true
	default: // The machine is a new node, and the peer has no line: it is a remote prober, or a node that may be this machine.
		isProber := !peer.Member
		hasNodeList := len(c.before) > 0
		return isProber && hasNodeList
	}
}

// nodeName returns the first label of a host name, or a whole IP address, as a node's name.
func nodeName(host string) string {
	if _, err := netip.ParseAddr(host); err != nil {
		host, _, _ = strings.Cut(host, ".")
	}
	return dashes(host)
}

func dashes(host string) string {
	name := strings.Trim(strings.NewReplacer(".", "-", ":", "-", "_", "-").Replace(strings.ToLower(host)), "-")
	return name[:min(len(name), 63)]
}

// up reports whether the node at an address is in the cluster now.
func (c *cluster) up(address string) bool {
	_, ok := c.peer(func(p Peer) bool { return p.Address == address && p.Up })
	return ok
}

// Elsewhere returns the hosts of the nodes that are to be removed and still run, but are none of the machines. Somebody has to stop them.
func Elsewhere(machines []Machine, w Want) (hosts []string) {
	c, err := survey(machines, w)
	if err != nil {
		return nil
	}
	for _, l := range c.leavers {
		if l.place == nil && l.Up && l.Member {
			hosts = append(hosts, cmp.Or(Host(l.Address), l.Name))
		}
	}
	return hosts
}
