package plugins

import (
	"regexp"
	"strings"
)

// About describes a plugin for people who choose one.
type About struct {
	Name      string // without "check_"
	Does      string // what it does, such as "reads the greeting of an SSH server"
	Arguments string // its arguments in one line: HOST [-p PORT]
	HostOnly  bool   // it needs no arguments but the host
}

// optional is an argument that a usage shows in brackets.
var optional = regexp.MustCompile(`\[[^\]]*\]`)

// All describes every plugin, sorted by name.
func All() (all []About) {
	for _, p := range list {
		needs := strings.TrimSpace(optional.ReplaceAllString(p.usage, ""))
		all = append(all, About{strings.TrimPrefix(p.name, prefix), p.about, p.usage, needs == "HOST"})
	}
	return all
}
