package natstext

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	_ "github.com/nats-io/nats-server/v2/server" // With another version, Go runs the tests again instead of using its cache.
)

func parse(t *testing.T, path string) *ast.File {
	t.Helper()
	f, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
	if err != nil {
		t.Fatalf("%v; if the server has renamed the file, correct the table in natstext.go", err)
	}
	return f
}

// stringsIn returns the strings in some code. Comments don't count.
func stringsIn(code ast.Node) (all []string) {
	for n := range ast.Preorder(code) {
		if lit, ok := n.(*ast.BasicLit); ok && lit.Kind == token.STRING {
			text, _ := strconv.Unquote(lit.Value)
			all = append(all, text)
		}
	}
	return all
}

// table reads the phrases from this package's source, so that none can be left out. It refuses words outside the table.
func table(t *testing.T) map[string]Phrase {
	t.Helper()
	all := map[string]Phrase{}
	word := regexp.MustCompile(`[A-Za-z]{2}`)
	paths, _ := filepath.Glob("*.go")
	for _, path := range slices.DeleteFunc(paths, func(path string) bool { return strings.HasSuffix(path, "_test.go") }) {
		ast.Inspect(parse(t, path), func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.ImportSpec:
				return false
			case *ast.ValueSpec:
				p, ok := row(n)
				if ok {
					all[n.Names[0].Name] = p
				}
				return !ok
			case *ast.BasicLit:
				if n.Kind == token.STRING && word.MatchString(n.Value) {
					t.Errorf(`%s has %s outside the table: write Name = Phrase{"file.go", "text"}`, path, n.Value)
				}
			}
			return true
		})
	}
	if all["StillRecovering"] != StillRecovering {
		t.Fatal("this test can't read the table any more")
	}
	return all
}

// row returns the phrase that a line such as Name = Phrase{"file.go", "text"} declares.
func row(line *ast.ValueSpec) (Phrase, bool) {
	texts := stringsIn(line)
	if len(texts) != 2 || !strings.HasSuffix(texts[0], ".go") {
		return Phrase{}, false
	}
	return Phrase{texts[0], texts[1]}, true
}

func TestTheServerHasEachPhrase(t *testing.T) {
	out, err := exec.CommandContext(t.Context(), "go", "list", "-m", "-f", "{{.Dir}}", "github.com/nats-io/nats-server/v2").Output()
	if err != nil {
		t.Fatalf("find the server's source: %v", err)
	}
	folder := filepath.Join(strings.TrimSpace(string(out)), "server")
	source := map[string][]string{}
	for name, p := range table(t) {
		for file := range strings.FieldsSeq(p.files) {
			if source[file] == nil {
				source[file] = stringsIn(parse(t, filepath.Join(folder, file)))
			}
			if !slices.ContainsFunc(source[file], func(text string) bool { return strings.Contains(text, p.text) }) {
				t.Errorf("%s has no string with %q. Compare it with the earlier version to find the new words or the new file, and correct %s in "+
					`natstext.go. See "Update NATS" in docs/development/recipes.md`, filepath.Join(folder, file), p.text, name)
			}
		}
	}
}

func TestVerbs(t *testing.T) {
	got := regexp.MustCompile(FromMember.Pattern()).FindStringSubmatch("10.0.0.1:2929 - rid:12 - Route Error")
	if len(got) < 2 || got[1] != "10.0.0.1:2929" {
		t.Errorf("the address is in %q", got)
	}
	if FromMember.In("10.0.0.1:4222 - cid:12 - Error") {
		t.Error("a client counts as a member")
	}
}
