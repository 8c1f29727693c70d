package imports

import (
	"slices"
	"strings"
)

// tree is a value of the input, whatever its format: a text, a list, or keys with values. It remembers whether an importer has used it.
// Reading a value marks it, so a key that nobody thought of stays unmarked and becomes a note (unused.go).
type tree struct {
	key     string // under which it is; empty in a list
	text    string // of a scalar, as written
	kids    []*tree
	file    *string // nil: the file that is imported
	line    int32
	list    bool
	quoted  bool // it is a text, even if it is empty or looks like a number
	anchor  bool // it is there so that others can repeat it
	used    bool
	refused bool // it was read, but can't be converted
}

// Limits of the input. No tool writes more, and a parser's effort can grow with the square of each.
const (
	maxValues = 2_000_000 // in YAML or JSON, with those that aliases repeat
	maxDepth  = 64
)

// add appends a key with a text.
func (t *tree) add(key, text string) { t.kids = append(t.kids, &tree{key: key, text: text}) }

// peek returns the value of a key without marking it, or an empty one. Of two keys with the same name the last one counts.
func (t *tree) peek(key string) *tree {
	for _, kid := range slices.Backward(t.kids) {
		if kid.key == key && !t.list {
			return kid
		}
	}
	return &tree{}
}

// has reports whether there is such a key, even with an empty value.
func (t *tree) has(key string) bool { return t.peek(key).key != "" }

// get marks and returns the value at a path, or an empty one.
func (t *tree) get(path ...string) *tree {
	for _, key := range path {
		if t.text != "" { // A text where keys belong has not been understood.
			t.refuse()
		}
		t = t.peek(key)
		t.used = true
	}
	return t
}

// str marks and returns the text at a path.
func (t *tree) str(path ...string) string { return t.get(path...).text }

// refuse makes the value a note, although it was read.
func (t *tree) refuse() { t.refused = true }

// items marks and returns the values of a list.
func (t *tree) items() []*tree { return t.children(true) }

// fields marks and returns the values of all keys. It is for keys that people choose, such as the names of headers.
func (t *tree) fields() []*tree { return t.children(false) }

func (t *tree) children(list bool) []*tree {
	if t.text != "" || t.list != list {
		t.refuse()
		return nil
	}
	for _, kid := range t.kids {
		kid.used = true
	}
	return t.kids
}

// texts marks and returns a list of texts; a single text is a list, too.
func (t *tree) texts() (all []string) {
	if t.text != "" {
		return []string{t.text}
	}
	for _, item := range t.items() {
		if item.text != "" {
			all = append(all, item.text)
		}
	}
	return all
}

// ignore marks keys that affect neither a check nor a recipient. Keys below them stay unmarked.
func (t *tree) ignore(keys ...string) {
	if t.text != "" {
		t.refuse()
	}
	for _, kid := range t.kids {
		if slices.Contains(keys, kid.key) {
			kid.used = true
			if kid.list {
				kid.items()
			}
		}
	}
}

// usual marks a key if it has one of the values with which it changes nothing.
func (t *tree) usual(key string, values ...string) {
	if kid := t.peek(key); slices.Contains(values, kid.text) {
		kid.used = true
	}
}

// skip marks a value and all below it. It is for what a note names as a whole.
func (t *tree) skip() {
	t.used, t.refused = true, false
	for _, kid := range t.kids {
		kid.skip()
	}
}

// empty reports whether there is no text in the value.
func (t *tree) empty() bool {
	return t.text == "" && !slices.ContainsFunc(t.kids, func(kid *tree) bool { return !kid.empty() })
}

// true reports whether the value is true in YAML 1.1, which most tools read, or in a database.
func (t *tree) true() bool {
	switch strings.ToLower(t.text) {
	case "true", "yes", "on", "y", "1":
		return true
	case "false", "no", "off", "n", "0", "":
	default:
		t.refuse()
	}
	return false
}

// isFalse reports whether the value is there and false.
func (t *tree) isFalse() bool { return t.text != "" && !t.true() && !t.refused }

// clone returns a copy with marks of its own, and the number of its values.
func (t *tree) clone() (*tree, int) {
	c, size := *t, 1
	c.kids = make([]*tree, len(t.kids))
	for i, kid := range t.kids {
		var n int
		c.kids[i], n = kid.clone()
		size += n
	}
	return &c, size
}

// walk calls f for the value and all below it.
func (t *tree) walk(f func(*tree)) {
	f(t)
	for _, kid := range t.kids {
		kid.walk(f)
	}
}
