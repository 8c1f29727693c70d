package rig

import (
	"regexp"
	"strings"
	"testing"
)

// Typed is a command on a page of the manual.
type Typed struct {
	On      string // the machine in its prompt
	Command string
	Shown   []string // the lines that the page shows below it
}

var prompt = regexp.MustCompile(`^(\w+)# (.*)`)

// Session returns the commands of the examples that begin with a prompt.
func Session(t testing.TB, page string) (all []Typed) {
	t.Helper()
	for _, e := range Examples(t, page) {
		if !prompt.MatchString(e.Text) {
			continue
		}
		for line := range strings.Lines(e.Text) {
			if m := prompt.FindStringSubmatch(line); m != nil {
				all = append(all, Typed{On: m[1], Command: m[2]})
			} else {
				all[len(all)-1].Shown = append(all[len(all)-1].Shown, line)
			}
		}
	}
	return all
}

// Shows reports whether the output has the shown lines, in their order. The width of columns doesn't count, and … stands for any text.
func Shows(shown []string, output string) bool {
	var patterns []string
	for _, line := range shown {
		words := strings.Fields(regexp.QuoteMeta(line))
		patterns = append(patterns, strings.ReplaceAll(strings.Join(words, ` +`), "…", `[^\n]*`))
	}
	return regexp.MustCompile("(?s)" + strings.Join(patterns, ".*")).MatchString(output)
}
