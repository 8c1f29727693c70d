package confdir

import (
	"io/fs"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/plaintext"
	"github.com/dmonitor/dmonitor/internal/rules/setting"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// FileOf returns the file that defines a check, relative to the configuration folder: hosts.d/HOST/TEST or groups.d/GROUP/TEST.
func FileOf(d events.Definition) string { return setting.FileOf(&d) }

// HostFileOf returns the file that a host's settings are from; empty if there is none.
func HostFileOf(h events.HostFile) string {
	if h.Edited.IsZero() {
		return ""
	}
	return setting.File(h.Host, h.Group, HostFile)
}

// Lines returns the line of each setting in cluster.yaml, or in a file of a check, a host, a recipient or a status page, by its key.
// The windows in _maintenance have the keys
// "1", "2" and so on, and a channel's settings "settings: KEY". Edited is when the file that is in force was last changed. If
// there is no such file here, or another version of it, ok is false.
func Lines(fsys fs.FS, file string, edited time.Time) (lineOf map[string]int, ok bool) {
	info, err := fs.Stat(fsys, file)
	if err != nil || !info.Mode().IsRegular() || info.Size() > MaxFile || !info.ModTime().Equal(edited) {
		return nil, false
	}
	data, err := fs.ReadFile(fsys, file)
	if err != nil {
		return nil, false
	}
	if strings.HasSuffix(file, "/"+MaintenanceFile) {
		return linesOfWindows(data), true
	}
	if strings.HasPrefix(file, AlertDir+"/") {
		return linesOfSettings(file, data), true
	}
	known := checkKeys
	switch {
	case strings.HasSuffix(file, "/"+HostFile):
		known = hostKeys
	case strings.HasPrefix(file, StatusDir+"/"):
		known = pageKeys
	case file == ClusterFile:
		known = clusterKeys
	}
	l, lineOf := &lines{file: file}, map[string]int{}
	for _, f := range l.fields(data, known) {
		lineOf[f.key] = f.line
	}
	return lineOf, true
}

func linesOfSettings(file string, data []byte) map[string]int {
	l := &lines{file: file, secret: true}
	lineOf := map[string]int{}
	for _, f := range l.fields(data, channelKeys) {
		lineOf[f.key] = f.line
		for _, e := range f.entries {
			lineOf[f.key+": "+e.key] = e.line
		}
	}
	return lineOf
}

func linesOfWindows(data []byte) map[string]int {
	lineOf, n := map[string]int{}, 0
	for line := range strings.Lines(string(plaintext.Of(data))) {
		n++
		if words := strings.Fields(line); len(words) > 0 && words[0][0] != '#' {
			lineOf[strconv.Itoa(len(lineOf)+1)] = n
		}
	}
	return lineOf
}
