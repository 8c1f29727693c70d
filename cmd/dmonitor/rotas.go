package main

import (
	"fmt"
	"io"
	"path"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/view"
)

// onCall names the people on call.
func onCall(people []string) string {
	if len(people) == 0 {
		return "nobody (everybody in the rota is notified)"
	}
	return oncall.Names(people)
}

// printRota prints the next turns. Source has them, if it is not the folder that is validated.
func printRota(w io.Writer, r view.Rota, source string) {
	file := path.Join(confdir.OnCallDir, r.Rota)
	if source != "" {
		file += " of " + source + ", not the copy in this folder"
	}
	fmt.Fprintf(w, "%s, times in %s:\n", file, r.Zone)
	var rows [][]string
	for i, t := range r.Turns {
		from := "now"
		if i > 0 {
			from = oncall.Moment(t.From, r.Location)
		}
		rows = append(rows, []string{"  " + from, onCall(t.People) + reason(t.Because) + changed(t, r.Location)})
	}
	if last := r.Turns[len(r.Turns)-1]; last.Until != nil {
		rows = append(rows, []string{"  " + oncall.Moment(*last.Until, r.Location), "..."})
	}
	columns(w, rows)
}

// changed says why a turn isn't as the file has it.
func changed(t view.Turn, loc *time.Location) (text string) {
	if t.Swap != "" {
		text = " (swap " + t.Swap + ")"
	}
	if len(t.Away) > 0 {
		text += " (away: " + oncall.Names(t.Away) + ")"
	}
	for _, s := range t.StandIns {
		text += fmt.Sprintf(" (away: %s, whose turn begins %s)", oncall.Names(s.Away), oncall.Moment(s.From, loc))
	}
	return text
}

// printOnCall prints who is on call now, in the output of status.
func printOnCall(w io.Writer, o oncall.Present, now time.Time) {
	until := ""
	if o.Until != nil {
		until = " until " + view.Nearby(*o.Until, now) + o.Until.In(now.Location()).Format(" MST")
	}
	fmt.Fprintf(w, "on call (%s): %s%s\n", o.Rota, onCall(o.People), until)
}
