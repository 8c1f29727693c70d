package main

import (
	"fmt"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/imports/history"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// toolNames are the names of the tools as people write them.
var toolNames = map[string]string{"nagios": "Nagios", "icinga": "Icinga", "gatus": "Gatus", "kuma": "Uptime Kuma", "uptimerobot": "UptimeRobot"}

// comparison is what --json prints.
type comparison struct {
	Since time.Time `json:"since"`
	history.Report
}

func (c compareCmd) print(a *app, r history.Report, since time.Time) error {
	if c.JSON {
		return printJSON(a.stdout, comparison{since, r}, nil)
	}
	w, tool := a.stdout, toolNames[c.Tool]
	fmt.Fprintf(w, "Since %s, %s notified people of %s. dmonitor reported %d%s.\n", moment(since), tool, events.Count(len(r.Both)+len(r.There)+len(r.Unknown), "outage"), r.Reported,
		notifiedOf(r))
	if len(r.There) > 0 {
		fmt.Fprintf(w, "\nOnly %s reported:\n", tool)
		var rows [][]string
		for _, m := range r.There {
			rows = append(rows, []string{moment(m.Alarm.From), ourName(m), m.Alarm.Name + ": " + alarmText(m.Alarm), votesOf(m)})
		}
		table(w, []string{"WHEN", "CHECK", strings.ToUpper(tool), "DMONITOR"}, rows)
	}
	if len(r.Here) > 0 {
		fmt.Fprintln(w, "\nOnly dmonitor reported:")
		var rows [][]string
		for _, o := range r.Here {
			end := "goes on"
			if !o.To.IsZero() {
				end = events.Span(o.To.Sub(o.From))
			}
			seen := "down from " + strings.Join(o.Down, ", ")
			if o.Withheld != "" {
				seen += "; nobody notified: " + string(o.Withheld)
			}
			rows = append(rows, []string{moment(o.From), o.Check.String(), end, seen})
		}
		table(w, []string{"WHEN", "CHECK", "DURATION", "DMONITOR"}, rows)
	}
	if len(r.Unknown) > 0 {
		fmt.Fprintln(w, "\nNot compared, because dmonitor has no such check, or didn't run it then:")
		for _, u := range r.Unknown {
			fmt.Fprintf(w, "%s  %s  %s\n", moment(u.From), u.Name, alarmText(u))
		}
	}
	if r.Others > 0 {
		fmt.Fprintf(w, "\nAlso not compared: %s of checks that %s doesn't have.\n", events.Count(r.Others, "outage"), tool)
	}
	if len(r.There)+len(r.Here) > 0 {
		fmt.Fprintln(w, "\nThe evidence for one of them: dmonitor why HOST/TEST --at TIME")
	}
	return nil
}

// notifiedOf says of how many of its outages dmonitor notifies people, and why not of the others.
func notifiedOf(r history.Report) string {
	var why []string
	for _, cause := range events.Causes {
		if n := r.Withheld[cause]; n > 0 {
			why = append(why, fmt.Sprintf("%s %d", cause, n))
		}
	}
	if len(why) == 0 {
		return ""
	}
	return fmt.Sprintf(", and would have notified people of %d (suppressed: %s)", r.Notified, strings.Join(why, ", "))
}

func alarmText(a history.Alarm) string {
	switch {
	case a.Warning:
		return strings.TrimSpace("only a warning: " + a.Text)
	case a.Text == "":
		return "DOWN"
	}
	return a.Text
}

// ourName returns the check in dmonitor; the host, if the alarm was about all of its checks.
func ourName(m history.Missing) string {
	if len(m.Checks) > 1 {
		return m.Checks[0].Host
	}
	return m.Checks[0].String()
}

func votesOf(m history.Missing) string {
	var parts []string
	if len(m.Up) > 0 {
		parts = append(parts, "up from "+strings.Join(m.Up, ", "))
	}
	if len(m.Down) > 0 {
		parts = append(parts, "down from "+strings.Join(m.Down, ", "))
	}
	return strings.Join(parts, "; ")
}
