package imports

import (
	"strconv"
	"strings"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/imports/pattern"
)

// item is one object in the output of "icinga2 object list".
type item struct {
	kind, name string
	where      string // the file and line that define it
	*tree
}

var (
	itemHead = pattern.Lazy(`^Object '(.*)' of type '([A-Za-z0-9]+)':$`)
	declared = pattern.Lazy(`^% declared in '(.*)', lines ([0-9]+):`)
	logLine  = pattern.Lazy(`^(?:\[[^]]*\] )?(?:warning|critical)/[A-Za-z]+: (.*)`)
	colors   = pattern.Lazy("\x1b\\[[0-9;]*m")
)

// parseObjectList reads the output of "icinga2 object list". Its texts have neither escapes nor a mark for further lines, so a line that is
// no attribute belongs to the text before it. Icinga prints its warnings there, too, such as that the list is outdated.
func parseObjectList(file, text string) (items []*item, warnings []string, err error) {
	if strings.Count(text, "\n")+strings.Count(text, ", ") > 3*maxFields { // Most lines only say where a value is from.
		return nil, nil, inputError(file, 0, "too large: it has more than %d lines", 3*maxFields)
	}
	var (
		current *item
		above   []*tree // the attributes in which the current one is, by indentation
		open    *tree   // the last text, if it goes on
		i       int
	)
	for line := range strings.SplitSeq(text, "\n") {
		i++
		if strings.Contains(line, "\x1b") {
			line = colors().ReplaceAllString(line, "")
		}
		if m := itemHead().FindStringSubmatch(line); m != nil {
			current = &item{name: m[1], kind: m[2], tree: &tree{}}
			items, above, open = append(items, current), []*tree{current.tree}, nil
			continue
		}
		if m := logLine().FindStringSubmatch(line); m != nil && open == nil {
			warnings = append(warnings, m[1])
			continue
		}
		body := strings.TrimLeft(line, " ")
		level := (len(line) - len(body)) / 2
		switch {
		case current == nil && body == "":
		case current == nil:
			return nil, nil, inputError(file, i, "want the output of \"icinga2 object list\", which begins with \"Object '...' of type '...':\"")
		case strings.HasPrefix(body, "% ") && level > 0:
			if m := declared().FindStringSubmatch(body); m != nil && current.where == "" {
				current.where = m[1] + ":" + m[2]
			}
		case strings.HasPrefix(body, "* ") && level >= 1 && level <= len(above):
			if level > maxDepth {
				return nil, nil, inputError(file, i, "%v", errTooDeep)
			}
			if len(above[level-1].kids) == maxKeys {
				return nil, nil, inputError(file, i, "too large: more than %d keys in one place", maxKeys)
			}
			key, value, _ := strings.Cut(body[2:], " = ")
			t, goesOn := parseAttribute(value)
			t.key, above[level-1].kids = key, append(above[level-1].kids, t)
			above, open = append(above[:level], t), nil
			if goesOn {
				open = t
			}
		case open != nil:
			end := strings.TrimSuffix(line, `"`)
			if len(open.text) <= maxBody { // Nothing can use a longer one.
				open.text += "\n" + end
			}
			if end != line {
				open = nil
			}
		}
	}
	if len(items) == 0 {
		return nil, nil, inputError(file, 0, "no objects; want the output of \"icinga2 object list\"; "+
			"since Icinga 2.14, run \"icinga2 daemon -C --dump-objects\" first")
	}
	return items, warnings, nil
}

// parseAttribute reads a value. GoesOn is true for a text that has further lines.
func parseAttribute(s string) (t *tree, goesOn bool) {
	switch {
	case s == "null":
		return &tree{}, false
	case strings.HasPrefix(s, `"`) || strings.HasPrefix(s, "'"):
		t = &tree{text: strings.TrimSuffix(s[1:], s[:1]), quoted: true}
		return t, t.text == s[1:]
	case strings.HasPrefix(s, "[") && strings.HasSuffix(s, "]"):
		return listItems(strings.TrimSpace(s[1 : len(s)-1])), false
	}
	if f, err := strconv.ParseFloat(s, 64); err == nil { // 60.000000, as older versions write it
		s = strconv.FormatFloat(f, 'f', -1, 64)
	}
	return &tree{text: s}, false
}

// listItems splits "a", "b", 3.
func listItems(s string) *tree {
	t := &tree{list: true}
	for s != "" {
		text, rest, _ := strings.Cut(s, ", ")
		if s[0] == '"' || s[0] == '\'' {
			var more bool
			if text, rest, more = strings.Cut(s[1:], s[:1]+", "); !more {
				text = strings.TrimSuffix(text, s[:1])
			}
		}
		t.add("", text)
		s = rest
	}
	return t
}

// isSet reports whether a value counts as true in a condition of Icinga.
func (t *tree) isSet() bool {
	return len(t.kids) > 0 || t.text != "" && t.text != "false" && t.text != "0"
}

// isFunction reports whether Icinga computes the value. The list doesn't say how.
func (t *tree) isFunction() bool {
	if t.peek("type").text != "Function" {
		return false
	}
	t.ignore("type", "name", "arguments", "deprecated", "side_effect_free")
	return true
}
