package development

import (
	"io/fs"
	"os"
	"regexp"
	"strings"
	"testing"
)

// Each row of nats.md names a workaround that its file has, and tests that "make test" runs.
func TestTheListOfQuirksIsTrue(t *testing.T) {
	root := os.DirFS("../..")
	read := func(path string) string {
		text, err := fs.ReadFile(root, path)
		if err != nil {
			t.Fatalf("%v: correct nats.md", err)
		}
		return string(text)
	}
	var tests strings.Builder
	for _, folder := range []string{"internal/bus", "internal/bus/embed"} {
		paths, _ := fs.Glob(root, folder+"/*_test.go")
		for _, path := range paths {
			if code := read(path); !strings.HasPrefix(code, "//go:build") {
				tests.WriteString(code)
			}
		}
	}
	workaround, test := regexp.MustCompile("`(\\w+)` in `(\\S+\\.go)`"), regexp.MustCompile("`(Test\\w+)`")
	_, rows, found := strings.Cut(read("docs/development/nats.md"), "---|\n")
	if !found {
		t.Fatal("nats.md has no table")
	}
	rows, _, _ = strings.Cut(rows, "\n\n")
	for row := range strings.Lines(rows) {
		named := workaround.FindStringSubmatch(row)
		if named == nil || !test.MatchString(row) {
			t.Errorf("name a workaround, its file and a test in this row of nats.md: %s", row)
			continue
		}
		if declared := regexp.MustCompile(`(?m)^(type|func( \(.*?\))?) ` + named[1] + `\b`); !declared.MatchString(read(named[2])) {
			t.Errorf("%s has no %s: correct nats.md", named[2], named[1])
		}
		for _, name := range test.FindAllStringSubmatch(row, -1) {
			if !strings.Contains(tests.String(), "\nfunc "+name[1]+"(") {
				t.Errorf("the bus has no test %s without a build tag: correct nats.md", name[1])
			}
		}
	}
}
