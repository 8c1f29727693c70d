package confdir

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"
)

const wholeDay = 24 * time.Hour

var (
	// clockPhrase is 09:00, 9:00:00, 9am or "9:30 p.m.". A Z stands for UTC.
	clockPhrase = mark(`([0-9]{1,2})(?::([0-9]{2})(?::00)?)?(?:( ?)([ap])\.?m\.?|(Z))?`)
	clockEnds   = mark(`$|[ ,;)]|: |:$|` + dash)
	clockWord   = phrase(`noon|midnight`)
	// clockLead is what may stand between days and their time.
	clockLead = mark(`(?:[,:] ?)?(?:(?:at|from|between) )?`)
	// startsClock is the start of a time of day, but not of a date.
	startsClock = mark(`(?:[,:] ?)?(?:(?:at|from|between) )?(?:[0-9]{1,2}(?:$|[^0-9])|[0-9]{3,4}(?:$|[ :]|-[0-9]{3})|noon |midnight )`)
	// afterName is what follows somebody in a rota who is called pm.
	afterName = mark(`$|,`)
)

// clock is a time of day as it was written.
type clock struct {
	since  time.Duration // midnight
	text   string
	twelve bool // it has am or pm
	either bool // it has neither, and could be meant as both: 5:00
}

// String returns the time as events.Window has it.
func (c clock) String() string {
	return fmt.Sprintf("%02d:%02d", int(c.since.Hours()), int(c.since.Minutes())%60)
}

// begins reads the time of day at which something begins.
func (p *windowParser) begins(what string) clock {
	p.take(clockLead)
	c := p.clock(what+" begins", true)
	if c.since == wholeDay {
		p.fail(quoted(c.text)+" is not a time of day", "write for example 02:00")
	}
	return c
}

// ends reads the time of day at which a window ends. It may be 24:00.
func (p *windowParser) ends(begins clock) clock {
	c := p.clock("the window ends", p.strict || begins.twelve) // In a reason, PM may be a word.
	if c.twelve && begins.either || begins.twelve && c.either {
		p.fail(fmt.Sprintf("only one of %s and %s has am or pm", quoted(begins.text), quoted(c.text)), "write for example 9am to 5pm, or 09:00 to 17:00")
	}
	return c
}

// clock reads a time of day. With apart, its am or pm may be a word of its own.
func (p *windowParser) clock(when string, apart bool) clock {
	word := p.next()
	switch m := p.take(clockWord); {
	case word == "":
		p.fail("doesn't say when "+when, "write a time of day such as 02:00")
		return clock{}
	case m != nil && strings.EqualFold(m[0], "noon"):
		return clock{since: 12 * time.Hour, text: m[0]}
	case m != nil:
		p.fail(quoted(m[0])+" may be the start or the end of the day", "write 00:00 or 24:00")
		return clock{}
	}
	m := clockPhrase().FindStringSubmatch(p.rest)
	if m == nil {
		p.noClock(word)
		return clock{}
	}
	text, hour, minute, space, half, utc := m[1], m[2], m[3], m[4], m[5], m[6]
	if space != "" && !p.isHalfOfDay(p.rest[len(text):], apart) {
		text, half = word, ""
	}
	c, ok := clockOf(hour, minute, half)
	if !ok || !clockEnds().MatchString(p.rest[len(text):]) {
		p.noClock(word)
	}
	if utc != "" {
		p.name("UTC")
	}
	c.text = text
	p.sawTwelve = p.sawTwelve || c.twelve
	p.drop(len(text))
	return c
}

// noClock reports a word that stands where a time of day should.
func (p *windowParser) noClock(word string) {
	remedy := "write for example 02:00"
	if strings.Contains(word, "-") {
		remedy = "write for example 08:00 to 18:00"
	}
	p.fail(quoted(word)+" is not a time of day", remedy)
}

// isHalfOfDay reports whether a word am or pm belongs to the time before it, judged by what follows. It may also begin a name or a reason.
func (p *windowParser) isHalfOfDay(follows string, apart bool) bool {
	isName := p.inRota && afterName().MatchString(follows) && arePeople("pm"+follows) && !p.sawTwelve
	return apart && clockEnds().MatchString(follows) && !isName
}

// clockOf returns the time that some digits stand for. Half is a, p or empty.
func clockOf(hours, minutes, half string) (c clock, ok bool) {
	hour, _ := strconv.Atoi(hours)
	minute, _ := strconv.Atoi(cmp.Or(minutes, "0"))
	onDial := hour >= 1 && hour <= 12
	c.twelve = half != ""
	c.either = !c.twelve && onDial && hours[0] != '0'
	if c.twelve {
		hour %= 12
	}
	if strings.EqualFold(half, "p") {
		hour += 12
	}
	c.since = time.Duration(hour)*time.Hour + time.Duration(minute)*time.Minute
	if c.twelve {
		return c, onDial && minute < 60
	}
	return c, minutes != "" && minute < 60 && c.since <= wholeDay
}
