package dashboard

import (
	"context"
	"net/http"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/desk/editor"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
)

// listData is what a pasted list would do, or has done.
type listData struct {
	editor.Listed
	WithDomains bool // the box is ticked
	Added       bool
}

// Changes returns how many checks are new or join the group.
func (l *listData) Changes() int { return l.Count(editor.FateNew) + l.Count(editor.FateJoins) }

// submitList shows what the list in the form's field would add. Only the button below that preview adds it.
func (d *Dashboard) submitList(w http.ResponseWriter, r *http.Request, who access.Person, e *editData) error {
	_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(editor.ListWait + storeWait)) // If that fails, the server's deadline applies.
	ctx, stop := context.WithTimeout(detached(r), editor.ListWait)
	defer stop()
	sawBox := r.PostForm.Has("previewed")
	list := listData{WithDomains: r.PostForm.Has("domains") || !sawBox, Added: r.PostForm.Get("do") == "add"}
	var err error
	list.Listed, err = d.o.Editor.AddList(ctx, editor.ListRequest{Who: who, Form: e.Form, Domains: list.WithDomains, DryRun: !list.Added})
	if err != nil {
		return err
	}
	e.List, e.Focus = &list, "list"
	if len(list.Sites) == 0 {
		list.Added = false
		return refusal.New(refusal.Invalid, "the list has no address that dmonitor can read")
	}
	return nil
}
