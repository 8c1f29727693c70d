package confdir

import (
	"fmt"
	"strings"
	"testing"
	"testing/fstest"
	"time"
)

func TestAHandOverWithinAShift(t *testing.T) {
	t.Parallel()
	const weekend = "only fri 18:00 to mon 10:00 "
	for line, want := range map[string]string{
		"weekly from 2026-12-28 09:00 Europe/Berlin " + weekend + "ann, bob":     "Mon 4 Jan 09:00 splits the shift from Fri 1 Jan 18:00 to Mon 4 Jan 10:00",
		"daily from 2026-12-28 00:00 Europe/Berlin only 22:00 to 06:00 ann, bob": "Tue 29 Dec 00:00 splits the shift from Mon 28 Dec 22:00 to Tue 29 Dec 06:00",
		"daily from 2026-12-28 09:00 UTC only mon ann, bob":                      "Mon 4 Jan 09:00 splits the shift from Mon 4 Jan 00:00 to Tue 5 Jan 00:00",
		"weekly from 2026-12-28 10:00 UTC " + weekend + "ann, bob":               "", // at its end
		"weekly from 2026-12-25 18:00 UTC " + weekend + "ann, bob":               "", // at its beginning
		"weekly from 2026-12-30 09:00 UTC " + weekend + "ann, bob":               "", // outside
		"weekly from 2026-12-28 09:00 UTC " + weekend + "ann":                    "", // to herself
		"daily from 2026-12-28 09:00 UTC only sat, sun ann, bob":                 "", // longer than a turn
		"every 12 hours from 2026-12-28 00:00 UTC only 22:00 to 06:00 ann, bob":  "",
		"weekly from 2026-12-28 09:00 UTC ann, bob":                              "",
	} {
		if got := understood(line); strings.HasPrefix(got, "error") {
			t.Fatalf("%s: %s", line, got)
		}
		notes := DoubtsInRotas(fstest.MapFS{"oncall.d/ops": {Data: []byte(line)}}, "UTC", time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC))
		if (len(notes) == 0) != (want == "") || !strings.Contains(fmt.Sprint(notes), want) {
			t.Errorf("%s\n got %v\nwant %s", line, notes, want)
		}
	}
}
