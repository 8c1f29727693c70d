package confdir

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	turnExample   = "write for example weekly from 2026-11-02 09:00 Europe/Berlin  ann@example.com, bob@example.com"
	lengthExample = "write whole hours, days or weeks, as in every 2 weeks from 2026-11-02 09:00"
	peopleRemedy  = "write names of people, mail addresses or CHANNEL/NAME, with commas between them"

	rotating = `(?:(?:rotate|rotates|rotating) )?`
	starting = `(?:from|starting|starts|start|since|beginning)(?: on| at| from)? `
)

var (
	periodWord = phrase(rotating + `(hourly|daily|weekly|fortnightly|bi-?weekly|monthly|quarterly|yearly)(?: rotation)?`)
	// periodCount is "every 2 weeks", "every 12h" or "every other week".
	periodCount = phrase(rotating + `(?:every|each) (?:([-0-9.,]+) ?|(other|` + strings.Join(numberWords, "|") + `) )?([a-z]+)`)
	// dailyWords may be the length of turns, or the days of a window.
	dailyWords = phrase(`daily|every ?day`)
	firstLead  = mark(starting)
	firstTurn  = regexp.MustCompile(`(?i)\b` + starting + `(?:` + oneDay + `,? )?[0-9]+[-./][0-9]+[-./]`)
	clauseEnd  = mark(`[,;:]`)
	afterFirst = mark(`(?:to|until|till|through|for|ending|` + dash + `) ?(?:` + oneDay + `,? )?[0-9]`)

	numberWords = strings.Fields("one two three four five six seven eight nine ten eleven twelve")
	// periodHours has the hours of each word for a length.
	periodHours = map[string]int{
		"hourly": 1, "hour": 1, "hours": 1, "hr": 1, "hrs": 1, "h": 1,
		"daily": 24, "day": 24, "days": 24, "d": 24,
		"weekly": 168, "week": 168, "weeks": 168, "w": 168, "fortnightly": 336, "fortnight": 336,
	}
)

// rotaLine is what a line of a rota says. Its parts may come in any order.
type rotaLine struct {
	length int // of each turn, in hours; 0: people don't take turns
	first  string
	at     clock
	hours  []events.Window
	people []string
}

func (l *rotaLine) isBegun() bool { return l.length > 0 || l.first != "" || l.hours != nil }

// turns reads the line of a rota. A line with several windows has a turn for each. Problems are in p.
func (p *windowParser) turns() []events.Turn {
	if w, once := p.datedTurn(); once {
		return []events.Turn{{Window: w, People: p.lastPeople()}}
	}
	var l rotaLine
	for p.message == "" && p.part(&l) {
		p.take(clauseEnd)
	}
	if !l.isBegun() {
		p.fail(quoted(p.next())+" is neither a date, nor days of the week, nor the length of a turn", turnExample)
	}
	if l.length > 0 && l.first == "" {
		p.fail("doesn't say when the first turn begins", turnExample)
	}
	if l.length == 0 && l.first != "" {
		p.fail("doesn't say how long each turn lasts", turnExample)
	}
	l.people = p.people()
	p.afterPeople(&l)
	if l.length > 0 && p.bareDays != "" {
		p.fail(quoted(p.bareDays)+" may be the day of the hand-over, or the only day on call",
			"leave it out, because the first date sets the day of the hand-over; or write only "+p.bareDays)
	}
	return l.turns(p)
}

// datedTurn reads the window of a line that applies once. "From" and a date may also begin a line in which people take turns.
func (p *windowParser) datedTurn() (w events.Window, once bool) {
	ahead := *p
	w, once = ahead.dated()
	if once && ahead.message != "" && p.at(firstLead) && anyPeriod.MatchString(p.rest) {
		return w, false
	}
	*p = ahead
	return w, once
}

var anyPeriod = regexp.MustCompile(`(?i) (?:hourly|daily|weekly|fortnightly|every) `)

// part reads the next part before the people, and reports whether there is one.
func (p *windowParser) part(l *rotaLine) bool {
	switch {
	case l.isBegun() && p.atPeople():
		return false
	case l.length == 0 && p.atTurns() && !p.at(firstLead):
		l.length = p.period()
	case l.first == "" && p.atFirstDate():
		p.firstTurn(l)
	case l.length > 0 && l.first == "" && !firstTurn.MatchString(p.rest): // "from monday 09:00" isn't meant as hours.
		return false
	case l.hours == nil && p.atHours():
		l.hours = p.hours()
	default:
		return false
	}
	return true
}

// atTurns reports whether the length of turns comes next, or the date of the first one.
func (p *windowParser) atTurns() bool {
	ahead := *p
	switch {
	case !p.inRota:
		return false
	case ahead.took(dailyWords):
		return !ahead.at(startsClock) && firstTurn.MatchString(p.rest)
	case p.at(firstLead):
		return p.atFirstDate()
	}
	return p.at(periodWord) || p.at(everyWord) && !p.at(dayList) && !p.at(vagueHours)
}

var everyWord = phrase(rotating + `(?:every|each)`)

func (p *windowParser) atFirstDate() bool {
	ahead := *p
	return ahead.took(firstLead) && (ahead.at(datePhrase) || ahead.at(otherDate))
}

// period reads how many hours each turn lasts.
func (p *windowParser) period() int {
	text, count, unit := p.rest, 1, ""
	if m := p.take(periodWord); m != nil {
		text, unit = m[0], m[1]
	} else if m := p.take(periodCount); m != nil {
		text, count, unit = m[0], countOf(m[1], m[2]), m[3]
	}
	hours := periodHours[strings.ToLower(unit)]
	if hours == 0 || count < 1 || count > 24*events.MaxTurnDays/hours {
		p.fail(quoted(text)+" is not the length of a turn", lengthExample)
		return 0
	}
	return count * hours
}

// countOf returns a number that is written in digits or as a word; 1 if it is left out, and 0 if it is no whole number.
func countOf(digits, word string) int {
	switch word = strings.ToLower(word); {
	case word == "other":
		return 2
	case word != "":
		return slices.Index(numberWords, word) + 1
	case digits == "":
		return 1
	}
	n, _ := strconv.Atoi(digits)
	return n
}

// firstTurn reads when the first turn begins.
func (p *windowParser) firstTurn(l *rotaLine) {
	p.take(firstLead)
	day, _ := p.date("write the year first, as in 2026-11-02")
	l.first = day.Format(time.DateOnly)
	if !p.at(startsClock) {
		p.fail("doesn't say at which time of day the turns change", "write for example from "+l.first+" 09:00")
	}
	l.at = p.begins("the first turn")
	p.zone()
	if p.at(afterFirst) {
		p.fail("the first turn has an end, but turns go on for ever",
			"for certain hours, write for example from "+l.first+" 09:00 only mon-fri 09:00 to 17:00; to end these turns, write later ones above them")
	}
}

// afterPeople reads the hours or the time zone at the end of a line.
func (p *windowParser) afterPeople(l *rotaLine) {
	p.take(clauseEnd)
	p.zone()
	if l.hours == nil && p.atHours() {
		p.inRota = false // Nobody follows.
		l.hours = p.hours()
	}
	if p.rest != "" {
		p.fail(quoted(p.rest)+" is too much after the people", "write all days and hours before the people, and a comment after #")
	}
}

// turns returns the line as it is published.
func (l *rotaLine) turns(p *windowParser) (all []events.Turn) {
	hours := p.zoned(l.hours)
	if l.length == 0 {
		for _, w := range hours {
			all = append(all, events.Turn{Window: w, People: l.people})
		}
		return all
	}
	t := events.Turn{Days: (l.length + 23) / 24, First: l.first, At: l.at.String(), Zone: p.inZone(), Only: hours, People: l.people}
	if l.length%24 != 0 {
		t.Hours = l.length
	}
	for i := range t.Only {
		t.Only[i].Lasts = false // They go by the clock, as the hand-overs do.
	}
	return []events.Turn{t}
}
