package change

import (
	"fmt"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// mostSetting is the longest text about one setting in a line, in bytes.
const mostSetting = 200

// Lines returns the changes for people: one line about the checks, if some differ, and then FileLines. There are none if nothing differs.
func (c Changes) Lines() []string {
	if c.Len() == 0 {
		return c.FileLines()
	}
	return append([]string{c.CheckLine()}, c.FileLines()...)
}

// CheckLine counts the checks that differ, and names some: "3 checks: 2 new (a/ssh, b/ssh), 1 removed (c/ssh)".
func (c Changes) CheckLine() string {
	if c.Len() == 0 {
		return "no check"
	}
	var parts []string
	add := func(checks []events.Check, what string) {
		var names []string
		for _, check := range checks[:min(len(checks), mostNames+1)] {
			names = append(names, check.String())
		}
		if len(checks) > 0 {
			parts = append(parts, fmt.Sprintf("%d %s (%s)", len(checks), what, few(names)))
		}
	}
	add(c.New, "new")
	add(c.Removed, "removed")
	add(c.Changed, "with other settings")
	return events.Count(c.Len(), "check") + ": " + strings.Join(parts, ", ")
}

// FileLines returns a line for each of the first files of a kind, one that counts the others, and one for each of the Effects.
func (c Changes) FileLines() (lines []string) {
	for rest := c.Files; len(rest) > 0; {
		n := slices.IndexFunc(rest, func(e Edit) bool { return e.Kind != rest[0].Kind })
		if n < 0 {
			n = len(rest)
		}
		for _, e := range rest[:min(n, mostOfKind)] {
			lines = append(lines, e.String())
		}
		if n > mostOfKind {
			lines = append(lines, counted(rest[mostOfKind:n]))
		}
		rest = rest[n:]
	}
	return append(lines, c.Effects...)
}

// String returns a line such as "people.d/ann: removed; ann can't log in any more".
func (e Edit) String() string {
	return strings.TrimSuffix(e.File+": "+string(e.Action)+"; "+e.Detail(), "; ")
}

// Detail returns the settings that differ, and the effects.
func (e Edit) Detail() string {
	var parts []string
	if len(e.Settings) > 0 && !e.explained() {
		settings := make([]string, len(e.Settings))
		for i, s := range e.Settings {
			settings[i] = events.Cut(s, mostSetting)
			if settings[i] != s {
				settings[i] += "..."
			}
		}
		parts = append(parts, strings.Join(settings, ", "))
	}
	return strings.Join(append(parts, e.Effects...), "; ")
}

// explained reports whether the effects say all that the settings would: one name, such as "turns".
func (e Edit) explained() bool {
	return len(e.Effects) > 0 && (e.Kind == Rota || e.Kind == Group)
}

func counted(edits []Edit) string {
	count := map[Action]int{}
	for _, e := range edits {
		count[e.Action]++
	}
	var parts []string
	for _, action := range []Action{Added, Changed, Removed} {
		if count[action] > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", count[action], action))
		}
	}
	return fmt.Sprintf("and %s of this kind: %s", events.Count(len(edits), "more file"), strings.Join(parts, ", "))
}

// mostNames is how many names of a list people see.
const mostNames = 3

// few returns the first names of a list.
func few(names []string) string {
	if len(names) > mostNames {
		return strings.Join(names[:mostNames], ", ") + ", ..."
	}
	return strings.Join(names, ", ")
}
