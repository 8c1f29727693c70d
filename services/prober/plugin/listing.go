package plugin

import (
	"slices"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/folder"
)

// listingLasts is how long a look at the folders counts. A prober asks for its plugins more often than that.
const listingLasts = 5 * time.Second

// listing remembers what the plugin folders have, so that a node doesn't search them for each run. The zero value knows nothing.
type listing struct {
	mu       sync.Mutex
	memo     folder.Memo[[]string]
	unusable []string          // files that can't run; "chmod +x" doesn't change their folder
	included map[string]string // the paths of included plugins that have run since the folders were read, by name
	looked   time.Time
}

// plugins is Finder.Plugins, but reads the folders only if they have changed.
func (l *listing) plugins(f Finder) []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.looked = time.Now()
	return slices.Clone(l.memo.Get(func() (names []string, complete bool) {
		l.included = map[string]string{}
		names, l.unusable, complete = f.list()
		return names, complete
	}, slices.Concat(f.Dirs, l.unusable)...))
}

// path returns the path of an included plugin; empty if it has to be searched.
func (l *listing) path(name string) string {
	l.mu.Lock()
	defer l.mu.Unlock()
	if time.Since(l.looked) > listingLasts {
		return ""
	}
	return l.included[name]
}

// found notes where an included plugin is.
func (l *listing) found(name, path string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.included != nil {
		l.included[name] = path
	}
}
