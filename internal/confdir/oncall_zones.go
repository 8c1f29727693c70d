package confdir

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// UnknownZone stands for the zone of a node that can't be asked, such as the one that will apply a repository.
const UnknownZone = "?"

// missingZones lists the lines of a rota that name no time zone although other lines do, and its people who name none. Both get the zone of
// the node that reads the files. That is no mistake if its clocks show the same time as those of each zone that the rota names.
func (d *doubts) missingZones(rota *events.Rota, lines []writtenLine) {
	same := map[string]bool{"": true}
	i := slices.IndexFunc(lines, func(l writtenLine) bool {
		same[l.named] = same[l.named] || sameClocks(l.named, d.zone, d.now)
		return !same[l.named]
	})
	if i < 0 {
		return
	}
	file, other := rotaFile(rota.Name), lines[i].named
	gets := fmt.Sprintf("the node's time zone (%s)", cmp.Or(d.zone, "UTC"))
	if d.zone == UnknownZone {
		gets = "the time zone of the node that applies this folder"
	}
	for _, l := range lines {
		if l.named == "" {
			d.note(file, l.number, "this line has no time zone, so its times are in "+gets+"; other lines have "+other, "write the zone before the people")
		}
	}
	for _, recipient := range rota.Everybody() {
		p, hasFile := d.logins.Person(events.PersonName(recipient))
		isNoted := slices.ContainsFunc(d.notes, func(n Problem) bool { return n.File == PersonFile(p.Name) })
		if hasFile && p.Zone == "" && !isNoted {
			d.note(PersonFile(p.Name), 0, "has no zone, so days away and nights are in "+gets+"; "+file+" has "+other, "write for example zone: "+other)
		}
	}
}

// sameClocks reports whether two zones show the same time in the coming year, as UTC and Etc/UTC do, or Berlin and Paris.
func sameClocks(a, b string, now time.Time) bool {
	one, errOne := events.Location(a)
	other, errOther := events.Location(b)
	if errOne != nil || errOther != nil {
		return false
	}
	for at, end := now, now.AddDate(1, 0, 0); at.Before(end); at = at.Add(time.Hour) {
		_, x := at.In(one).Zone()
		_, y := at.In(other).Zone()
		if x != y {
			return false
		}
	}
	return true
}
