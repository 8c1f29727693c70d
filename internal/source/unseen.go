package source

import (
	"io/fs"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/internal/rules/setting"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// plannedFile is a file _maintenance.
type plannedFile struct {
	path    string
	of      string // its host, or "the group NAME"
	windows []events.Window
}

// Scope says which sources a catalog has.
type Scope int

// The scopes.
const (
	AllSources  Scope = iota // the folder and the other sources of its cluster
	FolderAlone              // no cluster was asked, so another source may have what the folder lacks
)

// UnseenMaintenance returns a note for each window in a folder whose reason is public, and that no status page of the catalog will announce.
func UnseenMaintenance(folder fs.FS, s confdir.Snapshot, c events.Catalog, scope Scope, now time.Time) (notes []string) {
	isAnnouncement := func(w events.Window) bool {
		_, public := events.PublicReason(w.Because)
		return public && (len(w.Days) > 0 || w.Until.After(now))
	}
	files := slices.DeleteFunc(plannedFiles(s), func(f plannedFile) bool { return !slices.ContainsFunc(f.windows, isAnnouncement) })
	if len(files) == 0 {
		return nil
	}
	audience := customer.AudienceOf(c, now)
	hostsOf := hostsByPlannedFile(c)
	for _, f := range files {
		hosts := hostsOf[strings.ToLower(f.path)]
		for i, w := range f.windows {
			if !isAnnouncement(w) || slices.ContainsFunc(hosts, func(host string) bool { return audience.Sees(host, w) }) {
				continue
			}
			why, remedy := f.whyUnseen(c, slices.ContainsFunc(hosts, audience.IsParent))
			note := confdir.Problem{
				File: f.path, Line: lineOfWindow(folder, f.path, i),
				Message: "the reason is public, but no customer will see it: " + why, Remedy: remedy + `, or remove "public:"`,
			}
			if scope == FolderAlone {
				note.Message = "the reason is public, but in this folder " + why
				note.Remedy = "unless another source has a page that announces it, " + note.Remedy
			}
			notes = append(notes, note.String())
		}
	}
	return notes
}

func (f plannedFile) whyUnseen(c events.Catalog, isParent bool) (why, remedy string) {
	const pageFile = confdir.StatusDir + "/NAME/" + confdir.PageFile
	switch {
	case len(c.Pages) == 0:
		return "there is no status page", "describe one in " + pageFile + " with a check of " + f.of
	case isParent:
		return f.of + " is in no component of a status page, and the hosts behind it have another parent without public maintenance at that time",
			"write the line for those hosts"
	}
	return "no component of a status page has a check that this file covers", "add a check of " + f.of + " to a component in " + pageFile
}

func plannedFiles(s confdir.Snapshot) (all []plannedFile) {
	for _, h := range s.Hosts {
		if !h.Planned.IsZero() && h.PlannedGroup == "" {
			all = append(all, plannedFile{setting.File(h.Host, "", confdir.MaintenanceFile), h.Host, h.AllPlans()[0].Windows})
		}
	}
	for _, g := range s.Groups {
		all = append(all, plannedFile{setting.File("", g.Name, confdir.MaintenanceFile), "the group " + g.Name, g.About.Windows})
	}
	return all
}

// hostsByPlannedFile returns the hosts for which each file counts, by its path in lower case.
func hostsByPlannedFile(c events.Catalog) map[string][]string {
	hosts := map[string][]string{}
	for name, h := range c.Hosts {
		for _, p := range h.AllPlans() {
			path := strings.ToLower(setting.File(h.Host, p.Group, confdir.MaintenanceFile))
			hosts[path] = append(hosts[path], name)
		}
	}
	return hosts
}

// lineOfWindow returns the line of the window with an index; 0 if the file can't be read.
func lineOfWindow(folder fs.FS, path string, index int) int {
	info, err := fs.Stat(folder, path)
	if err != nil {
		return 0
	}
	lineOf, _ := confdir.Lines(folder, path, info.ModTime())
	return lineOf[strconv.Itoa(index+1)]
}
