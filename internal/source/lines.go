package source

import (
	"io/fs"
	"strings"

	"github.com/dmonitor/dmonitor/internal/confdir"
)

// AddSettingLines sets the line in each problem about one of a channel's settings. The channel that finds such a mistake knows only the
// values, and begins its message with "settings: ". Likewise, a problem with the mail of a status page begins with its key.
func AddSettingLines(folder fs.FS, problems confdir.Problems) {
	for i := range problems {
		p := &problems[i]
		key := keyIn(p.Message)
		if key == "" || p.Line > 0 {
			continue
		}
		info, err := fs.Stat(folder, p.File)
		if err != nil {
			continue
		}
		lineOf, _ := confdir.Lines(folder, p.File, info.ModTime())
		p.Line = lineOf[key]
	}
}

// keyIn returns the key in confdir.Lines that a message is about; empty if there is none.
func keyIn(message string) string {
	switch key, rest, _ := strings.Cut(message, ": "); key {
	case "settings":
		return "settings: " + settingIn(rest)
	case "subscribe", "smtp_url":
		return key
	default:
		return ""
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
