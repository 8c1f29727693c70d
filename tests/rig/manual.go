package rig

import (
	"io/fs"
	"net/url"
	"os"
	"path"
	"regexp"
	"strings"
	"testing"
)

// linksBySuffix finds the links of a page.
var linksBySuffix = map[string]*regexp.Regexp{
	".html": regexp.MustCompile(`<\w+[^<>]* (?:href|src|action)="([^"]*)"`),
	".md":   regexp.MustCompile(`\]\(([^)\s]+)\)`),
}

// WantWholeManual fails the test if a page in a folder links to a file that the folder lacks, or to a missing anchor in HTML, or loads
// something from another server.
func WantWholeManual(t testing.TB, dir string) {
	t.Helper()
	root, err := os.OpenRoot(dir) // It follows no symbolic link out of the folder.
	must(t, err)
	defer root.Close()
	count := 0
	must(t, fs.WalkDir(root.FS(), ".", func(page string, _ fs.DirEntry, err error) error {
		links := linksBySuffix[path.Ext(page)]
		if err != nil || links == nil {
			return err
		}
		text, err := root.ReadFile(page)
		for _, m := range links.FindAllStringSubmatch(string(text), -1) {
			count++
			isOnlyFollowed := strings.HasPrefix(m[0], "<a ") || strings.HasPrefix(m[0], "]")
			if isOnlyFollowed && strings.Contains(m[1], "://") {
				continue
			}
			if !leadsSomewhere(root, page, m[1]) {
				t.Errorf("%s: %s is not in %s", page, m[1], dir)
			}
		}
		return err
	}))
	if count < 1000 {
		t.Errorf("%s has only %d links", dir, count)
	}
}

func leadsSomewhere(root *os.Root, page, link string) bool {
	to, err := url.Parse(link)
	if err != nil || to.Host != "" || path.IsAbs(to.Path) {
		return false
	}
	if to.Path != "" {
		page = path.Join(path.Dir(page), to.Path)
	}
	text, err := root.ReadFile(page)
	if to.Fragment != "" && path.Ext(page) == ".html" {
		return strings.Contains(string(text), ` id="`+to.Fragment+`"`)
	}
	return err == nil
}
