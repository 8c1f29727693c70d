package confdir

import (
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/dmonitor/dmonitor/pkg/events"
)

var (
	hoursLead  = mark(`\(?(?:but )?(?:(?:only|during|restricted to|limited to):? )*`)
	outside    = mark(`(?:outside(?: of)?|except(?: for)?|not) `)
	moreHours  = mark(`[,;]? ?(?:and|plus) |[,;&+] ?`)
	hoursTrail = phrase(`only`)
	closing    = mark(`\)`)
)

// atHours reports whether weekly hours come next, or something that is meant as hours.
func (p *windowParser) atHours() bool {
	ahead := *p
	ahead.take(hoursLead)
	return ahead.at(outside) || ahead.at(dayList) || ahead.at(startsClock) || ahead.at(vagueHours)
}

// hours reads weekly windows, such as "mon-fri 18:00 to 08:00 and weekends", or "outside mon-fri 09:00 to 17:00". They lack their time zone,
// which may come later in the line.
func (p *windowParser) hours() (all []events.Window) {
	saysOnly := strings.ContainsFunc(p.take(hoursLead)[0], unicode.IsLetter)
	inverted := p.took(outside)
	last := p.weekly(nil)
	all = append(all, last.Window)
	for p.message == "" && len(all) <= events.MaxWindows && p.tookMoreHours() {
		w := p.weekly(last.Days)
		if w.daysLast != last.daysLast || w.hasDays && !last.hasDays {
			p.fail("it isn't clear which days have which hours", "write the days first, as in mon-fri 09:00 to 12:00, 13:00 to 17:00")
		}
		if inverted && !w.hasTimes {
			p.fail(quoted(w.list.text)+" may be inside or outside the hours",
				"leave these days out, and they count in full; to take them away, write 00:00 to 24:00 after them")
		}
		if inverted && w.span.lastDay != "" {
			p.fail("the hours from "+quoted(w.list.text)+" on may be inside or outside the hours",
				"leave them out, and they count in full; to take them away, write them first after outside")
		}
		if mayBeAfternoon := !w.hasDays && w.span.begins.either && w.span.begins.since < last.span.begins.since; mayBeAfternoon {
			p.fail(quoted(w.span.begins.text)+" may be in the morning or in the afternoon",
				"write for example 13:00 or 1pm; for the morning or the night, write the earlier hours first")
		}
		all, last = append(all, w.Window), w
	}
	if len(all) > events.MaxWindows {
		p.fail(fmt.Sprintf("more than %d windows", events.MaxWindows), "write days with the same hours together")
	}
	if p.at(outside) {
		p.fail(quoted(p.next())+" can't follow other hours", "leave those days or hours out, or write them alone after outside")
	}
	if !p.atPeople() && p.took(hoursTrail) {
		saysOnly = true
		p.zone()
	}
	if !saysOnly && !inverted && len(all) == 1 && last.isBare && last.list.areApart() {
		p.bareDays = last.list.text
	}
	if p.took(closing) {
		p.zone()
	}
	if inverted && p.message == "" {
		return p.otherHours(all)
	}
	return all
}

// tookMoreHours reads the comma or the "and" before another window, if one follows.
func (p *windowParser) tookMoreHours() bool {
	ahead := *p
	if !ahead.took(moreHours) || ahead.atPeople() || ahead.atTurns() || !ahead.atHours() {
		return false
	}
	if ahead.at(outside) {
		ahead.fail(quoted(ahead.next())+" can't follow other hours", "leave those days or hours out, or write them alone after outside")
	}
	*p = ahead
	return true
}

// otherHours returns the hours of the week that some windows leave free.
func (p *windowParser) otherHours(some []events.Window) (others []events.Window) {
	const minutesInDay = 24 * 60
	week := events.Weekdays()
	taken := make([]bool, len(week)*minutesInDay)
	for _, w := range some {
		at, _ := time.Parse("15:04", w.At)
		for _, day := range w.Days {
			begins := slices.Index(week, day)*minutesInDay + 60*at.Hour() + at.Minute()
			for i := range int(w.For.Duration().Minutes()) {
				taken[(begins+i)%len(taken)] = true
			}
		}
	}
	for minute := range taken {
		if taken[minute] || !taken[(minute+len(taken)-1)%len(taken)] {
			continue
		}
		length := slices.Index(slices.Concat(taken[minute:], taken[:minute]), true)
		at := clock{since: time.Duration(minute%minutesInDay) * time.Minute}
		others = withWindow(others, week[minute/minutesInDay], at.String(), events.Millis(time.Duration(length)*time.Minute))
	}
	if len(others) == 0 {
		p.fail("no time of the week is outside these hours", "write for example outside mon-fri 09:00 to 17:00")
	}
	return others
}

// withWindow adds a day to the window with these hours, or else adds a window.
func withWindow(all []events.Window, day, at string, length events.Millis) []events.Window {
	for i := range all {
		if all[i].At == at && all[i].For == length {
			all[i].Days = append(all[i].Days, day)
			return all
		}
	}
	return append(all, events.Window{Days: []string{day}, At: at, For: length})
}

// zoned gives weekly windows the time zone of the line.
func (p *windowParser) zoned(all []events.Window) []events.Window {
	for i := range all {
		all[i].Zone = p.inZone()
	}
	return all
}
