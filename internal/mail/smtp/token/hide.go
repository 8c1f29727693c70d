package token

import "strings"

// piece is the length of the shortest part of a secret that is hidden.
const piece = 12

// Hide removes secrets from what a server says. It also removes their parts: a server that repeats a long token may shorten it, or break it
// into lines.
func Hide(text string, secrets ...string) string {
	pieces := map[string]bool{}
	lengths := map[int]bool{}
	for _, secret := range secrets {
		n := min(len(secret), piece)
		lengths[n] = true
		for i := 0; i+n <= len(secret); i++ {
			pieces[secret[i:i+n]] = true
		}
	}
	var out strings.Builder
	hiddenUntil := -1
	for i := range len(text) {
		continues := i <= hiddenUntil
		for n := range lengths {
			if n > 0 && i+n <= len(text) && pieces[text[i:i+n]] {
				hiddenUntil = max(hiddenUntil, i+n)
			}
		}
		switch {
		case i >= hiddenUntil:
			out.WriteByte(text[i])
		case !continues:
			out.WriteString("[hidden]")
		}
	}
	return out.String()
}
