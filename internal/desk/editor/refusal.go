package editor

import (
	"errors"
	"strings"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// detailedError is a refusal with what front ends can show beyond its text.
type detailedError struct {
	refusal  *refusal.Error
	mistakes confdir.Problems
	file     *File
}

func (e *detailedError) Error() string { return e.refusal.Text }
func (e *detailedError) Unwrap() error { return e.refusal }

// MistakesIn returns the mistakes in a check's text, if they are why it was refused.
func MistakesIn(err error) confdir.Problems {
	if e, ok := errors.AsType[*detailedError](err); ok {
		return e.mistakes
	}
	return nil
}

// FileIn returns the file that defines a check, if that is why a request was refused.
func FileIn(err error) *File {
	if e, ok := errors.AsType[*detailedError](err); ok {
		return e.file
	}
	return nil
}

func mistakes(all confdir.Problems) error {
	return &detailedError{refusal: refusal.New(refusal.Invalid, all[0].String()), mistakes: all}
}

// missing is the error for a check that isn't stored.
func missing(cat events.Catalog, c events.Check) error {
	if file := fileOf(cat, c); file != nil {
		return file.refusal()
	}
	return refusal.Newf(refusal.NotFound, "there is no check %s", c)
}

// File is a file in the configuration folder of a node that defines a check, or switches it off.
type File struct {
	Check      events.Check
	Node, Path string
	Definition *events.Definition // nil: the file switches the check off
}

func (f *File) refusal() error {
	does := "defines"
	if f.Definition == nil {
		does = "switches off"
	}
	r := refusal.Newf(refusal.Conflict, "the file %s on %s %s %s, and files win; change it there", f.Path, f.Node, does, f.Check)
	return &detailedError{refusal: r, file: f}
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
			return refusal.Newf(refusal.Forbidden,
				"%s is a parent of %s, or of its parents. So an outage of %s can suppress notifications about that host, which %s may not change.",
				c.Host, next[0], c, who.Name)
		}
		host := strings.ToLower(next[0])
		next = append(next, children[host]...)
		delete(children, host) // Parents may form a circle.
	}
	return nil
}
