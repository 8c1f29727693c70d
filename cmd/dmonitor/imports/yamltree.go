package imports

import (
	"errors"
	"fmt"
	"strings"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/lexer"
	"github.com/goccy/go-yaml/parser"
	"github.com/goccy/go-yaml/token"
)

// Limits of a file in YAML. The parser needs a kilobyte for each value, and its effort grows with the square of the keys in one map.
const (
	maxYAML  = 8 << 20 // bytes
	maxMarks = 600_000 // line ends, and characters that can begin a value
	maxKeys  = 5000
)

var (
	errTooDeep = fmt.Errorf("nested deeper than %d levels, which no setting needs", maxDepth)
	errTooMany = fmt.Errorf("too large: it has more than %d values", maxValues)
)

type treeReader struct {
	file    *string
	anchors map[string]*tree
	values  int
	err     error
}

// parseYAML reads all documents of a file. Aliases and merged maps (<<) are resolved, each as a copy.
func parseYAML(file, text string) (docs []*tree, err error) {
	marks := (strings.Count(text, `"`) + strings.Count(text, "'")) / 2
	for _, c := range "\n[]{},?&!*" {
		marks += strings.Count(text, string(c))
	}
	tooLarge := inputError(file, 0, "too large: a file in YAML can have %d MB and about %d settings; split it", maxYAML>>20, maxMarks/4)
	if len(text) > maxYAML || marks+strings.Count(text, "- ")+strings.Count(text, ": ") > maxMarks {
		return nil, tooLarge
	}
	tokens := lexer.Tokenize(text)
	if len(tokens) > maxMarks {
		return nil, tooLarge
	}
	if line, err := tooMuch(tokens); err != nil {
		return nil, inputError(file, line, "%v", err)
	}
	parsed, err := parser.Parse(tokens, 0, parser.AllowDuplicateMapKey())
	if err != nil {
		line, why := 0, "not YAML"
		if se := (*yaml.SyntaxError)(nil); errors.As(err, &se) { // Its whole text quotes the lines, which may have passwords.
			why += ": " + se.Message
			if se.Token != nil {
				line = se.Token.Position.Line
			}
		}
		return nil, inputError(file, line, "%s", why)
	}
	r := &treeReader{file: &file, anchors: map[string]*tree{}}
	for _, doc := range parsed.Docs {
		if doc != nil && doc.Body != nil {
			docs = append(docs, r.read(doc.Body))
		}
	}
	if r.err != nil {
		return nil, inputError(file, 0, "%v", r.err)
	}
	return docs, nil
}

// tooMuch returns the first line that is nested too deeply, or in which a map has too many keys.
func tooMuch(tokens token.Tokens) (line int, err error) {
	type block struct{ column, keys int }
	var blocks []block // those in which the token is, by indentation
	brackets, inLine, empty := 0, 0, 0
	for i, t := range tokens {
		if t.Position.Line != line {
			inLine, line = 0, t.Position.Line
		}
		switch t.Type {
		case token.SequenceStartType, token.MappingStartType:
			brackets++
		case token.SequenceEndType, token.MappingEndType:
			brackets = max(brackets-1, 0)
		case token.MappingKeyType, token.AnchorType, token.TagType:
			inLine++
		case token.SequenceEntryType, token.MappingValueType:
			column, keys := 2*t.Position.Column+1, 0 // A list may be in the column of its key.
			if t.Type == token.MappingValueType && i > 0 {
				column, keys = 2*tokens[i-1].Position.Column, 1
			}
			if i+1 < len(tokens) && lacksValue(column, t, tokens[i+1]) {
				empty++
				if empty > 2*maxKeys { // The parser moves the rest of the file for each.
					return line, fmt.Errorf("too large: more than %d settings without a value", 2*maxKeys)
				}
			}
			if brackets > 0 {
				break
			}
			for len(blocks) > 0 && blocks[len(blocks)-1].column > column {
				blocks = blocks[:len(blocks)-1]
			}
			if len(blocks) == 0 || blocks[len(blocks)-1].column < column {
				blocks = append(blocks, block{column: column})
			}
			blocks[len(blocks)-1].keys += keys
			if blocks[len(blocks)-1].keys > maxKeys {
				return line, fmt.Errorf("too large: more than %d keys in one place", maxKeys)
			}
		}
		if brackets+inLine+len(blocks) > maxDepth {
			return line, errTooDeep
		}
	}
	return 0, nil
}

// lacksValue reports whether nothing follows a dash or a colon that belongs to it. Column is as in tooMuch.
func lacksValue(column int, t, next *token.Token) bool {
	nextColumn := 2 * next.Position.Column
	if next.Type == token.SequenceEntryType {
		nextColumn++
	}
	return next.Type == token.CollectEntryType || next.Type == token.MappingEndType ||
		next.Type != token.CommentType && next.Position.Line > t.Position.Line && nextColumn <= column
}

func (r *treeReader) read(n ast.Node) *tree {
	t := &tree{file: r.file}
	r.values++
	if r.values > maxValues {
		r.err = errTooMany
	}
	if n == nil || r.err != nil {
		return t
	}
	if token := n.GetToken(); token != nil && token.Position != nil {
		t.line = int32(token.Position.Line)
	}
	switch n := n.(type) {
	case *ast.MappingNode:
		r.fields(t, n.Values...)
	case *ast.MappingValueNode:
		r.fields(t, n)
	case *ast.SequenceNode:
		t.list = true
		for _, v := range n.Values {
			t.kids = append(t.kids, r.read(v))
		}
	case *ast.AnchorNode:
		t = r.read(n.Value)
		r.anchors[n.Name.String()], t.anchor = t, true
	case *ast.AliasNode:
		return r.alias(n.Value.String())
	case *ast.TagNode:
		t = r.read(n.Value)
		t.refused = t.refused || n.Start.Value == "!!binary" // Its text is not what the tool sends.
	case *ast.StringNode:
		t.text, t.quoted = n.Value, true
	case *ast.LiteralNode:
		t.text, t.quoted = n.Value.Value, true
	case *ast.NullNode, *ast.CommentGroupNode:
	default:
		t.text = n.GetToken().Value
	}
	return t
}

// alias returns a copy of what an anchor names, so that each user of it has marks of its own.
func (r *treeReader) alias(name string) *tree {
	a := r.anchors[name]
	switch {
	case a == nil:
		r.err = fmt.Errorf("not YAML: there is no anchor for *%.40s", name)
	case a.depth() > maxDepth:
		r.err = errTooDeep
	default:
		t, size := a.clone()
		t.key, t.anchor, r.values = "", false, r.values+size
		return t
	}
	return &tree{}
}

func (t *tree) depth() (below int) {
	for _, kid := range t.kids {
		below = max(below, kid.depth())
	}
	return below + 1
}

// fields reads the keys of a map. Those that it has itself win against merged ones.
func (r *treeReader) fields(t *tree, pairs ...*ast.MappingValueNode) {
	var merged []*tree
	for i, kv := range pairs {
		value, at := r.read(kv.Value), kv.Key.GetToken()
		if i == 0 {
			t.line = int32(at.Position.Line)
		}
		switch key := kv.Key.(type) {
		case *ast.MergeKeyNode:
			merged = append(merged, value)
			if value.list {
				merged = append(merged[:len(merged)-1], value.kids...)
			}
			continue
		case *ast.StringNode:
			value.key = key.Value
		default:
			value.key = at.Value
		}
		t.kids = append(t.kids, value)
	}
	if len(merged) == 0 {
		return
	}
	has := map[string]bool{}
	for _, kid := range t.kids {
		has[kid.key] = true
	}
	for _, from := range merged {
		for _, kid := range from.kids {
			if !has[kid.key] {
				has[kid.key], t.kids = true, append(t.kids, kid)
			}
		}
	}
}
