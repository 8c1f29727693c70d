package beat

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// patience is how long a verdict may wait: for the next run before the operators are notified, and for a node that the job may have fallen
// back to before the check fails.
const patience = time.Hour

// Verdict is the result of a heartbeat check.
type Verdict struct {
	Status events.Status
	Output string
	Perf   []events.Perf

	AwaitsBeat bool // see events.Result
}

// trial has all that a verdict depends on.
type trial struct {
	Spec
	*Record
	usual   []string             // the nodes that must have listened
	answers map[string]Listening // of the nodes that have answered just now
	down    time.Time            // when the open outage began; zero: there is none
	ended   time.Time            // when the last outage ended
	edited  time.Time
	now     time.Time
	// The nodes that the job knows, and that have vanished since its last known beat. The job may be cut off together with one of them.
	vanished []string
	excuses  func(Span) (Excuse, bool)
	running  []Beat // see entry
}

// Excuse is a time in which a job is not expected to report. If it goes on, it ends now.
type Excuse struct {
	Span
	Why    string // as in "no beat during a silence"
	CutOff bool   // the job's beats were lost meanwhile
}

func (t *trial) verdict() Verdict {
	v := t.byBeats()
	// A beat from before the outage may become known late. Otherwise only an edit of the file makes such a check OK.
	if success, _ := t.last(Kind.succeeded); v.Status != events.Fail && success.Time.Before(t.down) &&
		(v.Status != events.OK || len(t.overrun()) > 0 || moment.Later(t.edited, t.Since).After(t.down)) {
		return Verdict{Status: events.Fail, Output: "no run has succeeded since the outage began; " + v.Output}
	}
	return v
}

func (t *trial) byBeats() Verdict {
	if moment.Later(t.newest(), t.Since).After(t.now.Add(ahead)) {
		return Verdict{Status: events.Unknown, Output: "what this node knows about the job is from the future: a clock is wrong, or was; once all clocks are right, the next beat ends this"}
	}
	if n := t.failures(); n >= t.Failures {
		return t.failed(events.Fail, n)
	}
	for _, start := range t.overrun() {
		if absent := t.absent(); absent != "" {
			return t.say(events.Unknown, "started %s and no end is known, but %s", t.clock(start.Time), absent)
		}
		if !t.endExcused(start) {
			return t.missing(start.Time.Add(t.Runtime), noEnd, t.clock(start.Time), events.Span(t.Runtime))
		}
	}
	if t.hangs() {
		return t.say(events.Fail, noEnd, t.clock(t.Hung.From), events.Span(t.Runtime))
	}
	v := t.bySchedule()
	if v.Status == events.OK && !t.Late.From.IsZero() {
		if excuse, ok := t.excuses(t.runOf(t.Late.From)); ok && t.awaits(excuse) {
			return t.say(events.Warning, noEnd+"; dmonitor waits longer because of %s", t.clock(t.Late.From), events.Span(t.Runtime), excuse.Why)
		}
	}
	return v
}

// bySchedule returns the verdict about the runs that were due. One excuse counts at most, or nightly maintenance would hide a dead job.
func (t *trial) bySchedule() Verdict {
	var missed []string // why runs are excused
	due, waits, excused := t.firstDue(t.Record), time.Duration(0), false
	for !due.At.IsZero() {
		from, by := t.window(t.Record, due)
		if !t.now.After(by) {
			break
		}
		if absent := t.absent(); absent != "" {
			return t.say(events.Unknown, "no beat, due %s, but %s", t.clock(due.At), absent)
		}
		gap, deaf := t.gap(from, by)
		switch excuse, ok := t.excuses(Span{from, by}); {
		case ok && !excused && !excuse.To.Before(t.now):
			return t.say(events.Warning, "no beat, due %s, during %s; the first run after it decides", t.clock(due.At), excuse.Why)
		case ok && !excused:
			excused, gap.To = true, moment.Later(gap.To, excuse.To)
			missed = append(missed, fmt.Sprintf("no beat, due %s, during %s that ended %s", t.clock(due.At), excuse.Why, t.clock(excuse.To)))
		case deaf:
			missed = append(missed, events.BeatGap+t.during(gap))
		default:
			return t.missing(by, "no beat within %s, due %s", events.Span(t.Grace), t.clock(due.At))
		}
		due = t.Expect.afterGap(due, gap.To)
		waits = due.At.Sub(moment.Later(by, gap.To))
	}
	switch {
	case len(missed) > 1:
		return t.say(events.Unknown, "%s, and missed %s in a row", missed[len(missed)-1], events.Count(len(missed), "run"))
	case due.At.IsZero():
		return t.say(events.Unknown, "%s has no further run: change or remove the check", t.Expect.Words())
	case len(missed) == 1 && waits > patience:
		return t.say(events.Warning, "%s; the next run decides, due %s%s", missed[0], t.clock(due.At), events.BeatUndecided)
	case len(missed) == 1:
		return t.say(events.Warning, "%s; the next run decides, due %s", missed[0], t.clock(due.At))
	}
	return t.onTime(due)
}

// missing returns the verdict about a beat that no usual receiver got by a deadline, although they listened.
func (t *trial) missing(by time.Time, format string, args ...any) Verdict {
	text := fmt.Sprintf(format, args...)
	switch {
	case len(t.vanished) == 0:
		return t.say(events.Fail, "%s", text)
	case t.now.Sub(by) > patience:
		return t.say(events.Fail, "%s, unless the job reports to the node %s, which doesn't answer", text, t.vanished[0])
	}
	return t.say(events.Unknown, "%s, but the job may have fallen back to the node %s, which doesn't answer; dmonitor waits for it until %s",
		text, t.vanished[0], t.clock(by.Add(patience)))
}

// overrun returns the starts whose end is overdue. A later success makes up for it, unless the run is found to hang.
func (t *trial) overrun() (starts []Beat) {
	success, _ := t.last(Kind.succeeded)
	for _, b := range t.Beats {
		if by := b.Time.Add(t.Runtime); b.Kind == Start && t.now.After(by) && success.Time.Before(by) {
			starts = append(starts, b)
		}
	}
	return starts
}

// absent returns why the beat may have been lost just now, or may be where nobody can ask for it; empty if neither is so.
func (t *trial) absent() string {
	role := "usually receives it"
	if len(t.Receivers) == 0 {
		role = "may be the job's address"
	}
	for _, node := range t.usual {
		if l, ok := t.answers[node]; !ok {
			return fmt.Sprintf("the node %s, which %s, doesn't answer", node, role)
		} else if !l.Now {
			return fmt.Sprintf("the node %s, which %s, is offline or isn't listening", node, role)
		}
	}
	if len(t.usual) == 0 {
		return "no node has an address for beats: set public_listen in cluster.yaml"
	}
	return ""
}

// gap returns the last gap of a usual receiver between two times.
func (t *trial) gap(from, to time.Time) (last Span, found bool) {
	for _, node := range t.usual {
		l := t.answers[node]
		if gap, ok := l.gap(from, to); ok && gap.To.After(last.To) {
			last, found = gap, true
		}
	}
	return last, found
}

func (t *trial) onTime(due Due) Verdict {
	end, ran := t.last(Kind.ends)
	if n := t.failures(); n > 0 && end.Kind == Failed {
		return t.failed(events.Warning, n)
	}
	next := "next due " + t.clock(due.At)
	start, started := t.last(func(k Kind) bool { return k == Start })
	isRunning := started && start.Time.After(end.Time)
	if isRunning {
		next = "running since " + t.clock(start.Time)
	} else if !ran {
		next = "first due " + t.clock(due.At)
	}
	if end.Summary != "" && end.Summary != "OK" {
		next = end.Summary + "; " + next
	}
	v := t.say(cmp.Or(map[Kind]events.Status{Warned: events.Warning, Unsure: events.Unknown}[end.Kind], events.OK), "%s", next)
	v.AwaitsBeat = !ran && !isRunning
	return v
}

func (t *trial) failed(status events.Status, n int) Verdict {
	b, _ := t.last(func(k Kind) bool { return k == Failed })
	text := "the run of " + t.clock(b.Began()) + " failed"
	if b.Exit != 0 {
		text += fmt.Sprintf(" with exit code %d", b.Exit)
	}
	if b.Elapsed > 0 {
		text += " after " + events.Span(b.Elapsed.Duration())
	}
	switch {
	case status != events.Fail:
		text += fmt.Sprintf(" (%d of %d in a row)", n, t.Failures)
	case n > MaxFailures:
		text += fmt.Sprintf(" (more than %d in a row)", MaxFailures)
	case n > 1:
		text += fmt.Sprintf(" (%d in a row)", n)
	}
	if b.Summary != "" {
		text += ": " + b.Summary
	}
	return Verdict{Status: status, Output: text, Perf: perfOf(b)}
}

// say returns a verdict that ends with what came last.
func (t *trial) say(status events.Status, format string, args ...any) Verdict {
	v := Verdict{Status: status, Output: fmt.Sprintf(format, args...)}
	end, ran := t.last(Kind.ends)
	if !ran {
		v.Output += "; no run since the check was added " + t.clock(t.Since)
		return v
	}
	v.Output += "; last run " + t.clock(end.Began())
	if end.Elapsed > 0 {
		v.Output += ", took " + events.Span(end.Elapsed.Duration())
	}
	if end.Kind == Failed {
		v.Output += ", failed"
	}
	if off := t.Expect.hoursOff(end.Began()); off != 0 && end.Time.After(t.Since) {
		v.Output += fmt.Sprintf("; it came %d h %s: is the time zone %s right?", max(off, -off), map[bool]string{true: "late", false: "early"}[off > 0], t.Expect.cal.loc)
	}
	if !t.now.After(t.firstDue(t.Record).Last.Add(t.Grace)) { // Old numbers would look like new ones.
		v.Perf = perfOf(end)
	}
	return v
}

func perfOf(b Beat) []events.Perf {
	if b.Elapsed == 0 {
		return b.Perf
	}
	return append([]events.Perf{{Label: "runtime", Value: b.Elapsed.Duration().Seconds(), Unit: "s"}}, b.Perf...)
}

func (t *trial) during(gap Span) string {
	if gap.From.IsZero() {
		return "until " + t.clock(gap.To)
	}
	return "from " + strings.TrimSuffix(t.clock(gap.From), t.Expect.in(gap.To, t.now).Format(" MST")) + " to " + t.clock(gap.To)
}

func (t *trial) clock(at time.Time) string { return t.Expect.Clock(at, t.now) }

// Clock returns a time for people, as precise as the schedule needs it: "yesterday 03:00 CET".
func (s *Schedule) Clock(at, now time.Time) string {
	at, now = s.in(at, now), s.in(now, now)
	layout := "15:04 MST"
	if s.period < 10*time.Minute {
		layout = "15:04:05 MST"
	}
	date := func(t time.Time) time.Time { return time.Date(t.Year(), t.Month(), t.Day(), 0, 0, 0, 0, time.UTC) }
	switch date(at).Sub(date(now)) {
	case 0:
		return at.Format(layout)
	case -day:
		return "yesterday " + at.Format(layout)
	case day:
		return "tomorrow " + at.Format(layout)
	}
	return at.Format("Mon 2006-01-02 " + layout)
}
