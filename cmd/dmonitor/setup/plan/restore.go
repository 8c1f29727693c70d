package plan

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// A restore writes the files on all machines first, then the history on one, and only then starts a node. So no node lacks its files, and
// nobody is warned of that. From the history on, it is an ordinary run that makes a cluster of a single node and empty machines.

// Backup is what --restore and --key-file name.
type Backup struct {
	Sum, Time string
	Keys      []string          // in the key file, the one in use first
	Sources   []Source          // in force
	Files     map[string]Folder // by source
	Probers   []string          // the remote ones
	Todo      []string          // what every restore of it leaves to people
}

// Folder has the sum of each file's content, by its path.
type Folder map[string]string

// clashes reports whether two folders have different files of one name.
func (f Folder) clashes(other Folder) bool {
	for path, sum := range f {
		if theirs, has := other[path]; has && theirs != sum {
			return true
		}
	}
	return false
}

// has reports whether a source has a file. The backup may be nil.
func (b *Backup) has(path string) bool {
	for _, folder := range cmp.Or(b, &Backup{}).Files {
		if folder[path] != "" {
			return true
		}
	}
	return false
}

// nodes returns the sources that are folders of nodes. The backup may be nil.
func (b *Backup) nodes() []Source {
	return slices.DeleteFunc(slices.Clone(cmp.Or(b, &Backup{}).Sources), func(s Source) bool { return s.Kind != "node" })
}

// hasAll reports whether a machine has each file of a folder, with any content: people may have changed it since the restore.
func (p *Place) hasAll(folder Folder) bool {
	for path := range folder {
		if _, has := slices.BinarySearch(p.Files, path); !has {
			return false
		}
	}
	return true
}

// node returns the node with a name; nil if there is none.
func (c *cluster) node(name string) *Place {
	if i := slices.IndexFunc(c.nodes, func(p *Place) bool { return p.Name == name }); i >= 0 {
		return c.nodes[i]
	}
	return nil
}

// restored returns the node on which an earlier run has restored the backup; nil if there is none.
func (c *cluster) restored() *Place {
	if i := slices.IndexFunc(c.nodes, func(p *Place) bool { return p.Restored == c.Backup.Sum }); i >= 0 {
		return c.nodes[i]
	}
	return nil
}

// nameAsInBackup gives a machine the name of a node in the backup, if its address says that and its host name doesn't.
func (c *cluster) nameAsInBackup() {
	known := func(name string) bool {
		return slices.ContainsFunc(c.Backup.nodes(), func(s Source) bool { return s.Name == name })
	}
	for _, p := range c.nodes {
		name := nodeName(Host(p.Address))
		if !p.HasData && p.Env[NodeVar] == "" && !known(p.Name) && known(name) && c.node(name) == nil {
			p.Name = name
		}
	}
}

// shareBackup decides which node gets the files of which node in the backup. Those of a node that doesn't come back go to one that has no
// files yet, or else to one that has no other file of the same name.
func (c *cluster) shareBackup() {
	var lost []string
	for _, s := range c.Backup.nodes() {
		switch p := c.node(s.Name); {
		case len(c.Backup.Files[s.Name]) == 0:
		case p != nil:
			p.heirTo = append(p.heirTo, s.Name)
		default:
			lost = append(lost, s.Name)
		}
	}
	for _, name := range lost {
		clashes := func(other string) bool { return c.Backup.Files[name].clashes(c.Backup.Files[other]) }
		able := slices.DeleteFunc(slices.Clone(c.nodes), func(p *Place) bool { return p.Service != NodeUnit || slices.ContainsFunc(p.heirTo, clashes) })
		if len(able) > 0 {
			heir := slices.MinFunc(able, func(a, b *Place) int { return len(a.heirTo) - len(b.heirTo) })
			heir.heirTo = append(heir.heirTo, name)
		}
	}
}

// ownFiles returns the files that a machine gets from the backup.
func (c *cluster) ownFiles(p *Place) Folder {
	own := Folder{}
	for _, name := range p.heirTo {
		maps.Copy(own, c.Backup.Files[name])
	}
	return own
}

// checkEmpty refuses to restore onto a machine that has anything but what an earlier run of the same restore has left.
func (c *cluster) checkEmpty() error {
	if c.Backup == nil {
		return nil
	}
	const empty = "If its cluster still runs, leave out --restore: setup replaces lost nodes without a backup. " +
		"Otherwise uninstall dmonitor there, which deletes its data: " + uninstall
	const moveFiles = "nothing was changed. Move the files out of /etc/dmonitor there"
	restored := c.restored()
	for _, p := range c.nodes {
		joined := restored != nil && p.Member && slices.Contains(p.List, restored.Listed)
		own := c.ownFiles(p)
		foreign := slices.IndexFunc(p.Files, func(path string) bool { return !c.Backup.has(path) || restored == nil && own[path] == "" })
		changed := slices.IndexFunc(p.Files, func(path string) bool { return p.Sums[path] != own[path] })
		switch {
		case p == restored, joined:
		case p.HasData, p.Active:
			return refuse("nothing was changed. "+empty, "%s has data, and --restore is only for empty machines", p.Target)
		case foreign >= 0:
			return refuse(moveFiles, "%s has files that the backup doesn't have for it, such as %s, and --restore is only for empty machines", p.Target, p.Files[foreign])
		case restored == nil && changed >= 0:
			return refuse(moveFiles, "%s has other content than the backup in %s, and --restore is only for empty machines", p.Target, p.Files[changed])
		case restored == nil && len(p.Keys) > 0 && !slices.Equal(p.Keys, c.Backup.Keys):
			return refuse("nothing was changed. Remove /etc/dmonitor/cluster.key there",
				"%s has another cluster key (%s) than --key-file (%s)", p.Target, strings.Join(p.Keys, ", "), strings.Join(c.Backup.Keys, ", "))
		case restored == nil && p.clustered():
			return refuse("nothing was changed. Remove /etc/dmonitor/nodes.txt there: setup writes it", "%s has a list of nodes already", p.Target)
		}
	}
	return nil
}

// restoreFiles writes the files that a node had at the time of the backup. Once the history is restored, people may have changed them.
// Until then the step is repeated, because a file with the right content may have the wrong owner or time.
func (m *maker) restoreFiles(p *Place) {
	for _, name := range p.heirTo {
		if m.restored() == nil {
			m.add(RestoreFiles, p, name)
		}
	}
}

func (m *maker) restoreData() {
	if m.Backup == nil {
		return
	}
	m.Todo = append(m.Todo, m.Backup.Todo...)
	m.nameLeftOutProbers()
	if p := m.restored(); p != nil {
		m.note("an earlier run has restored this backup on %s. That isn't repeated, and what the nodes have stored since then stays", p.Name)
		return
	}
	m.add(RestoreData, m.nodes[0], m.Backup.Time)
}

// nameLeftOutProbers names the remote probers in the backup that the command line lacks. The new nodes neither let them in nor miss them.
func (m *maker) nameLeftOutProbers() {
	leftOut := slices.DeleteFunc(slices.Clone(m.Backup.Probers), func(name string) bool {
		isNamed := slices.ContainsFunc(slices.Concat(m.nodes, m.probers), func(p *Place) bool { return p.Name == name })
		_, isUp := m.peer(func(q Peer) bool { return q.Name == name && q.Up })
		return isNamed || isUp
	})
	if len(leftOut) > 0 {
		m.Todo = append(m.Todo, fmt.Sprintf("connect the remote probers that this restore leaves out (%s): run the command again, with --prober USER@HOST for each",
			strings.Join(leftOut, ", ")))
	}
}

// forgetLost forgets the nodes in a backup that don't come back, if another node has their files.
func (m *maker) forgetLost() {
	for _, s := range m.Backup.nodes() {
		now, _ := m.source(s.Name)
		_, isPeer := m.peer(func(q Peer) bool { return q.Name == s.Name && q.Address != "" })
		if m.node(s.Name) != nil || isPeer || m.knowsSources && now.Kind != "node" {
			continue
		}
		folder := m.Backup.Files[s.Name]
		getsFiles := func(p *Place) bool {
			return p.hasAll(folder) || m.restored() == nil && slices.Contains(p.heirTo, s.Name)
		}
		clashes := len(folder) > 0 && !slices.ContainsFunc(m.nodes, func(p *Place) bool { return slices.Contains(p.heirTo, s.Name) })
		unstored := s.NoFiles != "" && s.Checks+s.Recipients > 0
		if slices.ContainsFunc(m.nodes, getsFiles) && !clashes && !unstored {
			m.add(Forget, m.home(), s.Name)
			continue
		}
		m.Todo = append(m.Todo, fmt.Sprintf("%s doesn't come back, and its files stay in force, because setup can't give them to another node. "+
			"Get them with \"dmonitor config restore %[1]s --to DIR\", copy what you need, and run \"dmonitor nodes forget %[1]s\"", s.Name))
	}
}
