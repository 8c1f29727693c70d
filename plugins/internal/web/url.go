package web

import (
	"fmt"
	"strings"
)

// TidyURL escapes the characters in a redirect's URL that browsers escape and net/url refuses: control characters, and percent
// signs without two digits after them.
func TidyURL(s string) string {
	var b strings.Builder
	for i := 0; i < len(s); i++ {
		c := s[i]
		hex := func(at int) bool {
			return at < len(s) && strings.IndexByte("0123456789abcdefABCDEF", s[at]) >= 0
		}
		switch {
		case c == '\t' || c == '\n' || c == '\r': // browsers drop them
		case c < ' ' || c == 0x7f, c == '%' && !(hex(i+1) && hex(i+2)):
			fmt.Fprintf(&b, "%%%02X", c)
		default:
			b.WriteByte(c)
		}
	}
	return b.String()
}
