package v1

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/desk/apply"
	"github.com/dmonitor/dmonitor/internal/desk/backtestdesk"
)

// Limits of the requests with a large body.
const (
	mostUploads = 2
	uploadQueue = time.Minute     // for how long further ones wait
	uploadWait  = 2 * time.Minute // for the body
)

func (s *Server) configRoutes() []route {
	return []route{{
		method: http.MethodPut, path: "/config/{name}", role: access.Admin, query: []string{"dry_run", "yes", "since"},
		maxBody: apply.MaxTar, upload: true, wait: apply.Wait, handle: s.putConfig,
	}}
}

// awaitUpload waits until the server has room for a large body, and gives it more time than others get. Whoever waits takes no memory, and
// keeps no other request waiting.
func (s *Server) awaitUpload(w http.ResponseWriter, r *http.Request) (leave func(), err error) {
	allow := func(d time.Duration) { // If that fails, the server's deadlines apply.
		_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(d))
		_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(d + defaultWait))
	}
	allow(uploadQueue + defaultWait)
	select {
	case s.uploads <- struct{}{}:
		allow(uploadWait)
		return func() { <-s.uploads }, nil
	case <-r.Context().Done():
	case <-time.After(uploadQueue):
	}
	return nil, fail(http.StatusServiceUnavailable, "too many folders at once; try again in a moment")
}

var outcomeCodes = map[apply.Outcome]int{
	apply.Applied: http.StatusOK, apply.Unchanged: http.StatusOK,
	apply.Invalid: http.StatusUnprocessableEntity, apply.Taken: http.StatusConflict, apply.Unconfirmed: http.StatusConflict,
}

func (s *Server) putConfig(ctx context.Context, c *call) (_ reply, err error) {
	if err := c.who.May(access.Admin, access.Everything); err != nil {
		return reply{}, err
	}
	r := apply.Request{Name: c.PathValue("name"), By: c.who.Name, ByToken: true}
	if r.DryRun, err = c.flag("dry_run"); err != nil {
		return reply{}, err
	}
	if r.Yes, err = c.flag("yes"); err != nil {
		return reply{}, err
	}
	if r.Since, err = c.backtestSince(r.DryRun, s.o.Now()); err != nil {
		return reply{}, err
	}
	if err := apply.ValidateName(r.Name); err != nil {
		return reply{}, fail(http.StatusBadRequest, "%v", err)
	}
	if r.Folder, err = apply.ReadTar(c.body); errors.Is(err, apply.ErrTooLarge) {
		return reply{}, fail(http.StatusRequestEntityTooLarge, "%v", err)
	} else if err != nil {
		return reply{}, fail(http.StatusBadRequest, "%v", err)
	}
	a := s.o.Apply
	a.Bus, a.Key, a.Now = s.o.Bus, s.o.Key, s.o.Now
	result, err := a.Apply(ctx, r)
	if errors.Is(err, backtestdesk.ErrFailed) {
		return reply{}, fail(http.StatusServiceUnavailable, "%v", err)
	}
	if err != nil {
		return reply{}, err
	}
	return replyJSON(outcomeCodes[result.Outcome], result)
}

// backtestSince returns the parameter since of a dry run; zero if there is none. A time without a zone is UTC, as in call.moment.
func (c *call) backtestSince(dryRun bool, now time.Time) (backtestdesk.Since, error) {
	if !c.query.Has("since") {
		return backtestdesk.Since{}, nil
	}
	if !dryRun {
		return backtestdesk.Since{}, fail(http.StatusBadRequest, "since only tries the folder, so it needs dry_run=1")
	}
	since, err := backtestdesk.ParseSince(c.query.Get("since"), now.UTC())
	if err != nil {
		return since, fail(http.StatusBadRequest, "since: %v", err)
	}
	return since, nil
}
