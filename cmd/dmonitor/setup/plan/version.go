package plan

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// versionRun matches a text and the number after it, without its leading zeros. Both may be empty.
var versionRun = regexp.MustCompile(`^(\D*)0*(\d*)`)

// IsTooOld reports whether a program is from before the last release. It can't run beside this release.
func IsTooOld(version string) bool {
	return compareVersions(strings.TrimPrefix(version, "v"), events.LastRelease()+"~") < 0
}

// compareVersions orders the versions of two packages as dpkg does, which the machine that runs setup may lack.
func compareVersions(a, b string) int {
	epochA, upstreamA, revisionA := splitVersion(a)
	epochB, upstreamB, revisionB := splitVersion(b)
	return cmp.Or(compareRuns(epochA, epochB), compareRuns(upstreamA, upstreamB), compareRuns(revisionA, revisionB))
}

// splitVersion returns the parts of [EPOCH:]UPSTREAM[-REVISION].
func splitVersion(version string) (epoch, upstream, revision string) {
	if before, after, ok := strings.Cut(version, ":"); ok {
		epoch, version = before, after
	}
	if i := strings.LastIndex(version, "-"); i >= 0 {
		return epoch, version[:i], version[i+1:]
	}
	return epoch, version, ""
}

func compareRuns(a, b string) int {
	for a != "" || b != "" {
		x, y := versionRun.FindStringSubmatch(a), versionRun.FindStringSubmatch(b)
		byNumber := cmp.Or(cmp.Compare(len(x[2]), len(y[2])), cmp.Compare(x[2], y[2]))
		if order := cmp.Or(compareTexts(x[1], y[1]), byNumber); order != 0 {
			return order
		}
		a, b = a[len(x[0]):], b[len(y[0]):]
	}
	return 0
}

func compareTexts(a, b string) int {
	for i := range max(len(a), len(b)) {
		if order := cmp.Compare(rankAt(a, i), rankAt(b, i)); order != 0 {
			return order
		}
	}
	return 0
}

// rankAt puts a tilde first, then the end of the text, then letters, and then other signs.
func rankAt(text string, i int) int {
	if i >= len(text) {
		return 0
	}
	switch c := int(text[i]); {
	case c == '~':
		return -1
	case 'a' <= c && c <= 'z', 'A' <= c && c <= 'Z':
		return c
	default:
		return c + 256
	}
}
