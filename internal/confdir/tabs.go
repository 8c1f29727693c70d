package confdir

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/goccy/go-yaml/lexer"
	"github.com/goccy/go-yaml/token"
)

var (
	blanks = regexp.MustCompile(`[ \t]+`)
	// idleTabs finds lines that begin with a tab, and are empty or a comment. YAML allows them, but the library doesn't.
	idleTabs = regexp.MustCompile(`(?m)^\t[ \t]*(#|$)`)
	// tabInValue finds a tab that is neither indentation, nor before or after a value.
	tabInValue = regexp.MustCompile(`^[^#]*[^\s:,#-] *\t\s*[^\s#]`)
)

// maxWidened limits the text that tokenize makes of a file with tabs.
const maxWidened = 16 * MaxFile

// tokenize is the lexer of the library, which by itself drops tabs from values. So it gets spaces instead: for each gap with a tab, a number of
// them that the file has nowhere else. Afterwards the values get their gaps back. Ok is false if that would take too much memory.
func tokenize(text string) (tokens token.Tokens, ok bool) {
	if !strings.Contains(text, "\t") {
		return lexer.Tokenize(text), true
	}
	text = idleTabs.ReplaceAllString(text, "$1")
	width := 0
	for _, gap := range blanks.FindAllString(text, -1) {
		width = max(width, len(gap)+1) // YAML may add a space, where it joins lines.
	}
	var wide strings.Builder
	spaces, gaps, done := map[string]string{}, map[int]string{}, 0
	for _, at := range blanks.FindAllStringIndex(text, -1) {
		gap := text[at[0]:at[1]]
		if at[0] == 0 || text[at[0]-1] == '\n' || !strings.Contains(gap, "\t") { // The library is right about indentation.
			continue
		}
		if spaces[gap] == "" {
			width += 2
			spaces[gap], gaps[width], gaps[width+1] = strings.Repeat(" ", width), gap, gap+" "
		}
		wide.WriteString(text[done:at[0]] + spaces[gap])
		done = at[1]
		if wide.Len() > maxWidened {
			return nil, false
		}
	}
	tokens = lexer.Tokenize(wide.String() + text[done:])
	for _, t := range tokens {
		t.Value = blanks.ReplaceAllStringFunc(t.Value, func(gap string) string { return cmp.Or(gaps[len(gap)], gap) })
	}
	return tokens, true
}
