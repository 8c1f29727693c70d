//go:build upgrade

package upgrade

import (
	"fmt"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// Nodes of both versions record people and rotas. Each edit is in the audit once, also one that is undone and made again, and one that
// today's node has missed.
func TestAuditNextToTheLastRelease(t *testing.T) {
	t.Parallel()
	_, old, today := mixed(t, "web.example")
	count := func(text string) int { return strings.Count(prints(t, today, "audit"), text) }
	edit := func(role, person string) {
		write(t, old, "people.d/ann", "role: "+role+"\n", 0o644)
		write(t, old, "oncall.d/ops", "weekly from 2020-01-06 09:00 UTC "+person+"@example.com\n", 0o644)
	}
	await := func(n int) {
		t.Helper()
		rig.Until(t, fmt.Sprint(n, " entries about each file"), func() bool { return count("people.d/ann") >= n && count("oncall.d/ops") >= n })
	}
	for i, step := range [][2]string{{"viewer", "ann"}, {"editor", "eve"}, {"viewer", "ann"}, {"editor", "eve"}} {
		edit(step[0], step[1])
		await(i + 1)
	}
	today.Stop()
	edit("operator", "kim")
	prints(t, old, "audit", "to operator")
	today.Start()
	await(5)
	edit("viewer", "ann")
	await(6)
	if all := prints(t, old, "audit"); strings.Count(all, "people.d/ann") != 6 || strings.Count(all, "oncall.d/ops") != 6 {
		t.Errorf("want 6 entries about each file:\n%s", all)
	}
}
