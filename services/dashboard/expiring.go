package dashboard

import (
	"context"
	"net/http"

	views "github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// expiringData is the data of the page that lists certificates and domains.
type expiringData struct {
	filter
	views.Expiries
	Pager pager
}

// Title returns the title of the browser's tab.
func (expiringData) Title() string { return "What expires next" }

func (d *Dashboard) expiring(r *http.Request) (any, error) {
	data := expiringData{filter: d.filterOf(r)}
	var catalog events.Catalog
	data.Reading = !d.watch.withBoard(r.Context(), func(b *board.Board) { catalog = b.Known() })
	if data.Problem != "" || data.Reading {
		return data, nil
	}
	matches := data.matcher()
	wanted := func(c events.Check) bool {
		_, isConfigured := catalog.Checks[c]
		return isConfigured && matches(c)
	}
	answer, known, err := d.slow.expiries.get(d.over, question[views.Expiries]{
		key:  data.Pattern,
		read: func(ctx context.Context) (views.Expiries, error) { return views.Expiring(ctx, d.bus, wanted, d.now()) },
	})
	data.Reading = !known
	data.Unknown = answer.Unknown
	data.All, data.Pager = paged(r.URL, answer.All)
	return data, err
}
