package imports

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
)

// splitCommand splits check_http!-p 8080 into the command and its arguments.
func splitCommand(s string) (name string, args []string) {
	var b strings.Builder
	var parts []string
	for i := 0; i < len(s); i++ {
		switch {
		case s[i] == '\\' && i+1 < len(s) && s[i+1] == '!':
			i++
			b.WriteByte('!')
		case s[i] == '!':
			parts = append(parts, b.String())
			b.Reset()
		default:
			b.WriteByte(s[i])
		}
	}
	parts = append(parts, b.String())
	return parts[0], parts[1:]
}

// expandLine replaces the macros of a command line. Problem says why that isn't possible.
func (n *nagios) expandLine(line string, host, x *tree, args []string) (expanded, problem string) {
	for i, a := range args {
		if args[i], problem = n.expand(a, host, x, nil); problem != "" {
			return "", problem
		}
	}
	return n.expand(line, host, x, args)
}

// hasSecret reports whether arguments contain a value of resource.cfg, which is where passwords are. The first one is the plugins' folder.
func (n *nagios) hasSecret(args []string) bool {
	for name, value := range n.Macros {
		if name != "USER1" && value != "" && strings.Contains(strings.Join(args, "\n"), value) {
			return true
		}
	}
	return false
}

// expand replaces the macros in a text.
func (n *nagios) expand(s string, host, x *tree, args []string) (expanded, problem string) {
	var b strings.Builder
	for {
		before, rest, ok := strings.Cut(s, "$")
		b.WriteString(before)
		if !ok {
			return b.String(), ""
		}
		name, after, ok := strings.Cut(rest, "$")
		switch value, known := n.macro(name, host, x, args); {
		case b.Len() > maxBody:
			return "", "its command is too long; write a script plugins/check_NAME that contains it"
		case !ok: // a single $
			b.WriteString("$" + rest)
			return b.String(), ""
		case name == "":
			b.WriteByte('$')
		case known:
			b.WriteString(value)
		case strings.HasPrefix(name, "USER"):
			return "", fmt.Sprintf("its command uses $%s$, whose value is in resource.cfg; repeat the import with --resource FILE", name)
		default:
			return "", fmt.Sprintf("its command uses $%s$, which only Nagios knows", name)
		}
		s = after
	}
}

// macro returns the value of a macro.
func (n *nagios) macro(name string, host, x *tree, args []string) (value string, ok bool) {
	if value, ok = n.Macros[name]; ok {
		return value, true
	}
	if name == "USER1" {
		return PluginDir, true
	}
	if number, isArg := strings.CutPrefix(name, "ARG"); isArg {
		i, err := strconv.Atoi(number)
		if err != nil || i < 1 || i > 32 {
			return "", false
		}
		if i > len(args) {
			return "", true
		}
		return args[i-1], true
	}
	if name, of, found := strings.Cut(name, ":"); found {
		other, known := n.hostObjects[of]
		if !known {
			return "", false
		}
		return n.macro(name, other, other, nil)
	}
	if custom, isHost := strings.CutPrefix(name, "_HOST"); isHost {
		return customField(host, custom), true
	}
	if custom, isService := strings.CutPrefix(name, "_SERVICE"); isService {
		return customField(x, custom), true
	}
	switch name {
	case "HOSTNAME":
		return host.str("host_name"), true
	case "HOSTADDRESS":
		return cmp.Or(host.str("address"), host.str("host_name")), true
	case "HOSTALIAS":
		return host.str("alias"), true
	case "HOSTDISPLAYNAME":
		return host.str("display_name"), true
	case "HOSTNOTES":
		return host.str("notes"), true
	case "SERVICEDESC":
		return x.str("service_description"), true
	case "SERVICEDISPLAYNAME":
		return x.str("display_name"), true
	case "SERVICENOTES":
		return x.str("notes"), true
	}
	return "", false
}

// customField returns a custom variable, whose name has no case.
func customField(x *tree, name string) string {
	for _, t := range x.kids {
		if strings.EqualFold(t.key, "_"+name) {
			return x.str(t.key)
		}
	}
	return ""
}

// NagiosMacros reads resource.cfg: lines of the form $USER1$=/usr/lib/nagios/plugins.
func NagiosMacros(data []byte) map[string]string {
	macros := map[string]string{}
	for line := range strings.SplitSeq(readText(data), "\n") {
		name, value, ok := strings.Cut(strings.TrimSpace(line), "=")
		name = strings.TrimSpace(name)
		if ok && len(name) > 2 && name[0] == '$' && name[len(name)-1] == '$' {
			macros[strings.Trim(name, "$")] = strings.TrimSpace(value)
		}
	}
	return macros
}
