package imports

import (
	"fmt"
	"net/netip"
	"strings"

	"github.com/dmonitor/dmonitor/internal/base/latin"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// word returns s with a dash for everything that allowed refuses, without dashes at its ends or two in a row.
func word(s string, allowed func(rune) bool) string {
	var b strings.Builder
	for _, r := range latin.Plain(s) {
		switch {
		case allowed(r):
			b.WriteRune(r)
		case b.Len() > 0 && !strings.HasSuffix(b.String(), "-"):
			b.WriteByte('-')
		}
	}
	return strings.Trim(b.String(), "-")
}

// testName returns the nearest valid name of a test; empty if nothing of s can stay.
func testName(s string) string {
	name := word(strings.ToLower(s), func(r rune) bool { return 'a' <= r && r <= 'z' || '0' <= r && r <= '9' || r == '_' })
	name = strings.Trim(events.Cut(name, events.MaxTestLen), "-_")
	if events.ValidateTest(name) != nil {
		return ""
	}
	return name
}

// hostName returns the nearest valid name of a host; empty if nothing of s can stay.
func hostName(s string) string {
	s = strings.TrimSuffix(strings.TrimSpace(s), ".")
	if events.ValidateHost(s) == nil {
		return s
	}
	if ascii, ok := confdir.ASCIIHost(s); ok && strings.Contains(s, ".") {
		return ascii
	}
	name := word(s, func(r rune) bool { return r < 128 && events.ValidateHost("x"+string(r)+"x") == nil && r != '-' })
	for strings.Contains(name, "..") {
		name = strings.ReplaceAll(name, "..", ".")
	}
	name = strings.Trim(events.Cut(name, events.MaxHostLen), "-.")
	if events.ValidateHost(name) != nil {
		return ""
	}
	return name
}

// folderName is hostName for the name of a folder, which must not be one that dmonitor ignores.
func folderName(s string) string {
	if s = hostName(s); confdir.Ignored(s) {
		return strings.ReplaceAll(s, ".", "-")
	}
	return s
}

// isAddress reports whether a name or an address means the same host after hostName.
func isAddress(s string) bool {
	s = strings.TrimSuffix(strings.TrimSpace(s), ".")
	if _, err := netip.ParseAddr(s); err != nil && strings.Count(s, ":") > 1 {
		return false
	}
	_, international := confdir.ASCIIHost(s)
	return events.ValidateHost(s) == nil || international && strings.Contains(s, ".")
}

// takenNames has the names that are taken, each with the last number that was appended to it. Case doesn't count.
type takenNames map[string]int

// unique returns the first of the names that isn't taken, and takes it. If all are, it numbers the last one.
func (taken takenNames) unique(most int, names ...string) string {
	for _, n := range names {
		if n != "" && taken[strings.ToLower(n)] == 0 {
			taken[strings.ToLower(n)] = 1
			return n
		}
	}
	last := names[len(names)-1]
	for key := strings.ToLower(last); ; {
		taken[key]++
		suffix := fmt.Sprintf("-%d", taken[key])
		if n := strings.TrimRight(events.Cut(last, most-len(suffix)), "-") + suffix; taken[strings.ToLower(n)] == 0 {
			taken[strings.ToLower(n)] = 1
			return n
		}
	}
}
