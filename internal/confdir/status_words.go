package confdir

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/goccy/go-yaml/ast"

	"github.com/dmonitor/dmonitor/internal/base/plaintext"
	"github.com/dmonitor/dmonitor/internal/rules/words"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// language reads the language of a page. English is the empty one, so that to name it changes nothing.
func (l *lines) language(f field, hasWords bool) string {
	s, ok := l.one(f)
	if !ok {
		return ""
	}
	base, _, _ := strings.Cut(s.text, "-")
	tag := strings.ToLower(base) + s.text[len(base):]
	switch {
	case !l.fitsPage(s.line, "", events.StatusPage{Language: tag}), tag == "en":
		return ""
	case !hasWords && !(words.Words{Language: tag}).Included():
		l.report(s.line, "language: dmonitor has no texts in "+quoted(tag), "write en or de, or put your texts into the file "+words.File+" beside this one")
	}
	return tag
}

// fitsPage reports whether the bus accepts some optional fields of a page. Otherwise it reports why not.
func (l *lines) fitsPage(line int, remedy string, p events.StatusPage) bool {
	p.Name, p.Title = PageFile, PageFile
	err := p.Validate()
	if err != nil {
		l.report(line, err.Error(), remedy)
	}
	return err == nil
}

// textInBraces finds a text outside of quotes that begins with a placeholder.
var textInBraces = regexp.MustCompile(`^([\w-]+)[ \t]*:[ \t]+\{`)

func (l *lines) textInBraces(line int, key string) {
	l.report(line, "YAML takes the { at the start of this text for a bracket", fmt.Sprintf(`put the whole text in quotes: %s: "{...} ..."`, events.Excerpt(key)))
}

// words reads the page's own texts.
func (l *lines) words(data []byte, p *events.StatusPage) {
	for i, line := range strings.Split(string(plaintext.Of(data)), "\n") { // The parser would name another cause, and only the first.
		if found := textInBraces.FindStringSubmatch(line); found != nil {
			l.textInBraces(i+1, found[1])
		}
	}
	if len(l.problems) > 0 {
		return
	}
	m := l.root(data, `write for example "`+string(words.Operational)+`: All is well"`)
	if m == nil {
		return
	}
	known, first, own := words.Keys(), map[string]int{}, map[string]string{}
	for _, kv := range m.Values {
		f := field{key: keyText(kv.Key), line: lineOf(kv.Key)}
		switch {
		case first[f.key] > 0:
			l.report(f.line, fmt.Sprintf("%s stands on line %d already", quoted(f.key), first[f.key]), "keep one of the two")
		case slices.Contains(known, f.key):
			first[f.key], own[f.key] = f.line, l.ownText(f, kv.Value)
		case Nearest(f.key, known) != "":
			l.report(f.line, "unknown key "+quoted(f.key), "did you mean "+Nearest(f.key, known)+"?")
		default:
			l.report(f.line, "unknown key "+quoted(f.key), "docs/reference/status-words.md lists the keys")
		}
	}
	if len(own) > 0 && len(l.problems) == 0 && l.fitsPage(0, "shorten them", events.StatusPage{Words: own}) {
		p.Words = own
	}
}

// ownText reads one text. It may have invisible characters: French needs no-break spaces.
func (l *lines) ownText(f field, n ast.Node) (text string) {
	switch n := n.(type) {
	case *ast.StringNode:
		text = n.Value
	case *ast.LiteralNode:
		text = strings.TrimRight(n.Value.Value, "\n")
	case *ast.SequenceNode:
		l.report(f.line, f.key+": want a text, not a list", "put the whole text in quotes")
		return ""
	case *ast.MappingNode:
		if n.IsFlowStyle {
			l.textInBraces(f.line, f.key)
		} else {
			l.report(lineOf(n), f.key+": want a text, not further keys", "write it after the key; put a text with ': ' in quotes")
		}
		return ""
	default:
		s, ok := l.scalar(&f, n)
		if !ok {
			return ""
		}
		text = s.text
	}
	visible := scalar{strings.Join(strings.FieldsFunc(text, isInvisible), ""), f.line}
	if l.asItLooks(&f, visible, n.GetToken().Type) && l.fitsPage(f.line, "", events.StatusPage{Words: map[string]string{f.key: text}}) {
		if err := words.Check(words.Key(f.key), text); err != nil {
			l.report(f.line, f.key+": "+err.Error(), "")
		}
	}
	return text
}
