package imports

import (
	"cmp"
	"strings"
	"testing"
)

// The arguments of a command become the options that Icinga would pass to the plugin.
func TestIcingaArguments(t *testing.T) {
	t.Parallel()
	const vars = `{"vars": {"port": "22", "off": "false", "ssl_cert_valid_days_warn": "30"}}`
	const function = `{"type": "Function"}`
	for name, c := range map[string]struct {
		arguments, want string
		library         bool // the command comes with Icinga
	}{
		"a macro":                            {arguments: `{"-p": "$port$"}`, want: "check -p 22"},
		"a macro without a value":            {arguments: `{"-p": "$none$"}`, want: "check"},
		"a required macro without a value":   {arguments: `{"-p": {"value": "$none$", "required": true}}`, want: "its argument -p has no value"},
		"a flag whose condition holds":       {arguments: `{"-v": {"set_if": "$port$"}}`, want: "check -v"},
		"a flag whose condition is false":    {arguments: `{"-v": {"set_if": "$off$"}}`, want: "check"},
		"a list repeats the key":             {arguments: `{"-p": {"value": ["$port$", "$none$", "80"]}}`, want: "check -p 22 -p 80"},
		"a list without any value":           {arguments: `{"-p": {"value": ["$none$"]}}`, want: "check"},
		"an unknown function":                {arguments: `{"-D": {"value": ` + function + `}}`, want: "a function computes its argument -D"},
		"a function of Icinga's own command": {arguments: `{"-D": {"value": ` + function + `}}`, library: true, want: "check -D 30"},
	} {
		host := icingaItem(t, vars)
		command := icingaItem(t, `{"command": ["check"], "templates": ["ssl"], "arguments": `+c.arguments+`}`)
		if c.library {
			command.where = "/usr/share/icinga2/include/command-plugins.conf"
		}
		m := &macros{host: host, service: host, command: command, read: map[string]bool{}}
		argv, problem := m.commandLine()
		if got := cmp.Or(problem, strings.Join(argv, " ")); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func icingaItem(t *testing.T, json string) *item {
	t.Helper()
	values, err := parseJSON("", json)
	if err != nil {
		t.Fatal(err)
	}
	return &item{tree: values}
}
