package docs

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/rules/problem/problemtest"
)

// files returns the text of the project's files whose paths match.
func files(t *testing.T, pattern string) map[string]string {
	t.Helper()
	tree, wanted, found := os.DirFS("../.."), regexp.MustCompile(pattern), map[string]string{}
	err := fs.WalkDir(tree, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || !wanted.MatchString(name) || strings.HasSuffix(name, "_test.go") {
			return err
		}
		text, err := fs.ReadFile(tree, name)
		found[name] = string(text)
		return err
	})
	if err != nil || len(found) == 0 {
		t.Fatalf("%s: %d files: %v", pattern, len(found), err)
	}
	return found
}

const product = `^(cmd|internal|pkg|plugins|services)/.*\.(go|html)$`

// The web page links each problem of the table, and each kind of trouble, to a heading that the runbook has once.
func TestRunbookHasEveryProblem(t *testing.T) {
	t.Parallel()
	headings := map[problem.Anchor]int{}
	for _, m := range heading.FindAllStringSubmatch(runbook(t), -1) {
		headings[problem.Anchor(slug(m[1]))]++
	}
	var kinds []string
	for _, text := range files(t, `^pkg/events/.*\.go$`) {
		for _, m := range regexp.MustCompile(`TroubleKind = "(.+?)"`).FindAllStringSubmatch(text, -1) {
			kinds = append(kinds, m[1])
		}
	}
	if len(kinds) < 9 {
		t.Errorf("only these kinds of trouble were found: %q", kinds)
	}
	for _, code := range problemtest.Codes(t) {
		kinds = append(kinds, code.Row().Kind)
	}
	for _, kind := range kinds {
		if anchor := problem.Runbook(kind); headings[anchor] != 1 {
			t.Errorf("%s: the runbook has %d headings #%s, want 1", kind, headings[anchor], anchor)
		}
	}
}

// The runbook also has a heading for each problem that status finds by itself.
func TestRunbookHasEveryFinding(t *testing.T) {
	t.Parallel()
	page := runbook(t)
	word := regexp.MustCompile(`What: +"([A-Z ]+)"`)
	seen := map[string]bool{}
	for name, text := range files(t, product) {
		for _, m := range word.FindAllStringSubmatch(text, -1) {
			seen[m[1]] = true
			if !strings.Contains(page, "\n### "+m[1]+"\n") {
				t.Errorf("%s reports %s, and the runbook has no heading for it", name, m[1])
			}
		}
	}
	if len(seen) < 15 {
		t.Errorf("only these were found: %v", seen)
	}
}

func runbook(t *testing.T) string {
	t.Helper()
	return files(t, `^docs/operations/runbook\.md$`)["docs/operations/runbook.md"]
}

// A message that names a page finds it.
func TestMessagesNameExistingPages(t *testing.T) {
	t.Parallel()
	pages := files(t, `^docs/.*\.md$`)
	for name, text := range files(t, product+`|^packaging/`) {
		for _, page := range regexp.MustCompile(`\bdocs/[\w/-]+\.md`).FindAllString(text, -1) {
			if pages[page] == "" {
				t.Errorf("%s names %s, which doesn't exist", name, page)
			}
		}
	}
}

// The index lists every page. The pages describe today's product: they name no test, and only one of them names earlier releases.
func TestPagesAreAManual(t *testing.T) {
	t.Parallel()
	pages := files(t, `^(docs/.*|README|SECURITY|packaging/man/.*)\.md$`)
	test := regexp.MustCompile(`\b(Test|Fuzz)[A-Z]\w+`)
	earlier := regexp.MustCompile(`(?i)\b(old|older) (nodes?|mailers?|versions?|releases?)\b|\b(last|first|earlier) release\b|\bupgraded (machine|node)s?\b|74aaddf|11b348a7|7f51d746`)
	for name, text := range pages {
		if inDocs, ok := strings.CutPrefix(name, "docs/"); ok && inDocs != "README.md" && !strings.Contains(pages["docs/README.md"], "]("+inDocs+")") {
			t.Errorf("%s is not in the index", name)
		}
		if path.Dir(name) == "docs/development" { // Contributors need both.
			continue
		}
		if found := test.FindString(text); found != "" {
			t.Errorf("%s names %s; that belongs in tests/PROMISES.md", name, found)
		}
		if found := earlier.FindString(strings.Join(strings.Fields(text), " ")); found != "" && path.Base(name) != "upgrading.md" {
			t.Errorf("%s says %q; that belongs on the page about upgrading", name, found)
		}
	}
}
