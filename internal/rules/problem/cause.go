package problem

import (
	"fmt"
	"regexp"
	"strings"
)

// A cause often quotes what another program has said. This file reads only such words.

var (
	// ownAddress matches the node's end of a connection, and the address of its resolver, in an error of Go's network package.
	ownAddress = regexp.MustCompile(`\S+:\d+->| on \S+:53\b`)
	// reply matches what a server has answered, from its code on.
	reply = regexp.MustCompile(`\b[45]\d\d[ -].*`)
	// longWord matches what may be the id of a session or a message.
	longWord = regexp.MustCompile(`[[:alnum:].-]{12,}`)
	// dottedQuad matches an IPv4 address, also as a part of a name.
	dottedQuad = regexp.MustCompile(`\b\d{1,3}(?:\.\d{1,3}){3}\b`)
)

// Facts joins several values to one cause. It leaves out nil and empty strings.
func Facts(values ...any) string {
	var all []string
	for _, v := range values {
		if v != nil && v != "" {
			all = append(all, fmt.Sprint(v))
		}
	}
	return strings.Join(all, "; ")
}

// isUnavailable reports whether a cause has the reply that a NATS server gives without a majority.
func isUnavailable(cause string) bool {
	return strings.Contains(cause, "JetStream system temporarily unavailable")
}

// Gist returns a text without some names, and without what differs from one attempt or node to the next. It is only for comparing.
func Gist(text string, names ...string) string {
	for _, name := range names {
		text = without(text, name)
	}
	text = ownAddress.ReplaceAllString(text, "")
	return reply.ReplaceAllStringFunc(text, func(answer string) string { return longWord.ReplaceAllStringFunc(answer, unlessID) })
}

// unlessID returns a word, or nothing if it has as many digits as ids have. An address is no id: a blocklist has to drop each one.
func unlessID(word string) string {
	const fewestDigits = 6
	digits := 0
	for _, c := range word {
		if '0' <= c && c <= '9' {
			digits++
		}
	}
	if digits >= fewestDigits && !dottedQuad.MatchString(word) {
		return ""
	}
	return word
}

// without replaces a name by a star, unless it is a part of a longer word.
func without(text, name string) string {
	if name == "" {
		return text
	}
	var out strings.Builder
	for {
		before, after, found := strings.Cut(text, name)
		out.WriteString(before)
		if !found {
			return out.String()
		}
		continuesWord := before != "" && isAlnum(before[len(before)-1])
		wordGoesOn := after != "" && isAlnum(after[0])
		if continuesWord || wordGoesOn {
			out.WriteString(name)
		} else {
			out.WriteString("*")
		}
		text = after
	}
}

func isAlnum(c byte) bool {
	isLetter := 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z'
	return isLetter || '0' <= c && c <= '9'
}
