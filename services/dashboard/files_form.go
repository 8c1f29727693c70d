package dashboard

import (
	"cmp"
	"strings"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/desk/filedesk"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// fileForm is the data of the editor for a file. Without a revision, the file is new.
type fileForm struct {
	filedesk.File
	Zone   string // in the text of an example; the page's script puts the browser's in its place
	Shared *sharedFile

	// After a refusal.
	Failure  string
	Warnings []string       // that she has to confirm
	Deleting bool           // that was refused
	Theirs   *filedesk.File // what somebody else has saved meanwhile; without a revision, it was deleted
}

// Title returns the title of the browser's tab.
func (f fileForm) Title() string { return cmp.Or(f.Name, "New file") }

// Still keeps the page from being refreshed.
func (fileForm) Still() {}

// IsSecret reports whether the file can only be replaced.
func (f fileForm) IsSecret() bool { return filedesk.IsSecret(f.Name) }

// IsLocked reports whether the file can only be read.
func (f fileForm) IsLocked() bool { return f.Revision != "" && filedesk.IsRevocation(f.Name) }

// Line returns the line of the text that has a mistake; empty if it has none, or is in another file.
func (f fileForm) Line(p confdir.Problem) string {
	lines := strings.Split(f.Text, "\n")
	if p.File != f.Name || p.Line < 1 || p.Line > len(lines) {
		return ""
	}
	return events.Cut(strings.TrimRight(lines[p.Line-1], "\r"), 200)
}

// Recipient returns the recipient whose file it is; empty for other files.
func (f fileForm) Recipient() string {
	name, ok := strings.CutPrefix(f.Name, confdir.AlertDir+"/")
	if !ok || events.RotaOf(name) != "" {
		return ""
	}
	return name
}

// StatusPage returns the status page whose file it is; empty for other files.
func (f fileForm) StatusPage() string {
	rest, ok := strings.CutPrefix(f.Name, confdir.StatusDir+"/")
	if !ok {
		return ""
	}
	page, _, _ := strings.Cut(rest, "/")
	return page
}
