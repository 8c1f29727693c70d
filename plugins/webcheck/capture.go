package webcheck

import (
	"context"
	"fmt"
	"regexp"
	"strings"
)

var errCaptured = fmt.Errorf("has more than %d KiB", maxCaptured>>10)

// Capture takes a value from an answer, for later steps.
type Capture struct {
	subject
	Name string

	pattern *regexp.Regexp // its group is the value; nil: the whole subject is
}

// parseCapture reads "token from $.token". It returns the capture's name also with a mistake.
func parseCapture(text string) (*Capture, *Mistake) {
	name, source, _ := strings.Cut(text, " from ")
	c := &Capture{Name: name}
	if word, _ := cutWord(name); word != name || name == "" || len(name) > maxName || !(part{name: name}).private() {
		return c, mistake(quoted(name)+" can't be the name of a value", "use letters, digits, - and _, and neither node nor host")
	}
	var rest string
	var m *Mistake
	if c.subject, rest, m = cutSubject(strings.TrimSpace(source)); m != nil {
		return c, m
	}
	if op, _ := cutWord(rest); op == "matches" {
		condition, m := parseCondition(source)
		if m != nil {
			return c, m
		}
		c.pattern, rest = condition.pattern, ""
		if c.pattern.NumSubexp() != 1 {
			return c, mistake("the regular expression needs one (group), which is the value", `write for example 'name="csrf" value="(.*?)"'`)
		}
	}
	if rest != "" || c.kind != ofPath && c.kind != ofHeader && c.kind != ofBody {
		return c, mistake(quoted(source)+" is nothing to capture", "write a JSONPath, header NAME or body, and optionally matches '(REGEX)'")
	}
	return c, nil
}

// Take stores the value in v. The finding never shows what the subject is, since that may be the value in another form.
func (c *Capture) Take(ctx context.Context, a *Answer, v *Values) Finding {
	found, f, ok := c.matches(ctx, a, v)
	matches := found.matches
	if !ok {
		if f.Err == nil {
			f.verb, f.values = "is missing, because the body is not JSON", nil
		}
		return f
	}
	f = Finding{subject: c.Subject}
	if len(matches) != 1 {
		f.verb = c.nothing()
		if len(matches) > 1 {
			f.verb = fmt.Sprintf("has %d matches", len(matches))
		}
		return f
	}
	value := matches[0].value
	if text, ok := value.(string); ok && c.kind == ofBody {
		value = strings.TrimSpace(text)
	}
	if c.pattern != nil && value != nil {
		text, _ := value.(string)
		groups := c.pattern.FindStringSubmatch(text)
		if groups == nil {
			f.verb = "doesn't match"
			return f
		}
		value = groups[1]
	}
	switch value.(type) {
	case nil:
		f.verb = "is null"
		return f
	case []any:
		f.verb = "is a list instead of a text or a number"
		return f
	case map[string]any:
		f.verb = "is an object instead of a text or a number"
		return f
	}
	switch n := len(fmt.Sprint(value)); {
	case n == 0:
		f.verb = "is empty"
	case n > maxCaptured:
		f.Err = errCaptured
	default:
		v.set(c.Name, value)
		v.from[c.Name] = a.URL
		f.Holds, f.verb = true, "is captured"
	}
	return f
}
