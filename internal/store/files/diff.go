package files

import (
	"bytes"
	"cmp"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/rogpeppe/go-internal/diff"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Printable quotes a path that could disturb a terminal.
func Printable(name string) string {
	if strings.ContainsFunc(name, func(r rune) bool { return !unicode.IsPrint(r) }) {
		return strconv.Quote(name)
	}
	return name
}

// String returns a change in one line, such as "added hosts.d/www/ssh".
func (c Change) String() string {
	if c.Action == Touched {
		return Printable(c.Path) + " " + c.Action.Text()
	}
	return string(c.Action) + " " + Printable(c.Path)
}

// Diff returns a change for people: one line, and then the lines of the file that differ, unless it may have a secret.
func (c Change) Diff() string {
	before, after := cmp.Or(c.Before, &File{}), cmp.Or(c.After, &File{})
	head := c.String()
	switch {
	case c.Action == Touched && before.Mode != after.Mode:
		return fmt.Sprintf("%s: mode %#o instead of %#o\n", head, after.Mode.Perm(), before.Mode.Perm())
	case c.Action == Touched:
		return head + "\n"
	case before.Omitted != "" || after.Omitted != "":
		return head + ": its content isn't stored\n"
	case hides(before) || hides(after):
		return head + ": not shown, because it may have a secret\n"
	case !isText(before.Data) || !isText(after.Data):
		return head + ": it is no text\n"
	}
	_, lines, _ := strings.Cut(string(diff.Diff("a", before.Data, "b", after.Data)), "+++ b\n")
	return strings.TrimRight(head+"\n"+events.CleanText(lines, 3*len(lines)), "\n") + "\n"
}

func isText(data []byte) bool { return utf8.Valid(data) && bytes.IndexByte(data, 0) < 0 }

// hides reports whether a file is of a kind that has secrets, or has something that "dmonitor checks" would mask. Nobody knows what
// a check with a mistake has.
func hides(f *File) bool {
	if len(f.Data) == 0 || HasSecret(f.Path, f.Data) {
		return len(f.Data) > 0
	}
	if isHostList(f.Path) {
		return false
	}
	test := path.Base(f.Path)
	switch top, _, _ := strings.Cut(f.Path, "/"); {
	case top != confdir.HostsDir && top != confdir.GroupsDir:
		test = "" // In a script, "mkdir -p" takes no password.
	case hasMistake(f.Path, f.Data):
		return true
	}
	words := strings.FieldsFunc(string(f.Data), func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(`[],"'`, r) })
	words = slices.DeleteFunc(words, func(w string) bool { return w == "-" })
	if i := slices.Index(words, "plugin:"); i >= 0 && i+1 < len(words) {
		test = words[i+1]
	}
	runs := []events.Run{{Plugin: test, Args: words}, {Args: strings.Split(string(f.Data), "\n")}} // also in comments
	if check, problems := confdir.ParseCheckText(events.Check{Host: "host", Test: path.Base(f.Path)}, f.Data, confdir.Defaults{Agree: 1}); len(problems) == 0 {
		run, _ := check.Definition.Unwrap()
		runs = append(runs, run.Restricted()) // Restricted: all headers and bodies are masked.
		if check.Lines["id"] > 0 {
			return true
		}
	}
	return slices.ContainsFunc(runs, func(r events.Run) bool { _, _, masked := r.Shown(); return masked })
}
