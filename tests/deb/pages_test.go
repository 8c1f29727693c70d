package deb

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
)

var (
	optionInHelp = regexp.MustCompile(`(?m)^ +(?:-\w, +)?(--[a-z0-9-]+)`)
	pluginOnPage = regexp.MustCompile("`(check_\\w+) HOST")
)

// build builds a program of the workspace.
func build(t *testing.T, module, main string) string {
	t.Helper()
	bin := filepath.Join(t.TempDir(), "program")
	if err := testkit.Build(bin, "../../"+module, main); err != nil {
		t.Fatal(err)
	}
	return bin
}

// include returns what go-md2man gets for a page. Paths in the page are relative to dir.
func include(t *testing.T, dir, page string) (string, error) {
	t.Helper()
	script, err := filepath.Abs("../../packaging/man/include.awk")
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), "awk", "-f", script, page)
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// manPage returns a manual page with the text that it includes.
func manPage(t *testing.T, name string) string {
	t.Helper()
	text, err := include(t, "../..", "packaging/man/"+name+".md")
	if err != nil {
		t.Fatalf("%s: %v\n%s", name, err, text)
	}
	return text
}

// shipped lists the plugins in a dmonitor-plugins binary.
func shipped(t *testing.T, bin string) []string {
	t.Helper()
	help, err := exec.Command(bin, "--help").Output()
	if err != nil {
		t.Fatal(err)
	}
	first, _, _ := strings.Cut(string(help), "\n")
	_, list, _ := strings.Cut(first, ": ")
	names := strings.Fields(list)
	if len(names) < 5 {
		t.Fatalf("plugins found in the help: %q", names)
	}
	return names
}

// TestInclude: tables become lists, links name their targets, examples stay as they are, and a missing page is an error.
func TestInclude(t *testing.T) {
	t.Parallel()
	want, err := os.ReadFile("testdata/included.txt")
	if err != nil {
		t.Fatal(err)
	}
	if got, err := include(t, "testdata", "page.txt"); err != nil || got != string(want) {
		t.Errorf("%v; got\n%s\nwant\n%s", err, got, want)
	}
	page, err := filepath.Abs("testdata/page.txt")
	if err != nil {
		t.Fatal(err)
	}
	if got, err := include(t, t.TempDir(), page); err == nil {
		t.Errorf("no error without the included page:\n%s", got)
	}
}

// TestPluginsPage: dmonitor-plugins(7) lists the included plugins and no others, and has every option of their --help.
func TestPluginsPage(t *testing.T) {
	t.Parallel()
	bin := build(t, "plugins", "./cmd/dmonitor-plugins")
	names, page := shipped(t, bin), manPage(t, "dmonitor-plugins.7")
	if listed := matches(pluginOnPage, page); !slices.Equal(listed, slices.Sorted(slices.Values(names))) {
		t.Errorf("the page lists %v, the program has %v", listed, names)
	}
	for _, name := range names {
		out, _ := exec.Command(bin, name, "--help").Output() // its exit code is 3
		options := matches(optionInHelp, string(out))
		if len(options) == 0 {
			t.Errorf("%s --help has no options:\n%s", name, out)
		}
		for _, o := range options {
			if !strings.Contains(page, "`"+o+"`") && !strings.Contains(page, "`"+o+" ") {
				t.Errorf("the page lacks %s of %s", o, name)
			}
		}
	}
}

// matches returns the distinct values of an expression's first group, sorted.
func matches(re *regexp.Regexp, text string) []string {
	var found []string
	for _, m := range re.FindAllStringSubmatch(text, -1) {
		found = append(found, m[1])
	}
	slices.Sort(found)
	return slices.Compact(found)
}

// TestDmonitorPages: dmonitor(8) has every command that --help lists, and dmonitor-config(5) every variable.
func TestDmonitorPages(t *testing.T) {
	t.Parallel()
	bin := build(t, "cmd/dmonitor", ".")
	for _, c := range []struct {
		page, mark string
		args       []string
		in         *regexp.Regexp
	}{
		{"dmonitor.8", "**", []string{"--help"}, regexp.MustCompile(`(?m)^  ([a-z]+)( |$)`)},
		{"dmonitor-config.5", "`", []string{"run", "--help"}, regexp.MustCompile(`(?m)^ +(DMONITOR_[A-Z_]+) `)},
	} {
		page := manPage(t, c.page)
		help, err := exec.Command(bin, c.args...).Output()
		if err != nil {
			t.Fatal(err)
		}
		found := c.in.FindAllStringSubmatch(string(help), -1)
		if len(found) < 8 {
			t.Fatalf("dmonitor %s: found only %q in\n%s", strings.Join(c.args, " "), found, help)
		}
		for _, m := range found {
			if !strings.Contains(page, c.mark+m[1]+c.mark) {
				t.Errorf("%s: %s is not there", c.page, m[1])
			}
		}
	}
}

// TestPluginArguments: both pages that describe the command explain how to pass arguments to the plugin, as its --help does.
func TestPluginArguments(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]string{
		"dmonitor.8":         "**plugin** [**--user** *NAME*] *TEST* *HOST* [**--** *ARGS*]\n",
		"dmonitor-plugins.7": "**dmonitor plugin** *TEST* *HOST* [**--** *ARGS*]\n",
	} {
		if !strings.Contains(manPage(t, name), want) {
			t.Errorf("%s lacks %q", name, want)
		}
	}
}
