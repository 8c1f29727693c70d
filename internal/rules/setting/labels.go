package setting

import (
	"slices"
	"strings"
)

// hostLabels have the names of hosts as their values, where "www.*" is an ordinary pattern.
var hostLabels = []string{"host", "hostname", "instance", "node"}

// ExpressionRemedy returns what to write in place of a label's value that is meant as a regular expression, as in Alertmanager's matchers.
// It is empty for other values. A rule or a silence with such a value would never match, and nobody would notice.
func ExpressionRemedy(label, value string) string {
	isName := slices.Contains(hostLabels, strings.ToLower(label)) || strings.Count(value, ".") > strings.Count(value, ".*")
	switch {
	case strings.HasPrefix(value, "^"), strings.HasPrefix(value, "~"), strings.HasPrefix(value, "=~"), strings.HasSuffix(value, "*$"):
		return `write for example "dev-*"; a pattern always matches the whole value`
	case value == ".*", strings.Contains(value, ".+"), strings.Contains(value, "-.*"), strings.Contains(value, "_.*"):
		return "write * in place of .* or .+"
	case strings.Contains(value, ".*") && !isName:
		return "write * in place of .*, or [.]* if you mean the dot"
	}
	return ""
}
