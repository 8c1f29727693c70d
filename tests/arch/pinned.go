package arch

import (
	"fmt"
	"go/ast"
	"path"
	"regexp"
	"strings"
)

var (
	// placeholder matches a verb of fmt, and an escape or a class in a regular expression.
	placeholder = regexp.MustCompile(`[%\\].|\[.*?\]`)
	plainWords  = regexp.MustCompile(`[A-Za-z']+( [A-Za-z']+)*`)
)

func isLegacy(f *File) bool { return path.Base(f.Path) == "legacy.go" }

// pinnedSentences finds words that a legacy.go looks for, and that its test doesn't spell out. Old data never changes. A test that shared
// a constant with the reader would still pass after somebody has reworded it.
func pinnedSentences(t *Tree) []Finding {
	tests := map[string]string{} // by folder
	for _, f := range t.Files {
		if path.Base(f.Path) == "legacy_test.go" {
			tests[f.Dir] = literals(f)
		}
	}
	var found []Finding
	for _, f := range t.Files {
		if isLegacy(f) && tests[f.Dir] == "" {
			found = append(found, Finding{f.Path, "has no legacy_test.go that pins its sentences"})
		}
	}
	for _, r := range readers(t, isLegacy) {
		for _, words := range plainWords.FindAllString(placeholder.ReplaceAllString(strings.Join(r.phrases, "\n"), "\n"), -1) {
			if !strings.Contains(tests[r.file.Dir], words) {
				found = append(found, Finding{r.where, fmt.Sprintf("looks for %q: write the old sentence out in legacy_test.go", words)})
			}
		}
	}
	return found
}

// literals returns the texts of all string literals in a file, joined.
func literals(f *File) string {
	var all strings.Builder
	for n := range ast.Preorder(f.AST) {
		if lit, ok := n.(*ast.BasicLit); ok {
			all.WriteString(literal(lit))
		}
	}
	return all.String()
}
