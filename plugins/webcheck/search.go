package webcheck

import (
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/theory/jsonpath/spec"
)

// match is a value and its place.
type match struct {
	value  any
	parent *match
	key    spec.NormalSelector
}

// String returns the place as people write it: $.checks[2].status.
func (m *match) String() string {
	switch key := m.key.(type) {
	case spec.Index:
		return m.parent.String() + "[" + strconv.Itoa(int(key)) + "]"
	case spec.Name:
		odd := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != '_' }
		if key == "" || unicode.IsDigit(rune(key[0])) || strings.ContainsFunc(string(key), odd) {
			return m.parent.String() + "['" + string(key) + "']"
		}
		return m.parent.String() + "." + string(key)
	}
	return "$"
}

// selection is what a path selects, and the first places at which it leads nowhere.
type selection struct {
	matches []*match
	gap     *gap // an entry lacks the rest of the path
	noList  *gap // a list is missing, so there may be more matches
}

// gap is a place at which a path leads nowhere.
type gap struct {
	*match
	why   string
	depth int // how many segments it took to find that, from 1
}

const (
	isMissing = "is missing"
	isNoList  = "is no list"
	isEmpty   = "is empty"
	hasNone   = "has no match"
)

// search is the selection of one path in one document.
type search struct {
	selection
	segments []*spec.Segment
	lastList int // the last segment that can select several values
	done     <-chan struct{}
	root     any
	visits   int
	reached  []int // for each segment, how many values it has selected by name or index
}

// find returns what the segments select, in the order of lists and of sorted keys.
func find(ctx context.Context, segments []*spec.Segment, root any) (selection, error) {
	s := search{segments: segments, lastList: -1, reached: make([]int, len(segments)), done: ctx.Done(), root: root}
	for i, segment := range segments {
		if !selectsOne(segment) {
			s.lastList = i
		}
	}
	err := s.walk(&match{value: root}, 0, true)
	return s.selection, err
}

// walk applies the segments from i on to a value. Meant is false for a value that .. only passes by, which needn't have anything.
func (s *search) walk(at *match, i int, meant bool) error {
	if i == len(s.segments) {
		s.matches = append(s.matches, at)
		if len(s.matches) > maxMatches {
			return errMatches
		}
		return nil
	}
	s.visits++
	if s.visits > maxVisits || s.late() {
		return errEffort
	}
	segment, before, reached := s.segments[i], len(s.matches), s.reached[i]
	switch n, many := size(at.value); {
	case meant && !many && (i == 0 || !selectsOne(segment)): // A body such as null says nothing about any path.
		s.note(gap{at, isNoList, i + 1}, true)
		return nil
	case meant && many && n == 0 && wantsEntries(segment):
		s.note(gap{at, isEmpty, i}, false)
	}
	for _, selector := range segment.Selectors() {
		if err := s.apply(selector, at, i, meant && !segment.IsDescendant()); err != nil {
			return err
		}
	}
	if !segment.IsDescendant() {
		return nil
	}
	err := eachChild(at, func(child *match) error { return s.walk(child, i, false) })
	_, named := segment.Selectors()[0].(spec.Name)
	if meant && len(s.matches) == before {
		s.note(gap{at, hasNone, i}, named && i < s.lastList && s.reached[i] == reached)
	}
	return err
}

// wantsEntries reports whether a segment is [*] or a slice. Unlike a filter, these expect at least one entry.
func wantsEntries(segment *spec.Segment) bool {
	switch segment.Selectors()[0].(type) {
	case spec.WildcardSelector, spec.SliceSelector:
		return !segment.IsDescendant()
	}
	return false
}

func (s *search) apply(selector spec.Selector, at *match, i int, meant bool) error {
	switch selector := selector.(type) {
	case spec.WildcardSelector:
		return eachChild(at, func(child *match) error { return s.walk(child, i+1, !s.segments[i].IsDescendant()) })
	case *spec.FilterSelector:
		return eachChild(at, func(child *match) error {
			switch {
			case s.late():
				return errEffort
			case selector.Eval(child.value, s.root):
				return s.walk(child, i+1, true)
			}
			return nil
		})
	}
	nodes := selector.SelectLocated(at.value, s.root, nil)
	if key, named := selector.(spec.NormalSelector); named && meant && len(nodes) == 0 {
		s.note(gap{&match{nil, at, key}, isMissing, i + 1}, i < s.lastList)
	}
	s.reached[i] += len(nodes)
	for _, node := range nodes {
		if err := s.walk(&match{node.Node, at, node.Path[0]}, i+1, true); err != nil {
			return err
		}
	}
	return nil
}

func (s *search) note(g gap, list bool) {
	if s.gap == nil {
		s.gap = &g
	}
	if list && s.noList == nil {
		s.noList = &g
	}
}

func (s *search) late() bool {
	select {
	case <-s.done:
		return true
	default:
		return false
	}
}

func eachChild(at *match, do func(*match) error) error {
	switch value := at.value.(type) {
	case []any:
		for i, child := range value {
			if err := do(&match{child, at, spec.Index(i)}); err != nil {
				return err
			}
		}
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(value)) {
			if err := do(&match{value[key], at, spec.Name(key)}); err != nil {
				return err
			}
		}
	}
	return nil
}
