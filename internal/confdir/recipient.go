package confdir

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

var recipientKeys = []string{"hosts", "tests", "operator", "else", "when", "after", "next", "warnings", "reports", "turn_reminder", "zone"}

// minNext is the shortest time between two people of a rota.
const minNext = time.Second

// choosing are the keys that say about what the recipient is notified. Without any of them, it is notified about everything.
var choosing = []string{"hosts", "tests", "operator"}

// parseRecipient reads the file of one recipient. An empty file, or one with comments only, means everything: every host,
// every test, and dmonitor itself. If there is a problem, the caller ignores the recipient. Zone is the node's time zone.
func parseRecipient(file string, data []byte, address, zone string, edited time.Time) (events.Recipient, Problems) {
	l := &lines{file: file, zone: zone}
	return l.recipient(l.fields(data, recipientKeys), address, edited), l.problems
}

// recipient returns whom to notify of what, according to the fields.
func (l *lines) recipient(fields []field, address string, edited time.Time) events.Recipient {
	if i := slices.IndexFunc(fields, func(f field) bool { return f.key == "zone" }); i >= 0 { // Hours in the lines above it need it, too.
		l.zone = l.zoneName(fields[i])
	}
	r := events.Recipient{Address: address, Zone: l.zone, Edited: edited}
	r.Operator = !slices.ContainsFunc(fields, func(f field) bool { return slices.Contains(choosing, f.key) })
	for _, f := range fields {
		switch f.key {
		case "hosts":
			r.Hosts = l.names(f, events.MaxList, "every host counts", validGlob)
		case "tests":
			r.Tests = l.names(f, events.MaxList, "every test counts", validGlob)
		case "operator":
			r.Operator = l.boolean(f)
		case "else":
			r.Else = l.names(f, events.MaxList, "the operators are notified", func(other string) error {
				if events.SameRecipient(other, address) {
					return fmt.Errorf("%s is this recipient itself", quoted(other))
				}
				return events.ValidateRecipient(other)
			})
		case "when":
			r.When = l.hours(f)
		case "after":
			r.After = l.duration(f, "15m", 0, events.MaxAfter, 0)
		case "next":
			if events.RotaOf(address) == "" {
				l.report(f.line, "next: only a rota has a next person", "move the line to "+AlertDir+"/"+events.RotaChannel+"/NAME, or write after to notify this recipient later")
				continue
			}
			r.Next = l.duration(f, "10m", minNext, events.MaxAfter, 0)
		case "warnings":
			r.Warnings, r.WarningHours = l.warnings(f)
		case "reports":
			r.Reports = oneWord(l, f, []events.ReportMode{events.ReportsMonthly})
		case "turn_reminder":
			r.TurnReminder = l.duration(f, "24h", time.Minute, events.MaxAfter, 0)
		}
	}
	r.OperatorBy = operatorBy(&r, fields)
	if err := r.Validate(); err != nil && len(l.problems) == 0 {
		l.report(0, err.Error(), "")
	}
	return r
}

// operatorBy returns why a channel gets everything; nothing for any other recipient.
func operatorBy(r *events.Recipient, fields []field) events.OperatorBy {
	switch {
	case !events.IsChannel(r.Address), !r.GetsAllByDefault():
		return ""
	case slices.ContainsFunc(fields, func(f field) bool { return f.key == "operator" }):
		return events.OperatorByFile
	default:
		return events.OperatorByDefault
	}
}

// OperatorByIn returns why the channel with this file gets everything; nothing if it doesn't.
func OperatorByIn(channel string, text []byte) events.OperatorBy {
	r, _, _ := parseChannelRecipient(recipientFile(channel), text, 0o600, channel, "", time.Time{}) // A mistake in another line doesn't matter.
	return r.OperatorBy
}

// warnings reads a mode, or the hours in which warnings come at once.
func (l *lines) warnings(f field) (events.WarningMode, []events.Window) {
	if f.list || meantAsHours(f.vals[0]) {
		return events.WarningsNow, l.hours(f)
	}
	word := f.vals[0]
	mode := events.WarningMode(word.text)
	if !slices.Contains(events.WarningModes, mode) {
		l.report(word.line, "warnings: "+l.quoted(word.text)+" is not known", "write now, daily, off, or hours such as "+exampleHours)
	}
	return mode, nil
}

// meantAsHours reports whether the value of warnings is hours. The word daily is a mode.
func meantAsHours(s scalar) bool {
	return strings.ContainsAny(s.text, " 0123456789") || onlyDays(s) && !strings.EqualFold(s.text, "daily")
}

const exampleHours = "mon-fri 08:00 to 18:00 Europe/Berlin"

// hours reads the windows in which a recipient is notified.
func (l *lines) hours(f field) (all []events.Window) {
	if len(f.vals) == 0 {
		remedy := "remove the line, and every hour counts"
		if f.key == "warnings" {
			remedy = "write now, and every hour counts"
		}
		l.report(f.line, f.key+": the list is empty", remedy)
		return nil
	}
	if len(f.vals) > events.MaxWindows {
		l.report(f.line, fmt.Sprintf("%s: %d windows", f.key, len(f.vals)), fmt.Sprintf("at most %d are allowed", events.MaxWindows))
		return nil
	}
	for i, s := range f.vals {
		p := newWindowParser(s.text, l.zone)
		p.strict = true
		if len(f.vals) > 1 {
			p.refuseCutList(s, f.vals[i+1:])
		}
		windows := p.windows()
		if p.rest != "" {
			p.fail(quoted(p.rest)+" is too much", "write for example "+exampleHours)
		}
		if p.message != "" {
			l.report(s.line, f.key+": "+p.message, p.remedy)
			continue
		}
		all = append(all, windows...)
	}
	return all
}

// windows reads one window with a date, or weekly ones.
func (p *windowParser) windows() []events.Window {
	if w, once := p.dated(); once {
		return []events.Window{w}
	}
	return p.zoned(p.hours())
}

// refuseCutList refuses an entry of a list that may be only a part of a window. YAML cuts [sat, sun 10:00 to 16:00] at the comma.
func (p *windowParser) refuseCutList(entry scalar, later []scalar) {
	if ahead := *p; ahead.at(startsClock) && !ahead.at(otherDate) && !ahead.weekly(nil).hasDays {
		p.fail(quoted(entry.text)+" has no days", "in a list, write the days of each window, such as mon-fri or daily")
	}
	if onlyDays(entry) && len(later) > 0 && later[0].line == entry.line && !onlyDays(later[0]) {
		p.fail("in a list, the comma cuts "+quoted(entry.text)+" off from what follows",
			"put each window in quotes with its times, as in [\"sat, sun 10:00 to 16:00\"], or leave out the brackets")
	}
}

func onlyDays(s scalar) bool {
	p := newWindowParser(s.text, "")
	return p.took(dayList) && p.rest == ""
}

// oneWord reads a value that is one of a few words.
func oneWord[T ~string](l *lines, f field, words []T) T {
	s, ok := l.one(f)
	if ok && !slices.Contains(words, T(s.text)) {
		all := make([]string, len(words))
		for i, w := range words {
			all[i] = string(w)
		}
		l.report(s.line, fmt.Sprintf("%s: %s is not known", f.key, l.quoted(s.text)), "write "+strings.Join(all, " or "))
	}
	return T(s.text)
}

// validGlob returns nil for a valid pattern of path.Match.
func validGlob(s string) error {
	if s == "" {
		return fmt.Errorf(`"" matches nothing; write "*" for all`)
	}
	if strings.ContainsAny(s, "/ \t\n") {
		return fmt.Errorf(`%s: a pattern with a slash or a space matches nothing; write for example "*.example.com"`, quoted(s))
	}
	if _, err := path.Match(s, ""); err != nil {
		return fmt.Errorf(`%s is no pattern; write for example "*.example.com" or "web[0-9]"`, quoted(s))
	}
	return nil
}

func (l *lines) boolean(f field) bool {
	s, ok := l.one(f)
	if !ok {
		return false
	}
	switch strings.ToLower(s.text) {
	case "true":
		return true
	case "false":
		return false
	}
	l.report(s.line, fmt.Sprintf("%s: %s is neither true nor false", f.key, quoted(s.text)), "write true or false")
	return false
}
