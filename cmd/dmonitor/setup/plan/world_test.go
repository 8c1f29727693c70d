package plan

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// world is a model of machines and their cluster, on which steps take effect at once.
type world struct {
	machines  map[string]*Machine
	names     map[string]string // the last node at each address
	sources   map[string]Source
	copies    *Copies
	stored    map[string][]string // the files of each source
	warned    []string            // the old sources that ever were
	noSources bool                // the nodes don't list them
}

func address(name string) string { return name + ".test:2929" }

func newWorld() *world {
	return &world{machines: map[string]*Machine{}, names: map[string]string{}, sources: map[string]Source{}, stored: map[string][]string{}}
}

// at returns a machine, which is empty at first.
func (w *world) at(name string) *Machine {
	if w.machines[name] == nil {
		w.machines[name] = &Machine{Target: name, Address: address(name), Hostname: name, Arch: "amd64", Systemd: true, Dpkg: true, Env: map[string]string{}}
	}
	return w.machines[name]
}

func debs(version string) []Program {
	return []Program{{Package: true, Arch: "amd64", Version: version}}
}

// running returns a world with a cluster of version 1. Its first node has the files.
func running(names ...string) *world {
	w := newWorld()
	if len(names) > 0 {
		w.carryOut(strings.Join(names, " "), Want{Programs: debs("1"), Notify: []string{"you@example.com"}}, -1)
	}
	return w
}

// look returns the machines of a command line, where "+a" is a remote prober, and "-a" is named by --remove only.
func (w *world) look(line string) (all []Machine) {
	for word := range strings.FieldsSeq(line) {
		m := *w.at(strings.TrimLeft(word, "+-"))
		m.Role = map[byte]Role{'+': Prober, '-': Leaving}[word[0]]
		m.Env = maps.Clone(m.Env)
		all = append(all, m)
	}
	for i := range all {
		all[i].View = w.view(&all[i])
	}
	return all
}

func (w *world) view(from *Machine) *View {
	if !from.Active || from.Unit == ProberUnit {
		return nil
	}
	v := &View{Sources: slices.SortedFunc(maps.Values(w.sources), func(a, b Source) int { return cmp.Compare(a.Name, b.Name) })}
	if v.Copies = w.copies; w.noSources {
		v.Sources = nil
	}
	if !from.clustered() {
		v.Nodes = []Peer{{Name: from.name(), Up: true, Member: true}}
	}
	for _, name := range slices.Sorted(maps.Keys(w.machines)) {
		switch m := w.machines[name]; {
		case m.Unit == ProberUnit && m.Active && m.Creds != nil:
			v.Nodes = append(v.Nodes, Peer{Name: m.Creds.Name, Up: true})
		case !from.clustered():
		case slices.Contains(from.List, m.Address):
			v.InMajority = append(v.InMajority, w.names[m.Address])
			v.Nodes = append(v.Nodes, Peer{Name: w.names[m.Address], Address: m.Address, Up: m.Active && m.Member, Member: m.Active && m.Member})
		case m.Active && m.Member:
			v.Nodes = append(v.Nodes, Peer{Name: m.name(), Up: true, Member: true})
		}
	}
	return v
}

// majority reports whether a running node has more than half of its list up, without one machine.
func (w *world) majority(without *Machine) bool {
	for _, m := range w.machines {
		up := 0
		for _, other := range w.machines {
			if other != without && other.Active && (other == m || other.Member && slices.Contains(m.List, other.Address)) {
				up++
			}
		}
		if m != without && m.Active && m.Unit == NodeUnit && (m.Member || m.HasFiles) && Majority(up, max(len(m.List), 1)) {
			return true
		}
	}
	return false
}

// carryOut makes a plan and takes its first steps; with a negative number, all.
func (w *world) carryOut(line string, want Want, steps int) (*Plan, error) {
	p, err := Make(w.look(line), want)
	if err != nil {
		return nil, err
	}
	for i, s := range p.Steps {
		if i == steps {
			break
		}
		m := w.at(s.On.Target)
		interrupts := s.Do == Restart || s.Do == Upgrade || s.Do == Stop || s.Do == Start && m.Active && !m.Member
		if interrupts && s.Risk == "" && w.majority(nil) && !w.majority(m) && !(s.Do == Stop && !w.lists(m)) {
			return p, fmt.Errorf("%s: %s costs the majority, and the plan doesn't say so", m.Target, s)
		}
		if s.Do == Stop && m.Unit != ProberUnit && w.lists(m) {
			return p, fmt.Errorf("%s is stopped while it is listed", m.Target)
		}
		w.take(m, s, want)
	}
	return p, nil
}

// lists reports whether a node that stays has a machine in its list.
func (w *world) lists(m *Machine) bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(w.machines)), func(other *Machine) bool {
		return other != m && other.Active && slices.Contains(other.List, m.Address)
	})
}

func (w *world) take(m *Machine, s Step, want Want) {
	switch s.Do {
	case Install, Upgrade:
		m.Version, m.Packaged = s.Program.Version, true
	case WriteKey:
		m.Keys = []string{"key"}
	case WriteCreds:
		m.Creds = &Creds{Name: s.On.Name, Key: "key"}
	case SetVariables:
		for _, a := range s.Values {
			name, value, _ := strings.Cut(a, "=")
			m.Env[name] = value
		}
	case WriteList:
		m.List, m.Removed = s.Values, slices.Concat(m.Removed, s.Removed)
	case Start:
		m.Unit, m.Active, m.Enabled = s.On.Service, true, true
	case CopyVariables:
		for _, name := range s.Values {
			m.Env[name] = s.From.Env[name]
		}
		m.OwnAgree = m.Env[AgreeVar]
	case UnsetAgree:
		delete(m.Env, AgreeVar)
		m.MarkedAgree = false
	case Restore, CopyFiles:
		m.write(w.stored[s.Values[0]]...)
		if w.sources[s.Values[0]].Kind == "old" {
			delete(w.sources, s.Values[0])
		}
	case WriteBeatSecret:
		if !MayHaveBeatSecret(slices.Collect(maps.Values(w.sources))) {
			m.write(BeatSecretFile)
		}
	case RestoreFiles:
		m.put(want.Backup.Files[s.Values[0]])
	case RestoreData:
		m.HasData, m.Single, m.Restored = true, true, want.Backup.Sum
		for _, source := range want.Backup.Sources {
			w.sources[source.Name] = source
		}
	case WriteMail:
		m.HasFiles, m.Mail = true, &want.Mail
	case WriteHeartbeat:
		m.HasFiles, m.HasHeartbeat, m.SameHeartbeat = true, true, true
		m.Mail = cmp.Or(m.Mail, &Mail{})
	case AddRecipient:
		m.write("alert.d/" + s.Values[0])
	case Revoke:
		m.Revoked = append(m.Revoked, s.Values[0])
	case Stop:
		m.Unit, m.Active, m.Enabled, m.Creds = "", false, false, nil
	case Forget:
		delete(w.sources, s.Values[0])
	}
	if s.Do == Start || s.Do == Restart || s.Do == Upgrade {
		m.Running = maps.Clone(m.Env)
	}
	if m.Active && m.Unit == NodeUnit {
		w.publish(m)
	}
}

// write adds files to a machine's folder.
func (m *Machine) write(paths ...string) {
	m.Files = slices.Compact(slices.Sorted(slices.Values(slices.Concat(m.Files, paths))))
	m.HasFiles, m.Recipients = true, nil
	for _, path := range m.Files {
		if address, ok := strings.CutPrefix(path, "alert.d/"); ok {
			m.Recipients = append(m.Recipients, address)
		}
	}
}

// put adds files whose content matters.
func (m *Machine) put(folder Folder) {
	m.write(slices.Collect(maps.Keys(folder))...)
	if m.Sums == nil {
		m.Sums = Folder{}
	}
	maps.Copy(m.Sums, folder)
}

// publish does what a running node does by itself.
func (w *world) publish(m *Machine) {
	name := m.name()
	if old := w.sources[name]; old.hasFiles() && !m.HasFiles {
		w.sources[name+".old"] = Source{Name: name + ".old", Kind: "old", Files: old.Files, BeatSecret: old.BeatSecret}
		w.stored[name+".old"] = w.stored[name]
		w.warned = append(w.warned, name+".old")
	}
	m.Member, w.names[m.Address] = m.clustered(), name
	w.sources[name] = Source{Name: name, Kind: "node", Files: 1 + len(m.Files), Recipients: len(m.Recipients), BeatSecret: new(slices.Contains(m.Files, BeatSecretFile))}
	w.stored[name] = m.Files
	m.HasData, m.Single = true, !m.Member
}

func (w *world) String() string {
	text := fmt.Sprintln(w.warned)
	for _, name := range slices.Sorted(maps.Keys(w.sources)) {
		text += fmt.Sprintln(name, w.sources[name].Kind, w.stored[name])
	}
	for _, name := range slices.Sorted(maps.Keys(w.machines)) {
		m := *w.machines[name]
		text += fmt.Sprintln(name, m.Version, m.Unit, m.Active, m.Enabled, m.Keys, m.List, m.Env, m.Running, m.Files, m.Mail, m.Creds)
	}
	return text
}
