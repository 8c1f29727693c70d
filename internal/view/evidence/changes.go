package evidence

import (
	"context"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/view/why"
)

// auditWait is short, because the answer doesn't depend on the audit.
const auditWait = time.Second

// changes reads how the check was changed before its outages.
func (g *gathering) changes(ctx context.Context) {
	if len(g.Outages) == 0 {
		return
	}
	ctx, stop := context.WithTimeout(ctx, auditWait)
	defer stop()
	all, _ := store.NewAudit(g.bus).List(ctx, store.AuditFilter{Kind: store.AuditCheck, Since: g.Outages[0].Opened.Add(-why.Shortly)})
	for _, e := range slices.Backward(all) {
		switch {
		case e.Target == g.Check.String():
			g.Changes = append(g.Changes, why.Change{Time: e.Time, By: e.By, Node: e.Node, Action: e.Action, Detail: e.Detail})
		case e.Target == "" && g.Definition != nil && g.Definition.Edited.Sub(e.Time).Abs() < time.Minute && // one of too many to list
			!slices.ContainsFunc(g.Changes, func(c why.Change) bool { return c.Time.Equal(e.Time) }):
			g.Changes = append(g.Changes, why.Change{Time: e.Time, Node: g.Definition.From, Action: "edited with many others"})
		}
	}
}
