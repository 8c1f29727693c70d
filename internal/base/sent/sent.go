// Package sent finds what a check sends and strangers must not read: its headers, its bodies, the queries of its URLs, and whatever else looks
// like a secret. People write tokens there under any name.
//
// It knows the options of the included plugins. Of other plugins, it knows the spellings of check_http and curl.
package sent

import (
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// OffPlugin takes the place of the plugin and the arguments of such a check, if a backup is restored without its key. No node has that plugin,
// so the check doesn't run, and its open outage stays.
const OffPlugin = "dmonitor-restored-without-key"

// WhyOff says why a check with OffPlugin doesn't run, after "it is".
const WhyOff = "off, because the backup was restored without its key"

// patterns are compiled when they are needed, because this program is also every included plugin.
var patterns = sync.OnceValue(func() (p struct{ harmless, value, query, curl *regexp.Regexp }) {
	// These headers have no secrets, and their values are what results are about.
	p.harmless = regexp.MustCompile(`(?i)(?:^|=|k)(?:accept[a-z-]*|cache-control|content-type|host|origin|user-agent): \*\*\*$`)
	// A text in JSON; a value in JSON, XML, a form or a cookie; or the last word of a line, as after Bearer or AUTH.
	p.value = regexp.MustCompile(`:\s*"((?:[^"\\]|\\.)*)"|[=:>]\s*([^\s"&;,<>{}\[\]]+)| ([^\s\\=]+)=*(?:\\[rn]|[\r\n]|$)`)
	// What follows the question mark of a URL or a path, or any question mark before NAME=.
	p.query = regexp.MustCompile(`(?:://|(?:^|[=\s]|^-[A-Za-z]+)/)[^\s?]*\?([^\s#"']+)|\?([\w.%\[\]-]+=[^\s#"']*)`)
	// An option with its value, on two lines if they are two arguments.
	p.curl = regexp.MustCompile(`(?s)^(?:(?:-[Hk]\n?|--headers[=\n])(?:[A-Za-z][\w-]*: +|[Xx]-[\w-]+:)(.+)|--data[a-z-]*[=\n](.+)|-d\n?(.*[=:].*))$`)
	return p
})

// Any reports whether a run sends any of that.
func Any(run events.Run) bool {
	hidden, harmless := inMasks(asEditors(run))
	return len(hidden) > 0 || harmless || len(unmasked(run)) > 0
}

// Values returns the texts in a run that its output must not repeat, sorted.
func Values(run events.Run) []string {
	hidden, _ := inMasks(asEditors(run))
	return withParts(append(hidden, unmasked(run)...))
}

// Masked is Values for only what events.Run.Shown masks.
func Masked(run events.Run) []string {
	hidden, _ := inMasks(run)
	return withParts(hidden)
}

// WithoutQueries masks the query of each URL in a text.
func WithoutQueries(text string) string {
	if !strings.Contains(text, "?") {
		return text
	}
	for _, at := range slices.Backward(patterns().query.FindAllStringSubmatchIndex(text, -1)) {
		text = text[:max(at[2], at[4])] + events.Masked + text[at[1]:]
	}
	return text
}

// asEditors returns a run as if an editor had made it, because Shown masks all headers and bodies of such a run.
func asEditors(run events.Run) events.Run {
	run, _ = run.Unwrap()
	run, _ = run.Unrestricted()
	if strings.Contains(run.Plugin, "http") || strings.Contains(run.Plugin, "curl") {
		run.Plugin = "http"
	}
	return run.Restricted()
}

// unmasked returns what a run sends, and what Shown leaves as it is.
func unmasked(run events.Run) (all []string) {
	for i, arg := range run.Args {
		if strings.Contains(arg, "?") {
			for _, m := range patterns().query.FindAllStringSubmatch(arg, -1) {
				all = append(all, m[1]+m[2])
			}
		}
		if isBareOption := len(arg) == 2 || !strings.ContainsAny(arg, "=:"); isBareOption && i+1 < len(run.Args) {
			arg += "\n" + run.Args[i+1]
		}
		if m := patterns().curl.FindStringSubmatch(arg); m != nil {
			all = append(all, m[1]+m[2]+m[3])
		}
	}
	return all
}

// inMasks returns the parts of a run's arguments that Shown masks. It leaves out harmless headers, and reports whether there are some.
func inMasks(run events.Run) (hidden []string, harmless bool) {
	inner, _ := run.Unrestricted()
	shown, _, _ := run.Shown()
	if len(shown.Args) != len(inner.Args) { // The plugin's name is invalid.
		return nil, false
	}
	for i, arg := range inner.Args {
		switch {
		case arg == shown.Args[i]:
		case patterns().harmless.MatchString(shown.Args[i]):
			harmless = true
		default:
			hidden = append(hidden, behindMasks(arg, shown.Args[i])...)
		}
	}
	return hidden, harmless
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

// withParts returns some texts and the values in them, sorted.
func withParts(texts []string) []string {
	all := slices.Clone(texts)
	for _, text := range texts {
		for _, m := range patterns().value.FindAllStringSubmatch(text, -1) {
			part := m[1] + m[2] + m[3]
			decoded, _ := url.QueryUnescape(part) // empty if it isn't encoded in that way
			all = append(all, part, decoded)
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}
