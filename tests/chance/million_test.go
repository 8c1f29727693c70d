//go:build large

package chance

import "testing"

const million = 1_000_000

// A healthy website fails one request in a hundred.
func TestChanceWakesNobody(t *testing.T) {
	t.Parallel()
	for _, c := range clusters {
		t.Run(c.name+"/quick", func(t *testing.T) { t.Parallel(); compare(t, c, refusing, 100) })
		t.Run(c.name+"/timeouts", func(t *testing.T) { t.Parallel(); compare(t, c, hanging, 30) })
	}
}

// compare demands that retries divide the false outages by a factor, and bring few warnings instead.
func compare(t *testing.T, c cluster, failing option, factor int) {
	t.Helper()
	scale := 10 // Without retries, a tenth of the intervals has enough outages to count, except on three nodes.
	if c == three {
		scale = 1
	}
	without := newWorld(c, oneIn(100, 1), failing, withoutRetries).pass(million / scale)
	outages := len(without.outages) * scale
	warnings := without.warnings * scale
	with := newWorld(c, oneIn(100, 1), failing).pass(million)
	t.Logf("in a million intervals: %d outages instead of %d, and %d warnings instead of %d", len(with.outages), outages, with.warnings, warnings)
	if outages == 0 || len(with.outages)*factor > outages {
		t.Errorf("want %d times fewer outages", factor)
	}
	most := 2 * warnings
	if c == one || c == blocked { // Without retries, each failure is an outage there, and none a warning.
		most = 24 // one in a month
	}
	if with.warnings > most {
		t.Errorf("want %d warnings at most", most)
	}
}
