package imports

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/imports/pattern"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// secrets are the passwords and tokens of the input.
type secrets struct {
	names   map[string]string // in secrets.d, by value
	values  map[string]string // by name
	taken   takenNames
	size    int
	outside map[string]string // values that the tool keeps in variables because they are secret, and the names of the variables
}

func newSecrets() secrets {
	return secrets{names: map[string]string{}, values: map[string]string{}, taken: takenNames{events.BeatSecret: 1}, outside: map[string]string{}}
}

const (
	loginOption = "--login-secret"
	maxSecrets  = 1 << 20 // bytes of all of them, with their names
	minHidden   = 4       // bytes of a value that is searched for; a shorter one is in many texts by chance
)

var (
	// secretName matches the name of a header, a field or a variable that usually has a secret.
	secretName  = pattern.Lazy(`(?i)auth(?:$|[^o]|oriz)|token|key(?:$|[^a-z])|secret|cookie|pass(?:$|w|phrase|[^a-z])|pwd|credential|session|signature|^sig$|webhook`)
	loginHeader = pattern.Lazy(`(?i)^authorization:`)
	secretUse   = pattern.Lazy(`\{\{secret\.([a-z0-9_-]+)\}\}`)
)

// secret returns the name in secrets.d of a value, for a check that needs it. Checks with the same value share one file.
func (d *draft) secret(c *check, hint, value string) string {
	s := &d.secrets
	if name := s.names[value]; name != "" {
		return name
	}
	name := s.reserve(hint)
	if value != strings.TrimSpace(value) || value == "" || len(value) > events.MaxSecretLen || !utf8.ValidString(value) ||
		strings.ContainsFunc(value, func(r rune) bool { return unicode.IsControl(r) && r != '\n' && r != '\t' }) {
		c.loses("a file can't hold its secret, for example because that ends with a blank; change the secret, and write it into %s/%s", confdir.SecretsDir, name)
		return name
	}
	s.size += len(name) + len(value) + 1
	if len(s.values) == events.MaxSecrets || s.size > maxSecrets {
		d.todo(c.where, c.name, "one node can't have so many secrets; write this one into %s on another node, under the name that the check has", confdir.SecretsDir)
		return name
	}
	s.names[value], s.values[name] = name, value
	return name
}

// reserve returns a new name. It has no underscore, since a_b and a-b would be the same variable.
func (s *secrets) reserve(hint string) string {
	return s.taken.unique(events.MaxTestLen, cmp.Or(testName(strings.ReplaceAll(hint, "_", "-")), "secret"))
}

// logIn gives an included plugin a login: user:password, or Bearer TOKEN.
func (d *draft) logIn(c *check, login string) {
	if login != "" {
		c.args = append(c.args, loginOption, d.secret(c, c.host.name+"-"+c.plugin, login))
	}
	if c.plugin == "http" && (login != "" || slices.ContainsFunc(c.args, loginHeader().MatchString)) {
		c.args = append(c.args, "--cleartext") // as the other tool sent it
	}
}

// hide returns a text for a note, without the values of secret variables.
func (d *draft) hide(text string) string {
	if hasVariable(text) {
		text = strings.NewReplacer(unsetStart, "${", unsetEnd, "}").Replace(text)
	}
	return d.replaceOutside(text, func(variable, _ string) string { return "${" + variable + "}" })
}

// replaceOutside replaces the values of secret variables in a text, the longest first.
func (d *draft) replaceOutside(text string, by func(variable, value string) string) string {
	var found, pairs []string
	for value := range d.secrets.outside {
		if len(value) >= minHidden && strings.Contains(text, value) {
			found = append(found, value)
		}
	}
	if len(found) == 0 {
		return text
	}
	slices.SortFunc(found, func(a, b string) int { return cmp.Or(len(b)-len(a), strings.Compare(a, b)) })
	for _, value := range found {
		pairs = append(pairs, value, by(d.secrets.outside[value], value))
	}
	return strings.NewReplacer(pairs...).Replace(text)
}

// writeSecrets writes the secrets that converted checks use.
func (d *draft) writeSecrets() {
	needed := map[string]bool{}
	for _, c := range d.checks {
		for _, m := range secretUse().FindAllStringSubmatch(c.keys, -1) {
			needed[m[1]] = true
		}
		for _, name := range c.needs {
			needed[name] = true
		}
		if i := slices.Index(c.args, loginOption); i >= 0 && i+1 < len(c.args) {
			needed[c.args[i+1]] = true
		}
	}
	for _, name := range slices.Sorted(maps.Keys(needed)) {
		if value := d.secrets.values[name]; value != "" {
			d.emit(path.Join(confdir.SecretsDir, name), value+"\n", modeSecret)
			d.left("secret", "in "+confdir.SecretsDir+", which one node needs")
		}
	}
}
