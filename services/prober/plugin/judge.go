package plugin

import (
	"bytes"
	"cmp"
	"fmt"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/dmonitor/dmonitor/internal/base/child"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/prober/retry"
)

// Limits of a plugin's stored output, in bytes. The rest is read and discarded.
const (
	maxStdout = events.MaxOutput
	maxStderr = 4 << 10
)

// Seen is how one run of a plugin ended and what it wrote: everything that Judge needs.
type Seen struct {
	Plugin   string         // its name, without "check_"
	TimedOut time.Duration  // the timeout after which the plugin was killed; 0 if it ended by itself
	NotRun   error          // why the plugin could not be started; nil if it was
	Exit     int            // its exit code, if Signal is 0
	Signal   syscall.Signal // the signal that ended it, 0 if it exited
	Stdout   []byte         // at most events.MaxOutput bytes
	Stderr   []byte         // at most 4 KiB
	Cut      bool           // standard output was longer than Stdout
	Limits   child.Limits   // in force during the run
	Resident uint64         // the maximum memory in bytes of the plugin, or of a child that it has waited for; 0 if unknown
	Crowded  bool           // when it ended, there were about as many processes as the limit allows

	// ChildKilled is set if a shell has reported a killed child, and the kernel has lately killed a process for lack of memory.
	ChildKilled bool
}

// Verdict is the result of a run.
type Verdict struct {
	Status events.Status
	Output string // the first line without perfdata, or why there is none; one line
	Detail string // further lines, and what the plugin wrote to standard error
	Perf   []events.Perf
	Probe  *events.Probe // only from an included plugin
	Reply  string        // see events.Result.Reply

	AwaitsBeat bool // see events.Result.AwaitsBeat

	// Repeatable is set if the plugin has failed, and says that running it for the other addresses of the name is harmless.
	Repeatable bool
	// Retry says whether a run that has failed may be tried again.
	Retry retry.Advice
}

// Judge returns the result of a run. The first matching row decides:
//
//	it has reached a limit of this node, and there is evidence          unknown
//	past the timeout                                                    timeout
//	the kernel has killed it, or one of its children                    unknown
//	first line is exactly "OK"                                          ok, whatever the exit code
//	first word is "FAIL"                                                fail, whatever the exit code
//	not started; exit code 126 or 127; ended by a signal                unknown
//	an agent's plugin says that the agent doesn't answer                fail, whatever the exit code
//	exit code 1, and Java's runtime reports that it could not start     unknown
//	nothing but white space on standard output                          unknown
//	exit code 1, first word such as "Error", and no "WARNING"           fail
//	exit code 0, 1, 2, 3                                                ok, warning, fail, unknown
//	any other exit code                                                 unknown
//
// Lines and words are what people see. Colours and other terminal escape sequences, byte order marks and zero-width
// characters don't count, and UTF-16 with a mark is read as text. FAIL may follow empty lines, blanks and punctuation. Punctuation after
// it doesn't belong to the word: "[FAIL] no route" and "FAIL: no route" mean FAIL, "FAILED" and "FAIL-SAFE" don't. OK must be
// the first line: if anything visible is beside or above it, the exit code decides.
func Judge(s Seen) Verdict {
	if s.NotRun != nil {
		return Verdict{Status: events.Unknown, Output: oneLine(s.NotRun.Error())}
	}
	s = s.withAgentsReason()
	stdout := s.Stdout
	if s.Cut {
		stdout = cutRune(stdout)
	}
	text := clean(stdout)
	visible, more, perf := split(strings.TrimLeft(text, " \t\n"), s.Cut)
	visible = headline(visible, more)
	v := Verdict{Detail: detail(more, clean(s.Stderr), s.Cut), Perf: parsePerf(perf)}
	var why string
	v.Status, why = status(s, text, visible)
	v.Output = output(visible, why)
	return v
}

// status applies Judge's table. Visible is the line that people see. Why is empty if the plugin's own output is enough.
func status(s Seen, text, visible string) (st events.Status, why string) {
	line, _, _ := strings.Cut(text, "\n")
	limit := s.limit()
	switch {
	case limit != "":
		return events.Unknown, limit
	case s.TimedOut > 0:
		return events.Timeout, fmt.Sprintf("no answer within %v", s.TimedOut)
	case s.Signal == syscall.SIGKILL:
		return events.Unknown, "killed by " + signalName(s.Signal) + ", perhaps because this node is short of memory"
	case s.ChildKilled:
		return events.Unknown, "one of its processes was killed, and this node is short of memory"
	case withoutInvisible(line) == "OK":
		return events.OK, ""
	case beginsWithFail(visible), s.lacksAgent(s.Stdout):
		return events.Fail, ""
	case s.Exit == 1 && s.Signal == 0 && (shows(s.Stdout, signsOfJavaFailure) || shows(s.Stderr, signsOfJavaFailure)):
		return events.Unknown, "it needs Java, which could not start on this node"
	}
	if why := noVerdict(s); why != "" {
		return events.Unknown, cmp.Or(s.limitOfFiles(), why)
	}
	if s.Exit == 1 && reportsError(visible) {
		return events.Fail, ""
	}
	if visible == "" {
		why = fmt.Sprintf("no text, exit code %d", s.Exit)
	}
	return [...]events.Status{events.OK, events.Warning, events.Fail, events.Unknown}[s.Exit], why
}

// noVerdict returns why a run that ended by itself has no valid result; empty if its exit code is from 0 to 3, and counts.
func noVerdict(s Seen) string {
	switch {
	case s.Signal != 0:
		return "killed by " + signalName(s.Signal)
	case s.Exit == 126:
		return "exit code 126: something in it could not be executed"
	case s.Exit == 127:
		return "exit code 127: something it needs was not found"
	case len(bytes.TrimSpace(s.Stdout)) == 0:
		return fmt.Sprintf("no output, exit code %d", s.Exit)
	case s.Exit < 0 || s.Exit > 3:
		return fmt.Sprintf("exit code %d is undefined (0 ok, 1 warning, 2 fail, 3 unknown)", s.Exit)
	}
	return ""
}

// output returns the line for people: why the plugin's result doesn't count, if so, and then its own first line.
func output(visible, why string) string {
	switch {
	case why == "":
		return limit(visible, 3*maxStdout)
	case visible == "":
		return why
	default:
		return limit(why+"; it said: "+visible, 3*maxStdout)
	}
}

// detail joins the further lines and standard error.
func detail(more, stderr string, cut bool) string {
	if cut {
		more += fmt.Sprintf("\n[discarded the output after %d bytes]", maxStdout)
	}
	if stderr = strings.TrimSpace(stderr); stderr != "" {
		more += "\nstandard error: " + stderr
	}
	return strings.TrimPrefix(more, "\n")
}

// oneLine prepares an error for Output; it may quote a plugin's file.
func oneLine(s string) string {
	return limit(strings.ReplaceAll(clean([]byte(s)), "\n", " "), 3*maxStdout)
}

func limit(s string, most int) string {
	if len(s) <= most {
		return s
	}
	return string(cutRune([]byte(s[:most])))
}

func signalName(s syscall.Signal) string {
	if name := unix.SignalName(s); name != "" {
		return fmt.Sprintf("signal %d (%s)", int(s), name)
	}
	return fmt.Sprintf("signal %d", int(s))
}
