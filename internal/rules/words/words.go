// Package words has all texts that customers read on a status page and in its mails, in English and German. A page may replace any of them,
// and so bring another language. It is pure.
package words

import (
	"cmp"
	"strings"
)

// Key names a text. Pages use it in their file words, so a released key never changes.
type Key string

// Words is the texts of one page. The zero value is English.
type Words struct {
	Language string            // such as de
	Own      map[string]string // the page's own texts, by key
}

// Say returns a text. values has the name of each placeholder, and then its value: Say(Affects, "components", "Web").
// The other placeholders stay as they are.
func (w Words) Say(k Key, values ...string) string {
	text := texts[k].en
	if base, _, _ := strings.Cut(w.Language, "-"); base == "de" {
		text = texts[k].de
	}
	text = cmp.Or(w.Own[string(k)], text)
	if len(values) == 0 {
		return text
	}
	pairs := make([]string, len(values))
	for i, v := range values {
		pairs[i] = v
		if i%2 == 0 {
			pairs[i] = "{" + v + "}"
		}
	}
	return strings.NewReplacer(pairs...).Replace(text)
}

// List returns names as part of a sentence: "Web, Search and Cards".
func (w Words) List(all []string) string {
	if n := len(all) - 1; n > 0 {
		return w.Say(And, "first", strings.Join(all[:n], ", "), "last", all[n])
	}
	return strings.Join(all, "")
}
