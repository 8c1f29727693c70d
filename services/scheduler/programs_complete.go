package scheduler

import (
	"bytes"
	"fmt"
	"io"
	"maps"
	"path"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Of a group's complete lists, that of the newest answer counts (events.Merge). Its program learns which hosts aren't new.

// stillKnownFor is how long a host that has left its group isn't new. A program may run between "helm uninstall" and "helm install".
const stillKnownFor = 10 * time.Minute

// Answered returns the time of the result that HostList returns.
func (p *HostPrograms) Answered(file string) time.Time {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.results[file].at
}

// store notes a result. The same answer as before keeps its time, so that no node publishes its configuration every minute. But if another
// node's list is in force, this answer is newer than that list.
func (p *HostPrograms) store(file string, r programResult) {
	p.mu.Lock()
	defer p.mu.Unlock()
	old, known := p.results[file]
	isSame := known && bytes.Equal(old.output, r.output) && fmt.Sprint(old.err) == fmt.Sprint(r.err)
	isReplaced := slices.ContainsFunc(p.completeLists(file), func(l events.GroupList) bool { return l.Node == p.node && l.ReplacedBy != "" })
	if isSame && !isReplaced {
		return
	}
	r.at = time.Now()
	p.results[file] = r
	signal(p.changed)
}

// completeLists returns what the nodes have published as the complete list of a program's group.
func (p *HostPrograms) completeLists(file string) []events.GroupList {
	cat := p.catalog.Load()
	if cat == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(cat.Lists), func(l events.GroupList) bool { return l.Group != groupOf(file) || l.Complete.IsZero() })
}

// lastList returns a program's standard input: the hosts that its group has or has just had, one a line. It is nil without a complete list.
func (p *HostPrograms) lastList(file string, now time.Time) io.Reader {
	if len(p.completeLists(file)) == 0 {
		return nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.listed[file] == nil {
		p.listed[file] = map[string]time.Time{}
	}
	listed := p.listed[file]
	for host := range p.catalog.Load().Groups[groupOf(file)] {
		listed[host] = now
	}
	maps.DeleteFunc(listed, func(_ string, at time.Time) bool { return now.Sub(at) > stillKnownFor })
	var list bytes.Buffer
	for _, host := range slices.Sorted(maps.Keys(listed)) {
		list.WriteString(host + "\n")
	}
	return &list
}

func groupOf(file string) string { return path.Base(path.Dir(file)) }
