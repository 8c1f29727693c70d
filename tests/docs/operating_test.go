package docs

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// Every row of the tables names the tests that prove it, and these tests exist.
func TestOperatingIsShown(t *testing.T) {
	t.Parallel()
	data, err := os.ReadFile("../../docs/operations/operating.md")
	if err != nil {
		t.Fatal(err)
	}
	_, tables, _ := strings.Cut(string(data), "\n## What happens when")
	tables, _, _ = strings.Cut(tables, "\n## ")
	rows := 0
	for line := range strings.Lines(tables) {
		cells := strings.Split(strings.Trim(strings.TrimSpace(line), "|"), " | ")
		if !strings.HasPrefix(line, "| ") || cells[0] == " what happens" {
			continue
		}
		rows++
		if len(cells) != 3 {
			t.Errorf("want three cells: %s", line)
			continue
		}
		folder, named := "", 0
		for _, word := range regexp.MustCompile("`[^`]+`|Test\\w+").FindAllString(cells[2], -1) {
			if strings.HasPrefix(word, "`") {
				folder = strings.Trim(word, "`")
				continue
			}
			named++
			if !testsOf(t, folder)[word] {
				t.Errorf("%s: there is no %s in %s", cells[0], word, folder)
			}
		}
		if named == 0 {
			t.Errorf("%s: shown by no test", cells[0])
		}
	}
	if rows < 20 {
		t.Errorf("%d rows found", rows)
	}
}

// testsOf lists the tests of a package, whatever their build tags.
func testsOf(t *testing.T, folder string) map[string]bool {
	t.Helper()
	files, err := filepath.Glob(filepath.Join("../..", folder, "*_test.go"))
	if err != nil || len(files) == 0 {
		t.Errorf("%s: no tests there: %v", folder, err)
	}
	tests := map[string]bool{}
	for _, f := range files {
		file, err := parser.ParseFile(token.NewFileSet(), f, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for _, d := range file.Decls {
			if fn, ok := d.(*ast.FuncDecl); ok && fn.Recv == nil {
				tests[fn.Name.Name] = true
			}
		}
	}
	return tests
}
