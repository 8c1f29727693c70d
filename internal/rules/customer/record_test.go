package customer

import (
	"testing"
	"time"
)

func TestMaintenanceIsForgottenWhenThePageNoLongerShowsIt(t *testing.T) {
	t.Parallel()
	now := time.Unix(1e9, 0)
	completed := func(ago time.Duration) *work { return &work{Notes: []Note{{Step: Completed, Time: now.Add(-ago)}}} }
	recent := completed((Days - 1) * day)
	m := maker{Record: &Record{Maintenance: []*work{completed((Days + 1) * day), recent}}, now: now}
	m.forget()
	if left := m.Record.Maintenance; len(left) != 1 || left[0] != recent {
		t.Errorf("%d are left, want only the recent one", len(left))
	}
}
