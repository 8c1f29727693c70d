package main

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path"
	"slices"
	"strings"
)

// file is a Go file that can be broken.
type file struct {
	path        string // below the root of the project
	packageName string
	source      string
}

// offset returns the byte of a file at which a position is. That holds because each file is parsed in a set of its own.
func offset(p token.Pos) int { return int(p) - 1 }

// A mutant is one small deliberate break: in one function, one text is replaced by another.
type mutant struct {
	// id depends on the file's path, the function's name and the two texts. So it stays the same while other code changes.
	id       string
	file     *file
	function *ast.FuncDecl
	from, to int // the bytes that are replaced
	is       string
}

func (m mutant) dir() string { return path.Dir(m.file.path) }

func (m mutant) was() string { return m.file.source[m.from:m.to] }

func (m mutant) String() string {
	line := 1 + strings.Count(m.file.source[:m.from], "\n")
	return fmt.Sprintf("%s %s:%d: %s: %s  =>  %s", m.id, m.file.path, line, m.function.Name, oneLine(m.was()), oneLine(m.is))
}

func oneLine(code string) string { return strings.Join(strings.Fields(code), " ") }

// operators says what each operator is broken into. A comparison of order is wrong only at its boundary.
var operators = map[token.Token]token.Token{
	token.EQL: token.NEQ, token.NEQ: token.EQL,
	token.LSS: token.LEQ, token.LEQ: token.LSS, token.GTR: token.GEQ, token.GEQ: token.GTR,
	token.LAND: token.LOR, token.LOR: token.LAND,
	token.ADD: token.SUB, token.SUB: token.ADD,
}

// opposites says what each name is broken into.
var opposites = map[string]string{
	"true": "false", "false": "true", "min": "max", "max": "min", "Before": "After", "After": "Before",
}

// mutantsOf returns all breaks in the functions of a Go file. Some of them don't compile.
func mutantsOf(name, source string) ([]mutant, error) {
	parsed, err := parser.ParseFile(token.NewFileSet(), name, source, 0)
	if err != nil {
		return nil, err
	}
	f := finder{file: &file{path: name, packageName: parsed.Name.Name, source: source}, seen: map[string]int{}}
	for _, d := range parsed.Decls {
		if function, ok := d.(*ast.FuncDecl); ok && function.Body != nil {
			f.function = function
			ast.Inspect(function.Body, f.visit)
		}
	}
	return f.found, nil
}

// finder collects the breaks of one file.
type finder struct {
	file     *file
	function *ast.FuncDecl  // the one that is being visited
	seen     map[string]int // how often a function has had the same break
	found    []mutant
}

func (f *finder) visit(node ast.Node) bool {
	switch n := node.(type) {
	case *ast.BinaryExpr:
		if other, ok := operators[n.Op]; ok {
			f.add(n, fmt.Sprintf("(%s %s %s)", f.text(n.X), other, f.text(n.Y)))
		}
	case *ast.UnaryExpr:
		if n.Op == token.NOT {
			f.add(n, f.text(n.X))
		}
	case *ast.IfStmt:
		f.add(n.Cond, "false && ("+f.text(n.Cond)+")")
	case *ast.ReturnStmt:
		for _, result := range n.Results {
			f.addOpposite(result)
		}
	case *ast.CallExpr:
		f.addOpposite(n.Fun)
	case *ast.BlockStmt:
		f.leaveOutEach(n.List)
	case *ast.CaseClause:
		f.leaveOutEach(n.Body)
	}
	return true
}

// addOpposite breaks a name that is in opposites, also as a method.
func (f *finder) addOpposite(e ast.Expr) {
	if method, ok := e.(*ast.SelectorExpr); ok {
		if other := opposites[method.Sel.Name]; other != "" {
			f.add(e, f.text(method.X)+"."+other)
		}
	}
	if name, ok := e.(*ast.Ident); ok && opposites[name.Name] != "" {
		f.add(e, opposites[name.Name])
	}
}

// leaveOutEach breaks each assignment and each call among statements by not running it.
func (f *finder) leaveOutEach(statements []ast.Stmt) {
	for _, s := range statements {
		if onlyHasEffects(s) {
			f.add(s, "if false { "+f.text(s)+" }")
		}
	}
}

func onlyHasEffects(s ast.Stmt) bool {
	switch s := s.(type) {
	case *ast.AssignStmt:
		return s.Tok != token.DEFINE
	case *ast.IncDecStmt, *ast.ExprStmt:
		return true
	}
	return false
}

func (f *finder) text(n ast.Node) string { return f.file.source[offset(n.Pos()):offset(n.End())] }

func (f *finder) add(n ast.Node, is string) {
	name := strings.Join([]string{f.file.path, f.function.Name.Name, oneLine(f.text(n)), oneLine(is)}, "\n")
	f.seen[name]++
	id := shortHash(fmt.Sprint(name, f.seen[name]))
	f.found = append(f.found, mutant{id: id, file: f.file, function: f.function, from: offset(n.Pos()), to: offset(n.End()), is: is})
}

func shortHash(text string) string { return fmt.Sprintf("%.5x", sha256.Sum256([]byte(text))) }

// shuffled returns the mutants in the order of a sample. That order depends only on their ids and on the sample's number.
func shuffled(all []mutant, sample int) []mutant {
	rank := make(map[string]string, len(all))
	for _, m := range all {
		rank[m.id] = shortHash(fmt.Sprint(sample, " ", m.id))
	}
	return slices.SortedFunc(slices.Values(all), func(a, b mutant) int { return cmp.Compare(rank[a.id], rank[b.id]) })
}
