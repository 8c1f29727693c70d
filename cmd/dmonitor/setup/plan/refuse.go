package plan

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"
)

// A Refusal says why there is no plan, and what to do.
type Refusal struct{ Why, Remedy string } //nolint:errname // It reads better as what it is.

func (r Refusal) Error() string { return r.Why }

func refuse(remedy, format string, args ...any) error {
	return Refusal{fmt.Sprintf(format, args...), remedy}
}

const (
	byHand    = "change this machine by hand: docs/operations/install.md"
	uninstall = "docs/operations/install.md#how-do-i-uninstall-it"
)

// check returns the first reason why the machines can't become one cluster.
func (c *cluster) check() error {
	if err := c.checkEmpty(); err != nil {
		return err
	}
	all := slices.Concat(c.nodes, c.probers)
	for i, p := range all {
		if err := cmp.Or(checkHere(p), c.checkMachine(p), c.checkRole(p)); err != nil {
			return err
		}
		for _, q := range all[:i] {
			if err := checkPair(q, p); err != nil {
				return err
			}
		}
	}
	for _, l := range c.leavers {
		if l.place != nil {
			if err := cmp.Or(c.checkOurs(l), c.checkHeirs(l.place)); err != nil {
				return err
			}
		} else if l.Up && l.Member {
			return refuse("say how ssh reaches it, as in --remove root@"+cmp.Or(Host(l.Address), l.Name)+"; or stop dmonitor there first",
				"%s still runs, and ssh doesn't reach it to stop it", l.Name)
		}
	}
	if len(c.unknown) > 0 {
		return c.refuseUnknown(c.unknown[0])
	}
	return c.checkList()
}

func (c *cluster) refuseUnknown(name string) error {
	var known []string
	for _, p := range c.peers {
		known = append(known, p.Name)
	}
	for _, address := range c.before {
		known = append(known, Line(address))
	}
	remedy := "\"dmonitor nodes\" shows the names. If it is gone already, leave it out"
	if meant := c.Nearest(name[strings.LastIndex(name, "@")+1:], known); meant != "" {
		remedy = "did you mean " + meant + "? " + remedy
	}
	return refuse(remedy, "--remove %s: setup finds no such node or remote prober, and can't tell whether there ever was one", name)
}

// checkOurs refuses to remove a machine of another cluster. It may have the name of one of ours.
func (c *cluster) checkOurs(l leaver) error {
	const remedy = "name the right machine, or the line of nodes.txt that should go"
	var ours []string
	for _, n := range c.nodes {
		ours = append(ours, n.acceptedKeys()...)
	}
	switch p := l.place; {
	case p.Creds != nil && !slices.Contains(ours, p.Creds.Key):
		return refuse(remedy, "%s has credentials from another cluster key (%s)", p.Target, p.Creds.Key)
	case len(p.Keys) > 0 && !slices.Contains(ours, p.Keys[0]) && (len(ours) > 0 || c.keyless()):
		return refuse(remedy, "%s has another cluster key (%s) than the nodes that stay", p.Target, p.Keys[0])
	case len(p.Keys) == 0 && len(ours) > 0 && l.Up && l.Member:
		return refuse(remedy, "%s has no cluster key, so it isn't the node %s that is up", p.Target, l.Name)
	}
	return nil
}

// checkHeirs refuses to remove a node unless one that stays has the history, and has it as new as the leaving one.
func (c *cluster) checkHeirs(l *Place) error {
	// An earlier run has left a node with only its own line. It has gone on alone, with its copy.
	alone := func(p *Place) bool { return len(p.List) == 1 && slices.Contains(l.List, p.List[0]) }
	current := func(p *Place) bool {
		return p.Member && p.Active && (p.View != nil && p.View.Trouble == "" ||
			l.View != nil && slices.ContainsFunc(l.View.Nodes, func(q Peer) bool { return q.Name == p.Name && q.Up }))
	}
	switch {
	case !l.Member && len(l.Keys) == 0, slices.ContainsFunc(c.nodes, alone):
	case !slices.ContainsFunc(c.nodes, func(p *Place) bool { return p.Member }):
		return refuse("add the new nodes first: run the command without --remove, and then with it", "none of the nodes that stay has the history of %s", l.Target)
	case l.Active && !slices.ContainsFunc(c.nodes, current):
		return refuse("bring them back first: run the command without --remove, and then with it",
			"%s runs, and none of the nodes that stay is up in the cluster, so their history may be old", l.Target)
	}
	return nil
}

// checkRemoval refuses to stop so many nodes that the others need to have taken them out of the majority, unless a node will say when they
// have. A leader that lacks the name of a dead node doesn't.
func (m *maker) checkRemoval() error {
	stopsNode := slices.ContainsFunc(m.Steps, func(s Step) bool { return s.Do == Stop && s.On.Active && s.On.Service != ProberUnit })
	hasLeader := slices.ContainsFunc(m.nodes, func(p *Place) bool { return p.Member && p.View != nil && p.View.Trouble == "" })
	saysWhoCounts := slices.ContainsFunc(m.nodes, func(p *Place) bool { return p.View != nil && p.View.InMajority != nil })
	if stopsNode && !m.EnoughRemain() && hasLeader && !saysWhoCounts {
		return refuse("remove one node at a time, beginning with those that are down; nothing was changed",
			"the nodes that stay are no majority of the present ones, and none says who counts in it")
	}
	return nil
}

// program returns what can be installed on a machine.
func (c *cluster) program(p *Place) (Program, bool) {
	if i := slices.IndexFunc(c.Programs, func(f Program) bool { return f.Arch == p.Arch }); i >= 0 {
		return c.Programs[i], true
	}
	return Program{}, false
}

// checkHere refuses --here on a part of a cluster. Setup can't see the other nodes then, and might give each a key of its own.
func checkHere(p *Place) error {
	switch {
	case !p.Here:
	case p.isProber():
		return refuse("nothing was changed. To change it, name the nodes instead of --here, and this machine with --prober or --remove", "this machine is a remote prober")
	case p.clustered():
		var nodes []string
		for _, address := range p.List {
			nodes = append(nodes, "root@"+strings.TrimSuffix(address, ":"+Port(address)))
		}
		return refuse("nothing was changed. Name all nodes instead: dmonitor setup "+strings.Join(nodes, " "),
			"--here is for a single node, and nodes.txt lists %s", lines(p.List))
	}
	return nil
}

func (m *Machine) isProber() bool { return m.Unit == ProberUnit || m.Env[URLVar] != "" }

func (c *cluster) checkMachine(p *Place) error {
	if !p.Systemd {
		return refuse("use Docker there, or start \"dmonitor run --init\" yourself: docs/operations/install.md", "%s doesn't run systemd", p.Target)
	}
	for _, name := range []string{"DMONITOR_NODES", "DMONITOR_CONFIG", "DMONITOR_KEY_FILE"} {
		if p.Env[name] != "" {
			return refuse("remove the variable, or "+byHand, "%s has %s in /etc/default/dmonitor, so it wouldn't read the files that setup writes", p.Target, name)
		}
	}
	if p.Version != "" && !c.Upgrade {
		if p.TooOld {
			return refuse("upgrade it first: see docs/operations/upgrading.md", "%s has %s, which can't read what setup writes", p.Target, p.Version)
		}
		return nil
	}
	f, ok := c.program(p)
	switch {
	case !ok:
		return refuse("add a package for it: --package dmonitor_VERSION_"+p.Arch+".deb", "%s has the architecture %s, and there is no program for that", p.Target, p.Arch)
	case f.Package && !p.Dpkg:
		return refuse("leave --release and --package out: then setup installs its own program", "%s can't install Debian packages", p.Target)
	case p.Version != "" && p.Packaged && !f.Package:
		return refuse("name the new package with --package or --release", "%s has dmonitor from a package", p.Target)
	case p.Version != "" && !p.Packaged && f.Package:
		return refuse("leave --release and --package out, and run setup with the new program", "%s has dmonitor without a package", p.Target)
	case c.releaseIsOlder(p):
		return refuse("name a newer release; a mirror may be out of date. To go back on purpose, name the older package with --package",
			"%s has %s, and the release is older: %s", p.Target, p.Version, f.Version)
	}
	return nil
}

// releaseIsOlder reports whether --release would downgrade a machine: an old release still has a good signature.
// Only dpkg's versions have an order. A program without a package may print a bare commit, or "devel".
func (c *cluster) releaseIsOlder(p *Place) bool {
	f, ok := c.program(p)
	return ok && c.Release && p.Packaged && compareVersions(f.Version, p.Version) < 0
}

func (c *cluster) checkRole(p *Place) error {
	if p.Role == Prober {
		if p.Member || p.clustered() || len(p.Keys) > 0 || !p.fresh() && p.Unit == NodeUnit {
			return refuse("remove it with --remove, and then uninstall dmonitor there: "+uninstall, "%s is or was a node, so it can't be a remote prober", p.Target)
		}
		if p.Creds != nil && !c.accepts(p.Creds.Key) {
			return refuse("if it should work for this cluster, remove "+CredsFile+" there", "%s has credentials from another cluster key (%s)", p.Target, p.Creds.Key)
		}
		return nil
	}
	host := Host(p.Listed)
	ip, _ := netip.ParseAddr(host)
	self, listed := c.peer(func(q Peer) bool { return q.Name == p.Name && q.Address != "" })
	switch {
	case p.isProber():
		return refuse("name it with --prober; or remove it with --remove first", "%s is a remote prober", p.Target)
	case len(c.after) > 1 && !slices.Contains(c.before, p.Listed) && (host == "localhost" || ip.IsLoopback()):
		return refuse("give its address for nodes.txt: "+p.Target+"=ADDRESS", "the other nodes can't reach %s as %s", p.Target, host)
	case listed && self.Address != p.Listed && slices.Contains(c.after, self.Address):
		return refuse("if it is that node or replaces it, write "+bare(p.Target)+"="+Line(self.Address)+"; otherwise give it another "+NodeVar,
			"%s has the name %s, and nodes.txt lists that node as %s", p.Target, p.Name, Line(self.Address))
	case p.Member && !slices.Contains(c.before, p.Listed) && p.Active && p.clustered():
		return refuse("say which line is its own: "+bare(p.Target)+"=ADDRESS", "%s is a node, but nodes.txt doesn't list it as %s", p.Target, Line(p.Listed))
	case !p.Member && !p.clustered() && len(c.before) > 0 && c.up(p.Listed):
		return refuse("stop dmonitor on the old machine first", "%s would replace the node at %s, which is still up", p.Target, Line(p.Listed))
	}
	return nil
}

// accepts reports whether the nodes have a cluster key, or get it with a backup.
func (c *cluster) accepts(key string) bool {
	if c.Backup != nil && slices.Contains(c.Backup.Keys, key) {
		return true
	}
	return slices.ContainsFunc(c.nodes, func(n *Place) bool { return slices.Contains(n.acceptedKeys(), key) })
}

func bare(target string) string {
	target, _, _ = strings.Cut(target, "=")
	return target
}

func checkPair(p, q *Place) error {
	accepts := func(a, b *Place) bool { return slices.Contains(a.Keys, b.Keys[0]) }
	switch {
	case p.Identity != "" && p.Identity == q.Identity:
		return refuse("name each machine once", "%s and %s are the same machine", p.Target, q.Target)
	case p.Listed != "" && p.Listed == q.Listed:
		return refuse("name each machine once; to give one its address, write "+bare(q.Target)+"=ADDRESS", "%s and %s both have the address %s", p.Target, q.Target, Line(p.Listed))
	case len(p.Keys) > 0 && len(q.Keys) > 0 && !(accepts(p, q) && accepts(q, p)):
		return refuse("they belong to different clusters, and setup joins none. To use one as a new node, uninstall dmonitor there, which deletes its data: "+uninstall,
			"%s and %s have different cluster keys (%s and %s)", p.Target, q.Target, p.Keys[0], q.Keys[0])
	case p.Name == q.Name:
		return refuse("name each machine once, or set another "+NodeVar+" in /etc/default/dmonitor on one", "%s and %s both have the name %s", p.Target, q.Target, p.Name)
	case p.Member && q.Member && p.clustered() && q.clustered() && !slices.Contains(p.List, q.Listed) && !slices.Contains(q.List, p.Listed) &&
		!slices.ContainsFunc(p.List, func(a string) bool { return slices.Contains(q.List, a) }):
		return refuse("setup joins no clusters. To use one as a new node, uninstall dmonitor there, which deletes its data: "+uninstall,
			"%s and %s are nodes of different clusters", p.Target, q.Target)
	}
	return nil
}

// absent returns the nodes that stay, and that the command line doesn't name.
func (c *cluster) absent() []string {
	return slices.DeleteFunc(slices.Clone(c.after), func(a string) bool {
		return slices.ContainsFunc(c.nodes, func(p *Place) bool { return p.Listed == a })
	})
}

// keyless reports whether the cluster runs without a key. A node that got one would lose the others.
func (c *cluster) keyless() bool {
	return !slices.ContainsFunc(c.nodes, func(p *Place) bool { return len(p.Keys) > 0 }) &&
		slices.ContainsFunc(c.nodes, func(p *Place) bool { return p.Member && p.clustered() })
}

func (c *cluster) checkList() error {
	absent := c.absent()
	changes := len(c.before) > 0 && !sameSet(c.before, c.after)
	switch {
	case changes && len(absent) > 0:
		return refuse("name all nodes; only --remove takes one out", "nodes.txt has to change on %s, too", lines(absent))
	case c.keyless() && (len(c.probers) > 0 || slices.ContainsFunc(c.nodes, func(p *Place) bool { return !p.Member })):
		return refuse("give all nodes a key first: docs/operations/credentials.md", "the cluster has no key, and setup adds nothing to such a cluster")
	}
	if len(absent) > 0 {
		c.note("nodes.txt also lists %s. That stays so; --remove takes a node out", lines(absent))
	}
	return nil
}
