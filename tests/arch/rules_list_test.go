package arch

import (
	"os"
	"regexp"
	"testing"
)

const rulesList = "internal/rules/doc.go"

// listedPackage matches a line of that list: a folder, and what its package is for.
var listedPackage = regexp.MustCompile(`(?m)^//\t(\S+) +\S`)

// The comment of internal/rules lists each package below it once, and no other.
func TestRulesAreListed(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("../../" + rulesList)
	if err != nil {
		t.Fatal(err)
	}
	tree, err := Load(os.DirFS("../../internal/rules"))
	if err != nil {
		t.Fatal(err)
	}
	exists := map[string]bool{}
	for _, f := range tree.Files {
		if f.Dir != "." {
			exists[f.Dir] = true
		}
	}
	listed := map[string]int{}
	for _, m := range listedPackage.FindAllStringSubmatch(string(text), -1) {
		listed[m[1]]++
		if !exists[m[1]] {
			t.Errorf("%s lists %s, which is no package: correct or remove its line", rulesList, m[1])
		}
	}
	for dir := range exists {
		if listed[dir] != 1 {
			t.Errorf("%s has %d lines for %s, want one under its subject", rulesList, listed[dir], dir)
		}
	}
}
