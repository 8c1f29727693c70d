package confdir

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/plaintext"
	"github.com/dmonitor/dmonitor/pkg/events"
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
	data = plaintext.Of(data)
	l.data = data
	if line := notText(data); line > 0 {
		l.report(line, "contains bytes that are not text", "write it as UTF-8 without control characters")
		return rota, l.problems
	}
	n := 0
	for line := range strings.Lines(string(data)) {
		n++
		text, comment := cutComment(line)
		p := rotaParser(text, zone)
		if p.rest == "" {
			continue
		}
		turns := p.turns()
		if len(rota.Turns)+len(turns) > events.MaxTurns {
			l.report(n, fmt.Sprintf("more than %d turns", events.MaxTurns), "remove those that are over")
			break
		}
		for i := range turns {
			turns[i].Line, turns[i].Because = n, events.CleanText(comment, events.MaxBecause)
			if err := turns[i].Validate(); err != nil { // whatever the rules here accept must also be valid on the bus
				p.fail(err.Error(), "")
			}
		}
		if p.message != "" {
			l.report(n, p.message, p.remedy)
			continue
		}
		if rota.Zone == "" || takesTurns(turns[0]) && !slices.ContainsFunc(rota.Turns, takesTurns) {
			rota.Zone = p.inZone()
		}
		rota.Turns = append(rota.Turns, turns...)
	}
	if len(rota.Turns) == 0 && len(l.problems) == 0 {
		l.report(0, "nobody is ever on call", turnExample)
	}
	return rota, l.problems
}

func takesTurns(t events.Turn) bool { return t.Days > 0 }

// rotaParser returns the parser for a line of a rota, without its comment.
func rotaParser(text, zone string) *windowParser {
	p := newWindowParser(text, zone)
	p.strict, p.inRota = true, true
	return p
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
