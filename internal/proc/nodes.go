package proc

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/folder"
	"github.com/dmonitor/dmonitor/internal/base/plaintext"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// How nodes.txt is read. It has a few lines, so it is read again each second; that works on every file system and however
// the file is written. A change takes effect when the file has stayed the same for nodesSettleTime, because an editor may
// still be writing it. A list that takes this node out of a cluster, and a missing file, need longer.
const (
	nodesInterval   = time.Second
	nodesSettleTime = 2 * time.Second
	aloneSettleTime = 10 * time.Second
	catchUpTimeout  = 20 * time.Second // to complete this node's copies before it leaves the others; a stalled copy continues after 5 s
	maxNodesTxt     = 1 << 20          // bytes; 10,000 nodes take less
)

// nodesState is the content of nodes.txt at one moment.
type nodesState struct {
	nodes   []string
	problem string // what is wrong with it; nodes is invalid then
	away    bool   // the whole folder is not there: it may be on a disk that is not mounted
	blank   bool   // the file is empty, because a disk was full or a copy failed; or the whole folder is, because its disk isn't mounted
}

// readNodes reads nodes.txt in the folder. A missing file lists no nodes.
func readNodes(dir string) nodesState {
	f, err := os.Open(filepath.Join(dir, confdir.NodesFile))
	if errors.Is(err, os.ErrNotExist) {
		entries, err := os.ReadDir(dir)
		return nodesState{away: err != nil, blank: err == nil && len(entries) == 0}
	}
	if err != nil {
		return nodesState{problem: err.Error()}
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, maxNodesTxt))
	if err != nil {
		return nodesState{problem: err.Error()}
	}
	if len(bytes.TrimSpace(plaintext.Of(data))) == 0 {
		return nodesState{blank: true}
	}
	nodes, problems := confdir.ParseNodes(confdir.NodesFile, data)
	if err := problems.Err(); err != nil {
		return nodesState{problem: fmt.Sprintf("%s: %v", dir, err)}
	}
	return nodesState{nodes: nodes}
}

// nodesWatch decides when a changed nodes.txt takes effect.
type nodesWatch struct {
	inForce  []string
	last     nodesState
	since    time.Time // since when the file has been like last
	reported string    // the latest problem that step has returned
}

// step handles the file's present content. It returns the new list when it takes effect, and a problem that step has not
// returned before.
func (w *nodesWatch) step(l nodesState, now time.Time) (nodes []string, changed bool, problem string) {
	if l.blank && len(w.inForce) > 1 {
		l.problem = fmt.Sprintf("%s is empty, or its whole folder is, and this node is one of %d", confdir.NodesFile, len(w.inForce))
	}
	if !slices.Equal(l.nodes, w.last.nodes) || l.problem != w.last.problem || l.away != w.last.away || w.since.IsZero() {
		w.last, w.since = l, now
	}
	settle := nodesSettleTime
	if l.problem == "" && len(l.nodes) < 2 && len(w.inForce) > 1 {
		settle = aloneSettleTime
	}
	switch {
	case l.away || now.Sub(w.since) < settle:
		return nil, false, ""
	case l.problem != "":
		if l.problem == w.reported {
			return nil, false, ""
		}
		w.reported = l.problem
		return nil, false, l.problem
	}
	w.reported = ""
	if slices.Equal(l.nodes, w.inForce) {
		return nil, false, ""
	}
	w.inForce = slices.Clone(l.nodes)
	return w.inForce, true, ""
}

// modeError stops the parts, so that they start again on a bus with another list of members.
type modeError struct {
	nodes []string
	same  bool // the list stays the same
	why   string
}

func (e *modeError) Error() string { return e.why }

// onlyMode returns err's modeError, nil if something else has failed as well.
func onlyMode(err error) *modeError {
	mode, ok := errors.AsType[*modeError](err)
	if !ok || err.Error() != mode.Error() {
		return nil
	}
	return mode
}

// watchNodes applies changes of nodes.txt to the bus until ctx ends. If a change needs a new start, it returns a modeError.
// A list in DMONITOR_NODES never changes.
func (p *Process) watchNodes(ctx context.Context) error {
	if p.Env.BusURL != "" || len(p.Env.Nodes) > 0 {
		return nil
	}
	w := &nodesWatch{inForce: p.nodes}
	if p.refused != nil {
		w.inForce = p.refused
	}
	var file folder.Memo[nodesState]
	read := func() (nodesState, bool) {
		s := readNodes(p.Env.Config)
		return s, s.problem == "" && !s.away
	}
	tick := NewTicker(nodesInterval)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
		nodes, changed, problem := w.step(file.Get(read, p.Env.Config, filepath.Join(p.Env.Config, confdir.NodesFile)), time.Now())
		p.reportNodes(w.reported)
		if problem != "" {
			p.Log.Error().Msgf("%s; the previous list of nodes stays in force", problem)
		}
		if !changed {
			continue
		}
		if err := p.setNodes(ctx, nodes); err != nil {
			return err
		}
	}
}

// reportNodes reports a problem of nodes.txt until it is repaired.
func (p *Process) reportNodes(why string) {
	if why == "" {
		p.Problems.Resolve(confdir.NodesFile)
		return
	}
	p.Problems.Report(confdir.NodesFile, problem.New(problem.NodesUnreadable, events.Problem{
		Cause: why,
		Text:  why + "; the previous list of nodes stays in force",
		Remedy: "is the disk mounted? If so, copy the file from another node. To take this node out of the cluster, remove the file, and leave " +
			"another one in the folder, such as .empty",
	}))
}

// setNodes gives the bus another list of members, or returns a modeError if that needs a new start.
func (p *Process) setNodes(ctx context.Context, nodes []string) error {
	p.Problems.Resolve(refusedNodes)
	before := p.nodes
	switch {
	case len(before) < 2 && len(nodes) < 2:
		p.nodes = nodes
		return nil
	case len(before) < 2:
		return &modeError{nodes: nodes, why: fmt.Sprintf("%s lists %d nodes now, and this one was alone", confdir.NodesFile, len(nodes))}
	case len(nodes) < 2:
		ctx, cancel := context.WithTimeout(ctx, catchUpTimeout)
		defer cancel()
		if err := p.Bus.CatchUp(ctx); err != nil {
			p.Log.Warn().Err(err).Msg("this node is alone now, and may lack the latest data of the others")
		}
		return &modeError{nodes: nodes, why: fmt.Sprintf("%s lists no other node any more: this one is alone now", confdir.NodesFile)}
	}
	err := p.Bus.SetNodes(nodes)
	switch {
	case errors.Is(err, bus.ErrNotFormed):
		return &modeError{nodes: nodes, why: fmt.Sprintf("%s has changed while the first start was waiting", confdir.NodesFile)}
	case err != nil:
		p.reportRefused(err)
	default:
		p.nodes = nodes
		p.rememberNodes()
	}
	return nil
}

// again opens the bus with another list of members, after the previous one was closed. If a node that was alone can't join
// the others, it goes on alone: its checks must go on.
func (p *Process) again(ctx context.Context, mode *modeError) (*Process, error) {
	nodes := mode.nodes
	if mode.same {
		nodes = p.nodes
	}
	next, refusal := p.open(ctx, nodes)
	if refusal == nil || ctx.Err() != nil || len(p.nodes) > 1 {
		return next, refusal
	}
	next, err := p.open(ctx, p.nodes)
	if err != nil {
		return nil, errors.Join(refusal, err)
	}
	if !mode.same {
		next.refused = nodes
		next.reportRefused(refusal)
	}
	return next, nil
}
