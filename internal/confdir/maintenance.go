package confdir

import (
	"fmt"
	"strings"

	"github.com/dmonitor/dmonitor/internal/base/plaintext"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// parseMaintenance reads a host's file _maintenance: one window per line, with comments after '#'. Zone is the time zone of
// windows that name none. If there is a problem, no window counts.
//
//	2026-12-24 22:00 to 2026-12-25 02:00 Europe/Berlin  new kernel
//	mon-fri 23:30 for 30m                               backups
func parseMaintenance(file string, data []byte, zone string) ([]events.Window, Problems) {
	l := &lines{file: file}
	data = plaintext.Of(data)
	l.data = data
	if line := notText(data); line > 0 {
		l.report(line, "contains bytes that are not text", "write it as UTF-8 without control characters")
		return nil, l.problems
	}
	var windows []events.Window
	n := 0
	for line := range strings.Lines(string(data)) {
		n++
		words := strings.Fields(line)
		if len(words) == 0 || words[0][0] == '#' {
			continue
		}
		if len(windows) == events.MaxWindows {
			l.report(n, fmt.Sprintf("more than %d windows", events.MaxWindows), "remove those that are over")
			break
		}
		p := newWindowParser(line, zone)
		w := p.window()
		if err := w.Validate(); err != nil { // whatever the rules here accept must also be valid on the bus
			p.fail(err.Error(), "")
		}
		switch {
		case p.aboutInvisible:
			l.reportAsIs(n, p.message, p.remedy)
		case p.message != "":
			l.report(n, p.message, p.remedy)
		default:
			windows = append(windows, w)
		}
	}
	if len(l.problems) > 0 {
		return nil, l.problems
	}
	return windows, nil
}
