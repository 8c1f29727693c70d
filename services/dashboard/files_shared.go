package dashboard

import (
	"net/http"
	"strings"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// sharedFile is a group's file that defines a check for each of its hosts.
type sharedFile struct {
	Group string
	Hosts int          // that have no file of their own instead
	Check events.Check // from which the reader has come; zero: from none
}

// OwnFile returns the file that would count instead for the check.
func (s sharedFile) OwnFile() string { return confdir.FileOf(events.Definition{Check: s.Check}) }

// sharedBy returns whom a file is for; nil unless it is a group's test.
func (d *Dashboard) sharedBy(r *http.Request, file, host string) *sharedFile {
	if !strings.HasPrefix(file, confdir.GroupsDir+"/") {
		return nil
	}
	var s sharedFile
	d.watch.withBoard(r.Context(), func(b *board.Board) {
		for c, def := range b.Known().Checks {
			if confdir.FileOf(def) != file {
				continue
			}
			s.Group = def.Group
			s.Hosts++
			if c.Host == host {
				s.Check = c
			}
		}
	})
	if s.Hosts == 0 {
		return nil
	}
	return &s
}

// copyFromGroup fills the form for a new file in hosts.d with the group's file that it would replace, if there is one.
func (d *Dashboard) copyFromGroup(r *http.Request, who access.Person, form *fileForm) {
	name, isOfHost := strings.CutPrefix(form.Name, confdir.HostsDir+"/")
	c, err := events.ParseCheck(name)
	if err != nil || !isOfHost {
		return
	}
	var def events.Definition
	var host events.HostFile
	d.watch.withBoard(r.Context(), func(b *board.Board) {
		def = b.Known().Checks[c]
		host = b.Known().Hosts[c.Host]
	})
	if def.Group == "" {
		return
	}
	if shared, err := d.o.Files.Open(r.Context(), who, confdir.FileOf(def)); err == nil {
		form.Text = confdir.ForHost(shared.Text, c.Host, host.Address)
		form.Notes = append(form.Notes, "This is a copy of "+shared.Name+". Once it is saved, "+c.Host+" no longer follows that file.")
	}
}
