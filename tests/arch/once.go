package arch

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"
)

// helpers are functions that once existed several times, each a little different, and what to use instead.
var helpers = map[string]string{
	"span": "events.Span", "plural": "events.Count or events.Plural", "clip": "events.Cut or events.Excerpt",
}

// writtenOnce finds new copies of existing helpers. Plugins have their own, because they import nothing of the project.
func writtenOnce(t *Tree) []Finding {
	var found []Finding
	for _, f := range t.Files {
		if below(f.Dir, "tests/arch") || f.Dir == "internal/testrun/testkit" {
			continue
		}
		for _, d := range f.AST.Decls {
			if instead := copied(f, d); instead != "" {
				found = append(found, Finding{f.at(f.line(d.Pos())), "use " + instead})
			}
		}
	}
	return found
}

// copied returns what to use instead of a declaration; empty if it copies nothing.
func copied(f *File, d ast.Decl) string {
	switch d := d.(type) {
	case *ast.FuncDecl:
		if d.Recv != nil {
			return ""
		}
		if f.Test && slices.Equal(fieldTypes(d.Type.Params), []string{"testing", "string", "func() bool"}) {
			return "testkit.Eventually"
		}
		return helpers[d.Name.Name]
	case *ast.GenDecl:
		for _, spec := range d.Specs {
			s, ok := spec.(*ast.TypeSpec)
			if !ok {
				continue
			}
			fields, ok := s.Type.(*ast.StructType)
			if !ok || !f.Test {
				continue
			}
			if of := fieldTypes(fields.Fields); slices.Equal(of, []string{"sync.Mutex", "bytes.Buffer"}) ||
				slices.Equal(of, []string{"sync.Mutex", "strings.Builder"}) {
				return "testkit.Log"
			}
		}
	}
	return ""
}

// fieldTypes returns the type of each field or parameter as written; "testing" for a test of any kind.
func fieldTypes(l *ast.FieldList) (all []string) {
	for _, f := range l.List {
		of := types.ExprString(f.Type)
		if strings.HasPrefix(strings.TrimPrefix(of, "*"), "testing.") {
			of = "testing"
		}
		for range max(len(f.Names), 1) {
			all = append(all, of)
		}
	}
	return all
}
