package confdir

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/goccy/go-yaml/ast"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// componentKeys are those of the long form.
var componentKeys = []string{"name", "checks"}

const longForm = "KEY: {name: CI/CD, checks: [HOST/TEST]}"

func (l *lines) components(f field) (all []events.Component) {
	m, ok := f.node.(*ast.MappingNode)
	switch {
	case !ok:
		l.report(f.line, "components: want a name and its checks on each line below", `write for example "  Web shop: www.example.com/https"`)
		return nil
	case len(m.Values) > events.MaxComponents:
		l.report(f.line, fmt.Sprintf("components: %d of them", len(m.Values)), fmt.Sprintf("at most %d are allowed", events.MaxComponents))
		return nil
	}
	first, shown := map[string]int{}, map[[2]string]int{}
	for _, kv := range m.Values {
		key, line := keyText(kv.Key), lineOf(kv.Key)
		f := field{key: "component " + quoted(key), line: line}
		switch err := events.ValidateComponent(key); {
		case err != nil && strings.Contains(key, "/"):
			l.report(line, err.Error(), "for a name with a slash, write "+longForm)
		case err != nil:
			l.report(line, err.Error(), "")
		case first[strings.ToLower(key)] > 0:
			l.report(line, fmt.Sprintf("%s stands on line %d already", f.key, first[strings.ToLower(key)]), "keep one of the two")
		default:
			c := l.component(f, key, kv.Value)
			group, name, grouped := strings.Cut(key, "/")
			if !grouped {
				group, name = "", key
			}
			name = cmp.Or(c.Title, name)
			place := [2]string{strings.ToLower(group), strings.ToLower(name)}
			if shown[place] > 0 {
				l.report(line, fmt.Sprintf("%s: customers see the name %s for line %d already", f.key, quoted(name), shown[place]), "give each its own name")
			}
			first[strings.ToLower(key)], shown[place], all = line, cmp.Or(shown[place], line), append(all, c)
		}
	}
	return all
}

// component reads what follows the key of a component: its checks, or the long form.
func (l *lines) component(f field, key string, n ast.Node) events.Component {
	c := events.Component{Name: key}
	m, long := n.(*ast.MappingNode)
	if !long {
		c.Checks = l.patterns(f, n)
		return c
	}
	if !slices.ContainsFunc(m.Values, func(kv *ast.MappingValueNode) bool { return Nearest(keyText(kv.Key), componentKeys) != "" }) {
		l.report(f.line, f.key+": want checks, not further keys", "write a group as GROUP/NAME: HOST/TEST, and the long form as "+longForm)
		return c
	}
	at := slices.IndexFunc(m.Values, func(kv *ast.MappingValueNode) bool { return keyText(kv.Key) == "checks" })
	before := len(l.problems)
	if at >= 0 {
		c.Checks = l.patterns(field{key: f.key, line: lineOf(m.Values[at].Key)}, m.Values[at].Value)
	}
	if len(l.problems) > before { // mapping would report the same again.
		return c
	}
	for _, part := range l.mapping(m, componentKeys) {
		if part.key == "name" {
			c.Title = strings.TrimSpace(l.checked(part, validatePageText))
		}
	}
	if at < 0 && len(l.problems) == before {
		l.report(f.line, f.key+": the key checks is missing", "write checks: [HOST/TEST], or checks: [] if only people set its state")
	}
	return c
}

// patterns reads the checks of a component. It may have none, but only on purpose.
func (l *lines) patterns(f field, n ast.Node) []string {
	if n.Type() == ast.NullType {
		l.report(f.line, f.key+": has no value", "write its checks, or [] if only people set its state")
		return nil
	}
	if !l.value(&f, n) || len(f.vals) == 0 {
		return nil
	}
	return l.names(f, events.MaxList, "", events.ValidatePattern)
}
