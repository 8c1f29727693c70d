// Package problemtest gives tests a list of problems to report to, and the codes of all problems.
package problemtest

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"sync"
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// List is a problem.Reporter. Its zero value is empty, and it is safe for concurrent use.
type List struct {
	mu  sync.Mutex
	all map[string]events.Problem
}

// Report adds a problem, or replaces the one with the same key.
func (l *List) Report(key string, p events.Problem) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.all == nil {
		l.all = map[string]events.Problem{}
	}
	l.all[key] = p
}

// Resolve removes the problem with a key.
func (l *List) Resolve(key string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.all, key)
}

// Get returns the problem with a key, and whether there is one.
func (l *List) Get(key string) (events.Problem, bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	p, ok := l.all[key]
	return p, ok
}

// At returns the problem with a key, or the zero Problem.
func (l *List) At(key string) events.Problem {
	p, _ := l.Get(key)
	return p
}

// All returns the problems, sorted by their keys.
func (l *List) All() (all []events.Problem) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, key := range slices.Sorted(maps.Keys(l.all)) {
		all = append(all, l.all[key])
	}
	return all
}

// String shows the problems in the message of a test that fails.
func (l *List) String() string { return fmt.Sprintf("%+v", l.All()) }

// Codes returns the codes that package problem declares. It reads them from the source, so none can be forgotten.
func Codes(t testing.TB) (all []problem.Code) {
	t.Helper()
	const mostFoldersUp = 5
	file := "internal/rules/problem/codes.go"
	for range mostFoldersUp {
		file = filepath.Join("..", file)
		source, _ := os.ReadFile(file) // It is there in one of the folders.
		for _, match := range regexp.MustCompile(`Code = "(.*?)"`).FindAllSubmatch(source, -1) {
			all = append(all, problem.Code(match[1]))
		}
		if len(all) > 0 {
			return all
		}
	}
	t.Fatal("no folder above this test has internal/rules/problem/codes.go")
	return nil
}
