package bus_test

import (
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A restored page goes on with its mails only while their updates may still be news. Its other records always stay.
func TestRestoreDropsStaleMailings(t *testing.T) {
	t.Parallel()
	b := bustest.New(t, 1).Bus(0)
	mailing := events.RecordSubject("mailing", "shop")
	other := events.RecordSubject("page", "shop")
	must(t, b.Store(within(t), mailing, []byte("half")))
	must(t, b.Store(within(t), other, []byte("said")))
	file := backupOf(t, b)
	for age, want := range map[time.Duration][]string{
		6*time.Hour - 5*time.Minute: {mailing, other},
		6 * time.Hour:               {other},
	} {
		aged, err := bus.Backdated(file, age)
		must(t, err)
		data := filepath.Join(t.TempDir(), "new")
		_, err = restoreInto(t, aged, data)
		must(t, err)
		var got []string
		restored := bustest.On(t, data).Bus(0)
		must(t, restored.Entries(within(t), events.StreamRecords, events.RecordSubject("*", "shop"), 0, time.Time{}, func(e bus.Entry) {
			got = append(got, e.Subject)
		}))
		if !slices.Equal(got, want) {
			t.Errorf("a backup of the age %v has %v, want %v", age, got, want)
		}
	}
}
