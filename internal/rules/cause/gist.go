package cause

import (
	"slices"
	"strings"
	"unicode"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Gist returns the words of a plugin's output that don't change at each check run: its first line without numbers and the host's name.
func Gist(output, host string) string {
	first, _, _ := strings.Cut(strings.TrimSpace(output), "\n")
	first, _, _ = strings.Cut(first, "|")
	first = strings.ToLower(strings.ReplaceAll(first, host, ""))
	words := strings.FieldsFunc(first, func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(",;:=()[]", r) })
	words = slices.DeleteFunc(words, func(w string) bool {
		return strings.ContainsFunc(w, unicode.IsDigit) || !strings.ContainsFunc(w, unicode.IsLetter)
	})
	for i, w := range words {
		words[i] = strings.TrimSuffix(w, "s") // 2 days, 1 day
	}
	return events.Cut(strings.Join(words, " "), events.MaxReason)
}
