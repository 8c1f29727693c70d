package webcheck

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"unicode"

	"github.com/theory/jsonpath"
	"github.com/theory/jsonpath/spec"
)

// maxVisits limits the values that one path looks at. A body within its limit has half as many.
const maxVisits = MaxBody

var (
	errMatches = fmt.Errorf("has more than %d matches", maxMatches)
	errEffort  = errors.New("takes too long to search")
)

var pathParser = sync.OnceValue(func() *jsonpath.Parser { return jsonpath.NewParser() })

// path is a JSONPath. The library selects without any limit, so it is asked about one value at a time.
type path struct {
	segments []*spec.Segment
	fixed    int // how many of the first segments select one value at most
}

// cutPath parses the JSONPath at the start of a text. It ends at the first space or operator outside of brackets.
func cutPath(s string) (p *path, rest string, m *Mistake) {
	end, m := pathEnd(s)
	if m != nil {
		return nil, "", m
	}
	parsed, err := pathParser().Parse(s[:end])
	if err != nil {
		return nil, "", mistake(quoted(s[:end])+" is not a JSONPath: "+strings.TrimPrefix(err.Error(), "jsonpath: "),
			"write for example $.checks[0].status, or $['odd-name']")
	}
	p = &path{segments: parsed.Query().Segments()}
	for p.fixed < len(p.segments) && spec.Query(true, p.segments[p.fixed]).Singular() != nil {
		p.fixed++
	}
	return p, s[end:], nil
}

// pathEnd finds the end of a path. It refuses filters whose work could grow faster than the answer, because they can't be interrupted.
func pathEnd(s string) (int, *Mistake) {
	var open []byte // brackets and parentheses; ? for the bracket of a filter
	for i := 0; i < len(s); i++ {
		filters := strings.Count(string(open), "?")
		switch c := s[i]; {
		case c == '"' || c == '\'':
			i += textEnd(s[i:], true) - 1
		case c == '[' || c == '(':
			open = append(open, c)
		case len(open) == 0:
			if strings.IndexByte(" \t=!<>", c) >= 0 {
				return i, nil
			}
		case c == ']' || c == ')':
			open = open[:len(open)-1]
		case c == '?':
			open[len(open)-1] = c
		case filters > 0 && (strings.HasPrefix(s[i:], "..") || c == ',' && len(open) > 1 && open[len(open)-1] != '('), filters > 1 && c == '$':
			return 0, mistake("the filter could take too long", "use neither .. nor [a,b] inside a filter, and no $ in a filter inside a filter")
		}
	}
	return len(s), nil
}

// textEnd returns the length of the quoted text at the start of s; more than len(s) if it has no end.
func textEnd(s string, escapes bool) int {
	for i := 1; i < len(s); i++ {
		switch {
		case s[i] == s[0]:
			return i + 1
		case s[i] == '\\' && escapes:
			i++
		}
	}
	return len(s) + 1
}

func (p *path) singular() bool { return p.fixed == len(p.segments) }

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

// search is the selection of one path in one document.
type search struct {
	done   <-chan struct{}
	root   any
	found  []*match
	visits int
}

// find returns what the segments select, in the order of lists and of sorted keys.
func find(ctx context.Context, segments []*spec.Segment, root any) ([]*match, error) {
	s := search{done: ctx.Done(), root: root}
	err := s.walk(&match{value: root}, segments)
	return s.found, err
}

func (s *search) walk(at *match, segments []*spec.Segment) error {
	if len(segments) == 0 {
		if s.found = append(s.found, at); len(s.found) > maxMatches {
			return errMatches
		}
		return nil
	}
	if s.visits++; s.visits > maxVisits || s.late() {
		return errEffort
	}
	for _, selector := range segments[0].Selectors() {
		if err := s.apply(selector, at, segments[1:]); err != nil {
			return err
		}
	}
	if segments[0].IsDescendant() {
		return eachChild(at, func(child *match) error { return s.walk(child, segments) })
	}
	return nil
}

func (s *search) apply(selector spec.Selector, at *match, rest []*spec.Segment) error {
	switch selector := selector.(type) {
	case spec.WildcardSelector:
		return eachChild(at, func(child *match) error { return s.walk(child, rest) })
	case *spec.FilterSelector:
		return eachChild(at, func(child *match) error {
			switch {
			case s.late():
				return errEffort
			case selector.Eval(child.value, s.root):
				return s.walk(child, rest)
			}
			return nil
		})
	}
	for _, node := range selector.SelectLocated(at.value, s.root, nil) {
		if err := s.walk(&match{node.Node, at, node.Path[0]}, rest); err != nil {
			return err
		}
	}
	return nil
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
