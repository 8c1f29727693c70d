package confdir

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// The ways to write days of the week: sun, Mondays, weekends, mon-fri, mon to fri, "sat, sun", sat and sun.
const (
	oneDay    = `(?:sun|mon|tues?|wed(?:nes|s)?|thu(?:rs?)?|fri|sat(?:ur)?)(?:days?)?\.?`
	dayGroup  = `week ?days?|work(?:ing)? ?days?|business days?|weekends?|daily|every ?day`
	through   = `(?: ?` + dash + ` ?| (?:to|through|thru|until|till) )`
	someDays  = `(?:(` + dayGroup + `)|(` + oneDay + `)(?:` + through + `(` + oneDay + `))?)`
	andDays   = `(?:,? and | ?[,&+/] ?| )`
	daysLead  = `(?:(?:on|at|every|each|from) )?(?:the )?`
	daysUsage = "write for example 2026-12-24, daily, sun, mon-fri or mon,thu"
)

var (
	dayList     = phrase(daysLead + `(` + someDays + `(?:` + andDays + someDays + `)*)`)
	dayListPart = regexp.MustCompile(`(?i)` + someDays)
	daysBySpace = regexp.MustCompile(`(?i)\b` + oneDay + ` ` + oneDay + `$`)
	singleDay   = phrase(oneDay)
)

// weekDays is a list of days as it was written.
type weekDays struct {
	text  string
	days  []string // as in events.Window
	parts int      // how many days, ranges and groups the text has

	hasGroup     bool // a part is a word such as weekends
	afterWeekend bool // a part follows those with Saturday and Sunday
}

// days reads days of the week, if they come next.
func (p *windowParser) days() (list weekDays, ok bool) {
	m := p.take(dayList)
	if m == nil {
		return list, false
	}
	list.text = m[1]
	week := events.Weekdays()
	for _, part := range dayListPart.FindAllStringSubmatch(list.text, -1) {
		first, last := dayRange(strings.ToLower(part[1]), part[2], part[3])
		list.hasGroup = list.hasGroup || part[1] != ""
		list.afterWeekend = slices.Contains(list.days, "sat") && slices.Contains(list.days, "sun")
		for i := range (last-first+len(week))%len(week) + 1 {
			if day := week[(first+i)%len(week)]; !slices.Contains(list.days, day) {
				list.days = append(list.days, day)
			}
		}
		list.parts++
	}
	return list, true
}

// dayRange returns the first and the last day of a group such as weekends, or else of one day or two.
func dayRange(group, from, to string) (first, last int) {
	switch {
	case group == "" && to == "":
		return dayNumber(from), dayNumber(from)
	case group == "":
		return dayNumber(from), dayNumber(to)
	case group == "daily" || strings.HasPrefix(group, "every"):
		return int(time.Sunday), int(time.Saturday)
	case strings.HasPrefix(group, "weekend"):
		return int(time.Saturday), int(time.Sunday)
	default:
		return int(time.Monday), int(time.Friday)
	}
}

// dayNumber is Weekday for a text that matches oneDay.
func dayNumber(day string) int { return Weekday(string([]rune(day)[:3])) }

// mayBeTwoWindows reports whether the hours after the list may be meant for its last part only: "weekends and mon-fri 18:00 to 08:00".
// Whoever means them for the whole week writes daily. A list of days and ranges without spaces is always one window.
func (d weekDays) mayBeTwoWindows() bool {
	week := len(events.Weekdays())
	if d.parts < 2 || d.parts >= week {
		return false
	}
	return d.hasGroup || strings.Contains(d.text, " ") && (d.afterWeekend || len(d.days) == week)
}

// areApart reports whether no day of the list follows another of its days, as in "monday" or "mon, thu".
func (d weekDays) areApart() bool {
	week := events.Weekdays()
	return !slices.ContainsFunc(d.days, func(day string) bool { return slices.Contains(d.days, week[(Weekday(day)+1)%len(week)]) })
}

// Weekday returns the number of a day as in time.Weekday, given by its short or full name; -1 if there is no such day.
func Weekday(s string) int {
	for i, short := range events.Weekdays() {
		if strings.EqualFold(s, short) || strings.EqualFold(s, time.Weekday(i).String()) {
			return i
		}
	}
	return -1
}

var (
	// datePhrase is a date, perhaps after its day of the week. A time of day may follow after a T.
	datePhrase = mark(`(?:(` + oneDay + `),? )?([0-9]{4}-[0-9]{2}-[0-9]{2})(?:(T)|$|[ ,:]|\b)`)
	// otherDate is a word that is meant as a date, and not written as 2026-12-24.
	otherDate = phrase(`(?:` + oneDay + `,? )?([0-9]+[-./][0-9]+[-./][^ ]*|[0-9]{1,2}(?:\.|st|nd|rd|th)?[ -]` + month + `[^ ]*|` + month + ` [0-9]{1,2})`)
	// offsetAfterT finds 09:00-05:00 in a timestamp, which would look like the hours from 09:00 to 05:00.
	offsetAfterT = mark(`[0-9:]+([+-][0-9:]+)`)
)

const month = `(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*`

// date reads a date, if there is one. Example is the remedy for a wrong one.
func (p *windowParser) date(example string) (day time.Time, ok bool) {
	m := p.take(datePhrase)
	if m == nil {
		other := p.take(otherDate)
		if other != nil {
			p.fail(quoted(other[1])+" is not a date", example)
		}
		return day, other != nil
	}
	weekday, text, hasT := m[1], m[2], m[3] != ""
	day, err := time.Parse(time.DateOnly, text)
	switch {
	case err != nil:
		p.fail(quoted(text)+" is not a date", example)
	case weekday != "" && dayNumber(weekday) != int(day.Weekday()):
		p.fail(text+" is a "+day.Weekday().String(), "correct the date or the day")
	case hasT && p.at(offsetAfterT):
		p.fail(quoted(p.take(offsetAfterT)[1])+" is not a time zone that every node knows", "write for example Europe/Berlin or UTC")
	}
	return day, true
}
