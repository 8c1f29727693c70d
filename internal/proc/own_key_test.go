package proc

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/key"
)

func newMachine(t *testing.T) Env {
	t.Helper()
	return Env{Config: t.TempDir(), Data: filepath.Join(t.TempDir(), "data")}
}

// startKeys does what a start does about keys.
func startKeys(t *testing.T, e Env, nodes ...string) (*Process, error) {
	t.Helper()
	p := &Process{Env: e, Log: zerolog.Nop(), key: &keyring{}}
	if err := p.openKey(); err != nil {
		t.Fatal(err)
	}
	return p, p.provideOwnKey(nodes)
}

// startAlone is startKeys for a node that must start.
func startAlone(t *testing.T, e Env) *Process {
	t.Helper()
	p, err := startKeys(t, e)
	succeed(t, err)
	return p
}

func succeed(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestWhoMakesAnOwnKey(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		change func(*Env)
		nodes  []string
		want   bool
	}{
		"a node that is alone":       {func(*Env) {}, nil, true},
		"one that lists only itself": {func(*Env) {}, []string{"a:2929"}, true},
		"not one of several":         {func(*Env) {}, []string{"a:2929", "b:2929"}, false},
		"not an insecure one":        {func(e *Env) { e.Insecure = true }, nil, false},
		"not a client":               {func(e *Env) { e.BusURL = "nats://a:4222" }, nil, false},
		"not one with a cluster key": {func(e *Env) { _ = os.WriteFile(filepath.Join(e.Config, KeyFile), []byte(key.New()), 0o600) }, nil, false},
	} {
		e := newMachine(t)
		c.change(&e)
		p, err := startKeys(t, e, c.nodes...)
		if err != nil || p.Ring().IsOwn() != c.want || exists(e.OwnKeyPath()) != c.want {
			t.Errorf("%s: own key in use: %t, stored: %t, error: %v", name, p.Ring().IsOwn(), exists(e.OwnKeyPath()), err)
		}
	}
}

func TestNoFaultOfTheOwnKeyStopsTheStart(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		fault   func(path string) error
		sameKey bool
	}{
		"nothing is wrong":    {func(string) error { return nil }, true},
		"others can read it":  {func(path string) error { return os.Chmod(path, 0o664) }, true},
		"it is gone":          {os.Remove, false},
		"it is damaged":       {func(path string) error { return os.Truncate(path, 30) }, false},
		"a folder is instead": {func(path string) error { return errors.Join(os.Remove(path), os.Mkdir(path, 0o700)) }, false},
	} {
		e := newMachine(t)
		first := startAlone(t, e).Ring()
		succeed(t, c.fault(e.OwnKeyPath()))
		next := startAlone(t, e).Ring()
		ofCommands, err := e.LoadKey()
		if !next.IsOwn() || sameKeys(first, next) != c.sameKey || err != nil || !sameKeys(next, ofCommands) {
			t.Errorf("%s: the key was %v, and is %v; commands find %v, %v", name, first, next, ofCommands, err)
		}
	}
}

// A disk may be full at the first start, and people may remove the file while the node runs.
func TestRunningNodeStoresItsOwnKey(t *testing.T) {
	t.Parallel()
	e := newMachine(t)
	succeed(t, os.WriteFile(e.Data, nil, 0o600)) // Nothing can be written below a file.
	p := startAlone(t, e)
	if got := p.readKey(); !p.Ring().IsOwn() || !strings.Contains(got.problem, "store this node's own key") {
		t.Errorf("the key is %v, and the problem %q", p.Ring(), got.problem)
	}
	succeed(t, os.Remove(e.Data))
	state := p.readKey()
	if stored, err := e.LoadKey(); state.problem != "" || err != nil || !sameKeys(stored, p.Ring()) {
		t.Errorf("the problem is %q; commands find %v, %v; want %v", state.problem, stored, err, p.Ring())
	}
}

func TestOwnKeyIsNoClusterKey(t *testing.T) {
	t.Parallel()
	e, nodes := newMachine(t), []string{"127.0.0.1:2929", "127.0.0.2:2929"}
	own := startAlone(t, e).Ring()
	if _, err := startKeys(t, e, nodes...); !errors.Is(err, bus.ErrNoKey) {
		t.Errorf("it joins others with its own key: %v", err)
	}

	path, shared := filepath.Join(e.Config, KeyFile), key.New()
	succeed(t, os.WriteFile(path, []byte(shared), 0o600))
	p, err := startKeys(t, e, nodes...)
	want := slices.Concat(ring(t, shared).IDs(), own.IDs())
	if got := p.Ring(); err != nil || !slices.Equal(got.IDs(), want) || got.IsOwn() || got.Changing() {
		t.Errorf("the keys are %v, %v; want %v", got, err, want)
	}

	succeed(t, os.Remove(path))
	if got := p.readKey(); got.problem != path+" is gone" {
		t.Errorf("a running node goes back to its own key: %+v", got)
	}
}

// If the own key stayed after it was passed on, this node would accept it after each change of the cluster key.
func TestOwnKeyThatWasPassedOnIsRemoved(t *testing.T) {
	t.Parallel()
	e := newMachine(t)
	own, path := startAlone(t, e).Ring(), filepath.Join(e.Config, KeyFile)
	succeed(t, os.Symlink(e.OwnKeyPath(), path))
	if startAlone(t, e); !exists(path) {
		t.Fatal("the only copy of the key is gone")
	}
	text, err := os.ReadFile(path)
	succeed(t, errors.Join(err, os.Remove(path), os.WriteFile(path, text, 0o600)))
	got := startAlone(t, e).Ring()
	if exists(e.OwnKeyPath()) || got.IsOwn() || !slices.Equal(got.IDs(), own.IDs()) {
		t.Errorf("the keys are %v, want %v as the cluster key, and no own one", got, own)
	}
}
