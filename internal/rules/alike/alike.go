// Package alike finds the reports about dmonitor itself that have one cause, so that people read each cause once. The web page and
// dmonitor status both use it.
//
// Reports are texts, also from nodes of other releases. Two have one cause if they say the same, apart from the recipient, file or check that
// they are about. In doubt they stay apart, which only costs a line. No report is dropped: each is named or counted in its group.
package alike

import (
	"fmt"
	"regexp"
	"strings"
)

// mostNamed is how many names a list has; the others are counted.
const mostNamed = 20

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

// Groups returns the items by their key. Groups and items keep their order.
func Groups[T any, K comparable](all []T, key func(T) K) (groups [][]T) {
	place := map[K]int{}
	for _, one := range all {
		k := key(one)
		if _, known := place[k]; !known {
			place[k] = len(groups)
			groups = append(groups, nil)
		}
		groups[place[k]] = append(groups[place[k]], one)
	}
	return groups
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

// List joins names: "fra, nyc and sgp". It shortens a long list.
func List(names []string) string {
	switch n := len(names); {
	case n < 2:
		return strings.Join(names, "")
	case n > mostNamed:
		return fmt.Sprintf("%s and %d more", strings.Join(names[:mostNamed-1], ", "), n-mostNamed+1)
	default:
		return strings.Join(names[:n-1], ", ") + " and " + names[n-1]
	}
}

// SameFor returns the end of a sentence that is about one name and holds for others, too. It is empty if there are no others.
func SameFor(others []string) string {
	if len(others) == 0 {
		return ""
	}
	return "; the same for " + List(others)
}
