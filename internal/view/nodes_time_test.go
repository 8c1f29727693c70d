package view

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/bus"
)

func TestTimeOfTheNodes(t *testing.T) {
	t.Parallel()
	right := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	wrong := right.AddDate(1, 0, 0)
	for name, c := range map[string]struct {
		here    time.Time
		members []bus.Member
	}{
		"no node answers":       {right, nil},
		"one node is wrong":     {right, []bus.Member{{Time: wrong}, {Time: right.Add(-time.Second)}}},
		"this machine is wrong": {wrong, []bus.Member{{Time: right}, {Time: right}}},
	} {
		if v := MergeNodes(c.members, nil, ""); !v.Time(c.here).Equal(right) {
			t.Errorf("%s: it is %v", name, v.Time(c.here))
		}
	}
}
