package arch

import (
	"fmt"
	"go/ast"
	"io/fs"
	"regexp"
	"slices"
	"strings"
)

const (
	tourPage  = "docs/development/tour.md"
	mostStops = 15
)

// tourStop matches the beginning of a numbered item of the tour: the name of a function, and its file.
var tourStop = regexp.MustCompile("^\\d+\\. \\*\\*`(\\w+)`\\*\\* in `([^`]+)`")

var numbered = regexp.MustCompile(`^\d+\. `)

// tourStops finds the items of the tour whose function isn't in its file, and a tour that has become too long.
func tourStops(t *Tree) []Finding {
	text, _ := fs.ReadFile(t.FS, tourPage) // The rule about paths reports a missing file.
	var found []Finding
	stops := 0
	for i, line := range strings.Split(string(text), "\n") {
		if !numbered.MatchString(line) {
			continue
		}
		stops++
		if m := tourStop.FindStringSubmatch(line); m == nil || !declares(t, m[2], m[1]) {
			found = append(found, Finding{fmt.Sprintf("%s:%d", tourPage, i+1), "names no function that its file has: correct the name or the path"})
		}
	}
	if stops > mostStops {
		found = append(found, Finding{tourPage, fmt.Sprintf("has %d functions, at most %d are allowed", stops, mostStops)})
	}
	return found
}

// declares reports whether a file has a function or method with a name.
func declares(t *Tree, path, name string) bool {
	i := slices.IndexFunc(t.Files, func(f *File) bool { return f.Path == path })
	return i >= 0 && slices.ContainsFunc(t.Files[i].AST.Decls, func(d ast.Decl) bool {
		f, ok := d.(*ast.FuncDecl)
		return ok && f.Name.Name == name
	})
}
