package webcheck

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"html"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// Values has what the placeholders stand for in one run, and keeps the private ones out of texts.
type Values struct {
	Node string
	Host string // a name, or an address without brackets
	Port uint16 // of the host's folder; 0 if it has none

	private map[string]any      // secrets and captured values, by the name of their placeholder
	from    map[string]*url.URL // the answer that had each captured value
	hidden  []string            // all that were ever private; a later capture may replace a value
	forms   []string            // how they may appear in a text; nil until that is needed
}

const (
	mask = "***"
	// minHidden is the length from which a value is also hidden inside of other texts. A shorter one, such as the id 7, is everywhere.
	minHidden = 4
	// maxShown is how many bytes of a value are shown.
	maxShown = 60
	// maxMasked is how many bytes of a value are searched for private ones before that.
	maxMasked = 2 * maxCaptured
)

// SetSecret stores the value of a secret.
func (v *Values) SetSecret(name, value string) { v.set(secretPrefix+name, value) }

func (v *Values) set(name string, value any) {
	if v.private == nil {
		v.private, v.from = map[string]any{}, map[string]*url.URL{}
	}
	if text, ok := value.(string); ok {
		value = strings.Clone(text) // It may be a part of a large page.
	}
	v.private[name] = value
	v.hidden, v.forms = append(v.hidden, v.text(name)), nil
}

func (v *Values) text(name string) string {
	switch name {
	case "node":
		return v.Node
	case "host":
		return v.Host
	}
	if value, ok := v.private[name]; ok {
		return fmt.Sprint(value)
	}
	return ""
}

// login fills in a user and a password. Together they have an encoding that the password alone doesn't.
func (v *Values) login(t template) string {
	text := t.fill(v, asItIs)
	if text != "" && !slices.Contains(v.hidden, text) {
		v.hidden, v.forms = append(v.hidden, text), nil
	}
	return text
}

// Hide masks secrets and captured values in a text, also encoded, and also their beginning if the text was shortened with "…".
func (v *Values) Hide(s string) string {
	if len(v.hidden) == 0 {
		return s
	}
	if slices.Contains(v.hidden, s) && s != "" {
		return mask
	}
	if v.forms == nil {
		v.forms = encodings(v.hidden)
	}
	for _, form := range v.forms {
		s = strings.ReplaceAll(s, form, mask)
	}
	pieces := strings.Split(s, "…")
	for i, piece := range pieces[:len(pieces)-1] {
		pieces[i] = v.hideEnd(piece)
	}
	return strings.Join(pieces, "…")
}

// hideEnd masks the end of a text if a private value begins with it.
func (v *Values) hideEnd(s string) string {
	const least = 2 // Any last letter may be the first of a value.
	for at := 0; at <= len(s)-least; at++ {
		if slices.ContainsFunc(v.forms, func(form string) bool { return strings.HasPrefix(form, s[at:]) }) {
			return s[:at] + mask
		}
	}
	return s
}

// encodings returns the forms in which servers and error messages repeat values, the longest first.
func encodings(values []string) []string {
	forms := []string{}
	for _, s := range values {
		if len(s) < minHidden {
			continue
		}
		goText := strconv.Quote(s)
		forms = append(forms, s, escapeURL(s), url.QueryEscape(s), url.PathEscape(s), escapeHeader(s), escapeJSON(s), html.EscapeString(s),
			goText[1:len(goText)-1], strings.ReplaceAll(s, "|", `\x7c`), strings.ReplaceAll(escapeJSON(s), "/", `\/`),
			base64.RawStdEncoding.EncodeToString([]byte(s)), base64.RawURLEncoding.EncodeToString([]byte(s)))
	}
	slices.SortFunc(forms, func(a, b string) int { return cmp.Or(len(b)-len(a), strings.Compare(a, b)) })
	return slices.Compact(forms)
}

// words is a value that is shown as it is, because it isn't the server's: a time, or a count.
type words string

// show returns a value of an answer for people. It masks before it shortens. An object may have anything, so its content isn't shown.
func (v *Values) show(value any) string {
	switch x := value.(type) {
	case words:
		return string(x)
	case string:
		return quoted(v.Hide(shorten(x, maxMasked)))
	case json.Number:
		return shorten(v.Hide(string(x)), maxShown)
	case nil:
		return "null"
	case map[string]any:
		return "an object"
	case []any:
		return "[" + v.showSome(x) + "]"
	}
	return v.Hide(fmt.Sprint(value))
}

// showSome shows the first values of a list.
func (v *Values) showSome(values []any) string {
	var b strings.Builder
	for i, value := range values {
		if b.Len() > maxShown/2 {
			fmt.Fprintf(&b, " and %d more", len(values)-i)
			break
		}
		if i > 0 {
			b.WriteString(", ")
		}
		b.WriteString(v.show(value))
	}
	return b.String()
}

// compact returns values that showSome shows alike, and that keep no page in memory.
func compact(values []any) []any {
	small := slices.Clone(values)
	clear(small[min(len(small), maxShown/2):]) // They are only counted.
	for i, value := range small {
		switch x := value.(type) {
		case string:
			small[i] = shorten(x, maxMasked+utf8.UTFMax)
		case map[string]any:
			small[i] = map[string]any(nil)
		case []any:
			small[i] = compact(x)
		}
	}
	return small
}

func quoted(s string) string { return strconv.Quote(shorten(s, maxShown)) }

func shorten(s string, limit int) string {
	if len(s) <= limit {
		return s
	}
	for limit > 0 && !utf8.RuneStart(s[limit]) {
		limit--
	}
	return s[:limit] + "…"
}
