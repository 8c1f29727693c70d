package editor

import (
	"fmt"
	"net/http"
	"strings"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/pkg/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// RefusedError says why nothing was done. A person without the right gets an access.Refusal instead.
type RefusedError struct {
	Status   int // for HTTP
	Text     string
	Problems confdir.Problems // the mistakes in the check's text
	File     *File            // the file that defines the check
}

func (r *RefusedError) Error() string { return r.Text }

func refuse(status int, format string, args ...any) *RefusedError {
	return &RefusedError{Status: status, Text: fmt.Sprintf(format, args...)}
}

func mistakes(all confdir.Problems) *RefusedError {
	return &RefusedError{Status: http.StatusUnprocessableEntity, Text: all[0].String(), Problems: all}
}

// missing is the error for a check that isn't stored.
func missing(cat events.Catalog, c events.Check) error {
	if file := fileOf(cat, c); file != nil {
		return file.refusal()
	}
	return refuse(http.StatusNotFound, "there is no check %s", c)
}

// File is a file in the configuration folder of a node that defines a check, or switches it off.
type File struct {
	Check      events.Check
	Node, Path string
	Definition *events.Definition // nil: the file switches the check off
}

func (f *File) refusal() *RefusedError {
	does := "defines"
	if f.Definition == nil {
		does = "switches off"
	}
	r := refuse(http.StatusConflict, "the file %s on %s %s %s, and files win; change it there", f.Path, f.Node, does, f.Check)
	r.File = f
	return r
}

// fileOf returns the file of a check; nil if it has none.
func fileOf(cat events.Catalog, c events.Check) *File {
	c, _ = cat.Spelled(c)
	if d, ok := cat.Checks[c]; ok && !d.Stored() {
		return &File{Check: c, Node: d.From, Path: confdir.FileOf(d), Definition: &d}
	}
	for off, node := range cat.Off {
		if off.Test == c.Test && events.SameHost(off.Host, c.Host) {
			return &File{Check: off, Node: node, Path: confdir.HostsDir + "/" + off.String()}
		}
	}
	return nil
}

// spelledHost returns a host's name as the configuration has it, so that its settings and its other checks belong to it.
func spelledHost(cat events.Catalog, host string) string {
	for c := range cat.Checks {
		if events.SameHost(c.Host, host) {
			return c.Host
		}
	}
	for name := range cat.Hosts {
		if events.SameHost(name, host) {
			return name
		}
	}
	return host
}

// mayAffect refuses a person a check through which other people's hosts are reached. While it is down, nobody is notified about those.
func mayAffect(who access.Person, cat events.Catalog, c events.Check) error {
	if len(who.Hosts) == 0 {
		return nil
	}
	var next []string
	children := map[string][]string{} // by the parent's host, in lower case
	for _, h := range cat.Hosts {
		for _, p := range h.Parents {
			host, test, _ := strings.Cut(strings.ToLower(p), "/")
			children[host] = append(children[host], h.Host)
			if events.SameHost(host, c.Host) && (test == "" || test == c.Test) {
				next = append(next, h.Host)
			}
		}
	}
	for ; len(next) > 0; next = next[1:] {
		if !who.Can(access.Editor, next[0]) {
			return &access.Refusal{Status: http.StatusForbidden, Text: fmt.Sprintf(
				"%s is a parent of %s, or of its parents. So an outage of %s can suppress notifications about that host, which %s may not change.",
				c.Host, next[0], c, who.Name)}
		}
		host := strings.ToLower(next[0])
		next = append(next, children[host]...)
		delete(children, host) // Parents may form a circle.
	}
	return nil
}
