package alertdesk

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/internal/store"
)

func TestWhatASummaryStandsFor(t *testing.T) {
	t.Parallel()
	at := func(second int64) time.Time { return time.Unix(1e9+second, 0) }
	summary := summaryOf([]alert.Report{{By: "ann", Received: at(1)}, {By: "ann", Received: at(3)}}, "db")
	summary.Action = "has other words"
	for name, c := range map[string]struct {
		act  alert.Act
		want bool
	}{
		"the first":         {alert.Act{Action: alert.Close, By: "ann", At: at(1)}, true},
		"the last":          {alert.Act{Action: alert.Close, By: "ann", At: at(3)}, true},
		"an earlier one":    {alert.Act{Action: alert.Close, By: "ann", At: at(0)}, false},
		"a later one":       {alert.Act{Action: alert.Close, By: "ann", At: at(4)}, false},
		"of somebody else":  {alert.Act{Action: alert.Close, By: "bob", At: at(2)}, false},
		"a raise meanwhile": {alert.Act{Action: alert.Fire, By: "ann", At: at(2)}, false},
	} {
		if got := changeOf(nil, c.act, nil).SummedUpIn(summary); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
	old := store.AuditEntry{ID: "random", By: "ann", Action: "closed 2 alerts of", Target: "db"}
	if !changeOf(nil, alert.Act{Action: alert.Close, By: "ann"}, nil).Resembles(old) {
		t.Error("the summary of an older release isn't recognised by its words")
	}
}
