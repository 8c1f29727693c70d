package source

import (
	"io/fs"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/confdir"
)

// AddSettingLines sets the line in each problem about one of a channel's settings. The channel that finds such a mistake knows only the
// values, and begins its message with "settings: ".
func AddSettingLines(folder fs.FS, problems confdir.Problems) {
	for i := range problems {
		p := &problems[i]
		rest, aboutSetting := strings.CutPrefix(p.Message, "settings: ")
		if !aboutSetting || p.Line > 0 {
			continue
		}
		info, err := fs.Stat(folder, p.File)
		if err != nil {
			continue
		}
		lineOf, _ := confdir.Lines(folder, p.File, info.ModTime())
		p.Line = lineOf["settings: "+settingIn(rest)]
	}
}

// settingIn returns the key in a message such as `tries is not a number` or `call has no "colour"; it has to`.
func settingIn(message string) string {
	if _, rest, unknown := strings.Cut(message, ` has no "`); unknown {
		key, _, _ := strings.Cut(rest, `"`)
		return key
	}
	key, _, _ := strings.Cut(message, " ")
	return strings.TrimSuffix(key, ":")
}
