package site

import (
	"bytes"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/internal/rules/words"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// calendar returns the maintenance as iCalendar (RFC 5545).
func calendar(p *customer.Page) []byte {
	moment := func(t time.Time) string { return t.UTC().Format("20060102T150405Z") }
	text := strings.NewReplacer(`\`, `\\`, ";", `\;`, ",", `\,`, "\n", `\n`).Replace
	lines := []string{
		"BEGIN:VCALENDAR", "VERSION:2.0", "PRODID:-//dmonitor//status page//EN", "X-WR-CALNAME:" + text(p.Words.Say(words.CalendarTitle, "title", p.Title)),
		"LAST-MODIFIED:" + moment(p.Time), "REFRESH-INTERVAL;VALUE=DURATION:PT1H",
	}
	for _, m := range p.Maintenance {
		lines = append(lines, "BEGIN:VEVENT", "UID:"+m.ID+"-"+p.Name+"@dmonitor.invalid", "DTSTAMP:"+moment(p.Time), "DTSTART:"+moment(m.From),
			"DTEND:"+moment(m.Until), "SUMMARY:"+text(p.Title+": "+m.Text), "DESCRIPTION:"+text(affects(p.Words, m.Labels)), "TRANSP:TRANSPARENT")
		if n := revisions(m.Notes); n > 0 {
			lines = append(lines, "SEQUENCE:"+strconv.Itoa(n))
		}
		if m.CalledOff {
			lines = append(lines, "STATUS:CANCELLED")
		}
		if p.URL != "" {
			lines = append(lines, "URL:"+link(p, m.ID))
		}
		lines = append(lines, "END:VEVENT")
	}
	var out bytes.Buffer
	for _, line := range append(lines, "END:VCALENDAR") {
		const most = 74 // bytes of a line, without the space that continues it
		for len(line) > most {
			part := events.Cut(line, most)
			out.WriteString(part + "\r\n ")
			line = line[len(part):]
		}
		out.WriteString(line + "\r\n")
	}
	return out.Bytes()
}

// revisions counts how often maintenance has changed. A calendar that has imported an event replaces it only by one with a higher number.
func revisions(notes []customer.Note) (n int) {
	for _, note := range notes {
		if note.Step == customer.Moved || note.Step == customer.NewEnd || note.Step == customer.Changed || note.Step == customer.CalledOff {
			n++
		}
	}
	return n
}
