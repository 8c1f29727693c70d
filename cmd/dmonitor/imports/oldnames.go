package imports

import (
	"errors"
	"io/fs"
	"path"
	"strings"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/imports/history"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// maxOldName is the length up to which a file has the old name of its check.
const maxOldName = 300

// oldName returns a name as the first line of a check's file has it.
func oldName(s string) string {
	return strings.Join(strings.Fields(events.CleanText(s, maxOldName)), " ")
}

// OldNames reads the names that checks had in another tool from the first lines of their files, where an import wrote them.
func OldNames(folder fs.FS, tool string) (history.Names, error) {
	names := history.Names{}
	files, err := fs.Glob(folder, path.Join(confdir.HostsDir, "*", "*"))
	for _, file := range files {
		old, readErr := oldNamesIn(folder, file, tool)
		err = errors.Join(err, readErr)
		for _, name := range old {
			names.Add(name, events.Check{Host: path.Base(path.Dir(file)), Test: path.Base(file)})
		}
	}
	s, _ := confdir.Read(folder, confdir.Defaults{}) // for the hosts of groups; problems are those of validate
	byFile := map[string][]string{}
	for _, d := range s.Checks {
		if d.Group == "" {
			continue
		}
		file := confdir.FileOf(d)
		old, known := byFile[file]
		if !known {
			var readErr error
			old, readErr = oldNamesIn(folder, file, tool)
			err, byFile[file] = errors.Join(err, readErr), old
		}
		for _, name := range old {
			names.Add(strings.ReplaceAll(name, hostPlaceholder, d.Host), d.Check)
		}
	}
	return names, err
}

// oldNamesIn returns the names in the first lines of a file.
func oldNamesIn(folder fs.FS, file, tool string) (names []string, err error) {
	data, err := fs.ReadFile(folder, file)
	for line := range strings.SplitSeq(readText(data), "\n") {
		comment, ok := strings.CutPrefix(line, "# ")
		if !ok {
			break
		}
		if by, name, ok := strings.Cut(comment, ": "); ok && strings.EqualFold(by, tool) {
			names = append(names, name)
		}
	}
	return names, err
}
