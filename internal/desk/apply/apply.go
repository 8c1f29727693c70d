package apply

import (
	"context"
	"errors"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/desk/backtestdesk"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/view/nodes"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Wait is how long an apply may take, with the time that it waits for others.
const Wait = 3 * time.Minute

// Request is one apply.
type Request struct {
	Name    string // of the source
	Folder  Folder
	By      string // the person
	ByToken bool   // the person's rights come from the configuration, not from the cluster key
	DryRun  bool
	Yes     bool // the person accepts what the guard finds

	Since backtestdesk.Since // of a dry run: it also tries a valid folder on the past
}

func (r Request) wantsBacktest() bool { return r.DryRun && !r.Since.IsZero() }

// Vet makes the checks that need more than the files, such as those of the channels. After is the configuration with the folder.
type Vet func(n Node, folder confdir.Snapshot, after events.Catalog, ring *key.Ring) (problems confdir.Problems, notes []string)

// Applier applies folders. It needs a bus with the rights of a node.
type Applier struct {
	Bus  *bus.Bus
	Node Node
	Key  key.Source // nil: there is none
	Vet  Vet        // nil: there are no further checks
	Now  func() time.Time

	// CreatePing writes a new secret ping into the folder of this machine's node, and says so. It is nil if this process may not do that.
	CreatePing func() (notes []string, err error)

	// For tests.
	nodes  []nodes.Node     // nil: ask the bus
	before func(step) error // an error ends the apply as the death of its process would
}

// step is a write.
type step int

const (
	storing step = iota
	publishing
	settling
)

// Apply replaces a source with a folder, unless the result says why not. An error is one of the cluster, or backtestdesk.ErrFailed.
func (a Applier) Apply(ctx context.Context, r Request) (result Result, err error) {
	if len(r.Folder.Problems) > 0 {
		return Refused(r, r.Folder.Problems), nil
	}
	ctx, stop := context.WithTimeout(ctx, Wait)
	defer stop()
	cluster, err := a.reach(ctx)
	if err != nil {
		return result, err
	}
	var added store.Version // zero: no file has changed
	attempt := func(ctx context.Context) error {
		s, err := a.read(ctx, r)
		if err != nil {
			return err
		}
		s.nodes = cluster
		p := a.plan(r, s, a.Now())
		if len(p.jobsAtRisk) > 0 { // That is rare, and the history of all jobs is large.
			if s.reported.Jobs, err = store.NewBeats(a.Bus).Reported(ctx, p.jobsAtRisk); err != nil {
				return err
			}
			p = a.plan(r, s, a.Now())
		}
		result = p.Result
		if r.wantsBacktest() && p.draft != nil {
			result.Backtest, err = backtestdesk.Ask(ctx, a.Bus, backtestdesk.Proposal{Source: p.next, Files: p.tree, Since: r.Since, By: r.By, Node: a.Node.Name, Now: a.Now})
		}
		if !r.DryRun && result.Error == "" {
			var inForce store.Version
			inForce, err = a.write(ctx, p, s)
			result.Version = inForce.Number
			if inForce.Number > s.history.Newest().Number {
				added = inForce
			}
		}
		if isTooLarge(err) {
			result = Refused(r, confdir.Problems{{File: ".", Message: err.Error()}})
			return nil
		}
		if accepted := err == nil && result.Error == ""; accepted && p.pingCommand != "" {
			result.Notes = append(result.Notes, a.providePing(p.pingCommand, r.DryRun)...)
		}
		return err
	}
	if r.DryRun {
		err = attempt(ctx)
		return result, err
	}
	err = source.Exclusively(ctx, a.Bus, func(ctx context.Context) error {
		err := attempt(ctx)
		if errors.Is(err, bus.ErrConflict) { // A node has tidied the versions, or encrypted them again.
			err = attempt(ctx)
		}
		if err == nil && result.Error == "" {
			result.Notes = append(result.Notes, a.auditAfter(ctx, r, result, added)...)
		}
		return err
	})
	return result, err
}
