package confdir

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Problem is one mistake in the directory.
type Problem struct {
	File    string `json:"file"`             // relative to the directory, with slashes; "." is the directory itself
	Line    int    `json:"line,omitempty"`   // from 1; 0 if the problem has no line
	Message string `json:"message"`          // what is wrong
	Remedy  string `json:"remedy,omitempty"` // what to do about it

	// Key is the entry of Lines that the problem is about, if whoever found it had only the values, and so knows no line.
	Key string `json:"-"`

	// Needs is the file that would say how to reach a recipient, in the problems of MissingRecipients.
	Needs string `json:"-"`

	// MissingSecret is the name of a secret, if the problem is that the file names it and no source has it.
	MissingSecret string `json:"-"`

	// Plugin is the name of an included plugin, if the problem is that it refuses the file's arguments.
	Plugin string `json:"-"`
}

// missingFolder is the message if there is no directory.
const missingFolder = "the directory does not exist"

// Missing reports whether there is no directory at all, as on a node that never had one.
func (p Problem) Missing() bool { return p.File == "." && p.Message == missingFolder }

// String writes the problem as compilers do: "hosts.d/www.example.com/ssh:3: agree: ...; write 1 to 64".
func (p Problem) String() string {
	var b strings.Builder
	b.WriteString(printable(p.File))
	if p.Line > 0 {
		fmt.Fprintf(&b, ":%d", p.Line)
	}
	b.WriteString(": ")
	b.WriteString(p.Message)
	if p.Remedy != "" {
		b.WriteString("; ")
		b.WriteString(p.Remedy)
	}
	return b.String()
}

// printable quotes a file's name that could disturb a terminal or forge a line in a log.
func printable(name string) string {
	if !utf8.ValidString(name) || strings.ContainsFunc(name, func(r rune) bool { return !unicode.IsPrint(r) }) {
		return strconv.Quote(name)
	}
	return name
}

// Problems has everything that is wrong, in the order of the files.
type Problems []Problem

// Cover reports whether the content of the file at path can't be trusted: the file itself or a directory above it has a
// problem, or the _host beside it. The _host of a group has no address, so its tests can be trusted.
func (ps Problems) Cover(path string) bool {
	for _, p := range ps {
		dir := p.File
		if strings.HasPrefix(dir, HostsDir+"/") {
			dir = strings.TrimSuffix(dir, "/"+HostFile)
		}
		if p.File == "." || p.File == path || strings.HasPrefix(path, dir+"/") {
			return true
		}
	}
	return false
}

// Err joins the problems to one error, one per line; nil if there are none.
func (ps Problems) Err() error {
	if len(ps) == 0 {
		return nil
	}
	lines := make([]string, len(ps))
	for i, p := range ps {
		lines[i] = p.String()
	}
	return errors.New(strings.Join(lines, "\n"))
}
