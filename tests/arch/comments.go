package arch

import (
	"fmt"
	"io/fs"
	"path"
	"regexp"
)

// goFile matches the name of a Go file in a sentence, perhaps with folders.
var goFile = regexp.MustCompile(`[\w/]*[a-z0-9]\.go(\.txt)?\b`)

// library only looks like a file.
const library = "nats.go"

// filesInComments finds the Go files that a package's comment names, and that exist neither below the package nor below the root.
func filesInComments(t *Tree) []Finding {
	exists := func(name string) bool {
		_, err := fs.Stat(t.FS, name)
		return err == nil
	}
	var found []Finding
	for _, f := range t.Files {
		if f.AST.Doc == nil {
			continue
		}
		for _, line := range f.AST.Doc.List {
			for _, name := range goFile.FindAllString(line.Text, -1) {
				if !exists(name) && !exists(path.Join(f.Dir, name)) && name != library {
					found = append(found, Finding{f.at(f.line(line.Pos())), fmt.Sprintf("%s does not exist: correct the name, or add its folders", name)})
				}
			}
		}
	}
	return found
}
