package confdir

import (
	"regexp"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// zone reads a time zone, if there is one; the rest is the reason. It refuses a word that looks like a time zone but isn't
// one that every node knows: as a part of the reason, it would open the window at the wrong time.
func (p *windowParser) zone() {
	ahead := *p
	if ahead.took(zoneLead) && !ahead.atZone() && ahead.atPeople() {
		return
	}
	if ahead.oneZone() {
		*p = ahead
	}
}

// zoneLead is the comma that may stand before a time zone.
var zoneLead = mark(`, `)

// name notes a time zone that the line names.
func (p *windowParser) name(zone string) {
	if p.named != "" && p.named != zone {
		p.fail("names the time zones "+p.named+" and "+zone, "write one zone for the whole line")
	}
	p.named = zone
}

// skipZone reads the word of a time zone. Where further hours may follow, it leaves the comma before them.
func (p *windowParser) skipZone() {
	if word := strings.TrimRight(p.next(), ",;"); p.strict {
		p.drop(len(word))
		return
	}
	p.skip()
}

// oneZone reports whether the next word is a time zone, or is meant as one.
func (p *windowParser) oneZone() bool {
	word := strings.Trim(p.next(), "()[],;")
	name := strings.TrimRight(word, ":.")
	// With further words, a small z is more likely the beginning of a reason.
	if strings.EqualFold(name, "UTC") || name == "Z" || word == "z" && (p.strict || p.rest == p.next()) {
		p.skipZone()
		p.name("UTC")
		return true
	}
	area, _, slash := strings.Cut(word, "/")
	if _, err := events.Location(name); err == nil && slash {
		p.skipZone()
		p.name(name)
		return true
	}
	_, err := events.Location(word)
	known := err == nil && word != ""
	switch {
	case slash && slices.ContainsFunc(areas, func(a string) bool { return strings.EqualFold(a, area) }), offset.MatchString(word),
		slices.Contains(shortZones, word), slices.Contains(smallZones, word):
		p.skip()
		p.fail(quoted(word)+" is not a time zone that every node knows", "write for example Europe/Berlin or UTC")
	case known, cityZone(word) != "":
		p.skip()
		example := cityZone(word)
		if example == "" {
			example = "for example Europe/Berlin"
		}
		if p.strict {
			p.fail(quoted(word)+" is not the whole name of a time zone", "write "+example)
		}
		p.fail(quoted(word)+" may be a time zone or the reason", "write "+example+", or put # in front of the reason")
	}
	return p.message != ""
}

// cityZone returns the time zone that is named after a city; empty if there is none.
func cityZone(word string) string {
	if word == "" || word[0] < 'A' || word[0] > 'Z' || slices.Contains(directions, word) {
		return ""
	}
	for _, area := range areas {
		if area == "Etc" {
			continue
		}
		if _, err := events.Location(area + "/" + word); err == nil {
			return area + "/" + word
		}
	}
	return ""
}

var (
	// areas are the first parts of time zones' names.
	areas = strings.Fields("Africa America Antarctica Arctic Asia Atlantic Australia Etc Europe Indian Pacific US Canada Brazil Chile Mexico")
	// shortZones are common abbreviations of time zones.
	shortZones = strings.Fields("GMT BST WET WEST CET CEST MEZ MESZ EET EEST MSK EST EDT CST CDT MST MDT PST PDT AKST AKDT HST IST JST KST SGT HKT SAST AEST AEDT ACST AWST NZST NZDT")
	// smallZones are those that are no ordinary words when written in small letters.
	smallZones = strings.Fields("gmt cet cest mez mesz eet eest msk edt cst cdt mdt pst pdt jst kst aest aedt nzst nzdt")
	// directions are names of zones, too, but are more often part of the reason.
	directions = strings.Fields("East West North South")
	// offset is a difference to UTC.
	offset = regexp.MustCompile(`^((?i:UTC|GMT)[+-].*|[+-][0-9]{1,2}(:?[0-9]{2})?)$`)
)
