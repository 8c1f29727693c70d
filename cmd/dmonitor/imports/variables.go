package imports

import (
	"os"
	"strings"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/imports/pattern"
)

// Until its value is known, a variable is its name between two characters that are for private use. YAML takes these for letters.
const unsetStart, unsetEnd = "\uE000", "\uE001"

var unsetVariable = pattern.Lazy(unsetStart + `[^` + unsetEnd + `]*` + unsetEnd)

func hasVariable(s string) bool { return strings.Contains(s, unsetStart) }

// unsetIn returns the reason why a text can't be used if it has a variable without a value; empty if it has none.
func unsetIn(s string) string {
	marked := unsetVariable().FindString(s)
	if marked == "" {
		return ""
	}
	return "the variable " + strings.Trim(marked, unsetStart+unsetEnd) + " has no value here; set it, or repeat the import with --env-file FILE"
}

// markVariables marks $NAME and ${NAME} in a file, as Gatus finds them. $$ is a dollar sign.
func markVariables(text string) string {
	text = strings.NewReplacer(unsetStart, "", unsetEnd, "").Replace(text)
	end := strings.LastIndex(text, "}") + 1 // Expand drops each ${ after that, too, but searches the whole rest for its end.
	return os.Expand(text[:end]+strings.NewReplacer("$$", "$$", "${", "").Replace(text[end:]), func(name string) string {
		if name == "$" {
			return name
		}
		return unsetStart + name + unsetEnd
	})
}

// setVariables replaces the marked variables that have a value.
func (d *draft) setVariables(t *tree) {
	title := "variables whose values were used"
	if d.MacrosFrom != "" {
		title += ", from the environment or else from " + d.MacrosFrom
	}
	value := func(marked string) string {
		name := strings.Trim(marked, unsetStart+unsetEnd)
		value, ok := d.Macros[name]
		if !ok {
			return marked
		}
		d.list(title, name)
		if secretName().MatchString(name) {
			d.secrets.outside[value] = name
		}
		return value
	}
	t.walk(func(t *tree) {
		if hasVariable(t.text + t.key) {
			t.key, t.text = unsetVariable().ReplaceAllStringFunc(t.key, value), unsetVariable().ReplaceAllStringFunc(t.text, value)
		}
	})
}

// Variables reads lines of the form NAME=value, as Docker and systemd have them in files. A value may be in quotes.
func Variables(data []byte) map[string]string {
	all := map[string]string{}
	for line := range strings.SplitSeq(readText(data), "\n") {
		name, value, ok := strings.Cut(strings.TrimPrefix(strings.TrimSpace(line), "export "), "=")
		if !ok || strings.HasPrefix(name, "#") {
			continue
		}
		value = strings.TrimSpace(value)
		if end := strings.LastIndexAny(value, `"'`); end > 0 && value[0] == value[end] {
			value = value[1:end]
		} else {
			value, _, _ = strings.Cut(value, " #")
		}
		all[strings.TrimSpace(name)] = value
	}
	return all
}
