package docs

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"
)

// shown matches the pictures on a page.
var shown = regexp.MustCompile(`(?:\]\(|src(?:set)?=")([^")\s]+\.png)`)

// Every picture on a page exists, and every existing picture is on a page.
func TestPictures(t *testing.T) {
	t.Parallel()
	pages, err := filepath.Glob("../../docs/*/*.md")
	if err != nil {
		t.Fatal(err)
	}
	seen := map[string]bool{}
	for _, page := range append(pages, "../../README.md", "../../docs/getting-started.md", "../../docs/concepts.md") {
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range shown.FindAllSubmatch(text, -1) {
			picture := filepath.Join(filepath.Dir(page), string(m[1]))
			seen[picture] = true
			if _, err := os.Stat(picture); err != nil {
				t.Errorf("%s: %v (make pictures takes them)", page, err)
			}
		}
	}
	all, err := filepath.Glob("../../docs/pictures/*")
	if err != nil || len(all) == 0 {
		t.Fatalf("no pictures: %v", err)
	}
	for _, picture := range all {
		if !seen[picture] {
			t.Errorf("%s is shown nowhere", picture)
		}
	}
}
