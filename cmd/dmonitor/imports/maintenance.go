package imports

import (
	"cmp"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// window returns a line of _maintenance, or false if dmonitor can't read it. The zone is always written, since the other tool had one.
func window(times, zone, reason string) (line string, ok bool) {
	line = times + " " + zone
	if strings.ContainsAny(line, "\n#") || strings.Contains(zone, " ") {
		return "", false
	}
	line += " # " + events.Excerpt(strings.Join(strings.Fields(events.CleanText(reason, 200)), " "))
	return line, refusedFile(confdir.MaintenanceFile, line) == ""
}

// writeMaintenance writes the windows that all checks of a host have. Maintenance is for a whole host, so the notes name the others.
func (d *draft) writeMaintenance(h *host) {
	checks, having := 0, map[string]int{}
	for _, c := range h.checks {
		if !c.extra {
			checks++
		}
		slices.Sort(c.windows)
		c.windows = slices.Compact(c.windows)
		for _, w := range c.windows {
			having[w]++
		}
	}
	var lines []string
	for _, c := range h.checks {
		for _, w := range c.windows {
			times, _, _ := strings.Cut(w, " # ")
			switch {
			case slices.Contains(lines, w):
			case having[w] < checks:
				d.addDifference(c.where, c.name, "its maintenance %s is not converted: _maintenance is for a whole host, and other checks of it had none then", times)
			case len(lines) == events.MaxWindows:
				d.addDifference(c.where, c.name, "its maintenance %s is not converted: a host can have %d windows", times, events.MaxWindows)
			default:
				lines = append(lines, w)
			}
		}
	}
	if len(lines) > 0 {
		d.emit(path.Join(confdir.HostsDir, h.id, confdir.MaintenanceFile), strings.Join(lines, "\n")+"\n", modePlain)
	}
}

// dateIn reads a date with a time of day, such as 2026-12-24 22:00. An unknown zone counts as UTC.
func dateIn(text, zone string) (date time.Time, ok bool) {
	location, _ := time.LoadLocation(zone)
	date, err := time.ParseInLocation("2006-01-02 15:04", text, cmp.Or(location, time.UTC))
	return date, err == nil
}
