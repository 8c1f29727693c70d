package statuspage

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/statuspage/site"
)

// Standing says what has become of a page that was exported.
type Standing string

// The standings.
const (
	Public  Standing = "public"
	Private Standing = "private"
	Gone    Standing = "gone"
	InDoubt Standing = "in doubt" // the configuration lacks it, but perhaps only because a file or a source can't be read
)

// Known is what an export knows about the configuration.
type Known struct {
	Catalog    events.Catalog
	Incomplete bool             // a source can't be read
	Problems   []events.Problem // that the nodes report
}

// Standing returns what has become of a page.
func (k *Known) Standing(name string) Standing {
	i := slices.IndexFunc(k.Catalog.Pages, func(p events.StatusPage) bool { return p.Name == name })
	nothingPublishedYet := len(k.Catalog.Pages)+len(k.Catalog.Checks)+len(k.Catalog.Recipients) == 0
	switch {
	case i >= 0 && k.Catalog.Pages[i].Login:
		return Private
	case i >= 0:
		return Public
	case k.Incomplete, nothingPublishedYet, slices.ContainsFunc(k.Problems, func(p events.Problem) bool { return mayHide(p, name) }):
		return InDoubt
	default:
		return Gone
	}
}

// mayHide reports whether a node's problem may be the reason why the configuration lacks a page.
func mayHide(p events.Problem, page string) bool {
	switch problem.Code(p.Code) {
	case problem.MoreFilesInvalid, problem.ConfigUnpublished:
		return true
	case problem.FileInvalid: // Its subject is the path of the file.
		return strings.HasSuffix(p.Subject, "/"+confdir.StatusDir) || strings.Contains(p.Subject+"/", "/"+confdir.StatusDir+"/"+page+"/")
	default:
		return false
	}
}

// IsExport reports whether a folder has the exported files of a page. A copy in a folder with any name has them, too.
func IsExport(dir, name string) bool {
	index, _ := os.ReadFile(filepath.Join(dir, site.Index)) // What can't be read proves nothing.
	named, _ := os.ReadFile(filepath.Join(dir, site.NameFile))
	return site.IsPage(index) && site.NameIn(named) == name
}

// Withdraw removes the files that Export has written into a folder, and the folders below it that are empty then. Other files stay. The caller
// has asked IsExport. The two files that IsExport reads go last, so that the next run finishes after a failure.
func Withdraw(dir string) error {
	isProof := func(name string) bool { return name == site.Index || name == site.NameFile }
	names := slices.Concat(ownBadges(dir), slices.DeleteFunc(site.FixedFiles(), isProof), []string{site.Index, site.NameFile})
	for _, name := range names {
		if err := os.Remove(filepath.Join(dir, name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		for above := path.Dir(name); above != "."; above = path.Dir(above) {
			RemoveIfEmpty(filepath.Join(dir, above))
		}
	}
	return nil
}

// RemoveIfEmpty removes an empty folder. A symbolic link stays.
func RemoveIfEmpty(dir string) {
	if info, err := os.Lstat(dir); err == nil && info.IsDir() {
		_ = os.Remove(dir) // It fails if the folder has other files.
	}
}

// ownBadges returns the badges of components that an export has written into a folder.
func ownBadges(dir string) []string {
	names, _ := fs.Glob(os.DirFS(dir), path.Join(site.BadgeDir, "*.svg")) // The pattern is valid.
	return slices.DeleteFunc(names, func(name string) bool {
		data, _ := os.ReadFile(filepath.Join(dir, name))
		return !site.IsBadge(data)
	})
}
