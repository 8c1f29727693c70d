package validate

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/phrase"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// MostListed is how many ignored files, or conflicts, validate prints.
const MostListed = 10

// ignoredFiles returns the names in the folder that nothing reads. Those of folders end in a slash. A file that a variable or the
// arguments of a check name is read, such as a certificate or a login.
func ignoredFiles(s confdir.Snapshot, e *proc.Env, installed string) []string {
	named := slices.Concat([]string{e.KeyFile, e.BusCreds, e.HTTPCert, e.HTTPKey, e.SMTPPassword, e.Data}, e.Plugins)
	isUsed := func(file string) bool {
		file, _ = filepath.Abs(file)
		return slices.ContainsFunc(named, func(n string) bool {
			abs, _ := filepath.Abs(n)
			return n != "" && (abs == file || strings.HasPrefix(abs, file+"/"))
		}) || slices.ContainsFunc(s.Checks, func(d events.Definition) bool {
			return slices.ContainsFunc(d.Args, func(arg string) bool { return strings.HasSuffix(arg, file) || strings.Contains(arg, file+"/") })
		})
	}
	ignored := []string{}
	for _, name := range confdir.Unread(os.DirFS(e.Config)) {
		file := filepath.Join(e.Config, name)
		if slices.Contains([]string{proc.KeyFile, "plugins", "lost+found"}, name) || isUsed(file) || isUsed(filepath.Join(installed, name)) {
			continue
		}
		if info, err := os.Stat(file); err == nil && info.IsDir() {
			name += "/"
		}
		ignored = append(ignored, name)
	}
	return ignored
}

func notesOnIgnored(names []string) []string {
	if len(names) == 0 {
		return nil
	}
	var shown []string
	for _, name := range names {
		shown = append(shown, strings.Join(strings.Fields(events.CleanText(name, 255)), " "))
	}
	return []string{"dmonitor ignores " + phrase.Few(shown, MostListed) + "; a check belongs in hosts.d/HOST/TEST, and man dmonitor-config lists the other files"}
}

// notesOnRevocations lists the files in revoked.d whose meaning changes whenever something writes them anew.
func notesOnRevocations(s confdir.Snapshot, fsys fs.FS) (notes []string) {
	for _, r := range s.Revoked {
		file := path.Join(confdir.RevokedDir, r.String())
		data, err := fs.ReadFile(fsys, file)
		if err != nil || len(confdir.CheckRevocation(events.Revocation{Kind: r.Kind, Name: r.Name}, data)) == 0 { // It needs no time of the file.
			continue
		}
		notes = append(notes, fmt.Sprintf("%s: it has no before, so the file's modification time counts. If git, a ConfigMap or cp writes the file anew, "+
			"it revokes newer credentials, too; add the line before: %s", file, r.Before.Add(time.Second-1).Truncate(time.Second).Format(time.RFC3339)))
	}
	return notes
}
