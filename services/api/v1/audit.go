package v1

import (
	"context"
	"net/http"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func (s *Server) auditRoutes() []route {
	return []route{{method: http.MethodGet, path: "/audit", role: access.Viewer, handle: s.audit, large: true, query: paged("pattern", "by", "kind", "since")}}
}

func (s *Server) audit(ctx context.Context, c *call) (reply, error) {
	f := store.AuditFilter{By: c.query.Get("by"), Kind: store.AuditKind(c.query.Get("kind")), Pattern: c.query.Get("pattern")}
	if err := f.Validate(); err != nil {
		return reply{}, fail(http.StatusBadRequest, "%v", err)
	}
	if since := c.query.Get("since"); since != "" {
		var err error
		if f.Since, err = time.Parse(time.RFC3339, since); err != nil {
			return reply{}, fail(http.StatusBadRequest, "since=%s: want a time such as 2026-03-14T12:00:00Z", events.Excerpt(since))
		}
	}
	all, err := store.NewAudit(s.o.Bus).List(ctx, f)
	if err != nil {
		return reply{}, err
	}
	return replyPage(c, all, func(e store.AuditEntry) string { return newestFirst(e.Time, e.ID) })
}
