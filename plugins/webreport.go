package plugins

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/plugins/webcheck"
)

// verdict is one line of a step's details: a condition or a capture, and what was found.
type verdict struct {
	exit    int
	rule    string // the condition
	subject string // as in the rule
	want    string
	finding webcheck.Finding
}

// verdicts returns those of a step that has an answer.
func (s *stepResult) verdicts() (all []verdict) {
	exit := func(f webcheck.Finding, warn bool) int {
		switch {
		case f.Err != nil:
			return exitUnknown
		case f.Holds:
			return exitOK
		case warn:
			return exitWarning
		}
		return exitFail
	}
	for i, f := range s.conditions {
		c := s.step.Conditions[i]
		all = append(all, verdict{exit(f, c.Warn), c.Text, c.Subject, c.Want(), f})
	}
	for i, f := range s.captures {
		c := s.step.Captures[i]
		all = append(all, verdict{exit(f, false), "capture " + c.Name + ": " + c.Subject, c.Subject, "one value to capture as " + c.Name, f})
	}
	return all
}

// badStatus reports whether the answer fails by the rule that applies if no condition names the status.
func (s *stepResult) badStatus() bool {
	return s.status != "" && !isPage(s.answer.Status) && !s.step.NamesStatus()
}

// failsByStatus reports whether the status of the answer is enough to fail the step.
func (s *stepResult) failsByStatus() bool {
	for i, f := range s.conditions {
		if c := s.step.Conditions[i]; c.OnStatus() && !c.Warn && !f.Holds {
			return true
		}
	}
	return s.badStatus()
}

// decisive returns the verdict that decides about the step. What certainly failed counts more than what is unknown.
func (s *stepResult) decisive() (worst verdict) {
	order := []int{exitOK, exitWarning, exitUnknown, exitFail}
	for _, v := range s.verdicts() {
		isStatus := v.subject == "status" && v.exit == worst.exit && worst.subject != "status" // It explains the others.
		if slices.Index(order, v.exit) > slices.Index(order, worst.exit) || isStatus {
			worst = v
		}
	}
	return worst
}

func (s *stepResult) exit() int {
	switch {
	case s.trouble.exit != exitOK:
		return s.trouble.exit
	case s.badStatus():
		return exitFail
	case len(s.odd) > 0:
		return max(s.decisive().exit, exitWarning)
	}
	return s.decisive().exit
}

// overLimit reports whether the step has its answer, and fails only by conditions that aren't about that answer, such as the time.
func (s *stepResult) overLimit() bool {
	if s.trouble.exit != exitOK || s.badStatus() {
		return false
	}
	for i, v := range s.verdicts() {
		if v.exit == exitFail && (i >= len(s.conditions) || s.step.Conditions[i].OnAnswer()) {
			return false
		}
	}
	return true
}

// problem says why the step isn't OK, and at which server if it isn't the step's own.
func (s *stepResult) problem(values *webcheck.Values) string {
	if s.route.leavesServer() {
		return s.reason(values) + "; after a redirect to " + values.Hide(s.route.destination())
	}
	return s.reason(values)
}

// reason says why the step isn't OK.
func (s *stepResult) reason(values *webcheck.Values) (text string) {
	switch v := s.decisive(); {
	case s.trouble.exit != exitOK:
		return values.Hide(s.trouble.text)
	case s.badStatus():
		text = fmt.Sprintf("status is %d, want 2xx", s.answer.Status)
	case v.exit == exitOK:
		return strings.Join(s.odd, "; ")
	case v.exit == exitUnknown:
		return v.finding.Subject(values) + " " + v.finding.Found(values) + ", which is beyond the limits of a web check"
	default:
		text = v.finding.Subject(values) + " " + v.finding.Found(values) + ", want " + v.want
	}
	if s.redirect != "" {
		text += "; " + values.Hide(s.redirect)
	}
	return text
}

// report returns the outcome of all steps. The first step that failed decides, or else the first with a warning.
func (r *webRun) report(results []*stepResult) (o outcome) {
	var last, decisive *stepResult
	for _, s := range results {
		if s.skipped != "" {
			continue
		}
		if exit := s.exit(); o.exit < exitFail && exit > o.exit {
			o.exit, decisive = exit, s
		}
		if last == nil || o.exit < exitFail || decisive == s {
			last = s
		}
	}
	elapsed, perf := r.call.elapsed()
	switch {
	case decisive != nil:
		o.text = decisive.problem(&r.values)
		if len(results) > 1 {
			o.text = "step " + strconv.Itoa(decisive.number) + ": " + o.text
		}
		o.overLimit = decisive.overLimit()
		r.call.course.resume(decisive.leg)
		r.call.course.hideHost(r.values.Hide)
	case len(results) == 1:
		who := clean(last.step.Where(&r.values), 2*maxQuoted) + r.values.Hide(last.route.detour())
		o.text = who + " answered " + quote(r.values.Hide(last.status)) + " in " + fineSpan(elapsed) + holding(results)
	default:
		o.text = fmt.Sprintf("%d steps on %s passed in %s%s", len(results), where(r.check.Origin(&r.values)), fineSpan(elapsed), holding(results))
		o.text += r.values.Hide(detours(results))
	}
	if last.address != "" {
		o.detail = append(o.detail, addressPrefix+last.address)
	}
	o.perf = append([]string{perf}, timesOf(results)...)
	for _, s := range results {
		o.detail = append(o.detail, s.details(&r.values)...)
		o.perf = s.amounts(o.perf, &r.values, len(results) > 1)
	}
	return o
}

// detours names the other servers that have answered steps.
func detours(results []*stepResult) string {
	var text strings.Builder
	for _, s := range results {
		if s.route.leavesServer() {
			fmt.Fprintf(&text, "; step %d redirects to %s", s.number, s.route.destination())
		}
	}
	return text.String()
}

func holding(results []*stepResult) string {
	n := 0
	for _, s := range results {
		n += len(s.conditions)
	}
	switch n {
	case 0:
		return ""
	case 1:
		return "; the condition holds"
	}
	return "; " + strconv.Itoa(n) + " conditions hold"
}

var detailLabels = [...]string{"  ok      ", "  WARNING ", "  FAIL    ", "  UNKNOWN "}

// details returns a line about the request, and one for each condition. Captures have a line only if they fail.
func (s *stepResult) details(values *webcheck.Values) []string {
	line := "step " + strconv.Itoa(s.number) + ": " + s.step.Method + " " + clean(s.step.Where(values), maxQuoted) + ": "
	switch {
	case s.skipped != "":
		return []string{line + "skipped, because " + s.skipped}
	case s.status == "":
		line += "no answer"
	default:
		line += "status " + strconv.Itoa(s.answer.Status)
	}
	for p, name := range [...]string{"; DNS ", ", connection ", ", TLS ", ", first byte "} {
		if s.took[p] > 0 {
			line += name + fineSpan(s.took[p])
		}
	}
	lines := []string{line}
	if s.trouble.exit != exitOK && s.step.Always { // The first line of the result may be about an earlier step.
		lines = append(lines, detailLabels[s.trouble.exit]+values.Hide(s.trouble.text))
	}
	for i, v := range s.verdicts() {
		if i >= len(s.conditions) && (v.exit == exitOK || s.badStatus()) {
			continue
		}
		found := v.finding.Found(values)
		if subject := v.finding.Subject(values); subject != v.subject {
			found = subject + " " + found
		}
		lines = append(lines, detailLabels[v.exit]+clean(v.rule, maxLine/2)+" ("+found+")")
	}
	return lines
}

// timesOf returns the times of all requests together, and the days of the certificate that expires first.
func timesOf(results []*stepResult) []string {
	var sum times
	var expires time.Time
	for _, s := range results {
		for i, d := range s.took {
			sum[i] += d
		}
		if at := s.expires; !at.IsZero() && (expires.IsZero() || at.Before(expires)) {
			expires = at
		}
	}
	perf := make([]string, 0, phases+1)
	for i, label := range [...]string{"dns=", "connect=", "tls=", "first_byte="} {
		if sum[i] > 0 {
			perf = append(perf, label+strconv.FormatFloat(sum[i].Seconds(), 'f', 6, 64)+"s")
		}
	}
	if !expires.IsZero() {
		perf = append(perf, fmt.Sprintf("cert_days=%.1f", time.Until(expires).Hours()/24))
	}
	return perf
}

// amounts adds the numbers that the step's conditions found to the performance data, each once.
func (s *stepResult) amounts(perf []string, values *webcheck.Values, numbered bool) []string {
	for i, f := range s.conditions {
		amount := f.Amount(values)
		if amount == "" {
			continue
		}
		label := strings.Map(func(r rune) rune {
			if r == '\'' || r == '=' || r == '|' {
				return '_'
			}
			return r
		}, clean(s.step.Conditions[i].Subject, maxQuoted))
		if numbered {
			label = "step " + strconv.Itoa(s.number) + " " + label
		}
		if label = "'" + label + "'="; !slices.ContainsFunc(perf, func(p string) bool { return strings.HasPrefix(p, label) }) {
			perf = append(perf, label+amount)
		}
	}
	return perf
}
