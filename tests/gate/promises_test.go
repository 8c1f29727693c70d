package gate

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const tree = "../.."

// openEnd is how the last cell of a row begins if no test proves the row.
const openEnd = "not shown"

var markdownLink = regexp.MustCompile(`\[([^]]*)\]\([^)]*\)`)

// TestPromisesAreShown: each row of tests/PROMISES.md names tests that exist, or says "not shown". Every fuzz target is there.
func TestPromisesAreShown(t *testing.T) {
	t.Parallel()
	all, named := testsByFolder(t), map[string]bool{}
	for _, row := range tableRows(readPage(t, "tests/PROMISES.md")) {
		what, shown := row[0], row[len(row)-1]
		names := namedTests(shown)
		if len(names) == 0 && !strings.HasPrefix(shown, openEnd) {
			t.Errorf("%s: shown by no test, and does not say so: %q", what, shown)
		}
		for _, n := range names {
			named[n] = true
			folder, test, _ := strings.Cut(n, " ")
			if !slices.Contains(all[folder], test) {
				t.Errorf("%s: there is no %s in %s", what, test, folder)
			}
		}
	}
	for folder, tests := range all {
		for _, test := range tests {
			if strings.HasPrefix(test, "Fuzz") && !named[folder+" "+test] {
				t.Errorf("tests/PROMISES.md does not say what %s in %s is for: add it to \"Input from outside\"", test, folder)
			}
		}
	}
}

// TestPromisesAreListed: each row in the pages' tables of promises is in tests/PROMISES.md.
func TestPromisesAreListed(t *testing.T) {
	t.Parallel()
	for _, p := range []struct {
		page, section string // without a section, the whole page counts
		least         int
	}{
		{"docs/operations/threat-model.md", "", 30},
		{"docs/operations/operating.md", "What happens when", 20},
		{"docs/guides/remote.md", "What happens when", 10},
	} {
		text := readPage(t, p.page)
		if p.section != "" {
			text = section(text, p.section)
		}
		rows, listed := tableRows(text), tableRows(section(readPage(t, "tests/PROMISES.md"), p.page))
		if len(rows) < p.least {
			t.Errorf("%s: %d rows were read", p.page, len(rows))
		}
		for _, row := range rows {
			what := markdownLink.ReplaceAllString(row[0], "$1")
			if !slices.ContainsFunc(listed, func(l []string) bool { return l[0] == what }) {
				t.Errorf("%s: %q is not in tests/PROMISES.md", p.page, what)
			}
		}
	}
}

// section returns the text from a heading of the second level to the next one.
func section(page, heading string) string {
	_, text, _ := strings.Cut(page, "\n## "+heading)
	text, _, _ = strings.Cut(text, "\n## ")
	return text
}

func readPage(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(tree, name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// TestNamedTests: namedTests finds the tests in a cell.
func TestNamedTests(t *testing.T) {
	t.Parallel()
	rows := tableRows("text\n| a | b |\n|---|---|\n| x | `pkg/a` TestOne, FuzzTwo, `pkg/b` TestThree |\n\n| y | not shown: why |\n")
	if len(rows) != 2 || rows[0][0] != "x" {
		t.Fatalf("%q", rows)
	}
	want := []string{"pkg/a TestOne", "pkg/a FuzzTwo", "pkg/b TestThree"}
	if got := namedTests(rows[0][1]); !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

// tableRows returns the cells of the rows of all tables, without their headings.
func tableRows(page string) (rows [][]string) {
	for line := range strings.Lines(page) {
		line = strings.TrimSpace(line)
		switch {
		case strings.HasPrefix(line, "|--"): // the line before was the heading
			rows = rows[:max(0, len(rows)-1)]
		case strings.HasPrefix(line, "| "):
			rows = append(rows, strings.Split(strings.TrimSuffix(strings.TrimPrefix(line, "| "), " |"), " | "))
		}
	}
	return rows
}

var testWord = regexp.MustCompile("`[^`]+`|\\b(?:Test|Fuzz)[A-Z]\\w*")

// namedTests reads "`folder` TestA, TestB, `other` FuzzC" as "folder TestA" and so on.
func namedTests(cell string) (names []string) {
	folder := ""
	for _, word := range testWord.FindAllString(cell, -1) {
		if rest, ok := strings.CutPrefix(word, "`"); ok {
			folder = strings.TrimSuffix(rest, "`")
			continue
		}
		names = append(names, folder+" "+word)
	}
	return names
}

// testsByFolder lists the names of all tests and fuzz targets of the tree, whatever their build tags.
func testsByFolder(t *testing.T) map[string][]string {
	t.Helper()
	all := map[string][]string{}
	err := filepath.WalkDir(tree, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		name := d.Name()
		if d.IsDir() && path != tree && (strings.HasPrefix(name, ".") || name == "testdata" || name == "dist" || name == "bin") {
			return filepath.SkipDir
		}
		if d.IsDir() || !strings.HasSuffix(name, "_test.go") {
			return nil
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		folder, err := filepath.Rel(tree, filepath.Dir(path))
		if err != nil {
			return err
		}
		for _, decl := range file.Decls {
			if fn, ok := decl.(*ast.FuncDecl); ok && fn.Recv == nil && testWord.MatchString(fn.Name.Name) {
				all[filepath.ToSlash(folder)] = append(all[filepath.ToSlash(folder)], fn.Name.Name)
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}
