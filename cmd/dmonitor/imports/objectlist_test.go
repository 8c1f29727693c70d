package imports

import "testing"

// Icinga prints its warnings into the list. People have to see them, since the list may be a year old.
func TestIcingasWarnings(t *testing.T) {
	t.Parallel()
	const warning = "warning/cli: It may be outdated.\n"
	passed := []string{"1 of 1 converted", "Icinga warns: It may be outdated."}
	mustKeep(t, map[string]kept{
		"after the list":        {"icinga", icingaHost(warning), passed},
		"before it, with time":  {"icinga", "[2026-12-01 10:00:00 +0100] " + warning + icingaHost(), passed},
		"a line of a long text": {"icinga", icingaHost("  * notes = \"a\n" + warning + `b"`), []string{"!Icinga warns"}},
		"no cache at all":       {"icinga", "critical/cli: Cannot open objects file.\n", []string{"icinga2 daemon -C --dump-objects"}},
	})
}
