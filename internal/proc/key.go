package proc

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/folder"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// KeyFile is the name of the cluster key in the configuration folder.
const KeyFile = "cluster.key"

// How the key file is read: like nodes.txt, see nodesInterval.
const (
	keyInterval   = time.Second
	keySettleTime = 2 * time.Second
)

// KeyPath returns the path of the cluster key, and whether DMONITOR_KEY_FILE sets it. Otherwise the file may be missing.
func (e *Env) KeyPath() (path string, named bool) {
	if e.KeyFile != "" {
		return e.KeyFile, true
	}
	return filepath.Join(e.Config, KeyFile), false
}

// LoadKey reads the keys of this machine: the cluster key, and after it the node's own. It returns nil if it finds neither. Most users
// may not look into the data folder, so they find no own key.
func (e *Env) LoadKey() (*key.Ring, error) {
	ring, err := e.LoadClusterKey()
	if err != nil {
		return nil, err
	}
	own, err := key.Load(e.OwnKeyPath())
	switch {
	case err == nil:
		return ring.WithOwn(own), nil
	case ring != nil, !exists(e.OwnKeyPath()), errors.Is(err, fs.ErrPermission):
		return ring, nil
	default:
		return nil, err
	}
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// LoadClusterKey reads the cluster key. It returns nil if there is none.
func (e *Env) LoadClusterKey() (*key.Ring, error) {
	path, named := e.KeyPath()
	ring, err := key.Load(path)
	switch {
	case err == nil:
		return ring, nil
	case !named && errors.Is(err, fs.ErrNotExist):
		return nil, nil
	case errors.Is(err, fs.ErrNotExist):
		return nil, fmt.Errorf("%sKEY_FILE: %w; copy it from another node, or make one with: dmonitor keygen", Prefix, err)
	case errors.Is(err, fs.ErrPermission):
		return nil, fmt.Errorf("%w; run as root or as the user that dmonitor runs as", err)
	default:
		return nil, err
	}
}

// keyring holds the cluster key of a process.
type keyring struct {
	ring    atomic.Pointer[key.Ring]
	ownText []byte // the file of the own key, if this member has used that key; it changes only while no part runs
	lost    bool   // this process has made its own key, although the data was encrypted with another one
}

// source returns the function that the bus calls for the key; nil while there is none.
func (k *keyring) source() key.Source {
	if k.ring.Load() == nil {
		return nil
	}
	return k.ring.Load
}

// Ring returns the cluster key in force, nil if this process has none.
func (p *Process) Ring() *key.Ring { return p.key.ring.Load() }

// openKey reads the credentials or the cluster key, as far as this process needs them, so that errors are reported at once.
func (p *Process) openKey() error {
	if p.Env.BusURL != "" && p.Env.BusCreds != "" {
		c, err := key.OpenCreds(p.Env.BusCreds)
		switch {
		case err != nil:
			return CredsError(err, "dmonitor creds")
		case c.Kind != events.CredentialNode && !p.plain:
			return fmt.Errorf("%sBUS_CREDS: %s has credentials of kind %s, whose rights are not enough for this command; a prober's are for: dmonitor prober", Prefix, p.Env.BusCreds, c.Kind)
		}
		return nil
	}
	if p.Env.BusCreds != "" {
		return fmt.Errorf("%sBUS_CREDS is set and %sBUS_URL isn't: credentials are for clients of nodes, and this process would be a node; "+
			"set %sBUS_URL to the nodes' client ports, or remove %sBUS_CREDS", Prefix, Prefix, Prefix, Prefix)
	}
	if p.Env.BusURL == "" {
		p.repairOwnKey()
	}
	ring, err := p.Env.LoadClusterKey()
	if err != nil {
		return err
	}
	if own, err := key.Load(p.Env.OwnKeyPath()); err == nil { // On a read-only disk, a damaged own key stays in its place.
		ring = ring.WithOwn(own)
	}
	p.key.ring.Store(ring)
	switch path, _ := p.Env.KeyPath(); {
	case isClusterKey(ring):
		p.Log.Info().Msgf("the cluster key is %s", fingerprints(ring))
	case p.Env.BusURL == "":
		p.Log.Info().Msgf("there is no cluster key at %s", path)
	}
	return nil
}

// CredsError adds the remedy to an error about a credentials file (DMONITOR_BUS_CREDS). Make is the command that makes one.
func CredsError(err error, make string) error {
	if errors.Is(err, fs.ErrPermission) {
		return fmt.Errorf("%sBUS_CREDS: %w; chown it to the user that dmonitor runs as", Prefix, err)
	}
	return fmt.Errorf("%sBUS_CREDS: %w; make the file on a node with: %s", Prefix, err, make)
}

// fingerprints lists the fingerprints of the keys.
func fingerprints(r *key.Ring) string {
	ids := r.IDs()
	if len(ids) == 1 {
		return ids[0]
	}
	return fmt.Sprintf("%s; also accepted: %s", ids[0], strings.Join(ids[1:], ", "))
}

// keyState is the content of the key file at one moment: a ring, or what is wrong.
type keyState struct {
	ring    *key.Ring
	problem string
}

func (l keyState) same(m keyState) bool {
	return l.problem == m.problem && sameKeys(l.ring, m.ring)
}

func sameKeys(a, b *key.Ring) bool { return slices.Equal(a.IDs(), b.IDs()) && a.IsOwn() == b.IsOwn() }

// keyWatch decides when a changed key file takes effect.
type keyWatch struct {
	inForce  *key.Ring
	last     keyState
	since    time.Time // since when the file has been like last
	reported string    // the latest problem that step has returned
}

// step handles the file's present content. It returns the new ring when it takes effect, and a problem that step has not
// returned before.
func (w *keyWatch) step(l keyState, now time.Time) (next *key.Ring, problem string) {
	if !l.same(w.last) || w.since.IsZero() {
		w.last, w.since = l, now
	}
	if now.Sub(w.since) < keySettleTime {
		return nil, ""
	}
	if l.problem != "" {
		if l.problem == w.reported {
			return nil, ""
		}
		w.reported = l.problem
		return nil, l.problem
	}
	w.reported = ""
	if l.ring == nil || sameKeys(l.ring, w.inForce) {
		return nil, ""
	}
	w.inForce = l.ring
	return l.ring, ""
}

// readKey reads the key file. A missing file is no problem for a process without a key.
func (p *Process) readKey() keyState {
	ring, err := p.Env.LoadKey()
	inForce := p.Ring()
	if ring == nil && err == nil && inForce.IsOwn() && p.key.ownText != nil {
		ring, err = inForce, p.saveOwnKey()
	}
	switch {
	case err != nil:
		return keyState{problem: err.Error()}
	case ring == nil && inForce != nil, ring.IsOwn() && isClusterKey(inForce):
		return keyState{problem: p.Env.PathOf(inForce) + " is gone"}
	default:
		return keyState{ring: ring}
	}
}

func isClusterKey(ring *key.Ring) bool { return ring != nil && !ring.IsOwn() }

// watchKey applies changes of the key file to the bus until ctx ends. The first cluster key needs a new start, at which the node may join
// others: then it returns a modeError.
func (p *Process) watchKey(ctx context.Context) error {
	if p.Env.BusURL != "" && p.Env.BusCreds != "" {
		return nil
	}
	w := &keyWatch{inForce: p.key.ring.Load()}
	var files folder.Memo[keyState]
	read := func() (keyState, bool) {
		s := p.readKey()
		return s, s.problem == ""
	}
	clusterKey, _ := p.Env.KeyPath()
	tick := NewTicker(keyInterval)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
		next, problem := w.step(files.Get(read, clusterKey, p.Env.OwnKeyPath()), time.Now())
		p.reportKey(w.reported)
		if problem != "" {
			p.Log.Error().Msgf("%s; the previous cluster key stays in force", problem)
		}
		if next == nil {
			continue
		}
		if before := p.key.ring.Swap(next); !isClusterKey(before) {
			return &modeError{same: true, why: fmt.Sprintf("there is a cluster key now, %s", fingerprints(next))}
		}
		p.Log.Info().Msgf("the cluster key has changed: it is %s", fingerprints(next))
		p.Bus.KeyChanged()
	}
}

// reportKey reports a problem of the key file until it is repaired. The process works meanwhile, but its next start would fail.
func (p *Process) reportKey(why string) {
	if why == "" {
		p.Problems.Resolve(KeyFile)
		return
	}
	remedy := "before the next restart, copy cluster.key from another node, owned by the user that dmonitor runs as, with mode 0600"
	if p.Ring().IsOwn() {
		remedy = "correct that before the next restart. If " + p.Env.OwnKeyPath() + " is damaged, remove it: the running node writes it again"
	}
	p.Problems.Report(KeyFile, problem.New(problem.KeyUnusable, events.Problem{Cause: why, Text: "this node can't use its key file: " + why, Remedy: remedy}))
}
