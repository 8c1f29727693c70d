package arch

import (
	"go/ast"
	"slices"
	"strings"
)

// writers are the functions of package os that write a whole file or replace one.
var writers = []string{"Rename", "WriteFile", "CreateTemp"}

// otherWriters may use them, each for the given reason.
var otherWriters = map[string]string{
	"internal/bus/embed/back.go":    "moves a whole store of the server",
	"internal/bus/embed/data.go":    "moves a whole store of the server",
	"internal/bus/embed/fill.go":    "moves a whole store of the server",
	"internal/bus/embed/storage.go": "tries whether the disk takes a file, and deletes it",
	"internal/proc/own_key.go":      "moves a file that it can't read out of the way",
	"plugins/link.go":               "replaces a symbolic link; plugins import nothing of the project",
	"cmd/dmonitor/demo/node.go":     "the demo's configuration, which is deleted at its end",
	"internal/shape/record.go":      "test data, which git keeps",

	"internal/testrun/testcert/testcert.go": "a temporary file of a test",
	"internal/testrun/testkube/testkube.go": "the temporary files of a service account, in a test",

	"docs/examples/subscriber/main.go": "an example that imports nothing of the project",

	"cmd/dmonitor/setup/release/key.go": "a copy of a public key for gpgv, which is deleted when setup ends",
}

func replacesFiles(t *Tree) []Finding { return checkWriters(t, otherWriters) }

func checkWriters(t *Tree, allowed map[string]string) []Finding {
	var found []Finding
	for _, f := range t.Files {
		if f.Test || below(f.Dir, "internal/base/folder") || below(f.Dir, "tests") || strings.TrimSpace(allowed[f.Path]) != "" {
			continue
		}
		ast.Inspect(f.AST, func(n ast.Node) bool {
			sel, ok := n.(*ast.SelectorExpr)
			if !ok {
				return true
			}
			if x, ok := sel.X.(*ast.Ident); ok && x.Name == "os" && slices.Contains(writers, sel.Sel.Name) {
				found = append(found, Finding{f.at(f.line(sel.Pos())), "uses os." + sel.Sel.Name +
					": use internal/base/folder, or give the reason in otherWriters (tests/arch/replace.go)"})
			}
			return true
		})
	}
	return found
}
