package fold

import (
	"regexp"
	"slices"
	"strings"
)

// verdict matches the word with which a plugin begins its output, and what sets it apart from the rest.
var verdict = regexp.MustCompile(`^\[?(FAIL|CRITICAL|WARNING|UNKNOWN)\]?(:| -)? +`)

// Reason returns a plugin's output for a place that already shows the verdict: "status is 503", without "FAIL". A bare verdict stays.
func Reason(output string) string {
	if rest := verdict.ReplaceAllLiteralString(output, ""); strings.TrimSpace(rest) != "" {
		return rest
	}
	return output
}

// AboutHost returns a reason for a place that already shows the host: "certificate expires in 9 days", without "of www.example.com". Other
// names stay, such as where a redirect leads.
func AboutHost(reason, host string) string {
	for _, scheme := range []string{"https://", "http://", ""} {
		for _, after := range []string{"/ ", ": ", " "} {
			if rest, ok := strings.CutPrefix(reason, scheme+host+after); ok {
				return rest
			}
		}
		if rest, ok := strings.CutPrefix(reason, scheme+host+"/"); ok {
			return "/" + rest
		}
		if rest, ok := strings.CutPrefix(reason, scheme+host+":"); ok {
			return "port " + strings.Replace(rest, "/ ", " ", 1)
		}
	}
	return strings.NewReplacer(
		"certificate of "+host+" ", "certificate ", "certificate of "+host+":", "certificate:", "domain "+host+" ", "domain ",
		" to "+host+" port ", " to port ", " of "+host+" is ", " is ", " from "+host+" ", " ", " on https://"+host+" ", " ",
		"host name "+host+" ", "host name ",
	).Replace(reason)
}

// duration matches how long a run took, but not a measurement such as "30 s behind".
var duration = regexp.MustCompile(` (in|after|within) [\d.]+ ?(ms|s)\b`)

// Repeats reports whether a node's output says the same as a reason, apart from how long it took. Another address would be news.
func Repeats(output, reason string) bool {
	return duration.ReplaceAllString(Reason(output), "") == duration.ReplaceAllString(Reason(reason), "")
}

// Usual returns the items with the reason that most items share, and how many different reasons there are. Reasons that differ only in their
// host, measurements, addresses and ids are the same. Items without a reason count only if no item has one.
func Usual[T any](all []T, reasonOf func(T) (host, reason string)) (usual []T, reasons int) {
	var causes []string
	sharing := map[string][]T{}
	for _, item := range all {
		var o Outage
		o.Host, o.Output = reasonOf(item)
		cause := causeOf(o)
		if sharing[cause] == nil && cause != "" {
			causes = append(causes, cause)
		}
		sharing[cause] = append(sharing[cause], item)
	}
	if len(causes) == 0 {
		return all, 0
	}
	most := slices.MaxFunc(causes, func(a, b string) int { return len(sharing[a]) - len(sharing[b]) })
	return sharing[most], len(causes)
}
