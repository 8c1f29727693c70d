package source

import (
	"io/fs"

	"github.com/dmonitor/dmonitor/internal/confdir"
)

// AddSettingLines sets the line in each problem that has only a Key.
func AddSettingLines(folder fs.FS, problems confdir.Problems) {
	for i := range problems {
		p := &problems[i]
		if p.Key == "" || p.Line > 0 {
			continue
		}
		info, err := fs.Stat(folder, p.File)
		if err != nil {
			continue
		}
		lineOf, _ := confdir.Lines(folder, p.File, info.ModTime())
		p.Line = lineOf[p.Key]
	}
}
