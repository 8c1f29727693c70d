package plugins

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/plugins/frames"
	"github.com/dmonitor/dmonitor/plugins/internal/printable"
)

// The exit codes, as Nagios plugins mean them.
const (
	exitOK = iota
	exitWarning
	exitFail
	exitUnknown
)

// Limits of what is printed, in bytes. A line is for people who read a mail on a phone.
const (
	maxText   = 300 // the first line without its perfdata
	maxQuoted = printable.MaxQuoted
	maxLine   = 160 // a line of detail
	maxLines  = 40
)

// outcome is the result of a run and its text.
type outcome struct {
	exit   int
	text   string   // one line, without the status and without perfdata
	perf   []string // label=value;warn;crit;min;max
	detail []string // further lines

	overLimit bool      // it fails only because of a limit in the options, such as that of the response time
	evidence  *evidence // may be nil
	advice    frames.Advice
}

func good(format string, a ...any) outcome {
	return outcome{exit: exitOK, text: fmt.Sprintf(format, a...)}
}

func fail(format string, a ...any) outcome {
	return outcome{exit: exitFail, text: fmt.Sprintf(format, a...)}
}

func unknown(format string, a ...any) outcome {
	return outcome{exit: exitUnknown, text: fmt.Sprintf(format, a...)}
}

// broken converts an error into an outcome: unknown if it is this node's own, otherwise a fail of the host.
func broken(err error) outcome {
	if isOwn(err) {
		return unknown("this node can't tell: %v", err)
	}
	return fail("%v", err)
}

// String returns the output: a line whose first word is FAIL only for exitFail, and the details.
func (o outcome) String() string {
	var b strings.Builder
	b.WriteString([...]string{"", "WARNING ", "FAIL ", "UNKNOWN "}[o.exit])
	b.WriteString(clean(o.text, maxText))
	if len(o.perf) > 0 {
		b.WriteString(" | " + strings.Join(o.perf, " "))
	}
	b.WriteByte('\n')
	for _, line := range o.detail[:min(len(o.detail), maxLines)] {
		b.WriteString(clean(line, maxLine) + "\n")
	}
	return b.String()
}

func (o outcome) print(w io.Writer) int {
	b := make([]byte, 0, 512)
	if o.evidence != nil {
		b = o.evidence.appendJSON(b)
	}
	b = frames.AddAdvice(b, o.advice)
	if len(b) > 0 {
		b = append(slices.Insert(b, 0, frames.EvidenceMark), '\n')
	}
	if _, err := w.Write(append(b, o.String()...)); err != nil {
		return exitUnknown
	}
	return o.exit
}

func clean(s string, limit int) string { return printable.Clean(s, limit) }

func quote(s string) string { return printable.Quote(s) }

// fineSpan formats a short duration: "0.4 ms", "12 ms", "3.2 s".
func fineSpan(d time.Duration) string {
	ms := float64(d) / float64(time.Millisecond)
	switch {
	case ms < 9.95:
		return fmt.Sprintf("%.1f ms", ms)
	case ms < 999.5:
		return fmt.Sprintf("%.0f ms", ms)
	default:
		return fmt.Sprintf("%.1f s", d.Seconds())
	}
}
