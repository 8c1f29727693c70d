package alert

import "strings"

// closerByWords reads the reason of a mark without a Closer, as earlier releases have stored them.
// It returns the zero value if no person has closed the alert.
func closerByWords(reason string) (c Closer) {
	if words, byPerson := strings.CutPrefix(reason, "closed by "); byPerson {
		c.By, c.Because, _ = strings.Cut(words, ": ")
	}
	return c
}
