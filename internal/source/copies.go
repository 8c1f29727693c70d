package source

import (
	"fmt"
	"path"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Copy is what one source says about a check.
type Copy struct {
	Check  events.Check
	Source events.Source
	File   string // empty: the check was made on the web page or by the API
	Group  string // that gives the host this check; empty: none does
	Off    bool   // the file switches the check off
}

// CopyOf returns the copy for a definition in a source.
func CopyOf(d events.Definition, in events.Source) Copy {
	return Copy{Check: d.Check, Source: in, File: confdir.FileOf(d), Group: d.Group}
}

// CopiesElsewhere returns the copies of some checks in all sources but the folder of one node. Paused checks count, too.
func CopiesElsewhere(all []events.Contribution, node string, meant func(events.Check) bool) (copies []Copy) {
	for i := range all {
		c := &all[i]
		if c.OfNode() && c.Node == node {
			continue
		}
		for k := range c.Checks {
			if meant(c.Checks[k].Check) {
				copies = append(copies, CopyOf(c.Checks[k], c.About()))
			}
		}
		for _, o := range c.Off {
			if meant(o.Check) {
				copies = append(copies, Copy{Check: o.Check, Source: c.About(), File: ownFile(o.Check), Off: true})
			}
		}
		for _, p := range c.Paused {
			if meant(p.Check) {
				copies = append(copies, Copy{Check: p.Check, Source: c.About()})
			}
		}
	}
	return copies
}

// ownFile returns the file of a check in the folder of its host.
func ownFile(c events.Check) string { return path.Join(confdir.HostsDir, c.Host, c.Test) }

// Where says where the copy is, such as "by hosts.d/db1/ssh on tokyo". It follows "is defined".
func (c Copy) Where() string {
	if c.Source.Kind == events.SourcePage {
		return "on the web page or by the API"
	}
	return fmt.Sprintf("by %s on %s", c.File, c.Source.Name)
}

// String returns the copy as a sentence without a full stop.
func (c Copy) String() string {
	if c.Off {
		return fmt.Sprintf("%s is switched off %s", c.Check, c.Where())
	}
	return fmt.Sprintf("%s is defined %s", c.Check, c.Where())
}

// HowToChange says what to do instead of creating a second copy in the configuration folder dir.
func (c Copy) HowToChange(dir string) string {
	edit := "edit " + c.File
	if c.Group != "" {
		edit += ", or for this host alone create " + ownFile(c.Check) + ","
	}
	switch c.Source.Kind {
	case events.SourcePage:
		return "change it on the web page; to turn such checks into files: dmonitor export --to " + dir
	case events.SourceOld:
		return "first get the files back: " + RestoreCommand(c.Source.Name, dir) + "; or stop them: " + DropCommand(c.Source.Name)
	case events.SourceApplied:
		return edit + " in the folder that was applied as " + c.Source.Name + ", and apply that again"
	default:
		return edit + " on " + c.Source.Name
	}
}

// HowToRemove says how to remove the copy. Dir is this node's configuration folder.
func (c Copy) HowToRemove(dir string) string {
	fromGroup := `take the host out of the group, or write "off: true" into ` + ownFile(c.Check)
	switch kind := c.Source.Kind; {
	case kind == events.SourcePage:
		return "run this command on a node that is up"
	case kind == events.SourceOld:
		return "first get the files back: " + RestoreCommand(c.Source.Name, dir)
	case kind == events.SourceApplied && c.Group != "":
		return "in the folder that was applied, " + fromGroup + "; then apply that again"
	case kind == events.SourceApplied:
		return "remove it from the folder that was applied, and apply that again"
	case c.Group != "":
		return fromGroup
	default:
		return "remove it there"
	}
}
