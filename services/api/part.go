package api

import (
	"context"
	"net/http"

	"golang.org/x/sync/errgroup"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/desk"
	"github.com/dmonitor/dmonitor/internal/desk/alertdesk"
	"github.com/dmonitor/dmonitor/internal/desk/apply"
	"github.com/dmonitor/dmonitor/internal/desk/drilldesk"
	"github.com/dmonitor/dmonitor/internal/desk/duty"
	"github.com/dmonitor/dmonitor/internal/desk/editor"
	"github.com/dmonitor/dmonitor/internal/desk/incident"
	"github.com/dmonitor/dmonitor/internal/desk/listdesk"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/api/alerts"
	v1 "github.com/dmonitor/dmonitor/services/api/v1"
)

// PartWith returns the receiver of beats and alerts as a part of a process, and adds the API to its page. Build it before the prober, which runs its
// plugin. Vet checks the folders that people apply.
func PartWith(vet apply.Vet) proc.Builder {
	return func(p *proc.Process) (proc.Part, error) { return part(p, vet) }
}

func part(p *proc.Process, vet apply.Vet) (proc.Part, error) {
	node := apply.NodeOf(&p.Env)
	if err := node.Answer(p.Bus); err != nil {
		return proc.Part{}, err
	}
	env := p.FollowEnv()
	entrance := func() (e beat.Entrance) { e.URL, e.Local = env().BeatsURL(); return e }
	k := New(Options{
		Entrance: entrance,
		Bus:      p.Bus, Node: p.Env.Node, Data: p.Env.Data, Log: p.Log, Metrics: p.Metrics, Problems: p.Problems, Now: p.Clock.Now,
		Off:    func() bool { return p.Env.HTTPListen == proc.HTTPOff && env().PublicListen == "" },
		Secret: func(c events.Catalog) (events.SecretValue, error) { return p.Secret(c, events.BeatSecret) },
		Reachable: func() bool {
			if p.Offline != nil && p.Offline() {
				return false
			}
			// A member that reaches no other one has probably lost its network.
			return p.Accepts() && p.Bus.Conn().IsConnected() && (p.Env.BusURL != "" || p.Bus.Alone() || len(p.Bus.Members()) > 0)
		},
	})
	door := alerts.New(alerts.Options{
		Bus: p.Bus, Node: p.Env.Node, Data: p.Env.Data, Log: p.Log, Metrics: p.Metrics, Problems: p.Problems, Now: p.Clock.Now,
		Entrance: entrance, Secret: p.Secret, Intake: store.NewIntake(p.Bus, p.Env.Node, p.Clock.Now),
	})
	p.ServeBeats(func(r *http.Request) bool { return k.claims(r) || alerts.Claims(r) }, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if alerts.Claims(r) {
			door.ServeHTTP(w, r)
		} else {
			k.ServeHTTP(w, r)
		}
	}))
	p.Beats = k.Judge
	proc.Shared(p, "swaps", func() *duty.Desk { return duty.NewDesk(p.Bus, editor.Of(p).Publisher(), p.Env.Node, p.Clock.Now) })
	proc.Shared(p, "alert desk", func() *alertdesk.Desk { return alertdesk.New(p.Bus, p.Env.Node, p.Clock.Now, p.Log) })
	proc.Shared(p, "drill desk", func() *drilldesk.Desk { return drilldesk.New(p.Bus, p.Clock.Now) })
	proc.Shared(p, "auditor", func() *desk.Auditor {
		return desk.NewAuditor(p.Bus, p.Clock.Now, p.Log, alertdesk.Trail(p.Bus), incident.Trail(p.Bus, p.Clock.Now), apply.Trail(p.Bus))
	})
	p.HTTP.Handle(v1.Prefix+"/", v1.New(v1.Options{
		Bus: p.Bus, Node: p.Env.Node, Guard: access.Of(p), Key: p.Ring, Editor: editor.Of(p), Now: p.Clock.Now, Log: p.Log, Metrics: p.Metrics,
		Apply: apply.Applier{Node: node, Vet: vet}, Lists: listdesk.Of(p),
	}))
	return proc.Part{Name: "beats", Run: func(ctx context.Context) error {
		both, ctx := errgroup.WithContext(ctx)
		both.Go(func() error { return k.Run(ctx) })
		both.Go(func() error { return door.Run(ctx) })
		return both.Wait()
	}}, nil
}
