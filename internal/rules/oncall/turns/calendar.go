package turns

import (
	"crypto/sha256"
	"fmt"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// mostInLine is how many bytes RFC 5545 allows in a line, without its end.
const mostInLine = 75

// Calendar returns a person's turns from last week until in a year, as iCalendar. Times are in UTC, so no app needs to know a zone. Page is
// the address of the first page; it may be empty.
func Calendar(person string, rotas map[string]events.Rota, page string, now time.Time) []byte {
	name := text("On call: " + person)
	lines := []string{
		"BEGIN:VCALENDAR", "VERSION:2.0", "PRODID:-//dmonitor//on call//EN", "METHOD:PUBLISH", "NAME:" + name, "X-WR-CALNAME:" + name,
		"REFRESH-INTERVAL;VALUE=DURATION:PT1H", "X-PUBLISHED-TTL:PT1H",
	}
	all := Of(person, rotas, now.AddDate(0, 0, -7), now.AddDate(1, 0, 0))
	for _, t := range all {
		id := sha256.Sum256(fmt.Appendf(nil, "%s %s %d", person, strings.ToLower(t.Rota), t.From.UnixMilli()))
		lines = append(lines, "BEGIN:VEVENT", fmt.Sprintf("UID:%x@dmonitor.invalid", id[:16]), "DTSTAMP:"+moment(now),
			"DTSTART:"+moment(t.From), "DTEND:"+moment(t.Until), "SUMMARY:"+text("On call: "+t.Rota),
			"TRANSP:TRANSPARENT") // Colleagues may still invite her to meetings.
		if page != "" {
			lines = append(lines, "DESCRIPTION:"+text("To swap this turn, open "+strings.TrimSuffix(page, "/")+"/me"))
		}
		lines = append(lines, "END:VEVENT")
	}
	if len(all) == 0 { // A calendar must have a component.
		lines = append(lines, "BEGIN:VTIMEZONE", "TZID:UTC", "BEGIN:STANDARD", "DTSTART:19700101T000000", "TZOFFSETFROM:+0000", "TZOFFSETTO:+0000",
			"END:STANDARD", "END:VTIMEZONE")
	}
	var out []byte
	for _, line := range append(lines, "END:VCALENDAR") {
		out = fold(out, line)
	}
	return out
}

func moment(t time.Time) string { return t.UTC().Format("20060102T150405Z") }

// text returns a value of the type TEXT, which has no other control character than an escaped end of a line.
func text(s string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return ' '
		}
		return r
	}, strings.NewReplacer(`\`, `\\`, ";", `\;`, ",", `\,`, "\n", `\n`).Replace(s))
}

// fold appends a line, broken between characters where it is too long.
func fold(out []byte, line string) []byte {
	used := 0
	for _, r := range line {
		used += utf8.RuneLen(r)
		if used > mostInLine {
			out, used = append(out, "\r\n "...), 1+utf8.RuneLen(r)
		}
		out = utf8.AppendRune(out, r)
	}
	return append(out, "\r\n"...)
}
