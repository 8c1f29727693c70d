package gate

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var markdownLink = regexp.MustCompile(`\[([^]]*)\]\([^)]*\)`)

// TestPromisesAreShown: tests/PROMISES.md names existing tests for each row of the pages' tables of failures.
func TestPromisesAreShown(t *testing.T) {
	t.Parallel()
	all := testsByFolder(t)
	for _, section := range strings.Split(readPage(t, "tests/PROMISES.md"), "\n## ")[1:] {
		page, table, _ := strings.Cut(section, "\n")
		var listed []string
		for _, row := range tableRows(table) {
			listed = append(listed, row[0])
			names := namedTests(row[1])
			if len(names) == 0 && !strings.HasPrefix(row[1], openEnd) {
				t.Errorf("%s: shown by no test, and does not say so", row[0])
			}
			for _, n := range names {
				if folder, test, _ := strings.Cut(n, " "); !slices.Contains(all[folder], test) {
					t.Errorf("%s: there is no %s in %s", row[0], test, folder)
				}
			}
		}
		_, promised, _ := strings.Cut(readPage(t, page), "\n## What happens when")
		promised, _, _ = strings.Cut(promised, "\n## ")
		rows := tableRows(promised)
		if len(rows) < 10 {
			t.Errorf("%s: %d rows were read", page, len(rows))
		}
		for _, row := range rows {
			if what := markdownLink.ReplaceAllString(row[0], "$1"); !slices.Contains(listed, what) {
				t.Errorf("%s: %q is not in tests/PROMISES.md", page, what)
			}
		}
	}
}

func readPage(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(tree, name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
