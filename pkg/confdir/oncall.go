package confdir

import (
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	turnExample  = "write for example weekly from 2026-11-02 09:00 Europe/Berlin  ann@example.com, bob@example.com"
	peopleRemedy = "write names of people, mail addresses or CHANNEL/NAME, with commas between them"
)

// rotas reads the files in oncall.d.
func (r *reader) rotas() {
	if !r.isDir(OnCallDir, true) {
		return
	}
	seen := map[string]string{}
	for _, name := range r.list(OnCallDir) {
		file := rotaFile(name)
		if err := events.ValidateRecipient(path.Join(events.RotaChannel, name)); err != nil {
			r.report(file, fmt.Sprintf("%s is not a name for a rota", quoted(name)), "use letters, digits and - _; the file has no extension")
			continue
		}
		data, edited, ok := r.read(file)
		if !ok {
			continue
		}
		if first, twice := seen[strings.ToLower(name)]; twice {
			r.report(file, "the same rota as "+first, "keep one of the two")
			continue
		}
		seen[strings.ToLower(name)] = name
		rota, problems := parseRota(file, data, name, r.defaults.Zone, edited)
		r.problems = append(r.problems, problems...)
		if len(problems) == 0 {
			r.snapshot.Rotas = append(r.snapshot.Rotas, rota)
		}
	}
}

// parseRota reads who is on call when: one turn per line, with comments after '#'. The first line that covers a moment applies. Zone is
// the time zone of lines that name none. If there is a problem, the caller ignores the rota.
//
//	2026-12-24 18:00 to 2026-12-26 09:00 Europe/Berlin  dave@example.com         # swapped with bob
//	weekly from 2026-11-02 09:00 Europe/Berlin          ann, bob, ntfy/carol
func parseRota(file string, data []byte, name, zone string, edited time.Time) (events.Rota, Problems) {
	l := &lines{file: file}
	rota := events.Rota{Name: name, Turns: []events.Turn{}, Edited: edited}
	data = events.PlainText(data)
	l.data = data
	if line := notText(data); line > 0 {
		l.report(line, "contains bytes that are not text", "write it as UTF-8 without control characters")
		return rota, l.problems
	}
	n := 0
	for line := range strings.Lines(string(data)) {
		n++
		text, comment := cutComment(line)
		words := strings.Fields(text)
		if len(words) == 0 {
			continue
		}
		if len(rota.Turns) == events.MaxTurns {
			l.report(n, fmt.Sprintf("more than %d turns", events.MaxTurns), "remove those that are over")
			break
		}
		p := &windowParser{words: words, strict: true}
		t := p.turn(zone)
		t.Line, t.Because = n, events.CleanText(comment, events.MaxBecause)
		if err := t.Validate(); err != nil { // whatever the rules here accept must also be valid on the bus
			p.fail(err.Error(), "")
		}
		if p.message != "" {
			l.report(n, p.message, p.remedy)
			continue
		}
		if rota.Zone == "" || t.Days > 0 && !slices.ContainsFunc(rota.Turns, func(before events.Turn) bool { return before.Days > 0 }) {
			rota.Zone = p.inZone
		}
		rota.Turns = append(rota.Turns, t)
	}
	if len(rota.Turns) == 0 && len(l.problems) == 0 {
		l.report(0, "nobody is ever on call", turnExample)
	}
	return rota, l.problems
}

// cutComment separates a line from the comment after a '#' that begins a word: an address may contain one.
func cutComment(line string) (text, comment string) {
	for i := range len(line) {
		if line[i] == '#' && (i == 0 || line[i-1] == ' ' || line[i-1] == '\t') {
			return line[:i], strings.TrimSpace(line[i+1:])
		}
	}
	return line, ""
}

// turn reads the line of a rota. Problems are in p.
func (p *windowParser) turn(zone string) (t events.Turn) {
	if days, ok := p.period(); ok {
		t.Days = days
		first, isDate := p.date()
		if !isDate {
			p.fail("doesn't say when the first turn begins", turnExample)
		}
		at := p.clock("begins", false)
		t.First, t.At = first.Format(time.DateOnly), fmt.Sprintf("%02d:%02d", int(at.Hours()), int(at.Minutes())%60)
		p.inZone = p.zone(zone)
		t.Zone = p.inZone
	} else {
		t.Window = p.times(zone)
	}
	t.People = p.people()
	return t
}

// period reads how long each turn lasts, if people take turns: "weekly from", "daily from", "every 2 weeks from".
func (p *windowParser) period() (days int, ok bool) {
	at := func(i int) string {
		if i >= len(p.words) {
			return ""
		}
		return strings.ToLower(p.words[i])
	}
	length := 2
	switch {
	case at(0) == "weekly":
		days = 7
	case at(0) == "daily" && at(1) == "from":
		days = 1
	case at(0) == "every" && (at(1) == "day" || at(1) == "week"):
		length, days = 3, map[string]int{"day": 1, "week": 7}[at(1)]
	case at(0) == "every":
		length = 4
		n, err := strconv.Atoi(at(1))
		unit := map[string]int{"day": 1, "days": 1, "week": 7, "weeks": 7}[at(2)]
		if days = n * unit; err != nil || n < 1 || unit == 0 || n > events.MaxTurnDays || days > events.MaxTurnDays {
			p.fail(quoted(strings.Join(p.words[:min(3, len(p.words))], " "))+" is not the length of a turn", "write for example every 2 weeks from 2026-11-02 09:00")
		}
	default:
		return 0, false
	}
	if at(length-1) != "from" {
		p.fail("doesn't say when the first turn begins", turnExample)
	}
	p.words = p.words[min(length, len(p.words)):]
	return days, true
}

// people reads the rest of the line.
func (p *windowParser) people() (all []string) {
	rest := strings.Join(p.words, " ")
	if rest == "" {
		p.fail("names nobody", peopleRemedy)
		return nil
	}
	for one := range strings.SplitSeq(rest, ",") {
		one = strings.TrimSpace(one)
		if name := strings.ToLower(one); events.ValidateCredential(events.CredentialOperator, name) == nil {
			one = events.PersonRecipient(name)
		}
		err := events.ValidateRecipient(one)
		switch {
		case one == "":
			p.fail("has a comma without a name", peopleRemedy)
		case strings.Contains(one, " "):
			p.fail(quoted(one)+" is not one name", peopleRemedy)
		case err != nil:
			p.fail(err.Error(), "")
		case events.RotaOf(one) != "":
			p.fail(quoted(one)+" is a rota", "name the people in it")
		}
		all = append(all, one)
	}
	return all
}
