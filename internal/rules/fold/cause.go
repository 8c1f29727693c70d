package fold

import (
	"regexp"
	"slices"
	"strings"
)

// varies stands for a word that differs from host to host.
const varies = "…"

// incidental matches what differs between hosts that fail in the same way. A short number without a unit isn't among that, because it may be
// a code, as in "status 503".
var incidental = regexp.MustCompile(strings.Join([]string{
	`[0-9a-f]*(:[0-9a-f]*){2,}`,                   // an IPv6 address, or a time
	`\d+(\.\d+)+(:\d+)?([mµn]?s\b)?`,              // an IPv4 address, or a measurement
	`\d+(%|([mµn]?s|m|h|d|[kmgt]i?b?|b)\b)`,       // a number with its unit
	`\b[0-9a-f]{8,}(-[0-9a-f]{4,})*\b|\b\d{6,}\b`, // the id of a request
}, "|"))

// units are the words that make the number before them a measurement.
var units = strings.Fields("% ms s sec second seconds min minutes h hours d days bytes kb kib mb mib gb gib")

// causeOf returns how an outage fails, in a form to compare. It has as many words as the output's first line.
func causeOf(o Outage) string {
	if o.Alert != nil {
		return o.Alert.Severity
	}
	host := strings.ToLower(o.Host)
	words := wordsOf(strings.ToLower(o.Output))
	for i, word := range words {
		beforeUnit := i+1 < len(words) && slices.Contains(units, strings.TrimRight(words[i+1], ".,;:)"))
		word = withoutHost(word, host)
		switch {
		case !strings.ContainsAny(word, "0123456789"):
			words[i] = word
		case beforeUnit:
			words[i] = varies
		default:
			words[i] = incidental.ReplaceAllLiteralString(word, varies)
		}
	}
	return strings.Join(words, " ")
}

// withoutHost replaces the host's name in a word, such as a URL. The host "db" isn't in "mariadb".
func withoutHost(word, host string) string {
	const ofNames = "abcdefghijklmnopqrstuvwxyz0123456789"
	before, after, found := strings.Cut(word, host)
	standsAlone := strings.TrimRight(before, ofNames) == before && strings.TrimLeft(after, ofNames) == after
	if found && standsAlone {
		return before + varies + after
	}
	return word
}

// wordsOf returns the words of an output's first line.
func wordsOf(output string) []string {
	first, _, _ := strings.Cut(strings.TrimSpace(output), "\n")
	return strings.Fields(first)
}

// Cause returns what all outputs of the row say: "status 503 in … ms". It is empty for alerts.
func (r Row) Cause() string {
	if r.Outages[0].Alert != nil {
		return ""
	}
	common := wordsOf(r.Outages[0].Output)
	for _, o := range r.Outages[1:] {
		words := wordsOf(o.Output)
		for i := range common {
			if i >= len(words) || words[i] != common[i] {
				common[i] = varies
			}
		}
	}
	return Reason(strings.Join(common, " "))
}

// SameCause reports whether two outputs of a check differ at most in measurements, addresses and ids.
func SameCause(a, b string) bool { return causeOf(Outage{Output: a}) == causeOf(Outage{Output: b}) }
