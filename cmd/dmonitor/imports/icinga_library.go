package imports

import (
	"cmp"
	"slices"
	"strings"
)

// inLibrary reports whether an object is one of those that come with Icinga. What their functions compute is known.
func inLibrary(x *item) bool { return strings.Contains(x.where, "/icinga2/include/") }

// text returns the value of a macro as one text; empty if it has none, or is false.
func (m *macros) text(name string) string {
	values, _, _ := m.value(name, 1)
	if text := strings.Join(values, " "); text != "false" {
		return text
	}
	return ""
}

// address returns the address that Icinga's own commands check.
func (m *macros) address() string {
	v4, v6 := m.host.str("address"), m.host.str("address6")
	m.effort += 1000 // The effort ends a circle.
	if m.text("check_ipv6") != "" {
		return v6
	}
	return cmp.Or(v4, v6)
}

// computed returns what a function of Icinga's own commands gives for an option. Known is false for other functions.
func (m *macros) computed(key string) (value string, known bool) {
	if !inLibrary(m.command) {
		return "", false
	}
	switch templates := m.command.get("templates").texts(); {
	case key == "-D" && slices.Contains(templates, "ssl"):
		if warn := m.text("ssl_cert_valid_days_warn"); warn != "" {
			return strings.TrimSuffix(warn+","+m.text("ssl_cert_valid_days_critical"), ","), true
		}
		return "", true
	case (key == "-w" || key == "-c") && slices.Contains(templates, "swap"):
		return m.text("swap_"+key[1:]+"free") + map[bool]string{true: "%"}[m.text("swap_integer") == ""], true
	case key == "-C" && slices.Contains(templates, "by_ssh"):
		command := m.lookup("by_ssh_command")
		return m.text("by_ssh_command"), command != nil && !command.list && m.lookup("by_ssh_arguments") == nil
	}
	return "", false
}

// onlyNeedsValue reports whether the function that decides about an option only asks whether it has a value.
func (m *macros) onlyNeedsValue(key string) bool {
	return inLibrary(m.command) && key == "-I" && slices.Contains(m.command.get("templates").texts(), "http")
}

// undecidedOptions returns the options about which a function decides, unless it is clear how. Icinga's own commands do as the import
// does, as long as a check has no variable for the command that nothing else has read.
func (m *macros) undecidedOptions() []string {
	prefix := strings.ReplaceAll(m.command.name, "-", "_") + "_"
	unread := func(t *tree) bool { return strings.HasPrefix(t.key, prefix) && !m.read[t.key] && t.isSet() }
	if inLibrary(m.command) && !slices.ContainsFunc(slices.Concat(m.service.peek("vars").kids, m.host.peek("vars").kids), unread) {
		return nil
	}
	return m.undecided
}
