package imports

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
)

// maxJSON is the size of the largest file in JSON, in bytes.
const maxJSON = 64 << 20

type jsonReader struct {
	*json.Decoder
	file   *string
	text   string
	offset int // up to which lines are counted
	line   int
	values int
}

// parseJSON reads one value. Its errors quote no more than a character, since the text may have passwords.
func parseJSON(file, text string) (*tree, error) {
	if len(text) > maxJSON {
		return nil, inputError(file, 0, "too large: a file in JSON can have %d MB", maxJSON>>20)
	}
	r := &jsonReader{Decoder: json.NewDecoder(strings.NewReader(text)), file: &file, text: text, line: 1}
	r.UseNumber()
	t, err := r.read(0)
	if err == nil {
		if _, end := r.next(); !errors.Is(end, io.EOF) {
			err = errors.New("not JSON: there is more after its end")
		}
	}
	if err != nil {
		return nil, inputError(file, r.line, "%v", err)
	}
	return t, nil
}

func (r *jsonReader) next() (json.Token, error) {
	token, err := r.Token()
	offset := int(r.InputOffset())
	r.line, r.offset = r.line+strings.Count(r.text[r.offset:offset], "\n"), offset
	if err != nil {
		return nil, fmt.Errorf("not JSON: %w", err)
	}
	return token, nil
}

func (r *jsonReader) read(depth int) (*tree, error) {
	token, err := r.next()
	r.values++
	switch {
	case err != nil:
		return nil, err
	case depth > maxDepth:
		return nil, errTooDeep
	case r.values > maxValues:
		return nil, errTooMany
	}
	t := &tree{file: r.file, line: int32(r.line)}
	switch v := token.(type) {
	case nil:
	case string:
		t.text, t.quoted = v, true
	case json.Delim:
		t.list = v == '['
		return t, r.kids(t, depth)
	default:
		t.text = fmt.Sprint(v)
	}
	return t, nil
}

// kids reads the values of a list or an object, and its end.
func (r *jsonReader) kids(t *tree, depth int) error {
	for r.More() {
		key := ""
		if !t.list {
			token, err := r.next()
			if err != nil {
				return err
			}
			key, _ = token.(string)
		}
		kid, err := r.read(depth + 1)
		if err != nil {
			return err
		}
		kid.key, t.kids = key, append(t.kids, kid)
	}
	_, err := r.next()
	return err
}

// unpack replaces a text that is JSON, as databases have it, by its values. A text that isn't is refused.
func (t *tree) unpack() *tree {
	if strings.TrimSpace(t.text) == "" {
		t.text = ""
		return t
	}
	inner, err := parseJSON("", t.text)
	if err != nil {
		t.refuse()
		return &tree{}
	}
	t.text, t.list, t.kids = inner.text, inner.list, inner.kids
	return t
}

// quoteJSON writes a text as a value in JSON or in a condition.
func quoteJSON(s string) string {
	var b strings.Builder
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	_ = e.Encode(s) // A text can always be written.
	return strings.TrimSpace(b.String())
}
