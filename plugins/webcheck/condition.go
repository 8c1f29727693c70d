package webcheck

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
)

// Condition is a subject, an operator and a value.
type Condition struct {
	subject
	Text string // as it was written
	Warn bool   // if it doesn't hold, that is only a warning

	op      string // without "not"
	not     bool
	operand string // as it was written
	wants   []want // one, or those in the list after "in"
	pattern *regexp.Regexp

	mayBeEmpty bool // the step has a condition about the length of the body
}

// want is a value in a condition.
type want struct {
	value  any         // JSON; a duration is a number of nanoseconds
	upTo   json.Number // the end of a range of statuses
	text   template    // instead of value, if it has placeholders
	bare   bool        // text is one placeholder without quotes, which keeps its type
	nested bool        // text is a list or an object in JSON
}

// ParseCondition parses a condition. It doesn't know whether its placeholders will have values.
func ParseCondition(text string) (*Condition, error) {
	c, m := parseCondition(text)
	if m != nil {
		return nil, m.Err()
	}
	return c, nil
}

func parseCondition(text string) (*Condition, *Mistake) {
	c := &Condition{Text: strings.TrimSpace(text)}
	if len(c.Text) > maxCondition || strings.ContainsFunc(c.Text, func(r rune) bool { return unicode.IsControl(r) && r != '\t' }) {
		return nil, mistake(fmt.Sprintf("a condition is one line of at most %d bytes", maxCondition), `write a list, with "- " before each condition`)
	}
	var rest string
	var m *Mistake
	if c.subject, rest, m = cutSubject(c.Text); m != nil {
		return nil, m
	}
	if m := c.cutOperator(rest); m != nil {
		return nil, m
	}
	if m := c.parseOperand(); m != nil {
		return nil, m
	}
	return c, nil
}

// operators returns those that make sense for the subject.
func (s *subject) operators() []string {
	switch s.kind {
	case ofPath:
		return []string{"==", "!=", "<", "<=", ">", ">=", "in", "contains", "matches", "exists", "absent"}
	case ofHeader:
		return []string{"==", "!=", "in", "contains", "matches", "exists", "absent"}
	case ofBody:
		return []string{"==", "!=", "in", "contains", "matches"}
	case ofIP, ofDomain:
		return []string{"==", "!=", "in", "matches"}
	case ofStatus, ofCount, ofLength, ofNumber:
		return []string{"==", "!=", "<", "<=", ">", ">=", "in"}
	case ofTime, ofAge, ofCertificate:
	}
	return []string{"==", "!=", "<", "<=", ">", ">="}
}

func (c *Condition) cutOperator(text string) *Mistake {
	c.op, c.operand = cutWord(text)
	if c.op == "not" {
		c.not = true
		c.op, c.operand = cutWord(c.operand)
	}
	if c.op == "" {
		rest := strings.TrimLeft(c.operand, "=!<>~")
		c.op, c.operand = c.operand[:len(c.operand)-len(rest)], strings.TrimSpace(rest)
	}
	switch known := c.operators(); {
	case !slices.Contains(known, c.op):
		found := "nothing"
		if text != "" {
			found = quoted(strings.Fields(text)[0])
		}
		remedy := "write one of " + strings.Join(known, " ")
		if c.op != "" && c.ordered() && (c.kind == ofHeader || c.kind == ofBody) {
			remedy = "to compare numbers, begin with number " + shorten(c.Subject, maxShown)
		}
		return mistake(fmt.Sprintf("want an operator after %s, not %s", shorten(c.Subject, maxShown), found), remedy)
	case c.not && c.op != "in" && c.op != "contains" && c.op != "matches":
		return mistake("not can't stand before "+c.op, "there are !=, absent, not in, not contains and not matches")
	}
	return nil
}

func (c *Condition) parseOperand() *Mistake {
	switch valueless := c.op == "exists" || c.op == "absent"; {
	case valueless && c.operand != "":
		return mistake(c.op+" takes no value", "remove "+quoted(c.operand))
	case valueless:
		return nil
	case c.operand == "":
		return mistake("the value after "+c.op+" is missing", "write for example "+c.example())
	}
	items := []string{c.operand}
	if c.op == "in" {
		if items = listItems(c.operand); len(items) == 0 {
			return mistake("want a list after in, not "+quoted(c.operand), "write for example ["+c.example()+"]")
		}
	}
	for _, item := range items {
		w, m := c.parseWant(item)
		if m != nil {
			return m
		}
		c.wants = append(c.wants, w)
	}
	if c.op == "matches" {
		return c.compile()
	}
	return nil
}

func (c *Condition) compile() (m *Mistake) {
	pattern, ok := c.wants[0].value.(string)
	if !ok {
		return mistake("want a regular expression in quotes, without placeholders, after matches", `write for example '^v2\.'`)
	}
	c.pattern, m = compilePattern(pattern)
	return m
}

func compilePattern(text string) (*regexp.Regexp, *Mistake) {
	pattern, err := regexp.Compile(text)
	if err != nil {
		return nil, mistake("not a regular expression: "+strings.TrimPrefix(err.Error(), "error parsing regexp: "), "")
	}
	return pattern, nil
}

// placeholders returns those of the subject and of the values.
func (c *Condition) placeholders() template {
	all := c.subject.placeholders()
	for _, w := range c.wants {
		all = append(all, w.text...)
	}
	return all
}

func (c *Condition) negative() bool { return c.not || c.op == "!=" }

func (c *Condition) ordered() bool { return c.op[0] == '<' || c.op[0] == '>' }

func (c *Condition) example() string {
	switch {
	case c.kind == ofTime:
		return "500ms"
	case c.kind == ofAge:
		return "15m"
	case c.kind == ofCertificate:
		return "14d"
	case c.kind == ofStatus:
		return "200"
	case c.kind == ofCount, c.kind == ofLength, c.kind == ofNumber, c.ordered():
		return "10"
	}
	return `"UP"`
}

// listItems splits "[a, b]" at the commas outside of quotes and brackets. It returns nil for anything else.
func listItems(s string) (items []string) {
	if len(s) < 3 || s[0] != '[' || s[len(s)-1] != ']' {
		return nil
	}
	depth, from := 0, 1
	for i := 1; i < len(s)-1; i++ {
		switch c := s[i]; {
		case c == '"' || c == '\'':
			i += textEnd(s[i:], c == '"') - 1
		case c == '[' || c == '{':
			depth++
		case c == ']' || c == '}':
			depth--
		case c == ',' && depth == 0:
			items, from = append(items, strings.TrimSpace(s[from:i])), i+1
		}
	}
	return append(items, strings.TrimSpace(s[from:len(s)-1]))
}

func (c *Condition) parseWant(s string) (want, *Mistake) {
	switch c.kind {
	case ofTime, ofAge, ofCertificate:
		d, ok := parseDuration(s)
		if !ok {
			return want{}, mistake(quoted(s)+" is not a duration", "write a number and ms, s, m, h or d, for example "+c.example())
		}
		return want{value: number(int64(d))}, nil
	case ofStatus:
		return c.parseStatus(s)
	default:
		return c.parseValue(s)
	}
}

// parseValue parses a value whose type must fit the subject and the operator.
func (c *Condition) parseValue(s string) (want, *Mistake) {
	w, m := parseLiteral(s)
	_, isNumber := w.value.(json.Number)
	_, isText := w.value.(string)
	switch numeric := c.kind == ofCount || c.kind == ofLength || c.kind == ofNumber || c.ordered(); {
	case numeric && w.text.has(part.isSecret):
		return w, mistake("a secret is a text, not a number", "compare it with ==, !=, in or contains")
	case w.bare:
	case numeric && !isNumber:
		return w, mistake(shorten(s, maxShown)+" is not a number", "write for example "+c.example()+", without quotes")
	case m == nil && !numeric && c.kind != ofPath && !isText && (w.text == nil || w.nested):
		return w, mistake(string(c.kind)+" is a text, but "+shorten(s, maxShown)+" isn't", "write "+quoted(s))
	}
	return w, m
}

func parseLiteral(s string) (w want, m *Mistake) {
	if t := parseTemplate(s); len(t) == 1 && t[0].name != "" {
		return want{text: t, bare: true}, nil
	}
	var err error
	switch quotes := strings.HasPrefix(s, `"`) || strings.HasPrefix(s, "'"); {
	case quotes && textEnd(s, s[0] == '"') > len(s):
		return w, mistake("the text "+shorten(s, maxShown)+" has no closing quote", "if it has a # after a space, put the whole condition in quotes")
	case quotes && textEnd(s, s[0] == '"') < len(s):
		return w, mistake(quoted(strings.TrimSpace(s[textEnd(s, s[0] == '"'):]))+" follows the value", "write one condition in each line")
	case quotes && s[0] == '\'':
		w.value = s[1 : len(s)-1]
	case quotes:
		if w.value, err = decode([]byte(strings.ReplaceAll(s, "\t", `\t`))); err != nil {
			return w, mistake("the text "+shorten(s, maxShown)+" has a backslash that JSON doesn't know", "double it, or use 'single quotes'")
		}
	default:
		w.value, err = decode([]byte(s))
	}
	if err != nil {
		return w, mistake(quoted(s)+" is not a value", meantValue(s))
	}
	if text, ok := w.value.(string); ok {
		t := parseTemplate(text)
		if t.has(part.isPlaceholder) {
			return want{text: t}, nil
		}
		w.value = t.String()
	} else if t := parseTemplate(s); len(t) > 1 {
		return want{text: t, nested: true}, nil
	}
	return w, nil
}

// meantValue says how to write what isn't a value.
func meantValue(s string) string {
	switch lower := strings.ToLower(s); {
	case lower == "true" || lower == "false" || lower == "null":
		return "write " + lower + ", or put a text in quotes"
	case strings.ContainsAny(s, curlyQuotes):
		return `use straight quotes: "..."`
	}
	return "put a text in quotes: " + quoted(s)
}

// parseStatus parses 200, 2xx or 200-299.
func (c *Condition) parseStatus(s string) (want, *Mistake) {
	low, high, ranged := strings.Cut(s, "-")
	if class, ok := strings.CutSuffix(strings.ToLower(s), "xx"); ok {
		low, high = class+"00", class+"99"
	} else if !ranged {
		high = low
	}
	from, err := strconv.Atoi(low)
	to, err2 := strconv.Atoi(high)
	switch {
	case err != nil || err2 != nil || from > to || to > 999 || from < 100 && !c.ordered():
		return want{}, mistake(shorten(s, maxShown)+" is not a status", "write for example 200, 2xx or 200-299, without quotes")
	case from != to && c.ordered():
		return want{}, mistake("want one status after "+c.op, "write for example "+low)
	}
	return want{value: number(from), upTo: number(to)}, nil
}

// parseDuration parses what time.ParseDuration does, and days in front: 7d, 1d12h.
func parseDuration(s string) (time.Duration, bool) {
	const maxDays = 36500
	days, rest, ok := strings.Cut(s, "d")
	if !ok {
		d, err := time.ParseDuration(s)
		return d, err == nil
	}
	n, err := strconv.ParseFloat(days, 64)
	d, err2 := time.ParseDuration("0s" + rest)
	return time.Duration(n*24*float64(time.Hour)) + d, err == nil && err2 == nil && n >= 0 && n <= maxDays && d <= maxDays*24*time.Hour
}

// Want returns what the condition wants, as the words after "want".
func (c *Condition) Want() string {
	operand, not := shorten(c.operand, maxShown), ""
	if c.not {
		not = "not "
	}
	switch c.op {
	case "==":
		return operand
	case "!=":
		return "anything but " + operand
	case "exists":
		return "it to exist"
	case "absent":
		return "it to be absent"
	case "contains":
		return "it " + not + "to contain " + operand
	case "matches":
		return "it " + not + "to match " + operand
	case "in":
		if c.not {
			return "none of " + operand
		}
		return "one of " + operand
	}
	return c.op + " " + operand
}
