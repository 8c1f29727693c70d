package confdir

import (
	"regexp"
	"strings"
	"sync"
)

// windowParser reads words from the start of a line, until the first wrong one.
type windowParser struct {
	rest            string // what isn't read yet, with one space between its words
	strict          bool   // no reason follows the time, so a window may leave out its days or its times
	inRota          bool   // people follow the time
	named           string // the time zone that the line names; empty: none so far
	otherwise       string // the time zone if it names none
	sawTwelve       bool   // a time had am or pm
	bareDays        string // days that may be those of hand-overs, if the line has turns
	halfDay         string // an end such as 5:00 that is read as the next morning, and may be meant as the afternoon
	message, remedy string
	aboutInvisible  bool // the message is about an invisible character
}

// newWindowParser returns a parser for a text. Zone is the time zone if the text names none.
func newWindowParser(text, zone string) *windowParser {
	return &windowParser{rest: strings.Join(strings.Fields(text), " "), otherwise: zone}
}

func (p *windowParser) fail(message, remedy string) {
	if p.message == "" {
		p.message, p.remedy = message, remedy
	}
}

// next returns the next word; empty if there is none.
func (p *windowParser) next() string {
	word, _, _ := strings.Cut(p.rest, " ")
	return word
}

func (p *windowParser) skip() { p.drop(len(p.next())) }

// drop skips some bytes, and the space after them.
func (p *windowParser) drop(n int) { p.rest = strings.TrimPrefix(p.rest[n:], " ") }

// expression is compiled when it is first used. Most processes never read a window or a rota.
type expression func() *regexp.Regexp

func newExpression(pattern string) expression {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(pattern) })
}

// phrase returns the expression for a pattern at the start of a text, in any case. The pattern has to end where a word ends, so that
// "sun" isn't found in sun@example.com.
func phrase(pattern string) expression {
	return newExpression(`^(?i)(` + pattern + `)(?:$|[ ,;:)])`)
}

// mark is phrase for a pattern that the next word may follow without a space.
func mark(pattern string) expression { return newExpression(`^(?i)(` + pattern + `)`) }

// take reads a phrase or a mark, if it comes next. It returns that text, followed by the pattern's groups; nil if something else comes.
func (p *windowParser) take(what expression) []string {
	m := what().FindStringSubmatch(p.rest)
	if m == nil {
		return nil
	}
	p.drop(len(m[1]))
	return m[1:]
}

// took is take for a caller that doesn't need the text.
func (p *windowParser) took(what expression) bool { return p.take(what) != nil }

// at reports whether a phrase or a mark comes next.
func (p *windowParser) at(what expression) bool { return what().MatchString(p.rest) }

// dash is any of the dashes that editors and chats make of a hyphen.
const dash = `[-‐‑‒–—−]`

var comma = mark(`,`)
