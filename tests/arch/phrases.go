package arch

import (
	"cmp"
	"go/ast"
	"go/token"
	"go/types"
	"path"
	"regexp"
	"strconv"
)

// phrase tells English from syntax: it has a word next to a space.
var phrase = regexp.MustCompile(`[a-z]{2}[:,;.)]? | \(?[a-z]{2}`)

// scope is where an expression stands: in a file, and in one of its top-level declarations.
type scope struct {
	file *File
	decl ast.Node
}

// name identifies a constant or a variable. Inside a function it has that function, and otherwise its package's folder.
type name struct {
	dir   string
	decl  ast.Node
	ident string
}

// definition is the expression with which a name is declared.
type definition struct {
	scope
	value ast.Expr
}

// definitions stands in for a type checker, which would have to build the project.
type definitions map[name]definition

// scopes returns the functions of a file, and each of its top-level constants and variables.
func scopes(f *File) (all []scope) {
	for _, d := range f.AST.Decls {
		group, isGroup := d.(*ast.GenDecl)
		if !isGroup {
			all = append(all, scope{f, d})
			continue
		}
		for _, spec := range group.Specs {
			if _, isValue := spec.(*ast.ValueSpec); isValue {
				all = append(all, scope{f, spec})
			}
		}
	}
	return all
}

// declares returns the name of the function, constant or variable.
func (s scope) declares() string {
	if function, ok := s.decl.(*ast.FuncDecl); ok {
		return function.Name.Name
	}
	return s.decl.(*ast.ValueSpec).Names[0].Name
}

// add notes the names that a scope declares. It leaves out those with a type of their own: such a value is a code, however it is spelled.
func (all definitions) add(s scope) {
	ast.Inspect(s.decl, func(n ast.Node) bool {
		define := func(ident, value ast.Expr) {
			key := name{decl: s.decl, ident: types.ExprString(ident)}
			if n == s.decl {
				key = name{dir: s.file.Dir, ident: key.ident}
			}
			all[key] = definition{s, value}
		}
		switch n := n.(type) {
		case *ast.ValueSpec:
			if n.Type == nil || types.ExprString(n.Type) == "string" {
				for i, value := range n.Values {
					define(n.Names[i], value)
				}
			}
		case *ast.AssignStmt:
			if n.Tok == token.DEFINE {
				for i, value := range n.Rhs {
					define(n.Lhs[i], value)
				}
			}
		case *ast.RangeStmt:
			if n.Value != nil {
				define(n.Value, n.X)
			}
		}
		return true
	})
}

// lookup returns the definition of a name such as prefix or events.Prefix. For any other expression, its value is nil.
func (all definitions) lookup(s scope, e ast.Expr) definition {
	switch e := e.(type) {
	case *ast.Ident:
		return cmp.Or(all[name{decl: s.decl, ident: e.Name}], all[name{dir: s.file.Dir, ident: e.Name}])
	case *ast.SelectorExpr:
		for _, i := range s.file.Imports {
			if dir, ours := own(i.Path); ours && cmp.Or(i.Name, path.Base(dir)) == types.ExprString(e.X) {
				return all[name{dir: dir, ident: e.Sel.Name}]
			}
		}
	}
	return definition{}
}

// parts returns an expression and all that its text is made of, through names, concatenations, lists and conversions.
func (all definitions) parts(s scope, e ast.Expr) []ast.Expr {
	var found []ast.Expr
	seen := map[ast.Expr]bool{nil: true}
	for todo := []definition{{s, e}}; len(todo) > 0; todo = todo[1:] {
		next := todo[0]
		if seen[next.value] {
			continue
		}
		seen[next.value] = true
		found = append(found, next.value)
		todo = append(todo, all.lookup(next.scope, next.value))
		for _, operand := range operands(next.value) {
			todo = append(todo, definition{next.scope, operand})
		}
	}
	return found
}

// operands returns the expressions whose text ends up in that of e.
func operands(e ast.Expr) []ast.Expr {
	switch e := e.(type) {
	case *ast.ParenExpr:
		return []ast.Expr{e.X}
	case *ast.BinaryExpr:
		if e.Op == token.ADD {
			return []ast.Expr{e.X, e.Y}
		}
	case *ast.CompositeLit:
		if _, isList := e.Type.(*ast.ArrayType); isList {
			return e.Elts
		}
	case *ast.CallExpr:
		switch types.ExprString(e.Fun) {
		case "string", "[]byte", "fmt.Sprintf", "regexp.QuoteMeta", "strings.ToLower", "strings.TrimSpace":
			return e.Args
		}
	}
	return nil
}

// literal returns the text of a string literal; empty for any other expression.
func literal(e ast.Expr) string {
	lit, ok := e.(*ast.BasicLit)
	if !ok || lit.Kind != token.STRING {
		return ""
	}
	text, _ := strconv.Unquote(lit.Value) // The parser has accepted it.
	return text
}
