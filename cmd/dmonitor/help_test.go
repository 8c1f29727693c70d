package main

import (
	"io"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"github.com/dmonitor/dmonitor/internal/proc"
)

var (
	helpTitle   = regexp.MustCompile(`(?m)^[A-Z][a-z ]+:$`)
	helpExample = regexp.MustCompile(`(?m)^ +dmonitor ((?:.*\\\n)*.*)`)
	exampleWord = regexp.MustCompile(`"[^"]*"|'[^']*'|[^\s\\]+`)
)

// helpIn80Columns returns what a command prints for --help.
func helpIn80Columns(t *testing.T, command ...string) string {
	t.Helper()
	t.Setenv("COLUMNS", "80")
	var out strings.Builder
	a := &app{ctx: t.Context(), stdout: &out, stderr: &out}
	if code := a.main(append(command, "--help")); code != proc.ExitFine {
		t.Fatalf("%v: exit code %d: %s", command, code, &out)
	}
	return out.String()
}

// silentParser returns the program's parser, which runs no command.
func silentParser(t *testing.T, c *commands) *kong.Kong {
	t.Helper()
	a := &app{ctx: t.Context(), stdout: io.Discard, stderr: io.Discard}
	parser, err := a.parser(c, func(int) {})
	if err != nil {
		t.Fatal(err)
	}
	return parser
}

// Each command is in one of four groups, with one line of 80 columns at most, and status comes first.
func TestHelpHasGroups(t *testing.T) {
	help := helpIn80Columns(t)
	want := []string{"Flags:", "Every day:", "Configuring:", "On call:", "The cluster:"}
	if got := helpTitle.FindAllString(help, -1); !slices.Equal(got, want) {
		t.Errorf("the titles are %q, want %q", got, want)
	}
	if !strings.Contains(help, "Every day:\n  status ") {
		t.Errorf("status is not the first command:\n%s", help)
	}
	for _, command := range silentParser(t, &commands{}).Model.Children {
		if command.Group == nil || !slices.Contains(helpGroups, *command.Group) {
			t.Errorf("%s needs the tag group, with a key of helpGroups", command.Name)
		}
		if !command.Hidden && !strings.Contains(help, command.Help) {
			t.Errorf("the help of %s doesn't fit on its line", command.Name)
		}
	}
	if help := helpIn80Columns(t, "creds"); !strings.Contains(help, "\nCommands:\n") {
		t.Errorf("the commands of creds have a group's title:\n%s", help)
	}
}

// The most used commands print an example, and their examples fit in 80 columns.
func TestHelpHasExamples(t *testing.T) {
	const mostUsed = "status why outages try silence report add checks validate apply plugin ack oncall whom notify alert backup setup"
	for name := range strings.FieldsSeq(mostUsed) {
		examples := strings.Join(helpExample.FindAllString(helpIn80Columns(t, name), -1), "\n")
		if !strings.Contains(examples, "dmonitor "+name) {
			t.Errorf("%s has no example", name)
		}
		for line := range strings.SplitSeq(examples, "\n") {
			if len(line) > 80 {
				t.Errorf("%q has %d columns", line, len(line))
			}
		}
	}
}

// The program's parser accepts each example in the help of any command.
func TestHelpExamplesParse(t *testing.T) {
	t.Parallel()
	examples := examplesBelow(silentParser(t, &commands{}).Model.Node)
	if len(examples) < 30 {
		t.Errorf("found only %q", examples)
	}
	for _, example := range examples {
		var c commands
		if _, err := silentParser(t, &c).Parse(c.prepare(exampleArgs(example))); err != nil {
			t.Errorf("dmonitor %s: %v", example, err)
		}
	}
}

// examplesBelow returns the examples of a command and of all commands below it, without the program's name.
func examplesBelow(command *kong.Node) (examples []string) {
	for _, m := range helpExample.FindAllStringSubmatch(command.Detail, -1) {
		examples = append(examples, m[1])
	}
	for _, child := range command.Children {
		examples = append(examples, examplesBelow(child)...)
	}
	return examples
}

// exampleArgs returns the arguments that a shell would pass.
func exampleArgs(example string) (args []string) {
	command, _, _ := strings.Cut(example, " > ")
	for _, word := range exampleWord.FindAllString(command, -1) {
		args = append(args, strings.Trim(word, `"'`))
	}
	return args
}

func TestHelpShowsAFirstCheck(t *testing.T) {
	if help := helpIn80Columns(t); !strings.Contains(help, "dmonitor add https://") {
		t.Error(help)
	}
}

func TestHelpHasFlagsBeforeVariables(t *testing.T) {
	for _, command := range []string{"run", "bus", "prober"} {
		help := helpIn80Columns(t, command)
		if _, rest, _ := strings.Cut(help, "\nFlags:"); !strings.Contains(rest, "DMONITOR_LOG_FORMAT") {
			t.Errorf("%s has no variables after its flags", command)
		}
		for line := range strings.SplitSeq(help, "\n") {
			if len(line) > 80 {
				t.Errorf("%s: %q has %d columns", command, line, len(line))
			}
		}
	}
}
