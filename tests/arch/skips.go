package arch

import (
	"go/ast"
	"io/fs"
	"slices"
	"strings"
)

// namedSkips finds tests that may skip themselves, and whose files testingPage doesn't name under "Skipped tests".
func namedSkips(t *Tree) []Finding {
	text, _ := fs.ReadFile(t.FS, testingPage) // The rule about paths reports a missing file.
	_, section, _ := strings.Cut(string(text), "## Skipped tests\n")
	section, _, _ = strings.Cut(section, "\n#")
	var found []Finding
	for _, f := range t.Files {
		if !f.Test && !below(f.Dir, "tests") && !slices.Contains(testHelpers, f.Dir) || strings.Contains(section, "`"+f.Path+"`") {
			continue
		}
		ast.Inspect(f.AST, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.FuncLit: // In a step of a property test, Skip only draws another step.
				return !slices.Contains(fieldTypes(n.Type.Params), "*rapid.T")
			case *ast.SelectorExpr:
				if slices.Contains([]string{"Skip", "Skipf", "SkipNow"}, n.Sel.Name) {
					found = append(found, Finding{f.at(f.line(n.Pos())), `skips a test: let it fail, or say when under "Skipped tests" in ` + testingPage})
				}
			}
			return true
		})
	}
	return found
}
