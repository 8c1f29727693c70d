package setup

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
)

// Cause says why a command has failed, where setup must know more than the exit code says. The two may be of different releases, so the
// values never change.
type Cause string

// The causes that setup acts on.
const (
	NoPerson        Cause = "no-person"         // of dmonitor login
	NothingToForget Cause = "nothing-to-forget" // of dmonitor nodes forget
)

// IsCaller reports whether one of setup's scripts runs a command. scripts/common.sh sets the variable.
func IsCaller(environ []string) bool { return slices.Contains(environ, "IN_DMONITOR_SETUP=1") }

// Report prints the cause for setup. It prints nothing if somebody else runs the command.
func (c Cause) Report(stderr io.Writer, environ []string) {
	if IsCaller(environ) {
		fmt.Fprintln(stderr, causeMark+string(c))
	}
}

const causeMark = "dmonitor-setup-cause="

// scriptError is the failure of a script.
type scriptError struct {
	text  string
	cause Cause // empty if no command has reported one
}

func (e scriptError) Error() string { return e.text }

// newScriptError separates the cause from what a script has printed for people.
func newScriptError(stderr string) (e scriptError) {
	var text strings.Builder
	for line := range strings.Lines(stderr) {
		if cause, ok := strings.CutPrefix(line, causeMark); ok {
			e.cause = Cause(strings.TrimSpace(cause))
		} else {
			text.WriteString(line)
		}
	}
	e.text = text.String()
	return e
}

// causeOf returns why a script has failed; empty if it hasn't, or for another reason.
func causeOf(err error) Cause {
	failed, _ := errors.AsType[scriptError](err)
	return failed.cause
}
