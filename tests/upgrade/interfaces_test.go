//go:build upgrade

package upgrade

import (
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// What the help of a command lists.
var (
	commandList   = regexp.MustCompile(`(?s)\n(?:Commands|Every day):\n.*`) // From format 6 on, the first list has groups.
	listedCommand = regexp.MustCompile(`(?m)^  ([a-z][a-z -]*?)(?: [<\[(].*|  .*)?$`)
	listedFlag    = regexp.MustCompile(`(?m)^ +(?:(-\w), )?(--[a-z][a-z0-9-]*)`)
	variable      = regexp.MustCompile(`\bDMONITOR_[A-Z0-9_]*[A-Z0-9]\b`)
)

// Today's program accepts all commands and flags that the help of the last release lists, and its help has the same variables.
func TestInterfacesOnTheCommandLine(t *testing.T) {
	t.Parallel()
	today := rig.Binary(t)
	old, flags := rig.ReleasedBinary(t, lastRelease), 0
	commands := []string{""}
	for i := 0; i < len(commands); i++ {
		args := append(strings.Fields(commands[i]), "--help") // So no command runs, whatever follows.
		was, err := exec.Command(old, args...).CombinedOutput()
		if err != nil {
			t.Fatalf("the release's dmonitor %v: %v\n%s", args, err, was)
		}
		is, err := exec.Command(today, args...).CombinedOutput()
		if err != nil {
			t.Errorf("dmonitor %v: %v\n%s", args, err, is)
		}
		for _, name := range variable.FindAllString(string(was), -1) {
			if commands[i] == "run" && !slices.Contains(variable.FindAllString(string(is), -1), name) {
				t.Errorf("dmonitor %v doesn't list %s", args, name)
			}
		}
		for _, m := range listedFlag.FindAllStringSubmatch(string(was), -1) {
			for flag := range strings.FieldsSeq(m[1] + " " + m[2]) {
				flags++
				if out, _ := exec.Command(today, append(args, flag)...).CombinedOutput(); strings.Contains(string(out), "unknown flag") {
					t.Errorf("dmonitor %s: %s", commands[i], out)
				}
			}
		}
		below := commandList.FindString(string(was))
		for _, m := range listedCommand.FindAllStringSubmatch(below, -1) {
			if !slices.Contains(commands, m[1]) {
				commands = append(commands, m[1])
			}
		}
	}
	t.Logf("%d flags of %q", flags, commands)
	if len(commands) < 20 || flags < 100 {
		t.Error("that is too few: the release's help wasn't understood")
	}
}
