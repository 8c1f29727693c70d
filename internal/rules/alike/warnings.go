package alike

import "strings"

// OwnWarning returns what a plugin's warning says about the node that ran it, such as that its client certificate expires. All checks that
// use the certificate have that warning. It is empty if the warning is about the host.
func OwnWarning(output string) string {
	line, _, _ := strings.Cut(output, "\n")
	first, _, _ := strings.Cut(line, "; ")
	if !strings.Contains(first, "this node's ") {
		return ""
	}
	return Quoted(strings.TrimPrefix(first, "WARNING "))
}

// Quoted returns what a node has said about itself, for a line that has the node's name before it.
func Quoted(text string) string { return naming(text, "the node") }
