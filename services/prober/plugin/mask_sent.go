package plugin

import (
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// leastSent is the length from which a value that an editor's check sends is masked. A shorter one, such as 1, is everywhere.
const leastSent = 4

// sentPatterns are compiled when they are needed, because this program is also every included plugin.
var sentPatterns = sync.OnceValue(func() (p struct{ harmless, value *regexp.Regexp }) {
	// These headers have no secrets, and their values are what results are about.
	p.harmless = regexp.MustCompile(`(?i)(?:^|=|k)(?:accept[a-z-]*|cache-control|content-type|host|origin|user-agent): \*\*\*$`)
	// A text in JSON; a value in JSON, XML, a form or a cookie; or the last word of a line, as after Bearer or AUTH.
	p.value = regexp.MustCompile(`:\s*"((?:[^"\\]|\\.)*)"|[=:>]\s*([^\s"&;,<>{}\[\]]+)| ([^\s\\=]+)=*(?:\\[rn]|[\r\n]|$)`)
	return p
})

// sent returns what an editor's check sends and only its editors may see. Editors have no files for secrets, and a server may repeat a
// key in its complaint.
func sent(run events.Run) (all []Secret) {
	if run.Plugin != events.RestrictedPlugin {
		return nil
	}
	run = withoutLimits(run)
	inner, _ := run.Unrestricted()
	shown, _, _ := run.Shown()
	var values []string
	for i, arg := range inner.Args {
		if arg == shown.Args[i] || sentPatterns().harmless.MatchString(shown.Args[i]) {
			continue
		}
		for _, value := range behindMasks(arg, shown.Args[i]) {
			values = append(values, value)
			for _, m := range sentPatterns().value.FindAllStringSubmatch(value, -1) {
				part := m[1] + m[2] + m[3]
				decoded, _ := url.QueryUnescape(part) // empty if it isn't encoded in that way
				values = append(values, part, decoded)
			}
		}
	}
	slices.Sort(values)
	for _, value := range slices.Compact(values) {
		if len(value) >= leastSent {
			all = append(all, Secret{Value: events.NewSecretValue(value)})
		}
	}
	return all
}

// behindMasks returns the parts of an argument for which shown has events.Masked.
func behindMasks(arg, shown string) (hidden []string) {
	around := strings.Split(shown, events.Masked)
	if len(around) == 1 {
		return []string{arg}
	}
	rest := strings.TrimSuffix(strings.TrimPrefix(arg, strings.TrimSpace(around[0])), around[len(around)-1])
	for _, between := range around[1 : len(around)-1] {
		var part string
		part, rest, _ = strings.Cut(rest, between)
		hidden = append(hidden, strings.TrimSpace(part))
	}
	return append(hidden, strings.TrimSpace(rest))
}

// withoutLimits returns an editor's run without what editors.yaml has added to it, and other runs as they are.
func withoutLimits(run events.Run) events.Run {
	for run.Plugin == events.RestrictedPlugin && len(run.Args) > 0 && strings.HasPrefix(run.Args[0], "-") {
		run.Args = run.Args[1:]
	}
	return run
}
