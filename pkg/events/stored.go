package events

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// StoreName is the name under which the checks that were made by the API or the page are published, as if a node had them. No node may
// have it. Their definitions have no time of editing, so every file wins against them.
const StoreName = "dmonitor-api"

// Stored reports whether a definition of a catalog was made by the API or the page, not by a file.
func (d *Definition) Stored() bool { return d.From == StoreName }

// EditorOwner begins the owner of a stored check. The editor's name follows, if it is known.
const EditorOwner = "editor:"

const maxOwner = len(EditorOwner) + maxShortText

// Owner returns whose check a definition of a catalog is: its source's or its editor's.
func (d *Definition) Owner() string {
	if d.Stored() {
		return EditorOwner + d.Editor
	}
	return d.From
}

// joinedGroups returns the groups that stored checks name, with their hosts; nil if there are none.
func joinedGroups(all []Contribution) Groups {
	hosts := map[string]HostFile{}
	if i := slices.IndexFunc(all, func(c Contribution) bool { return c.Node == StoreName }); i >= 0 {
		for _, h := range all[i].Hosts {
			hosts[h.Host] = h
		}
	}
	return groupsOf(hosts)
}

// Pause says that a stored check doesn't run until somebody resumes it.
type Pause struct {
	Check
	By    string    `json:"by"`
	Since time.Time `json:"since"`
}

func validatePauses(all []Pause) error {
	for _, p := range all {
		if err := cmp.Or(p.Check.Validate(), validateText("by", p.By, maxShortText), validateTime("since", p.Since)); err != nil {
			return err
		}
	}
	return nil
}

// mergePauses returns the paused checks that no file defines, sorted, and adds them to Stopped. Checks must be there.
func (c *Catalog) mergePauses(sorted []Contribution) (all []Pause) {
	for i := range sorted {
		for _, p := range sorted[i].Paused {
			if _, runs := c.Checks[p.Check]; !runs {
				all = append(all, p)
				c.stop(OffCheck{Check: p.Check, Edited: p.Since})
			}
		}
		for _, job := range sorted[i].PausedJobs {
			if _, paused := c.Stopped[job.Check]; paused {
				c.stop(job)
			}
		}
	}
	slices.SortFunc(all, func(a, b Pause) int { return a.Check.Compare(b.Check) })
	return all
}

func (c *Catalog) stop(o OffCheck) {
	if c.Stopped == nil {
		c.Stopped = map[Check]OffCheck{}
	}
	c.Stopped[o.Check] = o
}

// PausedMatching returns the paused checks that match a pattern (Groups.Match), sorted.
func (c Catalog) PausedMatching(pattern string) []Pause {
	return slices.DeleteFunc(slices.Clone(c.Paused), func(p Pause) bool { return !c.Groups.Match(pattern, p.Check) })
}

// Restricted returns a run of RestrictedPlugin that stands for r. Its first argument is the plugin of r, and the arguments of r follow.
// WithSecrets comes after it.
func (r Run) Restricted() Run {
	r.Plugin, r.Args = RestrictedPlugin, append([]string{r.Plugin}, r.Args...)
	return r
}

// Unrestricted undoes Restricted, and reports whether there was something to undo.
func (r Run) Unrestricted() (run Run, restricted bool) {
	if r.Plugin != RestrictedPlugin || len(r.Args) == 0 || ValidatePlugin(r.Args[0]) != nil {
		return r, false
	}
	r.Plugin, r.Args = r.Args[0], omitEmpty(r.Args[1:])
	return r, true
}

// maskSent masks everything that a run sends in headers and bodies. Editors have no files for secrets, so they write them there, under
// any name.
func (r Run) maskSent() Run {
	letters := map[string]string{"http": "kP", "https": "kP", "tcp": "s", "grpc": "k", "websocket": "ks"}[r.Plugin]
	mask := func(option, value string) string {
		if name, _, ok := strings.Cut(value, ":"); ok && (option == "--header" || option == "-k") {
			return name + ": " + Masked
		}
		return Masked
	}
	r.Args = slices.Clone(r.Args)
	for i := 0; i < len(r.Args); i++ {
		arg := r.Args[i]
		option, value, joined := strings.Cut(arg, "=")
		sends := slices.Contains([]string{"--header", "--body", "--json", "--post", "--send"}, option)
		if len(arg) > 1 && arg[0] == '-' && arg[1] != '-' { // Short options may stand together: -Sk VALUE.
			at := len(arg) - len(strings.TrimLeft(arg[1:], "46ESNlf")) // These take no value. The first other letter takes the rest.
			if sends = at < len(arg) && strings.IndexByte(letters, arg[at]) >= 0; sends {
				option, value, joined = arg[:at+1], arg[at+1:], at+1 < len(arg)
			}
		}
		switch {
		case sends && joined:
			r.Args[i] = strings.TrimSuffix(arg, value) + mask(option, value)
		case sends && i+1 < len(r.Args):
			i++
			r.Args[i] = mask(option, r.Args[i])
		}
	}
	return r
}
