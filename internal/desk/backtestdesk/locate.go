package backtestdesk

import (
	"io/fs"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/base/plaintext"
	"github.com/dmonitor/dmonitor/internal/confdir"
)

// lineIn returns the line of a top-level key in a file of a folder, and 1 for the file as a whole. It returns 0 if the folder lacks the
// file, or the file lacks the key.
func lineIn(folder fs.FS, file, key string) int {
	info, err := fs.Stat(folder, file)
	if err != nil || !info.Mode().IsRegular() {
		return 0
	}
	if key == "" {
		return 1
	}
	known, _ := confdir.Lines(folder, file, info.ModTime())
	if line := known[key]; line > 0 {
		return line
	}
	data, _ := fs.ReadFile(folder, file) // Lines doesn't know the keys of people and senders.
	lines := strings.Split(string(plaintext.Of(data)), "\n")
	return 1 + slices.IndexFunc(lines, func(line string) bool { return strings.HasPrefix(line, key+":") })
}
