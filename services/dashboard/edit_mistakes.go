package dashboard

import (
	"fmt"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/desk/editor"
)

// fieldLabels has the labels of the fields under "More settings" that stand for one key of the file.
var fieldLabels = map[string]string{
	"for": "Notify when it has been down for", "timeout": "Timeout", "retries": "Retries", "recipients": "Notify only these recipients",
}

// Mistake returns a problem's message, after the place where it was typed: a field, or else a line of the file.
func (e *editData) Mistake(p confdir.Problem) string {
	key, rest, _ := strings.Cut(p.Message, ": ")
	switch label := fieldLabels[key]; {
	case label != "" && e.Kind != editor.KindText:
		return label + ": " + rest
	case p.Line > 0:
		return fmt.Sprintf("Line %d of the file: %s", p.Line, p.Message)
	default:
		return p.Message
	}
}

// IsWrong reports whether the field for a key has a mistake.
func (e *editData) IsWrong(key string) bool {
	return slices.ContainsFunc(e.Problems, func(p confdir.Problem) bool { return strings.HasPrefix(p.Message, key+": ") })
}
