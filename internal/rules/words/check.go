package words

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// File is the file in the folder of a status page that has its own texts.
const File = "words"

// Keys returns all keys, sorted.
func Keys() []string {
	all := make([]string, 0, len(texts))
	for k := range texts {
		all = append(all, string(k))
	}
	slices.Sort(all)
	return all
}

// OfSignup reports whether only a page with subscribe: mail needs a key.
func OfSignup(key string) bool { return strings.HasPrefix(key, "signup_") }

// OfReport reports whether only a page with report: monthly needs a key.
func OfReport(key string) bool { return strings.HasPrefix(key, "report_") }

// Included reports whether dmonitor has texts in the language. A region doesn't count: de-CH is German.
func (w Words) Included() bool {
	base, _, _ := strings.Cut(w.Language, "-")
	return base == "" || base == "en" || base == "de"
}

// Untranslated returns the keys whose text is English although the page's language isn't, sorted.
func (w Words) Untranslated() []string {
	return slices.DeleteFunc(Keys(), func(k string) bool { return w.Included() || w.Own[k] != "" })
}

var (
	placeholder = regexp.MustCompile(`\{\w+\}`)
	// braces also finds what was meant as a placeholder, such as {{name}}, { name } or one half of it.
	braces = regexp.MustCompile(`\{+[^{}]*\}+|\{+\w*|\w*\}+`)
)

// Check returns an error if a page's own text has a placeholder that Say wouldn't fill. The text may leave some out. A list of
// names must be complete.
func Check(k Key, own string) error {
	isList := k == months || k == reportMonths || k == weekdays
	if want := strings.Count(texts[k].en, ",") + 1; isList && strings.Count(own, ",")+1 != want {
		return fmt.Errorf("want %d names with commas between them, such as %s", want, texts[k].en)
	}
	allowed := placeholder.FindAllString(texts[k].en+texts[k].de, -1)
	slices.Sort(allowed)
	allowed = slices.Compact(allowed)
	for _, found := range braces.FindAllString(own, -1) {
		switch {
		case len(allowed) == 0:
			return fmt.Errorf("%.40q is no placeholder; this text has none", found)
		case !slices.Contains(allowed, found):
			return fmt.Errorf("%.40q is no placeholder; this text may have %s", found, strings.Join(allowed, ", "))
		}
	}
	return nil
}
