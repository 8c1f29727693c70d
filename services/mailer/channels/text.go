package channels

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Services count differently how long a text is.
func inBytes(s string) int      { return len(s) }
func inCharacters(s string) int { return utf8.RuneCountInString(s) }
func inUTF16(s string) int      { return len(utf16.Encode([]rune(s))) }
func inJSON(s string) int       { return len(asJSON(s)) - len(`""`) }

// fit escapes a text, and returns as much of it as has at most most units. It cuts between two characters as people see them,
// never inside an escaped one, and marks the cut with "…". The function escape must escape each character by itself.
func fit(s string, most int, size func(string) int, escape func(string) string) string {
	tooLong := len(s) > utf8.UTFMax*most // in any unit, so the rest needn't be escaped
	if tooLong {
		s = events.Cut(s, utf8.UTFMax*most)
	}
	s = strings.ToValidUTF8(s, "\ufffd")
	if whole := escape(s); !tooLong && size(whole) <= most {
		return whole
	}
	const mark = "…"
	var b strings.Builder
	left := most - size(mark)
	for s != "" {
		n := character(s)
		next := escape(s[:n])
		left -= size(next)
		if left < 0 {
			break
		}
		b.WriteString(next)
		s = s[n:]
	}
	if most < size(mark) {
		return ""
	}
	return strings.TrimRight(b.String(), " \n") + mark
}

// maxCharacter limits what counts as one character, in bytes. The longest emoji, such as a family, have about 40.
const maxCharacter = 64

// character returns the length of the first character as people see it: with its accents, and emoji with all that belongs to
// them.
func character(s string) int {
	first, n := utf8.DecodeRuneInString(s)
	joined, flag := false, isFlagHalf(first)
	for n < len(s) && n < maxCharacter {
		r, size := utf8.DecodeRuneInString(s[n:])
		switch {
		case joined, unicode.In(r, unicode.M), r == joiner, r >= 0x1f3fb && r <= 0x1f3ff, r >= 0xe0020 && r <= 0xe007f: // marks, skin tones, tags
		case flag && isFlagHalf(r):
			flag = false
		default:
			return n
		}
		joined = r == joiner
		n += size
	}
	return n
}

const joiner = '\u200d' // between the parts of one emoji

func isFlagHalf(r rune) bool { return r >= 0x1f1e6 && r <= 0x1f1ff }

// asIs is for services that show a text as it is.
func asIs(s string) string { return s }

// plain returns the text without the title, for services that show the title by itself. However short it gets, it keeps the
// address that acknowledges it.
func (c *call) plain(most int, size func(string) int) string {
	if c.purpose == toSay {
		return ""
	}
	news, details := c.paragraphs()
	if text := strings.TrimSpace(news + "\n\n" + details); text != "" {
		return c.fitWithLinks(text, most, size)
	}
	return c.fitWithLinks(c.Title, most, size)
}

// The signs.
const (
	signOver    = "🟢 "
	signRead    = "🔵 "
	signWarning = "🟡 "
	signDown    = "🔴 "
)

// sign marks the state for people who only glance at a list of messages.
func (c *call) sign() string {
	switch {
	case c.over():
		return signOver
	case warns(c.Kind):
		return signWarning
	case c.Kind == "test", c.Kind == string(events.Acknowledged), toRead(c.Kind):
		return signRead
	case c.State == "FLAPPING":
		return signWarning
	default:
		return signDown
	}
}

// warns reports whether a kind of notification is about something that may need attention, but isn't down.
func warns(kind string) bool {
	return slices.Contains([]events.BulletinKind{events.BulletinWarning, events.BulletinGroup, events.BulletinSource}, events.BulletinKind(kind))
}

// toRead reports whether a kind of notification is only to be read some time: there is nothing to acknowledge, and it has no end.
func toRead(kind string) bool {
	return slices.Contains([]events.BulletinKind{
		events.BulletinDigest, events.BulletinReport, events.BulletinTurn, events.BulletinIncident, events.BulletinGroup, events.BulletinSource,
	}, events.BulletinKind(kind))
}

// calm reports whether nobody has to get up for the notification.
func (c *call) calm() bool {
	return c.over() || toRead(c.Kind) || warns(c.Kind)
}

// over reports whether everything that the notification is about has ended.
func (c *call) over() bool {
	for _, s := range c.Subjects {
		if !s.Ends {
			return false
		}
	}
	return len(c.Subjects) > 0
}
