package confdir

import (
	"fmt"
	"strings"
	"testing"
	"testing/fstest"
	"time"
)

// Hours for warnings that are over for good get a note.
func TestHoursOfWarningsAreOver(t *testing.T) {
	t.Parallel()
	s, _ := Read(fstest.MapFS{"alert.d/a@example.com": {Data: []byte("warnings: 2026-01-01 08:00 to 2026-01-02 18:00 UTC")}}, Defaults{})
	for year, want := range map[int]bool{2025: false, 2027: true} {
		got := fmt.Sprint(FlawsOnCall(s.Catalog("fra"), time.Date(year, 6, 1, 0, 0, 0, 0, time.UTC)))
		if strings.Contains(got, "warnings: these hours are over") != want {
			t.Errorf("in %d: %s", year, got)
		}
	}
}
