package confdir

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/setting"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// parseCheck reads the file of one check. An empty file means the defaults. If there is a problem, the caller ignores the
// definition. File is the name in the problems; edited is when the file was last changed.
func parseCheck(file string, data []byte, c events.Check, d Defaults, edited time.Time) (events.Definition, Problems) {
	p := newCheckParser(file, data, c, d, edited)
	return p.def, p.problems
}

// newCheckParser returns a parser that has read the file.
func newCheckParser(file string, data []byte, c events.Check, d Defaults, edited time.Time) *checkParser {
	p := &checkParser{file: file, def: d.definition(c, edited), at: map[string]int{}}
	fields := p.fields(data, checkKeys)
	for _, f := range fields {
		p.at[f.key] = f.line
		p.set(f)
	}
	p.webCheck(fields)
	p.heartbeat(fields, d.Zone)
	if len(p.problems) == 0 {
		p.together() // the values can't be compared while one of them is wrong
		p.withSecrets()
	}
	// Whatever the rules above accept must also be valid on the bus: one invalid definition would hold up all.
	if err := p.def.Validate(); err != nil && len(p.problems) == 0 {
		p.report(0, err.Error(), "")
	}
	return p
}

type checkParser struct {
	lines
	def events.Definition
	off bool           // the file switches the check off
	at  map[string]int // the line of every key that is there

	secrets []string // the names of the secrets that a run needs
}

// together checks rules about several values.
func (p *checkParser) together() {
	p.usualInterval()
	p.refuseRetries()
	timeoutLine, ownTimeout := p.at["timeout"]
	if !ownTimeout {
		p.def.Timeout = min(p.def.Timeout, p.def.Interval)
	}
	if ownTimeout && p.def.Timeout > p.def.Interval {
		p.report(timeoutLine, fmt.Sprintf("timeout: %s is longer than the interval, %s",
			Duration(p.def.Timeout.Duration()), Duration(p.def.Interval.Duration())), "use a shorter timeout or a longer interval")
	}
	_, p.def.OwnAgree = p.at["agree"]
	p.def.AutoAgree = p.def.AutoAgree && !p.def.OwnAgree
	if p.def.AutoAgree {
		p.def.Agree = setting.MostForAuto(&p.def)
	}
	if n := p.def.Sites; n > 0 && n < p.def.Agree {
		p.report(p.at["sites"], fmt.Sprintf("sites: %d run the check, but %d have to agree", n, p.def.Agree), "write a higher number, or lower agree")
	}
	if n := len(p.def.Nodes); n > 0 && n < p.def.Agree {
		p.report(p.at["nodes"], fmt.Sprintf("nodes: %d can run the check, but %d sites have to agree", n, p.def.Agree),
			"name more nodes, or lower agree")
	}
}

func (l *lines) duration(f field, example string, low, high time.Duration, old events.Millis) events.Millis {
	s, ok := l.one(f)
	if !ok {
		return old
	}
	d, err := ParseDuration(s.text)
	switch {
	case err != nil && isNumber(s.text):
		l.report(s.line, fmt.Sprintf("%s: %s has no unit", f.key, quoted(s.text)), "write for example "+example)
		return old
	case err != nil:
		l.report(s.line, fmt.Sprintf("%s: %s is not a duration", f.key, quoted(s.text)), "write for example "+example)
		return old
	case d < low || d > high:
		l.report(s.line, fmt.Sprintf("%s: %s is out of range", f.key, quoted(s.text)),
			fmt.Sprintf("write %s to %s", Duration(low), Duration(high)))
		return old
	}
	return events.Millis(d.Round(time.Microsecond)) // as precise as on the bus
}

func isNumber(s string) bool {
	_, err := strconv.ParseFloat(s, 64)
	return err == nil
}

func (p *checkParser) plugin(f field) {
	s, ok := p.one(f)
	if !ok {
		return
	}
	if err := events.ValidatePlugin(s.text); err != nil {
		p.report(s.line, err.Error(), "write the name only, for example ssh for check_ssh")
		return
	}
	if short, prefixed := strings.CutPrefix(s.text, "check_"); prefixed && short != "" {
		p.report(s.line, fmt.Sprintf("plugin: the check_ of %s is put in front by dmonitor", quoted(s.text)), "write "+short)
		return
	}
	p.def.Plugin = s.text
}

// args accepts a list only, because there is no single rule for splitting a text into arguments.
func (p *checkParser) args(f field) {
	if !f.list {
		p.report(f.line, "args: want a list", "write ["+strings.Join(strings.Fields(events.Excerpt(f.vals[0].text)), ", ")+"]")
		return
	}
	if len(f.vals) == 0 {
		p.report(f.line, "args: the list is empty", "remove the line, and the plugin is called with the host alone")
		return
	}
	if len(f.vals) > events.MaxArgs {
		p.report(f.line, fmt.Sprintf("args: %d of them", len(f.vals)), fmt.Sprintf("at most %d are allowed", events.MaxArgs))
		return
	}
	var args []string
	for _, s := range f.vals {
		switch {
		case len(s.text) > events.MaxArgLen:
			p.report(s.line, fmt.Sprintf("args: %s has %d bytes", quoted(s.text), len(s.text)), fmt.Sprintf("at most %d are allowed", events.MaxArgLen))
		case strings.ContainsRune(s.text, 0):
			p.report(s.line, fmt.Sprintf("args: %s holds a NUL", quoted(s.text)), "no program can be called with that")
		default:
			args = append(args, s.text)
		}
	}
	p.def.Args = args
}

func (l *lines) note(f field) string {
	s, ok := l.one(f)
	if !ok {
		return ""
	}
	text := strings.TrimRight(strings.ReplaceAll(s.text, "\r\n", "\n"), "\n")
	switch {
	case len(text) > events.MaxNote:
		l.report(s.line, fmt.Sprintf("%s: %d bytes", f.key, len(text)), fmt.Sprintf("at most %d are allowed", events.MaxNote))
	case events.CleanText(text, events.MaxNote) != text:
		l.reportAsIs(s.line, f.key+": holds control characters, or marks that turn the direction of writing", "remove them")
	}
	return text
}

// one returns the value of a setting that has only one.
func (l *lines) one(f field) (scalar, bool) {
	if f.list {
		l.report(f.line, f.key+": want one value, not a list", "write "+f.key+": value")
		return scalar{}, false
	}
	return f.vals[0], true
}

// names reads a list of at most so many names; a single one needs no brackets. Without describes what holds if the line is
// left out.
func (l *lines) names(f field, most int, without string, valid func(string) error) []string {
	if len(f.vals) == 0 {
		l.report(f.line, f.key+": the list is empty", "remove the line, and "+without)
		return nil
	}
	if len(f.vals) > most {
		l.report(f.line, fmt.Sprintf("%s: %d of them", f.key, len(f.vals)), fmt.Sprintf("at most %d are allowed", most))
		return nil
	}
	var out []string
	seen := map[string]bool{}
	for _, s := range f.vals {
		if err := valid(s.text); err != nil {
			remedy := ""
			if f.key == "parents" {
				host, _, _ := strings.Cut(s.text, "/")
				remedy = writeASCII(host, "write ")
			}
			if f.key == "else" {
				remedy = asRecipients(s.text)
			}
			l.report(s.line, f.key+": "+err.Error(), remedy)
			continue
		}
		if seen[s.text] {
			l.report(s.line, fmt.Sprintf("%s: %s is named twice", f.key, quoted(s.text)), "remove one of the two")
			continue
		}
		seen[s.text] = true
		out = append(out, s.text)
	}
	return out
}
