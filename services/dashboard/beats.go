package dashboard

import (
	"net/http"
	"strings"

	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/rules/beat"
	views "github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// heartbeat returns what a heartbeat check expects, and what came; nil for any other check. Only people who may change the
// checks of its host get its address, because it contains the key for all of them.
func (d *Dashboard) heartbeat(r *http.Request, def *events.Definition) *views.Beats {
	if def == nil || !beat.Is(def.Run) {
		return nil
	}
	var known events.Catalog
	var nodes []string
	d.watch.withBoard(r.Context(), func(b *board.Board) {
		known = b.Known()
		for _, n := range b.Nodes(d.now()) {
			if n.Up && (events.Run{Plugin: events.BeatPlugin}).Lacks(n.Plugins) == "" {
				nodes = append(nodes, n.Node)
			}
		}
	})
	v, err := views.Heartbeat(r.Context(), d.bus, def.Run, nodes, d.now())
	if err != nil {
		return nil // The results say what is wrong.
	}
	if d.buttons(r)("add", def.Host) && d.o.BeatAddress != nil {
		v.Address, v.Guessed = d.jobAddress(r, known, d.o.BeatAddress(known, def.Check))
	}
	return &v
}

// jobAddress returns a job's address for a reader, and whether its beginning is a guess. Until url is stored, a container knows only
// localhost. Then the job probably reaches it as the reader does.
func (d *Dashboard) jobAddress(r *http.Request, known events.Catalog, address string) (_ string, guessed bool) {
	_, rest, found := strings.Cut(address, beat.PingPath)
	hasPublicURL := known.Cluster != nil && known.Cluster.PublicURL != ""
	if !found || !d.o.ForLAN || d.configuredPage() != "" || hasPublicURL {
		return address, false
	}
	return d.access.Page(r, root(r)) + beat.PingPath + rest, true
}

// beatAddress returns Options.BeatAddress for a process.
func beatAddress(p *proc.Process) func(events.Catalog, events.Check) string {
	env := p.FollowEnv()
	return func(known events.Catalog, c events.Check) string {
		secret, err := p.Secret(known, events.BeatSecret)
		if err != nil || beat.ValidateSecret(secret) != nil {
			return ""
		}
		base, _ := env().BeatsURL()
		return base + beat.Path([]byte(secret.Reveal()), c)
	}
}
