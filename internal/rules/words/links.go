package words

import (
	"html"
	"net/url"
	"strings"
	"unicode"
	"unicode/utf8"
)

const scheme = "https://"

// HTML returns a text as HTML. Its https addresses are links that show where they lead. Everything else stays text.
func HTML(text string) string {
	var out strings.Builder
	for {
		before, rest, found := strings.Cut(text, scheme)
		out.WriteString(html.EscapeString(before))
		if !found {
			return out.String()
		}
		address := scheme + addressIn(rest)
		shown := html.EscapeString(address)
		last, _ := utf8.DecodeLastRuneInString(before)
		// In https://shop.example.com@example.net, the name that people read is not the host.
		if u, err := url.Parse(address); err == nil && u.Hostname() != "" && u.User == nil && (last > unicode.MaxASCII || !isAlnum(last)) {
			shown = `<a href="` + shown + `" rel="nofollow noopener noreferrer">` + shown + `</a>`
		}
		out.WriteString(shown)
		text = text[len(before)+len(address):]
	}
}

func isAlnum(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }

// addressIn returns the beginning of a text that belongs to an address, without the punctuation and the brackets of the sentence around it.
func addressIn(text string) string {
	open := 0
	end := strings.IndexFunc(text, func(r rune) bool {
		switch r {
		case '(', '[':
			open++
		case ')', ']':
			open--
		}
		return open < 0 || r == ' ' || !unicode.IsPrint(r) || strings.ContainsRune("<>\"`\\{}|", r) ||
			r > unicode.MaxASCII && !isAlnum(r) && !unicode.In(r, unicode.Mark, unicode.Pd)
	})
	if end >= 0 {
		text = text[:end]
	}
	return strings.TrimRight(text, ".,;:!?'*([–—")
}
