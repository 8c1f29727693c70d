package proc

import (
	"errors"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/key"
)

// CheckStart returns the errors that would keep a process with this environment from starting, as far as they show without a
// start. Nodes are the members in nodes.txt, and ring has the keys of this machine, if there are any. Errors that Load returns are not
// repeated.
func (e *Env) CheckStart(nodes []string, ring *key.Ring) error {
	errs := []error{e.Defaults().Validate()}
	if e.BusCreds != "" {
		p := &Process{Env: *e, Log: zerolog.Nop(), key: &keyring{}}
		errs = append(errs, p.openKey())
	}
	if len(e.Nodes) > 0 {
		nodes = e.Nodes
	}
	o := bus.Options{URL: e.BusURL, Nodes: nodes, Listen: e.Listen, ClientListen: e.ClientListen, Insecure: e.Insecure}
	o.KeyPath, _ = e.KeyPath()
	if ring.IsOwn() && e.BusURL == "" && len(nodes) > 1 {
		errs = append(errs, e.errOwnKeyInCluster())
	}
	if ring != nil || e.MakesOwnKey(nodes) {
		o.Key = func() *key.Ring { return ring }
	}
	return errors.Join(append(errs, o.Check())...)
}
