//go:build upgrade

package upgrade

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// Today's source has all that a released format promised in its own: the exported names in pkg/ with their types, the names of JSON
// fields, the metrics, the environment variables and the HTTP routes. It may have more.
func TestInterfacesInSource(t *testing.T) {
	t.Parallel()
	today := promises(t, root)
	eachFormat(t, func(t *testing.T, commit string) {
		old := promises(t, rig.ReleasedTree(t, commit))
		for _, kind := range []string{"name ", "field ", "metric ", "variable ", "route "} {
			if !slices.ContainsFunc(slices.Collect(maps.Keys(old)), func(p string) bool { return strings.HasPrefix(p, kind) }) {
				t.Errorf("found no %sin the release", kind)
			}
		}
		for _, p := range slices.Sorted(maps.Keys(old)) {
			if !today[p] && !slices.Contains(foreign, p) {
				t.Errorf("gone or changed: %s", p)
			}
		}
	})
}

// foreign are fields of Uptime Kuma's backups and of Alertmanager's messages, not of ours. They are read without tags, and the tests of
// the importer and of services/api show that.
var foreign = []string{"field monitorList", "field notificationList", "field alerts"}

// The strings in the source that are promises.
var (
	metric   = regexp.MustCompile(`^"(dmonitor_[a-z0-9_]+)"$`)
	variable = regexp.MustCompile(`\bDMONITOR_[A-Z0-9_]*[A-Z0-9]\b`)
	route    = regexp.MustCompile(`^"((?:GET|POST) /\S*)"$`)
)

// promises returns what the product's source in a tree promises, as a set of lines such as "metric dmonitor_checks".
func promises(t *testing.T, tree string) map[string]bool {
	t.Helper()
	found := map[string]bool{}
	for _, top := range []string{"cmd", "internal", "pkg", "services"} {
		if _, err := os.Stat(filepath.Join(tree, top)); top == "internal" && err != nil {
			continue // The first formats had none.
		}
		must(t, filepath.WalkDir(filepath.Join(tree, top), func(path string, d fs.DirEntry, err error) error {
			switch {
			case err != nil:
				return err
			case d.IsDir() && (d.Name() == "testdata" || d.Name() == "testkit" || strings.HasSuffix(d.Name(), "test")):
				return fs.SkipDir
			case !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go"):
				return nil
			}
			file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
			if err != nil {
				return err
			}
			literals(file, found)
			if top != "pkg" {
				return nil
			}
			pkg, err := filepath.Rel(tree, filepath.Dir(path))
			exported(file, func(name string) { found["name "+pkg+"."+name] = true })
			return err
		}))
	}
	return found
}

// literals adds the promises that a file makes in its strings and in the tags of its fields.
func literals(file *ast.File, found map[string]bool) {
	ast.Inspect(file, func(n ast.Node) bool {
		if row, ok := n.(*ast.CompositeLit); ok && len(row.Elts) > 2 {
			routesOf(row, found)
		}
		lit, ok := n.(*ast.BasicLit)
		if !ok || lit.Kind != token.STRING {
			return true
		}
		if name, _, _ := strings.Cut(reflect.StructTag(strings.Trim(lit.Value, "`")).Get("json"), ","); name != "" && name != "-" {
			found["field "+name] = true
		}
		for _, name := range variable.FindAllString(lit.Value, -1) {
			found["variable "+name] = true
		}
		if m := metric.FindStringSubmatch(lit.Value); m != nil {
			found["metric "+m[1]] = true
		}
		if m := route.FindStringSubmatch(lit.Value); m != nil {
			found["route "+m[1]] = true
		}
		return true
	})
}

// routesOf adds the routes of a row in the dashboard's table, such as {get, "/nodes", …}. An empty method is any.
func routesOf(row *ast.CompositeLit, found map[string]bool) {
	if path, ok := row.Elts[1].(*ast.BasicLit); ok && strings.HasPrefix(path.Value, `"/`) {
		for _, method := range map[string][]string{"get": {"GET"}, "post": {"POST"}, `""`: {"GET", "POST"}}[types.ExprString(row.Elts[0])] {
			found["route "+method+" "+strings.Trim(path.Value, `"`)] = true
		}
	}
}

// exported calls add for each exported name of a file. Functions, methods and fields come with their types.
func exported(file *ast.File, add func(string)) {
	for _, decl := range file.Decls {
		switch decl := decl.(type) {
		case *ast.FuncDecl:
			owner := ""
			if decl.Recv != nil {
				owner = strings.TrimPrefix(types.ExprString(decl.Recv.List[0].Type), "*") + "."
			}
			if decl.Name.IsExported() && (owner == "" || token.IsExported(owner)) {
				add(owner + decl.Name.Name + typeOf(decl.Type))
			}
		case *ast.GenDecl:
			for _, spec := range decl.Specs {
				exportedBy(spec, add)
			}
		}
	}
}

func exportedBy(spec ast.Spec, add func(string)) {
	switch spec := spec.(type) {
	case *ast.ValueSpec:
		for _, name := range spec.Names {
			if name.IsExported() {
				add(name.Name)
			}
		}
	case *ast.TypeSpec:
		if !spec.Name.IsExported() {
			return
		}
		add(spec.Name.Name)
		var members []*ast.Field
		switch kind := spec.Type.(type) {
		case *ast.StructType:
			members = kind.Fields.List
		case *ast.InterfaceType:
			members = kind.Methods.List
		}
		for _, m := range members {
			for _, name := range m.Names {
				if name.IsExported() {
					add(spec.Name.Name + "." + name.Name + " " + typeOf(m.Type))
				}
			}
		}
	}
}

// typeOf writes a type. It leaves out the names of a function's parameters, which may change.
func typeOf(e ast.Expr) string {
	f, ok := e.(*ast.FuncType)
	if !ok {
		return types.ExprString(e)
	}
	list := func(l *ast.FieldList) string {
		var all []string
		if l != nil {
			for _, field := range l.List {
				all = append(all, slices.Repeat([]string{typeOf(field.Type)}, max(1, len(field.Names)))...)
			}
		}
		return "(" + strings.Join(all, ", ") + ")"
	}
	return list(f.Params) + " " + list(f.Results)
}
