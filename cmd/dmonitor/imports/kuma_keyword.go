package imports

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf16"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/imports/pattern"
)

// If an answer is JSON, whatever its type says, Kuma parses it and writes it again before it searches. So it sees no blanks between values,
// no needless escapes, and numbers in their shortest form. Any other answer it searches as it is, read as UTF-8.

const (
	jsonMarks  = "{}[]:,"
	onlyInJSON = `(?s)\A\s*(?:[\[{"].*)?`
	// maxKeywordPattern leaves room for the rest of a condition.
	maxKeywordPattern = 800
)

var (
	jsonToken   = pattern.Lazy(`^(?:[{}\[\]:,]|\s+|[^{}\[\]:,\s"]+)`)
	pieceOfNum  = pattern.Lazy(`^[0-9.eE+-]*[0-9][0-9.eE+-]*$`)
	numberAsKey = pattern.Lazy(`"[0-9]+":`) // JavaScript sorts such members to the front.
)

// keywordInJSON is one way in which a keyword can be a part of JSON.
type keywordInJSON struct {
	expression string // finds it however the server indents and escapes
	spreads    bool   // it has a place at which a server may write blanks
	hasBlanks  bool   // between values, so Kuma never finds it
	hasNumber  bool
}

// kumaKeyword returns the condition for a keyword, and notes the answers for which it may say something else than Kuma.
func kumaKeyword(c *check, word string, present bool) want {
	ways := waysInJSON(word)
	if slices.ContainsFunc(ways, func(k keywordInJSON) bool { return k.hasBlanks }) || strings.Contains(word, `\`) {
		c.mayDiffer("keywords with blanks between values or with escapes, which dmonitor looks for as they are, while Kuma wrote JSON again without them")
	}
	if slices.ContainsFunc(ways, func(k keywordInJSON) bool { return k.hasNumber }) || numberAsKey().MatchString(word) {
		c.mayDiffer("keywords with a number, which dmonitor looks for as the server writes it, while Kuma wrote JSON again, such as 1.0 as 1")
	}
	if !isASCII(word) {
		c.mayDiffer("keywords that dmonitor also finds in a page that isn't in UTF-8, while Kuma didn't")
	}
	literal := regexp.QuoteMeta(word)
	ways = slices.DeleteFunc(ways, func(k keywordInJSON) bool { return k.hasBlanks || k.expression == literal })
	if len(ways) == 0 {
		return wantText(word, present)
	}
	if present && !slices.ContainsFunc(ways, func(k keywordInJSON) bool { return k.spreads }) { // Most such answers are pages, and a miss shows at once.
		c.mayDiffer(`keywords that dmonitor doesn't find in JSON that has escapes such as \u00fc for their characters, while Kuma did`)
		return wantText(word, present)
	}
	choices := []string{literal}
	for _, k := range ways {
		choices = append(choices, onlyInJSON+k.expression)
	}
	expression := strings.Join(choices, "|")
	if len(quoteJSON(expression)) > maxKeywordPattern {
		c.loses("its keyword is long, so dmonitor looks for it as it is; Kuma also found it in JSON with blanks or escapes")
		return wantText(word, present)
	}
	return wantPattern(expression, present)
}

// waysInJSON returns the ways for a keyword that begins inside of a text, and between values, as far as JSON can have them.
func waysInJSON(word string) (all []keywordInJSON) {
	for _, inText := range []bool{true, false} {
		if k, ok := readAsJSON(word, inText); ok {
			all = append(all, k)
		}
	}
	return all
}

func readAsJSON(word string, inText bool) (k keywordInJSON, ok bool) {
	for rest := word; rest != ""; inText = false {
		var token, expression string
		switch {
		case inText:
			token = textUpToQuote(rest)
			expression = withEscapes(token)
		case rest[0] == '"':
			token = `"` + textUpToQuote(rest[1:])
			expression = withEscapes(token)
		default:
			token = jsonToken().FindString(rest)
			expression = regexp.QuoteMeta(token)
			isBlank := strings.TrimSpace(token) == ""
			isNumber := pieceOfNum().MatchString(token)
			if !isBlank && !isNumber && !strings.Contains(jsonMarks, token) && !strings.Contains("true false null", token) {
				return k, false
			}
			k.hasBlanks = k.hasBlanks || isBlank
			k.hasNumber = k.hasNumber || isNumber
		}
		if k.expression != "" {
			k.expression += `\s*`
			k.spreads = true
		}
		k.expression += expression
		rest = rest[len(token):]
	}
	return k, true
}

// textUpToQuote returns the rest of a text in JSON, with its closing quote if it has one.
func textUpToQuote(s string) string {
	for i := 0; i < len(s); i++ {
		switch s[i] {
		case '\\':
			i++
		case '"':
			return s[:i+1]
		}
	}
	return s
}

// withEscapes returns a regular expression for a text that also matches the escapes that servers write in JSON.
func withEscapes(text string) string {
	var b strings.Builder
	for _, r := range text {
		literal := regexp.QuoteMeta(string(r))
		if r <= unicode.MaxASCII && !strings.ContainsRune("/<>&'+=`", r) {
			b.WriteString(literal)
			continue
		}
		fmt.Fprintf(&b, "(?:%s|(?i)", literal)
		for _, unit := range utf16.AppendRune(nil, r) {
			fmt.Fprintf(&b, `\\u%04x`, unit)
		}
		b.WriteString(map[bool]string{true: `|\\/`}[r == '/'] + ")")
	}
	return b.String()
}

// kumaComparesTexts notes where a JSON query may say something else, because Kuma makes a text of each value before it compares.
func kumaComparesTexts(c *check, operator, value string) {
	mayBeInNumber := strings.Trim(value, "0123456789.-") == "" || strings.Contains("true false", value)
	switch {
	case operator == "contains" && mayBeInNumber:
		c.mayDiffer("JSON queries with contains, for which the field has to be a text, while Kuma also searched numbers, true and false")
	case (operator == "==" || operator == "!=") && isNumber(value) && !isShortestNumber(value):
		c.mayDiffer("JSON queries with a number such as 1.0, which Kuma compared as a text, so that it never equaled a number in the answer")
	}
}

// isShortestNumber reports whether JavaScript writes a number in this way.
func isShortestNumber(text string) bool {
	n, _ := strconv.ParseFloat(text, 64)
	return strconv.FormatFloat(n, 'f', -1, 64) == text
}
