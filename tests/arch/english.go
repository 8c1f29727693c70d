package arch

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"maps"
	"regexp"
	"slices"
	"strings"
)

var (
	// searches matches the functions that look for their second argument in their first.
	searches = regexp.MustCompile(`^((strings|bytes)\.(Contains|Count|Cut|(Cut|Has)(Prefix|Suffix)|(Last)?Index|Equal(Fold)?|Split\w*)|fmt\.Sscanf)$`)
	// edits matches those that remove or replace it, and don't say whether it was there.
	edits = regexp.MustCompile(`^(strings|bytes)\.(Trim(Prefix|Suffix)|Replace(All)?)$`)
	// compiles matches the functions whose first argument is a regular expression.
	compiles = regexp.MustCompile(`^regexp\.((Must)?Compile|Match(String)?)$`)
	// matches matches the methods with which a regular expression searches its first argument.
	matches = regexp.MustCompile(`\.(MatchString|Find(All)?String\w*)$`)
	// prose matches the expressions that hold sentences for people.
	prose = regexp.MustCompile(`\.(Text|Reason|Remedy|Message|Detail|Summary|Why|Note|Error|Error\(\))$`)
)

// readsEnglish finds code that learns a fact from one of our own sentences, so that rewording the sentence would change a decision. It
// sees what is written in one function and in constants. A phrase that is passed to another function escapes it.
func readsEnglish(t *Tree) []Finding {
	listed := slices.Concat(slices.Collect(maps.Values(t.mayRead))...)
	slices.Sort(listed)
	used := map[string]bool{}
	var found []Finding
	for _, r := range readers(t, func(f *File) bool { return !isLegacy(f) }) {
		switch i := slices.IndexFunc(listed, r.isIn); {
		case i >= 0:
			used[listed[i]] = true
		case len(r.phrases) > 0:
			found = append(found, Finding{r.where, fmt.Sprintf("%s looks for %q", r.declares(), r.phrases[0])})
		default:
			found = append(found, Finding{r.where, r.declares() + " searches in or for " + r.prose})
		}
	}
	for _, place := range listed {
		if !used[place] {
			found = append(found, Finding{place, "reads no words: take it off mayRead (tests/arch/english_allowed.go)"})
		}
	}
	return found
}

// reader is one expression that looks for phrases, or searches in prose.
type reader struct {
	scope
	where   string
	phrases []string
	prose   string // such as p.Text
}

func (r reader) isIn(place string) bool {
	return slices.Contains([]string{r.file.Dir, r.file.Path, r.file.Path + " " + r.declares()}, place)
}

// readers returns the readers in some of the product's files.
func readers(t *Tree, chosen func(*File) bool) (found []reader) {
	names := definitions{}
	var searched []scope
	for _, f := range t.Files {
		if f.Test || below(f.Dir, "tests") || slices.Contains(testHelpers, f.Dir) {
			continue
		}
		for _, s := range scopes(f) {
			names.add(s)
			if chosen(f) {
				searched = append(searched, s)
			}
		}
	}
	for _, s := range searched {
		for n := range ast.Preorder(s.decl) {
			text, wanted := search(n)
			r := reader{scope: s, phrases: names.phrases(s, wanted)}
			if text != nil && !slices.ContainsFunc(wanted, isLayout) {
				r.prose = names.prose(s, append([]ast.Expr{text}, wanted...))
			}
			if len(r.phrases) > 0 || r.prose != "" {
				r.where = s.file.at(s.file.line(n.Pos()))
				found = append(found, r)
			}
		}
	}
	return found
}

// phrases returns the English in some expressions.
func (all definitions) phrases(s scope, list []ast.Expr) (found []string) {
	for _, e := range list {
		for _, part := range all.parts(s, e) {
			if phrase.MatchString(literal(part)) {
				found = append(found, literal(part))
			}
		}
	}
	return found
}

// prose returns the first part of some expressions that holds sentences; empty if none does.
func (all definitions) prose(s scope, list []ast.Expr) string {
	for _, e := range list {
		for _, part := range all.parts(s, e) {
			if written := types.ExprString(part); prose.MatchString(written) {
				return written
			}
		}
	}
	return ""
}

// isLayout reports whether an expression is white space or a full stop. Who looks for those lays a text out, whatever it says.
func isLayout(e ast.Expr) bool {
	return literal(e) != "" && strings.Trim(literal(e), " \t\r\n.") == ""
}

// search returns the text in which a node searches, and what it looks for or compares with. Either may be missing.
func search(n ast.Node) (text ast.Expr, wanted []ast.Expr) {
	switch n := n.(type) {
	case *ast.CaseClause:
		return nil, n.List
	case *ast.BinaryExpr:
		compares := n.Op == token.EQL || n.Op == token.NEQ
		if compares && !slices.Contains([]string{`""`, "nil"}, types.ExprString(n.Y)) {
			return nil, []ast.Expr{n.X, n.Y}
		}
	case *ast.CallExpr:
		if len(n.Args) == 0 {
			return nil, nil
		}
		switch called := types.ExprString(n.Fun); {
		case searches.MatchString(called):
			return n.Args[0], n.Args[1:min(2, len(n.Args))]
		case edits.MatchString(called):
			return nil, n.Args[1:min(2, len(n.Args))]
		case compiles.MatchString(called):
			return nil, n.Args[:1]
		case matches.MatchString(called):
			return n.Args[0], nil
		case called == "slices.Contains", called == "slices.Index":
			return nil, n.Args
		}
	}
	return nil, nil
}
