package imports

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// macros resolves the macros of one check of Icinga. For the check of a host, service is the host.
type macros struct {
	host, service, command *item
	undecided              []string        // options for which a function decides whether they are set
	read                   map[string]bool // names of macros
	effort                 int             // bytes that macros have stood for
}

// maxNested is how deep the value of a macro may contain further macros.
const maxNested = 15

// argument is one option of a command, before it is written.
type argument struct {
	key    string
	order  float64
	values []string
	bare   bool // without its key
	once   bool // the key isn't repeated for each value
	glue   string
}

// commandLine returns the command with its arguments, as Icinga runs it.
func (m *macros) commandLine() (argv []string, problem string) {
	base := m.command.get("command")
	words, ok := base.texts(), true
	if base.isFunction() {
		return nil, "a function computes its command"
	}
	if !base.list {
		words, ok = splitShell(strings.ReplaceAll(base.text, "$", unsetStart)) // Icinga quotes what macros stand for.
	}
	if !ok {
		return nil, "its command needs a shell; write a script plugins/check_NAME that contains it"
	}
	for _, w := range words {
		w = strings.ReplaceAll(w, unsetStart, "$")
		values, found, problem := m.expand(w, 0)
		if problem != "" {
			return nil, problem
		}
		if found {
			argv = append(argv, values...)
		}
	}
	if env := m.command.get("env").fields(); len(env) > 0 {
		set := []string{"env"}
		for _, t := range env {
			if values, found, _ := m.expand(t.text, 0); found {
				set = append(set, t.key+"="+strings.Join(values, ""))
			}
		}
		argv = append(set, argv...)
	}
	arguments, problem := m.arguments()
	for _, a := range arguments {
		argv = append(argv, a.words()...)
	}
	return argv, problem
}

func (a *argument) words() (words []string) {
	if len(a.values) == 0 {
		return []string{a.key}
	}
	for i, v := range a.values {
		switch {
		case a.bare || a.once && i > 0:
			words = append(words, v)
		case a.glue != "":
			words = append(words, a.key+a.glue+v)
		default:
			words = append(words, a.key, v)
		}
	}
	return words
}

// arguments returns the options that are set, in their order.
func (m *macros) arguments() (all []argument, problem string) {
	byKey := func(a, b *tree) int { return strings.Compare(a.key, b.key) }
	for _, t := range slices.SortedFunc(slices.Values(m.command.get("arguments").fields()), byKey) {
		a, set, problem := m.argument(t)
		if problem != "" {
			return nil, problem
		}
		if set {
			all = append(all, a)
		}
	}
	slices.SortStableFunc(all, func(a, b argument) int { return cmp.Compare(a.order, b.order) })
	return all, ""
}

// argument returns the option for one entry of a command's arguments, and whether this check has it.
func (m *macros) argument(entry *tree) (a argument, set bool, problem string) {
	a, rule := readArgument(entry)
	hasCondition := rule.setIf.key != "" && !rule.setByFunction
	if hasCondition && !m.isTrue(rule.setIf.text) {
		markValue(rule.value)
		return a, false, ""
	}
	a.values, set, problem = m.argumentValues(a.key, rule)
	// If a function decides, an option with a value is taken as set and a flag as not set. Either may be wrong, so the import notes it.
	guessed := rule.setByFunction && (set || rule.value.empty()) && !m.onlyNeedsValue(a.key)
	if guessed && !slices.Contains(m.undecided, a.key) {
		m.undecided = append(m.undecided, a.key)
	}
	return a, set, problem
}

// argumentRule says when a command has an option, and with which value.
type argumentRule struct {
	name          string // of the entry; the option may have another key
	value         *tree
	setIf         *tree // without a key if there is no condition
	setByFunction bool  // setIf is a function, of which the list doesn't say what it computes
	required      bool  // a macro without a value is then a problem
}

// readArgument reads an entry of a command's arguments. That is either just the value, or a dictionary with the value and its settings.
func readArgument(entry *tree) (argument, argumentRule) {
	hasSettings := len(entry.kids) > 0 && !entry.list && !entry.isFunction()
	if !hasSettings {
		return argument{key: entry.key}, argumentRule{name: entry.key, value: entry, setIf: &tree{}}
	}
	entry.ignore("description")
	order, _ := strconv.ParseFloat(entry.str("order"), 64) // Without one it is 0.
	a := argument{
		key:   cmp.Or(entry.str("key"), entry.key),
		order: order,
		bare:  entry.get("skip_key").isSet(),
		once:  entry.str("repeat_key") == "false",
		glue:  entry.str("separator"),
	}
	return a, argumentRule{
		name:          entry.key,
		value:         entry.get("value"),
		setIf:         entry.get("set_if"),
		setByFunction: entry.get("set_if").isFunction(),
		required:      entry.get("required").isSet(),
	}
}

// isTrue reports whether a condition holds once its macros are replaced.
func (m *macros) isTrue(condition string) bool {
	values, found, _ := m.expand(condition, 0)
	return found && len(values) > 0 && (&tree{text: values[0]}).isSet()
}

// markValue reads the value of an option that isn't set, only for the marks that reading leaves: see tree.
func markValue(value *tree) {
	_ = value.isFunction()
	_ = value.texts()
}

// argumentValues returns the values of an option whose condition isn't known to be false, and whether the option is set.
func (m *macros) argumentValues(key string, rule argumentRule) (values []string, set bool, problem string) {
	isFlag := rule.value.text == "" && !rule.value.quoted
	switch {
	case rule.value.isFunction():
		text, known := m.computed(key)
		if !known {
			return nil, false, fmt.Sprintf("a function computes its argument %s", rule.name)
		}
		return []string{text}, text != "", ""
	case rule.value.list:
		for _, text := range rule.value.texts() {
			more, _, _ := m.expand(text, 0) // An entry without a value is left out.
			values = append(values, more...)
		}
		return values, len(values) > 0, ""
	case isFlag:
		return nil, !rule.setByFunction, ""
	}
	values, found, problem := m.expand(rule.value.text, 0)
	if !found && rule.required && problem == "" {
		problem = fmt.Sprintf("its argument %s has no value", rule.name)
	}
	return values, found && len(values) > 0, problem
}

// expand replaces the macros in a text. A text that is one macro may have several values. Found is false if a macro has no value.
func (m *macros) expand(s string, depth int) (values []string, found bool, problem string) {
	m.effort += len(s) + 1
	if depth > maxNested || m.effort > 4*maxBody {
		return nil, false, "its macros refer to each other, or are too long"
	}
	if name, whole := strings.CutPrefix(s, "$"); whole && len(name) > 1 && strings.Index(name, "$") == len(name)-1 {
		return m.value(name[:len(name)-1], depth)
	}
	var b strings.Builder
	for {
		before, rest, ok := strings.Cut(s, "$")
		b.WriteString(before)
		if !ok {
			return []string{b.String()}, true, ""
		}
		name, after, ok := strings.Cut(rest, "$")
		switch {
		case !ok:
			return []string{b.String() + "$" + rest}, true, ""
		case name == "":
			b.WriteByte('$')
		default:
			values, found, problem := m.value(name, depth)
			if !found || problem != "" {
				return nil, false, problem
			}
			b.WriteString(strings.Join(values, ";"))
		}
		s = after
	}
}

// value returns the value of a macro.
func (m *macros) value(name string, depth int) (values []string, found bool, problem string) {
	x := m.lookup(name)
	switch {
	case x == nil:
		return nil, false, ""
	case x.isFunction() && (name == "check_address" || name == "snmp_address"): // of Icinga's own commands
		return []string{m.address()}, m.address() != "", ""
	case x.isFunction():
		return nil, false, fmt.Sprintf("a function computes its value %s", name)
	case x.list:
		for _, v := range x.texts() {
			more, _, problem := m.expand(v, depth+1)
			if problem != "" {
				return nil, false, problem
			}
			values = append(values, more...)
		}
		return values, true, ""
	case x.text == "" && !x.quoted:
		return nil, false, ""
	}
	return m.expand(x.text, depth+1)
}

// lookup finds a macro where Icinga does: the service, the host, the command.
func (m *macros) lookup(name string) *tree {
	m.read[name] = true
	for prefix, x := range map[string]*item{"host.": m.host, "service.": m.service, "command.": m.command} {
		if rest, ok := strings.CutPrefix(name, prefix); ok {
			return x.find(strings.Split(rest, "."))
		}
	}
	for _, x := range []*item{m.service, m.host, m.command} {
		if v := x.find(append([]string{"vars"}, strings.Split(name, ".")...)); v != nil {
			return v
		}
		if v := x.find(strings.Split(name, ".")); v != nil && x != m.command {
			return v
		}
	}
	return nil
}

// find marks and returns the value at a path; nil if there is none.
func (x *item) find(path []string) *tree {
	t := x.tree
	for _, key := range path {
		if !t.has(key) {
			return nil
		}
		t = t.peek(key)
	}
	return x.get(path...)
}
