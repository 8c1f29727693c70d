package confdir

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Every time expression is read here: maintenance windows, the hours of a recipient, and who is on call when.

const (
	onceExample = "write for example 2026-12-24 22:00 to 02:00"
	endExample  = "write for example 02:00 to 04:00, or 02:00 for 2h"
)

var (
	fromWord = mark(`(?:from|on) `)
	forWord  = phrase(`for`)
	toWord   = mark(`(?:to|until|till|through|thru)(?: |$)|` + dash)
	between  = mark(`[,:]? ?between `)
	andWord  = phrase(`and`)
	allDay   = phrase(`[,:]? ?all day`)
	// secondEnd follows what looked like an end, and was an offset: 18:00-05:00 to 20:00-05:00.
	secondEnd = mark(`(?:to|until|for) [0-9]`)
	// vagueHours are words for which each team has other hours.
	vagueHours = phrase(`(?:(?:at|in|on|during|every) )?(?:the )?(?:(?:week|over)?nights?|nightly|evenings?|mornings?|afternoons?|daytime|` +
		`(?:business|office|working|work|after|out[ -]of|off)[ -]hours|(?:public |bank )?holidays)`)
)

// window reads a window, and the rest of the line as its reason. Problems are in p.
func (p *windowParser) window() events.Window {
	w, once := p.dated()
	if !once {
		w = p.weekly(nil).Window
		w.Zone = p.inZone()
	}
	w.Because = strings.TrimSpace(strings.TrimPrefix(p.rest, "#"))
	switch next := p.next(); {
	case len(w.Because) > events.MaxBecause:
		p.fail(fmt.Sprintf("the reason has %d bytes", len(w.Because)), fmt.Sprintf("at most %d are allowed", events.MaxBecause))
	case events.CleanText(w.Because, len(w.Because)) != w.Because:
		p.aboutInvisible = p.message == ""
		p.fail("the reason holds marks that turn the direction of writing", "remove them")
	case firstInvisible(next) != 0 && next[0] != '#':
		p.fail(quoted(next)+" may be a time zone or the reason", "")
	case p.at(comma) && p.tookMoreHours():
		p.fail("has more than one window", "write each on a line of its own")
	}
	return w
}

// inZone returns the time zone of the line.
func (p *windowParser) inZone() string { return cmp.Or(p.named, p.otherwise) }

// span is the hours of a window as they were written.
type span struct {
	begins, ends clock
	length       time.Duration // instead of ends
	lastDate     time.Time     // of the end, if it has a date
	lastDay      string        // of the end, if it has a day of the week
}

// span reads from when to when a window lasts, and its time zone. Once says that it began with a date.
func (p *windowParser) span(once bool) (s span) {
	endsWithAnd := p.at(between)
	s.begins = p.begins("the window")
	dashed := p.at(dashMark)
	if !dashed {
		p.zone()
	}
	isPlain := p.at(plainTo)
	switch {
	case p.took(forWord):
		s.length = p.length()
	case p.took(toWord), endsWithAnd && p.took(andWord):
		if once {
			s.lastDate, _ = p.date(onceExample)
		} else if m := p.take(singleDay); m != nil {
			s.lastDay = m[0]
		}
		p.take(clockLead)
		s.ends = p.ends(s.begins)
		p.doubtEnd(s, isPlain)
	default:
		p.fail("doesn't say when the window ends", endExample)
	}
	if dashed && p.at(secondEnd) {
		p.fail("the window has two ends", "write a time zone by its name, such as America/New_York")
	}
	p.zone()
	return s
}

// doubtEnd deals with hours such as 9:00 to 5:00, which last until the next morning, and are more likely meant to end at 17:00. Files in
// use have them with "to" or "until", so that form stays valid.
func (p *windowParser) doubtEnd(s span, isPlain bool) {
	hasDay := s.lastDay != "" || !s.lastDate.IsZero()
	mayBeAfternoon := s.ends.either && s.ends.since < s.begins.since && s.begins.since < 13*time.Hour
	switch {
	case hasDay || !mayBeAfternoon:
	case isPlain:
		p.halfDay = s.ends.text
	default:
		p.fail(quoted(s.ends.text)+" may be in the morning or in the afternoon", halfDayRemedy)
	}
}

const halfDayRemedy = "write for example 09:00 to 17:00, or 9am to 5pm; for the next morning, write 05:00 or 5am"

var (
	plainTo     = phrase(`to|until`)
	dashMark    = mark(dash)
	lengthWords = phrase(spelledPart + `(?:(?: and | ?)` + spelledPart + `)*`)
	shortLength = phrase(`[0-9.]+h [0-9]+m`)
)

// length reads the duration after "for".
func (p *windowParser) length() time.Duration {
	text := p.next()
	_, notShort := parseShortDuration(text)
	mayBeReason := notShort == nil && !p.strict && !p.at(shortLength) // as in "for 2h 5 min without mail"
	if p.at(lengthWords) && !mayBeReason {
		text = p.take(lengthWords)[0]
	} else {
		p.skip()
	}
	d, err := ParseDuration(text)
	switch {
	case text == "":
		p.fail("doesn't say how long the window is", "write for example 30m or 2h")
	case isNumber(text):
		p.fail(quoted(text)+" has no unit", "write for example 30m or 2h")
	case err != nil || d <= 0:
		p.fail(quoted(text)+" is not a duration", "write for example 30m or 2h")
	}
	return d
}

// weeklyWindow is a window that comes each week, without its time zone.
type weeklyWindow struct {
	events.Window
	list              weekDays // the days before its times
	hasDays, hasTimes bool     // they were written
	isBare            bool     // it is nothing but days
	daysLast          bool     // its days stand behind its times
	span              span     // as it was written
}

// weekly reads a window that comes each week. One that names no days has those of the window before it, or else all.
func (p *windowParser) weekly(before []string) (w weeklyWindow) {
	list, hasDays := p.days()
	w.hasDays, w.hasTimes = hasDays, p.at(startsClock) || !p.strict
	w.list, w.isBare = list, !w.hasTimes && !p.at(allDay)
	var s span
	switch {
	case p.at(vagueHours) && p.strict && !p.atPeople():
		p.fail(quoted(p.take(vagueHours)[0])+" doesn't say which hours", "write for example mon-fri 09:00 to 17:00, or daily 22:00 to 06:00")
	case !hasDays && !(p.strict && w.hasTimes):
		p.fail(quoted(p.next())+" is neither a date nor days of the week", daysUsage)
	case p.took(allDay) || !w.hasTimes:
		s.ends.since = wholeDay
		p.wholeDays(list)
	case list.mayBeTwoWindows():
		p.fail("the hours may be for all of "+quoted(list.text)+", or for its last part",
			"give each part its own hours; for the same hours, write daily, or the days without spaces, as in fri,sat,sun")
	default:
		s = p.span(false)
	}
	if !hasDays && !p.atPeople() {
		list, w.daysLast = p.days()
		w.hasDays = w.daysLast
	}
	if w.daysLast {
		p.zone()
	}
	w.Days = list.days
	if len(w.Days) == 0 {
		w.Days = before
	}
	if len(w.Days) == 0 {
		w.Days = events.Weekdays()
	}
	w.span = s
	w.At, w.For, w.Lasts = s.begins.String(), events.Millis(p.weeklyLength(w.Days, s)), s.length > 0
	return w
}

// wholeDays reads the time zone of days without times. It refuses them if a name may have been taken for a day, or a day for a name.
func (p *windowParser) wholeDays(list weekDays) {
	if p.inRota && daysBySpace.MatchString(list.text) {
		p.fail("the end of "+quoted(list.text)+" may be a day or a name", "write commas between days, and times such as 00:00 to 24:00 before a name")
	}
	ahead := *p
	isComplete := list.parts == 1 && severalDays().MatchString(list.text)
	if !isComplete && ahead.took(comma) && ahead.rest != "" && !ahead.atTurns() && !ahead.atZone() {
		p.fail(quoted(strings.TrimRight(ahead.next(), ","))+" is not a day of the week", "correct it, or remove the comma before it")
	}
	p.zone()
}

// weeklyLength returns how long a window lasts that begins on some days.
func (p *windowParser) weeklyLength(days []string, s span) time.Duration {
	length, again := cmp.Or(s.length, s.ends.since-s.begins.since), wholeDay
	if s.lastDay != "" {
		if len(days) > 1 {
			p.fail("the window begins on several days, and ends on "+quoted(s.lastDay), "write for example fri 18:00 to mon 08:00, or mon-fri 18:00 to 08:00")
		}
		week := events.Weekdays()
		length += time.Duration((dayNumber(s.lastDay)-slices.Index(week, days[0])+len(week))%len(week)) * wholeDay
		again = events.MaxAgain
	}
	if length <= 0 { // It ends on the next day, or in the next week.
		length += again
	}
	if length < time.Minute || length > events.MaxAgain {
		p.fail(fmt.Sprintf("the window is %s long", Duration(length)), "write 1m to "+Duration(events.MaxAgain))
	}
	return length
}
