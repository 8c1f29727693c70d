// Package outgoing gives a node the address of the outgoing heartbeat in cluster.yaml. Package proc sends the heartbeat.
//
//   - Only a whole node has this part. A remote prober, a member that only runs the bus, and a single service don't know whether the cluster
//     can notify people, so they must not keep the cluster's heartbeat going.
//   - While the address can't be used, the node sends no heartbeat, and has a problem that says why. The problem isn't urgent, because the
//     outside service raises the alarm.
//   - No problem and no log has the address.
package outgoing

import (
	"context"
	"errors"
	"sync/atomic"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/proc/named"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const problemKey = "heartbeat_url"

// follower keeps what the address depends on.
type follower struct {
	process *proc.Process
	latest  atomic.Pointer[events.Catalog] // nil: the configuration hasn't been read yet
}

// Part lets a process follow heartbeat_url.
func Part(p *proc.Process) (proc.Part, error) {
	f := &follower{process: p}
	p.ClusterHeartbeat = f.address
	return proc.Part{Name: "the address of the heartbeat", Run: f.run}, nil
}

func (f *follower) run(ctx context.Context) error {
	return f.process.Bus.FollowCatalog(ctx, func(c events.Catalog) {
		f.latest.Store(&events.Catalog{Cluster: c.Cluster, Secrets: c.Secrets})
	})
}

// address opens the secrets each time, because the cluster key and the node's own files change without a new configuration.
func (f *follower) address() events.SecretValue {
	catalog := f.latest.Load()
	if catalog == nil {
		return events.SecretValue{}
	}
	p := f.process
	address, err := named.Secrets{Catalog: catalog, Ring: p.Ring(), Config: p.Env.Config}.Heartbeat()
	if wrong, has := problemOf(err); has {
		p.Problems.Report(problemKey, wrong)
	} else {
		p.Problems.Resolve(problemKey)
	}
	return address
}

// problemOf returns the problem of a node that can't use the address. A secret that no source has is none: the scheduler reports that
// once for all nodes.
func problemOf(err error) (events.Problem, bool) {
	if err == nil {
		return events.Problem{}, false
	}
	remedy := "Correct heartbeat_url in " + confdir.ClusterFile + ", or the secret that it names"
	if secret, ok := errors.AsType[*named.Error](err); ok {
		if secret.Missing {
			return events.Problem{}, false
		}
		remedy = secret.Remedy()
	}
	text := "this node sends no outgoing heartbeat, because heartbeat_url in " + confdir.ClusterFile + " can't be used: " + err.Error()
	return problem.New(problem.HeartbeatUnusable, events.Problem{Cause: err.Error(), Text: text, Remedy: remedy}), true
}
