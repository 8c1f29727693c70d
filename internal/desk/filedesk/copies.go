package filedesk

import (
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/base/phrase"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/change"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// keyOf returns what the names of a file's copies have in common. Sources name a status page by its folder.
func keyOf(name string) string {
	if strings.HasPrefix(name, confdir.StatusDir+"/") {
		name = strings.TrimSuffix(name, "/"+confdir.PageFile)
	}
	return strings.ToLower(name)
}

// sourcesWith names the other sources that have a file whose key is wanted, such as "fra and git"; empty if there is none.
func (r reading) sourcesWith(wanted func(key string) bool) string {
	var names []string
	for _, other := range r.others {
		if kind := other.About().Kind; kind == events.SourcePage || kind == events.SourceRevoked { // These have no files.
			continue
		}
		for file := range source.Paths(&other) {
			if wanted(keyOf(file)) {
				names = append(names, other.Name())
				break
			}
		}
	}
	slices.Sort(names)
	return phrase.List(names)
}

// copiesOf names the other sources that have a file.
func (r reading) copiesOf(name string) string {
	return r.sourcesWith(func(key string) bool { return key == keyOf(name) })
}

// stillWith names the other sources that have the file, if a change deletes it.
func (r reading) stillWith(c Change) string {
	if !c.Delete {
		return ""
	}
	return r.copiesOf(c.Name)
}

// elsewhere names the other sources with files that this folder lacks.
func (r reading) elsewhere() string {
	here := map[string]bool{}
	for file := range source.Paths(&r.own) {
		here[keyOf(file)] = true
	}
	return r.sourcesWith(func(key string) bool { return !here[key] })
}

// overriders returns, by key, the source whose copy is in force instead of a different one in this folder.
func (r reading) overriders() map[string]string {
	used := map[string]string{}
	for _, c := range change.Conflicts(r.catalog) {
		if c.Other == r.own.Name() {
			used[keyOf(c.File)] = c.Used
		}
	}
	return used
}
