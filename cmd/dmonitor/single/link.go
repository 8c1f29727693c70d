package single

import (
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	linkLife     = 24 * time.Hour
	lookForAdmin = time.Second
)

const invitation = `
Open this link to log in as %s:

    %s

If your browser reaches this machine by another name or port, change the beginning of the link.
It works once, within a day. For another link: dmonitor login %[1]s

`

// FirstLogin returns the part that prints a login link for an admin at each start and once a day, until somebody has logged in. The link is
// plain text and no entry of the log, so that people can copy it, whatever the log's format and level.
func FirstLogin(w io.Writer) proc.Builder {
	return func(p *proc.Process) (proc.Part, error) {
		guard := access.Of(p)
		return proc.Part{Name: "first login", AwaitsLog: true, Run: func(ctx context.Context) error {
			// In a cluster, people may have logged in on another node.
			if p.Env.HTTPListen != proc.HTTPOff && !HasOtherNodes(&p.Env) {
				invite(ctx, w, p, guard)
			}
			<-ctx.Done()
			return nil
		}}, nil
	}
}

func invite(ctx context.Context, w io.Writer, p *proc.Process, guard *access.Guard) {
	for ctx.Err() == nil && !guard.HadLogin() {
		pause := lookForAdmin
		if link, ok := adminsLink(ctx, p); ok {
			pause = linkLife
			if text, err := link.URL(p.Ring(), p.Clock.Now()); err != nil {
				p.Log.Error().Err(err).Msg("can't print a login link; try: dmonitor login " + link.Name)
			} else {
				fmt.Fprintf(w, invitation, link.Name, text)
			}
		}
		sleep.For(ctx, pause)
	}
}

// adminsLink returns false until an admin's file is in force: a link wouldn't work before that.
func adminsLink(ctx context.Context, p *proc.Process) (access.Link, bool) {
	cat, err := p.Bus.Catalog(ctx)
	i := slices.IndexFunc(cat.Logins.People, func(p events.Person) bool { return p.Role == events.Admin && p.Group == "" })
	if err != nil || i < 0 {
		return access.Link{}, false
	}
	e := p.Env.WithCluster(cat.Cluster)
	return access.Link{Page: e.PageURL(), Name: cat.Logins.People[i].Name, First: true, Life: linkLife}, true
}
