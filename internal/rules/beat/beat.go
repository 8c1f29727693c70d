package beat

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Limits of a beat, in bytes.
const (
	MaxText    = 8 << 10 // that a job sends; the end is kept, where the errors are
	MaxSummary = 600
	MaxRID     = 64
	lastLines  = 5
)

// Kind is what a beat reports.
type Kind string

// The kinds. Warned and Unsure come only from plugins.
const (
	Start     Kind = "start"
	Succeeded Kind = "ok"
	Warned    Kind = "warning"
	Failed    Kind = "fail"
	Unsure    Kind = "unknown"
	Log       Kind = "log"
)

// Kinds lists every kind.
var Kinds = []Kind{Start, Succeeded, Warned, Failed, Unsure, Log}

func (k Kind) ends() bool      { return k != Start && k != Log }
func (k Kind) succeeded() bool { return k == Succeeded || k == Warned }

// Beat is one request of a job.
type Beat struct {
	Time    time.Time     `json:"time"` // when it arrived
	Node    string        `json:"node"` // where
	Kind    Kind          `json:"kind"`
	Exit    int           `json:"exit,omitempty"`       // the exit code, if the job sent one
	Elapsed events.Millis `json:"elapsed_ms,omitempty"` // the run time; 0: not known
	RID     string        `json:"rid,omitempty"`        // pairs a start with its end
	Summary string        `json:"summary,omitempty"`    // one line for the result
	Perf    []events.Perf `json:"perf,omitempty"`
	Roams   bool          `json:"roams,omitempty"` // the job has the addresses of several nodes
}

// Began returns when the run began, as far as that is known.
func (b Beat) Began() time.Time { return b.Time.Add(-b.Elapsed.Duration()) }

// Validate returns an error if a field breaks the rules.
func (b Beat) Validate() error {
	switch {
	case !slices.Contains(Kinds, b.Kind):
		return fmt.Errorf("kind %q is unknown", events.Excerpt(string(b.Kind)))
	case b.Time.IsZero():
		return errors.New("time is missing")
	case b.Exit < 0 || b.Exit > 255:
		return fmt.Errorf("exit code %d: want 0 to 255", b.Exit)
	case b.Elapsed < 0 || b.Elapsed.Duration() > MaxPeriod:
		return fmt.Errorf("run time %v: want 0 to a year", b.Elapsed)
	case b.RID != "" && (!isToken(b.RID) || len(b.RID) > MaxRID):
		return fmt.Errorf("rid %q: want a UUID", events.Excerpt(b.RID))
	case b.Summary != OneLine(b.Summary):
		return errors.New("the summary is not one clean line")
	}
	// The node and the numbers become parts of a result.
	r := events.Result{ID: "beat", Node: b.Node, Site: b.Node, Host: "localhost", Test: "beat", Status: events.OK, Perf: b.Perf}
	return r.Validate()
}

// Result is the result of a plugin, as `dmonitor beat --plugin` sends it.
type Result struct {
	Status events.Status `json:"status"`
	Output string        `json:"output"`
	Detail string        `json:"detail,omitempty"`
	Perf   []events.Perf `json:"perf,omitempty"`
}

// Beat returns the result as a beat, and its text. The kind is empty for an unknown status.
func (r Result) Beat() (Beat, string) {
	kinds := map[events.Status]Kind{events.OK: Succeeded, events.Warning: Warned, events.Fail: Failed, events.Timeout: Failed, events.Unknown: Unsure}
	return Beat{Kind: kinds[r.Status], Summary: OneLine(r.Output), Perf: r.Perf}, events.CleanText(strings.TrimSpace(r.Output+"\n"+r.Detail), MaxText)
}

// OneLine returns a job's text as one short line.
func OneLine(text string) string {
	return events.CleanText(strings.Join(strings.Fields(events.Cut(text, 4*MaxSummary)), " "), MaxSummary)
}

// Tail returns the end of a job's output as clean text, without colours, and with only the last state of each progress bar.
func Tail(output []byte) string {
	lines := strings.Split(strings.TrimSpace(end(string(output), MaxText)), "\n")
	for i, line := range lines {
		line = strings.TrimRight(line, "\r")
		lines[i] = withoutColours(line[strings.LastIndexByte(line, '\r')+1:])
	}
	return end(events.CleanText(strings.Join(lines, "\n"), 3*MaxText), MaxText)
}

func withoutColours(line string) string {
	parts := strings.Split(line, "\x1b[")
	for i := 1; i < len(parts); i++ {
		parts[i] = strings.TrimLeft(parts[i], "0123456789;?")
		if parts[i] != "" && isLetter(parts[i][0]) {
			parts[i] = parts[i][1:]
		}
	}
	return strings.Join(parts, "")
}

// end returns at most the last n bytes of s, without splitting a character.
func end(s string, n int) string {
	if len(s) <= n {
		return s
	}
	s = s[len(s)-n:]
	for i := 0; i < 3 && s != "" && s[0]&0xc0 == 0x80; i++ {
		s = s[1:]
	}
	return s
}

// LastLines returns the last lines of a text as one line.
func LastLines(text string) string {
	lines := slices.DeleteFunc(strings.Split(text, "\n"), func(line string) bool { return strings.TrimSpace(line) == "" })
	return OneLine(end(strings.Join(lines[max(0, len(lines)-lastLines):], " | "), MaxSummary))
}
