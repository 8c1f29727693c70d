package confdir

import (
	"bytes"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/parser"
	"github.com/goccy/go-yaml/token"

	"github.com/dmonitor/dmonitor/internal/base/plaintext"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// lines collects the problems of one file.
type lines struct {
	file     string
	secret   bool   // the file has secrets, which no problem may quote
	zone     string // the node's time zone, for times without one
	data     []byte // the text of the file
	yaml     bool   // it is YAML
	problems Problems
}

func (l *lines) report(line int, message, remedy string) {
	if len(l.problems) < maxPerFile { // The search reads the whole file.
		if cause := l.invisibleCause(line); cause != "" {
			remedy = strings.TrimSuffix(cause+"; "+remedy, "; ")
		}
	}
	l.reportAsIs(line, message, remedy)
}

// reportAsIs is report for a message that is about an invisible character already.
func (l *lines) reportAsIs(line int, message, remedy string) {
	switch n := len(l.problems); {
	case n < maxPerFile:
		l.problems = append(l.problems, Problem{File: l.file, Line: line, Message: message, Remedy: remedy})
	case n == maxPerFile:
		l.problems = append(l.problems, Problem{File: l.file, Message: "has more problems than these", Remedy: "see whether it is the right file"})
	}
}

// field is one "key: value" of a file.
type field struct {
	key  string
	line int
	list bool     // the value is a list
	vals []scalar // the list's values, or the one value

	entries []entry  // of a map; only "settings" has one
	node    ast.Node // instead of vals, for the keys of a web check whose values have keys
}

// entry is one "key: value" below a key.
type entry struct {
	key   string
	line  int
	value scalar
}

// pair is an entry as the parser returns it.
type pair struct {
	key   string
	line  int
	value ast.Node
}

// scalar is one value as its author wrote it: 0x10 and 2222 stay unchanged.
type scalar struct {
	text string
	line int
}

// fields reads a file of "key: value" lines, where a value is a scalar or a list of scalars. It reports everything else, and
// keys that are unknown or repeated. The returned fields are valid as far as this function can check.
func (l *lines) fields(data []byte, known []string) []field {
	m := l.root(data, "keys are "+strings.Join(known, ", "))
	if m == nil {
		return nil
	}
	return l.mapping(m, known)
}

// root returns the "key: value" lines of a file; nil if it has none. Remedy is for a file that has something else.
func (l *lines) root(data []byte, remedy string) *ast.MappingNode {
	data = plaintext.Of(data) // With CRLF the library miscounts lines after a comment.
	l.data, l.yaml = data, true
	if line := notText(data); line > 0 {
		l.report(line, "contains bytes that are not text", "write it as UTF-8 without control characters")
		return nil
	}
	if line := bareSecret(data); line > 0 && l.secret {
		l.report(line, "YAML takes this {{ for a bracket", `put the whole value in quotes: "{{secret.NAME}}"`)
		return nil
	}
	if at := bareCron.FindIndex(data); at != nil {
		l.report(1+bytes.Count(data[:at[0]], []byte("\n")), "expect: YAML can't read a value that starts with * or @", "write cron before it: expect: cron ...")
		return nil
	}
	root, ok := l.parse(data)
	if !ok || root == nil {
		return nil
	}
	m, isMap := root.(*ast.MappingNode)
	if !isMap {
		l.report(lineOf(root), "want lines of the form key: value", remedy)
	}
	return m
}

// mapping returns the fields of a file, or of one of its steps.
func (l *lines) mapping(m *ast.MappingNode, known []string) []field {
	var out []field
	first := map[string]int{}
	for _, kv := range m.Values {
		f := field{key: keyText(kv.Key), line: lineOf(kv.Key)}
		if at, twice := first[f.key]; twice {
			l.report(f.line, fmt.Sprintf("%s stands on line %d already", l.quoted(f.key), at), "keep one of the two")
			continue
		}
		first[f.key] = f.line
		if !slices.Contains(known, f.key) {
			remedy := "keys are " + strings.Join(known, ", ")
			if about := remedyAboutFor(f.key, known); about != "" {
				remedy = about
			} else if meant := Nearest(f.key, known); meant != "" {
				remedy = "did you mean " + meant + "?"
			} else if l.secret && slices.Contains(known, "settings") {
				remedy += "; what the channel needs belongs below settings"
			}
			l.report(f.line, "unknown key "+l.quoted(f.key), remedy)
			continue
		}
		if l.value(&f, kv.Value) {
			out = append(out, f)
		}
	}
	return out
}

// parse returns the root of the only document, nil for an empty file.
func (l *lines) parse(data []byte) (root ast.Node, ok bool) {
	tokens, ok := tokenize(string(data))
	if !ok {
		l.report(0, "has more tabs than any file of settings needs", "use spaces")
		return nil, false
	}
	if line, why := tooMuch(tokens); line > 0 {
		l.report(line, why, "want lines of the form key: value, or key: [value, value]")
		return nil, false
	}
	// The parser's message for a duplicate key is hard to understand; fields reports it.
	file, err := parser.Parse(tokens, 0, parser.AllowDuplicateMapKey())
	if err != nil {
		line, why := 0, err.Error()
		if se := (*yaml.SyntaxError)(nil); errors.As(err, &se) {
			why = se.Message
			if se.Token != nil {
				line = se.Token.Position.Line
			}
		}
		if strings.Contains(why, "character '\t'") || strings.Contains(why, "tab character") {
			l.report(line, "not YAML", "the line begins with a tab; use spaces")
			return nil, false
		}
		if bytes.HasPrefix(data, []byte("```")) {
			l.report(1, "not YAML", "remove the lines with ```, which are Markdown")
			return nil, false
		}
		if strings.HasPrefix(why, "'@' is a reserved character") {
			l.report(line, "a value that starts with @ needs quotes in YAML", `write "@..."`)
			return nil, false
		}
		if line := barePlaceholder(data); line > 0 && !l.secret {
			l.report(line, "YAML takes this {{ for a bracket", `put the whole value in quotes: "{{...}}"`)
			return nil, false
		}
		if l.secret { // The library quotes what it can't read.
			l.report(line, "not YAML", "want lines of the form key: value, with a space after the colon; put a value with ': ' or ' #' in it in quotes")
			return nil, false
		}
		if strings.HasSuffix(why, "must be specified") && bytes.Contains(data, []byte("url:")) { // as in assert: [$.a[0] == 1]
			l.report(line, "not YAML: "+why, "close each bracket; inside of [...] and {...}, put a value with a bracket or a comma in quotes")
			return nil, false
		}
		l.report(line, "not YAML: "+why, "check brackets and indentation; a value with ': ' in it has to be in quotes")
		return nil, false
	}
	for i, doc := range file.Docs {
		if body := bodyOf(doc); body != nil {
			if _, directive := body.(*ast.DirectiveNode); directive || i > 0 {
				l.report(lineOf(body), "more than one document", "remove the lines that start with --- or %")
				return nil, false
			}
			root = body
		}
	}
	return root, true
}

// barePlaceholder returns the first line with a placeholder that YAML takes for a map; 0 if there is none.
func barePlaceholder(data []byte) int {
	at := startsWithPlaceholder.FindIndex(data)
	if at == nil {
		return 0
	}
	return 1 + bytes.Count(data[:at[1]], []byte("\n"))
}

// startsWithPlaceholder finds a placeholder outside of quotes, at the start of a value or inside of brackets.
var startsWithPlaceholder = regexp.MustCompile(`(?m)^(?:[^"'#\n]|"[^"\n]*"|'[^'\n]*')*?(?:: +|[{\[][^"'#\n]*)\{\{ *[\w.-]+ *\}\}`)

// bareSecret returns the first line with a value that starts with {{secret.NAME}} outside of quotes; 0 if there is none.
func bareSecret(data []byte) int {
	at := startsWithSecret.FindIndex(data)
	if at == nil {
		return 0
	}
	return 1 + bytes.Count(data[:at[1]], []byte("\n"))
}

// bareCron finds a schedule such as */5 * * * * or @daily, but no alias.
var bareCron = regexp.MustCompile(`(?m)^expect: +(?:@|\*[ /])`)

var startsWithSecret = regexp.MustCompile(`(?m)^[^"'#\n]*: +\{\{ *secret\.`)

// value fills in f.vals and reports whether the value has the form of a setting.
func (l *lines) value(f *field, n ast.Node) bool {
	if _, empty := n.(*ast.NullNode); !empty && slices.Contains([]string{"headers", "json", "steps", "capture", "components", "rules", "labels", oauthKey, checkFromKey}, f.key) {
		f.node = n
		return true
	}
	if m, ok := n.(*ast.MappingNode); ok && f.key == "settings" {
		var pairs []pair
		for _, kv := range m.Values {
			pairs = append(pairs, pair{keyText(kv.Key), lineOf(kv.Key), kv.Value})
		}
		return l.entries(f, pairs)
	}
	if seq, ok := n.(*ast.SequenceNode); ok {
		f.list = true
		for _, item := range seq.Values {
			s, ok := l.scalar(f, item)
			if !ok {
				return false
			}
			f.vals = append(f.vals, s)
		}
		return true
	}
	s, ok := l.scalar(f, n)
	f.vals = []scalar{s}
	return ok
}

func (l *lines) scalar(f *field, n ast.Node) (scalar, bool) {
	s := scalar{line: lineOf(n)}
	bad := func(message, remedy string) (scalar, bool) {
		l.report(s.line, f.key+": "+message, remedy)
		return scalar{}, false
	}
	switch n := n.(type) {
	case *ast.StringNode:
		s.text = n.Value
	case *ast.LiteralNode:
		s.text = n.Value.Value
	case *ast.IntegerNode, *ast.FloatNode, *ast.BoolNode, *ast.InfinityNode, *ast.NanNode:
		s.text = n.GetToken().Value
	case *ast.NullNode:
		if f.list {
			return bad("the list has an empty entry", `remove it, or write "" or "null" in quotes`)
		}
		return bad("has no value", "write one, or remove the line")
	case *ast.AliasNode:
		return bad("a value that starts with * is an alias in YAML", `put it in quotes: "*..."`)
	case *ast.AnchorNode:
		return bad("a value that starts with & is an anchor in YAML", `put it in quotes: "&..."`)
	case *ast.TagNode:
		return bad("a value that starts with ! is a tag in YAML", `put it in quotes: "!..."`)
	case *ast.SequenceNode:
		return bad("a list in a list", "write [value, value]")
	default:
		if f.key == "body" {
			return bad("want a text, not further keys", "write json instead of body, or put the text in quotes")
		}
		return bad("want a value or a list of values, not further keys", "see the indentation; put a value with ': ' in quotes")
	}
	return s, l.asItLooks(f, s, n.GetToken().Type)
}

// Limits of a file that is given to the parser, whose effort grows with the square of both. The largest useful file has all
// the args, nodes and recipients that are allowed: 576 values, each with its dash or comma.
const (
	maxTokens = 4000
	maxDepth  = 8
)

// tooMuch returns the first line that exceeds those limits; 0 if there is none. Dashes and the like in one line are nested
// in the same way as brackets.
func tooMuch(tokens token.Tokens) (line int, why string) {
	depth, inLine, count := 0, 0, 0
	for _, t := range tokens {
		if t.Position.Line != line {
			inLine, line = 0, t.Position.Line
		}
		switch t.Type {
		case token.CommentType:
			count--
		case token.SequenceStartType, token.MappingStartType:
			depth++
		case token.SequenceEndType, token.MappingEndType:
			depth--
		case token.SequenceEntryType, token.MappingKeyType, token.AnchorType, token.TagType:
			inLine++
		}
		count++
		if count > maxTokens {
			return line, "has more values than any file of settings needs"
		}
		if depth > maxDepth || inLine > maxDepth {
			return line, "nested deeper than any setting needs"
		}
	}
	return 0, ""
}

// notText returns the first line that holds invalid UTF-8 or a control character, 0 if there is none.
func notText(data []byte) int {
	line := 1
	for len(data) > 0 {
		r, size := utf8.DecodeRune(data)
		switch {
		case r == '\n':
			line++
		case r == utf8.RuneError && size == 1, r < ' ' && r != '\t', r >= 0x7f && r < 0xa0:
			return line
		}
		data = data[size:]
	}
	return 0
}

// bodyOf returns a document's node, nil if it is empty.
func bodyOf(doc *ast.DocumentNode) ast.Node {
	if doc == nil || doc.Body == nil {
		return nil
	}
	switch doc.Body.(type) {
	case *ast.NullNode, *ast.CommentGroupNode:
		return nil
	}
	return doc.Body
}

func keyText(k ast.MapKeyNode) string {
	if s, ok := k.(*ast.StringNode); ok {
		return s.Value
	}
	if t := k.GetToken(); t != nil {
		return t.Value
	}
	return ""
}

func lineOf(n ast.Node) int {
	if n == nil {
		return 0
	}
	if m, ok := n.(*ast.MappingNode); ok && len(m.Values) > 0 {
		n = m.Values[0].Key
	}
	if t := n.GetToken(); t != nil && t.Position != nil {
		return t.Position.Line
	}
	return 0
}

// quoted quotes a key for a message. In a file with secrets it quotes only a plain word: somebody may have written a token there.
func (l *lines) quoted(key string) string {
	notLetter := func(r rune) bool { return (r < 'a' || r > 'z') && r != '_' && r != '-' && r != ' ' }
	if l.secret && (len(key) > maxPlainKey || strings.ContainsFunc(key, notLetter)) {
		return "(not shown)"
	}
	return quoted(key)
}

const maxPlainKey = 24

// quoted quotes a word from a file for a message, shortened.
func quoted(s string) string { return fmt.Sprintf("%q", events.Excerpt(s)) }
