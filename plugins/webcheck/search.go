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

// walk applies the segments from i on to a value. If the value is required to have the rest of the path and lacks it, that is a gap. A value
// that .. only passes by isn't required to have anything.
func (s *search) walk(at *match, i int, required bool) error {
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
	segment := s.segments[i]
	if required {
		entries, isContainer := size(at.value)
		if !isContainer && s.needsContainer(i) {
			s.noteMissingList(&gap{at, isNoList, i + 1})
			return nil
		}
		if isContainer && entries == 0 && wantsEntries(segment) {
			s.noteGap(&gap{at, isEmpty, i})
		}
	}
	if segment.IsDescendant() {
		return s.descend(at, i, required)
	}
	return s.applyAll(at, i, required)
}

// needsContainer reports whether segment i says nothing about a value that is neither a list nor an object. That is so if it selects several
// values. It is also so for the first segment, because a body such as null says nothing about any path.
func (s *search) needsContainer(i int) bool { return i == 0 || !selectsOne(s.segments[i]) }

// descend applies segment i, which begins with two dots, to a value and to all below it. No single one of them has to match, but if the value
// is required, one of them must.
func (s *search) descend(at *match, i int, required bool) error {
	matchesBefore := len(s.matches)
	reachedBefore := s.reached[i]
	if err := s.applyAll(at, i, false); err != nil {
		return err
	}
	err := eachChild(at, func(child *match) error { return s.walk(child, i, false) })
	if !required || len(s.matches) > matchesBefore {
		return err
	}
	// Take $..errors[*]. If errors is nowhere, a list is missing. If it is somewhere and empty, there is merely no match.
	_, byName := s.segments[i].Selectors()[0].(spec.Name)
	nameIsNowhere := byName && s.reached[i] == reachedBefore
	if nameIsNowhere {
		s.noteMissingKey(&gap{at, hasNone, i}, i)
	} else {
		s.noteGap(&gap{at, hasNone, i})
	}
	return err
}

// applyAll applies each selector of segment i to a value, and the further segments to what it selects.
func (s *search) applyAll(at *match, i int, required bool) error {
	for _, selector := range s.segments[i].Selectors() {
		if err := s.apply(selector, at, i, required); err != nil {
			return err
		}
	}
	return nil
}

// wantsEntries reports whether a segment is [*] or a slice. Unlike a filter, these expect at least one entry.
func wantsEntries(segment *spec.Segment) bool {
	switch segment.Selectors()[0].(type) {
	case spec.WildcardSelector, spec.SliceSelector:
		return !segment.IsDescendant()
	}
	return false
}

func (s *search) apply(selector spec.Selector, at *match, i int, required bool) error {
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
	if key, named := selector.(spec.NormalSelector); named && required && len(nodes) == 0 {
		s.noteMissingKey(&gap{&match{nil, at, key}, isMissing, i + 1}, i)
	}
	s.reached[i] += len(nodes)
	for _, node := range nodes {
		if err := s.walk(&match{node.Node, at, node.Path[0]}, i+1, true); err != nil {
			return err
		}
	}
	return nil
}

// noteGap notes a place at which the path leads nowhere. The first one counts.
func (s *search) noteGap(g *gap) {
	if s.gap == nil {
		s.gap = g
	}
}

// noteMissingList notes a gap that hides a list, so that nobody knows how many matches there would be.
func (s *search) noteMissingList(g *gap) {
	s.noteGap(g)
	if s.noList == nil {
		s.noList = g
	}
}

// noteMissingKey notes that the name or index in segment i is missing. If the path goes on to a list, that list is missing with it.
func (s *search) noteMissingKey(g *gap, i int) {
	if i < s.lastList {
		s.noteMissingList(g)
	} else {
		s.noteGap(g)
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
