package problem

import (
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Nodes of 1.0.0 report only a kind and sentences. This file reads those sentences, and legacy_test.go pins them.

func isLegacy(p events.Problem) bool { return p.Code == "" }

func legacySame(a, b events.Problem) bool { return a.Kind == b.Kind && a.Text == b.Text }

// legacyCause is equal only for problems that say exactly the same.
func legacyCause(p events.Problem) string { return p.Kind + "\n" + p.Text + "\n" + p.Remedy }

// AdoptFacts gives each problem of an older node the facts of a newer node's problem that says exactly the same. So the two share a line
// during an upgrade.
func AdoptFacts(all ...*events.Problem) {
	coded := map[string]*events.Problem{}
	for _, p := range all {
		if !isLegacy(*p) {
			coded[legacyCause(*p)] = p
		}
	}
	for _, p := range all {
		if twin := coded[legacyCause(*p)]; twin != nil && isLegacy(*p) {
			p.Code = twin.Code
			p.Subject = twin.Subject
			p.Cause = twin.Cause
			p.Source = twin.Source
		}
	}
}

func legacyFollowsLostMajority(p events.Problem) bool {
	isLeaderless := isUnavailable(p.Text) || strings.Contains(p.Text, "has no leader")
	return isLeaderless && p.Kind != KindAlerts
}

func legacyIsInNoFolder(p events.Problem) bool {
	return strings.Contains(p.Text, "(the file is in the source ")
}

func legacyIsSecretConflict(p events.Problem, file string) bool {
	return strings.HasPrefix(file, "secrets.d/") && strings.HasPrefix(p.Text, file+": the secret ")
}
