package imports

import (
	"slices"
	"strings"
	"unicode"
)

// withTitles begins a note with the names by which people know a check or a host, since notifications and the web page show the note.
// It leaves out a title that repeats one of the names in dmonitor, as "Disk Space" does for disk-space.
func (d *draft) withTitles(note string, titles []string, names ...string) string {
	var kept []string
	for _, title := range titles {
		title = oldName(d.public(title))
		isRepeated := slices.ContainsFunc(slices.Concat(names, kept, []string{note}), func(other string) bool { return readsAlike(title, other) })
		if title != "" && !isRepeated {
			kept = append(kept, title)
		}
	}
	return noteText(strings.Join(kept, ", ") + "\n" + strings.TrimSpace(note))
}

// readsAlike reports whether two names differ only in case, spaces and punctuation.
func readsAlike(a, b string) bool {
	bare := func(r rune) rune {
		if unicode.IsSpace(r) || unicode.IsPunct(r) {
			return -1
		}
		return r
	}
	return strings.EqualFold(strings.Map(bare, a), strings.Map(bare, b))
}
