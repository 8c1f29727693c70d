package imports

import (
	"maps"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/imports/pattern"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var (
	// nagiosVariable matches the macros of resource.cfg, and custom variables.
	nagiosVariable = pattern.Lazy(`\$(USER[0-9]+|_(?:HOST|SERVICE)\w+)\$`)
	// passwordVariable matches the name of a variable in which people keep a password.
	passwordVariable = pattern.Lazy(`^USER[0-9]+$|(?i:pass(?:$|w|phrase|[^a-z])|pwd?$|secret|token|community|(?:api|auth|priv)_?key)`)
	// noPassword matches what else people keep there: a port, a path or a switch.
	noPassword = pattern.Lazy(`^(?:[0-9]{0,5}$|/|true$|false$)`)
	// namingOption matches the options whose value is a host or a user.
	namingOption = pattern.Lazy(`^(?:-[HIuU]|--host(?:name)?|--user(?:name)?)$`)
)

// readSecrets is the part of a script that replaces the name of a secret's variable by its value.
const readSecrets = `for arg; do
    shift
    case $arg in DMONITOR_SECRET_*) arg=$(printenv "$arg") ;; esac
    set -- "$@" "$arg"
done
`

// notePassword remembers the value of a variable that the check's command uses, if it may be a password.
func (c *check) notePassword(variable, value string) {
	if passwordVariable().MatchString(variable) && len(value) >= minHidden && !noPassword().MatchString(value) {
		c.passwords = append(c.passwords, value)
	}
}

// notePasswords remembers the passwords in the macros of a command line and its arguments.
func (n *nagios) notePasswords(c *check, text string, host, x *tree) {
	for _, m := range nagiosVariable().FindAllStringSubmatch(text, -1) {
		value, _ := n.macro(m[1], host, x, nil)
		c.notePassword(m[1], value)
	}
}

// notePasswords remembers the passwords in the macros that were read for the command line.
func (m *macros) notePasswords(c *check) {
	for _, name := range slices.Sorted(maps.Keys(m.read)) {
		if !passwordVariable().MatchString(name) {
			continue
		}
		values, _, _ := m.expand("$"+name+"$", 0) // One with a problem is in no argument.
		for _, value := range values {
			c.notePassword(name, value)
		}
	}
}

// exposes reports whether an argument, as people would see it, still has a secret.
func (c *check) exposes(shown string) bool {
	words := strings.Fields(shown) // of a command that check_by_ssh or check_nrpe passes on
	inCommand := len(words) > 1 && masks(pluginName(words[0]), words...)
	inLogin := secretValue().MatchString(shown) && !strings.Contains(shown, events.Masked)
	inVariable := slices.ContainsFunc(c.passwords, func(password string) bool { return strings.Contains(shown, password) })
	return inCommand || inLogin || inVariable || isToken(shown)
}

// moveExposed moves the arguments to secrets.d that have a secret which dmonitor wouldn't mask. It returns the arguments with the names
// of their variables, and the lines that the plugin's script needs for them.
func (d *draft) moveExposed(c *check, plugin string, args []string) (rest []string, lines string) {
	shown, _, _ := events.Run{Plugin: plugin, Args: args}.Shown()
	rest = slices.Clone(args)
	for i, arg := range shown.Args {
		isName := i > 0 && namingOption().MatchString(args[i-1]) && !strings.ContainsAny(arg, ":/")
		if isName || !c.exposes(arg) || len(c.needs) == events.MaxRunSecrets {
			continue
		}
		secret := d.secret(c, c.host.name+"-"+plugin, args[i])
		c.need(secret)
		rest[i] = events.SecretVariable(secret)
		lines = readSecrets
	}
	return rest, lines
}

// need lets the check's script get a secret.
func (c *check) need(secret string) {
	if !slices.Contains(c.needs, secret) {
		c.needs = append(c.needs, secret)
	}
}
