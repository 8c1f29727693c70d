package confdir

import (
	"bytes"
	"encoding/json"
	"strings"

	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/token"
)

// jsonBody returns the value of the key json as JSON, with its keys in the order of the file.
func (l *lines) jsonBody(f field) (string, bool) {
	var b bytes.Buffer
	switch f.node.(type) {
	case *ast.MappingNode, *ast.SequenceNode:
		ok := l.writeJSON(&b, f.node)
		return b.String(), ok
	}
	s, ok := l.scalar(&f, f.node)
	if ok && json.Compact(&b, []byte(s.text)) != nil {
		l.report(s.line, "json: want keys with values, a list, or JSON", "write for example json: {user: ann}, or use body")
		return "", false
	}
	return b.String(), ok
}

func (l *lines) writeJSON(b *bytes.Buffer, n ast.Node) bool {
	switch n := n.(type) {
	case *ast.MappingNode:
		return l.writeObject(b, n)
	case *ast.SequenceNode:
		b.WriteByte('[')
		for i, item := range n.Values {
			if i > 0 {
				b.WriteByte(',')
			}
			if !l.writeJSON(b, item) {
				return false
			}
		}
		b.WriteByte(']')
	case *ast.NullNode:
		b.WriteString("null")
	case *ast.BoolNode:
		b.WriteString(strings.ToLower(n.GetToken().Value))
	default:
		s, ok := l.scalar(&field{key: "json"}, n)
		if !ok {
			return false
		}
		kind := n.GetToken().Type
		bare := kind != token.SingleQuoteType && kind != token.DoubleQuoteType && kind != token.LiteralType && kind != token.FoldedType
		if bare && json.Valid([]byte(s.text)) { // a number as JSON writes it; 007 and 0x10 stay texts
			b.WriteString(s.text)
		} else {
			writeText(b, s.text)
		}
	}
	return true
}

func (l *lines) writeObject(b *bytes.Buffer, m *ast.MappingNode) bool {
	seen := map[string]bool{}
	b.WriteByte('{')
	for i, kv := range m.Values {
		key := keyText(kv.Key)
		if seen[key] || kv.Key.IsMergeKey() {
			l.report(lineOf(kv.Key), "json: "+quoted(key)+" is there twice, or merges keys", "write each key once")
			return false
		}
		seen[key] = true
		if i > 0 {
			b.WriteByte(',')
		}
		writeText(b, key)
		b.WriteByte(':')
		if !l.writeJSON(b, kv.Value) {
			return false
		}
	}
	b.WriteByte('}')
	return true
}

func writeText(b *bytes.Buffer, s string) {
	enc := json.NewEncoder(b)
	enc.SetEscapeHTML(false)
	_ = enc.Encode(s)       // A string can always be encoded.
	b.Truncate(b.Len() - 1) // the line break
}
