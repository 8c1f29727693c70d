package proc

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/dmonitor/dmonitor/internal/base/folder"
	"github.com/dmonitor/dmonitor/internal/base/owner"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A node that runs alone without a cluster key makes a key of its own, so that other users of the machine can't control it. Whatever
// happens to that file, the node starts: monitoring must go on.

// lostKey is the key of the problem that the data was encrypted with a key that is gone.
const lostKey = "lost key"

// OwnKeyPath returns the path of the key that a single node makes for itself.
func (e *Env) OwnKeyPath() string { return filepath.Join(e.Data, key.OwnFile) }

// PathOf returns the file that has the key in use of a ring from LoadKey.
func (e *Env) PathOf(ring *key.Ring) string {
	if ring.IsOwn() {
		return e.OwnKeyPath()
	}
	path, _ := e.KeyPath()
	return path
}

// MakesOwnKey reports whether a process makes a key if it finds none. Nodes are the members in nodes.txt.
func (e *Env) MakesOwnKey(nodes []string) bool {
	isAlone := len(nodes) < 2 && len(e.Nodes) < 2
	return e.BusURL == "" && isAlone && !e.Insecure
}

// repairOwnKey makes sure that a member's own key can be read, or else is out of the way. A copy or a volume's mount may have changed its mode.
func (p *Process) repairOwnKey() {
	path := p.Env.OwnKeyPath()
	_ = os.Chmod(path, 0o600) // Load says whether it can be used.
	_, err := key.Load(path)
	if err != nil && os.Rename(path, path+".unusable") == nil {
		p.Log.Error().Msgf("%v; the file is now %s.unusable", err, path)
	}
}

// provideOwnKey gives a member that has no key its own, before the bus opens with these members.
func (p *Process) provideOwnKey(nodes []string) error {
	e, ring := &p.Env, p.Ring()
	switch {
	case e.BusURL != "":
		return nil
	case ring.IsOwn() && len(nodes) > 1:
		return e.errOwnKeyInCluster()
	case ring.IsOwn():
		if text, err := os.ReadFile(e.OwnKeyPath()); err == nil {
			p.key.ownText = text
		}
	case ring != nil && !ring.HasOwn():
		p.removePassedKey()
	case ring == nil && e.MakesOwnKey(nodes):
		return p.makeOwnKey()
	}
	return nil
}

// errOwnKeyInCluster says that a node with only its own key can't join others. If it dropped that key, it would be open to everybody again.
func (e *Env) errOwnKeyInCluster() error {
	path, _ := e.KeyPath()
	return fmt.Errorf("%w at %s, and the other nodes don't have this node's own key; copy cluster.key from another node; "+
		"only if no node has one, make it: dmonitor keygen -o %[2]s; to join nodes that run without a key, stop dmonitor, and then remove %s", bus.ErrNoKey, path, e.OwnKeyPath())
}

func (p *Process) makeOwnKey() error {
	path, text := p.Env.OwnKeyPath(), []byte(key.New()+"\n")
	own, err := key.Parse(path, text)
	if err != nil {
		return err
	}
	p.key.lost, _ = bus.HasEncryptedRecords(p.Env.Data) // The bus reports a folder that can't be read.
	p.key.ownText = text
	p.key.ring.Store((*key.Ring)(nil).WithOwn(own))
	if err := p.saveOwnKey(); err == nil { // Otherwise watchKey tries again, and reports it.
		p.Log.Info().Msgf("made this node's own key %s; a backup can't be restored without it, so keep a copy", path)
	}
	return nil
}

// saveOwnKey writes the own key that is in use, if its file is missing: the disk was full at the start, or somebody has removed it since.
func (p *Process) saveOwnKey() error {
	e := &p.Env
	err := os.MkdirAll(e.Data, 0o700)
	if err == nil {
		err = folder.Create(e.OwnKeyPath(), p.key.ownText, 0o600)
	}
	if err == nil {
		err = owner.Give(e.Data, key.OwnFile)
	}
	if err != nil && !errors.Is(err, fs.ErrExist) {
		return fmt.Errorf("store this node's own key: %w", err)
	}
	return nil
}

// removePassedKey removes an own key that has become the cluster key. Otherwise this node would still accept it after a change of that key.
func (p *Process) removePassedKey() {
	path, ownPath := p.Env.PathOf(p.Ring()), p.Env.OwnKeyPath()
	own, err := key.Load(ownPath)
	if err != nil || p.Ring().WithOwn(own).HasOwn() {
		return
	}
	if exists(path) && !folder.Same(path, ownPath) && os.Remove(ownPath) == nil {
		p.Log.Info().Msgf("removed %s, because %s has that key", ownPath, path)
	}
}

// reportLostKey says what can't be read with the key that this process has made.
func (p *Process) reportLostKey() {
	if !p.key.lost || !p.Ring().IsOwn() {
		return
	}
	path, _ := p.Env.KeyPath()
	lost := problem.New(problem.KeyLost, events.Problem{
		Text: "this node has lost its key, and has made a new one. Earlier versions of its files, the secrets of applied folders and " +
			"the subscribers of status pages can't be read, and earlier tokens, credentials and links don't work",
		Remedy: "put your copy of the old key back as " + path + "; without one, make a new backup, and restart dmonitor",
	})
	p.Log.Error().Msgf("%s. Remedy: %s", lost.Text, lost.Remedy)
	p.Problems.Report(lostKey, lost)
}
