package validate

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/setting"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// rareZones are abbreviations of time zones that a maintenance window accepts as the first word of its reason.
var rareZones = strings.Fields("UT ET CT MT PT AST ADT NST NDT BRT ART CLT COT PET WAT CAT EAT IDT TRT GST PKT NPT ICT WIB MYT PHT ACDT")

// moreTime is the beginning of a reason that may be meant as a part of the window: "pm", or "and mon 02:00 to 04:00".
var moreTime = regexp.MustCompile(`^(?i)(?:[ap]m\b|(?:and )?(?:mon|tue|wed|thu|fri|sat|sun)[a-z,-]* [0-9]+:[0-9]+)`)

// notesOnHosts lists what is valid in _host and _maintenance but may be a mistake: parents without a check, windows in the
// past, and reasons that look like a time zone.
func notesOnHosts(s confdir.Snapshot, m *mergedFolder, now time.Time) (notes []string) {
	watched, where := map[string]bool{}, "this folder; the parent counts only if another node has one"
	watch := func(c events.Check) {
		watched[strings.ToLower(c.Host)], watched[strings.ToLower(c.String())] = true, true
	}
	for _, d := range s.Checks {
		watch(d.Check)
	}
	if m != nil {
		where = "this folder or another source, so the parent doesn't count"
		for c := range m.next.Checks {
			watch(c)
		}
	}
	seen := map[string]bool{} // files of groups, which many hosts have
	for _, h := range s.Hosts {
		about := confdir.HostFileOf(h)
		if h.Group != "" && seen[about] {
			h.Parents = nil
		}
		seen[about] = true
		for _, p := range h.Parents {
			if !watched[strings.ToLower(p)] {
				notes = append(notes, fmt.Sprintf("%s: parents: no check of %s in %s", about, p, where))
			}
		}
		for _, p := range h.AllPlans() {
			if file := setting.File(h.Host, p.Group, confdir.MaintenanceFile); !seen[file] {
				seen[file] = true
				notes = append(notes, notesOnWindows(file, p.Windows, now)...)
			}
		}
	}
	return notes
}

// notesOnWindows is notesOnHosts for one file _maintenance.
func notesOnWindows(file string, windows []events.Window, now time.Time) (notes []string) {
	over := 0
	for _, w := range windows {
		if len(w.Days) == 0 && w.Until.Before(now) {
			over++
		}
		if word, _, _ := strings.Cut(w.Because, " "); slices.Contains(rareZones, strings.Trim(word, "()[],;:.")) {
			notes = append(notes, fmt.Sprintf("%s: %q counts as the reason, not as a time zone; replace it with a name such as Europe/Berlin, or begin the reason with another word",
				file, word))
		}
		if text := moreTime.FindString(w.Because); text != "" {
			notes = append(notes, fmt.Sprintf("%s: %q counts as the reason, not as a time; write one window a line, with times such as 16:00, or begin the reason with another word",
				file, text))
		}
	}
	if over > 0 {
		notes = append(notes, fmt.Sprintf("%s: %s in the past", file, events.Count(over, "window")))
	}
	return notes
}
