package confdir

import (
	"io/fs"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/plaintext"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// DoubtsInRotas lists what is valid in the text of rotas, and probably means something else to its writer: a missing time zone, an end such
// as 5:00, a word that has become a person, or a hand-over within a shift. Zone is that of the node, or UnknownZone. It reads oncall.d and
// people.d, and passes over their mistakes.
func DoubtsInRotas(fsys fs.FS, zone string, now time.Time) Problems {
	r := &reader{fsys: fsys}
	r.rotas()
	r.people()
	d := doubts{logins: r.snapshot.Logins, zone: zone, now: now}
	for i := range r.snapshot.Rotas {
		rota := &r.snapshot.Rotas[i]
		data, _ := fs.ReadFile(fsys, rotaFile(rota.Name)) // It was read a moment ago.
		lines := writtenLines(data)
		for _, l := range lines {
			d.words(rotaFile(rota.Name), l)
		}
		d.missingZones(rota, lines)
		d.splitShifts(rota)
	}
	return d.notes
}

// doubts collects the notes of one folder.
type doubts struct {
	logins events.Logins
	zone   string
	now    time.Time
	notes  Problems
}

func (d *doubts) note(file string, line int, message, remedy string) {
	d.notes = append(d.notes, Problem{File: file, Line: line, Message: message, Remedy: remedy})
}

// words notes the spellings that would be refused, if files in use couldn't have them.
func (d *doubts) words(file string, l writtenLine) {
	if l.halfDay != "" {
		d.note(file, l.number, quoted(l.halfDay)+" is read as the next morning", halfDayRemedy)
	}
	for _, recipient := range l.people {
		name := events.PersonName(recipient)
		_, hasFile := d.logins.Person(name)
		switch {
		case hasFile:
		case name == "utc" || slices.Contains(smallZones, name):
			d.note(file, l.number, quoted(name)+" is read as a person", "for a time zone, write UTC or a name such as Europe/Berlin before the people, without a comma")
		case vagueHours().MatchString(name):
			d.note(file, l.number, quoted(name)+" is read as a person", "for hours, write for example only 22:00 to 06:00")
		}
	}
}

// writtenLine is what the text of a rota's line says, beyond its turns.
type writtenLine struct {
	number         int
	named, halfDay string // as in windowParser
	people         []string
}

func writtenLines(data []byte) (all []writtenLine) {
	n := 0
	for line := range strings.Lines(string(plaintext.Of(data))) {
		n++
		text, _ := cutComment(line)
		p := rotaParser(text, "")
		if p.rest == "" {
			continue
		}
		if turns := p.turns(); len(turns) > 0 {
			all = append(all, writtenLine{n, p.named, p.halfDay, turns[0].People})
		}
	}
	return all
}
