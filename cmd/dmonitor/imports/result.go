package imports

import (
	"fmt"
	"io/fs"
	"time"
)

// Options is what a conversion has to know besides the input.
type Options struct {
	Node   string            // the node that runs checks of the old tool's own machine; empty: they are not converted
	Zone   string            // time zone of the other tool, such as Europe/Berlin; empty: UTC
	Macros map[string]string // values of Nagios' $USER2$ and the like, or of the variables of Gatus and Upptime
	More   []Source          // further files: the others in Gatus' folder, or those that may have the modules of blackbox_exporter

	MacrosFrom     string        // the file with Macros, if the import has found it by itself
	IntervalLength time.Duration // the unit of Nagios' intervals; 0: a minute
	Now            time.Time     // a maintenance that has ended by then is dropped
}

// Source is a file of the other tool.
type Source struct {
	Name string
	Data []byte
}

// Result is what became of the input.
type Result struct {
	Files      []File    `json:"-"`
	Total      int       `json:"total"`      // checks in the input
	Converted  int       `json:"converted"`  // of these
	Checks     int       `json:"checks"`     // that were written, also with off: true; some may be merged, and others split
	Hosts      int       `json:"hosts"`      // that have them
	Recipients int       `json:"recipients"` // that were written
	Todo       []Note    `json:"todo"`       // checks and recipients that are not converted, and need somebody
	Look       []Note    `json:"look"`       // converted, but something is different
	Off        []Note    `json:"off"`        // checks that were switched off
	Programs   []Program `json:"programs"`   // plugins that are not included
	Rest       []string  `json:"rest"`       // what else was in the input, and why it isn't needed

	Louder []string `json:"louder,omitempty"` // how dmonitor may notify more than the other tool, and what helps
}

// File is one file of the configuration folder.
type File struct {
	Path string // with slashes, below the folder
	Data []byte
	Mode fs.FileMode
}

// Note is about one object of the input.
type Note struct {
	Where string `json:"where"` // file and line, or the file
	Name  string `json:"name"`  // as the other tool calls it
	Text  string `json:"text"`
}

// Program is a plugin that has to be installed on every node.
type Program struct {
	Name   string `json:"name"`   // with check_
	Path   string `json:"path"`   // where the other tool has it
	Checks int    `json:"checks"` // that use it
}

// Modes of the written files.
const (
	modePlain   = 0o644
	modeSecret  = 0o640
	modeProgram = 0o755
)

// inputError is an error about the input as a whole.
func inputError(file string, line int, format string, args ...any) error {
	where := file
	if line > 0 {
		where = fmt.Sprintf("%s:%d", file, line)
	}
	return fmt.Errorf("%s: %s", where, fmt.Sprintf(format, args...))
}
