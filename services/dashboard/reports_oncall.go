package dashboard

import (
	"context"
	"net/http"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/shifts"
	"github.com/dmonitor/dmonitor/internal/view/monthly"
)

// served returns who was on call in a valid month; nil while that is being read.
func (d *Dashboard) served(month string, awaited <-chan struct{}) (*shifts.Report, error) {
	read := func(ctx context.Context) (*shifts.Report, error) {
		r, err := monthly.OnCall(ctx, d.bus, month, d.now())
		if err != nil {
			return nil, err
		}
		return &r, nil
	}
	r, _, err := d.slow.served.get(d.over, question[*shifts.Report]{key: month, fresh: 20 * time.Second, read: read, awaited: awaited})
	return r, err
}

// downloadOnCall answers with the file that `dmonitor report --oncall --format csv` prints.
func (d *Dashboard) downloadOnCall(w http.ResponseWriter, r *http.Request) {
	data := d.reportsForm(r)
	if data.Problem != "" {
		d.fail(w, r, http.StatusBadRequest, data.Problem)
		return
	}
	switch served, err := d.served(data.Month, download(w, r)); {
	case err != nil:
		d.failWith(w, r, err)
	case served == nil: // The reader has gone away.
	case len(served.People) == 0:
		d.fail(w, r, http.StatusNotFound, "Who was on call in this month is not recorded.")
	default:
		w.Header().Set("Content-Type", "text/csv; charset=utf-8")
		w.Header().Set("Content-Disposition", `attachment; filename="oncall-`+served.Month+`.csv"`)
		_ = served.CSV(w) // fails only if the reader has gone away
	}
}
