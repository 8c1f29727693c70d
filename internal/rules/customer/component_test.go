package customer

import (
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestRenamedComponentIsKnownByItsChecksBeforeItsName(t *testing.T) {
	t.Parallel()
	now := events.Component{Name: "Asia/Shop", Checks: []string{"www/*"}}
	sameName := &tracked{Key: "Europe/Shop", Patterns: "others"}
	sameChecks := &tracked{Key: "Store", Patterns: patternsOf(now)}
	m := maker{Record: &Record{Components: []*tracked{sameName, sameChecks}}, page: &events.StatusPage{Components: []events.Component{now}}}
	if got := m.recognize()[0]; got != sameChecks {
		t.Errorf("it is taken for %+v", got)
	}
}
