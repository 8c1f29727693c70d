package child

import (
	"bytes"
	"io"
	"os/exec"
	"strings"
	"testing"
	"time"
)

// slowWriter stands still for longer than any grace of these tests, before it takes its first bytes.
type slowWriter struct{ text []byte }

func (w *slowWriter) Write(p []byte) (int, error) {
	if len(w.text) == 0 {
		<-time.After(300 * time.Millisecond)
	}
	w.text = append(w.text, p...)
	return len(p), nil
}

// runScript returns when a script has ended. What it has left behind is killed at the end of the test.
//
// The tests that call it don't run in parallel: a process that another test is starting holds all pipes for a moment.
func runScript(t *testing.T, script string, stdout, stderr io.Writer) *Outputs {
	t.Helper()
	outputs, err := NewOutputs(stdout, stderr)
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), "/bin/sh", "-c", script)
	cmd.Stdout, cmd.Stderr, cmd.SysProcAttr = outputs.Stdout, outputs.Stderr, Attributes()
	if err := cmd.Run(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = KillGroup(cmd.Process.Pid) })
	return outputs
}

// The output is complete although the time is over before it is read.
func TestOutputsWhenLate(t *testing.T) {
	var stdout, stderr slowWriter
	complete := runScript(t, "yes | head -c 50000; echo sorry >&2", &stdout, &stderr).Finish(0)
	if !complete || string(stdout.text) != strings.Repeat("y\n", 25000) || string(stderr.text) != "sorry\n" {
		t.Errorf("complete: %v, with %d bytes and the error output %q", complete, len(stdout.text), stderr.text)
	}
}

// Finish waits for a process that ends in time.
func TestOutputsOfWhatEndsLater(t *testing.T) {
	var stdout bytes.Buffer
	complete := runScript(t, "echo first; (sleep 0.2; echo second) &", &stdout, io.Discard).Finish(time.Hour)
	if !complete || stdout.String() != "first\nsecond\n" {
		t.Errorf("complete: %v, with %q", complete, stdout.String())
	}
}

// A process that is left behind doesn't delay the end, whether it is silent or never stops printing.
func TestOutputsOfWhatIsLeftBehind(t *testing.T) {
	for _, left := range []string{"sleep 3600", "sleep 3600 >/dev/null", "sleep 3600 2>/dev/null", "yes >&2"} {
		var stdout bytes.Buffer
		complete := runScript(t, "echo first; "+left+" &", &stdout, io.Discard).Finish(10 * time.Millisecond)
		if complete || stdout.String() != "first\n" {
			t.Errorf("%s: complete: %v, with %q", left, complete, stdout.String())
		}
	}
}
